//! The contracts of the home's domain.

use std::sync::Arc;

use hearth_backends::acme::Authority;
use hearth_backends::dns::Zone;
use hearth_contracts::domain::DomainFixture;
use hearth_engine::SystemClock;
use hearth_fake::{Machine, WRONG_TOKEN};

#[tokio::test]
async fn dns_and_acme_keep_their_contracts() {
    let machine = Machine::new(Arc::new(SystemClock::start()));
    let (domain, token) = ("home.example.org".into(), "right".into());
    let fixture = DomainFixture {
        dns: &machine,
        acme: &machine,
        zone: Zone {
            domain,
            provider: Default::default(),
            server: None,
            token,
            key_name: None,
            algorithm: None,
        },
        wrong_token: WRONG_TOKEN,
        resolvers: Vec::new(),
        authority: Authority { directory: "https://authority.example".into(), root: None },
    };
    fixture.record_is_replaced_and_removed().await;
    fixture.record_of_any_type_hides_the_wildcard().await;
    fixture.addresses_of_the_other_type_are_kept().await;
    fixture.certificate_is_issued_only_with_its_proof().await;
}
