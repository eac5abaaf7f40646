//! CAPABILITY (RFC 3501 7.2.1): the only place that decides which capabilities are advertised, and when.
//!
//! Invariant: STARTTLS is advertised only before login. No authentication method is advertised where passwords are not accepted.

use bytes::{BufMut as _, BytesMut};

use super::put;
use crate::command::Enable;
use crate::limits::AppendLimit;

/// The state that determines the advertised capabilities.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Capabilities {
    /// Whether the client has logged in.
    pub authenticated: bool,
    /// Whether STARTTLS is available now.
    pub starttls: bool,
    /// The names of the SASL mechanisms. Empty if this connection does not accept passwords.
    pub mechanisms: &'static [&'static str],
    /// Whether CREATE accepts special uses for this account.
    pub create_special_use: bool,
    /// Whether this account supports conditional STORE: CONDSTORE and QRESYNC.
    pub condstore: bool,
    /// Whether the account has METADATA.
    pub metadata: bool,
    /// Whether the account can share mailboxes: ACL and LIST-MYRIGHTS.
    pub sharing: bool,
    /// The maximum message size for APPEND.
    pub append_limit: AppendLimit,
}

/// The capabilities that are always advertised. Some clients read the capabilities only once, before they log in, and look for
/// IDLE and ENABLE in that list.
const BASE_CAPABILITIES: &str = " IMAP4rev1 IMAP4rev2 LITERAL+ SASL-IR ENABLE UTF8=ACCEPT ID IDLE";
const LOGIN_DISABLED_CAPABILITY: &str = " LOGINDISABLED";
const AUTHENTICATED_CAPABILITIES: &str = " NAMESPACE UIDPLUS MULTIAPPEND UNSELECT MOVE CHILDREN SPECIAL-USE \
    LIST-EXTENDED LIST-STATUS STATUS=SIZE QUOTA QUOTA=RES-STORAGE ESEARCH SEARCHRES PARTIAL WITHIN SORT SORT=DISPLAY ESORT \
    THREAD=ORDEREDSUBJECT THREAD=REFERENCES THREAD=REFS OBJECTID SAVEDATE PREVIEW BINARY COMPRESS=DEFLATE NOTIFY \
    MULTISEARCH";

/// Appends the names, each after a space.
pub(super) fn put_capabilities(out: &mut BytesMut, capabilities: &Capabilities) {
    out.put_slice(BASE_CAPABILITIES.as_bytes());
    if capabilities.authenticated {
        out.put_slice(AUTHENTICATED_CAPABILITIES.as_bytes());
        put(out, format_args!(" APPENDLIMIT={}", capabilities.append_limit.0));
        if capabilities.create_special_use {
            out.put_slice(b" CREATE-SPECIAL-USE");
        }
        if capabilities.condstore {
            out.put_slice(b" CONDSTORE QRESYNC");
        }
        if capabilities.metadata {
            out.put_slice(b" METADATA LIST-METADATA");
        }
        if capabilities.sharing {
            out.put_slice(b" ACL RIGHTS=texk LIST-MYRIGHTS");
        }
        return;
    }
    if capabilities.starttls {
        out.put_slice(b" STARTTLS");
    }
    if capabilities.mechanisms.is_empty() {
        out.put_slice(LOGIN_DISABLED_CAPABILITY.as_bytes());
    }
    for mechanism in capabilities.mechanisms {
        put(out, format_args!(" AUTH={mechanism}"));
    }
}

/// Appends the untagged CAPABILITY.
pub fn write_capability(out: &mut BytesMut, capabilities: &Capabilities) {
    out.put_slice(b"* CAPABILITY");
    put_capabilities(out, capabilities);
    out.put_slice(b"\r\n");
}

/// Appends ENABLED (RFC 5161 3.2).
pub fn write_enabled(out: &mut BytesMut, enabled: Enable) {
    out.put_slice(b"* ENABLED");
    if enabled.rev2 {
        out.put_slice(b" IMAP4rev2");
    }
    if enabled.utf8 {
        out.put_slice(b" UTF8=ACCEPT");
    }
    if enabled.condstore {
        out.put_slice(b" CONDSTORE");
    }
    if enabled.qresync {
        out.put_slice(b" QRESYNC");
    }
    out.put_slice(b"\r\n");
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;

    #[test]
    fn advertised_capabilities_depend_on_connection_state() {
        let line = |authenticated, starttls, passwords| {
            let capabilities = Capabilities {
                authenticated,
                starttls,
                mechanisms: if passwords { &["PLAIN", "LOGIN"] } else { &[] },
                create_special_use: false,
                condstore: false,
                metadata: false,
                sharing: false,
                append_limit: AppendLimit(1),
            };
            output_of(|out| write_capability(out, &capabilities))
        };
        assert_eq!(
            line(false, true, false),
            "* CAPABILITY IMAP4rev1 IMAP4rev2 LITERAL+ SASL-IR ENABLE UTF8=ACCEPT ID IDLE STARTTLS LOGINDISABLED\r\n"
        );
        assert_eq!(
            line(false, false, true),
            "* CAPABILITY IMAP4rev1 IMAP4rev2 LITERAL+ SASL-IR ENABLE UTF8=ACCEPT ID IDLE AUTH=PLAIN AUTH=LOGIN\r\n"
        );
        let after_login = line(true, true, true);
        assert!(
            after_login.contains(" UIDPLUS MULTIAPPEND ")
                && !after_login.contains("STARTTLS")
                && !after_login.contains("AUTH="),
            "{after_login}"
        );
    }
}
