//! Images. The server pulls, reads and removes those that it declares, and never changes those of the agent.

use base64::prelude::{BASE64_URL_SAFE, Engine};
use http::request::Builder;
use http::{HeaderMap, Method, Request};
use serde::{Deserialize, Serialize};

use crate::container::existing::Config;
use crate::exchange::Exchange;
use crate::upstream::Reply;
use crate::{GateError, Rule};

/// The registry in the names of the images that the agent makes from its own files.
const AGENT_REGISTRY: &str = "hearth.invalid";
const CREDENTIALS_HEADER: &str = "x-registry-auth";

/// The fields of that header that are passed on.
#[derive(Serialize, Deserialize)]
struct Credentials {
    username: String,
    password: String,
    serveraddress: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(crate) struct ExistingImage {
    id: String,
    repo_tags: Option<Vec<String>>,
    repo_digests: Option<Vec<String>>,
    pub(crate) config: Option<Config>,
}

impl ExistingImage {
    fn names(&self) -> impl Iterator<Item = &String> {
        self.repo_tags.iter().chain(&self.repo_digests).flatten()
    }

    /// Whether this is its ID or one of its digests.
    pub(crate) fn has_pin(&self, pin: &str) -> bool {
        self.id == pin
            || self.names().any(|name| name.split_once('@').is_some_and(|(_, digest)| digest == pin))
    }

    fn is_in(&self, repository: &str) -> bool {
        self.names().any(|name| split(name).0 == repository)
    }

    /// Earlier versions of a declared tag count too.
    pub(crate) fn is_declared(&self, declared: &[String]) -> bool {
        declared.iter().any(|reference| {
            let (repository, digest) = split(reference);
            self.has_pin(reference) || self.id == digest || self.is_in(repository)
        })
    }
}

impl Exchange<'_> {
    /// Only by ID, since a name may lead to another image a moment later.
    pub(crate) async fn load_image(&self, id: &str) -> Result<ExistingImage, GateError> {
        let hex = id.strip_prefix("sha256:").unwrap_or_default();
        let is_id = hex.len() == 64 && hex.bytes().all(|byte| byte.is_ascii_hexdigit());
        Rule::Unsupported.require(is_id, || "Image: must be the ID of an image".into())?;
        Ok(self.docker.load(&format!("/images/{id}/json")).await?.0)
    }

    pub(crate) async fn pull_image(
        &self,
        repository: &str,
        tag: &str,
        headers: &HeaderMap,
    ) -> Result<Reply, GateError> {
        self.require_declared(repository, tag)?;
        let target = format!("/images/create?fromImage={repository}&tag={tag}");
        self.docker.send(with_credentials(Method::POST, headers)?, &target, Vec::new()).await
    }

    pub(crate) async fn inspect_remote_image(
        &self,
        name: &str,
        headers: &HeaderMap,
    ) -> Result<Reply, GateError> {
        let (repository, tag) = split(name);
        // The digest that a Container is pinned to may be looked up in a declared repository.
        let declared = self.declarations.images();
        let is_pin = name.contains('@') && declared.iter().any(|pin| pin == tag);
        let of_repository =
            declared.iter().map(|name| split(name)).find(|name| is_pin && name.0 == repository);
        self.require_declared(repository, of_repository.map_or(tag, |(_, tag)| tag))?;
        let target = format!("/distribution/{name}/json");
        self.docker.send(with_credentials(Method::GET, headers)?, &target, Vec::new()).await
    }

    fn require_declared(&self, repository: &str, tag: &str) -> Result<(), GateError> {
        require_not_of_agent(repository)?;
        let is_declared =
            self.declarations.images().iter().any(|name| split(name) == (shorten(repository), tag));
        Rule::Undeclared.require(is_declared, || format!("no Image declares {tag} of {repository}"))
    }

    /// By name, since that removes only the name if the image has others. Docker keeps what a container uses.
    pub(crate) async fn remove_image(&self, name: &str) -> Result<Reply, GateError> {
        let (image, _) = self.docker.load::<ExistingImage>(&format!("/images/{name}/json")).await?;
        image.names().try_for_each(|name| require_not_of_agent(name))?;
        let (repository, _) = split(name);
        let declares = |declared: &String| match image.id == name {
            true => declared == name,
            false => image.is_in(repository) && split(declared).0 == repository,
        };
        let is_declared = self.declarations.images().iter().any(declares);
        // In the containerd image store, the earlier version of a tag has no name that could be declared.
        let is_nameless = image.id == name && image.names().next().is_none();
        Rule::Undeclared.require(is_declared || is_nameless, || format!("no Image declares {name}"))?;
        self.docker.forward(Method::DELETE, &format!("/images/{name}")).await
    }
}

/// The head of a request with the caller's credentials for a registry. A refusal never quotes them.
fn with_credentials(method: Method, headers: &HeaderMap) -> Result<Builder, GateError> {
    let head = Request::builder().method(method);
    let Some(header) = headers.get(CREDENTIALS_HEADER) else { return Ok(head) };
    let json = BASE64_URL_SAFE.decode(header).unwrap_or_default();
    let checked = serde_json::from_slice::<Credentials>(&json)
        .and_then(|credentials| serde_json::to_vec(&credentials))
        .map_err(|_| Rule::Unsupported.refuse(format!("header {CREDENTIALS_HEADER} is invalid")))?;
    Ok(head.header(CREDENTIALS_HEADER, BASE64_URL_SAFE.encode(checked)))
}

fn require_not_of_agent(name: &str) -> Result<(), GateError> {
    let is_of_agent = shorten(name).to_ascii_lowercase().starts_with(AGENT_REGISTRY);
    Rule::Forbidden.require(!is_of_agent, || format!("image {name} belongs to the agent"))
}

/// The short repository of a reference, and its digest or else its tag.
fn split(reference: &str) -> (&str, &str) {
    let (name, digest) = reference.split_once('@').unzip();
    let name = name.unwrap_or(reference);
    let (repository, tag) =
        name.rsplit_once(':').filter(|(_, tag)| !tag.contains('/')).unwrap_or((name, "latest"));
    (shorten(repository), digest.unwrap_or(tag))
}

/// A repository as Docker displays it.
fn shorten(repository: &str) -> &str {
    let defaults = ["index.docker.io/", "docker.io/", "library/"];
    defaults.iter().fold(repository, |rest, default| rest.strip_prefix(default).unwrap_or(rest))
}
