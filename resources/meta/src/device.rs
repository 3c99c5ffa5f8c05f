//! Classifies the devices that an admin may grant to an app. Disks, memory and terminals cannot be granted.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeviceClass {
    Serial,
    Graphics,
    /// An NVIDIA GPU. It has a name in the Container Device Interface (CDI) instead of a path, such as `nvidia.com/gpu=0`.
    Nvidia,
    /// A chip that runs neural networks, such as a Coral or Hailo card.
    Accelerator,
    Video,
    Sound,
    Usb,
    Tunnel,
}

impl DeviceClass {
    /// The start of an NVIDIA GPU's name.
    pub const NVIDIA_PREFIX: &str = "nvidia.com/gpu=";

    /// Whether Docker attaches the device by this name, instead of by a path.
    pub fn is_cdi_name(path: &str) -> bool {
        Self::of(path) == Some(Self::Nvidia)
    }

    /// The class of a device or a directory of devices; `None` if it cannot be granted.
    pub fn of(path: &str) -> Option<Self> {
        if let Some(name) = path.strip_prefix(Self::NVIDIA_PREFIX) {
            let is_valid =
                !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-.:_".contains(c));
            return is_valid.then_some(Self::Nvidia);
        }
        let parts: Vec<&str> = path.strip_prefix("/dev/")?.split('/').collect();
        let is_plain = |c: char| c.is_alphanumeric() || "#+-.:=@_".contains(c);
        if parts.iter().any(|part| part.is_empty() || part.starts_with('.') || !part.chars().all(is_plain)) {
            return None;
        }
        match parts[..] {
            ["serial", "by-id" | "by-path", _] => Some(Self::Serial),
            ["dri", ..] | ["kfd"] => Some(Self::Graphics),
            ["accel", ..] => Some(Self::Accelerator),
            ["v4l", "by-id" | "by-path", _] | ["dvb", ..] => Some(Self::Video),
            ["snd", ..] => Some(Self::Sound),
            ["bus", "usb", ..] => Some(Self::Usb),
            ["net", "tun"] => Some(Self::Tunnel),
            [name] => match name.trim_end_matches(|c: char| c.is_ascii_digit()) {
                "ttyUSB" | "ttyACM" | "ttyAMA" => Some(Self::Serial),
                "apex_" | "hailo" => Some(Self::Accelerator),
                "video" => Some(Self::Video),
                _ => None,
            },
            _ => None,
        }
    }
}
