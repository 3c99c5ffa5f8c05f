//! [`Token`]: all that a machine needs to join, as one word.
//!
//! It has only letters and digits, so a double click selects it and a shell leaves it alone. Line breaks and case do
//! not matter, and a checksum finds what is cut off.

use std::fmt;
use std::net::{Ipv4Addr, SocketAddr};
use std::str::FromStr;

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

const PREFIX: &str = "hearth1";
const CHECKSUM_BYTES: usize = 4;

#[derive(Clone, PartialEq)]
pub struct Token {
    /// The name of the Machine.
    pub name: String,
    /// Those of the server's proxy, the best one first.
    pub addresses: Vec<SocketAddr>,
    /// The [fingerprint](crate::Identity::fingerprint) of the server.
    pub server: String,
    pub secret: [u8; 16],
    /// Set for a machine outside the home.
    pub tunnel: Option<TunnelAccess>,
}

/// The settings of a device in the WireGuard network of remote access.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct TunnelAccess {
    pub key: String,
    pub address: Ipv4Addr,
    pub server_key: String,
    pub server_address: Ipv4Addr,
    /// As `HOST:PORT`.
    pub endpoint: String,
}

impl fmt::Display for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let server = HEXLOWER.decode(self.server.as_bytes()).map_err(|_| fmt::Error)?;
        let rest =
            serde_json::to_vec(&(&self.name, &self.addresses, &self.tunnel)).map_err(|_| fmt::Error)?;
        let content = [&self.secret[..], &server, &rest].concat();
        let bytes = [&digest(&SHA256, &content).as_ref()[..CHECKSUM_BYTES], &content].concat();
        write!(f, "{PREFIX}{}", BASE32_NOPAD.encode(&bytes).to_ascii_lowercase())
    }
}

impl FromStr for Token {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let word = String::from_iter(text.chars().filter(char::is_ascii_alphanumeric)).to_ascii_lowercase();
        let (_, encoded) = word
            .split_once(PREFIX)
            .ok_or("this is no token for joining; `hearth machine add NAME` on the server shows one")?;
        decode(encoded).ok_or("the token is incomplete or mistyped; copy all of it again")
    }
}

fn decode(encoded: &str) -> Option<Token> {
    let bytes = BASE32_NOPAD.decode(encoded.to_ascii_uppercase().as_bytes()).ok()?;
    let (checksum, content) = bytes.split_at_checked(CHECKSUM_BYTES)?;
    digest(&SHA256, content).as_ref().starts_with(checksum).then_some(())?;
    let (secret, content) = content.split_first_chunk()?;
    let (server, rest) = content.split_at_checked(SHA256.output_len())?;
    let (name, addresses, tunnel) = serde_json::from_slice(rest).ok()?;
    Some(Token { name, addresses, server: HEXLOWER.encode(server), secret: *secret, tunnel })
}
