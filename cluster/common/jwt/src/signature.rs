//! Verifies the signatures of RFC 7518 with `ring`, which TLS already links.

use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::signature::{Error, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use ring::hmac;
use ring::signature::{self, RsaPublicKeyComponents, UnparsedPublicKey, VerificationAlgorithm};

/// Whether `signature` is the signature of `message` by this key. A key of another algorithm family verifies nothing.
#[must_use]
pub fn is_valid(algorithm: Algorithm, key: &DecodingKey, message: &[u8], signature: &[u8]) -> bool {
    if key.family() != algorithm.family() {
        return false;
    }
    match key.kind() {
        DecodingKeyKind::RsaModulusExponent { n, e } => {
            let parameters = match algorithm {
                Algorithm::RS256 => &signature::RSA_PKCS1_2048_8192_SHA256,
                Algorithm::RS384 => &signature::RSA_PKCS1_2048_8192_SHA384,
                Algorithm::RS512 => &signature::RSA_PKCS1_2048_8192_SHA512,
                Algorithm::PS256 => &signature::RSA_PSS_2048_8192_SHA256,
                Algorithm::PS384 => &signature::RSA_PSS_2048_8192_SHA384,
                Algorithm::PS512 => &signature::RSA_PSS_2048_8192_SHA512,
                _ => return false,
            };
            RsaPublicKeyComponents { n, e }.verify(parameters, message, signature).is_ok()
        }
        DecodingKeyKind::SecretOrDer(bytes) => {
            let by_secret = |hash| hmac::verify(&hmac::Key::new(hash, bytes), message, signature).is_ok();
            let by_point = |curve: &'static dyn VerificationAlgorithm| {
                UnparsedPublicKey::new(curve, bytes).verify(message, signature).is_ok()
            };
            match algorithm {
                Algorithm::HS256 => by_secret(hmac::HMAC_SHA256),
                Algorithm::HS384 => by_secret(hmac::HMAC_SHA384),
                Algorithm::HS512 => by_secret(hmac::HMAC_SHA512),
                Algorithm::ES256 => by_point(&signature::ECDSA_P256_SHA256_FIXED),
                Algorithm::ES384 => by_point(&signature::ECDSA_P384_SHA384_FIXED),
                Algorithm::EdDSA => by_point(&signature::ED25519),
                _ => false,
            }
        }
    }
}

/// Makes `jsonwebtoken` verify signatures with [`is_valid`]. This avoids a second implementation of each algorithm.
pub static RING: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(jsonwebtoken::errors::new_error(ErrorKind::UnsupportedAlgorithm)),
    verifier_factory: |algorithm, key| Ok(Box::new(RingVerifier { algorithm: *algorithm, key: key.clone() })),
    key_utils: KeyUtils::new_unimplemented(),
};

struct RingVerifier {
    algorithm: Algorithm,
    key: DecodingKey,
}

impl JwtVerifier for RingVerifier {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}

impl Verifier<Vec<u8>> for RingVerifier {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> Result<(), Error> {
        is_valid(self.algorithm, &self.key, message, signature).then_some(()).ok_or_else(Error::new)
    }
}
