//! Tests with output captured from Docker 20.10.

use std::collections::{BTreeMap, HashMap};

use bollard::models::{IpamConfig, NetworkInspect};
use hearth_backends::networks::NewNetwork;

use super::{observed_from, parse_subnet, request_for};

fn response() -> NetworkInspect {
    serde_json::from_str(include_str!("captured/network.json")).unwrap()
}

#[test]
fn parses_network() {
    let observed = observed_from(response());
    assert_eq!((observed.name.as_str(), observed.driver.as_str()), ("home-net5", "bridge"));
    assert_eq!((observed.subnet.as_str(), observed.internal), ("10.213.90.0/24", false));
    assert!(observed.attached.contains(&"home-h".to_owned()), "{:?}", observed.attached);
    assert_eq!(observed.unmanaged_settings, Vec::<String>::new());
}

#[test]
fn reports_unmanaged_settings() {
    let mut response = response();
    response.enable_ipv6 = Some(true);
    response.attachable = Some(true);
    let option = |name: &str, value: &str| (name.to_owned(), value.to_owned());
    response.options = Some(HashMap::from([
        option("com.docker.network.bridge.enable_icc", "false"),
        option("com.docker.network.enable_ipv4", "true"),
    ]));
    let second = response.ipam.as_mut().unwrap().config.as_mut().unwrap();
    second.push(second[0].clone());
    let unmanaged =
        ["IPv6", "attachable", "more than one subnet", "option com.docker.network.bridge.enable_icc=false"];
    assert_eq!(observed_from(response).unmanaged_settings, unmanaged);
}

#[test]
fn request_checks_for_duplicate_name() {
    let config = NewNetwork {
        name: "net".to_owned(),
        subnet: "10.89.4.0/24".to_owned(),
        internal: true,
        overlay: false,
        labels: BTreeMap::from([("a".to_owned(), "b".to_owned())]),
    };
    let request: serde_json::Value =
        serde_json::from_slice(&request_for(&config, config.subnet.parse().unwrap()).unwrap()).unwrap();
    let expected = serde_json::json!({
        "Name": "net", "Driver": "bridge", "Internal": true, "CheckDuplicate": true, "EnableIPv6": false,
        "Labels": { "a": "b" },
        "IPAM": {
            "Config": [{ "Subnet": "10.89.4.0/24", "IPRange": "10.89.4.128/25", "Gateway": "10.89.4.1" }],
        },
    });
    assert_eq!(request, expected);
}

#[test]
fn accepts_ipv4_subnets_only() {
    for subnet in ["10.89.4.0/24", "172.16.0.0/12"] {
        assert!(parse_subnet(subnet).is_ok(), "{subnet}");
    }
    for subnet in ["", "10.89.4.0", "10.89.4/24", "10.89.4.0/31", "10.89.4.0/0", "fd00::/64", "x/24"] {
        assert!(parse_subnet(subnet).is_err(), "{subnet}");
    }
}

/// Networks of earlier versions, from which Docker may assign the fixed address of a service.
#[test]
fn reports_network_without_own_range_for_assigned_addresses() {
    let mut response = response();
    response.ipam.as_mut().unwrap().config.as_mut().unwrap()[0].ip_range = None;
    assert_eq!(observed_from(response).unmanaged_settings, ["other address range"]);
}

#[test]
fn accepts_default_options_of_daemon() {
    let mut response = response();
    let options = [("driver.mtu", "1400"), ("enable_ipv6", "true"), ("bridge.enable_icc", "true")];
    let option = |(name, value): (&str, &str)| (format!("com.docker.network.{name}"), value.to_owned());
    response.options = Some(options.map(option).into());
    let ipv6 = IpamConfig { subnet: Some("fd00:1::/64".to_owned()), ..IpamConfig::default() };
    response.ipam.as_mut().unwrap().config.as_mut().unwrap().insert(0, ipv6);
    let observed = observed_from(response);
    assert_eq!((observed.subnet.as_str(), observed.unmanaged_settings), ("10.213.90.0/24", Vec::new()));
}
