//! What depends on Docker's image store and is not part of the contracts.

use std::path::Path;

use hearth_backends::{Containers, Images};
use hearth_docker::system::LocalImage;

use super::with_docker;

#[tokio::test]
#[ignore = "needs the real machine"]
async fn own_image_is_loaded_only_once() {
    with_docker(async |fixture, context| {
        let image = LocalImage {
            repository: format!("hearth.invalid/{}", context.fixture.name_prefix()),
            files: [("usr/bin/true".into(), "/bin/true".into())].into(),
            command: vec!["true".into()],
            labels: [("org.example.run".into(), context.fixture.name_prefix())].into(),
        };
        let ensure = async || {
            let id = fixture.docker().ensure_image(image.clone()).await.unwrap();
            // It has the time at which the image last got its name.
            (
                fixture
                    .raw()
                    .inspect_image(&id, None::<bollard::query_parameters::InspectImageOptions>)
                    .await
                    .unwrap()
                    .metadata,
                id,
            )
        };
        let (first, second) = (ensure().await, ensure().await);
        Images::remove(fixture.docker(), &first.1).await.unwrap();
        assert_eq!(first, second);
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn data_root_holds_the_images() {
    with_docker(async |fixture, _| {
        let root = fixture.docker().engine_info().await.unwrap().data_root;
        let driver = fixture.raw().info().await.unwrap().driver.unwrap();
        let snapshots = format!("io.containerd.snapshotter.v1.{driver}");
        let places = [format!("image/{driver}/imagedb"), format!("containerd/daemon/{snapshots}"), snapshots];
        assert!(places.iter().any(|place| Path::new(&root).join(place).exists()), "{root}, {driver}");
    })
    .await;
}
