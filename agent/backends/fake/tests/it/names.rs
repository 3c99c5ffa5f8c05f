//! Contract tests of published names.

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use hearth_backends::Names;
use hearth_contracts::names::NamesFixture;
use hearth_engine::ManualClock;
use hearth_fake::Machine;
use hearth_meta::Timestamp;

struct Fixture(Machine);

#[async_trait]
impl NamesFixture for Fixture {
    fn names(&self) -> &dyn Names {
        &self.0
    }

    async fn resolve(&self, host: &str) -> Option<String> {
        self.0.resolve_on_local_network(host)
    }

    async fn take_name(&self, host: &str) -> String {
        self.0.take_name_on_local_network(host, "192.168.1.7");
        "192.168.1.7".into()
    }

    async fn restart_service(&self) {
        self.0.restart_avahi();
    }

    async fn stop_service(&self) {
        self.0.remove_avahi();
    }

    async fn change_address(&self) -> Ipv4Addr {
        let address = Ipv4Addr::new(192, 168, 1, 99);
        self.0.set_lan_address(address);
        address
    }

    async fn sleep(&self, _duration: Duration) {
        // Nothing takes time here.
        std::future::pending().await
    }
}

macro_rules! tests {
    ($($test:ident)*) => {
        $(
            #[tokio::test]
            async fn $test() {
                let clock = ManualClock::new(Timestamp::UNIX_EPOCH);
                let fixture = Fixture(Machine::new(Arc::new(clock)));
                hearth_contracts::names::run_test(&fixture, stringify!($test)).await;
            }
        )*
    };
}
hearth_contracts::names_contract_tests!(tests);
