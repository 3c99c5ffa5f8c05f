//! Which trees the server may copy from and to this machine.
//!
//! It can mount every data directory and create new ones anyway, so copies give it nothing further.

use hearth_backends::BackendError;
use hearth_backends::relay::{RelayRequest, Side, Tree};

use crate::Agent;
use crate::gate::proxy;

pub(super) async fn check(agent: &Agent, request: &RelayRequest) -> Result<(), BackendError> {
    let instance = match request {
        RelayRequest::BeginPass(Side { tree: Tree::Data(data_dir) | Tree::Arriving(data_dir), .. })
        | RelayRequest::AcceptArrival { data_dir, .. } => &data_dir.instance,
        RelayRequest::BeginPass(Side { tree: Tree::Backup(tree), is_destination, .. }) => {
            return super::backups::check_tree(agent, tree, *is_destination).await;
        }
        RelayRequest::DiscardArrivals { instance } => instance,
        RelayRequest::EndPass { .. } => return Ok(()),
    };
    match instance == proxy::INSTANCE {
        true => Err(BackendError::Rejected("the proxy's directories stay on their machine".into())),
        false => Ok(()),
    }
}
