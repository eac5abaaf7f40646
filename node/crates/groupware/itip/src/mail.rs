//! Writes the mail for a message (RFC 6047).
//!
//! The calendar is an alternative of the text, and its type names the method. Outlook shows any other form as an attachment.

use std::hash::{DefaultHasher, Hash, Hasher};

use mail_message::{encoded_field, one_line, quoted, rfc5322_date, text_part};
use mail_model::{Address, InternalDate};

use crate::outgoing::Message;
use crate::participant::Person;

/// What a mail has beside its [`Message`]. No text can add a field or a part.
pub struct Mail<'a> {
    /// Whoever has acted for the owner. `From` is always the owner, because recipients compare it with the meeting.
    pub sender: Option<&'a Person>,
    /// The addresses for `To`.
    pub to: &'a [Address],
    /// A very long subject is truncated.
    pub subject: &'a str,
    /// Plain text.
    pub text: &'a str,
    /// The tag of the language of both.
    pub language: &'a str,
    /// The time of the change.
    pub date: InternalDate,
    /// The part of the Message-ID before the `@`. Letters, digits and dots.
    pub id: &'a str,
    /// Whether a room has answered by itself (RFC 3834 5).
    pub is_automatic: bool,
}

impl Mail<'_> {
    /// Header and body, which are 7-bit clean.
    #[must_use]
    pub fn write(&self, message: &Message) -> Vec<u8> {
        let calendar_type = format!("text/calendar; method={}", message.topic.method().name());
        let parts = [
            text_part("text/plain", self.text.lines().map(str::as_bytes)),
            text_part(&calendar_type, message.calendar.lines().map(str::as_bytes)),
        ];
        let mut hasher = DefaultHasher::new();
        parts.hash(&mut hasher);
        let boundary = format!("=_{:016x}", hasher.finish());
        let to = Vec::from_iter(self.to.iter().map(|address| format!("<{}>", address.quoted())));
        let fields = [
            ("From", mailbox(&message.from)),
            ("Sender", self.sender.map(mailbox).unwrap_or_default()),
            ("To", to.join(", ")),
            ("Subject", one_line(self.subject)),
            ("Date", rfc5322_date(self.date)),
            ("Message-ID", format!("<{}@{}>", self.id, message.from.address.domain())),
            (
                "Auto-Submitted",
                if self.is_automatic { "auto-replied" } else { "" }.to_owned(),
            ),
            ("MIME-Version", "1.0".to_owned()),
            ("Content-Language", self.language.to_owned()),
            (
                "Content-Type",
                format!("multipart/alternative; boundary=\"{boundary}\""),
            ),
        ];
        let mut mail = Vec::new();
        for (name, value) in fields.iter().filter(|(_, value)| !value.is_empty()) {
            mail.extend(encoded_field(name, value));
        }
        for part in parts {
            mail.extend(format!("\r\n--{boundary}\r\n").into_bytes());
            mail.extend(part);
        }
        mail.extend(format!("\r\n--{boundary}--\r\n").into_bytes());
        mail
    }
}

fn mailbox(person: &Person) -> String {
    // A name without spaces has to fit into one line of the header.
    let name = one_line(&person.name[..person.name.floor_char_boundary(200)]);
    let address = format!("<{}>", person.address.quoted());
    if name.is_empty() {
        address
    } else {
        format!("{} {address}", quoted(&name))
    }
}
