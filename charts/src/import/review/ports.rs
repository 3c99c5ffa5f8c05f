//! Signs that the app's address leads to a port without pages, or that a health check cannot pass.

use super::options::{Address, Origin, Service, Setting};
use crate::import::variables::names::has_word;
use crate::import::{Conversion, images, items_of, main_service, port_of, render, text_of};
use crate::node::Node;

/// Usual ports of forward proxies and of other protocols. They do not decide the main port, which an update must keep.
const WITHOUT_PAGES: [u16; 30] = [
    1080, 1723, 2003, 2049, 2525, 3128, 3310, 3478, 3493, 3690, 4190, 5060, 5201, 5433, 5901, 6380, 6432,
    6600, 8118, 8554, 9050, 9418, 10051, 11300, 21116, 24224, 25575, 26379, 30033, 61616,
];

const WITH_HTTPS: [u16; 4] = [943, 8007, 8043, 8843];

pub(super) fn review(conversion: &mut Conversion<'_>, root: &Node, services: &[Service<'_>]) {
    let Conversion { report, main, .. } = conversion;
    for service in services {
        if let Some(reason) = failing_check(service) {
            let reason =
                format!("{reason}; the app is not ready until the check passes, so correct or remove it");
            report.change(format!("services.{}.healthcheck", service.name), reason);
        }
    }
    let Some(service) = services.iter().find(|service| service.name == main.service) else { return };
    let listeners = || service.settings.iter().filter(|setting| is_listener(setting));
    let configured = || listeners().filter_map(port_in);
    if let Some(port) = configured().next().filter(|_| !configured().any(|port| Some(port) == main.port))
        && !main_service::ports_of(service.node).contains(&port)
    {
        report.change(
            "mainPort",
            format!("a setting names port {port}; if the page is there, set mainPort of the App"),
        );
    }
    let Some(port) = main.port else { return };
    if let Some(setting) = listeners().find(|setting| Address::parse(&setting.value).is_loopback()) {
        report.change(
            &setting.field,
            "if the app listens only at `localhost`, nobody reaches it; write 0.0.0.0",
        );
    }
    let original = root.get("services").and_then(|all| all.get(service.name)).unwrap_or(service.node);
    let is_published = |as_udp: bool| {
        let mut ports = items_of(original, "ports").iter();
        ports.any(|it| port_of(it, "target") == Some(port) && (text_of(it, "protocol") == "udp") == as_udp)
    };
    let only_http = main_service::only_http_reaches(port);
    if is_published(true) && !is_published(false) {
        let reason = format!(
            "the file opens port `{port}` only for UDP; without a page, the app needs a health check"
        );
        report.warn("mainPort", reason);
    } else if main.has_own_tls || main.may_have_tls {
        // `main_service::detect` has reported that.
    } else if WITH_HTTPS.contains(&port)
        || service.settings.iter().any(|setting| turns_on_https(setting, port))
    {
        let reason =
            format!("port {port} may speak https; if the page does not open, grant the port and open that");
        report.change("mainPort", reason);
    } else if (is_published(true) || has_other_protocol(service, port))
        && !main.uses_host_network
        && report.notable.iter().all(|entry| entry.reason != only_http)
    {
        report.change("mainPort", only_http);
    }
}

fn is_listener(setting: &Setting) -> bool {
    const NAMES: &str = "PORT HTTP_PORT WEB_PORT WEBUI_PORT LISTEN_PORT HOST BIND BIND_ADDRESS LISTEN LISTEN_ADDR \
        LISTEN_ADDRESS WEB_LISTEN_ADDRESS HTTP_ADDR";
    setting.origin != Origin::File && NAMES.split(' ').any(|name| name == setting.name)
}

fn port_in(setting: &Setting) -> Option<u16> {
    setting.value.rsplit(':').next()?.parse().ok()
}

fn turns_on_https(setting: &Setting, port: u16) -> bool {
    let Setting { name, value, .. } = setting;
    let is_switch = matches!(&**name, "SECURE_CONNECTION" | "USE_HTTPS" | "USE_SSL" | "USE_TLS");
    (is_switch && matches!(&**value, "1" | "true"))
        || (has_word(name, "HTTPS SSL TLS") && port_in(setting) == Some(port))
        || (name == "LISTEN" && value.starts_with(&format!("{port} ssl")))
}

fn has_other_protocol(service: &Service<'_>, port: u16) -> bool {
    const WORDS: &str = "socks socks5 ssh sshd sftp ftp smtp imap ldap mqtt grpc rtsp rtmp irc tcp tunnel";
    WITHOUT_PAGES.contains(&port)
        || (port < 1024 && !(80..100).contains(&port))
        || has_word(images::name(service.node), WORDS)
        || images::is_vpn(service.node)
        || service.settings.iter().any(|it| has_word(&it.name, WORDS) && port_in(it) == Some(port))
}

/// Docker Compose runs a service whose check fails, so authors often do not notice.
fn failing_check(service: &Service<'_>) -> Option<String> {
    let test = render::texts_of(service.node.get("healthcheck")?.get("test")?).join(" ");
    let words = || test.split([' ', '"', '\'', '\n']).take(100);
    let has = |wanted: &str| words().any(|word| word == wanted);
    if has("curl") && has("--spider") && !has("wget") {
        return Some("curl does not know `--spider`, an option of wget".to_owned());
    }
    for (image, since, old, new) in
        [("mariadb", 11, "mysqladmin", "mariadb-admin"), ("mongo", 6, "mongo", "mongosh")]
    {
        if images::is_official_since(service.node, image, [since, 0]) && has(old) && !has(new) {
            return Some(format!("this version of the image has `{new}` in place of `{old}`"));
        }
    }
    let url = words().map(Address::parse).find(|url| url.scheme == "http" && url.is_loopback())?;
    let [port] = main_service::ports_of(service.node)[..] else { return None };
    let checked = url.port.or((!test.contains(&format!("{}:", url.host))).then_some(80))?;
    let is_configured = service.settings.iter().any(|setting| port_in(setting) == Some(checked));
    (checked != port && !is_configured)
        .then(|| format!("it asks port {checked}, but the file only names port {port}"))
}
