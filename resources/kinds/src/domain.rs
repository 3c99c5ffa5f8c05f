//! `Domain`: the household's own domain name, under which every app has a URL with a trusted certificate.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use hearth_meta::name::{check_dns_label, check_host_name};
use hearth_meta::resource::{Gate, ListObjects};
use hearth_meta::text::field;
use hearth_meta::{CommonStatus, HasCommonStatus, Problem, Text, Time, text};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::kind::{Kind, Locality, Placement, Rights};

pub const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";
/// The limit on the domain name, which leaves room for the longest app name in a hostname.
const MAX_NAME_BYTES: usize = 189;
const MAX_RESOLVERS: usize = 4;
/// Quad9 and Cloudflare. Their IPv6 addresses are included, because an internet connection may be IPv6-only.
const DEFAULT_RESOLVERS: [&str; 4] = ["2620:fe::fe", "2606:4700:4700::1111", "9.9.9.9", "1.1.1.1"];
/// Top-level domains for which no public certificate authority issues certificates.
const PRIVATE_SUFFIXES: [&str; 6] = ["local", "localhost", "arpa", "internal", "lan", "home"];

/// Desired state of the Domain. There is at most one.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Domain",
    plural = "domains",
    singular = "domain",
    status = "DomainStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Domain","type":"string","jsonPath":".spec.name","description":"Domain name"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct DomainSpec {
    /// Domain name, such as `home.example.org`. Apps are at `APP.home.example.org`; Hearth does not change
    /// the record for the domain name itself. Immutable.
    pub name: String,
    /// The DNS provider that hosts the domain's records.
    pub dns: DomainDns,
    /// The certificate authority (CA) that issues the domain's certificate.
    #[serde(default)]
    pub acme: DomainAcme,
    /// The IPv4 address that the hostnames resolve to. Defaults to the machine's LAN address, and is updated
    /// when that address changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
}

/// The DNS provider of a Domain.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DomainDns {
    /// How DNS records are updated.
    pub provider: DnsProvider,
    /// Name of a Secret in the `system` namespace with the key `token`. For `rfc2136`, `token` is the TSIG
    /// key's secret, `keyName` is its name, and `algorithm` is its algorithm (`hmac-sha256` by default).
    pub credentials: String,
    /// For `rfc2136`, the DNS server that accepts updates, as `HOST[:PORT]`. For other providers, a custom
    /// API URL.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    /// DNS resolvers used to check the public records, as `ADDRESS[:PORT]`. Defaults to 9.9.9.9 and 1.1.1.1,
    /// and their IPv6 equivalents.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub resolvers: Vec<String>,
    /// Whether Hearth replaces records that point to another server: the wildcard record and the records for
    /// public hostnames.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub replace_record: bool,
}

/// A method of updating DNS records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DnsProvider {
    /// Cloudflare, with an API token that can edit the zone's DNS records.
    #[default]
    Cloudflare,
    /// deSEC, which also offers subdomains of `dedyn.io`.
    Desec,
    /// Duck DNS, for a subdomain of `duckdns.org`.
    Duckdns,
    /// Any DNS server that accepts signed updates, such as BIND, Knot or PowerDNS.
    Rfc2136,
}

/// The certificate authority (CA) for a Domain. By using it, you accept its terms of service.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DomainAcme {
    /// Email address sent to the CA when the account is created.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub email: Option<String>,
    /// URL of the CA's ACME directory. Defaults to Let's Encrypt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    /// For a private CA, the root certificate used to verify its ACME server, in PEM format.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 16384))]
    pub root: Option<String>,
}

/// Observed state of the Domain.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DomainStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// The wildcard certificate. Apps are available on the domain as soon as it is issued.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate: Option<DomainCertificate>,
    /// Whether all checks have passed at least once. From then on, apps use the domain for their primary URL.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub in_use: bool,
    /// Checks that the domain's URLs depend on, in setup order.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<DomainCheck>,
}

/// A Domain's certificate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct DomainCertificate {
    /// Issuer of the certificate.
    pub issuer: String,
    /// Time at which it became valid.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub not_before: Option<Time>,
    /// Time at which it expires.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub not_after: Time,
    /// Time at which its renewal begins.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub renew_at: Time,
}

/// A check that a Domain's URLs depend on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(transform = field::add_coded)]
pub struct DomainCheck {
    /// What is checked.
    pub name: DomainCheckName,
    /// Result of the check.
    pub result: DomainCheckResult,
    /// The expected value.
    #[serde(flatten, with = "field::expected")]
    #[schemars(!flatten, with = "Text")]
    pub expected: Text,
    /// The actual value.
    #[serde(flatten, with = "field::observed")]
    #[schemars(!flatten, with = "Text")]
    pub observed: Text,
    /// Suggested fix.
    #[serde(flatten, with = "field::advice", default, skip_serializing_if = "Option::is_none")]
    #[schemars(!flatten, with = "Option<Text>")]
    pub advice: Option<Text>,
    /// Whether setting `spec.dns.replaceRecord` would fix the problem.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_replaceable: bool,
}

/// The subject of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DomainCheckName {
    /// The domain's DNS servers resolve all of its hostnames to this machine.
    Record,
    /// There is a valid certificate, and it is renewed in time.
    Certificate,
    /// The local DNS resolver returns the same address, and the proxy responds at that address.
    Reachability,
    /// The remote access hostname resolves to your network's public IP address.
    RemoteRecord,
    /// A public hostname resolves to your network's public IP address. There is one check for each of its
    /// records.
    PublicRecord,
}

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum DomainCheckResult {
    /// The check passed.
    Passed,
    /// Still in progress; no action is needed.
    Pending,
    /// The check failed, and action is needed.
    Failed,
    /// The check could not run, or failed in a way that has no impact yet.
    Unknown,
}

impl HasCommonStatus for DomainStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }

    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl DnsProvider {
    pub fn title(self) -> &'static str {
        match self {
            Self::Cloudflare => "Cloudflare",
            Self::Desec => "deSEC",
            Self::Duckdns => "Duck DNS",
            Self::Rfc2136 => "the name server",
        }
    }
}

impl DomainDns {
    pub fn resolver_addresses(&self) -> Vec<SocketAddr> {
        let default = DEFAULT_RESOLVERS.into_iter().filter(|_| self.resolvers.is_empty());
        self.resolvers.iter().map(String::as_str).chain(default).filter_map(parse_server).collect()
    }
}

/// Parses `ADDRESS[:PORT]`. The port defaults to 53.
pub fn parse_server(text: &str) -> Option<SocketAddr> {
    text.parse().ok().or_else(|| Some((text.parse::<IpAddr>().ok()?, 53).into()))
}

/// Returns the alias of a `.local` name in the domain.
pub fn alias(host: &str, domain: &str) -> Option<String> {
    // A wildcard certificate covers only one label.
    host.strip_suffix(".local").filter(|label| !label.contains('.')).map(|label| format!("{label}.{domain}"))
}

impl Kind for Domain {
    const RIGHTS: Rights = Rights::AdminsOnly;
    /// The agent gets a copy, because the VPN's DNS resolver needs the domain name.
    const PLACEMENT: Placement = Placement::Declared { status_fields: &[] };
    const LOCALITY: Locality = Locality::Shared;
    const HAS_FINALIZER: bool = false;
    const GATE: Option<Gate> = Some(check_only_one);

    fn validate(new: &Self, old: Option<&Self>) -> Vec<Problem> {
        let DomainSpec { name, dns, acme, address } = &new.spec;
        let unless = |is_met: bool, message: &str| (!is_met).then(|| message.to_owned());
        let is_address =
            |it: &String| it.parse().is_ok_and(|it: Ipv4Addr| !it.is_unspecified() && !it.is_multicast());
        let is_mail =
            |it: &String| it.contains('@') && it.chars().all(|it| it.is_ascii_graphic() && it != ',');
        let has_resolvers =
            dns.resolvers.len() <= MAX_RESOLVERS && dns.resolvers.iter().all(|it| parse_server(it).is_some());
        let checks = [
            ("metadata.name", new.metadata.name.as_deref().and_then(|name| check_dns_label(name).err())),
            ("spec.name", check_name(name, dns.provider).err()),
            (
                "spec.name",
                unless(
                    old.is_none_or(|old| old.spec.name == *name),
                    "is immutable; remove the domain, and add the other one",
                ),
            ),
            (
                "spec.address",
                unless(address.iter().all(is_address), "must be an IPv4 address, such as 192.168.1.5"),
            ),
            (
                "spec.dns.credentials",
                unless(check_host_name(&dns.credentials).is_ok(), "must be the name of a Secret"),
            ),
            ("spec.dns.server", check_server(dns).err()),
            ("spec.dns.resolvers", unless(has_resolvers, "must be at most 4 addresses, such as 9.9.9.9")),
            ("spec.acme.email", unless(acme.email.iter().all(is_mail), "must be one mail address")),
            (
                "spec.acme.server",
                unless(
                    acme.server.iter().all(|it| is_url(it, "https://")),
                    "must be a URL that starts with https://",
                ),
            ),
            (
                "spec.acme.root",
                unless(
                    acme.root.iter().all(|it| it.contains("-----BEGIN CERTIFICATE-----")),
                    "must be a certificate as PEM",
                ),
            ),
        ];
        checks.into_iter().filter_map(|(field, message)| Some(Problem::new(field, message?))).collect()
    }
}

fn check_only_one(_: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    let other = list("Domain").into_iter().next().filter(|_| old.is_none())?;
    let name = other["spec"]["name"].as_str()?;
    Some(text!(OnlyOneDomain, "this server already has the domain {name}; remove it first"))
}

fn check_name(name: &str, provider: DnsProvider) -> Result<(), String> {
    let last = name.rsplit('.').next().unwrap_or_default();
    let problem = if name.contains(['/', ':', '*']) {
        "must be only the name, such as home.example.org, without https:// or *"
    } else if !name.is_ascii() || name.split('.').any(|label| label.starts_with("xn--")) {
        "is an internationalized name, which is not supported"
    } else if name.len() > MAX_NAME_BYTES {
        "may have at most 189 characters"
    } else if !name.contains('.') || last.chars().all(|it| it.is_ascii_digit()) {
        "must be a domain that you own, such as home.example.org"
    } else if PRIVATE_SUFFIXES.contains(&last) {
        "is a private name, for which no authority issues a certificate; use a domain that you own"
    } else if (provider == DnsProvider::Duckdns)
        != name.strip_suffix(".duckdns.org").is_some_and(|it| !it.contains('.'))
    {
        "must be like family.duckdns.org exactly if the provider is Duck DNS"
    } else {
        return check_host_name(name);
    };
    Err(problem.into())
}

fn is_url(text: &str, start: &str) -> bool {
    text.strip_prefix(start)
        .is_some_and(|rest| !rest.is_empty() && rest.chars().all(|it| it.is_ascii_graphic() && it != '@'))
}

fn check_server(dns: &DomainDns) -> Result<(), String> {
    let is_host = |text: &str| {
        let host = text
            .rsplit_once(':')
            .filter(|(_, port)| port.parse::<u16>().is_ok())
            .map_or(text, |(host, _)| host);
        parse_server(text).is_some() || check_host_name(host).is_ok()
    };
    match (dns.provider, dns.server.as_deref()) {
        (DnsProvider::Rfc2136, server) if !server.is_some_and(is_host) => {
            Err("must be the name server that takes updates, such as ns1.example.org".into())
        }
        (DnsProvider::Rfc2136, _) | (_, None) => Ok(()),
        // The token must not cross a network unencrypted.
        (_, Some(url)) if is_url(url, "https://") || is_url(url, "http://127.0.0.1:") => Ok(()),
        _ => Err("must be a URL that starts with https://, or be left out".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::DnsProvider::{Cloudflare, Duckdns};
    use super::check_name;

    #[test]
    fn names_the_cause_of_an_invalid_name() {
        for (name, provider, cause) in [
            ("https://home.example.org/", Cloudflare, "only the name"),
            ("*.example.org", Cloudflare, "only the name"),
            ("bücher.example", Cloudflare, "internationalized"),
            ("example", Cloudflare, "that you own"),
            ("192.168.1.5", Cloudflare, "that you own"),
            ("attic.home.arpa", Cloudflare, "private name"),
            ("family.duckdns.org", Cloudflare, "Duck DNS"),
            ("a.family.duckdns.org", Duckdns, "Duck DNS"),
            ("my home.example.org", Cloudflare, ""),
        ] {
            assert!(check_name(name, provider).is_err_and(|message| message.contains(cause)), "{name}");
        }
        assert_eq!(
            (check_name("home.example.org", Cloudflare), check_name("a.duckdns.org", Duckdns)),
            (Ok(()), Ok(()))
        );
    }
}
