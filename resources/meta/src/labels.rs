//! The names of the labels, annotations and finalizers that Hearth writes.
//!
//! The store is the database of all objects. Backend resources are the real things that objects describe, such as
//! Docker containers and networks, and their labels are Docker labels. A package is an App Store entry. "Kept data" is
//! the data of a deleted app, and a joined Machine is an additional computer that runs apps.

/// API group of Hearth's kinds.
pub const GROUP: &str = "hearth.dev";
/// API version of Hearth's kinds.
pub const VERSION: &str = "v1";
pub const API_VERSION: &str = "hearth.dev/v1";

/// Label: name of the App that an object or container belongs to.
pub const APP: &str = "hearth.dev/app";
/// Label on an App and its Secret: the package that it was installed from.
pub const PACKAGE: &str = "hearth.dev/package";
/// The value of [`PACKAGE`] for a user's own files. Names in the catalog have no `_`.
pub const OWN_FILE: &str = "own_file";
/// Annotation on the Secret of an installed app: the digest of the package that it was created for.
pub const PACKAGE_DIGEST: &str = "hearth.dev/package-digest";
/// Annotation on an App: the version of the package that its spec was made from.
pub const PACKAGE_VERSION: &str = "hearth.dev/package-version";
/// Annotation on an App: the values that its package declared, so that an update can distinguish the package's changes
/// from a user's.
pub const PACKAGE_ORIGIN: &str = "hearth.dev/package-origin";
/// Annotation on an App: the UID of the Import that may fill its data directories.
pub const IMPORTED_BY: &str = "hearth.dev/imported-by";
/// Annotation on an App: keeps it stopped until this time, with its shared databases dumped, so that its data can be copied.
pub const EXPORTING_UNTIL: &str = "hearth.dev/exporting-until";
/// Annotation on a new App: the ID of the deleted app's data that it reuses. See `status.keptData`.
pub const USE_KEPT_DATA: &str = "hearth.dev/use-kept-data";
/// Annotation on a new App: the IDs of the kept data that it does not use, separated by commas, or `all`.
pub const IGNORE_KEPT_DATA: &str = "hearth.dev/ignore-kept-data";
/// Annotation on an App: the IDs of the changes that may separate a service from its data, separated by commas. On a
/// Secret, a new value allows the same write to change a database's password.
pub const ACCEPT_DATA_CHANGE: &str = "hearth.dev/accept-data-change";
/// Annotation on a joined Machine: the deleted apps whose data it keeps, as `NAMESPACE/NAME=UID`, separated by commas.
pub const KEPT_APPS: &str = "hearth.dev/kept-apps";
/// Annotation on the HomeNetwork: whether the reverse proxy has applied its current spec. The server maintains it.
pub const PROXY_REPORT: &str = "hearth.dev/proxy-report";
/// Annotation on an App: the ports that were open to the internet before ports became LAN-only by default, and still are.
/// Entries such as `25565/tcp` or `hostNetwork` are separated by commas. No write can add an entry to a stored App.
pub const OPEN_PORTS: &str = "hearth.dev/open-ports";
/// Annotation on an App: an admin's decision about its [`OPEN_PORTS`], `true` or `false`.
pub const KEEP_PORTS_OPEN: &str = "hearth.dev/keep-ports-open";
/// Annotation on an App: until its setup is confirmed, its TCP ports admit only these IP addresses, separated by commas.
pub const SETUP_DEVICES: &str = "hearth.dev/setup-devices";
/// Label on a Route: its requests no longer wait for a change of the app's containers, because that change has failed.
pub const HOLD_ABANDONED: &str = "hearth.dev/hold-abandoned";
/// Label on a Route: its status page stays during an operation, because another page would reload the proxy.
pub const PAGE_KEPT: &str = "hearth.dev/page-kept";
/// Annotation on a Container: its firewall rules besides `spec.homePorts`, as JSON.
pub const FIREWALL: &str = "hearth.dev/firewall";
/// Annotation on a Container: the paths in `spec.devices` that it can run without, separated by spaces.
pub const OPTIONAL_DEVICES: &str = "hearth.dev/optional-devices";
/// Label on a Container: it is stopped because it has access that its App no longer has.
pub const ACCESS_REVOKED: &str = "hearth.dev/access-revoked";
/// Label on a Package: name of its CatalogSource.
pub const CATALOG_SOURCE: &str = "hearth.dev/catalog-source";
/// Annotation on a Package: the package under which the App Store lists the same app.
pub const LISTED_AS: &str = "hearth.dev/listed-as";
/// Annotation on a Package: why it cannot be installed on this machine.
pub const OBSTACLE: &str = "hearth.dev/obstacle";
/// Annotation on a Package: the first known reason why some of its features may not work.
pub const WARNING: &str = "hearth.dev/warning";
/// Label on an App: it is the temporary copy of a restore test or of an update's trial, and has no address. The value
/// names the Restore, or else the copy.
pub const RESTORE_TEST: &str = "hearth.dev/restore-test";
/// Label on a temporary App or Volume: the UID of the App whose update it tries.
pub const TRIAL_OF: &str = "hearth.dev/trial-of";
/// Label on the copy of a trial: it has an address, because a user wants to open it.
pub const TRIAL_PREVIEW: &str = "hearth.dev/trial-preview";
/// Label: name of the Machine that an object or its owner is on. Only the store writes it, see [`crate::node`].
pub const NODE: &str = "hearth.dev/node";
/// Label: name of the service in the App.
pub const SERVICE: &str = "hearth.dev/service";
/// Label on a temporary Container of an App: `Schedule` for a scheduled command, or `OneOff` for a user's command.
pub const TASK: &str = "hearth.dev/task";
/// Label on a Route and an MdnsName: name of the App's additional web UI. Objects for the main web UI don't have this
/// label.
pub const PAGE: &str = "hearth.dev/page";
/// Label on containers, networks and other backend resources: UID of their object.
pub const UID: &str = "hearth.dev/uid";
/// Label on backend resources: UID of the owner of their object.
pub const OWNER_UID: &str = "hearth.dev/owner-uid";
/// Label on backend resources: ID of the store whose server created them.
pub const LINEAGE: &str = "hearth.dev/lineage";
/// Label on backend resources: resourceVersion of the store when they were created. A store with a lower version was
/// restored from an older copy.
pub const STORE_VERSION: &str = "hearth.dev/made-at";
/// Label on the container of a replica: UID of its Container.
pub const REPLICA_OF: &str = "hearth.dev/replica-of";
/// Label on the container of a replica: the only port to which its machine forwards requests.
pub const REPLICA_PORT: &str = "hearth.dev/replica-port";
/// Label on a container: `Service` or `Job`.
pub const TYPE: &str = "hearth.dev/type";
/// Label on backend resources: hash of the fields that cannot change after creation.
pub const APPLIED_HASH: &str = "hearth.dev/applied";
/// Label on a container: names of its secret environment variables, separated by spaces. Their values stay hidden
/// even after the spec no longer marks them as secret.
pub const SECRET_ENV: &str = "hearth.dev/secret-env";
/// Label on a container: names of the ulimits that Hearth requested, separated by spaces. Docker reports them
/// together with its own defaults.
pub const ULIMITS: &str = "hearth.dev/ulimits";
/// Label on a container: numbers of its devices when it was created, separated by spaces.
pub const DEVICE_NUMBERS: &str = "hearth.dev/device-numbers";
/// Label on a container: the memory limit that applies if its spec has none.
pub const DEFAULT_MEMORY_LIMIT: &str = "hearth.dev/default-memory-limit";
/// Label on a container: the process limit that applies if its spec has none.
pub const DEFAULT_PROCESS_LIMIT: &str = "hearth.dev/default-process-limit";
/// Annotation: pauses changes until this RFC 3339 time. On a Namespace it applies to all objects in it, and on the
/// Namespace [`SYSTEM`] to the whole server.
pub const PAUSED_UNTIL: &str = "hearth.dev/paused-until";
/// Annotation: requests that drift is reverted once. The value is an RFC 3339 time, optionally followed by a space and
/// the ID of one change. Only drift detected before that time is reverted.
pub const PUT_BACK_AT: &str = "hearth.dev/put-back-at";
/// Annotation: path of the file in the manifests directory that declares the object.
pub const DECLARED_IN: &str = "hearth.dev/declared-in";
/// Annotation: name of the GitSource whose repository contains the file in [`DECLARED_IN`].
pub const GIT_SOURCE: &str = "hearth.dev/git-source";
/// Annotation: the restrictions that override the object's file. Only the store writes it, see [`crate::overrides`].
pub const OVERRIDES: &str = "hearth.dev/overrides";
/// Annotation on the Namespace [`SYSTEM`]: the objects that stay deleted although a file declares them.
pub const DELETED_OBJECTS: &str = "hearth.dev/deleted-objects";
/// Annotation: `true` if a file used to manage the object, so that its restrictions still become [`OVERRIDES`]. Only the
/// store writes it.
pub const FORMERLY_DECLARED: &str = "hearth.dev/formerly-declared";

/// Annotation on the BackupTarget from which a server was restored: the name that the backed-up server had for the same
/// repository. A manifest with that name declares this target.
/// On an App, it is the name that the app had before it was last renamed.
pub const FORMER_NAME: &str = "hearth.dev/former-name";
/// Annotation on an App in a manifest: the earlier name of the app, which is renamed instead of being replaced.
pub const RENAMED_FROM: &str = "hearth.dev/renamed-from";
/// Annotation on a User that the setup page created.
pub const CREATED_BY_SETUP: &str = "hearth.dev/created-by-setup";
/// Annotation: requests a reconcile now. Any new value triggers it.
pub const RECONCILE_REQUESTED_AT: &str = "hearth.dev/reconcile-requested-at";
/// Annotation: the display name that a user gave the object.
pub const DISPLAY_NAME: &str = "hearth.dev/display-name";
/// Annotation on an App: a user has finished the app's first steps in the dashboard.
pub const FIRST_STEPS_DONE: &str = "hearth.dev/first-steps-done";
/// Annotation that records an admin's acceptance. On a BackupTarget, it lists the IDs of the accepted findings in the
/// status, separated by commas. On an object that members may write, any new value accepts the members' settings. On a
/// Folder, it dismisses the warning about files that were left behind. On a Snapshot of surviving data, it lets the
/// Snapshot expire. On a Restore, it ends the reminder about kept files.
pub const ACCEPTED: &str = "hearth.dev/accepted";
/// Annotation on an App: the names of the Snapshots that a user has chosen to keep, separated by commas. It ends their reminders.
pub const KEEP_SNAPSHOTS: &str = "hearth.dev/keep-snapshots";
/// Annotation on a Restore: `true` deletes the changed files that it has kept.
pub const DISCARD_KEPT_FILES: &str = "hearth.dev/discard-kept-files";
/// Annotation on an App whose `State` data was rolled back or restored: the time of that data. The app doesn't list
/// files that are newer. An admin removes the annotation to dismiss the health issue about those files.
pub const UNLISTED_FILES_SINCE: &str = "hearth.dev/unlisted-files-since";
/// Annotation on an App or a Folder: `true` while it waits for files from a backup, and is therefore not backed up itself.
pub const AWAITS_FILES: &str = "hearth.dev/awaits-files";

/// Annotation on an App: stops its services and starts them again. Any new value triggers it once.
pub const RESTART_REQUESTED_AT: &str = "hearth.dev/restart-requested-at";
/// Annotation on an App: pulls the tags of its images again and updates the containers whose image changed. Any new
/// value triggers it once.
pub const PULL_REQUESTED_AT: &str = "hearth.dev/pull-requested-at";
/// Annotation on an App: the exact builds that an automatic pull request installs, as JSON.
pub const PULL_BUILDS: &str = "hearth.dev/pull-builds";
/// Annotation on a database server: the build that an automatic update has chosen for it, as JSON.
pub const SERVER_BUILD: &str = "hearth.dev/server-build";
/// Annotation on an App: looks for a new version without installing it. Any new value triggers it once.
pub const CHECK_REQUESTED_AT: &str = "hearth.dev/check-requested-at";
/// Annotation on an App: tries the version that is held back again. Any new value triggers it once.
pub const RETRY_REQUESTED_AT: &str = "hearth.dev/retry-requested-at";
/// Annotation on an App: requests a retry, and allows this one update to dump and restore the app's databases.
pub const MIGRATION_REQUESTED_AT: &str = "hearth.dev/migration-requested-at";
/// Annotation on an App: tries the update that the same write requests on a copy of the app's data, and then waits for
/// [`TRIAL_ACCEPTED`]. Any new value triggers it once.
pub const TRIAL_REQUESTED_AT: &str = "hearth.dev/trial-requested-at";
/// Annotation on an App: the `status.update.trial.id` of the trial whose update a user has decided to install.
pub const TRIAL_ACCEPTED: &str = "hearth.dev/trial-accepted";
/// Annotation on an App: returns to an earlier Revision and its data. Any new value triggers it once.
pub const ROLLBACK: &str = "hearth.dev/rollback";
/// Annotation on an App: the runs of its schedules that users have requested.
pub const REQUESTED_RUNS: &str = "hearth.dev/requested-runs";
/// Annotation on an App: the one-off containers in which users are running commands.
pub const ONE_OFF_CONTAINERS: &str = "hearth.dev/one-off-containers";
/// Annotation on an App: a sequence number, and the program and the service of the last command that a user ran in the
/// app.
pub const LAST_COMMAND: &str = "hearth.dev/last-command";
/// Annotation on an App: a sequence number, and the path of the last file that a user saved in the app.
pub const LAST_EDIT: &str = "hearth.dev/last-edit";
/// Prefix of the value of a pull or retry request that came from the update policy instead of a user.
pub const AUTOMATIC_REQUEST_PREFIX: &str = "auto:";
/// Annotation on an Image: the request for which its tag was last pulled again.
pub const PULLED_FOR: &str = "hearth.dev/pulled-for";
/// Annotation on an Image: why that pull failed.
pub const PULL_ERROR: &str = "hearth.dev/pull-error";
/// Annotation on an Image: a pull that cannot succeed, and the Docker version and request that it was tried with.
pub const UNSUPPORTED_PULL: &str = "hearth.dev/unsupported-pull";

/// Namespace of Hearth's own resources. Annotations on it apply to the whole server.
pub const SYSTEM: &str = "system";

/// Annotation on the Namespace [`SYSTEM`]: ID of the set of orphans of this kind that a user approved for removal.
pub fn remove_orphans(kind: &str) -> String {
    format!("{GROUP}/remove-orphans-of-{}", kind.to_lowercase())
}

/// Annotation on the Namespace [`SYSTEM`]: IDs of the orphans of this kind to keep, separated by commas.
pub fn keep_orphans(kind: &str) -> String {
    format!("{GROUP}/keep-orphans-of-{}", kind.to_lowercase())
}

/// Whether an annotation is a request by a user. Such annotations are recorded in the history, like the spec.
pub fn is_user_request(annotation: &str) -> bool {
    let orphan_prefixes = ["remove-orphans-of-", "keep-orphans-of-"];
    let updates =
        [CHECK_REQUESTED_AT, PULL_REQUESTED_AT, RETRY_REQUESTED_AT, MIGRATION_REQUESTED_AT, ROLLBACK];
    [ACCEPTED, EXPORTING_UNTIL, PAUSED_UNTIL, PUT_BACK_AT, RECONCILE_REQUESTED_AT, RESTART_REQUESTED_AT]
        .contains(&annotation)
        || updates.contains(&annotation)
        || [ONE_OFF_CONTAINERS, PULL_BUILDS, REQUESTED_RUNS, TRIAL_ACCEPTED, TRIAL_REQUESTED_AT]
            .contains(&annotation)
        || [DELETED_OBJECTS, FORMERLY_DECLARED, OVERRIDES].contains(&annotation)
        || [ACCEPT_DATA_CHANGE, IGNORE_KEPT_DATA, KEEP_SNAPSHOTS, LAST_COMMAND, LAST_EDIT, USE_KEPT_DATA]
            .contains(&annotation)
        || annotation
            .strip_prefix(GROUP)
            .and_then(|rest| rest.strip_prefix('/'))
            .is_some_and(|rest| orphan_prefixes.iter().any(|prefix| rest.starts_with(prefix)))
}

pub fn finalizer(controller: &str) -> String {
    format!("{GROUP}/{controller}")
}
