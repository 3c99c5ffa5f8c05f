//! Lets visitors wait while one program takes over the ports of another.
//!
//! The kernel refuses a connection to a port without a listener, and a browser then shows an error. If the packet is
//! dropped instead, the visitor's TCP sends it again until somebody listens.

use std::ops::RangeInclusive;
use std::time::Duration;

use hearth_backends::BackendError;
use hearth_meta::Timestamp;

use crate::base::blocking::run_blocking;
use crate::network::iptables::{Chain, tools};

/// Refuses no connection from another device to these TCP ports for that long. The rules expire by themselves, so a
/// crash leaves nothing in effect.
pub async fn suspend_refusals(
    name_prefix: &str,
    ports: &[RangeInclusive<u16>],
    duration: Duration,
) -> Result<(), BackendError> {
    let chain = Chain::new(name_prefix, "wait");
    let end = (Timestamp::now() + duration).strftime("%FT%T").to_string();
    let exempt =
        ["-p tcp ! --syn", "-i lo", "-m addrtype ! --dst-type LOCAL", "-p tcp -m socket --nowildcard"];
    let mut rules = vec![chain.jump()];
    rules.extend(exempt.map(|rule| format!("-A {chain} {rule} -j RETURN")));
    for (first, last) in ports.iter().cloned().map(RangeInclusive::into_inner) {
        rules.push(format!("-A {chain} -p tcp --dport {first}:{last} -m time --datestop {end} -j DROP"));
    }
    run_blocking(move || tools().try_for_each(|tool| chain.replace(tool, &rules))).await
}
