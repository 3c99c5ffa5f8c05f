//! Manual changes in Docker are observed, and Docker's own side effects are cleaned up.

use bollard::models::{
    ContainerCreateBody, ContainerUpdateBody, HostConfig, MountPoint, NetworkCreateRequest, RestartPolicy,
    RestartPolicyNameEnum,
};
use bollard::query_parameters::{
    CreateContainerOptionsBuilder, ListVolumesOptionsBuilder, RenameContainerOptionsBuilder,
};
use hearth_backends::{BackendError, Containers, Networks};
use hearth_contracts::{ContainerFixture, TestCommand};

use super::with_docker;

#[tokio::test]
#[ignore = "needs the real machine"]
async fn inspect_reports_settings_of_manual_container() {
    with_docker(async |fixture, context| {
        let name = context.name("one");
        let options = CreateContainerOptionsBuilder::default().name(&name).build();
        let body = ContainerCreateBody {
            image: Some(fixture.local_image().await),
            tty: Some(true),
            host_config: Some(HostConfig {
                pid_mode: Some("host".to_owned()),
                network_mode: Some("host".to_owned()),
                extra_hosts: Some(vec!["a:1.2.3.4".to_owned()]),
                binds: Some(vec![format!("{}:/data:ro", fixture.host_folder())]),
                ..HostConfig::default()
            }),
            ..ContainerCreateBody::default()
        };
        fixture.raw().create_container(Some(options), body).await.unwrap();
        let observed = context.inspect(&name).await;
        let expected = ["log options", "pid namespace host"];
        for what in expected {
            assert!(
                observed.unmanaged_settings.iter().any(|found| found == what),
                "{what}: {:?}",
                observed.unmanaged_settings
            );
        }
        assert!(observed.runtime_options.tty && observed.host_network);
        assert_eq!(observed.runtime_options.extra_hosts[0].name, "a");
        assert!(observed.mounts.len() == 1 && observed.mounts[0].read_only);
        assert_eq!((observed.drops_all_capabilities, observed.no_new_privileges), (false, false));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn inspect_reports_manually_changed_limit() {
    with_docker(async |fixture, context| {
        let mut requested = context.container_config("one", TestCommand::Serve).await;
        requested.memory_bytes = Some(64 * 1024 * 1024);
        let id = context.start_container(&requested).await;
        let update = ContainerUpdateBody {
            memory: Some(32 * 1024 * 1024),
            memory_swap: Some(32 * 1024 * 1024),
            restart_policy: Some(RestartPolicy {
                name: Some(RestartPolicyNameEnum::ALWAYS),
                maximum_retry_count: None,
            }),
            ..ContainerUpdateBody::default()
        };
        fixture.raw().update_container(&id, update).await.unwrap();
        let observed = context.inspect(&requested.name).await;
        assert_eq!((observed.memory_bytes, observed.restart), (Some(32 * 1024 * 1024), None));
        assert_eq!(observed.unmanaged_settings, ["memory and swap 33554432"]);
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn renamed_container_is_absent_under_old_name() {
    with_docker(async |fixture, context| {
        let requested = context.container_config("one", TestCommand::Serve).await;
        let id = context.create_container(&requested).await;
        let other = context.name("other");
        let options = RenameContainerOptionsBuilder::default().name(&other).build();
        fixture.raw().rename_container(&id, options).await.unwrap();
        assert_eq!(Containers::inspect(fixture.docker(), &requested.name).await, Ok(None));
        let listed = Containers::list(fixture.docker(), None).await.unwrap();
        assert!(listed.iter().any(|entry| entry.id == id && entry.name == other));
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn remove_deletes_anonymous_volumes() {
    with_docker(async |fixture, context| {
        let id = context.start_container(&context.container_config("one", TestCommand::Serve).await).await;
        let state = fixture.raw().inspect_container(&id, None).await.unwrap();
        let mounts: Vec<MountPoint> = state.mounts.unwrap_or_default();
        let volume = mounts[0].name.clone().unwrap();
        assert_eq!(mounts[0].destination.as_deref(), Some("/kept"));
        context.containers().remove(&id).await.unwrap();
        let filters = std::collections::HashMap::from([("name", vec![volume.as_str()])]);
        let options = ListVolumesOptionsBuilder::default().filters(&filters).build();
        let remaining = fixture.raw().list_volumes(Some(options)).await.unwrap();
        assert_eq!(remaining.volumes.unwrap_or_default().len(), 0);
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn ambiguous_network_name_conflicts() {
    with_docker(async |fixture, context| {
        let name = context.name("net");
        let request = || NetworkCreateRequest { name: name.clone(), ..NetworkCreateRequest::default() };
        let first = fixture.raw().create_network(request()).await.unwrap().id;
        // Newer versions of Docker reject the second one.
        if let Ok(second) = fixture.raw().create_network(request()).await {
            let result = Networks::inspect(fixture.docker(), &name).await;
            fixture.raw().remove_network(&second.id).await.unwrap();
            assert!(matches!(result, Err(BackendError::Conflict(_))), "{result:?}");
        }
        fixture.raw().remove_network(&first).await.unwrap();
    })
    .await;
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn empty_command_runs_entrypoint_or_is_rejected() {
    with_docker(async |_, context| {
        let mut requested = context.container_config("one", TestCommand::Serve).await;
        requested.entrypoint = requested.command.replace(Vec::new());
        context.start_container(&requested).await;
        let observed = context.inspect(&requested.name).await;
        assert_eq!(
            (Some(observed.entrypoint), Some(observed.command)),
            (requested.entrypoint, requested.command)
        );
        assert!(observed.state.running);
        let mut nothing = context.container_config("two", TestCommand::Serve).await;
        nothing.command = Some(Vec::new());
        let result = context.containers().create(&nothing).await;
        assert!(matches!(result, Err(BackendError::Rejected(_))), "{result:?}");
    })
    .await;
}
