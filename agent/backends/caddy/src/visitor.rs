//! Placeholders for what is known of a visitor. The route of `trusted` can replace both.

/// The address of the visitor, which the matcher `client_ip` reads too. Caddy sets it to that of the connection.
pub(crate) const VISITOR: &str = "{http.vars.client_ip}";
/// The scheme that the visitor has used.
pub(crate) const SCHEME: &str = "{http.request.scheme}{http.vars.tls_suffix}";
