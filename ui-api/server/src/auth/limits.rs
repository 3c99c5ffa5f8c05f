//! Rate limits, counted in bounded memory.
//!
//! Wrong tokens are counted by network address, requests by token. So a valid token always works, however many wrong ones
//! came from its address. The built-in admin credential and root on this machine are not limited: they are needed to
//! solve problems.

use std::collections::HashMap;
use std::hash::Hash;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use axum::http::StatusCode;
use axum::http::header::RETRY_AFTER;
use axum::response::{IntoResponse, Response};
use hearth_engine::Clock;
use hearth_meta::{Text, text};
use hearth_wire::ApiError;

/// Requests with a wrong token from one address: 30 at once, then 30 per minute.
const FAILURE_RATE: Rate = Rate { burst: 30.0, per_second: 0.5 };
/// Requests with one token. kubectl's own limit is lower, so it never reaches this one.
const REQUEST_RATE: Rate = Rate { burst: 300.0, per_second: 50.0 };
/// Uploads with one token, each of which is a request. They have their own limit, so that a folder of small files neither
/// waits for [`REQUEST_RATE`] nor uses it up.
const UPLOAD_RATE: Rate = Rate { burst: 300.0, per_second: 500.0 };
/// Open streams per token: enough to watch every kind and follow a few logs.
const MAX_STREAMS: usize = 16;
/// Commands in apps for each user, so that one cannot take all that a machine allows.
pub(crate) const MAX_COMMANDS: usize = 8;

const MAX_STREAMS_RETRY: Duration = Duration::from_secs(10);
/// Open connections from one address of the network, an eighth of what a listener has. Browsers and other clients of one
/// device open a dozen.
const MAX_CONNECTIONS: usize = 128;
/// WebSockets of one address that have not signed in yet. Each tab of a browser has one for a moment.
const MAX_ANONYMOUS_SOCKETS: usize = 32;
/// Requests in progress from one client that has not signed in. A browser loads up to about 100 thumbnails at once.
const MAX_ANONYMOUS_REQUESTS: usize = 128;
/// Those of them that have a body.
const MAX_ANONYMOUS_BODIES: usize = 32;
/// The same from one IPv6 /48 network on the internet, since a single subscriber may have all its /64 networks.
const MAX_ANONYMOUS_REQUESTS_OF_SITE: usize = 256;
/// The same from the whole internet. The other half of a listener's connections is left for the LAN and for users.
const MAX_ANONYMOUS_REQUESTS_OF_INTERNET: usize = 512;
/// Direct connections from the internet. The last quarter of a listener's connections is left for the LAN.
const MAX_INTERNET_CONNECTIONS: usize = 768;
const MAX_ANONYMOUS_RETRY: Duration = Duration::from_secs(2);
/// Concurrent requests per token; clients send far fewer.
const MAX_REQUESTS: usize = 64;

const MAX_REQUESTS_RETRY: Duration = Duration::from_secs(1);
/// Each part of this size of a request's body must arrive within [`BODY_TIMEOUT`]. Only uploads have more than one.
pub(crate) const TIMED_BODY_BYTES: usize = 3 << 20;
pub(crate) const BODY_TIMEOUT: Duration = Duration::from_secs(60);
/// The same for the small bodies that anonymous clients send, such as a password.
pub(crate) const ANONYMOUS_BODY_TIMEOUT: Duration = Duration::from_secs(10);
/// Beyond this number, the least active addresses and tokens are forgotten.
const MAX_BUCKETS: usize = 4096;

/// The origin of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Peer {
    Network(IpAddr),
    /// The UNIX socket, with the uid of the peer.
    Socket(u32),
}

/// An extension of requests from visitors who are not at home.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FromInternet;

/// An extension of requests that count as [`FromInternet`] only because of a forwarding header.
#[derive(Clone, Copy)]
pub(crate) struct ReportedOutsider;

/// Whether a request counts toward the limits for internet visitors. A header doesn't decide that, or a device on the LAN
/// could use up both sets of limits.
pub(crate) fn has_internet_limits(extensions: &axum::http::Extensions) -> bool {
    extensions.get::<FromInternet>().is_some() && extensions.get::<ReportedOutsider>().is_none()
}

/// An extension of all requests to a rented server.
#[derive(Clone, Copy)]
pub(crate) struct Hosted;

impl Peer {
    pub(crate) fn address(self) -> Option<IpAddr> {
        if let Self::Network(address) = self { Some(address) } else { None }
    }

    /// The peer of a request that came over no connection, as in tests.
    pub(crate) const UNKNOWN: Self = Self::Socket(u32::MAX);

    /// The unit that is limited: an IPv4 address, or the /64 network of an IPv6 address, which belongs to one host.
    pub(crate) fn source(self) -> Self {
        match self {
            Self::Network(IpAddr::V6(ip)) if ip.to_ipv4_mapped().is_none() => {
                let masked = u128::from(ip) & !u128::from(u64::MAX);
                Self::Network(IpAddr::V6(masked.into()))
            }
            Self::Network(ip) => Self::Network(ip.to_canonical()),
            other => other,
        }
    }

    /// Whether it is a program on this machine. All of them share one address.
    fn is_local(self) -> bool {
        match self {
            Self::Network(ip) => ip.to_canonical().is_loopback(),
            Self::Socket(_) => true,
        }
    }
}

/// A token bucket: `burst` requests at once, refilled at `per_second`.
#[derive(Clone, Copy)]
pub(crate) struct Rate {
    pub(crate) burst: f64,
    pub(crate) per_second: f64,
}

/// The limits of a server. Clones share their counters.
#[derive(Clone)]
pub(crate) struct Limits {
    clock: Arc<dyn Clock>,
    counters: Arc<Mutex<Counters>>,
}

#[derive(Default)]
struct Counters {
    failures: TokenBuckets<Peer>,
    requests: TokenBuckets<String>,
    uploads: TokenBuckets<String>,
    open: HashMap<(SlotKind, String), usize>,
}

/// What a [`Slot`] counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum SlotKind {
    Command,
    Connection,
    InternetConnection,
    AnonymousSocket,
    AnonymousRequest,
    AnonymousBody,
    Stream,
    Request,
}

impl Limits {
    pub(crate) fn new(clock: Arc<dyn Clock>) -> Self {
        Self { clock, counters: Arc::default() }
    }

    /// Counts a request with a wrong token.
    ///
    /// # Errors
    /// The time to wait, if the limit is exceeded.
    pub(crate) fn count_failure(&self, peer: Peer) -> Result<(), Duration> {
        self.lock().failures.take(&peer.source(), FAILURE_RATE, self.clock.elapsed())
    }

    /// Counts a request with a valid token, by the token's uid.
    ///
    /// # Errors
    /// The time to wait, if the limit is exceeded.
    pub(crate) fn count_request(&self, token: &str) -> Result<(), Duration> {
        self.lock().requests.take(&token.to_owned(), REQUEST_RATE, self.clock.elapsed())
    }

    /// Like [`Self::count_request`], for a request that uploads a file or a part of one.
    pub(crate) fn count_upload(&self, token: &str) -> Result<(), Duration> {
        self.lock().uploads.take(&token.to_owned(), UPLOAD_RATE, self.clock.elapsed())
    }

    /// Counts a connection until the slot is dropped. `None` if its address has too many, so that one device cannot take
    /// all connections of a listener.
    pub(crate) fn open_connection(&self, peer: Peer) -> Option<Slot> {
        let maximum = if peer.is_local() { usize::MAX } else { MAX_CONNECTIONS };
        self.take_slot(SlotKind::Connection, &format!("{:?}", peer.source()), maximum)
    }

    /// Counts a direct connection from the internet until the slot is dropped. `None` if the rest is reserved for the LAN.
    pub(crate) fn open_internet_connection(&self) -> Option<Slot> {
        self.take_slot(SlotKind::InternetConnection, "", MAX_INTERNET_CONNECTIONS)
    }

    /// Counts a request without valid credentials until the slots are dropped.
    ///
    /// # Errors
    /// The time to wait, if its client or its network has too many in progress.
    pub(crate) fn begin_anonymous_request(
        &self,
        peer: Peer,
        is_from_internet: bool,
        has_body: bool,
    ) -> Result<Vec<Slot>, Duration> {
        // A relay reports any address, and must not use up the requests of a device on the LAN.
        let client = format!("{:?} {is_from_internet}", peer.source());
        let mut limits = vec![(SlotKind::AnonymousRequest, client.clone(), MAX_ANONYMOUS_REQUESTS)];
        limits.extend(has_body.then_some((SlotKind::AnonymousBody, client, MAX_ANONYMOUS_BODIES)));
        if is_from_internet {
            if let Peer::Network(IpAddr::V6(address)) = peer.source() {
                let site = format!("{:x?}", &address.segments()[..3]);
                limits.push((SlotKind::AnonymousRequest, site, MAX_ANONYMOUS_REQUESTS_OF_SITE));
            }
            limits.push((SlotKind::AnonymousRequest, "internet".into(), MAX_ANONYMOUS_REQUESTS_OF_INTERNET));
        }
        limits
            .into_iter()
            .map(|(kind, key, maximum)| self.take_slot(kind, &key, maximum).ok_or(MAX_ANONYMOUS_RETRY))
            .collect()
    }

    /// Counts a WebSocket until it signs in. Visitors behind the proxy share its connections, so those do not limit them.
    ///
    /// # Errors
    /// The time to wait, if the address has too many.
    pub(crate) fn open_anonymous_socket(&self, peer: Peer) -> Result<Slot, Duration> {
        let address = format!("{:?}", peer.source());
        self.take_slot(SlotKind::AnonymousSocket, &address, MAX_ANONYMOUS_SOCKETS).ok_or(MAX_STREAMS_RETRY)
    }

    /// Counts an open stream until the slot is dropped.
    ///
    /// # Errors
    /// The time to wait, if too many are open.
    pub(crate) fn open_stream(&self, token: &str) -> Result<Slot, Duration> {
        self.take_slot(SlotKind::Stream, token, MAX_STREAMS).ok_or(MAX_STREAMS_RETRY)
    }

    /// Counts a command of this user in an app until the slot is dropped; `None` if they run too many.
    pub(crate) fn begin_command(&self, user: &str) -> Option<Slot> {
        self.take_slot(SlotKind::Command, user, MAX_COMMANDS)
    }

    /// Counts a request in progress until the slot is dropped.
    ///
    /// # Errors
    /// The time to wait, if too many are in progress.
    pub(crate) fn begin_request(&self, token: &str) -> Result<Slot, Duration> {
        self.take_slot(SlotKind::Request, token, MAX_REQUESTS).ok_or(MAX_REQUESTS_RETRY)
    }

    fn take_slot(&self, what: SlotKind, token: &str, maximum: usize) -> Option<Slot> {
        let mut counters = self.lock();
        let key = (what, token.to_owned());
        let open = counters.open.entry(key.clone()).or_default();
        if *open >= maximum {
            return None;
        }
        *open += 1;
        Some(Slot { limits: self.clone(), key })
    }

    /// Returns when a part of a body that starts now has taken too long.
    pub(crate) async fn body_timeout(self, limit: Duration) {
        self.clock.sleep(limit).await;
    }

    fn lock(&self) -> MutexGuard<'_, Counters> {
        self.counters.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// One connection, stream or request, counted until this is dropped.
pub(crate) struct Slot {
    limits: Limits,
    key: (SlotKind, String),
}

impl Drop for Slot {
    fn drop(&mut self) {
        let mut counters = self.limits.lock();
        if let Some(open) = counters.open.get_mut(&self.key) {
            *open -= 1;
            if *open == 0 {
                counters.open.remove(&self.key);
            }
        }
    }
}

/// A response with `Retry-After`, which Kubernetes clients respect.
pub(crate) fn too_many_requests(cause: Text, wait: Duration) -> Response {
    ([(RETRY_AFTER, whole_seconds(wait))], rate_limited(cause, wait)).into_response()
}

pub(crate) fn rate_limited(cause: Text, wait: Duration) -> ApiError {
    let seconds = whole_seconds(wait);
    let message = text!(RateLimited, "{cause}; retry in {seconds} s");
    ApiError::new(StatusCode::TOO_MANY_REQUESTS, "TooManyRequests", message)
        .with_details(serde_json::json!({ "retryAfterSeconds": seconds }))
}

fn whole_seconds(wait: Duration) -> u64 {
    wait.as_secs_f64().ceil().max(1.0) as u64
}

/// The remaining requests of each address or token.
pub(crate) struct TokenBuckets<K> {
    left: HashMap<K, (f64, Duration)>,
}

impl<K> Default for TokenBuckets<K> {
    fn default() -> Self {
        Self { left: HashMap::new() }
    }
}

impl<K: Clone + Eq + Hash> TokenBuckets<K> {
    pub(crate) fn take(&mut self, key: &K, rate: Rate, now: Duration) -> Result<(), Duration> {
        if !self.left.contains_key(key) && self.left.len() >= MAX_BUCKETS {
            self.evict(rate, now);
        }
        let (left, at) = self.left.entry(key.clone()).or_insert((rate.burst, now));
        *left = available((*left, *at), rate, now);
        *at = now;
        if *left < 1.0 {
            return Err(Duration::from_secs_f64((1.0 - *left) / rate.per_second));
        }
        *left -= 1.0;
        Ok(())
    }

    /// Undoes one [`take`](Self::take).
    pub(crate) fn give_back(&mut self, key: &K) {
        if let Some((left, _)) = self.left.get_mut(key) {
            *left += 1.0;
        }
    }

    /// Removes full buckets, or the fullest one if there is none.
    fn evict(&mut self, rate: Rate, now: Duration) {
        self.left.retain(|_, bucket| available(*bucket, rate, now) < rate.burst);
        if self.left.len() < MAX_BUCKETS {
            return;
        }
        let fullest = self.left.iter().max_by(|(_, one), (_, other)| {
            available(**one, rate, now).total_cmp(&available(**other, rate, now))
        });
        if let Some(key) = fullest.map(|(key, _)| key.clone()) {
            self.left.remove(&key);
        }
    }
}

fn available((left, at): (f64, Duration), rate: Rate, now: Duration) -> f64 {
    let since = now.saturating_sub(at).as_secs_f64();
    (left + since * rate.per_second).min(rate.burst)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use hearth_engine::clock::ManualClock;

    use super::{
        Limits, MAX_BUCKETS, MAX_CONNECTIONS, MAX_REQUESTS, MAX_STREAMS, Peer, REQUEST_RATE, TokenBuckets,
    };

    fn limits() -> (ManualClock, Limits) {
        let clock = ManualClock::new("2030-01-01T00:00:00Z".parse().unwrap());
        (clock.clone(), Limits::new(Arc::new(clock)))
    }

    #[test]
    fn limits_wrong_tokens_per_address() {
        let (clock, limits) = limits();
        let (one, other) = (Peer::Network([192, 0, 2, 1].into()), Peer::Network([192, 0, 2, 2].into()));
        assert_eq!((0..30).filter(|_| limits.count_failure(one).is_ok()).count(), 30);
        let wait = limits.count_failure(one).unwrap_err();
        assert_eq!(wait, Duration::from_secs(2));
        assert!(limits.count_failure(other).is_ok(), "other addresses are not affected");
        clock.advance(wait);
        assert!(limits.count_failure(one).is_ok());
        assert!(limits.count_failure(one).is_err());
        clock.advance(Duration::from_secs(3600));
        assert_eq!((0..60).filter(|_| limits.count_failure(one).is_ok()).count(), 30);
    }

    #[test]
    fn limits_concurrent_requests_per_token() {
        let (_, limits) = limits();
        let mut held: Vec<_> = (0..MAX_REQUESTS).map(|_| limits.begin_request("a").unwrap()).collect();
        assert!(limits.begin_request("a").is_err());
        assert!(
            limits.begin_request("b").is_ok() && limits.open_stream("a").is_ok(),
            "other tokens and streams are not affected"
        );
        held.pop();
        assert!(limits.begin_request("a").is_ok());
        drop(held);
        assert!(limits.lock().open.is_empty());
    }

    #[test]
    fn one_device_gets_only_its_share_of_connections() {
        let (_, limits) = limits();
        let peer = |ip: &str| Peer::Network(ip.parse().unwrap());
        for (device, other) in [("192.0.2.1", "192.0.2.2"), ("2001:db8::1", "2001:db8:0:1::1")] {
            let mut held: Vec<_> = std::iter::from_fn(|| limits.open_connection(peer(device))).collect();
            assert_eq!(held.len(), MAX_CONNECTIONS);
            assert!(limits.open_connection(peer(other)).is_some());
            held.pop();
            assert!(limits.open_connection(peer(device)).is_some(), "a closed connection does not count");
        }
        let held: Vec<_> =
            (0..2 * MAX_CONNECTIONS).map(|_| limits.open_connection(peer("127.0.0.1"))).collect();
        assert!(held.iter().all(Option::is_some), "programs on this machine share an address");
    }

    #[test]
    fn internet_leaves_requests_and_connections_to_the_lan() {
        let (_, limits) = limits();
        let fill = |address: &str, is_from_internet| -> Vec<_> {
            let peer = Peer::Network(address.parse().unwrap());
            std::iter::from_fn(|| limits.begin_anonymous_request(peer, is_from_internet, false).ok())
                .collect()
        };
        let addresses = [
            "2001:db8::1",
            "2001:db8::2",
            "2001:db8:0:1::1",
            "2001:db8:0:2::1",
            "192.0.2.1",
            "192.0.2.2",
            "192.0.2.3",
        ];
        let held = addresses.map(|address| fill(address, true));
        assert_eq!(held.each_ref().map(Vec::len), [128, 0, 128, 0, 128, 128, 0]);
        assert_eq!(fill("192.0.2.1", false).len(), 128);
        drop(held);
        assert!(limits.lock().open.is_empty(), "refused requests are not counted");
        let connections: Vec<_> = std::iter::from_fn(|| limits.open_internet_connection()).collect();
        assert_eq!(connections.len(), 768);
    }

    #[test]
    fn counts_ipv6_network_as_one_address() {
        let (_, limits) = limits();
        for host in 0..30u16 {
            let peer = Peer::Network(std::net::Ipv6Addr::new(0x2001, 0xdb8, 0, 1, 0, 0, 0, host).into());
            assert!(limits.count_failure(peer).is_ok());
        }
        assert!(limits.count_failure(Peer::Network("2001:db8:0:1::ffff".parse().unwrap())).is_err());
        assert!(limits.count_failure(Peer::Network("2001:db8:0:2::1".parse().unwrap())).is_ok());
        let mapped = Peer::Network("::ffff:192.0.2.1".parse().unwrap());
        assert_eq!(mapped.source(), Peer::Network([192, 0, 2, 1].into()));
    }

    #[test]
    fn limits_requests_and_streams_per_token() {
        let (clock, limits) = limits();
        assert_eq!((0..400).filter(|_| limits.count_request("a").is_ok()).count(), 300);
        assert!(limits.count_request("b").is_ok());
        clock.advance(Duration::from_secs(1));
        assert_eq!((0..400).filter(|_| limits.count_request("a").is_ok()).count(), 50);
        assert_eq!((0..400).filter(|_| limits.count_upload("a").is_ok()).count(), 300);
        clock.advance(Duration::from_millis(500));
        assert_eq!((0..400).filter(|_| limits.count_upload("a").is_ok()).count(), 250);
        let open: Vec<_> = (0..MAX_STREAMS).map(|_| limits.open_stream("a").ok().unwrap()).collect();
        assert!(limits.open_stream("a").is_err() && limits.open_stream("b").is_ok());
        drop(open);
        assert!(limits.open_stream("a").is_ok());
        assert!(limits.lock().open.len() <= 1, "closed streams are forgotten");
    }

    #[test]
    fn bounds_number_of_buckets() {
        let mut buckets = TokenBuckets::default();
        let now = Duration::from_secs(1);
        for _ in 0..REQUEST_RATE.burst as u32 {
            buckets.take(&u32::MAX, REQUEST_RATE, now).unwrap();
        }
        for key in 0..(MAX_BUCKETS as u32 * 2) {
            buckets.take(&key, REQUEST_RATE, now).unwrap();
        }
        assert!(buckets.left.len() <= MAX_BUCKETS);
        assert!(buckets.take(&u32::MAX, REQUEST_RATE, now).is_err(), "the most active one is kept");
    }
}
