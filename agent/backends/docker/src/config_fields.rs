//! Reads the fields that the configurations of an image and of a container share.

use std::collections::BTreeMap;

use bollard::models::HealthConfig;
use hearth_kinds::container::HealthCheck;

pub(crate) const NANOS_PER_SECOND: i64 = 1_000_000_000;
/// What Docker uses where a health check has 0, in seconds and retries.
const DEFAULT_INTERVAL: i64 = 30;
const DEFAULT_TIMEOUT: i64 = 30;
const DEFAULT_RETRIES: i64 = 3;

/// Variables without a value unset those of the image, and are reported as unmanaged settings.
pub(crate) fn env_from(env: Option<&[String]>) -> BTreeMap<String, String> {
    let pairs = env.unwrap_or_default().iter().filter_map(|entry| entry.split_once('='));
    pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// The health check in whole seconds with Docker's defaults; `None` if it has no test.
pub(crate) fn health_check_from(health: &HealthConfig) -> Option<HealthCheck> {
    let test = health.test.clone().filter(|test| !test.is_empty())?;
    let seconds = |nanos: Option<i64>, default: i64| match nanos.unwrap_or_default() {
        0 => default,
        nanos => (nanos / NANOS_PER_SECOND).max(1),
    };
    Some(HealthCheck {
        test,
        interval_seconds: seconds(health.interval, DEFAULT_INTERVAL),
        timeout_seconds: seconds(health.timeout, DEFAULT_TIMEOUT),
        retries: health.retries.filter(|&retries| retries != 0).unwrap_or(DEFAULT_RETRIES),
        start_period_seconds: health.start_period.unwrap_or_default() / NANOS_PER_SECOND,
    })
}
