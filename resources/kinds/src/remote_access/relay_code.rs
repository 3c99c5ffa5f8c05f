//! Formats and parses a [`RelayCode`], the join code with the keys that a relay (a VPS) needs to connect to a server.
//!
//! The code is `hearthrelay1` followed by 68 bytes in hexadecimal: the relay's private key, the server's public key,
//! and the big-endian 32-bit FNV-1a hash of those 64 bytes. The `1` is the format version. Line breaks and case are
//! ignored. The dashboard writes the same format, even on pages where the browser offers no SHA-256.

use std::fmt;
use std::str::FromStr;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use data_encoding::HEXLOWER;

const PREFIX: &str = "hearthrelay";
const VERSION: char = '1';
/// The prefix of a machine's join token, which users may enter by mistake.
const MACHINE_PREFIX: &str = "hearth1";

type Key = [u8; 32];

/// The keys of the connection between a relay and its server. The type doesn't implement `Debug`, because one key is
/// private.
#[derive(Clone, PartialEq, Eq)]
pub struct RelayCode {
    private_key: Key,
    home_key: Key,
}

/// Why a text is not a valid [`RelayCode`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RelayCodeError {
    /// The text is not a Hearth code at all.
    Foreign,
    /// The text is the token with which a machine joins a server.
    MachineToken,
    /// The code has another format version.
    OtherVersion,
    /// The code is incomplete, or its checksum is wrong.
    Damaged,
}

impl RelayCode {
    /// Takes the relay's private key and the server's public key in Base64. Returns `None` if either is not a WireGuard
    /// key.
    pub fn new(private_key: &str, home_key: &str) -> Option<Self> {
        let decode = |text: &str| Key::try_from(STANDARD.decode(text).ok()?).ok();
        Some(Self { private_key: decode(private_key)?, home_key: decode(home_key)? })
    }

    /// The relay's private key, in Base64.
    pub fn private_key(&self) -> String {
        STANDARD.encode(self.private_key)
    }

    /// The server's public key, in Base64.
    pub fn home_key(&self) -> String {
        STANDARD.encode(self.home_key)
    }

    /// Returns whether the text looks like a relay code, even if it is damaged.
    pub fn is_meant(text: &str) -> bool {
        normalize(text).contains(PREFIX)
    }

    fn to_hex(&self) -> String {
        let keys = [self.private_key, self.home_key].concat();
        let hash = |hash: u32, byte: &u8| (hash ^ u32::from(*byte)).wrapping_mul(0x0100_0193);
        let checksum = keys.iter().fold(0x811c_9dc5, hash).to_be_bytes();
        HEXLOWER.encode(&keys) + &HEXLOWER.encode(&checksum)
    }

    fn from_hex(hex: &str) -> Option<Self> {
        let bytes = HEXLOWER.decode(hex.as_bytes()).ok()?;
        let key_at = |start: usize| Key::try_from(bytes.get(start..start + size_of::<Key>())?).ok();
        let code = Self { private_key: key_at(0)?, home_key: key_at(size_of::<Key>())? };
        (code.to_hex() == hex).then_some(code)
    }
}

fn normalize(text: &str) -> String {
    String::from_iter(text.chars().filter(char::is_ascii_alphanumeric)).to_ascii_lowercase()
}

impl fmt::Display for RelayCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{PREFIX}{VERSION}{}", self.to_hex())
    }
}

impl FromStr for RelayCode {
    type Err = RelayCodeError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let word = normalize(text);
        let Some((_, rest)) = word.split_once(PREFIX) else {
            let is_token = word.contains(MACHINE_PREFIX);
            return Err(if is_token { RelayCodeError::MachineToken } else { RelayCodeError::Foreign });
        };
        match rest.strip_prefix(VERSION) {
            Some(hex) => Self::from_hex(hex).ok_or(RelayCodeError::Damaged),
            None if rest.starts_with(|first: char| first.is_ascii_digit()) => {
                Err(RelayCodeError::OtherVersion)
            }
            None => Err(RelayCodeError::Damaged),
        }
    }
}

impl fmt::Display for RelayCodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Foreign => "this is not a relay code; run `hearth remote relay ADDRESS` on your server to get one",
            Self::MachineToken => {
                "this token adds a machine to a server, but this machine is a relay; run `hearth remote relay ADDRESS` on your server to get a relay code"
            }
            Self::OtherVersion => "the code is from a newer version of Hearth; upgrade Hearth on this relay",
            Self::Damaged => "the code is incomplete or mistyped; copy all of it again",
        })
    }
}

impl std::error::Error for RelayCodeError {}

#[cfg(test)]
mod tests {
    use super::{RelayCode, RelayCodeError};

    const PRIVATE_KEY: &str = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    const HOME_KEY: &str = "ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=";
    const CODE: &str = "hearthrelay1000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\
        202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f6d3a0905";

    fn error_of(text: &str) -> Option<RelayCodeError> {
        text.parse::<RelayCode>().err()
    }

    #[test]
    fn writes_code_only_for_two_keys() {
        assert_eq!(RelayCode::new(PRIVATE_KEY, HOME_KEY).unwrap().to_string(), CODE);
        assert!(RelayCode::new(PRIVATE_KEY, "c2hvcnQ=").is_none());
    }

    #[test]
    fn reads_wrapped_code_and_whole_command() {
        let wrapped = format!("  {}\r\n {}\u{200b}-\n{}\n", &CODE[..7], &CODE[7..80], &CODE[80..]);
        for text in [wrapped, CODE.to_uppercase(), format!("sudo hearth agent join '{CODE}'")] {
            let code: RelayCode = text.parse().unwrap();
            assert_eq!([code.private_key(), code.home_key()], [PRIVATE_KEY, HOME_KEY]);
        }
    }

    #[test]
    fn rejects_cut_and_mistyped_codes() {
        for end in "hearthrelay".len()..CODE.len() {
            assert_eq!(error_of(&CODE[..end]), Some(RelayCodeError::Damaged), "{end}");
            assert!(RelayCode::is_meant(&CODE[..end]));
        }
        for text in [CODE.replace("0a0b", "0b0a"), CODE.replace("0a", "oa"), format!("{CODE}00")] {
            assert_eq!(error_of(&text), Some(RelayCodeError::Damaged), "{text}");
        }
    }

    #[test]
    fn tells_foreign_codes_apart() {
        assert_eq!(error_of(""), Some(RelayCodeError::Foreign));
        assert_eq!(error_of(HOME_KEY), Some(RelayCodeError::Foreign));
        assert_eq!(error_of("hearth1mfrggzdf"), Some(RelayCodeError::MachineToken));
        assert_eq!(error_of(&CODE.replace("relay1", "relay2")), Some(RelayCodeError::OtherVersion));
        assert!(!RelayCode::is_meant("hearth1mfrggzdf"));
    }
}
