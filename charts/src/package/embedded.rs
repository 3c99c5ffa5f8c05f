//! The packages in `charts/packages`, as part of the program: the catalog works without a network.

use std::collections::BTreeMap;

use super::{COMPOSE_FILE, PACKAGE_FILE};

/// A package that comes with Hearth.
#[derive(Clone, Copy, Debug)]
pub struct EmbeddedPackage {
    pub name: &'static str,
    /// The content of `package.yaml`.
    pub package: &'static str,
    /// The content of `compose.yaml`.
    pub compose: &'static str,
}

impl EmbeddedPackage {
    /// The files by path, as `lint` and admission expect them.
    #[must_use]
    pub fn files(&self) -> BTreeMap<String, Vec<u8>> {
        [(PACKAGE_FILE, self.package), (COMPOSE_FILE, self.compose)]
            .map(|(name, text)| (name.to_owned(), text.as_bytes().to_vec()))
            .into()
    }
}

/// All embedded packages, sorted by name.
#[must_use]
pub fn embedded_packages() -> &'static [EmbeddedPackage] {
    EMBEDDED
}

macro_rules! embed {
    ($($name:literal),* $(,)?) => {
        &[$(EmbeddedPackage {
            name: $name,
            package: include_str!(concat!("../../packages/", $name, "/package.yaml")),
            compose: include_str!(concat!("../../packages/", $name, "/compose.yaml")),
        }),*]
    };
}

const EMBEDDED: &[EmbeddedPackage] = embed![
    "actual-budget",
    "adguard-home",
    "audiobookshelf",
    "calibre-web",
    "changedetection",
    "freshrss",
    "frigate",
    "gitea",
    "home-assistant",
    "homebridge",
    "immich",
    "jellyfin",
    "mealie",
    "minecraft",
    "miniflux",
    "mosquitto",
    "n8n",
    "navidrome",
    "nextcloud",
    "node-red",
    "ntfy",
    "paperless-ngx",
    "pi-hole",
    "plex",
    "prowlarr",
    "qbittorrent",
    "radarr",
    "radicale",
    "sonarr",
    "syncthing",
    "uptime-kuma",
    "vaultwarden",
    "zigbee2mqtt",
];
