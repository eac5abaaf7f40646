//! The records of a list: their names and values. The group knows only the names in `mailstore::record`.
//!
//! | name | value |
//! |---|---|
//! | `settings` | [`Head`] |
//! | `member/KEY`, `request/KEY` | a member, and one who waits for a moderator |
//! | `account/ID` | the keys of the members that are bound to this account. Only an index: the member's record counts |
//! | `former/KEY` | [`FormerKey`] |
//! | `role-check`, `roles-origin` | [`RoleCheck`], and the origin of restored roles |
//! | `pending/KEY` | [`Pending`] |
//! | `mailed/KIND/KEY` | [`Mailed`] |
//! | `expiry/TIME/NAME` | nothing; the record `NAME` may have expired |
//! | `notice/TIME` | [`QueuedNotice`] |
//! | `moderation` | [`Moderation`] |
//! | `imported/KEY` | nothing; an import has brought this, and does not bring it again |
//! | `team` | [`TeamState`] |
//! | `incoming/MESSAGE`, `held/MESSAGE`, `outgoing/MESSAGE`, `digest/MESSAGE` | the tasks: [`Incoming`], [`Held`], [`Job`], a digest item |
//! | `cursor/outgoing/MESSAGE` | [`Cursor`] |
//!
//! `archive` has the records of the archive's index.
//!
//! Invariant: values are CBOR, and field numbers are never reused. A new field or record needs a level.

use std::collections::BTreeMap;

use mail_model::{AccountId, Address};
use mailing_list::notice::Notice;
use mailing_list::{Binding, ListSecret, Member, MemberKey, Reason, Settings};
use mailstore::StoreError;
use mailstore::record::{MEMBER_RECORDS, ObjectValue};
use minicbor::{Decode, Encode};

pub(crate) const DAY_MS: u64 = 86_400_000;

pub(crate) const REQUESTS: &str = "request/";
pub(crate) const EXPIRIES: &str = "expiry/";
pub(crate) const MODERATION: &str = "moderation";
pub(crate) const TEAM: &str = "team";

pub(crate) fn member(key: &MemberKey) -> String {
    format!("{MEMBER_RECORDS}{key}")
}

pub(crate) fn account(id: AccountId) -> String {
    format!("account/{:016x}", id.0)
}

pub(crate) fn former(key: &MemberKey) -> String {
    format!("former/{key}")
}

pub(crate) fn request(key: &MemberKey) -> String {
    format!("{REQUESTS}{key}")
}

pub(crate) fn pending(key: &MemberKey) -> String {
    format!("pending/{key}")
}

pub(crate) fn cursor(task: &str) -> String {
    format!("cursor/{task}")
}

pub(crate) fn encode(value: &impl Encode<()>) -> ObjectValue {
    ObjectValue(minicbor::to_vec(value).expect("a vector takes any bytes"))
}

pub(crate) fn decode<T: for<'b> Decode<'b, ()>>(value: &ObjectValue) -> Result<T, StoreError> {
    minicbor::decode(&value.0)
        .map_err(|error| StoreError::Inconsistent(format!("a record of a mailing list is invalid: {error}")))
}

#[derive(Clone, Debug, Encode, Decode)]
pub(crate) struct Head {
    #[n(0)]
    pub(crate) secret: ListSecret,
    #[n(1)]
    pub(crate) settings: Settings,
    /// From level 23 on.
    #[n(2)]
    pub(crate) roles: Option<BoundRoles>,
}

/// Whom the roles in the settings belong to.
#[derive(Clone, Debug, Default, Encode, Decode)]
pub(crate) struct BoundRoles {
    #[n(0)]
    pub(crate) bindings: BTreeMap<Address, Binding>,
    /// At this time, no account held the other addresses in the settings.
    #[n(1)]
    pub(crate) checked_ms: u64,
    /// Whether no member is left from before the list had bindings.
    #[n(2)]
    pub(crate) are_members_migrated: bool,
}

/// How far the comparison of the roles with the directory has got.
#[derive(Default, Encode, Decode)]
pub(crate) struct RoleCheck {
    #[n(0)]
    pub(crate) due_ms: u64,
    /// The record of the last member that was compared.
    #[n(1)]
    pub(crate) after: Option<String>,
}

/// Leads from the key in a member's older copies to the key of the member's next address.
#[derive(Encode, Decode)]
pub(crate) struct FormerKey {
    #[n(0)]
    pub(crate) expires_ms: u64,
    #[n(1)]
    pub(crate) next: String,
}

/// How each record that expires begins.
#[derive(Encode, Decode)]
pub(crate) struct Expiring {
    #[n(0)]
    pub(crate) expires_ms: u64,
}

/// A request to join that is not confirmed yet.
#[derive(Encode, Decode)]
pub(crate) struct Pending {
    #[n(0)]
    pub(crate) expires_ms: u64,
    #[n(1)]
    pub(crate) member: Member,
}

/// Counts the notices, or the posts with one Message-ID, of one time window.
#[derive(Encode, Decode)]
pub(crate) struct Mailed {
    #[n(0)]
    pub(crate) expires_ms: u64,
    #[n(1)]
    pub(crate) count: u32,
}

#[derive(Encode, Decode)]
pub(crate) struct QueuedNotice {
    /// The recipient, as in an envelope.
    #[n(0)]
    pub(crate) to: String,
    #[n(1)]
    pub(crate) notice: Notice,
    /// Only a probe has a sender. Nothing can reply to the others by itself.
    #[n(2)]
    pub(crate) sender: Option<Address>,
}

#[derive(Default, Encode, Decode)]
pub(crate) struct Moderation {
    /// Whether something waits of which the moderators have not heard.
    #[n(0)]
    pub(crate) has_news: bool,
    #[n(1)]
    pub(crate) notified_ms: u64,
}

/// What the members were last compared with.
#[derive(Default, PartialEq, Encode, Decode)]
pub(crate) struct TeamState {
    #[n(0)]
    pub(crate) name: String,
    /// The directory's version of persons and teams.
    #[n(1)]
    pub(crate) version: u64,
}

/// Who a message is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub(crate) enum Audience {
    /// All members.
    #[n(0)]
    All,
    /// The members who do not get digests.
    #[n(1)]
    SinglePosts,
    /// The members who do.
    #[n(2)]
    Digests,
    /// The owners and moderators.
    #[n(3)]
    Owners,
}

/// A delivery creates this task with an empty value, which stands for the default.
#[derive(Default, Encode, Decode)]
pub(crate) struct Incoming {
    /// How many of the list's addresses that the message is for have been handled.
    #[n(0)]
    pub(crate) handled: usize,
    /// Set once a moderator has approved the message.
    #[n(1)]
    pub(crate) approved_for: Option<Audience>,
}

#[derive(Encode, Decode)]
pub(crate) struct Held {
    #[n(0)]
    pub(crate) held_ms: u64,
    #[n(1)]
    pub(crate) audience: Audience,
    /// In English.
    #[n(2)]
    pub(crate) reason: String,
    #[n(3)]
    pub(crate) author: Option<Address>,
    #[n(4)]
    pub(crate) is_proven: bool,
    #[n(5)]
    pub(crate) subject: String,
    #[n(6)]
    pub(crate) bytes: u64,
    /// The reason, for other languages. From level 26 on.
    #[n(7)]
    pub(crate) cause: Option<Reason>,
}

/// A message that is handed out.
#[derive(Encode, Decode)]
pub(crate) struct Job {
    #[n(0)]
    pub(crate) audience: Audience,
    /// Random. An account gets one copy of each job.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub(crate) id: [u8; 16],
    /// The transaction that brought the message.
    #[n(2)]
    pub(crate) delivery: mailstore::DeliveryId,
    #[n(3)]
    pub(crate) message_id: Option<String>,
    #[n(4)]
    pub(crate) is_utf8: bool,
    /// The fields to sign and the hash of the body; `None` if no domain signs.
    #[n(5)]
    pub(crate) signed_parts: Option<(ObjectValue, ObjectValue)>,
    /// Our signatures for the author's domain.
    #[n(6)]
    pub(crate) author_signatures: String,
    /// The facts for a member that is itself a list.
    #[n(7)]
    pub(crate) facts: String,
}

/// How far a job has got. It is absent at first.
#[derive(Clone, Default, Encode, Decode)]
pub(crate) struct Cursor {
    /// The record of the last member that was handled.
    #[n(0)]
    pub(crate) after: Option<String>,
    #[n(1)]
    pub(crate) is_at_end: bool,
    /// The records of members who are to be tried again.
    #[n(2)]
    pub(crate) deferred: Vec<String>,
    /// When the next attempt at them is due.
    #[n(3)]
    pub(crate) retry_ms: u64,
}
