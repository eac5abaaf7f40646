//! Parses the schemes of crypt(3) that need little memory: DES, MD5-crypt, SHA-crypt and bcrypt.
//!
//! MD5-crypt and SHA-crypt write the bytes of their digest in a shuffled order. The parsers restore the order.

use crate::InvalidHash::{self, Malformed, Unsupported};
use crate::encoding::{bcrypt64, count, crypt64, crypt64_number, fields};
use crate::function::Function;
use crate::limits::{BCRYPT_COST_MAX, SHA_CRYPT_ROUNDS_MAX};
use crate::{Parts, ensure_affordable};

/// Parses the 13 digits of traditional DES. They have no prefix, so anything else counts as an unknown scheme.
pub(crate) fn parse_des(text: &str) -> Result<Parts, InvalidHash> {
    let digits: Result<Vec<u32>, _> = text.as_bytes().chunks(1).map(crypt64_number).collect();
    match digits.as_deref() {
        // The last digit has two unused bits.
        Ok(digits @ [.., last]) if digits.len() == 13 && last % 4 == 0 => {
            Parts::new(Function::Des, &text[..2], text.into(), 13)
        }
        _ => Err(Unsupported),
    }
}

/// Parses `salt$digest`. The prefix is part of what is hashed.
pub(crate) fn parse_md5(prefix: &'static str, text: &str) -> Result<Parts, InvalidHash> {
    let [salt, digest] = fields(text)?;
    if salt.len() > 8 {
        return Err(Malformed);
    }
    let order = [12, 6, 0, 13, 7, 1, 14, 8, 2, 15, 9, 3, 5, 10, 4, 11];
    Parts::new(Function::Md5Crypt { prefix }, salt, unshuffle(digest, &order)?, 16)
}

/// Parses `[rounds=N$]salt$digest` of `$5$`.
pub(crate) fn parse_sha256(text: &str) -> Result<Parts, InvalidHash> {
    let groups = (0..10).flat_map(|group| rotated([group + 20, group + 10, group], group));
    parse_sha(text, Function::Sha256Crypt, &groups.chain([30, 31]).collect::<Vec<_>>())
}

/// Parses `[rounds=N$]salt$digest` of `$6$`.
pub(crate) fn parse_sha512(text: &str) -> Result<Parts, InvalidHash> {
    let groups = (0..21).flat_map(|group| rotated([group + 42, group + 21, group], 2 * group));
    parse_sha(text, Function::Sha512Crypt, &groups.chain([63]).collect::<Vec<_>>())
}

fn parse_sha(text: &str, function: fn(sha_crypt::Params) -> Function, order: &[usize]) -> Result<Parts, InvalidHash> {
    let (rounds, rest) = match text.strip_prefix("rounds=").and_then(|rest| rest.split_once('$')) {
        Some((rounds, rest)) => (count(rounds)?, rest),
        None => (5000, text),
    };
    ensure_affordable("the rounds of SHA-crypt", rounds, SHA_CRYPT_ROUNDS_MAX)?;
    let params = sha_crypt::Params::new(rounds).map_err(|_| Malformed)?;
    let [salt, digest] = fields(rest)?;
    if salt.len() > 16 {
        return Err(Malformed);
    }
    Parts::new(function(params), salt, unshuffle(digest, order)?, order.len())
}

/// Parses `cost$`, followed by 22 digits of salt and 31 digits of digest.
pub(crate) fn parse_bcrypt(text: &str) -> Result<Parts, InvalidHash> {
    let [cost, rest] = fields(text)?;
    let cost = count(cost)?;
    ensure_affordable("the cost of bcrypt", cost, BCRYPT_COST_MAX)?;
    let (salt, digest) = rest.split_at_checked(22).ok_or(Malformed)?;
    let salt = bcrypt64(salt)?;
    if cost < 4 || salt.len() != 16 {
        return Err(Malformed);
    }
    Parts::new(Function::Bcrypt { cost }, salt, bcrypt64(digest)?, 23)
}

fn rotated(mut positions: [usize; 3], steps: usize) -> [usize; 3] {
    positions.rotate_left(steps % 3);
    positions
}

/// Decodes a digest. `order` has the position in the digest of each decoded byte.
fn unshuffle(text: &str, order: &[usize]) -> Result<Vec<u8>, InvalidHash> {
    let shuffled = crypt64(text)?;
    if shuffled.len() != order.len() {
        return Err(Malformed);
    }
    let mut digest = vec![0; order.len()];
    for (byte, position) in shuffled.into_iter().zip(order) {
        digest[*position] = byte;
    }
    Ok(digest)
}
