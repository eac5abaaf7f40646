//! Simple bind by DN, uid or address (RFC 4513 section 5.1).

use std::net::IpAddr;

use auth::{LoggedIn, LoginError, Purpose, count_login, report_denial};
use cluster_directory::{Identifier, Owner, Read, Unavailable};
use ldap_tree::{BindName, Tree};
use ldap_wire::{Bind, Code, Outcome};
use mail_model::{AccountId, Secret};
use mail_session::channel::now;
use mail_session::login::accepts_passwords;
use net::budget::ReachedLimit;
use sha2::{Digest, Sha256};

use crate::LdapContext;
use crate::identity::{Identity, verify_application};
use crate::limits::APPLICATION_DENIAL_DELAY;
use crate::session::Session;

/// The protocol's name in the log and in the list of sessions.
const PROTOCOL: &str = "ldap";

impl Session {
    pub(crate) async fn bind(&mut self, bind: &Bind) -> Result<(), Outcome> {
        self.identity = Identity::Anonymous;
        if bind.password.expose().is_empty() {
            // A website would take success for proof of the name (RFC 4513 section 5.1.2).
            return if bind.name.is_empty() {
                Ok(())
            } else {
                Err(Code::UnwillingToPerform.because("a bind with a name needs a password"))
            };
        }
        self.require_confidentiality()?;
        let tree = self.context.tree().await?;
        let identity = match tree.bind_name(&bind.name) {
            BindName::Application(name) => self.bind_application(&name, &bind.password).await,
            _ => self.bind_person(&tree, bind).await,
        };
        self.identity = identity.map_err(|error| self.refuse_login(&bind.name, &error))?;
        self.is_known = true;
        Ok(())
    }

    pub(crate) fn require_confidentiality(&self) -> Result<(), Outcome> {
        if accepts_passwords(&self.channel.connection, &self.context.session) {
            Ok(())
        } else {
            Err(Code::ConfidentialityRequired.because("use StartTLS or LDAPS to send a password"))
        }
    }

    async fn bind_application(&mut self, name: &str, password: &Secret) -> Result<Identity, LoginError> {
        let password_sha256: [u8; 32] = Sha256::digest(password.expose()).into();
        let verified = verify_application(&self.context.directory, name, &password_sha256).await;
        let result = count_login(
            verified
                .map_err(LoginError::from)
                .and_then(|found| found.ok_or(LoginError::Denied)),
        );
        if result.is_err() {
            tokio::time::sleep(APPLICATION_DENIAL_DELAY).await;
        }
        let application = result?;
        self.context.websites.record(self.peer(), now());
        self.channel.connection.exempt_from_client_limits();
        Ok(Identity::Application {
            application,
            checked_at: now(),
        })
    }

    async fn bind_person(&mut self, tree: &Tree, bind: &Bind) -> Result<Identity, LoginError> {
        let (context, peer) = (&*self.context, self.peer());
        let user = context.log_in_by_any_name(tree, bind, peer).await?;
        match context.is_website(peer) {
            true => self.channel.connection.exempt_from_client_limits(),
            false if self.charged_account == Some(user.account) => {}
            false if self.channel.connection.try_assign_account(user.account) => {
                self.charged_account = Some(user.account)
            }
            false => {
                context.session.refusals.report(ReachedLimit::AccountConnections, peer);
                return Err(LoginError::TooManyConnections);
            }
        }
        let pass = context.session.access.admit(&user, PROTOCOL, peer);
        Ok(Identity::Person { user, pass })
    }

    /// Logs a failed login, and returns the answer to it.
    pub(crate) fn refuse_login(&self, name: &str, error: &LoginError) -> Outcome {
        report_denial(&self.context.session.refusals, PROTOCOL, self.peer(), name, error);
        match error {
            LoginError::Denied => Code::InvalidCredentials.into(),
            _ if error.is_permanent() => Code::InvalidCredentials.because(error.to_string()),
            LoginError::Busy | LoginError::Stopped | LoginError::TooManyConnections => {
                Code::Busy.because(error.to_string())
            }
            _ => try_later(),
        }
    }
}

/// The answer while the directory is unavailable.
pub(crate) fn try_later() -> Outcome {
    Code::Unavailable.because("this is not possible now, try again later")
}

/// The name under which the authenticator looks up the user of a bind.
#[derive(PartialEq, Eq)]
pub(crate) struct LoginName {
    pub(crate) text: String,
    /// The account that has the uid, if the bind names one. No other account may log in by it.
    pub(crate) account: Option<AccountId>,
}

impl LoginName {
    fn plain(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            account: None,
        }
    }

    /// A name that is no address. It fails in the same way as a wrong password.
    fn unknown(name: &str) -> Self {
        Self::plain(&format!("{name}@"))
    }
}

impl LdapContext {
    async fn log_in_by_any_name(&self, tree: &Tree, bind: &Bind, peer: IpAddr) -> Result<LoggedIn, LoginError> {
        let local = self.login_name(tree, &bind.name, Read::Local).await?;
        match self.log_in(Purpose::Ldap, &local, &bind.password, peer).await {
            // The local replica may not know the uid or the address yet.
            Err(LoginError::Denied) => match self.login_name(tree, &bind.name, Read::Fresh).await? {
                fresh if fresh == local => Err(LoginError::Denied),
                fresh => self.log_in(Purpose::Ldap, &fresh, &bind.password, peer).await,
            },
            result => result,
        }
    }

    /// Checks a password. An app password for mail must not open the site's websites, so `purpose` is never mail.
    pub(crate) async fn log_in(
        &self,
        purpose: Purpose,
        name: &LoginName,
        password: &Secret,
        peer: IpAddr,
    ) -> Result<LoggedIn, LoginError> {
        let user = if self.is_website(peer) {
            self.session
                .auth
                .log_in_at_website(purpose, &name.text, password, peer)
                .await?
        } else {
            self.session
                .auth
                .log_in_for(purpose, &name.text, password, peer)
                .await?
        };
        if name.account.is_none_or(|account| account == user.account) {
            Ok(user)
        } else {
            Err(LoginError::Denied)
        }
    }

    /// Resolves a DN, a uid or an address. A uid wins over a bare name in the default domain, and an address wins over a uid.
    pub(crate) async fn login_name(&self, tree: &Tree, name: &str, read: Read) -> Result<LoginName, Unavailable> {
        let name = name.trim();
        let (uid, otherwise) = match tree.bind_name(name) {
            BindName::Person(uid) => (uid, LoginName::unknown(name)),
            BindName::Plain if name.contains('@') && self.directory.login_record(name, read).await?.is_some() => {
                return Ok(LoginName::plain(name));
            }
            BindName::Plain => (name.to_owned(), LoginName::plain(name)),
            BindName::Application(_) | BindName::OtherDn => return Ok(LoginName::unknown(name)),
        };
        let owner = match self.directory.owner(Identifier::Uid(uid.clone()), read).await? {
            Some(Owner::Account(account)) => Some(account),
            _ => None,
        };
        // The directory is newer than the tree. But a person whom the tree omits must not bind with the DN of the entry that it has.
        let id = match (owner, tree.account_of(&uid).map(AccountId)) {
            (Some(owner), Some(_)) if tree.person_dn(owner.0).is_some() => owner,
            (_, Some(account)) | (Some(account), None) => account,
            (None, None) => return Ok(otherwise),
        };
        let account = self.directory.account(id, read).await?;
        Ok(match account.as_ref().and_then(|account| account.addresses.first()) {
            Some(address) => LoginName {
                text: address.to_string(),
                account: Some(id),
            },
            // The uid of a removed person must not become the bare name of somebody else.
            None => LoginName::unknown(name),
        })
    }
}
