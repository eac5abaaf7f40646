//! Password log-in, and the connections on which it is allowed.
//!
//! Invariant: a user logs in as another account only by a share, and never by POP3.

use std::net::IpAddr;

use auth::{LoggedIn, LoginError, Pass, SharedUse, report_denial, split_login_name};
use line_wire::{AuthPolicy, Tls};
use mail_model::{Address, PlainCredentials};
use net::budget::ReachedLimit;
use net::connection::Connection;

use crate::SessionContext;

/// Whether a client may send a password now: the connection is secure, or the operator has allowed its network (DESIGN D22).
pub fn accepts_passwords(connection: &Connection, context: &SessionContext) -> bool {
    let allowed_networks = &context.settings.plaintext_passwords_from;
    connection.is_secure() || allowed_networks.contains(connection.peer().ip())
}

/// The initial TLS state of a connection.
pub fn tls_state(connection: &Connection) -> Tls {
    match (connection.is_secure(), connection.can_start_tls()) {
        (true, _) => Tls::Active,
        (false, true) => Tls::Offered,
        (false, false) => Tls::Absent,
    }
}

/// Offers log-in only where it can succeed (incident i20): where passwords are accepted now, or will be after STARTTLS.
pub fn auth_policy(connection: &Connection, context: &SessionContext) -> AuthPolicy {
    if accepts_passwords(connection, context) {
        AuthPolicy::Offered
    } else if connection.can_start_tls() {
        AuthPolicy::AfterTls
    } else {
        AuthPolicy::Hidden
    }
}

/// The value of [`LoginClient::protocol`] on the IMAP ports.
pub const IMAP: &str = "imap";
/// The same on the submission ports.
pub const SMTP: &str = "smtp";
/// The same on the ManageSieve port.
pub const MANAGESIEVE: &str = "managesieve";

/// A client that wants to log in.
#[derive(Clone, Copy)]
pub struct LoginClient<'a> {
    /// The node's services that sessions share.
    pub context: &'a SessionContext,
    /// The protocol's name in the log and in the list of sessions.
    pub protocol: &'static str,
    /// The connection on which the login is attempted.
    pub connection: &'a Connection,
}

/// A logged-in user. The session continues while the pass is valid.
pub type Admitted = (LoggedIn, Pass);

impl LoginClient<'_> {
    /// The client's IP address, without the port.
    pub fn peer(self) -> IpAddr {
        self.connection.peer().ip()
    }

    /// Checks a name and a password.
    pub async fn log_in(self, credentials: &PlainCredentials) -> Result<Admitted, LoginError> {
        let PlainCredentials {
            authzid,
            authcid,
            password,
        } = credentials;
        let (_, person) = split_login_name(authcid);
        let user = match self.context.auth.log_in(person, password, self.peer()).await {
            Ok(user) => self.authorize(authzid, authcid, user).await,
            Err(error) => Err(error),
        };
        self.admit(person, user)
    }

    /// Opens the other account that `authzid` or the login name asks for, if any. `user` has proved to be the person in `name`.
    pub(crate) async fn authorize(self, authzid: &str, name: &str, user: LoggedIn) -> Result<LoggedIn, LoginError> {
        let Some(owner) = requested_owner(authzid, name, &user.address)? else {
            return Ok(user);
        };
        let purpose = match self.protocol {
            IMAP => Some(SharedUse::Mail),
            SMTP => Some(SharedUse::Sending),
            MANAGESIEVE => Some(SharedUse::Filters),
            _ => None,
        };
        // Boxed to keep the session's future small.
        Box::pin(self.context.auth.log_in_as(user, owner, purpose)).await
    }

    /// The last step of every log-in. Issues a pass if the account may have another connection, and logs a refusal. `name` is the
    /// name that the client sent.
    pub fn admit(self, name: &str, user: Result<LoggedIn, LoginError>) -> Result<Admitted, LoginError> {
        let (context, peer) = (self.context, self.peer());
        let user = user.inspect_err(|error| report_denial(&context.refusals, self.protocol, peer, name, error))?;
        if !self.connection.try_assign_account(user.account) {
            context.refusals.report(ReachedLimit::AccountConnections, peer);
            return Err(LoginError::TooManyConnections);
        }
        let pass = context.access.admit(&user, self.protocol, peer);
        Ok((user, pass))
    }
}

/// The account that the client wants to open in place of the person's, whose primary address is `address`. Fails if `authzid` and
/// `name` ask for different ones.
pub fn requested_owner<'n>(authzid: &'n str, name: &'n str, address: &Address) -> Result<Option<&'n str>, LoginError> {
    let is_default = is_same_user(authzid, name, address);
    match split_login_name(name).0 {
        None => Ok((!is_default).then_some(authzid)),
        Some(owner) if is_default || authzid.eq_ignore_ascii_case(owner) => Ok(Some(owner)),
        Some(_) => Err(LoginError::Denied),
    }
}

/// Whether `authzid` (RFC 4616) names the user who logs in.
pub fn is_same_user(authzid: &str, authcid: &str, address: &Address) -> bool {
    let is_address = || Address::new(authzid).is_ok_and(|named| named == *address);
    authzid.is_empty() || authzid.eq_ignore_ascii_case(authcid) || is_address()
}
