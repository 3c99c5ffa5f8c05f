//! Sends requests to the simulated server's API, and steps the simulation until they end.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};

use axum::Router;
use axum::body::Body;
use hearth_kinds::HOUSEHOLD;
use http::Request;
use tower::{ServiceExt, service_fn};

use super::{Simulation, SimulationError};

/// Each request is a task of the server, as it is with a real connection.
pub(super) fn connect(router: Router) -> kube::Client {
    let service = service_fn(move |request: Request<kube::client::Body>| {
        let response = tokio::spawn(router.clone().oneshot(request.map(Body::new)));
        async move {
            let Ok(response) = response.await?;
            Ok::<_, tokio::task::JoinError>(response)
        }
    });
    kube::Client::new(service, HOUSEHOLD)
}

#[derive(Default)]
struct WakeFlag(AtomicBool);

impl Wake for WakeFlag {
    fn wake(self: Arc<Self>) {
        self.0.store(true, Ordering::SeqCst);
    }
}

impl Simulation {
    /// Returns a client of the running server, which needs [`Self::serves_api`]. Requests without a token are root's.
    pub fn client(&self) -> kube::Client {
        self.process().client.clone().expect("the server is started with its API")
    }

    /// Runs a client, such as a command. Virtual time passes only while the client waits for the server.
    pub fn run_client<T>(&mut self, client: impl Future<Output = T>) -> Result<T, SimulationError> {
        let (mut client, flag) = (pin!(client), Arc::new(WakeFlag::default()));
        let waker = Waker::from(flag.clone());
        loop {
            let entered = self.process().runtime.enter();
            if let Poll::Ready(output) = client.as_mut().poll(&mut Context::from_waker(&waker)) {
                return Ok(output);
            }
            drop(entered);
            self.run_ready_tasks();
            while !flag.0.swap(false, Ordering::SeqCst) {
                self.step()?;
                self.run_ready_tasks();
            }
        }
    }
}
