//! The limits of LDAP requests, with compile-time checks of their relations.

/// Size of a request from a client that has not bound, in bytes.
pub const ANONYMOUS_MESSAGE_BYTES_MAX: usize = 16 << 10;
/// Size of a request from a client that has bound, in bytes.
pub const MESSAGE_BYTES_MAX: usize = 256 << 10;
/// Nesting depth of a filter. It bounds the stack that a search uses.
pub const FILTER_DEPTH_MAX: usize = 32;
/// Operators, comparisons and substrings in one filter. Websites look up a whole page of users with one filter.
pub const FILTER_ITEMS_MAX: usize = 2_048;
/// Attributes that one search names.
pub const ATTRIBUTES_MAX: usize = 256;
/// Keys by which one search sorts.
pub const SORT_KEYS_MAX: usize = 4;

const _: () = assert!(ANONYMOUS_MESSAGE_BYTES_MAX < MESSAGE_BYTES_MAX && FILTER_DEPTH_MAX < FILTER_ITEMS_MAX);

mail_model::limits_table!("ldap-wire":
    ANONYMOUS_MESSAGE_BYTES_MAX, MESSAGE_BYTES_MAX, FILTER_DEPTH_MAX, FILTER_ITEMS_MAX, ATTRIBUTES_MAX, SORT_KEYS_MAX,
);
