//! Compares the URL at which a service expects its database with the settings of that database.

use std::collections::BTreeMap;

use super::addresses::names_of;
use super::options::{Address, Service};
use crate::import::{Conversion, images, text_of};
use crate::node::Node;

pub(super) fn review(conversion: &mut Conversion<'_>, services: &[Service<'_>]) {
    // Scripts and options can create further databases and users, or change the port.
    let is_plain =
        |node: &Node| ["configs", "command", "entrypoint"].iter().all(|key| node.get(key).is_none());
    let servers = services.iter().filter(|it| images::has_standard_entrypoint(it.node) && is_plain(it.node));
    let servers: BTreeMap<String, &Node> =
        servers.flat_map(|it| names_of(it.name, it.node).into_iter().map(|name| (name, it.node))).collect();
    for setting in services.iter().flat_map(|service| &service.settings) {
        let url = Address::parse(&setting.value);
        if let Some(part) = servers.get(url.host).and_then(|server| find_difference(&url, server)) {
            let reason =
                format!("its {part} is not the one that `{}` is set up with; make them equal", url.host);
            conversion.report.change(&setting.field, reason);
        }
    }
}

fn find_difference(url: &Address<'_>, server: &Node) -> Option<&'static str> {
    let database = images::database(server).filter(|_| !url.scheme.is_empty())?;
    let environment = server.get("environment").unwrap_or(server);
    let is_set = |key: &str| environment.get(key).is_some();
    let differs = |value: &str, keys: &str| {
        let may_equal = |key| text_of(environment, key) == value || is_set(&format!("{key}_FILE"));
        !value.is_empty() && !value.contains(['%', '$']) && !keys.split(' ').any(may_equal)
    };
    if url.port.is_some_and(|port| port != database.port) && !is_set("PGPORT") && !is_set("MYSQL_TCP_PORT") {
        Some("port")
    } else if !matches!(database.scheme, "postgresql" | "mysql") || is_set("POSTGRES_HOST_AUTH_METHOD") {
        None
    } else if url.user != database.default_user && differs(url.user, database.user) {
        Some("user")
    } else if differs(url.password, database.password) {
        Some("password")
    } else {
        let is_default = url.path == "postgres" || !differs(url.path, database.user);
        (!is_default && differs(url.path, database.name)).then_some("database")
    }
}
