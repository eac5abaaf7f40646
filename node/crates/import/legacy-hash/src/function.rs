//! The hash functions with their costs, and the calls into the libraries that compute them.

use ::pbkdf2::pbkdf2_hmac;
use argon2::Argon2;

use crate::digest::{self, Algorithm};
use crate::limits::SHA_CRYPT_PASSWORD_BYTES_MAX;
use crate::md5_crypt::md5_crypt;
use crate::sasl;

/// A function from a password and a salt to a digest. The parser has bounded its costs.
#[derive(Clone)]
pub(crate) enum Function {
    Digest(digest::Scheme),
    Des,
    Md5Crypt { prefix: &'static str },
    Sha256Crypt(sha_crypt::Params),
    Sha512Crypt(sha_crypt::Params),
    Bcrypt { cost: u32 },
    Pbkdf2 { algorithm: Algorithm, rounds: u32 },
    CramMd5,
    Scram { algorithm: Algorithm, rounds: u32 },
    Scrypt(yescrypt::Params),
    Yescrypt(yescrypt::Params),
    Argon2(argon2::Algorithm, argon2::Version, argon2::Params),
}

impl Function {
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Digest(scheme) => scheme.name,
            Self::Des => "des-crypt",
            Self::Md5Crypt { .. } => "md5-crypt",
            Self::Sha256Crypt(_) => "sha256-crypt",
            Self::Sha512Crypt(_) => "sha512-crypt",
            Self::Bcrypt { .. } => "bcrypt",
            Self::Pbkdf2 { .. } => "pbkdf2",
            Self::CramMd5 => "cram-md5",
            Self::Scram { .. } => "scram",
            Self::Scrypt(_) => "scrypt",
            Self::Yescrypt(_) => "yescrypt",
            Self::Argon2(..) => "argon2",
        }
    }

    /// Computes the digest, which has `length` bytes. `None` means that the password cannot be the right one.
    pub(crate) fn compute(&self, password: &[u8], salt: &[u8], length: usize) -> Option<Vec<u8>> {
        let mut digest = vec![0; length];
        match self {
            Self::Digest(scheme) => digest = scheme.algorithm.digest(&[password, salt].concat()),
            Self::Des => digest = des_crypt(password, salt)?,
            Self::Md5Crypt { prefix } => digest = md5_crypt(prefix, password, salt).into(),
            Self::Sha256Crypt(_) | Self::Sha512Crypt(_) if password.len() > SHA_CRYPT_PASSWORD_BYTES_MAX => {
                return None;
            }
            Self::Sha256Crypt(params) => digest = sha_crypt::sha256_crypt(password, salt, *params).into(),
            Self::Sha512Crypt(params) => digest = sha_crypt::sha512_crypt(password, salt, *params).into(),
            Self::Bcrypt { cost } => digest = bcrypt(*cost, password, salt)?,
            Self::Pbkdf2 { algorithm, rounds } => pbkdf2(*algorithm)(password, salt, *rounds, &mut digest),
            Self::CramMd5 => digest = sasl::cram_md5(password),
            Self::Scram { algorithm, rounds } => {
                pbkdf2(*algorithm)(password, salt, *rounds, &mut digest);
                digest = sasl::scram_stored_key(*algorithm, &digest)?;
            }
            Self::Scrypt(params) | Self::Yescrypt(params) => {
                yescrypt::yescrypt(password, salt, params, &mut digest).ok()?
            }
            Self::Argon2(algorithm, version, params) => {
                let argon2 = Argon2::new(*algorithm, *version, params.clone());
                argon2.hash_password_into(password, salt, &mut digest).ok()?;
            }
        }
        Some(digest)
    }
}

/// Returns the whole hash as text. Only seven bits each of the first eight bytes of the password count.
#[expect(deprecated, reason = "the library's own `verify` does not compare in constant time")]
fn des_crypt(password: &[u8], salt: &[u8]) -> Option<Vec<u8>> {
    let hash = crypt3_rs::crypt::unix::hash_with(str::from_utf8(salt).ok()?, password).ok()?;
    Some(hash.as_str().into())
}

/// The key is the password with a final NUL, cut at 72 bytes. The library panics on a longer one.
fn bcrypt(cost: u32, password: &[u8], salt: &[u8]) -> Option<Vec<u8>> {
    let key: Vec<u8> = password.iter().copied().chain([0]).take(72).collect();
    Some(bcrypt::bcrypt(cost, salt.try_into().ok()?, &key)[..23].to_vec())
}

fn pbkdf2(algorithm: Algorithm) -> fn(&[u8], &[u8], u32, &mut [u8]) {
    match algorithm {
        Algorithm::Md5 => pbkdf2_hmac::<md5::Md5>,
        Algorithm::Sha1 => pbkdf2_hmac::<sha1::Sha1>,
        Algorithm::Sha256 => pbkdf2_hmac::<sha2::Sha256>,
        Algorithm::Sha512 => pbkdf2_hmac::<sha2::Sha512>,
    }
}
