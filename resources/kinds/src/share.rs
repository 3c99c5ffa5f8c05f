//! `Share`: shares a Folder over the network (SMB), and lists the users who may read and change its files.
//!
//! A Folder is a named directory of users' files. A share link gives someone without an account access to some of them.

use hearth_meta::members::{Decision, MemberRules, Right};
use hearth_meta::name::check_dns_label;
use hearth_meta::quantity::parse_bytes;
use hearth_meta::resource::{Gate, ListObjects};
use hearth_meta::{Claim, CommonStatus, HasCommonStatus, KindInfo, Problem, Text, text};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::folder::check_reference;
use crate::kind::{Kind, Placement, Rights};
use crate::members::{COMMON, PAUSE_AND_OWNERS};
use crate::user::{SAMBA_SECTIONS, check_users};
use crate::{DriftPolicy, HOUSEHOLD, Settings};

/// The smallest size limit for Time Machine. A smaller number most likely lacks its unit.
const MIN_TIME_MACHINE_BYTES: u64 = GIGABYTE;
const GIGABYTE: u64 = 1_000_000_000;

/// Desired state of a Share.
#[derive(CustomResource, Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "Share",
    plural = "shares",
    singular = "share",
    namespaced,
    status = "ShareStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Folder","type":"string","jsonPath":".spec.folder","description":"Shared folder"}"#,
    printcolumn = r#"{"name":"Address","type":"string","jsonPath":".status.address","description":"Network address"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"Why it is not Ready"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct ShareSpec {
    /// A Folder in the same namespace or one of its subdirectories, such as `media` or `media/movies`.
    pub folder: String,
    /// Names of the Users who may read the files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub read: Vec<String>,
    /// Names of the Users who may read, change and delete the files.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub write: Vec<String>,
    /// Names of the Users who may also create share links to the files, within their own permissions. Only
    /// admins can add names. The Share's owner needs no entry, and neither do admins for a household Share.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub link: Vec<String>,
    /// Whether Macs may use the share for Time Machine backups.
    #[serde(default)]
    pub time_machine: bool,
    /// Total size limit for the Time Machine backups of all Macs, such as `500G`. If omitted, they grow until
    /// the disk is full. Applies only with `timeMachine`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub time_machine_size: Option<String>,
    /// Whether files that users delete are kept for 30 days, or until the disk runs low on space. Defaults to
    /// true, except for Time Machine shares.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recycle_bin: Option<bool>,
    /// What happens when the share is changed outside Hearth.
    #[serde(default = "DriftPolicy::report")]
    pub drift_policy: DriftPolicy,
}

impl Default for ShareSpec {
    fn default() -> Self {
        Self {
            folder: String::new(),
            read: Vec::new(),
            write: Vec::new(),
            link: Vec::new(),
            time_machine: false,
            time_machine_size: None,
            recycle_bin: None,
            drift_policy: DriftPolicy::Report,
        }
    }
}

impl ShareSpec {
    /// The recycle bin is off by default for Time Machine, which deletes old backups to free space.
    pub fn has_recycle_bin(&self) -> bool {
        self.recycle_bin.unwrap_or(!self.time_machine)
    }

    /// Returns the Time Machine size limit that is in effect.
    pub fn time_machine_bytes(&self) -> Option<u64> {
        parse_time_machine_size(self.time_machine_size.as_deref().filter(|_| self.time_machine)?).ok()
    }
}

/// # Errors
/// Describes why the text is not a valid size limit.
pub fn parse_time_machine_size(text: &str) -> Result<u64, String> {
    match parse_bytes(text).map(i64::unsigned_abs) {
        Ok(bytes) if bytes >= MIN_TIME_MACHINE_BYTES => Ok(bytes),
        _ => Err(format!("{text:?} is not a size of at least 1G; write it as 500G or 2T")),
    }
}

/// The limit that Hearth proposes for Time Machine. It leaves half of the free space to everything else on the disk.
pub fn propose_time_machine_size(free_bytes: u64) -> String {
    format!("{}G", (free_bytes / 2).max(MIN_TIME_MACHINE_BYTES) / GIGABYTE)
}

/// Observed state of a Share.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct ShareStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Whether the share's users can open it over SMB.
    #[serde(default)]
    pub available: bool,
    /// URL of the share, such as `smb://hearth.local/movies`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// Package that has to be installed on the machine before the share works.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_package: Option<String>,
}

impl HasCommonStatus for ShareStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

/// Explains why a server with the `Hosted` profile (a VPS) has no Shares.
pub fn not_when_hosted() -> Text {
    text!(HostedSharesNothing, "A rented server shares no folders, because SMB is not made for the internet")
}

fn check_profile(_new: &Value, old: Option<&Value>, list: ListObjects<'_>) -> Option<Text> {
    (old.is_none() && crate::home_network::is_hosted(list)).then(|| {
        text!(GiveFolderToApp, "{cause}; give the folder to an app instead", cause = not_when_hosted())
    })
}

/// Members may write Shares, because a Share can only refer to Folders in its own namespace.
const MEMBER_RULES: MemberRules = MemberRules::new(&[
    COMMON,
    PAUSE_AND_OWNERS,
    Decision::of(
        [Right::Change; 3],
        &[
            "spec.driftPolicy",
            "spec.folder",
            "spec.read",
            "spec.recycleBin",
            "spec.timeMachine",
            "spec.timeMachineSize",
            "spec.write",
        ],
    ),
    Decision::of([Right::Remove; 3], &["spec.link"]),
]);

impl Kind for Share {
    const RIGHTS: Rights = Rights::Write;
    const PLACEMENT: Placement = Placement::Agent { status_fields: &[] };
    const GATE: Option<Gate> = Some(|new, old, list| {
        check_profile(new, old, list).or_else(|| crate::placement::check_on_main(new, old, list))
    });

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let name = new.metadata.name.as_deref().unwrap_or_default();
        let reserved =
            SAMBA_SECTIONS.contains(&name).then(|| format!("{name:?} is reserved by Samba; choose another"));
        let name = check_dns_label(name)
            .err()
            .or(reserved)
            .or_else(|| check_prefix(name, new.metadata.namespace.as_deref()?));
        let name = name.map(|message| Problem::new("metadata.name", message));
        let mut problems: Vec<_> =
            name.into_iter().chain(check_reference("spec", &new.spec.folder)).collect();
        // Samba would substitute or drop these characters in the path.
        if new.spec.folder.contains(['%', '"', '\\', ';'])
            || new.spec.folder.contains("  ")
            || new.spec.folder.ends_with(' ')
        {
            problems.push(Problem::new(
                "spec.folder",
                "must not contain %, \", \\, ; or two spaces, or end with a space; rename the directory",
            ));
        }
        let size = new.spec.time_machine_size.as_deref().and_then(|size| parse_time_machine_size(size).err());
        problems.extend(size.map(|message| Problem::new("spec.timeMachineSize", message)));
        problems.extend(check_users("spec.read", &new.spec.read));
        problems.extend(check_users("spec.write", &new.spec.write));
        problems.extend(check_users("spec.link", &new.spec.link));
        problems
    }

    fn extend(info: KindInfo, _: &Settings) -> KindInfo {
        KindInfo { claims: Some(claims), member_rules: Some(MEMBER_RULES), ..info }
    }
}

/// Checks the prefix of a Share's name. Without it, a member could probe for other users' shares, or make a folder look
/// like a household share.
fn check_prefix(name: &str, namespace: &str) -> Option<String> {
    let is_allowed =
        namespace == HOUSEHOLD || name == namespace || name.starts_with(&format!("{namespace}-"));
    (!is_allowed).then(|| format!("must start with the name of its namespace, such as {namespace}-{name}"))
}

/// Claims a Share's name across all namespaces, because SMB clients see all shares in one list.
pub fn name_claim(name: &str) -> Claim {
    Claim { space: "share", name: name.to_owned(), field: "metadata.name" }
}

pub(crate) fn claims(share: &Value) -> Vec<Claim> {
    share["metadata"]["name"].as_str().map(name_claim).into_iter().collect()
}
