//! The web sessions of an account. Each call needs [`Mailstore::supports_web_sessions`].

use mail_model::{GroupId, Level};

use super::{Account, Freshness, Mailstore, StoreError};
use crate::command::{ChangeWebSessions, WebSessionChange};
use crate::query::{GetWebSession, ListWebSessions};
use crate::record::WebSession;

impl Account {
    /// Reads the latest state of a session, which may have expired.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn web_session(&self, id: &str) -> Result<Option<WebSession>, StoreError> {
        let (account, id) = (self.id(), id.to_owned());
        self.query(Freshness::Latest, GetWebSession { account, id }).await
    }

    /// Lists the stored sessions with their ids, expired ones included.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn web_sessions(&self) -> Result<Vec<(String, WebSession)>, StoreError> {
        let account = self.id();
        self.query(Freshness::Latest, ListWebSessions { account }).await
    }

    /// Makes one change.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn change_web_sessions(&self, change: WebSessionChange) -> Result<(), StoreError> {
        let account = self.id();
        self.run(ChangeWebSessions { account, change }, None).await
    }
}

impl Mailstore {
    /// Whether a group is known to have the level of web sessions.
    #[must_use]
    pub fn supports_web_sessions(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::SIGN_IN
    }
}
