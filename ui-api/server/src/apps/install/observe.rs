//! Reads everything that a plan depends on, from the store and the machine.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context;
use data_encoding::HEXLOWER;
use hearth_api::install::PlanRequest;
use hearth_api::usage::Capacity;
use hearth_backends::Backends;
use hearth_charts::package::PackageSpec;
use hearth_controllers::apps::app::{DataOwner, find_data_owner, has_kept_data};
use hearth_controllers::apps::host_ports::check_port;
use hearth_engine::controller::spec_hash;
use hearth_engine::{Key, Object, Query, Store};
use hearth_kinds::core::Secret;
use hearth_kinds::folder::STANDARD_FOLDERS;
use hearth_kinds::permissions::{PortGrant, Protocol, port_claim_on};
use hearth_kinds::{App, AppSpec, Folder, HOUSEHOLD, Power};
use hearth_meta::node::{ANY, MAIN};
use hearth_meta::{Text, labels, text};

use super::Package;
use super::grants::{main_port_grant, port_grant};
use super::plan::{package_label, requested_name};
use super::source::Source;
use super::web_port::{self, Availability};
use crate::capacity;
use crate::machine::joined::{JoinedMachines, reach};
use crate::recover::inventory::{Instance, read_instances};

#[derive(Default)]
pub(crate) struct Observed {
    /// The requested name, with a number if it is taken.
    pub(crate) name: String,
    pub(crate) secret_name: String,
    /// Whether an earlier installation has left the Secret.
    pub(crate) has_secret: bool,
    pub(super) kept_secrets: BTreeMap<String, String>,
    /// A new random value for each secret of the package.
    pub(super) generated: BTreeMap<String, String>,
    pub(crate) removed: Option<RemovedApp>,
    /// The app that is upgraded.
    pub(crate) installed: Option<AppSpec>,
    /// Whether a removed app had the same name, but its data is not used.
    pub(super) has_unrelated_data: bool,
    /// The UIDs of the removed apps of the same name that have left data.
    pub(super) kept_instances: Vec<String>,
    /// The app's image-based name, if its data is kept only under that name.
    pub(super) other_kept_name: Option<String>,
    /// The User who installs the app; `None` for root and for tokens of programs.
    pub(crate) installer: Option<String>,
    /// The IP address from which the request came.
    pub(crate) device: Option<std::net::IpAddr>,
    pub(super) can_grant: bool,
    pub(super) taken_ports: BTreeMap<(u16, Protocol), TakenPort>,
    /// Why a free port would not be reachable, such as a firewall.
    pub(super) port_warnings: BTreeMap<(u16, Protocol), Text>,
    /// `None` if the package names no web port, or if the app is already installed and keeps its port.
    pub(super) web_port: Option<Availability>,
    /// The devices of the machine, by the path or pattern that requests them.
    pub(super) devices: BTreeMap<String, Vec<String>>,
    pub(super) folders: BTreeSet<String>,
    /// The machine of each Folder that is not on that of the app.
    pub(super) distant_folders: BTreeMap<String, String>,
    /// The other apps with pages that the app could be granted to call.
    pub(super) apps: BTreeSet<String>,
    pub(super) has_mail_server: bool,
    /// The machine's Docker version, if it is too old for the package.
    pub(super) outdated_docker: Option<String>,
    pub(super) memory: Option<Capacity>,
    pub(super) disk: Option<Capacity>,
}

/// An earlier installation whose data was kept.
pub(crate) struct RemovedApp {
    pub(super) spec: AppSpec,
    pub(crate) uid: String,
}

pub(super) struct TakenPort {
    pub(super) holder: String,
    pub(super) next_free: u16,
}

impl Observed {
    /// The spec of the upgraded or removed app whose data the plan continues with.
    pub(crate) fn earlier_spec(&self) -> Option<&AppSpec> {
        self.installed.as_ref().or(self.removed.as_ref().map(|removed| &removed.spec))
    }

    /// What an admin finds on a new server without devices.
    pub(super) fn example(package: &Package) -> Self {
        let name = &package.file.metadata.name;
        let secrets = package.file.spec.secrets.iter();
        Self {
            name: name.clone(),
            secret_name: secret_name(name),
            generated: secrets
                .map(|secret| (secret.name.clone(), "5e".repeat(secret.bytes.into())))
                .collect(),
            can_grant: true,
            folders: standard_folders().collect(),
            ..Self::default()
        }
    }
}

pub(crate) struct Observer<'a> {
    pub(crate) store: &'a Store,
    /// Those of the main machine; `None` for a server without a machine.
    pub(crate) backends: Option<&'a Backends>,
    pub(crate) joined: JoinedMachines,
    pub(crate) namespace: &'a str,
    pub(crate) can_grant: bool,
}

impl Observer<'_> {
    pub(crate) async fn observe(&self, source: &Source, request: &PlanRequest) -> anyhow::Result<Observed> {
        let package = &source.package.file.spec;
        let name = self.usable_name("App", requested_name(source, request), |_| request.upgrade);
        let installed = self.store.get(&self.key("App", &name)).filter(|_| request.upgrade);
        let requested = request.node.as_deref().filter(|node| *node != ANY);
        let node = &installed.as_deref().map(Object::node).or(requested).unwrap_or(MAIN).to_owned();
        let backends =
            self.backends.map(|main| reach(&*self.joined.with_main(main.clone()), self.store, node));
        let backends = backends.transpose().map_err(|error| anyhow::anyhow!("{}", error.message()))?;
        let (memory, disk) = self.read_capacity(node).await;
        let mut observed = Observed {
            name,
            installed: installed.and_then(|app| Some(app.typed::<App>().ok()?.spec)),
            generated: generate_secrets(package)?,
            can_grant: self.can_grant,
            folders: self.folders(),
            distant_folders: self.distant_folders(node),
            has_mail_server: hearth_controllers::apps::mail_server::find_complete(self.store).is_some(),
            memory,
            disk,
            ..Observed::default()
        };
        if self.can_grant {
            let mut apps = self.store.list(&Query::of::<App>()).items;
            apps.retain(|app| {
                [self.namespace, HOUSEHOLD].contains(&app.key().namespace.as_str())
                    && app.status_of::<App>().is_some_and(|status| status.url.is_some())
            });
            observed.apps =
                apps.iter().map(|app| app.name().to_owned()).filter(|name| *name != observed.name).collect();
        }
        if let Some(backends) = &backends {
            // An app can be declared while Docker is down. Its pull then reports a Docker that is too old.
            let outdated = super::docker_version::find_outdated(&source.package, backends).await;
            observed.outdated_docker = outdated.unwrap_or_default();
        }
        if let Some(backends) = backends.as_ref().filter(|_| !request.upgrade) {
            self.observe_kept_data(source, backends, &mut observed).await?;
        }
        // A failed attempt to move in leaves a stopped app. The next one gets data directories and a Secret of its own.
        if request.import.is_some()
            && observed.removed.take_if(|app| app.spec.state == Power::Stopped).is_some()
        {
            observed.has_unrelated_data = true;
        }
        self.observe_secret(source, request, &mut observed)?;
        if let Some((port, main)) = package.web_port.zip(self.backends).filter(|_| !request.upgrade) {
            observed.web_port = Some(if self.can_grant {
                let app = self.key("App", &observed.name);
                web_port::observe(self.store, &*main.host, port, &app).await.context("checking the ports")?
            } else {
                Availability::NeedsAdmin
            });
        }
        if let Some(backends) = backends.as_ref().filter(|_| self.can_grant) {
            self.observe_ports(package, (node, backends), &mut observed)
                .await
                .context("checking the ports")?;
            for device in &package.permissions.devices {
                let found = backends.host.find_devices(&device.path).await.context("listing devices")?;
                observed.devices.insert(device.path.clone(), found.into_iter().map(|it| it.path).collect());
            }
        }
        Ok(observed)
    }

    /// Memory and disk.
    async fn read_capacity(&self, node: &str) -> (Option<Capacity>, Option<Capacity>) {
        if node == MAIN {
            return (capacity::of_memory(), capacity::of_disk(self.store));
        }
        let Some(readings) = self.joined.find_readings(self.store, node).await else { return (None, None) };
        (readings.load.as_ref().ok().and_then(capacity::memory_in), capacity::disk_in(&readings))
    }

    fn distant_folders(&self, node: &str) -> BTreeMap<String, String> {
        let places = self.folders().into_iter().map(|name| {
            let folder = hearth_controllers::storage::folder::find_folder(self.store, self.namespace, &name);
            (name, folder.as_deref().map_or(MAIN, Object::node).to_owned())
        });
        places.filter(|(_, place)| place != node).collect()
    }

    async fn observe_kept_data(
        &self,
        source: &Source,
        backends: &Backends,
        observed: &mut Observed,
    ) -> anyhow::Result<()> {
        let mut instances = self.list_kept_instances(backends, &observed.name).await?;
        observed.kept_instances = instances.iter().map(|instance| instance.name.clone()).collect();
        instances.sort_by_key(|instance| instance.valid_record()?.app.metadata.creation_timestamp.clone());
        let newest = instances
            .iter()
            .rev()
            .find_map(|instance| Some((instance.valid_record()?, removed_app(instance, source)?)));
        if let Some((record, mut removed)) = newest {
            let app = record.restrict_users(self.store, &record.app).await;
            let app = app.context("checking the users of the removed app")?;
            removed.spec.access = app.spec_of::<App>().and_then(|spec| spec.access.clone());
            observed.removed = Some(removed);
        }
        observed.has_unrelated_data = observed.removed.is_none() && !instances.is_empty();
        if let Some(name) = &source.image_based_name
            && observed.removed.is_none()
            && self.store.get(&self.key("App", name)).is_none()
        {
            let instances = self.list_kept_instances(backends, name).await?;
            let has_data = instances.iter().any(|instance| removed_app(instance, source).is_some());
            observed.other_kept_name = has_data.then(|| name.clone());
        }
        Ok(())
    }

    /// The removed apps of this name that have left data.
    async fn list_kept_instances(&self, backends: &Backends, name: &str) -> anyhow::Result<Vec<Instance>> {
        let all = read_instances(backends).await.context("searching for data of removed apps")?;
        let app = self.key("App", name);
        let mut instances = Vec::new();
        for instance in all {
            let Some(record) = instance.valid_record().filter(|it| it.is_deleted && it.app.key() == app)
            else {
                continue;
            };
            // A user must not get the data of an earlier user with the same username.
            let owner =
                find_data_owner(self.store, record).await.context("searching for data of removed apps")?;
            let is_offered = match owner {
                DataOwner::Same => true,
                DataOwner::Unverified => self.store.can_see_all_namespaces(),
                DataOwner::Other => false,
            };
            if is_offered
                && has_kept_data(backends, record).await.context("searching for data of removed apps")?
            {
                instances.push(instance);
            }
        }
        Ok(instances)
    }

    /// A package never gets a Secret that a user or another package has created. Files share one label.
    fn observe_secret(
        &self,
        source: &Source,
        request: &PlanRequest,
        observed: &mut Observed,
    ) -> anyhow::Result<()> {
        let (usual, digest) = (secret_name(&observed.name), spec_hash(&source.package));
        let values = observed.earlier_spec().into_iter().flat_map(|spec| &spec.values);
        let mut used = values.filter_map(|value| Some(&value.value_from.as_ref()?.secret_key_ref.name));
        // A renamed app keeps the Secret with its first name, which a new app of that name must not get.
        let apps = self.store.list(&Query::of::<App>().in_namespace(self.namespace)).items;
        let is_of_other_app = |name: &str| {
            let others = apps
                .iter()
                .filter(|app| app.name() != observed.name && app.annotation(labels::FORMER_NAME).is_some());
            let mut values = others.filter_map(|app| app.spec_of::<App>()).flat_map(|spec| &spec.values);
            values.any(|value| value.value_from.as_ref().is_some_and(|from| from.secret_key_ref.name == name))
        };
        let is_generated = |name: &str| {
            name.contains(&secret_name(""))
                && self.store.get(&self.key("Secret", name)).is_some_and(|it| is_from(&it, source))
        };
        let of_kept_data = used.find(|name| name.starts_with(&usual) || is_generated(name));
        let is_own = |secret: &Object| {
            source.catalog_name.is_some()
                || of_kept_data.is_some_and(|name| name == secret.name())
                || secret.metadata.annotations.as_ref().and_then(|all| all.get(labels::PACKAGE_DIGEST))
                    == Some(&digest)
        };
        // The data of an earlier move needs its Secret as it is.
        let is_taken = request.import.is_some() && observed.has_unrelated_data;
        let can_use = |secret: &Object| {
            !is_taken && is_from(secret, source) && is_own(secret) && !is_of_other_app(secret.name())
        };
        observed.secret_name = self.usable_name("Secret", of_kept_data.unwrap_or(&usual), can_use);
        let secret = self.store.get(&self.key("Secret", &observed.secret_name));
        observed.has_secret = secret.is_some();
        observed.kept_secrets = secret.as_deref().map(values_of).transpose()?.unwrap_or_default();
        Ok(())
    }

    fn key(&self, kind: &str, name: &str) -> Key {
        Key::new(kind, self.namespace, name)
    }

    /// The first of `name`, `name-2` ... that no object has, or one that can be used.
    fn usable_name(&self, kind: &str, name: &str, can_use: impl Fn(&Object) -> bool) -> String {
        let mut names =
            [name.to_owned()].into_iter().chain((2_u64..).map(|number| format!("{name}-{number}")));
        let is_usable = |name: &String| self.store.get(&self.key(kind, name)).is_none_or(|it| can_use(&it));
        names.find(is_usable).expect("there are more numbers than objects")
    }

    fn folders(&self) -> BTreeSet<String> {
        let list = |namespace| self.store.list(&Query::of::<Folder>().in_namespace(namespace)).items;
        let stored = [self.namespace, HOUSEHOLD].into_iter().flat_map(list);
        stored.map(|folder| folder.name().to_owned()).chain(standard_folders()).collect()
    }

    async fn observe_ports(
        &self,
        package: &PackageSpec,
        (node, backends): (&str, &Backends),
        observed: &mut Observed,
    ) -> anyhow::Result<()> {
        let store = &self.store.on_node(node);
        let (app, host) = (self.key("App", &observed.name), &*backends.host);
        let grants: Vec<PortGrant> =
            package.permissions.ports.iter().map(port_grant).chain(main_port_grant(package)).collect();
        let mut own: BTreeSet<_> = grants.iter().map(|grant| (grant.host_port, grant.protocol)).collect();
        for mut grant in grants {
            let port = (grant.host_port, grant.protocol);
            let Some(problem) = check_port(store, host, &grant, &app).await? else { continue };
            let Some(mut next_free) = problem.free_port else {
                observed.port_warnings.insert(port, problem.message);
                continue;
            };
            // Apps often request ports that follow each other.
            while !own.insert((next_free, grant.protocol)) {
                grant.host_port = next_free.checked_add(1).context("no higher port is free")?;
                let problem = check_port(store, host, &grant, &app).await?;
                next_free = problem.and_then(|problem| problem.free_port).unwrap_or(grant.host_port);
            }
            let holder = self.store.holder(&port_claim_on(node, port.0, port.1, ""));
            let holder = holder.map_or_else(|| "another program".into(), |app| format!("app/{}", app.name()));
            observed.taken_ports.insert(port, TakenPort { holder, next_free });
        }
        Ok(())
    }
}

fn secret_name(app: &str) -> String {
    format!("{app}-secrets")
}

fn standard_folders() -> impl Iterator<Item = String> {
    STANDARD_FOLDERS.iter().map(|folder| folder.name.to_owned())
}

fn is_from(object: &Object, source: &Source) -> bool {
    object.metadata.labels.as_ref().and_then(|all| all.get(labels::PACKAGE)) == Some(&package_label(source))
}

fn values_of(secret: &Object) -> anyhow::Result<BTreeMap<String, String>> {
    let secret: Secret = serde_json::from_value(secret.to_value()).context("reading the app's Secret")?;
    let keys = secret.data.into_iter().flatten();
    Ok(keys.filter_map(|(key, value)| Some((key, String::from_utf8(value.0).ok()?))).collect())
}

fn generate_secrets(package: &PackageSpec) -> anyhow::Result<BTreeMap<String, String>> {
    let mut values = BTreeMap::new();
    for secret in &package.secrets {
        let mut bytes = vec![0; secret.bytes.into()];
        getrandom::fill(&mut bytes).context("generating a password")?;
        values.insert(secret.name.clone(), HEXLOWER.encode(&bytes));
    }
    Ok(values)
}

/// `None` if the instance was another program. All files have the same label, so their main services are compared too.
fn removed_app(instance: &Instance, source: &Source) -> Option<RemovedApp> {
    let record = instance.valid_record().filter(|record| is_from(&record.app, source))?;
    let spec = record.app.typed::<App>().ok()?.spec;
    if source.catalog_name.is_none()
        && spec.main_service.as_ref() != Some(&source.package.file.spec.main_service)
    {
        return None;
    }
    Some(RemovedApp { spec, uid: record.app.uid().to_owned() })
}

impl TakenPort {
    /// The holder in words: an app by its name, or another program.
    pub(super) fn describe_holder(&self) -> Text {
        self.holder.strip_prefix("app/").map_or(text!(AnotherProgram, "another program"), Text::verbatim)
    }

    /// The same, with the kind of an app.
    pub(super) fn name_holder(&self) -> Text {
        if self.holder.starts_with("app/") { Text::verbatim(&self.holder) } else { self.describe_holder() }
    }
}
