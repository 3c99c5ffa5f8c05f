//! Collects the settings of this server and its machine that apps depend on.

use hearth_controllers::apps::app::AppSettings;
use hearth_linux::system::host::{TIME_ZONES, time_zone};
use k8s_openapi::jiff::tz::TimeZone;

use crate::config::{Config, ScheduleZone};

/// A simulated machine has the same name and time zone everywhere.
pub fn load(config: &Config) -> AppSettings {
    let defaults = AppSettings::default();
    let (name, zone) = if config.fake { (None, None) } else { (host_name(), time_zone()) };
    AppSettings {
        machine_name: name.unwrap_or(defaults.machine_name),
        zone_file: zone.as_deref().and_then(load_zone_file).map(Into::into),
        schedule_zone: match &config.schedule_zone {
            ScheduleZone::Machine => Some(zone.as_deref().map_or(TimeZone::UTC, load_zone)),
            ScheduleZone::Fixed(zone) => Some(zone.clone()),
            ScheduleZone::None => None,
        },
        time_zone: zone.unwrap_or(defaults.time_zone),
        http_port: config.edge_http_port,
        https_port: config.edge_https_port,
        network_pool: config.network_pool,
        is_hosted: config.profile.is_hosted(),
        domain: None,
        own_proxy: None,
        machine_address: None,
        mail: None,
        granted_ports: Vec::new(),
    }
}

pub(crate) fn load_time_zone(config: &Config) -> TimeZone {
    load_zone(&load(config).time_zone)
}

/// The zone of the computer that runs the server, also if its machine is simulated.
pub fn load_local_time_zone() -> TimeZone {
    time_zone().map_or(TimeZone::UTC, |name| load_zone(&name))
}

fn load_zone(name: &str) -> TimeZone {
    let rules = std::fs::read(std::path::Path::new(TIME_ZONES).join(name)).unwrap_or_default();
    TimeZone::tzif(name, &rules).or_else(|_| TimeZone::posix(name)).unwrap_or_else(|_| {
        if !name.ends_with("UTC") {
            tracing::warn!(name, "cannot read the time zone, so schedules are in UTC; install tzdata");
        }
        TimeZone::UTC
    })
}

fn load_zone_file(zone: &str) -> Option<Vec<u8>> {
    std::fs::read(format!("{TIME_ZONES}/{zone}")).ok().filter(|bytes| bytes.starts_with(b"TZif"))
}

/// The first part of the machine's name, under which it is found on the local network.
pub(crate) fn host_name() -> Option<String> {
    let name = rustix::system::uname().nodename().to_string_lossy().to_lowercase();
    name.split('.').next().filter(|name| !name.is_empty()).map(str::to_owned)
}
