//! Keeps an automatic update from moving PostgreSQL's data to another base system.
//!
//! PostgreSQL sorts text with the C library or ICU of its image. If a new build sorts differently, existing indexes
//! silently miss rows, and no health check notices. Sort orders stay the same within one release of a distribution, so the
//! releases of the old and the new image are compared. That happens after the pull, because a tag can move at any time.

use hearth_backends::BackendError;
use hearth_engine::controller::StepError;
use hearth_kinds::app::{UpdateHazard, UpdateTrigger};
use hearth_kinds::image::DatabaseEngine;
use hearth_meta::{Text, text};

use super::databases::find_update;
use super::journal::Transaction;
use super::stages::Work;
use crate::apps::app::AppController;
use crate::apps::app::observe::AppObservation;
use crate::apps::app::render::Rendering;
use crate::apps::app::step::AppStep;
use crate::apps::database::can_change_collation;
use crate::apps::image::pinned;
use crate::support::errors::step_error;

/// Distributions with fixed releases. Others, such as Wolfi, replace their libraries without changing their version.
const DISTRIBUTIONS: [&str; 7] = ["debian", "ubuntu", "alpine", "rhel", "rocky", "almalinux", "ol"];

/// A PostgreSQL service whose image is replaced.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplacedImage {
    service: String,
    /// The reference and digest of the old and the new image.
    images: [(String, String); 2],
}

/// Returns `None` if the transaction can continue. Otherwise it compares the images first, or fails with their hazards.
pub(super) fn check(
    transaction: &mut Transaction,
    target: &Rendering<'_>,
    observed: &AppObservation,
) -> Option<Work> {
    let replaced = list_replaced_images(transaction, target, observed);
    if replaced.is_empty() {
        return None;
    }
    let Some(hazards) = &observed.updates.notes.collation else {
        return Some(super::stages::steps(vec![AppStep::CompareBaseSystems(replaced)]));
    };
    let message = hazards.first()?.message.clone();
    transaction.hazards.clone_from(hazards);
    Some(Work::Failed(message))
}

/// Empty for an update that a user has requested, since its plan has named the risk.
fn list_replaced_images(
    transaction: &Transaction,
    target: &Rendering<'_>,
    observed: &AppObservation,
) -> Vec<ReplacedImage> {
    let Transaction { from, to, .. } = transaction;
    // The policy also starts an update without a request, if the old image is no longer available.
    let replaces_lost_image = transaction.requests.is_empty() && !to.is_other_release(from);
    if transaction.trigger != UpdateTrigger::Auto && !replaces_lost_image {
        return Vec::new();
    }
    let find_replaced = |service: &String| {
        let server = find_update(transaction, target, service, &observed.children)?.old;
        let (old, new) = (from.images.get(service)?, to.images.get(service)?);
        let images =
            [(old.reference.clone(), old.digest.clone()?), (new.reference.clone(), new.digest.clone()?)];
        let is_at_risk = server.database.engine == DatabaseEngine::PostgreSQL
            && server.keeps_data()
            && old.digest != new.digest
            && can_change_collation(&old.reference, &new.reference, true);
        is_at_risk.then(|| ReplacedImage { service: service.clone(), images })
    };
    to.changed_services(from).filter_map(find_replaced).collect()
}

impl AppController {
    pub(in crate::apps::app) async fn compare_base_systems(
        &self,
        replaced: &[ReplacedImage],
        uid: &str,
    ) -> Result<(), StepError> {
        let mut hazards = Vec::new();
        for ReplacedImage { service, images: [old, new] } in replaced {
            let (old, new) = (self.find_base_system(old).await?, self.find_base_system(new).await?);
            if let Some(message) = describe_change(service, old, new) {
                hazards.push(UpdateHazard { service: service.clone(), message, can_migrate: false });
            }
        }
        self.notes.record_collation(uid, hazards);
        Ok(())
    }

    async fn find_base_system(
        &self,
        (reference, digest): &(String, String),
    ) -> Result<Option<String>, StepError> {
        // An image that was never pushed is pinned by its ID.
        for name in [pinned(reference, digest), digest.clone()] {
            match self.images.read_os_release(&name).await {
                Ok(Some(os_release)) => return Ok(parse_release(&os_release)),
                Err(error @ BackendError::Unavailable(_)) => return Err(step_error(error)),
                // The user decides about an image that cannot be read.
                Ok(None) | Err(_) => {}
            }
        }
        Ok(None)
    }
}

fn describe_change(service: &str, old: Option<String>, new: Option<String>) -> Option<Text> {
    match old.zip(new) {
        Some((old, new)) if old == new => None,
        Some((old, new)) => Some(text!(
            PostgresBaseChanges,
            "The new PostgreSQL image of {service} is based on {new} instead of {old}, so it may sort text differently. \
             Install this update manually, and then rebuild the indexes as the update plan describes"
        )),
        None => Some(text!(
            PostgresBaseUnknown,
            "Hearth cannot tell whether the new PostgreSQL image of {service} has the same base system, so it may sort \
             text differently. Install this update manually, and then rebuild the indexes as the update plan describes"
        )),
    }
}

/// The distribution and its release, such as `debian 13` or `alpine 3.22`. A third number is only a patch level.
fn parse_release(os_release: &str) -> Option<String> {
    let find = |key: &str| {
        let value = os_release.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix('='))?;
        Some(value.trim().trim_matches(['"', '\'']))
    };
    let distribution = find("ID").filter(|id| DISTRIBUTIONS.contains(id))?;
    let version = find("VERSION_ID")?;
    // Development versions, such as Alpine's `3.23.0_alpha20250612`, keep changing.
    let is_release = version.len() <= 16 && version.split('.').all(|number| number.parse::<u32>().is_ok());
    is_release.then(|| format!("{distribution} {}", version.split('.').take(2).collect::<Vec<_>>().join(".")))
}

#[cfg(test)]
mod tests {
    use super::{describe_change, parse_release};

    #[test]
    fn only_the_same_fixed_release_keeps_the_collation() {
        let debian = |version: &str| format!("NAME=\"Debian\"\nVERSION_ID=\"{version}\"\nID=debian\n");
        let alpine = |version: &str| format!("ID_LIKE=none\r\nID=alpine\r\nVERSION_ID={version}\r\n");
        let twice = |text: &str| (text.to_owned(), text.to_owned());
        for ((old, new), expected) in [
            (twice(&debian("13")), None),
            ((alpine("3.22.0"), alpine("3.22.2")), None),
            ((debian("12"), debian("13")), Some("PostgresBaseChanges")),
            ((alpine("3.21.4"), alpine("3.22.0")), Some("PostgresBaseChanges")),
            (twice(&alpine("3.23.0_alpha20250612")), Some("PostgresBaseUnknown")),
            (twice("ID=debian\n"), Some("PostgresBaseUnknown")),
            (twice("ID=wolfi\nVERSION_ID=20230201\n"), Some("PostgresBaseUnknown")),
            ((String::new(), debian("13")), Some("PostgresBaseUnknown")),
        ] {
            let change = describe_change("db", parse_release(&old), parse_release(&new));
            assert_eq!(change.as_ref().and_then(|text| text.code()), expected, "{old} to {new}");
        }
    }
}
