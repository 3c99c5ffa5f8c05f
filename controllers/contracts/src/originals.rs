//! Contract tests of [`OtherContainers`].

use hearth_backends::OtherContainers;
use hearth_backends::other_containers::OtherContainer;
use hearth_kinds::import::OriginalContainer;

/// `source` is one running container with the restart policy `always`, which mounts `path`.
pub async fn stopped_original_resumes_as_it_was(containers: &dyn OtherContainers, source: &str, path: &str) {
    let states = async || -> Vec<OriginalContainer> {
        containers.inspect(source).await.expect("it can be read").iter().map(OtherContainer::state).collect()
    };
    assert!(containers.list().await.expect("they can be listed").iter().any(|listed| listed == source));
    let before = states().await;
    assert!(matches!(&before[..], [only] if only.running && only.restart == "always"), "{before:?}");
    assert_eq!(containers.find_users(source, path).await, Ok(Vec::new()));
    let inside = format!("{path}/inside");
    assert_eq!(containers.find_users("compose:another", &inside).await, Ok(vec![before[0].name.clone()]));
    for _ in 0..2 {
        assert_eq!(containers.stop(source).await, Ok(()));
        assert_eq!(
            states().await,
            [OriginalContainer { restart: "no".into(), running: false, ..before[0].clone() }]
        );
    }
    assert_eq!(containers.resume("compose:another", &before).await, Ok(()));
    assert!(!states().await[0].running, "another source cannot start it");
    for _ in 0..2 {
        assert_eq!(containers.resume(source, &before).await, Ok(()));
        assert_eq!(states().await, before);
    }
}
