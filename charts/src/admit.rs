//! Admission: decides whether an app may run as its compose file declares it.
//!
//! The check runs on the interpolated, merged and normalised model. Every key of the Compose format has a
//! `Policy`; a key without one is rejected. An app can only use its own data, its
//! own network, and the devices it was granted. A field without effect gives a warning. A field that is
//! not allowed gives a [`Problem`] with its path, the reason and what to do instead.
//!
//! Secret values are never read: they stay references by name, and are only allowed in environment variables and in
//! the files mounted from `configs` and `secrets`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use hearth_meta::text::ErrorText;
use hearth_meta::{Problem, Text};

use crate::compose::{ConfigRequest, load};
use crate::errors::ValidationErrors;
use crate::node::{Location, Node};
use crate::secret;

mod capabilities;
mod fields;
mod health;
mod model;
mod mounted_files;
mod mounts;
mod networks;
mod optional_variables;
mod policies;
mod postgres;
mod references;
mod runtime_options;
mod secret_references;
mod service;

pub use model::{
    AdmittedApp, DataMount, Dependency, Device, EnvVar, FileContent, Health, RestartPolicy, Service,
    ServiceCondition, ServiceFile, Tmpfs, Ulimit, ValuePart,
};
pub(crate) use optional_variables::UNSET_IF_EMPTY;
pub(crate) use postgres::has_moved_data;
pub use references::{References, find_references};
pub(crate) use service::is_host_name;

/// The value of a variable that a compose file uses as `${NAME}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    Plain(String),
    /// Stays a reference by the variable's name.
    Secret,
}

/// A package to admit.
#[derive(Clone, Debug)]
pub struct Package<'a> {
    /// The files of the package by path. The compose file is the first match of [`COMPOSE_NAMES`].
    pub files: &'a BTreeMap<String, Vec<u8>>,
    /// Variables by name. `DATA_DIR`, the app's data folder, is always set.
    pub values: &'a BTreeMap<String, Value>,
    /// Devices the app was granted, by their path on the host (`/dev/dri`).
    pub devices: &'a [String],
    /// The service that serves the app's pages. Optional if there is only one service.
    pub main_service: Option<&'a str>,
}

/// Placeholder for the app's data folder while its compose file is read. No container ever gets this path.
const DATA_FOLDER: &str = "/data-of-this-app";

/// The variable for the data folder in volume sources.
const DATA_DIR: &str = "DATA_DIR";

/// Accepted names of a package's compose file; the first one that exists is used.
pub const COMPOSE_NAMES: [&str; 4] =
    ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];

/// The only file of the machine that a service may name as the source of a mount.
pub const LOCAL_TIME: &str = "/etc/localtime";

/// The longest time between the stop signal and the kill. A longer one would delay updates and shutdowns.
pub const MAX_STOP_GRACE: Duration = Duration::from_secs(300);

/// Files that Docker Compose merges into the compose file unasked. Hearth reads one file.
pub const OVERRIDE_NAMES: [&str; 4] = [
    "compose.override.yaml",
    "compose.override.yml",
    "docker-compose.override.yaml",
    "docker-compose.override.yml",
];

/// Checks a package and returns the services to run.
///
/// # Errors
/// All problems with their field and position: invalid YAML, files that Docker Compose rejects, and fields that Hearth
/// does not allow.
pub fn admit(package: &Package<'_>) -> Result<AdmittedApp, Vec<Problem>> {
    let mut file_names = Vec::new();
    admit_package(package, &mut file_names).map_err(|errors| errors.into_problems(&file_names))
}

fn admit_package(
    package: &Package<'_>,
    file_names: &mut Vec<String>,
) -> Result<AdmittedApp, ValidationErrors> {
    secret_references::reject_forged_placeholders(package)?;
    let name = COMPOSE_NAMES.iter().find(|name| package.files.contains_key(**name));
    let Some(name) = name else {
        let message = format!("the package has no compose file; add one named {}", COMPOSE_NAMES[0]);
        return Err(ValidationErrors::single(Location::default(), "", message));
    };
    let names = [(*name).to_owned()];
    let request = ConfigRequest {
        environment: environment(package.values),
        ..ConfigRequest::for_app(package.files, &names, DATA_FOLDER)
    };
    let loaded = load::load(request, file_names)?;
    let mut review = AdmissionReview {
        package,
        errors: ValidationErrors::default(),
        warnings: ValidationErrors::default(),
    };
    for ignored in OVERRIDE_NAMES.iter().filter(|name| package.files.contains_key(**name)) {
        let message = format!("has no effect here: merge it into {name}");
        review.warnings.add_at(Location::default(), *ignored, message);
    }
    policies::apply_policies(&mut review, &loaded);
    secret_references::check(&mut review, &loaded.model);
    let mut services = service::admit_services(&mut review, &loaded.model);
    optional_variables::remove_empty(&mut services, &loaded.merged_file);
    mounted_files::add(&mut review, &mut services, &loaded);
    postgres::warn_about_moved_data(&mut review, &services, &loaded.model);
    if services.is_empty() {
        review.errors.add_at(
            Location::default(),
            "services",
            "there is no service to run; the file has none, or all of them have a profile",
        );
    }
    let main_service = main_service(&mut review, &services);
    let services =
        service::assign_restart_policies(&mut review, services, main_service.as_deref(), &loaded.model);
    mounts::reject_nested_mounts(&mut review, &services);
    networks::reject_stacks_of_jobs(&mut review, &services, &loaded.model);
    review.errors.into_result()?;
    let warnings = review.warnings.into_problems(file_names);
    let undefined_variables = loaded.undefined_variables.into_iter().collect();
    Ok(AdmittedApp { services, main_service, warnings, undefined_variables, optional_devices: Vec::new() })
}

fn environment(values: &BTreeMap<String, Value>) -> BTreeMap<String, String> {
    let values = values.iter().map(|(name, value)| match value {
        Value::Plain(text) => (name.clone(), text.clone()),
        Value::Secret => (name.clone(), secret::placeholder(name)),
    });
    values.chain([(DATA_DIR.to_owned(), DATA_FOLDER.to_owned())]).collect()
}

fn main_service(review: &mut AdmissionReview<'_>, services: &[Service]) -> Option<String> {
    match (review.package.main_service, services) {
        (Some(name), services) => {
            if !services.iter().any(|service| service.name == name) {
                let names: BTreeSet<&str> = services.iter().map(|service| service.name.as_str()).collect();
                let names = names.into_iter().collect::<Vec<_>>().join(", ");
                let message = format!("there is no service `{name}`; the file has {names}");
                review.errors.add_at(Location::default(), "mainService", message);
            }
            Some(name.to_owned())
        }
        (None, [only]) => Some(only.name.clone()),
        (None, _) => None,
    }
}

/// Collects the problems and warnings of one package.
struct AdmissionReview<'a> {
    package: &'a Package<'a>,
    errors: ValidationErrors,
    warnings: ValidationErrors,
}

impl AdmissionReview<'_> {
    fn reject(&mut self, node: &Node, path: impl Into<String>, message: impl ErrorText) {
        self.errors.add_at(node.location, path, message);
    }

    fn warn(&mut self, node: &Node, path: impl Into<String>, message: Text) {
        self.warnings.add_at(node.location, path, message);
    }
}
