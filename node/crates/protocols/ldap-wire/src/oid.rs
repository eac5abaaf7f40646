//! The object identifiers of controls and extended operations.

/// The paged results control, in requests and responses (RFC 2696).
pub const PAGING: &str = "1.2.840.113556.1.4.319";
/// The sort request control (RFC 2891).
pub const SORT: &str = "1.2.840.113556.1.4.473";
/// The sort response control.
pub const SORT_RESPONSE: &str = "1.2.840.113556.1.4.474";
/// The virtual list view request control (draft-ietf-ldapext-ldapv3-vlv).
pub const LIST_VIEW: &str = "2.16.840.1.113730.3.4.9";
/// The virtual list view response control.
pub const LIST_VIEW_RESPONSE: &str = "2.16.840.1.113730.3.4.10";
/// The ManageDsaIT control (RFC 3296). It has no effect, because there are no referrals.
pub const MANAGE_DSA_IT: &str = "2.16.840.1.113730.3.4.2";
/// StartTLS (RFC 4511 section 4.14).
pub const START_TLS: &str = "1.3.6.1.4.1.1466.20037";
/// The notice of disconnection (RFC 4511 section 4.4.1).
pub const DISCONNECTION: &str = "1.3.6.1.4.1.1466.20036";
/// Password Modify (RFC 3062).
pub const PASSWORD_MODIFY: &str = "1.3.6.1.4.1.4203.1.11.1";
/// Who am I (RFC 4532).
pub const WHO_AM_I: &str = "1.3.6.1.4.1.4203.1.11.3";
