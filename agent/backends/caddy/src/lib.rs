//! The reverse proxy: Caddy, through its admin API on a UNIX socket. Only this crate knows Caddy's JSON.
//!
//! - [`render`]: converts routes to Caddy's JSON. Pure.
//! - [`parse`]: converts Caddy's JSON to routes, but recognizes only what [`render`] would write. Pure.
//! - `listeners`: both conversions for HTTPS and the ports of routes. Pure.
//! - `access`: both conversions for routes behind the sign-in, and what no app may receive. Pure.
//! - `home`: both conversions for the refusal of visitors who are not at home. Pure.
//! - `trusted`: both conversions for the headers of a trusted proxy. Pure.
//! - `forwarded`: both conversions for the headers of other proxies, which only take trust away. Pure.
//! - `relay_link`: both conversions for visitors who come through a relay. Pure.
//! - `balanced`, `joined_calls`: both conversions for requests to apps on joined machines, and from them. Pure.
//! - `device`: both conversions for requests to other devices. Pure.
//! - `gates`: both conversions for requests that wait during maintenance, and the flag files that make them wait.
//! - `options`: time limits, and headers with `_`. Pure.
//! - [`proxy`]: the API calls.
//!
//! # Behaviour of Caddy 2.11.7
//!
//! - Each change reloads the whole configuration. That takes time linear in the number of routes and may close
//!   connections. Therefore all routes are written at once, and only if something differs.
//! - A reload loses new connections in two ways. The kernel resets those that are queued on the old `SO_REUSEPORT` socket,
//!   and Go's HTTP server closes accepted ones whose request arrives after its shutdown has begun. Inherited sockets
//!   (`fd/N`) and `net.ipv4.tcp_migrate_req` prevent only the first, rarer case, and `shutdown_delay` prevents neither.
//! - After a rejected configuration the old one stays active.
//! - One port that is in use fails the whole configuration.
//! - A server with TLS still speaks plain HTTP on the `http_port`, so one list of routes serves both.
//! - An `Etag` contains a path and a version. `If-Match` is checked for the path in the tag, not for the one that is
//!   written. So one read of the whole configuration protects a write of only the routes.
//! - With `enforce_origin`, requests without a known `Origin` are rejected, even on a UNIX socket. Without a
//!   configuration, requests with an `Origin` are rejected.
//! - Request headers with `_` are dropped unless they are listed, and listing one drops the same name with `-`.
//! - The matcher `client_ip` reads the variable of that name, which a route can replace.
//! - Within one handler, headers are deleted after they are set.
//! - Placeholders such as `{env.HOME}` are replaced, even in response bodies. `\{` is a literal brace.
#![forbid(unsafe_code)]

pub mod render;
mod wildcard;
mod actions;
mod json;
pub mod parse;
mod listeners;
mod gates;
mod joined_calls;
mod relay_link;
mod home;
mod forwarded;
mod trusted;
mod visitor;
mod options;
pub mod proxy;

pub use proxy::{Caddy, Certificates};
