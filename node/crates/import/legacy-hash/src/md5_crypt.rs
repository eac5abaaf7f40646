//! Computes MD5-crypt, the scheme of `$1$` and of Apache's `$apr1$`. The format fixes every step.

use md5::{Digest, Md5};

pub(crate) fn md5_crypt(prefix: &str, password: &[u8], salt: &[u8]) -> [u8; 16] {
    let mut digest = initial_digest(prefix, password, salt);
    for round in 0..1000 {
        let (first, last) = if round % 2 == 0 {
            (&digest[..], password)
        } else {
            (password, &digest[..])
        };
        let salt = if round % 3 == 0 { &[] } else { salt };
        let password = if round % 7 == 0 { &[] } else { password };
        digest = md5(&[first, salt, password, last]);
    }
    digest
}

fn initial_digest(prefix: &str, password: &[u8], salt: &[u8]) -> [u8; 16] {
    let alternate = md5(&[password, salt, password]);
    let repeated: Vec<u8> = alternate.into_iter().cycle().take(password.len()).collect();
    // One byte for each bit of the password's length, from the lowest to the highest that is set.
    let bits = usize::BITS - password.len().leading_zeros();
    let byte_for = |bit| if password.len() >> bit & 1 == 1 { 0 } else { password[0] };
    let length_bytes: Vec<u8> = (0..bits).map(byte_for).collect();
    md5(&[password, prefix.as_bytes(), salt, &repeated, &length_bytes])
}

fn md5(pieces: &[&[u8]]) -> [u8; 16] {
    pieces.iter().fold(Md5::new(), Md5::chain_update).finalize().into()
}
