//! Parses the schemes whose cost is memory: Argon2, scrypt and yescrypt.
//!
//! The libraries allocate whatever the parameters ask for, so the parameters are read and bounded here.

use yescrypt::Mode;

use crate::InvalidHash::{self, Malformed, Unsupported};
use crate::encoding::{base64, count, crypt64, crypt64_number, fields};
use crate::function::Function;
use crate::limits::{ARGON2_DIGEST_BYTES_MIN, OLD_HASH_MEMORY_BYTES_MAX, OLD_HASH_WORK_BYTES_MAX, SCRYPT_BLOCKS_MAX};
use crate::{Parts, ensure_affordable};

/// Parses `[v=19$]m=KIB,t=PASSES,p=LANES$salt$digest`.
pub(crate) fn parse_argon2(algorithm: argon2::Algorithm, text: &str) -> Result<Parts, InvalidHash> {
    let (version, rest) = match text.split_once('$') {
        Some(("v=19", rest)) => (argon2::Version::V0x13, rest),
        Some(("v=16", rest)) => (argon2::Version::V0x10, rest),
        _ => (argon2::Version::V0x10, text),
    };
    let [costs, salt, digest] = fields(rest)?;
    let (salt, digest) = (base64(salt)?, base64(digest)?);
    if salt.len() < argon2::MIN_SALT_LEN || digest.len() < ARGON2_DIGEST_BYTES_MIN {
        return Err(Malformed);
    }
    let params = argon2_params(costs)?;
    let function = Function::Argon2(algorithm, version, params);
    Ok(Parts { function, salt, digest })
}

fn argon2_params(costs: &str) -> Result<argon2::Params, InvalidHash> {
    // A further parameter names a secret key or associated data.
    if costs.split(',').count() > 3 {
        return Err(Unsupported);
    }
    let cost = |name| {
        count(
            costs
                .split(',')
                .find_map(|cost| cost.strip_prefix(name))
                .ok_or(Malformed)?,
        )
    };
    let (memory_kib, passes, lanes) = (cost("m=")?, cost("t=")?, cost("p=")?);
    ensure_memory_affordable(u64::from(memory_kib) << 10, passes.into())?;
    argon2::Params::new(memory_kib, passes, lanes, None).map_err(|_| Malformed)
}

/// Parses `$7$`: one digit for log2(N), five each for r and p, then `salt$digest`. The salt is used as it is written.
pub(crate) fn parse_scrypt(text: &str) -> Result<Parts, InvalidHash> {
    let [setting, digest] = fields(text)?;
    let (costs, salt) = setting.as_bytes().split_at_checked(11).ok_or(Malformed)?;
    let [n_log2, r, p] = [&costs[..1], &costs[1..6], &costs[6..]].map(crypt64_number);
    let params = scrypt_params(Mode::Classic, n_log2?, r?, p?)?;
    Parts::new(Function::Scrypt(params), salt, crypt64(digest)?, 32)
}

/// Parses `$y$`: `j` for the standard flavour, one digit each for log2(N) and r, then `$salt$digest`. libxcrypt generates no
/// other parameters.
pub(crate) fn parse_yescrypt(text: &str) -> Result<Parts, InvalidHash> {
    let [costs, salt, digest] = fields(text)?;
    // A digit above `j` begins a number of several digits.
    let [b'j', n_log2 @ ..=b'j', r @ ..=b'j'] = *costs.as_bytes() else {
        return Err(Unsupported);
    };
    let params = scrypt_params(Mode::Rw, crypt64_number(&[n_log2])? + 1, crypt64_number(&[r])? + 1, 1)?;
    Parts::new(Function::Yescrypt(params), crypt64(salt)?, crypt64(digest)?, 32)
}

/// Checks the parameters that scrypt and yescrypt share. Each of `p` runs fills and then reads N blocks of 128 `r` bytes.
fn scrypt_params(mode: Mode, n_log2: u32, r: u32, p: u32) -> Result<yescrypt::Params, InvalidHash> {
    if n_log2 < 2 || r == 0 || p == 0 {
        return Err(Malformed);
    }
    ensure_affordable("r times p of scrypt", u64::from(r) * u64::from(p), SCRYPT_BLOCKS_MAX)?;
    let n = 1_u64 << n_log2;
    ensure_memory_affordable(n.saturating_mul(128 * u64::from(r)), 2 * u64::from(p))?;
    yescrypt::Params::new(mode, n, r, p).map_err(|_| Malformed)
}

fn ensure_memory_affordable(bytes: u64, passes: u64) -> Result<(), InvalidHash> {
    ensure_affordable("bytes of memory", bytes, OLD_HASH_MEMORY_BYTES_MAX)?;
    ensure_affordable("bytes of memory times passes", bytes * passes, OLD_HASH_WORK_BYTES_MAX)
}
