//! The sessions of browsers. They are stored in the account's group, so every node accepts them. Those of the console are
//! stored in the directory from level 30 on, so that it works while a mail group is down (DESIGN D37).
//!
//! | state | begins with | opens | ends with |
//! |---|---|---|---|
//! | awaits a code | password or OpenID Connect, if the account has a second factor | nothing | the code or a passkey, or ten minutes |
//! | has a [`Duty`] | a complete sign-in | only the form of that duty | the duty done |
//! | complete | the same | the account | sign-out, its lifetime, a later credential version, a lock |
//!
//! Invariants
//! - A session is accepted only after ReadIndex, in the directory and in the group that stores it. So an end takes effect at once
//!   at every node.
//! - Each step gets a new cookie. A cookie that was known before the code, or before a new password, never opens the account.
//!
//! Must not know: HTTP.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use auth::{Authenticator, LoggedIn};
use cluster_directory::{Account, ChangeConsoleSessions, Directory, Policy, Read, Unavailable};
use mail_model::{AccountId, Level, Secret};
use mailstore::Mailstore;
use mailstore::command::WebSessionChange;
use mailstore::record::WebSession;
use node_base::clock::now_ms;
use tokio::time::timeout;

use crate::limits::{
    PENDING_WEB_SESSION_TTL, PERSISTENT_WEB_SESSION_TTL, RECENT_SIGN_IN_AGE, WEB_SESSION_TIMEOUT, WEB_SESSION_TTL,
    WEB_SESSION_USE_PRECISION,
};

/// Begins the secret in the cookie, and the id, of a session that the directory stores.
const CONSOLE_PREFIX: &str = "console-";

/// Starts, checks and ends the web sessions at one node.
#[derive(Clone)]
pub struct WebSessions {
    /// Decides whether a login is still valid.
    pub auth: Arc<Authenticator>,
    /// Has the accounts.
    pub directory: Directory,
    /// Has the sessions.
    pub store: Mailstore,
}

/// How somebody has signed in.
pub struct SignIn {
    /// See [`WebSession::awaits_code`].
    pub awaits_code: bool,
    /// See [`WebSession::is_by_openid`].
    pub is_by_openid: bool,
    /// See [`WebSession::authenticated_ms`].
    pub authenticated_ms: u64,
    /// Whether the owner has asked to stay signed in.
    pub is_persistent: bool,
    /// See [`WebSession::device`].
    pub device: String,
    /// The browser's address.
    pub client: IpAddr,
}

/// A valid session.
pub struct Session {
    /// The account's id and a secret, which only the browser keeps.
    pub cookie: Secret,
    /// What is stored.
    pub record: WebSession,
}

/// What an owner has to do before anything else.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// Replace a password that an administrator has handed out.
    ChangePassword,
    /// Set up the second factor that the policy demands.
    SetUpSecondFactor,
}

impl Duty {
    /// The duty of an owner who has signed in by password. An OpenID provider has its own rules for both.
    #[must_use]
    pub fn of(account: &Account, policy: &Policy) -> Option<Self> {
        if account.login_rules.must_change_password {
            return Some(Self::ChangePassword);
        }
        let has_authenticator = account.second_factor.iter().any(|factor| factor.has_authenticator());
        (policy.second_factor.is_some() && !has_authenticator).then_some(Self::SetUpSecondFactor)
    }
}

impl Session {
    /// The name under which the session is stored.
    #[must_use]
    pub fn id(&self) -> String {
        id_of(self.cookie.expose())
    }

    /// See [`is_in_directory`].
    #[must_use]
    pub fn is_in_directory(&self) -> bool {
        is_in_directory(self.cookie.expose())
    }

    /// The value that the session's forms carry. Another site cannot know it.
    #[must_use]
    pub fn form_token(&self) -> String {
        self.form_hash().to_string()
    }

    /// Whether `token` is [`Self::form_token`]. Compares in constant time.
    #[must_use]
    pub fn has_form_token(&self, token: &str) -> bool {
        blake3::Hash::from_hex(token).is_ok_and(|token| token == self.form_hash())
    }

    fn form_hash(&self) -> blake3::Hash {
        derive("holdfast web form token", self.cookie.expose())
    }

    /// Whether the owner has proved who they are within [`RECENT_SIGN_IN_AGE`].
    #[must_use]
    pub fn is_recent(&self) -> bool {
        age(self.record.authenticated_ms) < RECENT_SIGN_IN_AGE
    }

    /// How long a browser keeps the cookie; `None` until it is closed.
    #[must_use]
    pub fn cookie_lifetime(&self) -> Option<Duration> {
        let until_end = |from_ms| Duration::from_millis(self.record.expires_ms.saturating_sub(from_ms));
        (until_end(self.record.created_ms) > WEB_SESSION_TTL).then(|| until_end(now_ms()))
    }
}

impl WebSessions {
    /// Stores a session for `user`. Cancel safe.
    ///
    /// # Errors
    /// When the account's group does not answer, or cannot store sessions yet.
    pub async fn start(&self, user: &LoggedIn, sign_in: SignIn) -> Result<Session, Unavailable> {
        self.store_new(user, Self::record(user, sign_in), false).await
    }

    /// Stores a session of the console. That opens other people's data, so nobody stays signed in to it. Cancel safe.
    ///
    /// # Errors
    /// When the directory does not answer. Below level 30, as [`Self::start`].
    pub async fn start_at_console(&self, user: &LoggedIn, sign_in: SignIn) -> Result<Session, Unavailable> {
        let sign_in = SignIn {
            is_persistent: false,
            ..sign_in
        };
        let is_in_directory = self.directory.level(Read::Local).await? >= Level::ONE_ZERO;
        self.store_new(user, Self::record(user, sign_in), is_in_directory).await
    }

    fn record(user: &LoggedIn, sign_in: SignIn) -> WebSession {
        let lifetime = match (sign_in.awaits_code, sign_in.is_persistent) {
            (true, _) => PENDING_WEB_SESSION_TTL,
            (false, false) => WEB_SESSION_TTL,
            (false, true) => PERSISTENT_WEB_SESSION_TTL,
        };
        let now_ms = now_ms();
        WebSession {
            credential_version: user.credential_version,
            awaits_code: sign_in.awaits_code,
            is_by_openid: sign_in.is_by_openid,
            created_ms: now_ms,
            used_ms: now_ms,
            expires_ms: now_ms + lifetime.as_secs() * 1_000,
            device: sign_in.device,
            client: sign_in.client.to_string(),
            authenticated_ms: sign_in.authenticated_ms,
        }
    }

    /// Replaces a session whose owner has just raised the credential version to that of `user`. It lasts no longer for that.
    ///
    /// # Errors
    /// As [`Self::start`].
    pub async fn renew(&self, user: &LoggedIn, session: &Session) -> Result<Session, Unavailable> {
        let record = WebSession {
            credential_version: user.credential_version,
            ..session.record.clone()
        };
        self.store_new(user, record, session.is_in_directory()).await
    }

    async fn store_new(
        &self,
        user: &LoggedIn,
        record: WebSession,
        is_in_directory: bool,
    ) -> Result<Session, Unavailable> {
        let secret = blake3::Hash::from_bytes(rand::random());
        let prefix = if is_in_directory { CONSOLE_PREFIX } else { "" };
        let cookie = Secret::new(format!("{}.{prefix}{secret}", user.account.0));
        let start = WebSessionChange::Start(id_of(cookie.expose()), record.clone());
        self.change(user, start).await?;
        Ok(Session { cookie, record })
    }

    /// Changes the sessions of `user`. Cancel safe.
    ///
    /// # Errors
    /// As [`Self::start`]. The change may still take effect.
    pub async fn change(&self, user: &LoggedIn, change: WebSessionChange) -> Result<(), Unavailable> {
        if !self.store.supports_web_sessions(user.group) {
            return Err(unavailable("the account's group stores no web sessions yet"));
        }
        let mail = self.store.account(user.account, user.group);
        let outcome = timeout(WEB_SESSION_TIMEOUT, Box::pin(apply(&self.directory, &mail, change))).await;
        outcome.map_err(unavailable)?
    }

    /// The session of a cookie, with its owner and account; `None` if it is not valid. The caller has to check
    /// [`WebSession::awaits_code`] and the [`Duty`]. Cancel safe.
    ///
    /// # Errors
    /// When the directory or the account's group does not answer.
    pub async fn resume(
        &self,
        cookie: Secret,
        client: IpAddr,
    ) -> Result<Option<(Session, LoggedIn, Account)>, Unavailable> {
        let found = timeout(WEB_SESSION_TIMEOUT, Box::pin(self.find(cookie))).await;
        let found = found.map_err(unavailable)??;
        if let Some((session, user, _)) = &found
            && age(session.record.used_ms) >= WEB_SESSION_USE_PRECISION
        {
            let record = WebSession {
                used_ms: now_ms(),
                client: client.to_string(),
                ..session.record.clone()
            };
            let (sessions, user, update) = (
                self.clone(),
                user.clone(),
                WebSessionChange::Update(session.id(), record),
            );
            // A failure only leaves the time of the last use behind.
            tokio::spawn(async move { sessions.change(&user, update).await });
        }
        Ok(found)
    }

    async fn find(&self, cookie: Secret) -> Result<Option<(Session, LoggedIn, Account)>, Unavailable> {
        let id = cookie.expose().split_once('.').and_then(|(id, _)| id.parse().ok());
        let Some(id) = id.map(AccountId) else { return Ok(None) };
        let account = self.directory.account(id, Read::Fresh).await?;
        let Some(account) = account.filter(|account| self.store.supports_web_sessions(account.group)) else {
            return Ok(None);
        };
        let session_id = id_of(cookie.expose());
        let record = if session_id.starts_with(CONSOLE_PREFIX) {
            let mut sessions = self.directory.console_sessions(id).await?.into_iter();
            sessions.find_map(|(other, session)| (other == session_id).then_some(session))
        } else {
            let mail = self.store.account(id, account.group);
            mail.web_session(&session_id).await.map_err(unavailable)?
        };
        let Some(record) = record.filter(|record| record.expires_ms > now_ms()) else {
            return Ok(None);
        };
        let source = account.source.as_ref();
        if source.is_some_and(|link| link.suspends_session(record.created_ms)) {
            return Ok(None);
        }
        let user = self.auth.resume(id, &account, record.credential_version).ok();
        Ok(user.map(|user| (Session { cookie, record }, user, account)))
    }
}

/// The complete and valid sessions of an account with their ids, the most recently used first.
///
/// # Errors
/// When the directory or the account's group does not answer.
pub async fn list(
    directory: &Directory,
    mail: &mailstore::Account,
    credential_version: u64,
) -> Result<Vec<(String, WebSession)>, Unavailable> {
    let mut sessions = mail.web_sessions().await.map_err(unavailable)?;
    sessions.extend(directory.console_sessions(mail.id()).await?);
    sessions.retain(|(_, session)| is_complete_and_valid(session, credential_version));
    sessions.sort_by_key(|(_, session)| std::cmp::Reverse(session.used_ms));
    Ok(sessions)
}

/// Whether a stored session opens an account whose credentials have this version.
#[must_use]
pub fn is_complete_and_valid(session: &WebSession, credential_version: u64) -> bool {
    !session.awaits_code && session.credential_version == credential_version && session.expires_ms > now_ms()
}

/// Makes a change where its sessions are stored.
async fn apply(directory: &Directory, mail: &mailstore::Account, change: WebSessionChange) -> Result<(), Unavailable> {
    match &change {
        WebSessionChange::EndAll(kept) => end_at_console(directory, mail.id(), kept.clone()).await.map(drop)?,
        WebSessionChange::Start(id, _) | WebSessionChange::Update(id, _) | WebSessionChange::End(id) => {
            if id.starts_with(CONSOLE_PREFIX) {
                let account = mail.id();
                let outcome = directory.change(ChangeConsoleSessions { account, change }).await;
                return outcome.map(drop).map_err(unavailable);
            }
        }
    }
    mail.change_web_sessions(change).await.map_err(unavailable)
}

/// Ends the console sessions of an account, except for `kept`. Returns those that were stored.
///
/// # Errors
/// When the directory does not answer. The change may still take effect.
pub async fn end_at_console(
    directory: &Directory,
    account: AccountId,
    kept: Option<String>,
) -> Result<Vec<(String, WebSession)>, Unavailable> {
    let sessions = directory.console_sessions(account).await?;
    if !sessions.is_empty() {
        let change = WebSessionChange::EndAll(kept);
        let outcome = directory.change(ChangeConsoleSessions { account, change }).await;
        outcome.map_err(unavailable)?;
    }
    Ok(sessions)
}

/// Whether a cookie is that of a session that the directory stores, which it does only for the console.
#[must_use]
pub fn is_in_directory(cookie: &str) -> bool {
    (cookie.split_once('.')).is_some_and(|(_, secret)| secret.starts_with(CONSOLE_PREFIX))
}

/// The name under which the session of a cookie is stored.
#[must_use]
pub fn id_of(cookie: &str) -> String {
    let prefix = if is_in_directory(cookie) { CONSOLE_PREFIX } else { "" };
    format!("{prefix}{}", derive("holdfast web session id", cookie))
}

fn derive(context: &str, cookie: &str) -> blake3::Hash {
    blake3::derive_key(context, cookie.as_bytes()).into()
}

fn age(time_ms: u64) -> Duration {
    Duration::from_millis(now_ms().saturating_sub(time_ms))
}

fn unavailable(reason: impl ToString) -> Unavailable {
    let reason = reason.to_string();
    Unavailable { reason }
}
