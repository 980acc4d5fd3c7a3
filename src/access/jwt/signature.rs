//! Checks the signatures of tokens with `ring`, on behalf of the crate `jsonwebtoken`.

use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::{ErrorKind, Result, new_error};
use jsonwebtoken::signature::{self, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use ring::hmac;
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, ED25519, RSA_PKCS1_2048_8192_SHA256,
    RSA_PKCS1_2048_8192_SHA384, RSA_PKCS1_2048_8192_SHA512, RSA_PSS_2048_8192_SHA256,
    RSA_PSS_2048_8192_SHA384, RSA_PSS_2048_8192_SHA512, RsaParameters, RsaPublicKeyComponents,
    UnparsedPublicKey, VerificationAlgorithm,
};

/// A node only checks tokens, so this signs nothing.
static PROVIDER: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(new_error(ErrorKind::UnsupportedAlgorithm)),
    verifier_factory: |algorithm, key| Ok(Box::new(SignatureCheck::new(*algorithm, key)?)),
    key_utils: KeyUtils::new_unimplemented(),
};

/// Makes `jsonwebtoken` use `ring`, unless the program that this node runs in has chosen another library.
pub(super) fn install() {
    if CryptoProvider::try_get_default().is_none() {
        let _ = PROVIDER.install_default(); // Another thread may have been faster.
    }
}

struct SignatureCheck {
    algorithm: Algorithm,
    method: SignatureMethod,
    key: DecodingKey,
}

enum SignatureMethod {
    Hmac(hmac::Algorithm),
    Rsa(&'static RsaParameters),
    Curve(&'static dyn VerificationAlgorithm),
}

impl SignatureCheck {
    fn new(algorithm: Algorithm, key: &DecodingKey) -> Result<SignatureCheck> {
        // Otherwise a public key could be used as the secret of an HMAC, which everybody can compute.
        if key.family() != algorithm.family() {
            return Err(new_error(ErrorKind::InvalidAlgorithm));
        }
        let method = match algorithm {
            Algorithm::HS256 => SignatureMethod::Hmac(hmac::HMAC_SHA256),
            Algorithm::HS384 => SignatureMethod::Hmac(hmac::HMAC_SHA384),
            Algorithm::HS512 => SignatureMethod::Hmac(hmac::HMAC_SHA512),
            Algorithm::RS256 => SignatureMethod::Rsa(&RSA_PKCS1_2048_8192_SHA256),
            Algorithm::RS384 => SignatureMethod::Rsa(&RSA_PKCS1_2048_8192_SHA384),
            Algorithm::RS512 => SignatureMethod::Rsa(&RSA_PKCS1_2048_8192_SHA512),
            Algorithm::PS256 => SignatureMethod::Rsa(&RSA_PSS_2048_8192_SHA256),
            Algorithm::PS384 => SignatureMethod::Rsa(&RSA_PSS_2048_8192_SHA384),
            Algorithm::PS512 => SignatureMethod::Rsa(&RSA_PSS_2048_8192_SHA512),
            Algorithm::ES256 => SignatureMethod::Curve(&ECDSA_P256_SHA256_FIXED),
            Algorithm::ES384 => SignatureMethod::Curve(&ECDSA_P384_SHA384_FIXED),
            Algorithm::EdDSA => SignatureMethod::Curve(&ED25519),
            _ => return Err(new_error(ErrorKind::UnsupportedAlgorithm)),
        };
        Ok(SignatureCheck { algorithm, method, key: key.clone() })
    }

    fn is_valid_signature(&self, message: &[u8], signature: &[u8]) -> bool {
        let checked = match (&self.method, self.key.kind()) {
            (SignatureMethod::Hmac(algorithm), DecodingKeyKind::SecretOrDer(secret)) => {
                hmac::verify(&hmac::Key::new(*algorithm, secret), message, signature)
            }
            (SignatureMethod::Rsa(parameters), DecodingKeyKind::RsaModulusExponent { n, e }) => {
                RsaPublicKeyComponents { n, e }.verify(parameters, message, signature)
            }
            (SignatureMethod::Curve(algorithm), DecodingKeyKind::SecretOrDer(key)) => {
                UnparsedPublicKey::new(*algorithm, key).verify(message, signature)
            }
            _ => return false,
        };
        checked.is_ok()
    }
}

impl Verifier<Vec<u8>> for SignatureCheck {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> std::result::Result<(), signature::Error> {
        self.is_valid_signature(message, signature).then_some(()).ok_or_else(signature::Error::new)
    }
}

impl JwtVerifier for SignatureCheck {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}
