//! What is known of a visitor. The routes of `trusted` and `forwarded` can change it.

/// The address of the visitor, which the matcher `client_ip` reads too. Caddy sets it to that of the connection.
pub(crate) const VISITOR: &str = "{http.vars.client_ip}";
/// The variable that is `yes` if a forwarding header reports an address that is not local.
pub(crate) const IS_OUTSIDE: &str = "is_outside";
/// The scheme that the visitor has used.
pub(crate) const SCHEME: &str = "{http.request.scheme}{http.vars.tls_suffix}";
