//! Apps that are not Hearth's. The server learns their names; all else needs an approved Import of that very source.

use std::sync::Arc;

use async_trait::async_trait;
use hearth_backends::other_containers::OtherContainersRequest as Containers;
use hearth_backends::other_files::{Installation, OtherPath, ResolvedPath};
use hearth_backends::snapshots::CopyProgress;
use hearth_backends::volumes::DataDir;
use hearth_backends::{BackendError, OtherFiles};
use hearth_kinds::import::Original;

use crate::Agent;
use crate::approvals::Approvals;
use crate::gate::proxy;

pub(super) async fn check_containers(agent: &Agent, request: &Containers) -> Result<(), BackendError> {
    match request {
        Containers::OtherContainers => Ok(()),
        Containers::FindOtherUsers { source, path } => {
            find_approved(&agent.approvals, source, path).map(drop)
        }
        Containers::InspectOriginal { source }
        | Containers::FindOtherConnections { source }
        | Containers::StopOriginal { source } => agent.approvals.find_readable(source).map(drop),
        Containers::ResumeOriginal { source, .. } => check_resume(agent, source).await,
    }
}

/// The approval covers the containers of its source, and no others.
pub(super) async fn check_layer(
    agent: &Agent,
    (source, container): (&str, &str),
    instance: &str,
) -> Result<(), BackendError> {
    agent.approvals.find_readable(source)?;
    if instance == proxy::INSTANCE {
        return Err(BackendError::Rejected("the proxy gets no imported files".into()));
    }
    let containers = agent.backends.other_containers.inspect(source).await?;
    if containers.iter().any(|it| it.state().name == container) {
        return Ok(());
    }
    Err(BackendError::Rejected(format!(
        "{source} has no container {container}; delete the Import and begin again"
    )))
}

/// Docker follows links when it starts a container, and would give the original whatever they lead to.
async fn check_resume(agent: &Agent, source: &str) -> Result<(), BackendError> {
    agent.approvals.check_original(source)?;
    let mut containers = agent.backends.other_containers.inspect(source).await?;
    containers.retain(|container| !container.state().running);
    for resolved in agent.approvals.resolve_mounts(&containers).await?.into_values() {
        if let ResolvedPath::UntrustedLink(link) = resolved {
            return Err(BackendError::Rejected(format!(
                "{source} would start with the link {link}, which an app may have made; put the directory back, or \
                 check the link and start the original yourself"
            )));
        }
    }
    Ok(())
}

/// Where a path led at the approval. The backend knows what belongs to an installation.
fn find_approved(approvals: &Approvals, source: &str, path: &str) -> Result<String, BackendError> {
    let mut paths = approvals.find_readable(source)?;
    if matches!(Original::parse(source), Some(Original::Installation(..))) {
        return Ok(path.to_owned());
    }
    paths.remove(path).ok_or_else(|| {
        BackendError::Rejected(format!(
            "{source} does not mount {path}, or did not when it was approved; delete the Import and begin again"
        ))
    })
}

/// `inner` must follow no link.
pub(crate) struct GuardedOtherFiles {
    pub(crate) inner: Arc<dyn OtherFiles>,
    pub(crate) approvals: Approvals,
}

#[async_trait]
impl OtherFiles for GuardedOtherFiles {
    async fn list(&self) -> Result<Vec<String>, BackendError> {
        self.inner.list().await
    }

    async fn read(&self, source: &str) -> Result<Installation, BackendError> {
        self.approvals.find_readable(source)?;
        self.inner.read(source).await
    }

    async fn resolve(&self, path: &str, folders: &[String]) -> Result<ResolvedPath, BackendError> {
        self.inner.resolve(path, folders).await
    }

    async fn inspect(&self, source: &str, path: &str) -> Result<OtherPath, BackendError> {
        let real = find_approved(&self.approvals, source, path)?;
        let mut found = self.inner.inspect(source, &real).await?;
        if let OtherPath::Directory { folder_problem, .. } = &mut found
            && real != path
        {
            *folder_problem = Some("its path has a link".into());
        }
        Ok(found)
    }

    async fn copy(
        &self,
        source: &str,
        path: &str,
        data_dir: &DataDir,
    ) -> Result<Option<CopyProgress>, BackendError> {
        if data_dir.instance == proxy::INSTANCE {
            return Err(BackendError::Rejected("the proxy's directories are not replaced".into()));
        }
        let real = find_approved(&self.approvals, source, path)?;
        self.inner.copy(source, &real, data_dir).await
    }
}

#[cfg(test)]
mod tests;
