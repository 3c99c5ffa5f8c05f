//! `extends`: merges a service onto another one of the same or another file.

use super::load::Loader;
use super::{canonical, defaults, merge, path, unique};
use crate::errors::ValidationErrors;
use crate::limits::MAX_PROJECT_WEIGHT;
use crate::node::{Location, Map, Node, Value};

const MAX_EXTENDS_DEPTH: usize = 50;

/// Resolves `extends` for all services of a file.
pub(crate) fn apply(
    loader: &mut Loader<'_>,
    root: &mut Node,
    file: &str,
    folder: &str,
    resets: &[Vec<String>],
) -> Result<(), ValidationErrors> {
    let Some(services) = root.as_map_mut().and_then(|entries| entries.get_mut("services")) else {
        return Ok(());
    };
    let Some(services) = services.as_map_mut() else { return Ok(()) };
    if !services.values().any(|service| service.get("extends").is_some()) {
        return Ok(());
    }
    let names: Vec<String> = services.keys().cloned().collect();
    for name in names {
        let mut chain = Chain { loader, folder, steps: Vec::new() };
        let merged = chain.service(&name, services, file, resets)?;
        services.insert(name, merged);
    }
    Ok(())
}

struct Chain<'a, 'b> {
    loader: &'a mut Loader<'b>,
    folder: &'a str,
    /// The services of the current chain by file and name, to detect cycles.
    steps: Vec<(String, String)>,
}

impl Chain<'_, '_> {
    fn service(
        &mut self,
        name: &str,
        services: &mut Map,
        file: &str,
        resets: &[Vec<String>],
    ) -> Result<Node, ValidationErrors> {
        let service = services.get(name).cloned().unwrap_or_else(|| Node::null(Location::default()));
        let Some(extends) = service.get("extends") else { return Ok(service) };
        let location = extends.location;
        let error =
            |message: String| ValidationErrors::single(location, format!("services.{name}.extends"), message);
        let target = match &extends.value {
            Value::Text(target) => Some(target.clone()),
            _ => extends.get("service").and_then(Node::as_text).map(str::to_owned),
        };
        let target = target.ok_or_else(|| error("the service to extend is missing".to_owned()))?;
        let other_file =
            extends.get("file").and_then(Node::as_text).map(|file| path::join(self.folder, file));
        let target_file = other_file.clone().unwrap_or_else(|| file.to_owned());
        let step = (target_file.clone(), name.to_owned());
        if self.steps.contains(&step) || self.steps.len() >= MAX_EXTENDS_DEPTH {
            return Err(error("the services extend each other in a cycle".to_owned()));
        }
        self.steps.push(step);
        let base = match &other_file {
            Some(other) => {
                let (mut others, other_resets) = self.open(other, location)?;
                self.base(&target, &mut others, other, &other_resets, &error)?
            }
            None => self.base(&target, services, file, resets, &error)?,
        };
        if base.is_null() {
            return Ok(service);
        }
        self.loader.copied += base.weight();
        if self.loader.copied > MAX_PROJECT_WEIGHT {
            return Err(error("the services are too large after `extends`".to_owned()));
        }
        let base = reset_service(base, name, resets);
        let mut merged = merge::service(base, service)?;
        if let Some(fields) = merged.as_map_mut() {
            fields.remove("extends");
        }
        services.insert(name.to_owned(), merged.clone());
        Ok(merged)
    }

    fn base(
        &mut self,
        target: &str,
        services: &mut Map,
        file: &str,
        resets: &[Vec<String>],
        error: &dyn Fn(String) -> ValidationErrors,
    ) -> Result<Node, ValidationErrors> {
        if !services.contains_key(target) {
            return Err(error(format!("there is no service `{target}` in {file}")));
        }
        self.service(target, services, file, resets)
    }

    /// The services of another file, with expanded short forms and absolute paths.
    fn open(&mut self, file: &str, location: Location) -> Result<(Map, Vec<Vec<String>>), ValidationErrors> {
        let mut root = Node::map(Map::new(), location);
        let mut resets = Vec::new();
        for document in self.loader.parse(file, location)? {
            let mut over = document.root;
            self.loader.interpolate(&mut over)?;
            reset(&mut root, &document.resets);
            root = merge::files(root, over)?;
            unique::enforce(&mut root)?;
            canonical::canonical(&mut root)?;
            resets = document.resets;
        }
        let folder = path::parent(file);
        defaults::resolve_paths(&mut root, &path::Base { folder: &folder, home: self.loader.home })?;
        match root.as_map_mut().and_then(|entries| entries.remove("services")).map(|services| services.value)
        {
            Some(Value::Map(services)) => Ok((services, resets)),
            _ => Err(ValidationErrors::single(location, "", format!("the file {file} has no services"))),
        }
    }
}

fn reset_service(base: Node, name: &str, resets: &[Vec<String>]) -> Node {
    if resets.is_empty() {
        return base;
    }
    let location = base.location;
    let services = Node::map(Map::from([(name.to_owned(), base)]), location);
    let mut root = Node::map(Map::from([("services".to_owned(), services)]), location);
    reset(&mut root, resets);
    let services = root.as_map_mut().and_then(|root| root.remove("services"));
    let base = services.and_then(|mut services| services.as_map_mut()?.remove(name));
    base.unwrap_or_else(|| Node::map(Map::new(), location))
}

/// Removes the fields that a later file marks with `!reset` or `!override`.
pub(crate) fn reset(root: &mut Node, paths: &[Vec<String>]) {
    for path in paths {
        let Some((last, parents)) = path.split_last() else { continue };
        let mut node = Some(&mut *root);
        for part in parents {
            node = node.and_then(Node::as_map_mut).and_then(|entries| entries.get_mut(part));
        }
        if let Some(entries) = node.and_then(Node::as_map_mut) {
            entries.remove(last);
        }
    }
}
