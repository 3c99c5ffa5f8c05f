//! Downloads small files, such as compose files and packages, with limits on size and time.

use std::time::Duration;

use anyhow::{Context, bail};
use hearth_docker::https;
use http::{Request, StatusCode, header};
use http_body_util::{BodyExt, Empty, Limited};
use url::Url;

/// Enough for the index of several thousand packages.
pub(crate) const MAX_FILE_BYTES: usize = 1024 * 1024;
const MAX_REDIRECTS: usize = 5;
const TIMEOUT: Duration = Duration::from_secs(20);

pub(crate) struct Downloader(https::HttpsClient);

impl Downloader {
    pub(crate) fn new() -> Self {
        Self(https::client())
    }

    /// A file that must exist.
    pub(crate) async fn load(&self, url: &Url) -> Result<Vec<u8>, String> {
        self.find(url).await?.ok_or_else(|| format!("there is no file at {url}, or it is not public"))
    }

    /// `None` if the server has no such file.
    pub(crate) async fn find(&self, url: &Url) -> Result<Option<Vec<u8>>, String> {
        match tokio::time::timeout(TIMEOUT, self.follow_redirects(url.clone())).await {
            Ok(result) => result.map_err(|error| format!("cannot download {url}: {}", error.root_cause())),
            Err(_) => Err(format!("cannot download {url} within {} s", TIMEOUT.as_secs())),
        }
    }

    async fn follow_redirects(&self, mut url: Url) -> anyhow::Result<Option<Vec<u8>>> {
        for _ in 0..=MAX_REDIRECTS {
            let request = Request::get(url.as_str()).header(header::USER_AGENT, "hearth");
            let response = self.0.request(request.body(Empty::new())?).await?;
            match response.status() {
                StatusCode::OK => {
                    let body = Limited::new(response.into_body(), MAX_FILE_BYTES).collect().await;
                    return Ok(Some(body.map_err(anyhow::Error::msg)?.to_bytes().into()));
                }
                // Object stores answer 403 for a file that does not exist.
                StatusCode::NOT_FOUND | StatusCode::FORBIDDEN => return Ok(None),
                status if status.is_redirection() => {
                    let location = response.headers().get(header::LOCATION);
                    let next = url.join(location.context("a redirect has no target")?.to_str()?)?;
                    if url.scheme() == "https" && next.scheme() != "https" {
                        bail!("it redirects to {next}, which is not encrypted");
                    }
                    url = next;
                }
                status => bail!("the server answered {status}"),
            }
        }
        bail!("it redirects more than {MAX_REDIRECTS} times")
    }
}
