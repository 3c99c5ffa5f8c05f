//! Finds the calls between stacks that share a network. Each app has a network of its own, so container names stop working.
//!
//! A URL of another app's main web UI becomes that app's own URL, with a permission to call it. The permission also
//! bypasses that app's sign-in, so sharing a network alone doesn't earn it. Every other call needs a decision.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use serde_json::Value;

use super::Conversion;
use super::app::Draft;
use super::model::{entries, items, services_mut, text, visit_texts};
use super::report::Findings;
use super::unset;

/// A service that containers of other stacks can reach by name.
struct Endpoint {
    file: String,
    networks: BTreeSet<String>,
    app: Option<String>,
    /// The port behind the app's URL, if this is its main service.
    web_port: Option<u16>,
}

/// The endpoints for each hostname.
type Endpoints<'a> = BTreeMap<&'a str, Vec<&'a Endpoint>>;

pub(super) fn connect(conversions: &mut [Conversion]) {
    // The files that an unconverted stack includes are stacks of their own.
    let is_listed = |it: &&Conversion| it.app.is_ok() || !it.stack.has_includes;
    let all = Vec::from_iter(conversions.iter().filter(is_listed).flat_map(list_endpoints));
    let mut lost_callers = Vec::new();
    for Conversion { stack, app } in conversions.iter_mut() {
        let own = Vec::from_iter(all.iter().filter(|(_, endpoint)| endpoint.file == stack.file));
        let mut reachable = Endpoints::new();
        for (names, endpoint) in &all {
            if own.iter().any(|(_, it)| !it.networks.is_disjoint(&endpoint.networks)) {
                let foreign = names.iter().filter(|name| own.iter().all(|(names, _)| !names.contains(*name)));
                foreign.for_each(|name| reachable.entry(name).or_default().push(endpoint));
            }
        }
        let mut linker = Linker { reachable, linked: BTreeMap::new(), broken: BTreeSet::new() };
        if let Ok(app) = app {
            linker.link_app(app);
            linker.report(app, &mut stack.findings);
            continue;
        }
        linker.link_settings(&mut stack.model.clone(), false);
        for host in &linker.broken {
            let callees = linker.reachable[host].iter().map(|endpoint| endpoint.file.clone());
            lost_callers.extend(callees.map(|callee| (callee, stack.file.clone(), *host)));
        }
    }
    for (callee, caller, host) in lost_callers {
        if let Some(Conversion { stack, .. }) =
            conversions.iter_mut().find(|it| it.stack.file == callee && it.app.is_ok())
        {
            stack
                .findings
                .decide(format!("{caller} has no app and calls {host}; point it to a host port of this app"));
        }
    }
}

/// Each service of a stack, with its hostnames.
fn list_endpoints(Conversion { stack, app }: &Conversion) -> Vec<(BTreeSet<String>, Endpoint)> {
    let (model, app) = (&stack.model, app.as_ref().ok());
    let endpoint = |(name, service): (&String, &Value)| {
        let joined = || entries(&service["networks"]);
        let aliases = joined().flat_map(|(_, network)| items(&network["aliases"]));
        let names =
            aliases.chain([&service["container_name"], &service["hostname"]]).filter_map(Value::as_str);
        let default = format!("{}-{name}-1", text(&model["name"]));
        let names: BTreeSet<String> = names
            .chain([name.as_str(), default.as_str()])
            .filter(|it| !it.is_empty())
            .map(str::to_owned)
            .collect();
        // A service behind a VPN is called by the name of the service that has the network.
        let is_main = |main: &String| {
            main == name || model["services"][main]["network_mode"] == format!("service:{name}")
        };
        let main = app.filter(|app| app.spec.main_service.as_ref().is_some_and(is_main));
        let endpoint = Endpoint {
            file: stack.file.clone(),
            networks: joined()
                .map(|(network, _)| text(&model["networks"][network]["name"]).to_owned())
                .collect(),
            app: app.map(|app| app.name.clone()),
            web_port: main.and_then(|app| u16::try_from(app.spec.main_port?).ok()),
        };
        (names, endpoint)
    };
    entries(&model["services"]).map(endpoint).collect()
}

struct Linker<'a> {
    reachable: Endpoints<'a>,
    /// The app that replaces each hostname.
    linked: BTreeMap<&'a str, &'a str>,
    broken: BTreeSet<&'a str>,
}

impl Linker<'_> {
    fn link_app(&mut self, app: &mut Draft) {
        self.link_settings(&mut app.compose, true);
        for config in app
            .compose
            .get_mut("configs")
            .and_then(Value::as_object_mut)
            .into_iter()
            .flat_map(|it| it.values_mut())
        {
            visit_texts(config, &mut |content| self.link_text(content, true));
        }
        app.files.values_mut().for_each(|content| self.link_text(content, true));
        // The Secret may come from the running stack, so its values must stay as they are.
        app.secrets.values.values_mut().flatten().for_each(|value| self.link_text(value, false));
    }

    fn link_settings(&mut self, compose: &mut Value, can_change: bool) {
        for (_, service) in services_mut(compose) {
            for (name, value) in entries(&service["environment"]) {
                let name = name.to_uppercase();
                let is_host = ["HOST", "SERVER", "ADDR"].iter().any(|word| name.contains(word));
                self.broken.extend(
                    self.reachable.get_key_value(text(value)).filter(|_| is_host).map(|(host, _)| *host),
                );
            }
            for field in ["environment", "command", "entrypoint"] {
                if let Some(value) = service.get_mut(field) {
                    visit_texts(value, &mut |text| self.link_text(text, can_change));
                }
            }
        }
    }

    fn link_text(&mut self, text: &mut String, can_change: bool) {
        for (&host, endpoints) in &self.reachable {
            for Call { range, http_port } in find_calls(text, host).into_iter().rev() {
                let app = match endpoints[..] {
                    [only] if can_change && http_port.is_some() && only.web_port == http_port => {
                        only.app.as_deref()
                    }
                    _ => None,
                };
                if let Some(app) = app {
                    text.replace_range(range, &format!("{app}.local"));
                    self.linked.insert(host, app);
                } else {
                    self.broken.insert(host);
                }
            }
        }
    }

    fn report(&self, app: &mut Draft, findings: &mut Findings) {
        for (host, callee) in &self.linked {
            findings.note(format!(
                "The app calls http://{callee}.local instead of {host}, and has permission to."
            ));
        }
        app.spec.permissions.apps =
            BTreeSet::from_iter(self.linked.values()).into_iter().map(|it| (*it).to_owned()).collect();
        for host in &self.broken {
            let files = Vec::from_iter(self.reachable[host].iter().map(|endpoint| endpoint.file.as_str()));
            findings.decide(format!(
                "the app can't reach {host} in {}; publish its port and use the server's IP address, or merge the stacks",
                files.join(" or ")
            ));
        }
        app.warnings.retain(|warning| {
            let host = warning.find_param("NamesOtherProject", "host");
            !host.is_some_and(|host| {
                unset::has_marker(host) || self.linked.contains_key(host) || self.broken.contains(host)
            })
        });
    }
}

/// A hostname in a text, in a URL or with a port.
struct Call {
    /// The hostname with its port.
    range: Range<usize>,
    /// The port, if the URL starts with `http://`.
    http_port: Option<u16>,
}

fn find_calls(text: &str, host: &str) -> Vec<Call> {
    let is_in_name = |it: char| it.is_ascii_alphanumeric() || "._-".contains(it);
    let call = |(start, _): (usize, &str)| {
        let (before, after) = (&text[..start], &text[start + host.len()..]);
        let digits = after.strip_prefix(':').and_then(|it| it.split(|it: char| !it.is_ascii_digit()).next());
        let port = digits.and_then(|digits| digits.parse::<u16>().ok());
        let rest = &after[digits.filter(|_| port.is_some()).map_or(0, |digits| digits.len() + 1)..];
        let line = before.rsplit('\n').next().unwrap_or_default();
        let is_in_url = before.ends_with("://") || before.ends_with('@') && line.contains("://");
        let has_port = port.is_some() && !before.ends_with(|it| is_in_name(it) || it == '/');
        // In `postgres://db:password@host`, the name is that of a user.
        let is_whole =
            !rest.starts_with(|it| is_in_name(it) || it == '@' || it == ':' && before.ends_with("://"));
        let http_port = before.ends_with("http://").then(|| port.unwrap_or(80));
        ((is_in_url || has_port) && is_whole && !line.trim_start().starts_with('#'))
            .then(|| Call { range: start..text.len() - rest.len(), http_port })
    };
    text.match_indices(host).filter_map(call).collect()
}

#[cfg(test)]
mod tests {
    use super::find_calls;

    #[test]
    fn finds_host_only_in_urls_and_with_ports() {
        for (text, expected) in [
            ("http://db:81/api", Some(("db:81", Some(81)))),
            ("url: http://db", Some(("db", Some(80)))),
            ("https://db:81", Some(("db:81", None))),
            ("postgres://db:secret@db/db", Some(("db", None))),
            ("targets: [db:9187]", Some(("db:9187", None))),
            ("http://db.example.org http://mydb:81 library/db:17 db", None),
            ("# http://db:81", None),
        ] {
            let found = find_calls(text, "db").into_iter().map(|call| (&text[call.range], call.http_port));
            assert_eq!(Vec::from_iter(found), Vec::from_iter(expected), "{text}");
        }
    }
}
