//! The credentials that Dovecot stores for the SASL mechanisms CRAM-MD5 and SCRAM.

use ::pbkdf2::hmac::{Hmac, KeyInit, Mac};
use md5::block_api::compress;
use sha1::Sha1;
use sha2::Sha256;

use crate::digest::Algorithm;
use crate::encoding::{base64, count};
use crate::function::Function;
use crate::limits::PBKDF2_ROUNDS_MAX;
use crate::{InvalidHash, Parts, ensure_affordable};

/// The state of MD5 before any input (RFC 1321 3.3).
const MD5_INITIAL_STATE: [u32; 4] = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476];

/// Takes the decoded value of `{CRAM-MD5}`.
pub(crate) fn parse_cram_md5(states: Vec<u8>) -> Result<Parts, InvalidHash> {
    Parts::new(Function::CramMd5, Vec::new(), states, 2 * Algorithm::Md5.length())
}

/// The states of the outer and the inner MD5 of an HMAC, after each has hashed its padded key (RFC 2104 4).
pub(crate) fn cram_md5(password: &[u8]) -> Vec<u8> {
    let mut key = [0; 64];
    match key.get_mut(..password.len()) {
        Some(start) => start.copy_from_slice(password),
        None => key[..Algorithm::Md5.length()].copy_from_slice(&Algorithm::Md5.digest(password)),
    }
    let state_after = |pad: u8| {
        let mut state = MD5_INITIAL_STATE;
        compress(&mut state, &[key.map(|byte: u8| byte ^ pad)]);
        state.map(u32::to_le_bytes).concat()
    };
    [state_after(0x5c), state_after(0x36)].concat()
}

/// Parses `rounds,salt,StoredKey,ServerKey` of Dovecot, or the same with the separators of RFC 5803.
pub(crate) fn parse_scram(algorithm: Algorithm, text: &str) -> Result<Parts, InvalidHash> {
    let [rounds, salt, stored_key, _] = Vec::from_iter(text.split([',', ':', '$']))[..] else {
        return Err(InvalidHash::Malformed);
    };
    let rounds = count(rounds)?;
    ensure_affordable("the rounds of SCRAM", rounds, PBKDF2_ROUNDS_MAX)?;
    let function = Function::Scram { algorithm, rounds };
    Parts::new(function, base64(salt)?, base64(stored_key)?, algorithm.length())
}

/// Derives StoredKey from SaltedPassword (RFC 5802 3).
pub(crate) fn scram_stored_key(algorithm: Algorithm, salted_password: &[u8]) -> Option<Vec<u8>> {
    let client_key = match algorithm {
        Algorithm::Sha1 => client_key::<Hmac<Sha1>>(salted_password),
        Algorithm::Sha256 => client_key::<Hmac<Sha256>>(salted_password),
        Algorithm::Md5 | Algorithm::Sha512 => None,
    };
    Some(algorithm.digest(&client_key?))
}

fn client_key<M: KeyInit + Mac>(salted_password: &[u8]) -> Option<Vec<u8>> {
    let mac = <M as KeyInit>::new_from_slice(salted_password).ok()?;
    Some(
        Mac::finalize(Mac::chain_update(mac, b"Client Key"))
            .into_bytes()
            .to_vec(),
    )
}
