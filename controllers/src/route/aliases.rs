//! The names in the home's Domain. Each stands for a `.local` name, so no Route has to declare it.

use std::collections::BTreeSet;

use hearth_backends::proxy::Wildcard;
use hearth_engine::Store;
use hearth_engine::controller::Desired;
use hearth_kinds::Route;
use hearth_kinds::domain::alias;

#[derive(Default)]
pub(super) struct Aliases {
    /// `None` without a Domain, and until it has a certificate.
    pub(super) wildcard: Option<Wildcard>,
    /// A name that a Route declares stays with that Route.
    declared: BTreeSet<String>,
}

impl Aliases {
    pub(super) fn load(store: &Store, routes: &[Desired<Route>]) -> Self {
        let wildcard = crate::domain::find_wildcard(store);
        let hosts = routes.iter().filter(|_| wildcard.is_some()).flat_map(|route| &route.object.spec.hosts);
        Self { declared: hosts.cloned().collect(), wildcard }
    }

    fn list<'a>(&'a self, hosts: &'a [String]) -> impl Iterator<Item = String> + 'a {
        let all = hosts.iter().filter_map(|host| alias(host, &self.wildcard.as_ref()?.domain));
        all.filter(|alias| hosts.contains(alias) || !self.declared.contains(alias))
    }

    pub(super) fn find(&self, hosts: &[String]) -> Option<String> {
        self.list(hosts).next()
    }

    /// The hosts with their aliases, sorted.
    pub(super) fn extend(&self, hosts: &[String]) -> Vec<String> {
        hosts.iter().cloned().chain(self.list(hosts)).collect::<BTreeSet<_>>().into_iter().collect()
    }
}
