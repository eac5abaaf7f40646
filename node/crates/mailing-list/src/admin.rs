//! The calls of the admin API for mailing lists. `cluster_config::admin` has the rules for all calls. All need level 17.
//!
//! The field `list` of a call is any address of the list.

use std::collections::BTreeMap;

use cluster_config::admin::{Call, Done, Page};
use serde::{Deserialize, Serialize};

macro_rules! call {
    ($name:ident, $path:literal, $reply:ty, $is_change:literal) => {
        impl Call for $name {
            const PATH: &'static str = concat!("/v1/mailing-list/", $path);
            const IS_CHANGE: bool = $is_change;
            type Reply = $reply;
        }
    };
}

/// Defines calls whose fields need no explanation of their own.
macro_rules! calls {
    ($(#[doc = $doc:literal] $name:ident { $($field:ident: $type:ty),* } $path:literal -> $reply:ty, change: $is_change:literal;)*) => {$(
        #[doc = $doc]
        #[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "the description of the call covers its fields")]
        pub struct $name {
            $(pub $field: $type),*
        }
        call!($name, $path, $reply, $is_change);
    )*};
}

calls! {
    /// Lists all lists that are not disabled, by address.
    ListLists {} "list" -> Vec<ListSummary>, change: false;
    /// Describes a list. The reply is `None` if no account has the address.
    GetList { list: String } "show" -> Option<ListRow>, change: false;
    /// Creates a list, or completes an interrupted creation. The list never exists without these settings.
    CreateList { address: String, settings: Vec<(String, String)> } "create" -> ListRow, change: true;
    /// Changes settings: all, or none if one is invalid.
    ChangeList { list: String, settings: Vec<(String, String)> } "set" -> Done, change: true;
    /// Lists a page of members, in a fixed order. `after` is the last address of the previous page.
    ListMembers { list: String, after: Option<String> } "member/list" -> Page<MemberRow>, change: false;
    /// Adds members without asking them. Those who are members stay as they are.
    AddMembers { list: String, members: Vec<NewMember>, sends_welcome: bool } "member/add" -> Vec<MemberOutcome>, change: true;
    /// Removes members, and tells nobody.
    RemoveMembers { list: String, members: Vec<MemberAddress> } "member/remove" -> Vec<MemberOutcome>, change: true;
    /// Changes one member.
    ChangeMember { list: String, address: String, change: MemberChange } "member/set" -> MemberRow, change: true;
    /// Lists what waits for a moderator.
    ListHeld { list: String } "held" -> HeldReport, change: false;
    /// Decides on a held post, which `item` names by its number, or on a request to join, which it names by its address.
    Moderate { list: String, item: String, decision: Moderation } "moderate" -> Done, change: true;
    /// Sends a digest now. The reply is the number of its posts.
    SendDigest { list: String } "digest" -> usize, change: true;
    /// Removes a post from the archive.
    RemovePost { list: String, post: PostName } "remove-post" -> Done, change: true;
    /// Sends or drops the messages that a restore of the cluster has set aside. The reply is their number.
    SettleRestored { list: String, sends: bool } "restored" -> usize, change: true;
    /// Stores the URLs of a pipermail archive, each with the id of its post.
    SetOldUrls { list: String, old_urls: Vec<(OldPath, String)> } "import/old-urls" -> Done, change: true;
    /// Records that an import has brought what the keys stand for. A key has ASCII letters, digits and slashes.
    MarkImported { list: String, import_keys: Vec<String> } "import/mark" -> Done, change: true;
    /// Tells for each key whether [`MarkImported`] has recorded it.
    FindImported { list: String, import_keys: Vec<String> } "import/find" -> Vec<bool>, change: false;
}

/// One line of the list of lists.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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

/// Whether a member gets mail; see [`crate::MemberState`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberAddress {
    /// The address.
    pub address: String,
}

/// Changes to a member. An absent field leaves its value unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldReport {
    /// The posts.
    pub posts: Vec<HeldPostRow>,
    /// The requests to join. `joined_ms` is the time of the request.
    pub requests: Vec<MemberRow>,
}

/// A held post.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum PostName {
    /// See [`crate::archive::post_id`].
    Id(String),
    /// The number of its page in an imported pipermail archive.
    OldPage(u64),
}

/// A URL of a pipermail archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum OldPath {
    /// The page `NNNNNN.html`.
    Page(u64),
    /// An attachment, or a page whose number is not unique, by its path below the archive.
    #[serde(rename = "attachment")]
    File(String),
}
