//! Calls about mailing lists.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists all lists that are not disabled, by address.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListLists {
    /// Lists only those whose addresses sort after this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Lists at most so many.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<usize>,
}

/// Describes a list. The reply is `None` if no account has the address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetList {
    /// Any address of the list.
    pub list: String,
}

/// Creates a list, or completes an interrupted creation. The list never exists without these settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CreateList {
    /// The address of the new list.
    pub address: String,
    /// Pairs of the name of a setting and its value.
    pub settings: Vec<(String, String)>,
}

/// Removes a list, like [`RemoveAccount`](crate::RemoveAccount), and refuses the account of a person. The list may be disabled,
/// and its group may be down.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveList {
    /// Any address of the list.
    pub list: String,
}

/// Changes settings: all, or none if one is invalid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeList {
    /// Any address of the list.
    pub list: String,
    /// Pairs of the name of a setting and its value.
    pub settings: Vec<(String, String)>,
}

/// Lists a page of members, in a fixed order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListMembers {
    /// Any address of the list.
    pub list: String,
    /// The last address of the previous page.
    pub after: Option<String>,
}

/// Adds members without asking them. Those who are members stay as they are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddMembers {
    /// Any address of the list.
    pub list: String,
    /// The members.
    pub members: Vec<NewMember>,
    /// Whether new members get the welcome message.
    pub sends_welcome: bool,
}

/// Removes members, and tells nobody.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveMembers {
    /// Any address of the list.
    pub list: String,
    /// The members.
    pub members: Vec<MemberAddress>,
}

/// Changes one member.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeMember {
    /// Any address of the list.
    pub list: String,
    /// The address of the member.
    pub address: String,
    /// The new values.
    pub change: MemberChange,
}

/// Lists what waits for a moderator.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListHeld {
    /// Any address of the list.
    pub list: String,
}

/// Decides on a held post, which `item` names by its number, or on a request to join, which it names by its address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Moderate {
    /// Any address of the list.
    pub list: String,
    /// The number of a post, or the address of a request.
    pub item: String,
    /// The decision.
    pub decision: Moderation,
}

/// Sends a digest now. The reply is the number of its posts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SendDigest {
    /// Any address of the list.
    pub list: String,
}

/// Removes a post from the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemovePost {
    /// Any address of the list.
    pub list: String,
    /// The post.
    pub post: PostName,
}

/// Sends or drops the messages that a restore of the cluster has set aside. The reply is their number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SettleRestored {
    /// Any address of the list.
    pub list: String,
    /// Whether to send the messages. Otherwise they are dropped.
    pub sends: bool,
}

/// Stores the URLs of a pipermail archive, each with the id of its post.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetOldUrls {
    /// Any address of the list.
    pub list: String,
    /// Pairs of an old path and the id of its post.
    pub old_urls: Vec<(OldPath, String)>,
}

/// Records that an import has brought what the keys stand for. A key has ASCII letters, digits and slashes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MarkImported {
    /// Any address of the list.
    pub list: String,
    /// The keys.
    pub import_keys: Vec<String>,
}

/// Tells for each key whether [`MarkImported`] has recorded it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FindImported {
    /// Any address of the list.
    pub list: String,
    /// The keys.
    pub import_keys: Vec<String>,
}

/// One line of the list of lists.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListSummary {
    /// The primary address.
    pub address: String,
    /// The number of members. This and the following fields are `None` if the list's group does not answer.
    pub members: Option<usize>,
    /// The setting `description`.
    pub description: Option<String>,
    /// The setting `archive`.
    pub archive: Option<String>,
    /// The setting `paused`.
    pub is_paused: Option<bool>,
}

/// One list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListRow {
    /// The primary address.
    pub address: String,
    /// All addresses for posts.
    pub addresses: Vec<String>,
    /// Its page; `None` if the node serves no pages.
    pub url: Option<String>,
    /// The number of members.
    pub members: usize,
    /// The value of every setting.
    pub settings: BTreeMap<String, String>,
    /// Messages that the list has not decided on yet.
    pub incoming: usize,
    /// Posts that wait for a moderator.
    pub held: usize,
    /// Requests to join that wait for a moderator.
    pub requests: usize,
    /// Messages that are not queued for all members yet.
    pub outgoing: usize,
    /// Posts that wait for the next digest.
    pub digest: usize,
    /// Messages that a restore of the cluster has set aside.
    pub restored: usize,
}

/// Whether a member gets mail; see `mailing_list::MemberState`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DeliveryState {
    /// Mail is sent.
    #[default]
    Active,
    /// The member or an owner has stopped it.
    Paused,
    /// Bounces have stopped it.
    Disabled,
}

/// A member as it is added.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NewMember {
    /// The address, with its capitals.
    pub address: String,
    /// The name; may be empty.
    pub name: String,
    /// Whether mail is sent.
    pub state: DeliveryState,
    /// Whether the member gets digests in place of single posts.
    pub is_digest: bool,
    /// Whether the member's posts are held.
    pub is_moderated: bool,
}

/// A member of a list.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "ListMemberRow")]
pub struct MemberRow {
    /// What can be set.
    #[serde(flatten)]
    pub member: NewMember,
    /// Whether the membership comes from the list's team.
    pub is_from_team: bool,
    /// In milliseconds since 1970.
    pub joined_ms: u64,
    /// The recent days that had a bounce.
    pub bounce_days: u64,
    /// When the last one was counted.
    pub last_bounce_ms: Option<u64>,
    /// Its reason.
    pub bounce_reason: Option<String>,
}

/// Names a member. The audit log shortens a list of such rows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MemberAddress {
    /// The address.
    pub address: String,
}

/// Changes to a member. An absent field leaves its value unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MemberChange {
    /// See [`NewMember::name`].
    pub name: Option<String>,
    /// See [`NewMember::is_digest`].
    pub is_digest: Option<bool>,
    /// Whether mail is stopped. `false` also enables a member that bounces have disabled.
    pub is_paused: Option<bool>,
    /// See [`NewMember::is_moderated`].
    pub is_moderated: Option<bool>,
}

/// What has become of an address that was to be added or removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MemberOutcome {
    /// It is added, or removed.
    Done,
    /// It was a member already.
    Existing,
    /// It is a member through the list's team, so it is paused and not removed.
    Paused,
    /// It is no member.
    Absent,
    /// The list bans it.
    Banned,
    /// It is an address of the list itself.
    OwnAddress,
    /// It is no address.
    Invalid,
}

/// What waits for a moderator, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HeldReport {
    /// The posts.
    pub posts: Vec<HeldPostRow>,
    /// The requests to join. `joined_ms` is the time of the request.
    pub requests: Vec<MemberRow>,
}

/// A held post.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HeldPostRow {
    /// Identifies it in its list.
    pub number: u32,
    /// When it was held, in milliseconds since 1970.
    pub held_ms: u64,
    /// Why.
    pub reason: String,
    /// The address in From.
    pub author: Option<String>,
    /// Whether that address is proven.
    pub is_proven: bool,
    /// Its subject.
    pub subject: String,
    /// Its size.
    pub bytes: u64,
    /// Whether it is for the owners, and no post.
    pub is_for_owners: bool,
}

/// A moderator's decision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Moderation {
    /// The post is sent, or the person joins.
    Approve,
    /// The sender is told. The author of a post gets this reason, which may be empty.
    Reject(String),
    /// The post is dropped.
    Discard,
}

/// Names a post in the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum PostName {
    /// See `mailing_list::archive::post_id`.
    Id(String),
    /// The number of its page in an imported pipermail archive.
    OldPage(u64),
}

/// A URL of a pipermail archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum OldPath {
    /// The page `NNNNNN.html`.
    Page(u64),
    /// An attachment, or a page whose number is not unique, by its path below the archive.
    #[serde(rename = "attachment")]
    File(String),
}
