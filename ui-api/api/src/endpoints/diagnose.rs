//! The server's health, history and resource usage, and live updates for the dashboard.

use serde_json::Value;

use crate::changes::{ChangeWithSpec, HistoryPage, HistoryPageQuery};
use crate::controllers::{ControllerReports, ResyncReport};
use crate::doctor::{ConfirmedTime, Report};
use crate::endpoint::endpoints;
use crate::jobs::ScheduledJob;
use crate::machines::NodeQuery;
use crate::manifests::{
    AdoptionRequest, ManifestsReport, RemovalRequest, Rollout, RolloutQuery, SourceAdoption,
};
use crate::overview::Overview;
use crate::problems::ProblemHistory;
use crate::support::SupportReport;
use crate::tree::ObjectWithDependents;
use crate::usage::{
    AppUsage, AppUsageQuery, ContainerUsage, ContainerUsageQuery, DiskUsage, MachineUsage, MachineUsageQuery,
};
use crate::{Binary, List, OtherProtocol, PlainText};

endpoints! {
    /// Summarizes what needs attention and what Hearth is working on, with the fixes that the caller can apply.
    ShowOverview: GET "/hearth/v1/overview" { access: AllRoles, returns: Overview }

    /// Lists recent problems and outages, with when each began and ended.
    ListProblems: GET "/hearth/v1/problems" { access: AllRoles, returns: ProblemHistory }

    /// Checks the server and everything that it depends on, as `hearth doctor` does.
    RunDoctor: GET "/hearth/v1/doctor" { access: ServerViewers, returns: Report }

    /// Lists the scheduled jobs whose objects the caller may read, each with its last success and next run.
    ListJobs: GET "/hearth/v1/jobs" { access: ServerViewers, returns: List<ScheduledJob> }

    /// Confirms that the server's clock is correct.
    ConfirmTime: POST "/hearth/v1/doctor/time" { access: Admins, returns: ConfirmedTime }

    /// Lists the changes to all objects whose history the caller may read, newest first.
    ListHistory: GET "/hearth/v1/history"
        { access: Permission("get apps/history"), query: HistoryPageQuery, returns: HistoryPage }

    /// Lists the changes to a cluster-scoped object, each with the resulting spec. Deleted objects keep their history.
    ListClusterObjectHistory(plural, name): GET "/hearth/v1/history/{plural}/{name}"
        { access: Permission("get the object's history"), returns: List<ChangeWithSpec> }

    /// Lists the changes to a namespaced object, each with the resulting spec. Deleted objects keep their history.
    ListObjectHistory(plural, namespace, name): GET "/hearth/v1/history/{plural}/{namespace}/{name}"
        { access: Permission("get the object's history"), returns: List<ChangeWithSpec> }

    /// Returns a cluster-scoped object with the dependents that the caller may read.
    ShowClusterObjectTree(plural, name): GET "/hearth/v1/tree/{plural}/{name}"
        { access: Permission("get the object"), returns: ObjectWithDependents }

    /// Returns a namespaced object with the dependents that the caller may read.
    ShowObjectTree(plural, namespace, name): GET "/hearth/v1/tree/{plural}/{namespace}/{name}"
        { access: Permission("get the object"), returns: ObjectWithDependents }

    /// Reports the CPU time and memory of each running container. Clients calculate the CPU load from two responses.
    ListContainerUsage: GET "/hearth/v1/usage"
        { access: Permission("list containers"), query: ContainerUsageQuery, returns: List<ContainerUsage> }

    /// Returns a machine's CPU, memory, disk and network usage over time.
    ShowMachineUsage: GET "/hearth/v1/usage/machine"
        { access: ServerViewers, query: MachineUsageQuery, returns: MachineUsage }

    /// Lists each app's average resource usage, or one app's usage over time.
    ListAppUsage: GET "/hearth/v1/usage/apps"
        { access: Permission("list apps"), query: AppUsageQuery, returns: List<AppUsage> }

    /// Measures how much disk space apps, snapshots and folders use on a machine.
    ShowDiskUsage: GET "/hearth/v1/disk" { access: ServerViewers, query: NodeQuery, returns: DiskUsage }

    /// Lists the controllers with their queues and counters.
    ListControllers: GET "/hearth/v1/controllers" { access: ServerViewers, returns: ControllerReports }

    /// Reconciles every object on every machine, and waits up to 50 seconds for the controllers to finish.
    ReconcileAll: POST "/hearth/v1/controllers" { access: Admins, returns: ResyncReport }

    /// Returns the status of the manifests folder.
    ShowManifests: GET "/hearth/v1/manifests" { access: Admins, returns: ManifestsReport }

    /// Deletes or keeps the objects that the manifests folder or a Git source no longer declares, when their removal needs confirmation.
    DecideManifestRemoval: POST "/hearth/v1/manifests"
        { access: Admins, body: RemovalRequest, returns: ManifestsReport }

    /// Lets the manifests folder or a Git source manage the existing objects that it declares.
    AdoptDeclaredObjects: POST "/hearth/v1/manifests/adopt"
        { access: Admins, body: AdoptionRequest, returns: SourceAdoption }

    /// Reports whether a commit of a Git source is applied and healthy, as `hearth git wait` does.
    ShowRollout(name): GET "/hearth/v1/git-sources/{name}/rollout"
        { access: Admins, query: RolloutQuery, returns: Rollout }

    /// Downloads a support bundle: a tar archive of objects, logs and diagnostics, with secrets removed.
    DownloadSupportBundle: GET "/hearth/v1/support-bundle" { access: Admins, returns: Binary }

    /// Returns a short report of the server's problems that is safe to post publicly.
    ShowSupportReport: GET "/hearth/v1/support-report" { access: Admins, returns: SupportReport }

    /// Returns metrics in the Prometheus text format.
    ShowMetrics: GET "/metrics" { access: ServerViewers, returns: PlainText }

    /// Responds with `ok` while the server runs. It checks nothing else, since a restart would not repair a disk or Docker.
    CheckLiveness: GET "/livez" { access: Anyone, returns: PlainText }

    /// An alias of `/livez`.
    CheckHealth: GET "/healthz" { access: Anyone, returns: PlainText }

    /// Succeeds while the server accepts requests, and fails with status 503 while it shuts down.
    CheckReadiness: GET "/readyz" { access: Anyone, returns: PlainText }

    /// Returns the OpenAPI document for Hearth's own endpoints.
    ShowOpenApi: GET "/hearth/v1/openapi.json" { access: SignedIn, returns: Value }

    /// Watches several kinds and namespaces in one stream of server-sent events.
    Watch: GET "/hearth/v1/watch" { access: Permission("watch the requested kinds"), returns: OtherProtocol }

    /// Opens a WebSocket for watches, logs and the overview. It needs a token, or a session key in the first message.
    Live: GET "/hearth/v1/live" { access: Anyone, returns: OtherProtocol }
}
