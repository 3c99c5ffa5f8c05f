//! Packages: apps that are ready to install. A package is a folder with `package.yaml`, which describes the app, and an
//! ordinary `compose.yaml`, which also runs with Docker Compose.
//!
//! - [`PackageFile`] is the content of `package.yaml`; [`PackageFile::parse`] reads it.
//! - [`lint`] checks that both files fit together, and that the package can be installed without any answer.
//! - [`images`] reads and changes the images of `compose.yaml`: their tags and their digests.
//! - [`embedded_packages`] lists the packages that come with Hearth, from `charts/packages`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use hearth_meta::database::DatabaseRequest;
use hearth_meta::text::ErrorText;
use hearth_meta::{Problem, schema};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::admit::Value;
use crate::yaml::{self, Document};

mod compose_rules;
mod embedded;
pub mod images;
mod permissions;
mod rules;
mod spec;
#[cfg(test)]
mod tests;
mod translations;
mod version;

pub use embedded::{EmbeddedPackage, embedded_packages};
pub use permissions::{
    FolderAccess, GRANTABLE_CAPABILITIES, Need, PortProtocol, RequestedApp, RequestedCapability,
    RequestedDevice, RequestedFolder, RequestedHostNetwork, RequestedLan, RequestedMail,
    RequestedPermissions, RequestedPort,
};
pub use spec::{
    Access, Category, Choice, DataClass, DataPath, FirstSignIn, GeneratedSecret, Links, PackageHook,
    PackageHookEvent, PackageOidc, PackageSpec, Question, QuestionType, UpdateConfirmation,
};
pub use version::version_order;

/// Name of the file that describes a package.
pub const PACKAGE_FILE: &str = "package.yaml";

/// Name of the compose file of a package.
pub const COMPOSE_FILE: &str = "compose.yaml";

/// Variables that Hearth sets for every app. A `compose.yaml` has defaults for them, so that it runs without Hearth.
pub const PROVIDED_VARIABLES: [(&str, &str); 16] = [
    ("TZ", "the time zone of the machine"),
    ("HEARTH_APP_URL", "the app's URL without a slash at the end, such as http://photos.local"),
    ("HEARTH_APP_HOST", "the app's host name, such as photos.local"),
    ("HEARTH_APP_HOST_NAMES", "the app's further host names, separated by spaces"),
    ("HEARTH_APP_SCHEME", "the scheme of the app's URL: http or https"),
    ("HEARTH_APP_PUBLIC", "whether the app is open to the internet: true or false"),
    ("HEARTH_PORTS_HOST", "the host name or address at which the app's granted ports answer"),
    ("HEARTH_PROXY_NETWORK", "the subnet from which the reverse proxy connects, such as 10.89.0.0/16"),
    ("HEARTH_OIDC_ISSUER", "the issuer of the sign-in with OpenID Connect; empty while that is off"),
    ("HEARTH_OIDC_CLIENT_ID", "the app's client ID at that issuer; empty while the sign-in is off"),
    ("HEARTH_MAIL_HOST", "the SMTP server; like the next five, empty unless the app may send email"),
    ("HEARTH_MAIL_PORT", "the port of the mail server"),
    ("HEARTH_MAIL_SECURITY", "how the connection to it is encrypted: starttls, tls or none"),
    ("HEARTH_MAIL_USER", "the account at the mail server; empty if that needs none"),
    (MAIL_PASSWORD, "the password of that account, which is a secret"),
    ("HEARTH_MAIL_FROM", "the address of the sender, such as home@example.org"),
];

/// How the variables of the permission `mail` begin.
pub const MAIL_PREFIX: &str = "HEARTH_MAIL_";
/// The only one of [`PROVIDED_VARIABLES`] that is secret.
pub const MAIL_PASSWORD: &str = "HEARTH_MAIL_PASSWORD";

/// The content of `package.yaml`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct PackageFile {
    /// Always `hearth.dev/v1`.
    pub api_version: String,
    /// Always `Package`.
    pub kind: String,
    /// Name of the package.
    pub metadata: PackageMetadata,
    /// Description of the app.
    pub spec: PackageSpec,
}

/// Metadata of a package.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PackageMetadata {
    /// Name of the package and of its folder. Also the preferred name in the app's URL.
    pub name: String,
}

impl PackageFile {
    /// Reads `package.yaml`.
    ///
    /// # Errors
    /// All problems with their field and position: invalid YAML, unknown and missing fields, and wrong types.
    pub fn parse(text: &str) -> Result<Self, Vec<Problem>> {
        parse_with_positions(text).map(|(package, _)| package)
    }

    /// The values of an app that is installed without any answer: defaults of the questions, and references to the
    /// secrets.
    #[must_use]
    pub fn default_values(&self) -> BTreeMap<String, Value> {
        let questions = self.spec.questions.iter().map(|q| (q.name.clone(), Value::Plain(q.default.clone())));
        let secrets = self.spec.secrets.iter().map(|secret| (secret.name.clone(), Value::Secret));
        questions.chain(secrets).collect()
    }
}

/// Checks a package, and returns it if it has no problem.
///
/// # Errors
/// All problems of both files. If `package.yaml` cannot be read, only its problems.
pub fn lint(files: &BTreeMap<String, Vec<u8>>) -> Result<PackageFile, Vec<Problem>> {
    let (text, compose) = (read_text(files, PACKAGE_FILE)?, read_text(files, COMPOSE_FILE)?);
    let (package, document) = parse_with_positions(&text)?;
    let mut review = PackageReview { package: &package, document: &document, problems: Vec::new() };
    rules::check(&mut review);
    translations::check(&mut review);
    compose_rules::check(&mut review, files, &compose);
    let problems = review.problems;
    if problems.is_empty() { Ok(package) } else { Err(problems) }
}

/// Decodes one file of a package.
///
/// # Errors
/// If the file is missing or is not valid text.
pub fn read_text(files: &BTreeMap<String, Vec<u8>>, name: &str) -> Result<String, Vec<Problem>> {
    let bytes =
        files.get(name).ok_or_else(|| vec![Problem::new("", format!("the package has no {name}"))])?;
    crate::text::decode_keeping_line_ends(bytes).map_err(|error| vec![error.into_problem(name)])
}

fn parse_with_positions(text: &str) -> Result<(PackageFile, Document), Vec<Problem>> {
    let mut documents = yaml::parse_documents(PACKAGE_FILE, text)?;
    let document = match (documents.pop(), documents.is_empty()) {
        (Some(document), true) => document,
        _ => return Err(vec![Problem::new("", format!("{PACKAGE_FILE} must have exactly one document"))]),
    };
    let problems = schema::check(&document.value, &PACKAGE_SCHEMA);
    if !problems.is_empty() {
        return Err(problems.into_iter().map(|problem| with_position(&document, problem)).collect());
    }
    let mut package: PackageFile = serde_json::from_value(document.value.clone())
        .map_err(|error| vec![Problem::new("", format!("{PACKAGE_FILE} cannot be read: {error}"))])?;
    for name in package.spec.databases.iter().map(DatabaseRequest::password_variable) {
        if package.spec.secrets.iter().all(|secret| secret.name != name) {
            package.spec.secrets.push(GeneratedSecret { name, bytes: spec::default_secret_bytes() });
        }
    }
    Ok((package, document))
}

fn with_position(document: &Document, problem: Problem) -> Problem {
    match document.position(&problem.field) {
        Some(position) => problem.at(PACKAGE_FILE, position),
        None => problem,
    }
}

/// The schema of `package.yaml`, in the form that Kubernetes uses for its resources.
pub static PACKAGE_SCHEMA: LazyLock<serde_json::Value> = LazyLock::new(|| {
    let generator = schemars::generate::SchemaSettings::openapi3()
        .with(|settings| {
            settings.inline_subschemas = true;
            settings.meta_schema = None;
        })
        .with_transform(schemars::transform::AddNullable::default())
        .with_transform(kube::core::schema::StructuralSchemaRewriter)
        .with_transform(kube::core::schema::OptionalEnum)
        .into_generator();
    generator.into_root_schema_for::<PackageFile>().to_value()
});

/// Collects the problems of a package.
struct PackageReview<'a> {
    package: &'a PackageFile,
    document: &'a Document,
    problems: Vec<Problem>,
}

impl PackageReview<'_> {
    /// Adds a problem of a field in `package.yaml`.
    fn reject(&mut self, field: impl Into<String>, message: impl ErrorText) {
        self.problems.push(with_position(self.document, Problem::new(field, message)));
    }

    fn reject_if(&mut self, is_wrong: bool, field: impl Into<String>, message: impl ErrorText) {
        if is_wrong {
            self.reject(field, message);
        }
    }

    /// Rejects names that occur twice in a list.
    fn check_unique<'n>(&mut self, list: &str, names: impl Iterator<Item = &'n str>) {
        let mut seen = BTreeSet::new();
        for (index, name) in names.enumerate() {
            self.reject_if(!seen.insert(name), format!("{list}[{index}]"), format!("`{name}` occurs twice"));
        }
    }
}
