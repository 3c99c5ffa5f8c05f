//! Lists the NVIDIA GPUs that Docker can attach through the Container Device Interface (CDI).
//!
//! The NVIDIA Container Toolkit describes each GPU in a specification file, which only root can write.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use hearth_meta::DeviceClass;
use serde::Deserialize;

/// Docker's default directories. A later one takes precedence.
pub(super) const SPEC_DIRECTORIES: [&str; 2] = ["/etc/cdi", "/var/run/cdi"];

#[derive(Deserialize)]
struct Spec {
    kind: String,
    devices: Vec<SpecDevice>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct SpecDevice {
    name: String,
    container_edits: Edits,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Edits {
    #[serde(default)]
    device_nodes: Vec<DeviceNode>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct DeviceNode {
    path: PathBuf,
    host_path: Option<PathBuf>,
}

pub(super) fn is_spec_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == "json" || extension == "yaml")
}

/// Returns the host's device nodes for each GPU, by its CDI name. Docker ignores an invalid file too.
pub(super) fn parse_gpus(text: &str) -> BTreeMap<String, Vec<PathBuf>> {
    let Ok(Spec { kind, devices }) = serde_saphyr::from_str(text) else { return BTreeMap::new() };
    let gpu = |SpecDevice { name, container_edits }| {
        let nodes = container_edits.device_nodes.into_iter().map(|node| node.host_path.unwrap_or(node.path));
        (format!("{kind}={name}"), nodes.collect())
    };
    devices.into_iter().map(gpu).filter(|(name, _)| DeviceClass::is_cdi_name(name)).collect()
}

#[cfg(test)]
mod tests {
    use super::parse_gpus;

    #[test]
    fn lists_only_nvidia_gpus() {
        let spec = "---\ncdiVersion: 0.5.0\nkind: nvidia.com/gpu\ndevices:\n- name: \"0\"\n  containerEdits:\n    deviceNodes:\n    \
                    - path: /dev/nvidia0\n    - { path: /dev/dri/card1, hostPath: /dev/dri/card0 }\n    hooks: []\n";
        let gpus = Vec::from_iter(parse_gpus(spec));
        assert_eq!(
            gpus,
            [("nvidia.com/gpu=0".to_owned(), vec!["/dev/nvidia0".into(), "/dev/dri/card0".into()])]
        );
        assert!(parse_gpus(&spec.replace("nvidia.com/gpu", "example.com/disk")).is_empty());
        assert!(parse_gpus("{").is_empty());
    }
}
