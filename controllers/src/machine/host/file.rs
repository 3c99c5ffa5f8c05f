//! Compares and plans a HostFile.

use async_trait::async_trait;
use hearth_backends::host_config::{AllowedFile, ObservedFile};
use hearth_backends::{BackendError, HostConfig};
use hearth_engine::controller::{Comparison, Desired, Outcome, Plan};
use hearth_kinds::{HostFile, HostFileStatus};
use hearth_meta::FieldDiff;

use super::{HostKind, HostStep, allowed};

#[async_trait]
impl HostKind for HostFile {
    type Observed = (AllowedFile, ObservedFile);

    const NAME: &'static str = "hostfile";
    const IS_OWNER: bool = true;

    async fn observe(&self, config: &dyn HostConfig) -> Result<Self::Observed, BackendError> {
        let file = allowed(self.file())?;
        Ok((file, config.inspect_file(file).await?))
    }

    fn diff(&self, (file, observed): &Self::Observed) -> Comparison {
        let Some(content) = &observed.content else { return Comparison::Absent };
        let mut differences = Vec::new();
        match file.parse_parameter(content) {
            Some((field, value)) => FieldDiff::compare(&mut differences, field, &file.value(), &value),
            None => FieldDiff::compare(&mut differences, "content", &file.content(), content),
        }
        Comparison::Owned(differences)
    }

    fn plan(desired: &Desired<Self>, (file, observed): &Self::Observed) -> Plan<HostStep> {
        let (content, step) = match desired.deleting {
            true => (None, HostStep::Remove(*file)),
            false => (Some(file.content()), HostStep::Write(*file)),
        };
        if observed.content == content && !observed.needs_reload {
            Plan::nothing()
        } else {
            Plan::steps(vec![step])
        }
    }

    fn report(&self, status: &mut HostFileStatus, (file, _): &Self::Observed, _: &Outcome<HostStep>) {
        status.path = Some(file.template().path.to_owned());
    }
}
