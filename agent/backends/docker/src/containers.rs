//! [`Containers`] of Docker.

mod check;
mod create;
mod inspect;
mod unmanaged_settings;
mod logs;
mod usage;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::time::Duration;

use async_trait::async_trait;
use bollard::models::{ContainerInspectResponse, ContainerSummary};
use bollard::query_parameters::{
    CreateContainerOptionsBuilder, ListContainersOptionsBuilder, LogsOptionsBuilder,
    RemoveContainerOptionsBuilder, StatsOptionsBuilder, StopContainerOptionsBuilder,
};
use futures::stream::{self, BoxStream};
use futures::{FutureExt, StreamExt};
use hearth_backends::containers::{
    EngineInfo, HostInfo, LimitKind, ListedContainer, LogLine, LogOptions, NetworkAttachment, NewContainer,
    ObservedContainer, Usage,
};
use hearth_backends::{BackendError, Containers};
use hearth_meta::labels;

pub(crate) use create::{endpoint_for, health_for, limited_log};
pub(crate) use inspect::{endpoints, time_from};

use crate::client::{Docker, READ_TIMEOUT, WRITE_TIMEOUT};
use crate::error::{Call, has_message, is_address_taken, none_if_absent};
use crate::names::check_name;

/// How much longer than its grace period a stop may take: Docker then kills the process and waits for its end.
const STOP_MARGIN: Duration = Duration::from_secs(30);
const REMOVAL_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Docker's default runtime unless it is configured otherwise.
const STANDARD_RUNTIME: &str = "runc";

#[async_trait]
impl Containers for Docker {
    async fn list(&self, uid: Option<&str>) -> Result<Vec<ListedContainer>, BackendError> {
        let label = uid.map_or_else(|| labels::UID.to_owned(), |uid| format!("{}={uid}", labels::UID));
        let filters = HashMap::from([("label", vec![label])]);
        let options = ListContainersOptionsBuilder::default().all(true).filters(&filters).build();
        self.read(self.api.list_containers(Some(options))).await?.into_iter().map(listed_from).collect()
    }

    async fn inspect(&self, name: &str) -> Result<Option<ObservedContainer>, BackendError> {
        let Some(response) = self.find_container(name).await? else { return Ok(None) };
        let image_id = response.image.as_deref().unwrap_or_default();
        let Some(image) = self.image_by_id(image_id).await? else {
            // The image was forcibly removed, so the container's own settings cannot be separated from its defaults.
            return Err(BackendError::Unavailable(format!(
                "container {name} uses image {image_id}, which was removed: pull it again"
            )));
        };
        let runtime = self.default_runtime(&response).await?;
        Ok(Some(inspect::observed_from(&response, &image, &runtime)))
    }

    async fn create(&self, config: &NewContainer) -> Result<String, BackendError> {
        let mut body = create::body_for(config)?;
        if config.command.as_ref().is_some_and(Vec::is_empty) {
            let image = self.image_by_id(&config.image_id).await?.unwrap_or_default();
            body.entrypoint = Some(check::entrypoint_for_empty_command(config, &image.defaults.entrypoint)?);
        }
        self.remap_new(config, body.host_config.get_or_insert_default()).await?;
        let send = |body| {
            let options = CreateContainerOptionsBuilder::default().name(&config.name).build();
            self.write(WRITE_TIMEOUT, self.api.create_container(Some(options), body))
        };
        let fallback = create::without_read_only_tmpfs(&body);
        let response = match (send(body).await, fallback) {
            // The gate of release 0.3.0 lacks the option. The mode still keeps out every user but root.
            (Err(error), Some(body)) if error.is_unknown_request() => send(body).await,
            (response, _) => response,
        };
        match response {
            Ok(created) => Ok(created.id),
            Err(BackendError::NotFound(message)) => Err(BackendError::NotFound(format!(
                "{} for {}: {message}",
                config.image_reference, config.name
            ))),
            Err(error) => Err(error),
        }
    }

    async fn start(&self, id: &str) -> Result<(), BackendError> {
        self.remap_for_start(id).await?;
        let started = self.write(WRITE_TIMEOUT, self.api.start_container(check_name(id)?, None)).await;
        if started.as_ref().is_err_and(is_address_taken) {
            return Err(self.fixed_address_error(id).await);
        }
        started.map(drop).map_err(|error| match &error {
            BackendError::Failed(message) | BackendError::Rejected(message)
                if message.contains("setting rlimit") =>
            {
                BackendError::Rejected(format!(
                    "this machine does not support the requested ulimits; lower them ({message})"
                ))
            }
            _ => error,
        })
    }

    async fn stop(&self, id: &str, grace: Duration) -> Result<(), BackendError> {
        if self.has_host_processes {
            Box::pin(self.prepare_stop(id)).await;
        }
        let seconds = i32::try_from(create::whole_seconds(grace)).unwrap_or(i32::MAX);
        let options = StopContainerOptionsBuilder::default().t(seconds).build();
        let limit = grace.saturating_add(STOP_MARGIN);
        self.write(limit, self.api.stop_container(check_name(id)?, Some(options)).map(ignore_absent)).await
    }

    async fn remove(&self, id: &str) -> Result<(), BackendError> {
        // Also remove anonymous volumes; otherwise each new container would leave one behind.
        let options = RemoveContainerOptionsBuilder::default().force(true).v(true).build();
        let removal = self.api.remove_container(check_name(id)?, Some(options));
        let is_in_progress = |error: &bollard::errors::Error| has_message(error, "already in progress");
        let removed = removal.map(|result| match ignore_absent(result) {
            Err(error) if is_in_progress(&error) => Ok(true),
            result => result.map(|()| false),
        });
        if self.write(WRITE_TIMEOUT, removed).await? { self.wait_for_removal(id).await } else { Ok(()) }
    }

    async fn logs(
        &self,
        id: &str,
        options: &LogOptions,
    ) -> Result<BoxStream<'static, Result<LogLine, BackendError>>, BackendError> {
        let id = check_name(id)?;
        let tail = options.tail.map_or("all".to_owned(), |lines| lines.to_string());
        let mut query = LogsOptionsBuilder::default()
            .stdout(true)
            .stderr(true)
            .timestamps(true)
            .follow(options.follow)
            .tail(&tail);
        if let Some(since) = options.since {
            // Docker accepts only whole seconds; older lines of the same second are removed below.
            query = query.since(i32::try_from(since.as_second()).unwrap_or(i32::MAX));
        }
        let query = query.build();
        let (first, rest) = self.open(|api| Box::pin(api.logs(id, Some(query)))).await?;
        let since = options.since;
        let chunks = stream::iter(first).chain(rest).map(Some).chain(stream::iter([None]));
        let lines = chunks.scan(logs::LineAssembler::default(), |assembler, chunk| {
            let line = match chunk {
                Some(Ok(chunk)) => assembler.add(chunk).map(Ok),
                Some(Err(error)) => Some(Err(Call::Read.backend_error(error))),
                None => assembler.take_incomplete().map(Ok),
            };
            std::future::ready(Some(line))
        });
        let is_recent = move |line: &LogLine| line.at.is_none_or(|at| since.is_none_or(|since| at >= since));
        Ok(lines
            .filter_map(move |line| {
                std::future::ready(line.filter(|line| line.as_ref().map_or(true, &is_recent)))
            })
            .boxed())
    }

    async fn usage(&self, id: &str) -> Result<Option<Usage>, BackendError> {
        let query = StatsOptionsBuilder::default().stream(false).one_shot(true).build();
        let mut stats = Box::pin(self.api.stats(check_name(id)?, Some(query)));
        let first = async { stats.next().await.transpose() };
        let response = self.read(first.map(none_if_absent)).await?;
        Ok(response.flatten().as_ref().and_then(usage::usage_from))
    }

    async fn engine_info(&self) -> Result<EngineInfo, BackendError> {
        let info = self.read(self.api.info()).await?;
        let data_root = crate::images::store::data_root(&info);
        let count =
            |number: Option<i64>| number.and_then(|number| u64::try_from(number).ok()).filter(|&n| n > 0);
        let text = |text: Option<String>| text.filter(|text| !text.is_empty());
        let support = [
            (LimitKind::Memory, info.memory_limit),
            (LimitKind::Cpu, info.cpu_cfs_quota),
            (LimitKind::Processes, info.pids_limit),
        ];
        let unsupported = support.into_iter().filter(|(_, is_supported)| *is_supported == Some(false));
        let host = HostInfo {
            operating_system: text(info.operating_system),
            cpus: count(info.ncpu),
            memory_bytes: count(info.mem_total),
            unsupported_limits: unsupported.map(|(kind, _)| kind).collect(),
        };
        Ok(EngineInfo { version: info.server_version.unwrap_or_default(), data_root, host })
    }
}

impl Docker {
    /// Finds a container by its full name or id. Docker would also accept the prefix of an id.
    pub(crate) async fn find_container(
        &self,
        name: &str,
    ) -> Result<Option<ContainerInspectResponse>, BackendError> {
        let inspection = self.api.inspect_container(check_name(name)?, None);
        let response = self.read(inspection.map(none_if_absent)).await?;
        Ok(response.filter(|response| {
            let full_name = response.name.as_deref().map(|full_name| full_name.trim_start_matches('/'));
            full_name == Some(name) || response.id.as_deref() == Some(name)
        }))
    }

    /// Why a container cannot start with its fixed address.
    async fn fixed_address_error(&self, id: &str) -> BackendError {
        let response = self.find_container(id).await.ok().flatten().unwrap_or_default();
        let mut endpoints = inspect::endpoints(&response).into_iter();
        let fixed = endpoints.find_map(|(name, endpoint)| {
            let address = endpoint.ipam_config?.ipv4_address?.parse().ok()?;
            Some(NetworkAttachment { name, aliases: Vec::new(), address: Some(address) })
        });
        self.address_error(&fixed.unwrap_or_default()).await
    }

    /// Waits until another request has removed a container.
    async fn wait_for_removal(&self, id: &str) -> Result<(), BackendError> {
        let removal = async {
            while self.find_container(id).await?.is_some() {
                tokio::time::sleep(REMOVAL_POLL_INTERVAL).await;
            }
            Ok(())
        };
        let timeout_error = || Err(BackendError::Failed(format!("container {id} is still being removed")));
        hearth_patience::timeout(READ_TIMEOUT, removal).await.unwrap_or_else(timeout_error)
    }

    /// Docker's default runtime. It is requested only if the container uses another one than `runc`.
    async fn default_runtime(&self, response: &ContainerInspectResponse) -> Result<String, BackendError> {
        let runtime =
            response.host_config.as_ref().and_then(|host| host.runtime.as_deref()).unwrap_or_default();
        if runtime.is_empty() || runtime == STANDARD_RUNTIME {
            return Ok(STANDARD_RUNTIME.to_owned());
        }
        let info = self.read(self.api.info()).await?;
        Ok(info.default_runtime.unwrap_or_else(|| STANDARD_RUNTIME.to_owned()))
    }
}

fn listed_from(response: ContainerSummary) -> Result<ListedContainer, BackendError> {
    let id = response
        .id
        .ok_or_else(|| BackendError::Unavailable("Docker listed a container without an id".to_owned()))?;
    // A linked container is also listed under the names of its links, which contain another slash.
    let names = response.names.unwrap_or_default();
    let name = names.iter().find_map(|name| name.strip_prefix('/').filter(|name| !name.contains('/')));
    Ok(ListedContainer {
        name: name.unwrap_or_default().to_owned(),
        labels: response.labels.unwrap_or_default().into_iter().collect(),
        state: response.state.map(|state| state.to_string()).unwrap_or_default(),
        id,
    })
}

fn ignore_absent<T>(result: Result<T, bollard::errors::Error>) -> Result<(), bollard::errors::Error> {
    none_if_absent(result).map(drop)
}
