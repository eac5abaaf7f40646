//! Passwords: over which connections they are taken, and whom they let in.
//!
//! Invariant: nobody logs in to act for somebody else.

use line_wire::{AuthPolicy, Tls};
use mail_model::{Address, PlainCredentials};

use crate::auth::{LoggedIn, LoginError, Pass};
use crate::budget::Reached;
use crate::connection::Connection;
use crate::refusals::Refused;
use crate::services::Services;

/// Whether a client may send a password over this connection now, nobody being able to read along or the operator having
/// named its network (DESIGN D22).
pub(super) fn takes_passwords(connection: &Connection, services: &Services) -> bool {
    let from = &services.settings.plaintext_passwords_from;
    connection.is_secure() || from.contains(connection.peer().ip())
}

/// What a connection has of TLS when it begins.
pub(super) fn tls_of(connection: &Connection) -> Tls {
    match (connection.is_secure(), connection.can_start_tls()) {
        (true, _) => Tls::Active,
        (false, true) => Tls::Offered,
        (false, false) => Tls::Absent,
    }
}

/// Log-ins are offered where they can succeed (incident i20): where a password is taken, or will be under TLS.
pub(super) fn auth_policy(connection: &Connection, services: &Services) -> AuthPolicy {
    if takes_passwords(connection, services) {
        AuthPolicy::Offered
    } else if connection.can_start_tls() {
        AuthPolicy::AfterTls
    } else {
        AuthPolicy::Hidden
    }
}

/// Checks what a client sent by `protocol`. The session goes on as long as its pass is good.
///
/// # Errors
/// See [`LoginError`].
pub(super) async fn log_in(
    services: &Services,
    protocol: &'static str,
    connection: &Connection,
    credentials: &PlainCredentials,
) -> Result<(LoggedIn, Pass), LoginError> {
    let PlainCredentials {
        authzid,
        authcid,
        password,
    } = credentials;
    let peer = connection.peer().ip();
    let outcome = services.auth.log_in(authcid, password, peer).await;
    if let Err(LoginError::Unavailable(error)) = &outcome {
        tracing::warn!(%error, "nobody can log in with a password that the local replica does not know");
    }
    let outcome = outcome.and_then(|user| {
        if is_same(authzid, authcid, &user.address) {
            if !connection.count_for(user.account) {
                services.refusals.report(Reached::AccountConnections, peer);
                return Err(LoginError::TooManyConnections);
            }
            let pass = services.access.admit(&user, protocol, peer);
            Ok((user, pass))
        } else {
            Err(LoginError::Denied)
        }
    });
    let user = authcid.as_str();
    match &outcome {
        Err(LoginError::Denied | LoginError::Stopped) => {
            if let Some(untold) = services.refusals.count(Refused::LogIn, peer) {
                // docs/admin/monitoring.md has a filter for this line. What the client chose comes last, and quoted.
                tracing::info!(client = %peer, protocol, untold, user, "log-in denied");
            }
        }
        Err(LoginError::Disabled) => {
            if let Some(untold) = services.refusals.count(Refused::Disabled, peer) {
                tracing::info!(client = %peer, protocol, untold, user, "log-in to a disabled account");
            }
        }
        _ => {}
    }
    outcome
}

/// Whether `authzid` (RFC 4616) means the one who logs in.
fn is_same(authzid: &str, authcid: &str, address: &Address) -> bool {
    let is_address = || Address::new(authzid).is_ok_and(|named| named == *address);
    authzid.is_empty() || authzid.eq_ignore_ascii_case(authcid) || is_address()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_logs_in_acts_for_nobody_else() {
        let address = Address::new("ann@a.org").unwrap();
        for own in ["", "Ann", "ann@A.org"] {
            assert!(is_same(own, "ann", &address), "{own}");
        }
        for other in ["bob", "bob@a.org", "ann@b.org"] {
            assert!(!is_same(other, "ann", &address), "{other}");
        }
    }
}
