//! Reports reverse proxies and tunnels that have recently forwarded internet visitors, and that no admin has declared.

use hearth_api::doctor::Check;
use hearth_controllers::network::home::{key, load};
use hearth_engine::Store;
use hearth_engine::store::EventQuery;
use hearth_kinds::home_network::PROXY_UNDECLARED;
use hearth_meta::{SignedDuration, Text, text};

pub(crate) const UNDECLARED_PROXY: &str = "undeclared-proxy";
/// The issue ends when a proxy has forwarded no internet visitor for this long.
const MAX_AGE: SignedDuration = SignedDuration::from_hours(7 * 24);
/// Any device on the LAN can cause the event.
const MAX_PROXIES: usize = 3;

pub(super) async fn check_proxies(store: &Store) -> Vec<Check> {
    let Some(object) = store.get(&key()) else { return Vec::new() };
    let query = EventQuery { uid: Some(object.uid().to_owned()), ..EventQuery::default() };
    let mut records = match store.events(&query).await {
        Ok(records) => records,
        Err(error) => return vec![Check::ok(UNDECLARED_PROXY, Text::detail(error)).unknown()],
    };
    records.retain(|it| it.event.reason == PROXY_UNDECLARED && store.age_of(it.last_at) < MAX_AGE);
    // The oldest come first, so that further addresses replace no open issue.
    records.sort_by_key(|it| it.id);
    let (home, mut proxies) = (load(store).spec, Vec::new());
    for proxy in records.iter().filter_map(|it| it.event.message.find_param("ProxyUndeclared", "proxy")) {
        if proxies.len() < MAX_PROXIES && !proxies.contains(&proxy) && !home.has_proxy_in(proxy) {
            proxies.push(proxy);
        }
    }
    let check = |proxy: &str| {
        let message = text!(
            ProxyForwardsVisitors,
            "{proxy} forwards requests from the internet. Those visitors don't count as local, and share one rate \
             limit. Only trust this device if you run it yourself"
        );
        let advice = text!(
            DeclareOwnProxy,
            "only if you run a proxy at {proxy} that sets X-Forwarded-For, declare it with `hearth set homenetwork/home \
             trustedProxies={proxies}`. If you don't know this device, don't declare it: a trusted proxy can let anyone \
             pass as local",
            proxies =
                Vec::from_iter(home.trusted_proxies.iter().map(String::as_str).chain([proxy])).join(",")
        );
        Check::warning(UNDECLARED_PROXY, message, advice).about(proxy)
    };
    proxies.into_iter().map(check).collect()
}
