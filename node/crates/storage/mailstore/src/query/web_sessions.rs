//! Queries on the web sessions of an account. From level 16 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::query::GroupQuery;
use crate::record::WebSession;
use crate::rows::{Failure, Rows};
use crate::state::{web_session, web_sessions};

/// Reads one session by its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetWebSession {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The id.
    #[n(1)]
    pub id: String,
}

impl GroupQuery for GetWebSession {
    type Reply = Option<WebSession>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        web_session(rows, self.account, &self.id)
    }
}

/// Lists the stored sessions with their ids.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListWebSessions {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

impl GroupQuery for ListWebSessions {
    type Reply = Vec<(String, WebSession)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        web_sessions(rows, self.account)
    }
}
