//! The limits on imported password hashes. They keep one check to about a second, and admit the defaults of common tools.

/// Longest imported password hash in bytes.
pub const OLD_HASH_BYTES_MAX: usize = 1024;
/// Longest password in bytes that is checked against an imported hash.
pub const OLD_HASH_PASSWORD_BYTES_MAX: usize = 1024;
/// Longest password in bytes that is checked against an imported SHA-crypt hash. Each round hashes the password twice.
pub const SHA_CRYPT_PASSWORD_BYTES_MAX: usize = 256;
/// Maximum rounds of an imported SHA-crypt hash.
pub const SHA_CRYPT_ROUNDS_MAX: u64 = 1_000_000;
/// Highest cost of an imported bcrypt hash. Each step doubles the time.
pub const BCRYPT_COST_MAX: u64 = 14;
/// Maximum rounds of an imported PBKDF2 or SCRAM hash.
pub const PBKDF2_ROUNDS_MAX: u64 = 2_000_000;
/// Most memory in bytes that an imported Argon2, scrypt or yescrypt hash may need.
pub const OLD_HASH_MEMORY_BYTES_MAX: u64 = 256 << 20;
/// Highest product of memory in bytes and passes over it, for an imported Argon2, scrypt or yescrypt hash.
pub const OLD_HASH_WORK_BYTES_MAX: u64 = 1 << 30;
/// Highest product of the parameters r and p of an imported scrypt hash. It bounds the buffers beside the main memory.
pub const SCRYPT_BLOCKS_MAX: u64 = 1024;
/// Shortest digest of an imported Argon2 hash in bytes. A wrong password could match a shorter one.
pub const ARGON2_DIGEST_BYTES_MIN: usize = 12;

mail_model::limits_table!("legacy-hash":
    OLD_HASH_BYTES_MAX, OLD_HASH_PASSWORD_BYTES_MAX, SHA_CRYPT_PASSWORD_BYTES_MAX, SHA_CRYPT_ROUNDS_MAX,
    BCRYPT_COST_MAX, PBKDF2_ROUNDS_MAX, OLD_HASH_MEMORY_BYTES_MAX, OLD_HASH_WORK_BYTES_MAX, SCRYPT_BLOCKS_MAX,
    ARGON2_DIGEST_BYTES_MIN,
);
