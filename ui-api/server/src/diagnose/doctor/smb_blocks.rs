//! Reports the addresses that were blocked for guessing SMB passwords.

use hearth_api::doctor::Check;
use hearth_backends::Shares;
use hearth_backends::shares::SmbBlock;
use hearth_meta::text;

use super::backends::with_timeout;
use super::vitals::unreadable;
use crate::files::smb_blocks::{MAX_REPORTED, describe};

/// One warning for each of the latest blocks. It lasts for a day, so a device that keeps retrying causes only one issue.
pub(super) async fn check_blocks(shares: &dyn Shares) -> Vec<Check> {
    match with_timeout(shares.list_blocks()).await {
        Ok(blocks) => blocks.iter().take(MAX_REPORTED).map(warn).collect(),
        Err(error) => vec![unreadable(text!(SmbPasswordProtection, "SMB password protection"), &error)],
    }
}

fn warn(block: &SmbBlock) -> Check {
    let address = block.address.to_string();
    let next = text!(
        UpdateSmbPassword,
        "if you know the device, update its saved password and run `hearth smb unblock {address}`; otherwise, remove it from \
         your network"
    );
    Check::warning("smb-block", describe(block), next).about(&address)
}
