//! Sessions that are logged in. Each node knows only its own sessions.

use std::net::IpAddr;

use cluster_config::admin::NodeCall;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists a page of the called node's sessions, sorted by account and number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListSessions {
    /// Lists only the sessions of this account.
    pub account: Option<u64>,
    /// Account and number of the last row of the previous page.
    pub after: Option<(u64, u64)>,
}

/// Lists the first sessions of an account at the called node. Only another node may call it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListAccountSessions {
    /// Id of the account.
    pub account: u64,
}

impl NodeCall for ListAccountSessions {
    const PATH: &'static str = "/v1/session/of-account";
    type Reply = Vec<SessionRow>;
}

/// One session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SessionRow {
    /// The session's number on its node. Numbering restarts when the node restarts.
    pub number: u64,
    /// Id of the account.
    pub account: u64,
    /// The account's first address at the time of the log-in.
    pub address: String,
    /// `imap`, `pop3` or `smtp`.
    pub protocol: String,
    /// The client's address.
    pub peer: IpAddr,
    /// When the session logged in, in milliseconds since 1970.
    pub since_ms: u64,
    /// The other account that the person has logged in as.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub logged_in_as: Option<String>,
}

/// Ends sessions of an account on the called node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EndSessions {
    /// Id of the account.
    pub account: u64,
    /// Only the session with this number.
    pub number: Option<u64>,
}

/// Ends the web sessions of an account, which belong to no node. Needs level 16.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EndWebSessions {
    /// An address of the account.
    pub address: String,
}

/// The reply to [`EndSessions`] and [`EndWebSessions`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SessionsEnded {
    /// How many sessions were ended.
    pub ended: usize,
}
