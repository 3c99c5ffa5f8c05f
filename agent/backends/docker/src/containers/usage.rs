//! Converts Docker's statistics of a container.

use std::time::Duration;

use bollard::models::{ContainerMemoryStats, ContainerStatsResponse};
use hearth_backends::containers::Usage;

/// `None` if the container does not run, for which Docker returns zeros.
pub(super) fn usage_from(response: &ContainerStatsResponse) -> Option<Usage> {
    let nanos = response.cpu_stats.as_ref()?.cpu_usage.as_ref()?.total_usage?;
    let memory = response.memory_stats.as_ref()?;
    let used = memory.usage.filter(|used| *used > 0)?;
    Some(Usage {
        cpu_time: Duration::from_nanos(nanos),
        memory_bytes: used.saturating_sub(reclaimable_cache(memory)),
    })
}

/// The page cache that the kernel can reclaim. The name of the counter differs between cgroup v1 and v2.
fn reclaimable_cache(memory: &ContainerMemoryStats) -> u64 {
    let counted = |name: &str| memory.stats.as_ref().and_then(|stats| stats.get(name)).copied();
    counted("total_inactive_file").or_else(|| counted("inactive_file")).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bollard::models::ContainerStatsResponse;
    use serde_json::json;

    use super::usage_from;

    fn response(json: serde_json::Value) -> ContainerStatsResponse {
        serde_json::from_value(json).unwrap()
    }

    #[test]
    fn memory_usage_excludes_reclaimable_cache() {
        let response_with = |counter: &str| {
            json!({
                "cpu_stats": { "cpu_usage": { "total_usage": 1_500_000_000_u64 } },
                "memory_stats": { "usage": 5000, "stats": { counter: 1000 }, "limit": 9000 },
            })
        };
        for counter in ["inactive_file", "total_inactive_file"] {
            let usage = usage_from(&response(response_with(counter))).unwrap();
            assert_eq!(
                (usage.cpu_time, usage.memory_bytes),
                (Duration::from_millis(1500), 4000),
                "{counter}"
            );
        }
    }

    #[test]
    fn stopped_container_has_no_usage() {
        let stopped = json!({ "cpu_stats": { "cpu_usage": { "total_usage": 0 } }, "memory_stats": {} });
        assert_eq!(usage_from(&response(stopped)), None);
        assert_eq!(usage_from(&response(json!({}))), None);
    }
}
