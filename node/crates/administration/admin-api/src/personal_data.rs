//! Reads the data of a person that no other call returns, for a data-protection request. The journal records these reads.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::IdentityRow;

/// Reads what JMAP clients have stored in an account besides mail and cards.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReadPersonalData {
    /// An address of the account.
    pub address: String,
}

/// The reply to [`ReadPersonalData`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PersonalData {
    /// The identities that the owner has changed or added.
    pub identities: Vec<IdentityRow>,
    /// The records of messages that were sent or scheduled by JMAP.
    pub submissions: Vec<SubmissionRecord>,
    /// The preferences of webmail and the account page.
    #[serde(default)]
    pub preferences: Vec<PreferenceRecord>,
    /// The snoozed messages that have not returned yet.
    #[serde(default)]
    pub snoozed: Vec<SnoozeRecord>,
}

/// A snoozed message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SnoozeRecord {
    /// The folder in which it waits.
    pub folder: String,
    /// Its UID there.
    pub uid: u32,
    /// When it returns, in milliseconds since 1970.
    pub until_ms: u64,
    /// The folder that it returns to.
    pub target_folder: String,
}

/// A preference of a person, such as the language or the names of labels.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PreferenceRecord {
    /// Its name.
    pub name: String,
    /// Its value, as the text of JSON. An IMAP client may have stored any other text.
    pub value: String,
}

/// The envelope of a message that was sent or scheduled by JMAP.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SubmissionRecord {
    /// When it was submitted, in milliseconds since 1970.
    pub created_ms: u64,
    /// When it is or was due, in milliseconds since 1970.
    pub send_at_ms: u64,
    /// The envelope sender.
    pub sender: String,
    /// The envelope recipients.
    pub recipients: Vec<String>,
    /// The IP address of the client.
    pub client: String,
}

/// Reads a page of the deleted mail that an account retains, with its content.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReadDeletedMail {
    /// An address of the account.
    pub address: String,
    /// [`DeletedMailPage::next`] of the previous page, or the default for the first page.
    pub from: DeletedMailPosition,
}

/// A byte of an account's deleted mail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedMailPosition {
    /// Identifies the deletion.
    pub deletion: u64,
    /// The former UID of the message.
    pub uid: u32,
    /// The offset in the message.
    pub offset: u64,
}

/// The reply to [`ReadDeletedMail`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedMailPage {
    /// The messages, oldest deletion first. The last one may continue on the next page.
    pub chunks: Vec<DeletedMailChunk>,
    /// Where the next page begins; absent after the last page.
    pub next: Option<DeletedMailPosition>,
}

/// A deleted message or a part of one, without the trace fields that delivery has added.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedMailChunk {
    /// The position of its first byte.
    pub position: DeletedMailPosition,
    /// The folder that the message was in.
    pub folder: String,
    /// When it was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// The size of the whole message.
    pub message_bytes: u64,
    /// The bytes; absent if the message is damaged.
    pub content_base64: Option<String>,
}

/// Reads a page of the deleted cards that an account retains. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReadDeletedCards {
    /// An address of the account.
    pub address: String,
    /// The position of the last card of the previous page; 0 for the first page.
    pub after: u64,
}

/// One deleted card.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedCardRecord {
    /// Orders the deletions of an account.
    pub position: u64,
    /// When it was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// The title of its address book.
    pub book: String,
    /// The card.
    pub vcard: String,
}

/// Reads a page of the deleted events and tasks that an account retains. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReadDeletedEvents {
    /// An address of the account.
    pub address: String,
    /// The position of the last event of the previous page; 0 for the first page.
    pub after: u64,
}

/// One deleted event or task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DeletedEventRecord {
    /// Orders the deletions of an account.
    pub position: u64,
    /// When it was deleted, in milliseconds since 1970.
    pub deleted_ms: u64,
    /// The title of its calendar.
    pub calendar: String,
    /// Its iCalendar object.
    pub text: String,
}
