//! Writes the notification that a filter sends about a new message (RFC 5436 2.7).

use mail_model::{Address, InternalDate, Mailbox};

use super::dsn::text_part;
use super::{encoded_field, rfc5322_date, text};
use crate::quoted;

/// A notification. All its texts may come from the message that it reports.
pub struct Notification<'a> {
    /// The display name of the sender, or an empty string.
    pub name: &'a str,
    /// The sender.
    pub from: &'a Address,
    /// The account whose filter sends it.
    pub owner: &'a Address,
    /// The addresses for To.
    pub to: &'a [Mailbox],
    /// The addresses for Cc.
    pub cc: &'a [Mailbox],
    /// A very long subject is truncated.
    pub subject: &'a str,
    /// 1 is high, 2 normal, and 3 low.
    pub importance: u8,
    /// Further fields. The caller has checked their names.
    pub fields: &'a [(String, String)],
    /// Plain text.
    pub body: &'a str,
    /// The tag of its language, if that is known.
    pub language: Option<&'a str>,
    /// The current time.
    pub date: InternalDate,
    /// The part of the Message-ID before the `@`. Letters, digits and dots.
    pub id: &'a str,
}

impl Notification<'_> {
    /// Header and body.
    #[must_use]
    pub fn message(&self) -> Vec<u8> {
        let from = match text::one_line(&self.name[..self.name.floor_char_boundary(200)]) {
            name if name.is_empty() => format!("<{}>", self.from.quoted()),
            name => format!("{} <{}>", quoted(&name), self.from.quoted()),
        };
        let list = |all: &[Mailbox]| Vec::from_iter(all.iter().map(|to| format!("<{to}>"))).join(", ");
        // A local part in UTF-8 would encode the keyword too, which other programs must recognize.
        let owner = Some(self.owner.quoted()).filter(|owner| owner.is_ascii());
        let owner = owner.map_or_else(String::new, |owner| format!("; owner-email={}", quoted(&owner)));
        let (importance, priority) = match self.importance {
            1 => ("high", "1"),
            3 => ("low", "5"),
            _ => ("", ""),
        };
        let own_fields = [
            ("From", from),
            ("To", list(self.to)),
            ("Cc", list(self.cc)),
            ("Subject", text::one_line(self.subject)),
            ("Date", rfc5322_date(self.date)),
            ("Message-ID", format!("<{}@{}>", self.id, self.from.domain())),
            ("Auto-Submitted", format!("auto-notified{owner}")),
            ("X-Auto-Response-Suppress", "All".to_owned()),
            ("Importance", importance.to_owned()),
            ("X-Priority", priority.to_owned()),
            ("MIME-Version", "1.0".to_owned()),
            ("Content-Language", self.language.unwrap_or_default().to_owned()),
        ];
        let own_fields = own_fields.iter().map(|(name, value)| (*name, value));
        let fields = own_fields.chain(self.fields.iter().map(|(name, value)| (name.as_str(), value)));
        let mut message = Vec::new();
        for (name, value) in fields.filter(|(_, value)| !value.is_empty()) {
            message.extend(encoded_field(name, value));
        }
        message.extend(text_part("text/plain", self.body.lines().map(str::as_bytes)));
        message
    }
}
