//! Reduces what the conversion knows against an app to one verdict, with its reasons in a family's words.
//!
//! It decides by the codes of the warnings. A code that is not listed here still makes the app limited.

use hearth_charts::import::UnsupportedReason;
use hearth_kinds::catalog_source::Verdict;
use hearth_meta::text::Coded;
use hearth_meta::{Text, text};

use super::source::CheckedPackage;

#[cfg(test)]
mod tests;

#[derive(Clone, Default)]
pub(crate) struct Assessment {
    pub(crate) verdict: Verdict,
    /// Each reason for that verdict once, and after them a published password, since users may install it anyway.
    pub(crate) reasons: Vec<Text>,
    /// Why it cannot even be installed on this machine, in the words of the conversion.
    pub(crate) obstacle: Option<String>,
}

pub(super) fn assess(checked: &CheckedPackage) -> Assessment {
    if let Some((obstacle, reason)) = find_obstacle(checked) {
        return Assessment { verdict: Verdict::WillNotWork, reasons: vec![reason], obstacle: Some(obstacle) };
    }
    let mut judged: Vec<(Verdict, Text)> = checked.warnings.iter().map(judge).collect();
    judged.sort_by_key(|(verdict, _)| std::cmp::Reverse(*verdict));
    let verdict = judged.iter().map(|(verdict, _)| *verdict).max().unwrap_or_default();
    let mut reasons = Vec::new();
    for (own, reason) in judged {
        if (own == verdict || reason.code() == Some("LimitPublicPassword")) && !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }
    Assessment { verdict, reasons, obstacle: None }
}

/// The code of what a note or warning of the conversion says about its field.
pub(crate) fn cause_of(note: &Text) -> Option<&str> {
    match note.as_coded()? {
        Coded::Sentence { code, params } if code == "AboutField" => match params.get("message")? {
            Coded::Sentence { code, .. } => Some(code.as_ref()),
            _ => None,
        },
        _ => note.code(),
    }
}

fn find_obstacle(checked: &CheckedPackage) -> Option<(String, Text)> {
    if let Some(obstacle) = &checked.obstacle {
        let reason = match checked.unsupported {
            Some(UnsupportedReason::ManagesHost) => manages_server(),
            _ => text!(VerdictNotConverted, "Hearth cannot convert this app's files."),
        };
        return Some((obstacle.clone(), reason));
    }
    let architecture = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        same => same,
    };
    let built_for = &checked.package.file.spec.architectures;
    (!built_for.is_empty() && built_for.iter().all(|it| it != architecture)).then(|| {
        (
            format!("it is built for {}, but this machine is {architecture}", built_for.join(" and ")),
            text!(VerdictOtherProcessor, "This app is built for a different CPU architecture."),
        )
    })
}

fn manages_server() -> Text {
    text!(VerdictManagesServer, "This app needs full control of the server, which Hearth never grants.")
}

fn judge(warning: &Text) -> (Verdict, Text) {
    let code = cause_of(warning).unwrap_or_default();
    let app = warning.find_param(code, "app").unwrap_or_default();
    let fatal = match code {
        "RunsOwnDocker" => manages_server(),
        "TakesSettingsOfUmbrelApp" => {
            text!(VerdictTiedToApp, "This app only works together with {app} on umbrelOS.")
        }
        "ManySettingsUnset" | "UnsetStopsService" | "DatabaseNeedsPassword" | "ValuesEncrypted" => {
            text!(VerdictCannotStart, "This app is missing settings that it needs to start.")
        }
        "BitnamiWithdrawn" => text!(VerdictNoDownload, "One of this app's images is no longer available."),
        _ => return (Verdict::Limited, describe_limit(code, app)),
    };
    (Verdict::WillNotWork, fatal)
}

fn describe_limit(code: &str, app: &str) -> Text {
    match code {
        "NeedsUmbrelApp" => {
            text!(LimitNeedsApp, "You need to install {app} and connect the two apps manually.")
        }
        "DockerNotGrantable" => text!(LimitNoDocker, "The app cannot list or start other containers."),
        "DeviceNotNamed" | "DeviceNotGrantable" | "DeviceAtOtherPath" | "DevicesByPathOnly" => {
            text!(LimitDevices, "The app may not detect devices connected to the server.")
        }
        "NotPrivileged"
        | "CapabilityNotGrantable"
        | "SysctlNotChangeable"
        | "HostPathNotGrantable"
        | "NamespaceNotShared"
        | "SeccompApplies" => {
            text!(LimitSandbox, "Features that need access to the host system do not work.")
        }
        "NoHostScripts" => {
            text!(
                LimitNoScript,
                "Hearth does not run the app's setup script, so manual setup may be required."
            )
        }
        "ContentNotTaken" | "ExpectsFiles" | "EnvFileMissing" | "FileNotMounted" | "KeyFileNotMounted" => {
            text!(LimitLacksFiles, "Some files that the app expects are missing.")
        }
        "ValueUnknown" | "SetInEnvFile" => text!(LimitLacksSetting, "You may need to fill in a setting."),
        "PublishedValueStays" | "PublishedOptionStays" | "DefaultIsPublished" => {
            text!(LimitPublicPassword, "The app has a publicly known default password. Change it.")
        }
        "SpeaksOnlyHttps" => {
            text!(LimitOnlyAtPort, "The app is only available through its port, not its hostname.")
        }
        "RoutesByPath"
        | "AddressWithoutPort"
        | "ExpectsSubdomains"
        | "ExpectsHttps"
        | "ServicePageUnreachable"
        | "PortPageUnreachable" => {
            text!(LimitPages, "Some of the app's web UIs may not load.")
        }
        "NoOwnLanAddress"
        | "HostNetworkOnlyForMain"
        | "OwnNetworkForLowPorts"
        | "LowPortsClosed"
        | "ListLowPorts"
        | "TooManyPorts"
        | "ProtocolNotGrantable" => {
            text!(LimitNetwork, "Some devices on your LAN may not be able to discover or connect to the app.")
        }
        _ => text!(LimitOther, "Some features may not work as intended."),
    }
}
