//! The requests of a client (RFC 4511 section 4).

use mail_model::Secret;

use crate::{Assertion, Filter, Outcome, SearchControls};

/// A request with its message id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The id that the responses repeat.
    pub id: u32,
    /// What the client asks for.
    pub request: Request,
}

/// What a client asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// A simple bind.
    Bind(Bind),
    /// Ends the connection. It has no response.
    Unbind,
    /// A search.
    Search(Box<Search>),
    /// Tests one value of one entry.
    Compare(Compare),
    /// Stops the operation with this message id. It has no response.
    Abandon(u32),
    /// StartTLS.
    StartTls,
    /// Who am I.
    WhoAmI,
    /// Password Modify.
    PasswordModify(PasswordModify),
    /// Add, Delete, Modify or Modify DN. The content is not decoded.
    Write(Operation),
    /// A request that is malformed, unsupported or over a limit, with the answer to it.
    Refused(Operation, Outcome),
}

/// A kind of request that has a response. The discriminant is the tag of that response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names are those of the RFC")]
pub enum Operation {
    Bind = 0x61,
    Search = 0x65,
    Modify = 0x67,
    Add = 0x69,
    Delete = 0x6b,
    ModifyDn = 0x6d,
    Compare = 0x6f,
    Extended = 0x78,
}

/// A simple bind of version 3.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bind {
    /// A DN or another name; empty for an anonymous bind.
    pub name: String,
    /// The password. Bytes that are not UTF-8 are replaced.
    pub password: Secret,
}

/// Which entries a search considers, relative to its base.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// The base.
    Base,
    /// The children of the base.
    OneLevel,
    /// The base and all its descendants.
    Subtree,
    /// All descendants of the base; `ldapsearch -s children`.
    Descendants,
}

/// A search (RFC 4511 section 4.5.1).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Search {
    /// The DN at which it starts.
    pub base: String,
    /// The entries that it considers.
    pub scope: Scope,
    /// The most entries that the client wants; 0 for no limit.
    pub size_limit: u32,
    /// The most seconds that the client waits; 0 for no limit.
    pub time_limit_seconds: u32,
    /// Whether attributes are returned without their values.
    pub types_only: bool,
    /// The entries that it selects.
    pub filter: Filter,
    /// The attributes to return.
    pub attributes: Vec<String>,
    /// Paging, sorting and list view.
    pub controls: SearchControls,
}

/// A Compare (RFC 4511 section 4.10).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Compare {
    /// The DN of the entry.
    pub entry: String,
    /// The value that the entry may have.
    pub assertion: Assertion,
}

/// A Password Modify (RFC 3062).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PasswordModify {
    /// Whose password changes; `None` for the bound user.
    pub user: Option<String>,
    /// The current password.
    pub old: Option<Secret>,
    /// The new password; `None` asks the server to generate one.
    pub new: Option<Secret>,
}
