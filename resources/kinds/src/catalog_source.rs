//! `CatalogSource`: a folder, a web server or another product's catalogue with more packages than Hearth comes with.

use hearth_meta::name::check_dns_label;
use hearth_meta::{CommonStatus, HasCommonStatus, Problem, Time};
use kube::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::kind::{Kind, Placement, Rights};

/// Desired state of a CatalogSource.
#[derive(CustomResource, Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[kube(
    group = "hearth.dev",
    version = "v1",
    kind = "CatalogSource",
    plural = "catalogsources",
    singular = "catalogsource",
    shortname = "catalog",
    status = "CatalogSourceStatus",
    derive = "PartialEq",
    printcolumn = r#"{"name":"Status","type":"string","jsonPath":".status.summary","description":"Summary of the state"}"#,
    printcolumn = r#"{"name":"Packages","type":"integer","jsonPath":".status.packages","description":"Number of packages"}"#,
    printcolumn = r#"{"name":"Why","type":"string","jsonPath":".status.message","description":"What could not be read"}"#,
    printcolumn = r#"{"name":"Age","type":"date","jsonPath":".metadata.creationTimestamp","description":"Time since creation"}"#
)]
#[serde(rename_all = "camelCase")]
pub struct CatalogSourceSpec {
    /// Absolute path of a folder on the server with one folder for each package. Exactly one of `folder`, `url`,
    /// `catalog` and `archive` must be set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub folder: Option<String>,
    /// URL of an index, as `hearth package index` prints it. The folders of the packages are next to it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub url: Option<String>,
    /// The catalogue of another product, which is read from its published archive.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub catalog: Option<KnownCatalog>,
    /// URL of a `.tar.gz` archive with one folder for each app, in the format of CasaOS, Runtipi or umbrelOS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archive: Option<String>,
    /// For `url`: the Ed25519 key that has to sign the index, as the line of its PEM file. Packages of such a source replace
    /// older ones that come with Hearth.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub public_key: Option<String>,
    /// Minutes after which the source is read again, up to ten minutes late. `hearth reconcile` reads it at once.
    #[serde(default = "default_refresh_minutes")]
    #[schemars(range(min = 1, max = 525_600))]
    pub refresh_minutes: i64,
}

/// The catalogue of another product.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum KnownCatalog {
    /// The store of CasaOS. Its archive has more than 200 MB.
    CasaOS,
    /// The store of Runtipi.
    Runtipi,
    /// The store of umbrelOS.
    Umbrel,
    /// BigBear's store for CasaOS.
    BigBear,
}

impl KnownCatalog {
    pub const ALL: [Self; 4] = [Self::CasaOS, Self::Runtipi, Self::Umbrel, Self::BigBear];

    /// The usual name of its CatalogSource.
    pub fn name(self) -> String {
        format!("{self:?}").to_lowercase()
    }

    fn archive(self) -> String {
        let (repository, branch) = match self {
            Self::CasaOS => ("IceWhaleTech/CasaOS-AppStore", "main"),
            Self::Runtipi => ("runtipi/runtipi-appstore", "master"),
            Self::Umbrel => ("getumbrel/umbrel-apps", "master"),
            Self::BigBear => ("bigbeartechworld/big-bear-casaos", "master"),
        };
        format!("https://github.com/{repository}/archive/refs/heads/{branch}.tar.gz")
    }
}

impl CatalogSourceSpec {
    /// The URL of its archive, if it is the catalogue of another product.
    pub fn archive_url(&self) -> Option<String> {
        self.archive.clone().or_else(|| self.catalog.map(KnownCatalog::archive))
    }
}

/// How every Ed25519 public key begins in a PEM file, and its length there.
const KEY_PREFIX: &str = "MCowBQYDK2VwAyEA";
const KEY_LENGTH: usize = 60;

fn default_refresh_minutes() -> i64 {
    60
}

/// Observed state of a CatalogSource.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct CatalogSourceStatus {
    /// Fields that every status has.
    #[serde(flatten)]
    pub common: CommonStatus,
    /// Number of packages that can be installed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packages: Option<i64>,
    /// How many of its packages have each verdict on this machine.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verdicts: Option<VerdictCounts>,
    /// The first 50 entries that could not be used. If one was valid before, that version stays in the catalogue.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rejected: Vec<RejectedPackage>,
    /// Time at which the source was last read.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<hearth_meta::schema_types::DateTime>")]
    pub synced_at: Option<Time>,
}

/// What the files of a package say about running it here, from the best case to the worst. The app itself is not tried.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Verdict {
    /// Nothing is known against it.
    #[default]
    Works,
    /// A part of it does not work, or needs a person's attention.
    Limited,
    /// It lacks something without which it is of no use.
    WillNotWork,
}

/// The number of packages with each verdict.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct VerdictCounts {
    /// Packages against which nothing is known.
    pub works: i64,
    /// Packages of which a part does not work.
    pub limited: i64,
    /// Packages that lack something without which they are of no use.
    pub will_not_work: i64,
}

impl FromIterator<Verdict> for VerdictCounts {
    fn from_iter<I: IntoIterator<Item = Verdict>>(verdicts: I) -> Self {
        let mut counts = Self::default();
        for verdict in verdicts {
            match verdict {
                Verdict::Works => counts.works += 1,
                Verdict::Limited => counts.limited += 1,
                Verdict::WillNotWork => counts.will_not_work += 1,
            }
        }
        counts
    }
}

/// An entry of a source that could not be used.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RejectedPackage {
    /// Name of the entry.
    pub name: String,
    /// What is wrong with it.
    pub reason: String,
}

impl HasCommonStatus for CatalogSourceStatus {
    fn common(&self) -> &CommonStatus {
        &self.common
    }
    fn common_mut(&mut self) -> &mut CommonStatus {
        &mut self.common
    }
}

impl Kind for CatalogSource {
    const RIGHTS: Rights = Rights::AdminsOnly;
    const PLACEMENT: Placement = Placement::Server;

    fn validate(new: &Self, _old: Option<&Self>) -> Vec<Problem> {
        let CatalogSourceSpec { folder, url, catalog, archive, public_key, .. } = &new.spec;
        let locations = [folder.is_some(), url.is_some(), catalog.is_some(), archive.is_some()];
        let is_no_url = |url: &Option<String>| {
            url.as_ref().is_some_and(|url| !url.starts_with("https://") && !url.starts_with("http://"))
        };
        let is_key = |key: &String| key.starts_with(KEY_PREFIX) && key.len() == KEY_LENGTH;
        let location = match locations.into_iter().filter(|is_set| *is_set).count() {
            0 => Some((
                "spec",
                "needs a location: set spec.folder or spec.url, or spec.catalog or spec.archive",
            )),
            _ if folder.is_some() && url.is_some() => {
                Some(("spec.url", "cannot be combined with spec.folder; remove one of them"))
            }
            2.. => Some(("spec", "may have only one of folder, url, catalog and archive; remove the others")),
            _ if folder.as_ref().is_some_and(|folder| !folder.starts_with('/')) => {
                Some(("spec.folder", "must be an absolute path on the server"))
            }
            _ if is_no_url(url) => Some(("spec.url", "must begin with https:// or http://")),
            _ if is_no_url(archive) => Some(("spec.archive", "must begin with https:// or http://")),
            _ if public_key.is_some() && url.is_none() => {
                Some(("spec.publicKey", "needs spec.url; only an index is signed"))
            }
            _ if !public_key.iter().all(is_key) => {
                Some(("spec.publicKey", "must be the middle line of the PEM file of an Ed25519 public key"))
            }
            _ => None,
        };
        let name = new.metadata.name.as_deref().and_then(|name| check_dns_label(name).err());
        let name = name.map(|message| Problem::new("metadata.name", message));
        name.into_iter().chain(location.map(|(field, message)| Problem::new(field, message))).collect()
    }
}
