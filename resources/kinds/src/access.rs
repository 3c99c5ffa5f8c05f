//! Defines `spec.access`, which controls who may open an app. The reverse proxy enforces it, so a change restarts
//! nothing.
//!
//! A host port is published directly on the machine, so connections to it bypass the proxy and its sign-in. "Setup" is
//! the time after installation in which the app's first visitor could create its admin account.

use hearth_meta::{Problem, Text, text};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::AppSpec;
use crate::permissions::{PortGrant, Protocol};
use crate::user::check_users;

/// Who can access an app.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Access {
    /// Whether sign-in is required, and which users are allowed.
    #[serde(default)]
    pub who: Audience,
    /// Names of the Users who can access the app. Only valid with `who: People`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub people: Vec<String>,
    /// Paths that don't require sign-in, including their subpaths, such as `/api`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub public_paths: Vec<String>,
    /// Keeps other visitors from becoming the app's admin. Until setup is done, the other fields grant no access.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub setup: Option<Setup>,
}

/// An app's initial setup, during which its admin account is created.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Setup {
    /// Name of the only User who can access the app during setup. Defaults to the app's owner and admins.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by: Option<String>,
    /// Whether a user has confirmed that setup is complete.
    #[serde(default)]
    pub done: bool,
}

/// Whether sign-in is required, and which users are allowed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Audience {
    /// Everyone on the local network, without signing in. This does not open the app to the internet.
    #[default]
    Everyone,
    /// All signed-in users.
    Household,
    /// The listed users, the owner and admins.
    People,
}

impl AppSpec {
    /// Returns a warning if the app requires sign-in, but has ports that bypass the proxy. `is_held` is whether the
    /// firewall guards those ports during the app's setup.
    pub fn sign_in_bypass(&self, is_held: bool) -> Option<Text> {
        let access = self.access.as_ref()?;
        if access.pending_setup().is_some() && !is_held && self.has_web_ui_on_host_port() {
            return Some(text!(
                SetupNotProtected,
                "The app's initial setup is unprotected: its web UI is also available on a host port, where the first \
                 visitor becomes the admin. Complete the setup as soon as the app is running."
            ));
        }
        if access.who == Audience::Everyone {
            return None;
        }
        let way = match &self.permissions {
            granted if granted.host_network => text!(UsesHostNetwork, "The app uses the host network"),
            granted if !granted.ports.is_empty() => text!(HasHostPorts, "The app publishes host ports"),
            _ => return None,
        };
        Some(text!(
            BypassesSignIn,
            "{way}, so anyone on your network can access it without signing in to Hearth."
        ))
    }

    fn has_web_ui_on_host_port(&self) -> bool {
        let serves_web_ui = |port: &PortGrant| {
            port.protocol == Protocol::Tcp
                && (self.main_port.is_none_or(|main| main == i32::from(port.container_port))
                    || self.pages.iter().any(|page| page.port == port.container_port))
        };
        self.permissions.host_network || self.permissions.ports.iter().any(serves_web_ui)
    }
}

/// Keeps the stored `access`, `who` and `setup` if a write omits them, so that an earlier spec or a manifest without
/// these fields doesn't open the app again.
pub(crate) fn keep_access(new: &mut Value, old: Option<&Value>) {
    let stored = old.and_then(|old| old["spec"].get("access")).filter(|_| new["spec"].is_object());
    let Some(stored) = stored else { return };
    let access = &mut new["spec"]["access"];
    if access.is_null() {
        access.clone_from(stored);
    } else if access.is_object() {
        for field in ["who", "setup"] {
            if access[field].is_null() && !stored[field].is_null() {
                access[field] = stored[field].clone();
            }
        }
    }
}

impl Access {
    pub fn needs_sign_in(&self) -> bool {
        self.who != Audience::Everyone || self.pending_setup().is_some()
    }

    /// Returns the access rules for an additional web UI. Public paths are dropped, because they were chosen for the
    /// main web UI.
    #[must_use]
    pub fn for_further_page(self) -> Self {
        Self { public_paths: Vec::new(), ..self }
    }

    pub fn pending_setup(&self) -> Option<&Setup> {
        self.setup.as_ref().filter(|setup| !setup.done)
    }

    pub(crate) fn check(&self) -> Vec<Problem> {
        let mut problems = check_users("spec.access.people", &self.people);
        let installer = self.setup.as_ref().and_then(|setup| setup.by.as_ref());
        let invalid = installer.map(|name| check_users("", std::slice::from_ref(name))).unwrap_or_default();
        problems.extend(invalid.into_iter().map(|it| Problem::new("spec.access.setup.by", it.message)));
        if self.who != Audience::People && !self.people.is_empty() {
            problems.push(Problem::new("spec.access.people", "has no effect; set spec.access.who to People"));
        }
        for (index, path) in self.public_paths.iter().enumerate().filter(|(_, path)| !is_plain_path(path)) {
            let message =
                format!("{path:?} must be a path such as /api, with only letters, digits and - _ . ~");
            problems.push(Problem::new(format!("spec.access.publicPaths[{index}]"), message));
        }
        problems
    }
}

pub(crate) fn is_plain_path(path: &str) -> bool {
    let is_plain = |part: &str| {
        !["", ".", ".."].contains(&part)
            && part.chars().all(|c| c.is_ascii_alphanumeric() || "-_.~".contains(c))
    };
    path.strip_suffix('/').unwrap_or(path).strip_prefix('/').is_some_and(|path| path.split('/').all(is_plain))
}
