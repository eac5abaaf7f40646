//! The limits of one SPF check.

/// Maximum terms that may cause DNS lookups, including terms of included records (RFC 7208 section 4.6.4).
pub const SPF_TERMS_MAX: usize = 10;
/// Maximum terms whose DNS lookups may return nothing (void lookups).
pub const SPF_VOID_TERMS_MAX: usize = 2;
/// Maximum hosts that an MX or PTR answer may name for one term.
pub const SPF_HOSTS_MAX: usize = 10;
/// Largest SPF record in bytes. Its macros can expand to several hundred times that size.
pub const SPF_RECORD_BYTES_MAX: usize = 8 << 10;

mail_model::limits_table!("spf":
    SPF_TERMS_MAX, SPF_VOID_TERMS_MAX, SPF_HOSTS_MAX, SPF_RECORD_BYTES_MAX,
);
