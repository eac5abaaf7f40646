//! Test helpers for this crate and the layer above: replicas of a mail group on memory shelves, a cluster of such groups behind a
//! [`GroupClient`](replication::GroupClient), and messages.

mod cluster;
mod outbound;
mod replica;

pub use cluster::Cluster;
pub use outbound::{N1, N2, forwarded, mailbox, outgoing};
pub use replica::{MailReplica, Replica};
pub use replication::testing::Fault;

use mail_model::{AccountId, FlagSet, GroupId, InternalDate, Keyword, MailboxId, MailboxName, SystemFlags, Uid};

use crate::front::Body;

/// A mail group.
pub const ONE: GroupId = GroupId(1);
/// A second mail group.
pub const TWO: GroupId = GroupId(2);
/// An account.
pub const ANN: AccountId = AccountId(11);
/// A second account.
pub const BOB: AccountId = AccountId(12);

/// The Trash mailbox of a new account.
pub const TRASH: MailboxId = MailboxId(5);
/// The Drafts mailbox of a new account.
pub const DRAFTS: MailboxId = MailboxId(2);
/// The Sent mailbox of a new account.
pub const SENT: MailboxId = MailboxId(3);
/// The Archive mailbox of a new account.
pub const ARCHIVE: MailboxId = MailboxId(6);

/// The arrival date of test messages.
pub const DATE: InternalDate = InternalDate {
    utc_seconds: 1_790_000_000,
    offset_minutes: 120,
};

/// Builds a mailbox name.
///
/// # Panics
/// If the name is invalid.
#[must_use]
pub fn name(text: &str) -> MailboxName {
    MailboxName::new(text).expect("a legal name")
}

/// A UID.
///
/// # Panics
/// If `number` is zero.
#[must_use]
pub fn uid(number: u32) -> Uid {
    Uid::new(number).expect("not zero")
}

/// The UIDs with these numbers.
pub fn uids(numbers: &[u32]) -> Vec<Uid> {
    numbers.iter().map(|number| uid(*number)).collect()
}

/// The UIDs from `first` to `last`, inclusive.
pub fn uid_range(first: u32, last: u32) -> Vec<Uid> {
    (first..=last).map(uid).collect()
}

/// Builds a keyword. Panics if the text is not an atom.
pub fn keyword(text: &str) -> Keyword {
    Keyword::new(text).expect("an atom")
}

/// Builds a set of system flags and keywords.
pub fn flags(system: SystemFlags, keywords: &[&str]) -> FlagSet {
    let keywords = keywords.iter().map(|text| keyword(text)).collect();
    FlagSet { system, keywords }
}

/// A small message with its own Message-ID and subject.
#[must_use]
pub fn message(number: u64) -> Vec<u8> {
    format!(
        "Message-ID: <{number}@test.example>\r\nFrom: ann@test.example\r\nSubject: number {number}\r\n\r\nhello {number}\r\n"
    )
    .into_bytes()
}

/// Returns `len` incompressible bytes.
#[must_use]
pub fn incompressible_bytes(len: usize) -> Vec<u8> {
    let mut state = 1_u32;
    let next = |_| {
        state = state.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
        (state >> 24) as u8
    };
    (0..len).map(next).collect()
}

impl Cluster {
    /// Writes a body to some groups.
    ///
    /// # Panics
    /// If the write fails.
    pub async fn body(&self, groups: &[GroupId], bytes: &[u8]) -> Body {
        let mut writer = self.mailstore().body_writer(groups.iter().copied());
        for chunk in bytes.chunks(100_000) {
            writer.push(chunk).await.expect("chunk is written");
        }
        writer.finish().await.expect("body is finished")
    }
}
