//! What a script may know besides the message.

use mail_model::{Address, Domain, InternalDate, Mailbox, SpecialUse};

/// The circumstances of one delivery to one account.
#[derive(Clone, Debug)]
pub struct Facts {
    /// The envelope sender; `None` for `<>`.
    pub sender: Option<Mailbox>,
    /// The envelope recipient, as the client gave it.
    pub recipient: String,
    /// The time of the delivery, in the local time zone.
    pub now: InternalDate,
    /// How certain it is that the message is spam, 0 to 100; `None` if nothing has checked it.
    pub spam_percent: Option<u8>,
    /// Whether the message has a virus; `None` if no scanner has checked it.
    pub has_virus: Option<bool>,
    /// The account's addresses and aliases, the primary one first.
    pub own_addresses: Vec<Address>,
    /// The account's mailboxes that can hold messages.
    pub mailboxes: Vec<KnownMailbox>,
    /// The ids that `duplicate` has seen in earlier messages. It is enough to list those that the run asks for.
    pub duplicates: Vec<DuplicateId>,
    /// The name of this server. A script that reads it also needs [`Self::own_addresses`].
    pub host: Option<Domain>,
    /// Why `addheader` and `deleteheader` are ignored for this message, if they are.
    pub why_no_header_edits: Option<&'static str>,
}

impl Facts {
    /// Facts with an envelope and a time, and nothing else.
    #[must_use]
    pub fn new(sender: Option<Mailbox>, recipient: String, now: InternalDate) -> Self {
        Self {
            sender,
            recipient,
            now,
            spam_percent: None,
            has_virus: None,
            own_addresses: Vec::new(),
            mailboxes: Vec::new(),
            duplicates: Vec::new(),
            host: None,
            why_no_header_edits: None,
        }
    }
}

/// A mailbox of the account.
#[derive(Clone, Debug)]
pub struct KnownMailbox {
    /// Its full name.
    pub name: String,
    /// Its special uses.
    pub uses: Vec<SpecialUse>,
}

/// What identifies a message for `duplicate` (RFC 7352 3).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DuplicateId {
    /// Separates the lists of different tests.
    pub handle: String,
    /// The Message-ID, or what the script uses in its place.
    pub value: String,
}

/// A `duplicate` test that a run has made. The id must be recorded together with the delivery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DuplicateCheck {
    /// The id.
    pub id: DuplicateId,
    /// How long to remember it.
    pub seconds: u64,
    /// Whether that time starts again with each duplicate.
    pub renews: bool,
}
