//! Where the streams lead that a joined machine opens.

use hearth_link::{Io, Purpose};

use super::Links;

/// `node` is the machine that has proved its key.
pub(super) async fn dial(links: &Links, node: &str, purpose: Purpose) -> Result<Box<dyn Io>, String> {
    match purpose {
        Purpose::Proxy { source, is_https } => {
            let folder = crate::machine::proxy_folder(links.config());
            crate::traffic::dial_proxy(links.store(), &folder, (node, source), is_https).await
        }
        Purpose::Agent | Purpose::Docker | Purpose::App(_) => {
            Err("the server offers this to no machine".into())
        }
    }
}
