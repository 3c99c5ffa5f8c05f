//! Reads the mount options of a share, as in `o: "addr=nas,username=anna,password=…,ro"`.
//!
//! A comma in a password may leave a part of it among the options. So no value is ever shown, and only names that are
//! listed here.

use super::ShareAccount;

/// Options that tune a mount, or say who owns its files.
const KNOWN: &str = "vers nfsvers minorversion proto tcp udp soft hard intr nolock lock local_lock timeo retrans retry \
    rsize wsize nconnect actimeo noac sync async bg fg noatime nodiratime relatime noexec exec suid dev sec uid gid forceuid \
    forcegid file_mode dir_mode noperm iocharset cache nobrl mfsymlinks serverino noserverino nounix unix credentials \
    domain dom workgroup nofail port";
/// Without these the app would get other files, or its files would cross the network with less protection.
const UNSUPPORTED: [&str; 5] = ["seal", "sign", "xprtsec", "snapshot", "prefixpath"];
/// Replaces the names of the options that are not listed.
const OTHERS: &str = "…";

#[derive(Default)]
pub(super) struct Options {
    pub address: Option<String>,
    pub account: Option<ShareAccount>,
    pub is_read_only: bool,
    pub left_out: Vec<&'static str>,
    pub unsupported: Vec<&'static str>,
}

impl Options {
    pub(super) fn parse(text: &str) -> Self {
        let (mut options, mut has_others) = (Self::default(), false);
        let (mut username, mut password) = (String::new(), String::new());
        for option in split(text) {
            let (name, value) = option.split_once('=').unwrap_or((option.as_str(), ""));
            match name.trim() {
                "addr" | "ip" => options.address = Some(value.trim().to_owned()).filter(|it| !it.is_empty()),
                "username" | "user" => value.clone_into(&mut username),
                "password" | "pass" => value.clone_into(&mut password),
                "ro" => options.is_read_only = true,
                "" | "rw" | "guest" | "defaults" | "nosuid" | "nodev" | "_netdev" => {}
                "sec" if value.starts_with("krb5") || value.ends_with('i') => {
                    add(&mut options.unsupported, "sec")
                }
                "port" if !matches!(value, "0" | "445" | "2049") => add(&mut options.unsupported, "port"),
                name => {
                    if let Some(known) = UNSUPPORTED.into_iter().find(|it| *it == name) {
                        add(&mut options.unsupported, known);
                    } else if let Some(known) = KNOWN.split_whitespace().find(|it| *it == name) {
                        add(&mut options.left_out, known);
                    } else {
                        has_others = true;
                    }
                }
            }
        }
        options.left_out.extend(has_others.then_some(OTHERS));
        // An older form is `username=NAME%PASSWORD`.
        if let Some((name, rest)) = username.clone().split_once('%') {
            (username, password) =
                (name.to_owned(), if password.is_empty() { rest.to_owned() } else { password });
        }
        options.account = (!username.is_empty()).then_some(ShareAccount { username, password });
        options
    }
}

fn add(names: &mut Vec<&'static str>, name: &'static str) {
    if !names.contains(&name) {
        names.push(name);
    }
}

/// In a password, the kernel reads two commas as one.
fn split(text: &str) -> Vec<String> {
    let (mut options, mut option) = (Vec::new(), String::new());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        let is_password = option.starts_with("password=") || option.starts_with("pass=");
        if character != ',' || is_password && characters.next_if_eq(&',').is_some() {
            option.push(character);
        } else {
            options.push(std::mem::take(&mut option));
        }
    }
    options.push(option);
    options
}
