//! The admin's kubeconfig file for root on the host.
//!
//! A kubeconfig file can name programs to run and files to send, so root must never use the one that the server wrote.
//! Only the token and the certificate are taken from it.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::Ipv4Addr;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};

use anyhow::{Context, ensure};
use rustix::fs::{Mode, OFlags};
use serde_json::json;

use crate::Config;

pub(super) const FILE: &str = "admin.kubeconfig";
const MAX_BYTES: u64 = 16 * 1024;

pub(super) fn publish(config: &Config) -> anyhow::Result<()> {
    let (path, text) = (config.data_dir.join(FILE), render(config, &load_untrusted(config)?)?);
    if fs::read_to_string(&path).is_ok_and(|existing| existing == text) {
        return Ok(());
    }
    let unfinished = path.with_extension("new");
    File::options()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&unfinished)?
        .write_all(text.as_bytes())?;
    Ok(fs::rename(unfinished, path)?)
}

fn load_untrusted(config: &Config) -> anyhow::Result<String> {
    let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let file = File::from(rustix::fs::open(config.server_dir().join(FILE), flags, Mode::empty())?);
    let found = file.metadata()?;
    ensure!(
        found.is_file() && found.uid() == config.account.uid,
        "{FILE} is not a regular file of the server"
    );
    Ok(std::io::read_to_string(file.take(MAX_BYTES))?)
}

fn render(config: &Config, untrusted: &str) -> anyhow::Result<String> {
    let value = |key: &str| {
        let found = untrusted.lines().find_map(|line| line.trim().strip_prefix(key)?.strip_prefix(": "));
        let is_plain = |text: &&str| text.chars().all(|c| c.is_ascii_alphanumeric() || "+/=_".contains(c));
        found.filter(is_plain).with_context(|| format!("the server's {FILE} has no valid {key}"))
    };
    let mut address = config.listen;
    if address.ip().is_unspecified() {
        address.set_ip(Ipv4Addr::LOCALHOST.into());
    }
    let authority = value("certificate-authority-data")?;
    let cluster = json!({ "server": format!("https://{address}"), "certificate-authority-data": authority });
    let context = json!({ "cluster": "hearth", "user": "admin", "namespace": hearth_kinds::HOUSEHOLD });
    let file = json!({
        "apiVersion": "v1",
        "kind": "Config",
        "current-context": "hearth",
        "clusters": [{ "name": "hearth", "cluster": cluster }],
        "contexts": [{ "name": "hearth", "context": context }],
        "users": [{ "name": "admin", "user": { "token": value("token")? } }],
    });
    Ok(format!("{file:#}\n"))
}
