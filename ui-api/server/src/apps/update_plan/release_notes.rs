//! Finds the links to the upstream release notes of an update.
//!
//! A link is derived from the source repository that the app's package or an image label names. Both are untrusted text.

use hearth_api::update::{ImageChange, VersionChange};
use hearth_backends::Images;
use hearth_charts::package::{PackageSpec, images};
use url::Url;

const MAX_URL_BYTES: usize = 300;

/// Returns the links for the app and for each replaced image. Only the images that run can be read before the update.
pub(crate) async fn find_links(
    change: &VersionChange,
    package: Option<&PackageSpec>,
    local_images: Option<&dyn Images>,
) -> Vec<String> {
    let is_main = |image: &ImageChange| package.is_some_and(|it| it.main_service == image.service);
    let changes_app = change.from_version != change.to_version || change.images.iter().any(is_main);
    let of_package = package.filter(|_| changes_app).and_then(|it| link_for(it.links.source.as_ref()?));
    let mut links = Vec::from_iter(of_package.clone());
    let Some(local_images) = local_images else { return links };
    for image in &change.images {
        let (Some(from), Some(to)) = (&image.from, &image.to) else { continue };
        if images::split(from).0 != images::split(to).0 || of_package.is_some() && is_main(image) {
            continue;
        }
        // The plan is complete without a link, so errors are ignored.
        let Ok(Some(observed)) = local_images.inspect(from).await else { continue };
        let link = observed.source.as_deref().and_then(link_for).filter(|link| !links.contains(link));
        links.extend(link);
    }
    links
}

/// Returns the releases page of a repository on a known host, or else the source's own URL. Returns `None` for anything
/// but a web URL without credentials. Parsing escapes control characters, so the result is safe for a terminal.
fn link_for(source: &str) -> Option<String> {
    let url = Url::parse(source).ok()?;
    if !matches!(url.scheme(), "http" | "https") || !url.username().is_empty() || url.password().is_some() {
        return None;
    }
    let path = Vec::from_iter(url.path_segments()?.take_while(|part| !part.is_empty() && *part != "-"));
    let link = match (url.host_str()?, path.as_slice()) {
        (host @ ("github.com" | "codeberg.org"), [owner, repository, ..]) => {
            format!("https://{host}/{owner}/{}/releases", repository.trim_end_matches(".git"))
        }
        ("gitlab.com", [_, _, ..]) => {
            format!("https://gitlab.com/{}/-/releases", path.join("/").trim_end_matches(".git"))
        }
        _ => url.to_string(),
    };
    (link.len() <= MAX_URL_BYTES).then_some(link)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hearth_api::update::{ImageChange, VersionChange};
    use hearth_backends::containers::ImageDefaults;
    use hearth_backends::images::SOURCE_LABEL;

    use super::{find_links, link_for};

    #[tokio::test]
    async fn label_of_replaced_image_gives_the_link() {
        let machine = hearth_fake::Machine::new(Arc::new(hearth_engine::SystemClock::start()));
        for (image, source) in [
            ("web:1", "https://github.com/a/web"),
            ("worker:1", "https://github.com/a/web.git"),
            ("cache:1", "https://github.com/a/cache"),
            ("odd:1", "javascript:alert(1)"),
        ] {
            let labels = [(SOURCE_LABEL.to_owned(), source.to_owned())].into();
            machine.add_image(image, ImageDefaults::default(), labels).unwrap();
        }
        let replace = |(from, to): (&str, &str)| ImageChange {
            service: from.to_owned(),
            from: Some(from.to_owned()),
            to: Some(to.to_owned()),
        };
        // The label of `cache` says nothing about an image from another repository.
        let changes = [
            ("absent:1", "absent:2"),
            ("web:1", "web:2"),
            ("worker:1", "worker:1"),
            ("cache:1", "fork:1"),
            ("odd:1", "odd:2"),
        ];
        let change = VersionChange { images: changes.map(replace).into(), ..VersionChange::default() };
        assert_eq!(find_links(&change, None, Some(&machine)).await, ["https://github.com/a/web/releases"]);
        assert!(find_links(&change, None, None).await.is_empty());
    }

    #[test]
    fn source_becomes_link_to_its_releases() {
        for (source, expected) in [
            ("https://github.com/go-gitea/gitea", "https://github.com/go-gitea/gitea/releases"),
            ("https://github.com/a/b.git#0f3c:17/trixie", "https://github.com/a/b/releases"),
            ("http://codeberg.org/a/b/src/branch/main", "https://codeberg.org/a/b/releases"),
            ("https://gitlab.com/a/b/c/-/tree/main", "https://gitlab.com/a/b/c/-/releases"),
            ("https://github.com.example.org/a/b", "https://github.com.example.org/a/b"),
            ("https://example.org/a\u{1b}b\n c", "https://example.org/a%1Bb%20c"),
        ] {
            assert_eq!(link_for(source).as_deref(), Some(expected));
        }
    }

    #[test]
    fn source_that_is_no_plain_web_url_has_no_link() {
        let long = format!("https://example.org/{}", "a".repeat(300));
        let others = [
            "",
            "javascript:alert(1)",
            "file:///notes",
            "git@github.com:a/b.git",
            "https://github.com@example.org/a",
        ];
        for source in others.into_iter().chain([long.as_str()]) {
            assert_eq!(link_for(source), None, "{source}");
        }
    }
}
