//! Defines which of a Container's devices it can run without, and what Hearth has observed of them.
//!
//! The list is an annotation, because it is not part of an app's version, and changing it must neither replace the
//! Docker container nor run a job again.

use hearth_meta::Time;
use hearth_meta::labels::OPTIONAL_DEVICES;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Container;

/// The state of a device that the container can run without.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct OptionalDevice {
    /// Path of the device.
    pub path: String,
    /// Whether the container gets the device. After a disconnect, the device first has to stay connected for a while.
    pub attached: bool,
    /// The kernel's device numbers, separated by spaces. Absent while the device is unplugged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub numbers: Option<String>,
    /// Time at which the device was last found plugged in or unplugged.
    #[schemars(with = "hearth_meta::schema_types::DateTime")]
    pub since: Time,
    /// Number of disconnects since the device last stayed connected for an hour.
    #[serde(default)]
    pub disconnects: i32,
}

impl Container {
    /// Whether the container runs without this device of its spec while the device is unplugged.
    pub fn is_device_optional(&self, path: &str) -> bool {
        let paths = self.metadata.annotations.as_ref().and_then(|all| all.get(OPTIONAL_DEVICES));
        paths.is_some_and(|paths| paths.split(' ').any(|optional| optional == path))
    }

    pub fn set_optional_devices(&mut self, paths: &[String]) {
        if !paths.is_empty() {
            let annotations = self.metadata.annotations.get_or_insert_default();
            annotations.insert(OPTIONAL_DEVICES.to_owned(), paths.join(" "));
        } else if let Some(annotations) = &mut self.metadata.annotations {
            annotations.remove(OPTIONAL_DEVICES);
        }
    }
}
