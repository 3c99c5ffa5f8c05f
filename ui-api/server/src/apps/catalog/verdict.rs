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
    /// Each reason for that verdict once, and after them a published password, since people may install it anyway.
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
            _ => text!(VerdictNotConverted, "Hearth cannot make an app of its files."),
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
            format!("it exists for {}, and this machine is {architecture}", built_for.join(" and ")),
            text!(VerdictOtherProcessor, "It is made for another kind of processor."),
        )
    })
}

fn manages_server() -> Text {
    text!(VerdictManagesServer, "It needs control of the whole server, which no app gets.")
}

fn judge(warning: &Text) -> (Verdict, Text) {
    let code = cause_of(warning).unwrap_or_default();
    let app = warning.find_param(code, "app").unwrap_or_default();
    let fatal = match code {
        "RunsOwnDocker" => manages_server(),
        "TakesSettingsOfUmbrelApp" => {
            text!(VerdictTiedToApp, "It only works together with the app {app} on umbrelOS.")
        }
        "ManySettingsUnset" | "UnsetStopsService" | "DatabaseNeedsPassword" | "ValuesEncrypted" => {
            text!(VerdictCannotStart, "It lacks settings without which it does not start.")
        }
        "BitnamiWithdrawn" => text!(VerdictNoDownload, "A part of it can no longer be downloaded."),
        _ => return (Verdict::Limited, describe_limit(code, app)),
    };
    (Verdict::WillNotWork, fatal)
}

fn describe_limit(code: &str, app: &str) -> Text {
    match code {
        "NeedsUmbrelApp" => text!(LimitNeedsApp, "You have to install {app} and connect the two yourself."),
        "DockerNotGrantable" => text!(LimitNoDocker, "It cannot show or start other apps."),
        "ExpectsNvidia" => text!(LimitNoNvidia, "It cannot use an NVIDIA graphics card."),
        "DeviceNotNamed" | "DeviceNotGrantable" | "DeviceAtOtherPath" | "DevicesByPathOnly" => {
            text!(LimitDevices, "It may not find devices that are plugged into the server.")
        }
        "NotPrivileged"
        | "CapabilityNotGrantable"
        | "SysctlNotChangeable"
        | "HostPathNotGrantable"
        | "NamespaceNotShared"
        | "SeccompApplies" => {
            text!(LimitSandbox, "Features that reach into the server's own system do not work.")
        }
        "NoHostScripts" => {
            text!(LimitNoScript, "Hearth does not run its setup script, so it may need setting up by hand.")
        }
        "ContentNotTaken" | "ExpectsFiles" | "EnvFileMissing" | "FileNotMounted" | "KeyFileNotMounted" => {
            text!(LimitLacksFiles, "It starts without some files that it expects.")
        }
        "ValueUnknown" | "SetInEnvFile" => text!(LimitLacksSetting, "You may have to fill in a setting."),
        "PublishedValueStays" | "PublishedOptionStays" | "DefaultIsPublished" => {
            text!(LimitPublicPassword, "It comes with a password that anyone can look up. Change it.")
        }
        "SpeaksOnlyHttps" => text!(LimitOnlyAtPort, "It opens only at its port, not at its name."),
        "RoutesByPath"
        | "AddressWithoutPort"
        | "ExpectsSubdomains"
        | "ExpectsHttps"
        | "ServicePageUnreachable"
        | "PortPageUnreachable" => {
            text!(LimitPages, "Some of its pages may not open.")
        }
        "NoOwnLanAddress"
        | "HostNetworkOnlyForMain"
        | "OwnNetworkForLowPorts"
        | "LowPortsClosed"
        | "ListLowPorts"
        | "TooManyPorts"
        | "ProtocolNotGrantable" => {
            text!(LimitNetwork, "Some devices in your home may not find or reach it.")
        }
        _ => text!(LimitOther, "A part of it may not work as its makers intended."),
    }
}
