//! The start script of a known image. Each check returns the line that the container prints before it exits.

use std::path::Path;

use hearth_backends::images::RunUser;

use super::{Family, POSTGRES};
use crate::containers::program::Program;
use crate::containers::record::{Container, Settings};
use crate::images::{Image, run_user};
use crate::state::State;
use crate::volumes::{Node, parse_host_path};

/// Prepares the data directory of a container that starts, and returns what the container does next.
pub(crate) fn run_entrypoint(state: &mut State, name: &str) -> Program {
    let known = state.containers.get(name).and_then(|container| {
        let family = state.images.get(&container.image_id).and_then(Image::family)?;
        let is_known = family.starts_service(&container.settings) || restores_dump(&container.settings);
        is_known.then(|| (family, container.clone()))
    });
    match known.map(|(family, container)| family.start(state, &container)) {
        Some(Err(line)) => Program::Echo { line, code: 1 },
        _ => Program::Default,
    }
}

impl Family {
    fn starts_service(&self, settings: &Settings) -> bool {
        let is_service =
            |word: &String| word == "run" || word.starts_with('-') || self.commands.contains(&word.as_str());
        settings.entrypoint.is_empty() && settings.command.first().is_none_or(is_service)
    }

    fn start(&self, state: &mut State, container: &Container) -> Result<(), String> {
        let settings = &container.settings;
        let user = run_user(&settings.user).map_err(|error| error.to_string())?;
        self.check_sandbox(settings, user)?;
        let directory = self.prepare_data(state, settings, user)?;
        if restores_dump(settings) {
            state.disk.databases.extend(directory.map(|id| (id, self.major_version)));
            return Ok(());
        }
        self.open_database(state, settings, directory)?;
        let mut hosts =
            self.host_variables.iter().filter_map(|name| settings.env.get(*name)?.split(':').next());
        match hosts.find(|host| !can_resolve(state, container, host)) {
            Some(host) => Err(format!("cannot connect to {host}: Name or service not known")),
            None => Ok(()),
        }
    }

    fn check_sandbox(&self, settings: &Settings, user: RunUser) -> Result<(), String> {
        let missing =
            self.capabilities.iter().find(|name| !settings.capabilities.iter().any(|kept| kept == **name));
        if let Some(name) = missing.filter(|_| user.uid == 0) {
            return Err(format!("Operation not permitted: the image needs the capability {name}"));
        }
        if self.is_supervised && settings.init {
            return Err("the supervisor of the image must be process 1; remove `init`".into());
        }
        let Some(directory) = self.runtime_directory else { return Ok(()) };
        let mounts = settings.mounts.iter().map(|(_, path, _)| path);
        let mut targets = mounts.chain(settings.tmpfs.iter().map(|(path, ..)| path));
        match targets.any(|target| Path::new(directory).starts_with(target.replace("/var/run", "/run"))) {
            false if settings.read_only_root => Err(format!("{directory}: Read-only file system")),
            // The databases make theirs writable for all.
            false if user.uid != 0 && self.password_variables.is_empty() => {
                Err(format!("{directory}: Permission denied"))
            }
            _ => Ok(()),
        }
    }

    /// Root gives the data directory to the user of the service. Returns the id of the directory, if one is mounted.
    fn prepare_data(
        &self,
        state: &mut State,
        settings: &Settings,
        user: RunUser,
    ) -> Result<Option<String>, String> {
        let chosen = settings.env.get("PGDATA").filter(|_| self.major_version.is_some());
        let Some(data) = chosen.map(String::as_str).or(self.data) else { return Ok(None) };
        let has_moved = self.major_version.is_some() && chosen.is_none() && self.data != POSTGRES.data;
        if has_moved && settings.mounts.iter().any(|(_, path, _)| Some(path.as_str()) == POSTGRES.data) {
            return Err(format!("this version keeps its data in {data}; mount that directory instead"));
        }
        let mounts = settings.mounts.iter().filter(|(_, path, _)| Path::new(data).starts_with(path));
        let Some((host_path, _, read_only)) = mounts.max_by_key(|(_, path, _)| path.len()) else {
            return Ok(None);
        };
        if *read_only {
            return Err(format!("{data}: Read-only file system"));
        }
        let node = parse_host_path(host_path).and_then(|data_dir| state.disk.find_mut(&data_dir));
        let Some(Node::Directory { uid, gid, mode, id, .. }) = node else { return Ok(None) };
        let is_writable = user.uid == *uid || *mode & if user.gid == *gid { 0o020 } else { 0o002 } != 0;
        if user.uid == 0 {
            let requested = settings.env.get("PUID").filter(|_| self.is_supervised);
            *uid = requested.and_then(|uid| uid.parse().ok()).unwrap_or(self.uid);
        } else if !is_writable {
            return Err(format!("{data}: Permission denied"));
        }
        Ok(Some(id.clone()))
    }

    fn open_database(
        &self,
        state: &mut State,
        settings: &Settings,
        directory: Option<String>,
    ) -> Result<(), String> {
        let Some(variable) = self.password_variables.first() else { return Ok(()) };
        let is_set = |name: &str| settings.env.get(name).is_some_and(|value| !value.is_empty());
        let has_password =
            self.password_variables.iter().any(|name| is_set(name) || is_set(&format!("{name}_FILE")));
        match directory.as_ref().and_then(|id| state.disk.databases.get(id)) {
            Some(Some(major)) if Some(*major) != self.major_version => {
                Err(format!("database files are incompatible with server: they are of version {major}"))
            }
            Some(_) => Ok(()),
            None if has_password => {
                state.disk.databases.extend(directory.map(|id| (id, self.major_version)));
                Ok(())
            }
            None => Err(format!("a new database needs a password; set {variable}")),
        }
    }
}

/// Whether this is the job that migrates a database to the version of its image.
fn restores_dump(settings: &Settings) -> bool {
    settings.command == ["restore"] && settings.env.contains_key("OLD_PGDATA")
}

/// A name without a dot must be that of a container on the same network.
fn can_resolve(state: &State, container: &Container, host: &str) -> bool {
    let mut endpoints = state.containers.values().flat_map(|other| &other.endpoints);
    matches!(host, "" | "localhost")
        || host.contains(['.', '/'])
        || container.settings.runtime_options.extra_hosts.iter().any(|extra| extra.name == host)
        || endpoints.any(|(network, endpoint)| {
            container.endpoints.contains_key(network) && endpoint.aliases.iter().any(|alias| alias == host)
        })
}
