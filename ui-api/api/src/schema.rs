//! The JSON Schemas of all types, from which the dashboard's TypeScript is generated.

use schemars::SchemaGenerator;
use schemars::generate::SchemaSettings;
use serde_json::{Map, Value};

use crate::{
    backups, changes, doctor, files, install, machine, notifications, oidc, overview, people, recover,
    shares, storage, update, usage,
};

/// The schemas of requests and of responses, each by the name of its type. A type that others contain needs no line.
pub fn schemas() -> Value {
    let parts = [("requests", requests()), ("responses", responses())];
    Map::from_iter(parts.map(|(name, mut part)| (name.to_owned(), part.take_definitions(true).into()))).into()
}

fn requests() -> SchemaGenerator {
    let mut requests = generator(SchemaSettings::for_deserialize, "requests");
    requests.subschema_for::<install::PlanRequest>();
    requests.subschema_for::<update::UpdateOptions>();
    requests.subschema_for::<update::RollbackOptions>();
    requests.subschema_for::<oidc::OidcChange>();
    requests.subschema_for::<oidc::OidcCodeRequest>();
    requests.subschema_for::<people::AccountChange>();
    requests.subschema_for::<people::NewSecondFactor>();
    requests.subschema_for::<people::NewAppRequest>();
    requests.subschema_for::<people::TileOrder>();
    requests.subschema_for::<backups::KeyRequest>();
    requests.subschema_for::<people::FirstSecondFactor>();
    requests.subschema_for::<backups::SetupCode>();
    requests.subschema_for::<backups::SetupRestore>();
    requests.subschema_for::<backups::SetupTarget>();
    requests.subschema_for::<crate::machine_recovery::MachineRecoveryRequest>();
    requests.subschema_for::<files::FileDeletion>();
    requests.subschema_for::<files::FileRequest>();
    requests.subschema_for::<files::FileTextChange>();
    requests.subschema_for::<files::FileTransfer>();
    requests.subschema_for::<crate::links::LinkRequest>();
    requests.subschema_for::<crate::links::VisitRequest>();
    requests.subschema_for::<crate::versions::VersionRequest>();
    requests.subschema_for::<crate::joining::JoinTokenRequest>();
    requests.subschema_for::<machine::PowerRequest>();
    requests.subschema_for::<notifications::MailTestRequest>();
    requests.subschema_for::<machine::ReleaseRequest>();
    requests.subschema_for::<storage::DiskKey>();
    requests.subschema_for::<storage::EraseRequest>();
    requests.subschema_for::<storage::NetworkDiskRequest>();
    requests.subschema_for::<storage::ServerAccount>();
    requests.subschema_for::<storage::ServerSharesRequest>();
    requests
}

fn responses() -> SchemaGenerator {
    let mut responses = generator(SchemaSettings::for_serialize, "responses");
    responses.subschema_for::<backups::BackupDisk>();
    responses.subschema_for::<backups::BackupKey>();
    responses.subschema_for::<backups::BackupSpaceCode>();
    responses.subschema_for::<backups::RestoreChoice>();
    responses.subschema_for::<backups::SavedBackup>();
    responses.subschema_for::<backups::SavedDirectory>();
    responses.subschema_for::<backups::SetupProgress>();
    responses.subschema_for::<crate::restore_checklist::RestoreChecklist>();
    responses.subschema_for::<crate::safety::Safety>();
    responses.subschema_for::<crate::safety::PlaceSafety>();
    responses.subschema_for::<crate::machine_recovery::MachineRecovery>();
    responses.subschema_for::<crate::export::ExportEvent>();
    responses.subschema_for::<changes::ChangeWithSpec>();
    responses.subschema_for::<changes::HistoryPage>();
    responses.subschema_for::<changes::Preview>();
    responses.subschema_for::<doctor::Report>();
    responses.subschema_for::<crate::problems::ProblemHistory>();
    responses.subschema_for::<files::AppMounts>();
    responses.subschema_for::<files::FileChange>();
    responses.subschema_for::<files::FilePage>();
    responses.subschema_for::<files::FileShares>();
    responses.subschema_for::<files::FileText>();
    responses.subschema_for::<files::FileUpload>();
    responses.subschema_for::<crate::links::LinkOptions>();
    responses.subschema_for::<crate::links::LinkVisit>();
    responses.subschema_for::<crate::links::NewLink>();
    responses.subschema_for::<files::FoundFiles>();
    responses.subschema_for::<crate::versions::EarlierFolder>();
    responses.subschema_for::<crate::versions::FileVersions>();
    responses.subschema_for::<crate::versions::VersionRestore>();
    responses.subschema_for::<crate::joining::JoinToken>();
    responses.subschema_for::<crate::line::Line>();
    responses.subschema_for::<machine::MachineSettings>();
    responses.subschema_for::<machine::MachineUpdates>();
    responses.subschema_for::<crate::machines::ListedMachine>();
    responses.subschema_for::<install::InstallPlan>();
    responses.subschema_for::<install::ListedOriginal>();
    responses.subschema_for::<install::PackageTranslations>();
    responses.subschema_for::<notifications::TestResult>();
    responses.subschema_for::<oidc::OidcClient>();
    responses.subschema_for::<oidc::OidcCode>();
    responses.subschema_for::<overview::Overview>();
    responses.subschema_for::<people::Account>();
    responses.subschema_for::<people::Confirmation>();
    responses.subschema_for::<people::Identity>();
    responses.subschema_for::<people::InviteLink>();
    responses.subschema_for::<people::ListedPerson>();
    responses.subschema_for::<people::SecondFactorSecret>();
    responses.subschema_for::<people::Session>();
    responses.subschema_for::<recover::AdoptionReport>();
    responses.subschema_for::<recover::RecoveryStatus>();
    responses.subschema_for::<recover::StoreCopies>();
    responses.subschema_for::<shares::ShareConnection>();
    responses.subschema_for::<shares::SharedWithMe>();
    responses.subschema_for::<crate::phones::RemoteOffer>();
    responses.subschema_for::<shares::TimeMachineProposal>();
    responses.subschema_for::<storage::FoundServers>();
    responses.subschema_for::<storage::ServerShares>();
    responses.subschema_for::<storage::Storage>();
    responses.subschema_for::<crate::sleep::SleepReports>();
    responses.subschema_for::<update::RollbackPlan>();
    responses.subschema_for::<update::UpdatePlan>();
    responses.subschema_for::<usage::AppUsage>();
    responses.subschema_for::<usage::ContainerUsage>();
    responses.subschema_for::<usage::MachineUsage>();
    responses.subschema_for::<usage::DiskUsage>();
    responses
}

fn generator(contract: fn(SchemaSettings) -> SchemaSettings, part: &str) -> SchemaGenerator {
    let settings = contract(SchemaSettings::draft2020_12());
    settings.with(|settings| settings.definitions_path = format!("/{part}").into()).into_generator()
}
