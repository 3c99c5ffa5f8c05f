//! The fields of a new container that Hearth uses. Every other field, another spelling or a repetition fails to parse.
//! An absent option is written as `null`, which Docker reads as absent.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};

use hearth_kinds::container::NetworkLink;
use serde::{Deserialize, Serialize};

use crate::Labels;

/// Marks a container that exists only so that files of its image can be read.
pub(crate) const TEMPORARY_LABEL: &str = "hearth.dev/read-only-copy";

/// Defines structs that accept exactly their fields, in Docker's spelling.
macro_rules! strict {
    ($(struct $name:ident { $($(#[$meta:meta])* $field:ident: $type:ty,)* })*) => {$(
        #[derive(Clone, PartialEq, Deserialize, Serialize)]
        #[serde(rename_all = "PascalCase", deny_unknown_fields)]
        pub(crate) struct $name { $($(#[$meta])* pub(crate) $field: $type,)* }
    )*};
}

strict! {
    struct TemporaryBody {
        image: String,
        cmd: Vec<String>,
        labels: Labels,
    }

    struct ContainerBody {
        image: String,
        cmd: Option<Vec<String>>,
        entrypoint: Option<Vec<String>>,
        working_dir: Option<String>,
        user: Option<String>,
        env: Vec<String>,
        healthcheck: Option<Health>,
        stop_timeout: i64,
        stop_signal: Option<String>,
        labels: Labels,
        hostname: Option<String>,
        tty: bool,
        open_stdin: bool,
        exposed_ports: BTreeMap<String, Empty>,
        networking_config: Option<Networking>,
        host_config: HostConfig,
    }

    struct Empty {}

    struct Health {
        test: Vec<String>,
        interval: i64,
        timeout: i64,
        retries: i64,
        start_period: i64,
    }

    struct Networking {
        endpoints_config: BTreeMap<String, Endpoint>,
    }

    struct Endpoint {
        aliases: Vec<String>,
        #[serde(rename = "IPAMConfig")]
        fixed: Option<FixedAddress>,
    }

    struct FixedAddress {
        #[serde(rename = "IPv4Address")]
        address: Ipv4Addr,
    }

    struct HostConfig {
        network_mode: String,
        restart_policy: RestartPolicy,
        cap_drop: Vec<String>,
        cap_add: Vec<String>,
        security_opt: Vec<String>,
        log_config: LogConfig,
        mounts: Vec<Mount>,
        port_bindings: BTreeMap<String, Vec<PortBinding>>,
        readonly_rootfs: bool,
        init: bool,
        memory: Option<i64>,
        nano_cpus: Option<i64>,
        pids_limit: Option<i64>,
        shm_size: i64,
        devices: Vec<Device>,
        device_requests: Option<Vec<DeviceRequest>>,
        ulimits: Vec<Ulimit>,
        extra_hosts: Vec<String>,
        group_add: Vec<String>,
    }

    struct RestartPolicy {
        name: String,
    }

    struct LogConfig {
        #[serde(rename = "Type")]
        driver: String,
        config: BTreeMap<String, String>,
    }

    struct Bind {
        source: String,
        target: String,
        read_only: bool,
    }

    struct Tmpfs {
        target: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        read_only: Option<bool>,
        tmpfs_options: Option<TmpfsOptions>,
    }

    struct TmpfsOptions {
        size_bytes: Option<i64>,
        mode: Option<u32>,
    }

    struct PortBinding {
        host_ip: Option<IpAddr>,
        host_port: String,
    }

    struct Device {
        path_on_host: String,
        path_in_container: String,
        cgroup_permissions: String,
    }

    struct DeviceRequest {
        driver: String,
        #[serde(rename = "DeviceIDs")]
        names: Vec<String>,
    }

    struct Ulimit {
        name: String,
        soft: i64,
        hard: i64,
    }
}

/// There are no volumes: the options of their driver can mount any path or disk.
#[derive(Clone, PartialEq, Deserialize, Serialize)]
#[serde(tag = "Type", rename_all = "lowercase")]
pub(crate) enum Mount {
    Bind(Bind),
    Tmpfs(Tmpfs),
}

impl ContainerBody {
    pub(crate) fn access(&self) -> Access<'_> {
        let host = &self.host_config;
        let connected = self.endpoints().map(|(name, _)| name.as_str());
        let bind = |mount: &Mount| if let Mount::Bind(bind) = mount { Some(bind.clone()) } else { None };
        Access {
            labels: &self.labels,
            image: &self.image,
            networks: connected.chain([host.network_mode.as_str()]).collect(),
            capabilities: &host.cap_add,
            devices: (host.devices.iter().map(|device| &device.path_on_host))
                .chain(host.device_requests.iter().flatten().flat_map(|request| &request.names))
                .map(String::as_str)
                .collect(),
            binds: host.mounts.iter().filter_map(bind).collect(),
        }
    }

    pub(crate) fn endpoints(&self) -> impl Iterator<Item = (&String, &Endpoint)> {
        self.networking_config.iter().flat_map(|networking| &networking.endpoints_config)
    }
}

impl Endpoint {
    pub(crate) fn matches(&self, link: &NetworkLink) -> bool {
        self.aliases == link.aliases && self.fixed.as_ref().map(|fixed| fixed.address) == link.address
    }
}

/// What a new or an existing container can reach outside of itself.
pub(crate) struct Access<'a> {
    pub(crate) labels: &'a Labels,
    pub(crate) image: &'a str,
    /// Its network mode and the networks that it is connected to.
    pub(crate) networks: Vec<&'a str>,
    pub(crate) capabilities: &'a [String],
    pub(crate) devices: Vec<&'a str>,
    pub(crate) binds: Vec<Bind>,
}
