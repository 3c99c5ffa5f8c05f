//! The contracts, with Knot as the name server and Pebble as the authority.
#![expect(clippy::disallowed_methods, reason = "starts the servers")]

use std::io::{BufRead as _, BufReader};
use std::net::TcpListener;
use std::process::{Child, Command, Stdio};

use hearth_backends::acme::Authority;
use hearth_backends::dns::{RecordKey, RecordKind, Zone};
use hearth_backends::{Acme, BackendError, Dns};
use hearth_contracts::domain::DomainFixture;
use hearth_domain::{AcmeClient, InternetDns};
use hearth_kinds::domain::DnsProvider;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../testbed/machine/domain-servers");

/// The servers end with their input.
struct Servers(Child);

impl Drop for Servers {
    fn drop(&mut self) {
        drop(self.0.wait());
    }
}

#[tokio::test]
#[ignore = "needs the real machine"]
async fn knot_and_pebble_keep_the_contracts() {
    let directory = tempfile::tempdir().unwrap();
    let listeners = [(); 3].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let ports = listeners.map(|listener| listener.local_addr().unwrap().port().to_string());
    let mut command = Command::new(SCRIPT);
    command.arg(directory.path()).arg("127.0.0.1").args(&ports).env("PEBBLE_WFE_NONCEREJECT", "0");
    let mut servers = Servers(command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap());
    let token = BufReader::new(servers.0.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    let (name_server, root) = (
        format!("127.0.0.1:{}", ports[0]),
        std::fs::read_to_string(directory.path().join("server.crt")).unwrap(),
    );
    let zone = Zone {
        domain: "home.family.test".into(),
        provider: DnsProvider::Rfc2136,
        server: Some(name_server.clone()),
        token,
        key_name: Some("hearth".into()),
        algorithm: None,
    };
    let fixture = DomainFixture {
        dns: &InternetDns,
        acme: &AcmeClient,
        zone: zone.clone(),
        wrong_token: "d3Jvbmc=",
        resolvers: vec![name_server.parse().unwrap()],
        authority: Authority { directory: format!("https://127.0.0.1:{}/dir", ports[1]), root: Some(root) },
    };
    fixture.record_is_replaced_and_removed().await;
    fixture.record_of_any_type_hides_the_wildcard().await;
    fixture.addresses_of_the_other_type_are_kept().await;
    fixture.certificate_is_issued_only_with_its_proof().await;

    let record = |name: &str| RecordKey { name: name.into(), kind: RecordKind::A };
    let alias = InternetDns.look_up(&record("*.blog.family.test"), &fixture.resolvers).await.unwrap();
    assert_eq!(
        (alias.values, alias.name_servers),
        (vec!["pages.example.org".into()], vec!["ns.family.test".into()])
    );
    assert_eq!(
        InternetDns.write_record(&zone, &record("*.blog.family.test"), Some("10.0.0.1")).await,
        Ok(())
    );
    let replaced = InternetDns.look_up(&record("*.blog.family.test"), &fixture.resolvers).await.unwrap();
    assert_eq!(replaced.values, ["10.0.0.1"]);
    let elsewhere = InternetDns.write_record(&zone, &record("*.other.test"), Some("10.0.0.1")).await;
    assert!(
        matches!(&elsewhere, Err(BackendError::Rejected(why)) if why.contains("has no zone")),
        "{elsewhere:?}"
    );
    assert!(matches!(
        InternetDns.look_up(&record("*.other.test"), &fixture.resolvers).await,
        Err(BackendError::NotFound(_))
    ));
    let untrusted = AcmeClient.create_account(&Authority { root: None, ..fixture.authority }, None).await;
    assert!(matches!(untrusted, Err(BackendError::Unavailable(why)) if why.contains("certificate")));
}
