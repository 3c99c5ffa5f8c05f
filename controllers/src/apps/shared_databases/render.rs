//! Builds ("renders") the objects that make up a database server that several apps share: its Image, Network, data
//! Volume and Secret, the server's Container, and the Containers of its jobs. One job sets up the apps' accounts, and
//! another rebuilds PostgreSQL's indexes. The same input always gives the same objects, so they can be compared with
//! the stored ones.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use hearth_engine::Object;
use hearth_engine::controller::Desired;
use hearth_kinds::container::{
    ContainerType, Dependency, DependencyCondition, EnvSource, EnvVar, HealthCheck, ImagePin, Mount,
    NetworkLink, Restart, RuntimeOptions, Stop,
};
use hearth_kinds::core::Secret;
use hearth_kinds::database_server::INSTANCE;
use hearth_kinds::fields::SecretKeyRef;
use hearth_kinds::volume::Owner;
use hearth_kinds::{
    Container, ContainerSpec, DatabaseServer, Image, ImageSpec, Network, NetworkSpec, Power, SYSTEM, Volume,
    VolumeSpec,
};
use hearth_meta::database::ManagedEngine;
use hearth_meta::node::{node_of, set_node};
use hearth_meta::{ObjectMeta, OwnerReference, labels};
use k8s_openapi::ByteString;

use super::account::{Account, AccountChange};
use crate::apps::app::owner;
use crate::apps::database::reindex;
use crate::apps::image::pinned;
use crate::support::naming::image_name;

/// The UID and GID that the server runs as in the official PostgreSQL and MariaDB images.
const USER_ID: i64 = 999;
/// The time that the server may take to start. After a power failure, it replays its log before it accepts connections.
const START_SECONDS: i64 = 900;
/// Parallel queries of PostgreSQL need more than Docker's 64 MiB.
const SHARED_MEMORY_BYTES: i64 = 256 << 20;

/// The input for rendering: the DatabaseServer object, and the accounts of the apps that use it.
pub(super) struct Rendering<'a> {
    pub(super) server: &'a Desired<DatabaseServer>,
    pub(super) accounts: &'a [Account],
}

impl Rendering<'_> {
    pub(super) fn job_name(&self) -> String {
        format!("{}-accounts", self.server.name())
    }

    pub(super) fn reindex_job_name(&self) -> String {
        format!("{}-reindex", self.server.name())
    }

    /// Returns the reference (name and tag) of the server's image.
    pub(super) fn reference(&self) -> String {
        self.server.object.spec.engine.image(self.server.object.spec.version)
    }

    /// Returns the name of the server's Image object.
    pub(super) fn image_name(&self) -> String {
        image_name(SYSTEM, self.server.name(), "server", &self.reference())
    }

    /// Renders the Image and the server's own Network, which can exist before the image is pulled. Unlike the apps'
    /// networks, this network always stays connected to the server.
    pub(super) fn prerequisites(&self) -> [Object; 2] {
        let annotations = self.server.object.metadata.annotations.as_ref();
        let pull_requested_at = annotations.and_then(|all| all.get(labels::PULL_REQUESTED_AT)).cloned();
        let image = ImageSpec { reference: self.reference(), pull_requested_at, ..ImageSpec::default() };
        let mut image = self.dependent(Object::from_typed(&Image::new(&self.image_name(), image)));
        image.metadata.namespace = None;
        let network = Network::new(
            self.server.name(),
            NetworkSpec { internal: true, block_lan: true, ..NetworkSpec::default() },
        );
        [image, self.dependent(Object::from_typed(&network))]
    }

    /// Renders the Image that pulls one build by its digest.
    pub(super) fn exact_image(&self, digest: &str) -> Object {
        let reference = pinned(&self.reference(), digest);
        let name = image_name(SYSTEM, self.server.name(), "server", &reference);
        let image = Image::new(&name, ImageSpec { reference, ..ImageSpec::default() });
        let mut image = self.dependent(Object::from_typed(&image));
        image.metadata.namespace = None;
        image
    }

    /// Renders the data Volume. It has no owner reference, so that it outlives the server.
    pub(super) fn volume(&self) -> Object {
        let spec = VolumeSpec {
            instance: INSTANCE.into(),
            path: self.server.name().into(),
            owner: Some(Owner { uid: USER_ID, gid: USER_ID }),
            mode: Some("0700".into()),
            ..VolumeSpec::default()
        };
        let mut volume = Volume::new(self.server.name(), spec);
        volume.metadata.namespace = Some(SYSTEM.into());
        set_node(&mut volume.metadata, node_of(&self.server.object.metadata));
        Object::from_typed(&volume)
    }

    pub(super) fn container(&self, digest: &str) -> Object {
        let own = NetworkLink { name: self.server.name().into(), aliases: Vec::new(), address: None };
        let mut links: BTreeMap<&str, NetworkLink> = BTreeMap::new();
        for account in self.accounts {
            if let AccountChange::Access { link, .. } = &account.change {
                let merged = links.entry(&link.name).and_modify(|it| it.aliases.extend(link.aliases.clone()));
                merged.or_insert_with(|| link.clone());
            }
        }
        let (check, signal) = match self.server.object.spec.engine {
            // On SIGTERM, PostgreSQL would wait for all clients to disconnect.
            ManagedEngine::PostgreSQL => {
                ("pg_isready --quiet --host /data/run --username postgres", "SIGINT")
            }
            _ => ("mariadb-admin --no-defaults --socket /data/run/socket --user mysql ping", "SIGTERM"),
        };
        let spec = ContainerSpec {
            networks: [own].into_iter().chain(links.into_values()).collect(),
            health: Some(HealthCheck {
                test: ["CMD"].into_iter().chain(check.split(' ')).map(str::to_owned).collect(),
                interval_seconds: 15,
                timeout_seconds: 10,
                retries: 5,
                start_period_seconds: START_SECONDS,
            }),
            power: if self.accounts.is_empty() { Power::Stopped } else { Power::Running },
            stop: Stop { grace_seconds: 120, signal: Some(signal.into()) },
            resources: self.server.object.spec.resources.clone(),
            runtime_options: RuntimeOptions {
                shm_size: Some(SHARED_MEMORY_BYTES),
                ..RuntimeOptions::default()
            },
            ..self.script("serve", digest)
        };
        self.dependent(Object::from_typed(&Container::new(self.server.name(), spec)))
    }

    /// The passwords for the job, which cannot read Secrets of other namespaces.
    pub(super) fn secret(&self) -> Object {
        let password = |account: &Account| match &account.change {
            AccountChange::Access { password, .. } => {
                Some((account.name.clone(), ByteString(password.clone().into_bytes())))
            }
            AccountChange::Deletion => None,
        };
        let data = Some(self.accounts.iter().filter_map(password).collect())
            .filter(|it: &BTreeMap<_, _>| !it.is_empty());
        let metadata = ObjectMeta { name: Some(self.job_name()), ..ObjectMeta::default() };
        self.dependent(Object::from_typed(&Secret { metadata, data, ..Secret::default() }))
    }

    /// Renders the job that sets up the accounts. It runs again whenever an account changes, and for a new data
    /// directory.
    pub(super) fn job(&self, digest: &str, volume_uid: &str) -> Object {
        let plain = |name: &str, value| EnvVar { name: name.into(), value: Some(value), value_from: None };
        let mut env = vec![
            plain("ACCOUNTS", self.accounts.iter().map(account_line).collect()),
            plain("VOLUME_UID", volume_uid.into()),
        ];
        for account in self.accounts.iter().filter(|it| matches!(it.change, AccountChange::Access { .. })) {
            let secret_key_ref = Some(SecretKeyRef { name: self.job_name(), key: account.name.clone() });
            let value_from = Some(EnvSource { secret_key_ref, parts: Vec::new() });
            env.push(EnvVar { name: format!("PASSWORD_{}", account.name), value: None, value_from });
        }
        let spec = ContainerSpec {
            env,
            health: Some(HealthCheck::disabled()),
            depends_on: vec![Dependency {
                container: self.server.name().into(),
                condition: DependencyCondition::Healthy,
            }],
            r#type: ContainerType::Job,
            restart: Restart::OnFailure,
            stop: Stop { grace_seconds: 0, signal: None },
            ..self.script("accounts", digest)
        };
        self.dependent(Object::from_typed(&Container::new(&self.job_name(), spec)))
    }

    /// Renders the job that rebuilds the indexes. It opens the data without a network, so the server must be stopped.
    pub(super) fn reindex_job(&self, digest: &str, is_reverting: bool) -> Object {
        let variables = [("PGDATA", "/data/server".to_owned()), ("IS_REVERTING", is_reverting.to_string())];
        let spec = ContainerSpec {
            entrypoint: Some(["sh", "-c", reindex::SCRIPT, "hearth-reindex"].map(str::to_owned).into()),
            env: variables
                .map(|(name, value)| EnvVar { name: name.into(), value: Some(value), value_from: None })
                .into(),
            health: Some(HealthCheck::disabled()),
            r#type: ContainerType::Job,
            restart: Restart::Never,
            stop: Stop { grace_seconds: 0, signal: None },
            resources: self.server.object.spec.resources.clone(),
            ..self.script("postgres", digest)
        };
        self.dependent(Object::from_typed(&Container::new(&self.reindex_job_name(), spec)))
    }

    /// The entrypoints of the images are not used, because they insist on a password for the administrator.
    fn script(&self, action: &str, digest: &str) -> ContainerSpec {
        let script = match self.server.object.spec.engine {
            ManagedEngine::PostgreSQL => include_str!("postgresql.sh"),
            _ => include_str!("mariadb.sh"),
        };
        ContainerSpec {
            image: ImagePin { image: self.image_name(), digest: digest.into() },
            entrypoint: Some(["sh", "-c", script, "hearth-database-server"].map(str::to_owned).into()),
            command: Some(vec![action.into()]),
            user: Some(format!("{USER_ID}:{USER_ID}")),
            mounts: vec![Mount { volume: self.server.name().into(), path: "/data".into(), read_only: false }],
            health_deadline_seconds: START_SECONDS,
            ..ContainerSpec::default()
        }
    }

    fn dependent(&self, mut object: Object) -> Object {
        let server = owner(self.server.name(), self.server.uid());
        object.metadata.namespace = Some(SYSTEM.into());
        object.metadata.owner_references =
            Some(vec![OwnerReference { kind: "DatabaseServer".into(), ..server }]);
        object.body.remove("status");
        object
    }
}

/// `ACTION NAME HASH [ADDRESS MASK]`, as the scripts read it.
fn account_line(Account { name, change, hash }: &Account) -> String {
    match change {
        AccountChange::Access { subnet, .. } => {
            let mask = u32::MAX.checked_shl(32 - u32::from(subnet.prefix_len())).unwrap_or_default();
            let address = Ipv4Addr::from(u32::from(subnet.gateway()) & mask);
            format!("open {name} {hash} {address} {}\n", Ipv4Addr::from(mask))
        }
        AccountChange::Deletion => format!("drop {name} {hash}\n"),
    }
}
