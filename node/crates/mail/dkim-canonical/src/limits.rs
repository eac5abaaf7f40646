//! The limits of canonicalisation.

/// Size of the buffer in which a canonical body is collected for hashing, in bytes.
pub const HASH_BUFFER_BYTES: usize = 8 << 10;

mail_model::limits_table!("node: dkim": HASH_BUFFER_BYTES as "HASHED_AT_ONCE_BYTES");
