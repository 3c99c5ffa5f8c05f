//! `Shortcut`: a tile on the Home page for something that Hearth doesn't run. Optionally, Hearth's reverse proxy also
//! serves the target under a `.local` hostname.

use std::sync::Arc;

use hearth_meta::name::{check_chosen_name, check_slug};
use hearth_meta::resource::{Gate, ListObjects};
use hearth_meta::{Claim, ClaimHolder, CommonStatus, HasCommonStatus, KindInfo, Problem, Text, text};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use url::{Host, Position, Url};

use crate::Settings;
use crate::access::{Access, keep_access};
use crate::app::{check_additional_hostname, check_conflicts, slug_claim};
use crate::fields::check_unique;
use crate::kind::{Kind, Placement, Rights};
use crate::route::{Device, OwnAddresses};

const MAX_DISPLAY_NAME_LENGTH: usize = 60;
const MAX_URL_BYTES: usize = 2048;

/// Desired state of a Shortcut: a tile on the Home page for something that Hearth does not run, such as a
/// printer.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Shortcut",
    plural = "shortcuts",
    singular = "shortcut",
    namespaced,
    status = "ShortcutStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Address","type":"string","jsonPath":".status.url","description":"URL that the tile opens"}"#,
    printcolumn = r#"{"name":"Target","type":"string","jsonPath":".spec.url","description":"Target URL"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct ShortcutSpec {
    /// Name shown on the tile. Defaults to the object's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// The HTTP or HTTPS URL that the shortcut points to. If `slug` is set, the host must be another device's
    /// private IPv4 address.
    #[schemars(length(min = 1))]
    pub url: String,
    /// If set, Hearth's proxy serves the device at `<slug>.local`. The proxy does not verify the device's
    /// certificate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub slug: Option<String>,
    /// Additional hostnames at which the proxy serves the device over HTTP. Requires `slug`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub host_names: Vec<String>,
    /// Who can see the tile and open the URLs that the proxy serves. Defaults to everyone for a new Shortcut.
    /// If omitted in an update, the current value is kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access: Option<Access>,
}

/// Observed state of a Shortcut.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ShortcutStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// URL that the tile opens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// URL of the same page in the server's Domain, once the Domain has a certificate. Otherwise, the URL on
    /// your own reverse proxy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub domain_url: Option<String>,
    /// Host port on which the proxy also serves the device over HTTP.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<i32>,
    /// Whether the URL's hostname does not resolve to this machine, so that only the port works.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub name_unpublished: bool,
}

impl HasCommonStatus for ShortcutStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl ShortcutSpec {
    /// Returns the hostname at which the proxy serves the target, such as `printer.local`.
    pub fn host(&self) -> Option<String> {
        self.slug.as_ref().map(|slug| format!("{slug}.local"))
    }

    /// The URL as a browser reads it; `None` if it is invalid.
    pub fn target(&self) -> Option<String> {
        parse_url(&self.url).ok().map(String::from)
    }

    /// Returns the URL's path, query and fragment, or an empty string if that is only `/`.
    pub fn path(&self) -> String {
        let path = parse_url(&self.url).ok().map(|url| url[Position::BeforePath..].to_owned());
        path.filter(|path| path != "/").unwrap_or_default()
    }

    /// Returns the device to which the proxy forwards requests. Returns `None` without a slug, or if the URL is
    /// invalid.
    pub fn device(&self) -> Option<Device> {
        self.slug.as_ref()?;
        parse_url(&self.url).and_then(|url| parse_device(&url)).ok()
    }
}

fn parse_url(text: &str) -> Result<Url, Text> {
    let is_web = |url: &Url| matches!(url.scheme(), "http" | "https") && text.len() <= MAX_URL_BYTES;
    let Some(url) = Url::parse(text).ok().filter(is_web) else {
        return Err(text!(ShortcutUrlInvalid, "must be a web address that starts with http:// or https://"));
    };
    if !url.username().is_empty() || url.password().is_some() {
        return Err(text!(
            ShortcutUrlHasPassword,
            "must not contain a username or a password, because other users can read it"
        ));
    }
    Ok(url)
}

/// Accepts only an IP address, because a hostname could resolve to this machine at any later time.
fn parse_device(url: &Url) -> Result<Device, Text> {
    match (url.host(), url.port_or_known_default()) {
        (Some(Host::Ipv4(address)), Some(port)) if address.is_private() && port > 0 => {
            Ok(Device { address, port, https: url.scheme() == "https" })
        }
        _ => Err(text!(
            ShortcutNeedsAddress,
            "must have the private IPv4 address of a device, such as http://192.168.1.30, to get an address of Hearth; a \
             plain tile takes any web address"
        )),
    }
}

impl Kind for Shortcut {
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;
    const GATE: Option<Gate> =
        Some(|new, old, list| check_device(new, old, list).or_else(|| check_conflicts(new, old, list)));

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let name = new.metadata.name.as_deref().and_then(|name| check_chosen_name(name).err());
        let name = name.map(|message| Problem::new("metadata.name", message));
        name.into_iter().chain(validate(&new.spec)).collect()
    }

    fn extend(info: KindInfo, settings: &Settings) -> KindInfo {
        let host_name = settings.host_name.clone();
        KindInfo {
            default: keep_access,
            claims: Some(claims),
            allocate: Arc::new(move |object, holder| {
                check_machine_name(object, host_name.as_deref(), holder)
            }),
            ..info
        }
    }
}

fn validate(spec: &ShortcutSpec) -> Vec<Problem> {
    let mut problems = check_unique("spec.hostNames", spec.host_names.iter().map(String::as_str));
    let is_invalid = |name: &String| {
        name.trim().is_empty()
            || name.chars().count() > MAX_DISPLAY_NAME_LENGTH
            || name.contains(char::is_control)
    };
    if spec.display_name.as_ref().is_some_and(is_invalid) {
        let message = format!("must be one line of 1 to {MAX_DISPLAY_NAME_LENGTH} characters");
        problems.push(Problem::new("spec.displayName", message));
    }
    let url = match parse_url(&spec.url) {
        Ok(url) if spec.slug.is_some() => parse_device(&url).err(),
        parsed => parsed.err(),
    };
    problems.extend(url.map(|message| Problem::new("spec.url", message)));
    match &spec.slug {
        Some(slug) => problems.extend(check_slug(slug).err().map(|it| Problem::new("spec.slug", it))),
        None if spec.host_names.is_empty() => {}
        None => problems.push(Problem::new("spec.hostNames", "has no effect; set spec.slug too")),
    }
    for (index, host) in spec.host_names.iter().enumerate() {
        let problem = |message| Problem::new(format!("spec.hostNames[{index}]"), message);
        problems.extend(check_additional_hostname(host).err().map(problem));
    }
    problems.extend(spec.access.iter().flat_map(Access::check));
    if spec.access.as_ref().is_some_and(|access| access.setup.is_some()) {
        problems.push(Problem::new("spec.access.setup", "is only for apps; remove it"));
    }
    problems
}

fn claims(shortcut: &Value) -> Vec<Claim> {
    Vec::from_iter(shortcut["spec"]["slug"].as_str().map(slug_claim))
}

/// Rejects the machine's own hostname as a slug, because `<host_name>.local` serves the dashboard.
fn check_machine_name(
    shortcut: &Value,
    host_name: Option<&str>,
    holder: &dyn Fn(&Claim) -> ClaimHolder,
) -> Vec<Problem> {
    let is_taken =
        |claim: &Claim| host_name == Some(claim.name.as_str()) && holder(claim) != ClaimHolder::Itself;
    let problem = |claim: Claim| {
        Problem::new(claim.field, format!("{:?} is the name of this machine; choose another", claim.name))
    };
    claims(shortcut).into_iter().filter(is_taken).map(problem).collect()
}

/// Rejects an address early that the proxy would reject anyway. The proxy checks again whenever an address changes.
fn check_device(new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    fn read<K: DeserializeOwned>(objects: Vec<Value>) -> Vec<K> {
        objects.into_iter().filter_map(|object| serde_json::from_value(object).ok()).collect()
    }
    let address = |object: &Value| Some(ShortcutSpec::deserialize(&object["spec"]).ok()?.device()?.address);
    let new = address(new).filter(|new| old.and_then(address) != Some(*new))?;
    let homes: Vec<crate::HomeNetwork> = read(list("HomeNetwork"));
    let machines: Vec<crate::Machine> = read(list("Machine"));
    let networks: Vec<crate::Network> = read(list("Network"));
    OwnAddresses::new(homes.first(), &machines, &networks).find_refusal(new)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{ShortcutSpec, validate};

    fn spec(url: &str, slug: Option<&str>) -> ShortcutSpec {
        serde_json::from_value(json!({ "url": url, "slug": slug })).unwrap()
    }

    #[test]
    fn tile_takes_only_web_addresses_without_passwords() {
        for url in ["https://example.org/a?b#c", "http://fritz.box", "http://[fd00::7]:8080"] {
            assert_eq!(validate(&spec(url, None)), [], "{url}");
        }
        for url in
            ["javascript:alert(1)", "data:text/html,a", "smb://nas", "nas", "http://a:b@nas", "http://"]
        {
            assert_eq!(validate(&spec(url, None)).len(), 1, "{url}");
        }
    }

    #[test]
    fn proxy_takes_only_private_ipv4_addresses() {
        let hosts = "localhost nas.home.arpa 127.0.0.1 127.1 0x7f.1 2130706433 017700000001 0.0.0.0 0 169.254.1.1 \
                     224.0.0.1 255.255.255.255 100.64.0.1 203.0.113.7 [::1] [::] [fd00::7] [fe80::1] \
                     [::ffff:192.168.1.30] 192.168.1.30:0 192.168.1.30.example.org 192.168.1.30@127.0.0.1";
        for host in hosts.split_whitespace() {
            let spec = spec(&format!("http://{host}/"), Some("nas"));
            assert_eq!((validate(&spec).len(), spec.device()), (1, None), "{host}");
        }
    }

    #[test]
    fn device_is_read_as_a_browser_reads_it() {
        for (url, expected) in [
            ("http://192.168.1.30", "192.168.1.30:80 false "),
            ("HTTPS://0xc0.0250.1.30/ui/?a#b", "192.168.1.30:443 true /ui/?a#b"),
            ("https://10.1:5001/", "10.0.0.1:5001 true "),
        ] {
            let spec = spec(url, Some("nas"));
            let device = spec.device().unwrap();
            assert_eq!(
                format!("{}:{} {} {}", device.address, device.port, device.https, spec.path()),
                expected
            );
        }
    }
}
