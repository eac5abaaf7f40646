//! What the receiving node knows about a message to a mailing list. The list decides later, perhaps days later.
//!
//! Invariant: the facts are the first lines of a message's trace prefix, which only a node writes. No sender can add one.

use crate::{AccountId, Address};

const FIELD: &str = "Holdfast-List: ";

/// The facts about one message. The default, which is that of a bounce or a redirect from this cluster, proves nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListFacts {
    /// The id of the mail transaction.
    pub transaction: Option<[u8; 16]>,
    /// The addresses that have led to the list, with their details.
    pub recipients: Vec<Address>,
    /// The account that had logged in.
    pub submitter: Option<AccountId>,
    /// The From address, if DMARC, SPF or DKIM confirms its domain.
    pub confirmed_author: Option<Address>,
    /// The author, if the message was written on a host of `relay_from`: the From address, or else the envelope sender.
    pub relay_author: Option<Address>,
    /// The list of this cluster that has passed the message on.
    pub parent_list: Option<Address>,
    /// Whether the author's domain is known to have no DMARC record.
    pub has_lenient_policy: bool,
    /// Whether an aligned DKIM signature passes, and covers no field that a list adds or removes.
    pub has_lasting_signature: bool,
}

impl ListFacts {
    /// The facts as header fields, with CRLF.
    #[must_use]
    pub fn fields(&self) -> String {
        let mut facts = Vec::from_iter(self.recipients.iter().map(|address| format!("to {}", address.quoted())));
        facts.extend(
            self.transaction
                .map(|id| format!("id {:032x}", u128::from_be_bytes(id))),
        );
        facts.extend(self.submitter.map(|account| format!("submitter {}", account.0)));
        facts.extend(
            self.confirmed_author
                .iter()
                .map(|address| format!("author {}", address.quoted())),
        );
        facts.extend(
            self.relay_author
                .iter()
                .map(|address| format!("relay-author {}", address.quoted())),
        );
        facts.extend(
            self.parent_list
                .iter()
                .map(|address| format!("parent {}", address.quoted())),
        );
        facts.extend(self.has_lenient_policy.then(|| "policy lenient".to_owned()));
        facts.extend(self.has_lasting_signature.then(|| "signature lasting".to_owned()));
        facts.iter().flat_map(|fact| [FIELD, fact, "\r\n"]).collect()
    }

    /// Reads the facts at the start of a trace prefix. Returns them, and the rest of the prefix.
    #[must_use]
    pub fn split(mut prefix: &[u8]) -> (Self, &[u8]) {
        let mut facts = Self::default();
        while let Some(rest) = prefix.strip_prefix(FIELD.as_bytes()) {
            let end = rest
                .iter()
                .position(|byte| *byte == b'\n')
                .map_or(rest.len(), |end| end + 1);
            let line = String::from_utf8_lossy(&rest[..end]);
            match line.trim_end().split_once(' ') {
                Some(("to", text)) => facts.recipients.extend(Address::new(text)),
                Some(("id", text)) => facts.transaction = u128::from_str_radix(text, 16).ok().map(u128::to_be_bytes),
                Some(("submitter", text)) => facts.submitter = text.parse().ok().map(AccountId),
                Some(("author", text)) => facts.confirmed_author = Address::new(text).ok(),
                Some(("relay-author", text)) => facts.relay_author = Address::new(text).ok(),
                Some(("parent", text)) => facts.parent_list = Address::new(text).ok(),
                Some(("policy", "lenient")) => facts.has_lenient_policy = true,
                Some(("signature", "lasting")) => facts.has_lasting_signature = true,
                _ => {}
            }
            prefix = &rest[end..];
        }
        (facts, prefix)
    }
}

/// Whether a list removes the header fields of this name from a post, and may add its own.
#[must_use]
pub fn is_list_field(name: &str) -> bool {
    const NAMES: [&str; 9] = [
        "Precedence",
        "Archived-At",
        "Return-Path",
        "Errors-To",
        "Approved",
        "Disposition-Notification-To",
        "Return-Receipt-To",
        "X-Confirm-Reading-To",
        "Holdfast-List",
    ];
    name.get(..5).is_some_and(|start| start.eq_ignore_ascii_case("List-"))
        || NAMES.iter().any(|known| known.eq_ignore_ascii_case(name))
}
