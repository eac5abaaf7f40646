//! The schemes of LDAP that hash the password and an optional salt once, such as `{SHA}` and `{SSHA256}`.

use md5::Md5;
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};

use crate::function::Function;
use crate::{InvalidHash, Parts, encoding};

#[derive(Clone, Copy)]
pub(crate) enum Algorithm {
    Md5,
    Sha1,
    Sha256,
    Sha512,
}

impl Algorithm {
    /// The length of a digest in bytes.
    pub(crate) fn length(self) -> usize {
        match self {
            Self::Md5 => 16,
            Self::Sha1 => 20,
            Self::Sha256 => 32,
            Self::Sha512 => 64,
        }
    }

    pub(crate) fn digest(self, input: &[u8]) -> Vec<u8> {
        match self {
            Self::Md5 => Md5::digest(input).to_vec(),
            Self::Sha1 => Sha1::digest(input).to_vec(),
            Self::Sha256 => Sha256::digest(input).to_vec(),
            Self::Sha512 => Sha512::digest(input).to_vec(),
        }
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Scheme {
    pub(crate) name: &'static str,
    pub(crate) algorithm: Algorithm,
    is_salted: bool,
}

impl Scheme {
    /// `label` must be in upper case.
    pub(crate) fn by_label(label: &str) -> Option<Self> {
        let (name, algorithm, is_salted) = match label {
            "MD5" | "PLAIN-MD5" | "LDAP-MD5" => ("md5", Algorithm::Md5, false),
            "SMD5" => ("salted-md5", Algorithm::Md5, true),
            "SHA" | "SHA1" => ("sha1", Algorithm::Sha1, false),
            "SSHA" => ("salted-sha1", Algorithm::Sha1, true),
            "SHA256" => ("sha256", Algorithm::Sha256, false),
            "SSHA256" => ("salted-sha256", Algorithm::Sha256, true),
            "SHA512" => ("sha512", Algorithm::Sha512, false),
            "SSHA512" => ("salted-sha512", Algorithm::Sha512, true),
            _ => return None,
        };
        Some(Self {
            name,
            algorithm,
            is_salted,
        })
    }

    /// Parses a value whose label names no encoding. Without a salt, the length tells hex from base64.
    pub(crate) fn parse(self, value: &str) -> Result<Parts, InvalidHash> {
        let is_hex = !self.is_salted && value.len() == 2 * self.algorithm.length();
        self.split(&if is_hex {
            encoding::hex(value)
        } else {
            encoding::base64(value)
        }?)
    }

    /// Splits a decoded value into the digest and the salt that follows it.
    pub(crate) fn split(self, bytes: &[u8]) -> Result<Parts, InvalidHash> {
        let length = self.algorithm.length();
        match bytes.split_at_checked(length) {
            Some((digest, salt)) if salt.is_empty() != self.is_salted => {
                Parts::new(Function::Digest(self), salt, digest.to_vec(), length)
            }
            _ => Err(InvalidHash::Malformed),
        }
    }
}
