//! Finds the granted devices that an app's package does not require. They are optional unless their grant says otherwise.
//!
//! The package is the `package.yaml` among the app's files, or else the built-in package that the app was installed
//! from or whose image it runs. So the default is the same for apps from the App Store, from Git and from a Compose file.

use std::collections::BTreeMap;

use hearth_charts::admit::AdmittedApp;
use hearth_charts::package::{EmbeddedPackage, Need, PACKAGE_FILE, PackageFile, embedded_packages};
use hearth_charts::text::decode_lossy;
use hearth_kinds::App;
use hearth_meta::DeviceClass;
use hearth_meta::labels::PACKAGE;

/// A request covers its whole class, because one stick has several paths, such as `/dev/ttyUSB0` and one in
/// `/dev/serial/by-id`.
pub(super) fn find_defaults(
    app: &App,
    files: &BTreeMap<String, Vec<u8>>,
    admitted: &AdmittedApp,
) -> Vec<String> {
    let grants = &app.spec.permissions.devices;
    if grants.is_empty() {
        return Vec::new();
    }
    let own = files.get(PACKAGE_FILE).and_then(|bytes| PackageFile::parse(&decode_lossy(bytes)).ok());
    let package = own.or_else(|| PackageFile::parse(find_built_in(app, admitted)?.package).ok());
    let requests = package.map(|package| package.spec.permissions.devices).unwrap_or_default();
    let is_optional = |path: &String| {
        let class = DeviceClass::of(path);
        // The digit stands for the part of the name that a pattern leaves open.
        let matching = requests.iter().filter(|it| DeviceClass::of(&it.path.replace('*', "0")) == class);
        let needs = Vec::from_iter(matching.map(|request| request.need));
        !needs.is_empty() && !needs.contains(&Need::Required)
    };
    grants.iter().map(|grant| grant.path.clone()).filter(is_optional).collect()
}

fn find_built_in(app: &App, admitted: &AdmittedApp) -> Option<&'static EmbeddedPackage> {
    let label = app.metadata.labels.as_ref().and_then(|all| all.get(PACKAGE));
    let by_label = embedded_packages().iter().find(|it| label.is_some_and(|name| name == it.name));
    by_label.or_else(|| {
        let main = admitted.services.iter().find(|it| Some(&it.name) == admitted.main_service.as_ref())?;
        let runs_image = |package: &&EmbeddedPackage| {
            let mut images = package.compose.lines().filter_map(|line| line.trim().strip_prefix("image: "));
            images.any(|image| repository(image) == repository(&main.image))
        };
        embedded_packages().iter().find(runs_image)
    })
}

/// The image's name without its tag, its digest and Docker's default registry.
fn repository(image: &str) -> &str {
    let name = image.split_once('@').map_or(image, |(name, _)| name);
    let name = name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).map_or(name, |(name, _)| name);
    name.trim_start_matches("docker.io/")
}
