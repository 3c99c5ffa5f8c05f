//! Opens a WebSocket over the client's own connection, with its credentials.

use http::{Request, StatusCode, header};
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use kube::client::Body;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::client::generate_key;
use tokio_tungstenite::tungstenite::protocol::Role;

use super::{Client, ClientError};

pub(crate) type WebSocket = WebSocketStream<TokioIo<Upgraded>>;

impl Client {
    pub(crate) async fn open_websocket(&self, path: &str, protocol: &str) -> Result<WebSocket, ClientError> {
        let request = Request::get(path)
            .header(header::CONNECTION, "Upgrade")
            .header(header::UPGRADE, "websocket")
            .header(header::SEC_WEBSOCKET_VERSION, "13")
            .header(header::SEC_WEBSOCKET_KEY, generate_key())
            .header(header::SEC_WEBSOCKET_PROTOCOL, protocol);
        let open = async {
            let response = self.send_request(request.body(Body::empty())).await?;
            if response.status() != StatusCode::SWITCHING_PROTOCOLS {
                return Err(self.error_of(response).await);
            }
            let upgraded = hyper::upgrade::on(response).await.map_err(|error| self.unreachable(&error))?;
            Ok(WebSocketStream::from_raw_socket(TokioIo::new(upgraded), Role::Client, None).await)
        };
        self.with_timeout(open).await
    }
}
