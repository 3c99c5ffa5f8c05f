//! The paths of the API that the code below the routes has to name.

/// Paths that need no token: probes and the version.
pub(crate) const OPEN: [&str; 4] = ["/healthz", "/livez", "/readyz", "/version"];
pub(crate) const WHO_AM_I: &str = "/hearth/v1/whoami";
pub(crate) const APPROVALS: &str = "/hearth/v1/approvals";
pub(crate) const SHARE_CONNECTIONS: &str = "/hearth/v1/share-connections";
pub(crate) const OVERVIEW: &str = "/hearth/v1/overview";
pub(crate) const RESTORE_CHECKLIST: &str = hearth_api::restore_checklist::PATH;
pub(crate) const PROBLEMS: &str = "/hearth/v1/problems";
