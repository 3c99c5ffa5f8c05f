//! Installing, updating and inspecting apps, and previewing changes to any object.

use serde_json::Value;

use crate::changes::{DriftOutcome, DriftRequest, DryRunReport, DryRunRequest, Preview};
use crate::drift::{DriftQuery, DriftReport};
use crate::endpoint::endpoints;
use crate::export::ExportEvent;
use crate::install::{ApprovalRequest, InstallPlan, ListedOriginal, PackageTranslations, PlanRequest};
use crate::jobs::RequestedRun;
use crate::logs::{HealthOutput, LogParameters};
use crate::oidc::{OidcChange, OidcClient};
use crate::update::{RenameOptions, RollbackOptions, RollbackPlan, UpdateOptions, UpdatePlan};
use crate::{Binary, JsonLines, List, PlainText};

endpoints! {
    /// Returns what installing a package or Compose file would create, without changing anything.
    PlanInstall: POST "/hearth/v1/plan"
        { access: Permission("create apps and secrets"), body: PlanRequest, returns: InstallPlan }

    /// Installs an app and returns the plan that was carried out. An interrupted request can be repeated.
    InstallApp: POST "/hearth/v1/install"
        { access: Permission("create apps and secrets"), body: PlanRequest, returns: InstallPlan }

    /// Lists the apps that run on the server outside of Hearth and can be imported.
    ListOriginals: GET "/hearth/v1/originals" { access: Admins, returns: List<ListedOriginal> }

    /// Plans an app's update, and starts the update unless `dryRun` is set.
    UpdateApp(namespace, name): POST "/hearth/v1/namespaces/{namespace}/apps/{name}/update"
        { access: Permission("patch apps"), body: UpdateOptions, returns: UpdatePlan }

    /// Plans an app's rollback, and starts the rollback unless `dryRun` is set.
    RollBackApp(namespace, name): POST "/hearth/v1/namespaces/{namespace}/apps/{name}/rollback"
        { access: Permission("patch apps"), body: RollbackOptions, returns: RollbackPlan }

    /// Stops an app so that its data can be copied. The app starts again when the client closes the connection.
    ExportApp(namespace, name): POST "/hearth/v1/namespaces/{namespace}/apps/{name}/export"
        { access: Permission("patch apps"), returns: JsonLines<ExportEvent> }

    /// Returns the OpenID Connect settings that an app needs for single sign-on, including its client secret.
    ShowOidcClient(namespace, name): GET "/hearth/v1/namespaces/{namespace}/apps/{name}/oidc"
        { access: Permission("get apps and update secrets"), returns: OidcClient }

    /// Enables single sign-on for an app or changes its settings, and generates a client secret if needed.
    EnableOidcClient(namespace, name): POST "/hearth/v1/namespaces/{namespace}/apps/{name}/oidc"
        { access: Permission("patch apps and update secrets"), body: OidcChange, returns: OidcClient }

    /// Streams a container's log, optionally filtered by time and text.
    ReadContainerLog(namespace, name): GET "/hearth/v1/namespaces/{namespace}/containers/{name}/logs"
        { access: Permission("get containers/log"), query: LogParameters, returns: PlainText }

    /// Returns the output of a container's last health check if it failed, with secrets removed.
    ShowHealthOutput(namespace, name): GET "/hearth/v1/namespaces/{namespace}/containers/{name}/health"
        { access: Permission("get containers/log"), returns: HealthOutput }

    /// Returns a service's log from the app's last update, if it failed or was canceled. `status.update.savedLogs` lists the services.
    ReadFailedUpdateLog(namespace, name, service):
        GET "/hearth/v1/namespaces/{namespace}/apps/{name}/failed-update/{service}/logs"
        { access: Permission("get containers/log"), query: LogParameters, returns: PlainText }

    /// Renames an app. It restarts, and keeps its data, backups and URL.
    RenameApp(namespace, name): POST "/hearth/v1/namespaces/{namespace}/apps/{name}/rename"
        { access: Permission("patch apps"), body: RenameOptions }

    /// Runs one of an app's schedules now, or as soon as the app is running and no operation is using its data.
    RunSchedule(namespace, name, schedule):
        POST "/hearth/v1/namespaces/{namespace}/apps/{name}/schedules/{schedule}/run"
        { access: Permission("patch apps"), returns: RequestedRun }

    /// Returns the end of the log of a schedule's last finished run.
    ReadScheduleLog(namespace, name, schedule):
        GET "/hearth/v1/namespaces/{namespace}/apps/{name}/schedules/{schedule}/logs"
        { access: Permission("get containers/log"), query: LogParameters, returns: PlainText }

    /// Approves privileges, such as access to a host path, with an admin's password.
    ApproveGrants: POST "/hearth/v1/approvals" { access: Admins, body: ApprovalRequest }

    /// Previews applying an object of any kind, and returns the fields that would change and the effects on the machine.
    /// Fails with the same errors as the write would.
    PreviewChange: POST "/hearth/v1/diff"
        { access: Permission("get, create and patch the object"), body: Value, returns: Preview }

    /// Checks several writes together, including their conflicts with each other, without changing anything.
    DryRunWrites: POST "/hearth/v1/dry-run"
        { access: Permission("create or update each object"), body: DryRunRequest, returns: DryRunReport }

    /// Lists the drift that the caller may see, formatted for display, with what reverting or keeping it would do.
    ListDrift: GET "/hearth/v1/drift" { access: AllRoles, query: DriftQuery, returns: List<DriftReport> }

    /// Reverts the drift of a cluster-scoped object, or accepts it into the spec.
    ResolveClusterDrift(plural, name): POST "/hearth/v1/drift/{plural}/{name}"
        { access: Permission("update the object's drift"), body: DriftRequest, returns: DriftOutcome }

    /// Reverts the drift of a namespaced object, or accepts it into the spec. A container's drift is written into its App.
    ResolveDrift(plural, namespace, name): POST "/hearth/v1/drift/{plural}/{namespace}/{name}"
        { access: Permission("update the object's drift"), body: DriftRequest, returns: DriftOutcome }

    /// Returns the catalog's texts in one language, such as `de`.
    ListPackageTranslations(language): GET "/hearth/v1/package-translations/{language}"
        { access: Permission("list packages"), returns: PackageTranslations }

    /// Returns a package's icon or screenshot. `picture` is `icon` or the screenshot's index.
    ShowPackagePicture(name, picture): GET "/hearth/v1/packages/{name}/pictures/{picture}"
        { access: Permission("get packages"), returns: Binary }
}
