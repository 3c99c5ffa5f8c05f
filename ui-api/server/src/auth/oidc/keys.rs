//! The keys that sign ID tokens, and their rotation.
//!
//! They are RSA keys, because RS256 is the one algorithm that every app supports. A new key is published a day before it
//! signs, and its predecessor for a day after that, so apps that cache the list always have the right one. Requests cause
//! the rotation, and a home without this sign-in has no key.

use anyhow::{Context, anyhow};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jsonwebtoken::crypto::{CryptoProvider, JwtSigner, KeyUtils};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::jwk::{Jwk, JwkSet, PublicKeyUse};
use jsonwebtoken::{Algorithm, EncodingKey, Header, signature};
use ring::rsa::{KeyPair, PublicKeyComponents};
use rsa::pkcs1::EncodeRsaPrivateKey;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::state_file::StateFile;
use crate::credentials::hash_token;

const BITS: usize = 2048;
const DAY: i64 = 24 * 60 * 60;
const ROTATION_SECONDS: i64 = 90 * DAY;

/// The oldest comes first.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Keys {
    keys: Vec<SigningKey>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct SigningKey {
    id: String,
    /// In seconds since 1970.
    created_at: i64,
    /// PKCS #1 in Base64.
    private_key: String,
}

/// Adds and removes the keys that are due. If that fails, the existing ones keep working.
pub(super) fn ensure_current(file: &mut StateFile<Keys>, now: i64) -> anyhow::Result<&Keys> {
    // An error only says that it is installed already.
    let _ = RING.install_default();
    let mut keys = file.load()?.keys.clone();
    let had_keys = !keys.is_empty();
    // A key from the future was made while the clock was wrong, and would never be replaced.
    let age = keys.last().map(|newest| (now - newest.created_at).abs());
    let saved = match age {
        None | Some(ROTATION_SECONDS..) => SigningKey::generate(now).and_then(|new| {
            let keys = keys.pop().into_iter().chain([new]).collect();
            file.save(Keys { keys })
        }),
        Some(age) if age >= 2 * DAY && keys.len() > 1 => file.save(Keys { keys: Vec::from_iter(keys.pop()) }),
        Some(_) => Ok(()),
    };
    match saved {
        Err(error) if had_keys => {
            tracing::warn!(error = format!("{error:#}"), "cannot rotate the keys for ID tokens")
        }
        saved => saved?,
    }
    file.load()
}

impl Keys {
    pub(super) fn sign(&self, claims: &Value, now: i64) -> anyhow::Result<String> {
        let published = self.keys.iter().rfind(|key| now - key.created_at >= DAY);
        let key = published.or(self.keys.first()).context("there is no key for ID tokens")?;
        let header = Header { kid: Some(key.id.clone()), ..Header::new(Algorithm::RS256) };
        jsonwebtoken::encode(&header, claims, &key.decode()?).context("signing an ID token")
    }

    pub(super) fn public_keys(&self) -> anyhow::Result<JwkSet> {
        let public = |key: &SigningKey| {
            let mut public = Jwk::from_encoding_key(&key.decode()?, Algorithm::RS256)?;
            public.common.key_id = Some(key.id.clone());
            public.common.public_key_use = Some(PublicKeyUse::Signature);
            Ok(public)
        };
        Ok(JwkSet { keys: self.keys.iter().map(public).collect::<anyhow::Result<_>>()? })
    }
}

impl SigningKey {
    fn generate(now: i64) -> anyhow::Result<Self> {
        let failed = |error: &dyn std::fmt::Display| anyhow!("generating a key for ID tokens: {error}");
        let key = rsa::PrivateKey::new(&mut getrandom::SysRng, BITS).map_err(|error| failed(&error))?;
        let encoded = key.to_pkcs1_der().map_err(|error| failed(&error))?;
        // A key that `ring` rejects must not be saved.
        KeyPair::from_der(encoded.as_bytes()).map_err(|error| failed(&error))?;
        let private_key = STANDARD.encode(encoded.as_bytes());
        Ok(Self { id: hash_token(&private_key)[..16].to_owned(), created_at: now, private_key })
    }

    fn decode(&self) -> anyhow::Result<EncodingKey> {
        Ok(EncodingKey::from_rsa_der(
            &STANDARD.decode(&self.private_key).context("reading a key for ID tokens")?,
        ))
    }
}

/// Lets `jsonwebtoken` sign with `ring`, which TLS needs anyway. Hearth verifies no JWT.
static RING: CryptoProvider = CryptoProvider {
    signer_factory: |_, key| Ok(Box::new(Rs256(parse_key(key.as_bytes())?))),
    verifier_factory: |_, _| Err(ErrorKind::InvalidAlgorithm.into()),
    key_utils: KeyUtils {
        rsa_pub_components_from_private_key: |key| {
            let PublicKeyComponents { n, e } = PublicKeyComponents::<Vec<u8>>::from(parse_key(key)?.public());
            Ok((n, e))
        },
        ..KeyUtils::new_unimplemented()
    },
};

fn parse_key(der: &[u8]) -> jsonwebtoken::errors::Result<KeyPair> {
    KeyPair::from_der(der).map_err(|_| ErrorKind::InvalidKeyFormat.into())
}

struct Rs256(KeyPair);

impl signature::Signer<Vec<u8>> for Rs256 {
    fn try_sign(&self, message: &[u8]) -> Result<Vec<u8>, signature::Error> {
        let (mut signed, random) = (vec![0; self.0.public().modulus_len()], ring::rand::SystemRandom::new());
        let result = self.0.sign(&ring::signature::RSA_PKCS1_SHA256, &random, message, &mut signed);
        result.map(|()| signed).map_err(|_| signature::Error::new())
    }
}

impl JwtSigner for Rs256 {
    fn algorithm(&self) -> Algorithm {
        Algorithm::RS256
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{DAY, StateFile, ensure_current};

    #[test]
    fn key_is_published_before_and_after_it_signs() {
        let folder = tempfile::tempdir().unwrap();
        // Each call reads the file again, as after a restart.
        let on_day = |day: i64| {
            let mut file = StateFile::new(folder.path().join("keys.json"));
            let keys = ensure_current(&mut file, day * DAY).unwrap();
            let signer = jsonwebtoken::decode_header(keys.sign(&json!({}), day * DAY).unwrap()).unwrap().kid;
            (
                signer,
                Vec::from_iter(keys.public_keys().unwrap().keys.into_iter().map(|key| key.common.key_id)),
            )
        };
        let (old, _) = on_day(0);
        assert_eq!(on_day(89), (old.clone(), vec![old.clone()]));
        let (signer, both) = on_day(90);
        assert_eq!((&signer, &both[0], both.len()), (&old, &old, 2));
        let new = both[1].clone();
        assert_eq!(on_day(91), (new.clone(), both));
        assert_eq!(on_day(92), (new.clone(), vec![new]));
    }

    #[test]
    fn damaged_file_is_reported_and_kept() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, "{").unwrap();
        let error = ensure_current(&mut StateFile::new(file.path().to_owned()), 0).err().unwrap();
        assert!(error.to_string().contains("is damaged; delete it"), "{error}");
        assert_eq!(std::fs::read_to_string(&file).unwrap(), "{");
    }
}
