//! Contract tests of [`Pinholes`], on a machine that has requested none.

use std::collections::BTreeSet;
use std::net::Ipv6Addr;

use hearth_backends::Pinholes;
use hearth_backends::pinholes::{ObservedPinholes, PinholeRequest};
use hearth_kinds::permissions::{HostPort, Protocol};

/// It is reserved for documents, and no test gives it to a machine.
const FOREIGN: Ipv6Addr = Ipv6Addr::new(0x2001, 0xdb8, 0xffff, 0xffff, 0, 0, 0, 0xf0f0);
const CHECKS: usize = 1000;

/// Each request is answered, and nothing is opened for an address that is not the machine's. `pause` lets a moment pass.
pub async fn request_is_replaced_and_given_up(pinholes: &dyn Pinholes, pause: impl AsyncFn()) {
    let request = |port| PinholeRequest {
        address: FOREIGN,
        ports: [HostPort { port, protocol: Protocol::Udp }].into(),
    };
    assert_eq!(pinholes.inspect_pinholes().await, Ok(None));
    for request in [None, Some(request(51_820)), Some(request(51_820)), None, Some(request(8430)), None] {
        assert_eq!(pinholes.request_pinholes(request.as_ref()).await, Ok(()));
        for _ in 0..CHECKS {
            if !matches!(pinholes.inspect_pinholes().await, Ok(Some(ObservedPinholes { opened: None, .. }))) {
                break;
            }
            pause().await;
        }
        let expected = request.map(|request| ObservedPinholes { request, opened: Some(BTreeSet::new()) });
        assert_eq!(pinholes.inspect_pinholes().await, Ok(expected));
    }
}
