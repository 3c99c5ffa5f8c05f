//! The handshake of a WebSocket.

use axum::extract::Request;
use axum::http::header::{
    CONNECTION, SEC_WEBSOCKET_ACCEPT, SEC_WEBSOCKET_KEY, SEC_WEBSOCKET_VERSION, UPGRADE,
};
use axum::http::{HeaderValue, StatusCode};
use axum::response::{IntoResponse, Response};
use hyper::upgrade::{OnUpgrade, Upgraded};
use hyper_util::rt::TokioIo;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::handshake::derive_accept_key;
use tokio_tungstenite::tungstenite::protocol::{Role, WebSocketConfig};

pub(super) type Socket = WebSocketStream<TokioIo<Upgraded>>;

pub(super) struct Handshake {
    accept: HeaderValue,
    upgrade: OnUpgrade,
}

impl Handshake {
    /// `None` unless the request asks for a WebSocket of version 13.
    pub(super) fn take_from(request: &mut Request) -> Option<Self> {
        let is_supported =
            request.headers().get(SEC_WEBSOCKET_VERSION).is_some_and(|version| version == "13");
        let key = request.headers().get(SEC_WEBSOCKET_KEY).filter(|_| is_supported)?;
        let accept = HeaderValue::from_str(&derive_accept_key(key.as_bytes())).ok()?;
        Some(Self { accept, upgrade: request.extensions_mut().remove::<OnUpgrade>()? })
    }

    /// Returns the response, after which `serve` gets the socket in a task of its own.
    pub(super) fn accept<F: Future<Output = ()> + Send>(
        self,
        max_message_bytes: usize,
        serve: impl FnOnce(Socket) -> F + Send + 'static,
    ) -> Response {
        let Self { accept, upgrade } = self;
        tokio::spawn(async move {
            let Ok(upgraded) = upgrade.await else { return };
            let limit = Some(max_message_bytes);
            let config = WebSocketConfig::default().max_message_size(limit).max_frame_size(limit);
            serve(WebSocketStream::from_raw_socket(TokioIo::new(upgraded), Role::Server, Some(config)).await)
                .await;
        });
        let headers = [
            (CONNECTION, HeaderValue::from_static("upgrade")),
            (UPGRADE, HeaderValue::from_static("websocket")),
            (SEC_WEBSOCKET_ACCEPT, accept),
        ];
        (StatusCode::SWITCHING_PROTOCOLS, headers).into_response()
    }
}
