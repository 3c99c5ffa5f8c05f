//! Finds the services that rely on their image's `HEALTHCHECK`, which the simulation cannot read.
//!
//! Another service waits for them with `service_healthy`, and the Compose file gives them no test. Docker's official images,
//! such as `postgres`, have no health check, so such a wait is a mistake there.

use hearth_charts::yaml::parse_documents;
use hearth_controllers::apps::app::outline;
use hearth_kinds::App;
use serde_json::Value;

/// Returns each such service of an App with its image.
pub(super) fn find_assumed(object: &Value) -> Vec<(String, String)> {
    let Some(app) = serde_json::from_value::<App>(object.clone()).ok().filter(|_| object["kind"] == "App")
    else {
        return Vec::new();
    };
    // The other files may be included or extended.
    let others =
        app.spec.files.iter().filter(|file| file.path.ends_with(".yaml") || file.path.ends_with(".yml"));
    let texts = app.spec.compose.iter().chain(others.map(|file| &file.content));
    let documents = Vec::from_iter(texts.flat_map(|text| parse_documents("", text).unwrap_or_default()));
    let services =
        || documents.iter().filter_map(|document| document.value["services"].as_object()).flatten();
    let dependencies = services().filter_map(|(_, service)| service["depends_on"].as_object()).flatten();
    let has_test =
        |name: &String| services().any(|(other, it)| other == name && !it["healthcheck"]["test"].is_null());
    let awaited = dependencies.filter(|(name, it)| it["condition"] == "service_healthy" && !has_test(name));
    let names = Vec::from_iter(awaited.map(|(name, _)| name));
    if names.is_empty() {
        return Vec::new();
    }
    let images = outline(&app).map(|outline| outline.images).unwrap_or_default();
    images.into_iter().filter(|(name, image)| names.contains(&name) && !is_official(image)).collect()
}

fn is_official(image: &str) -> bool {
    !image.trim_start_matches("docker.io/").trim_start_matches("library/").contains('/')
}
