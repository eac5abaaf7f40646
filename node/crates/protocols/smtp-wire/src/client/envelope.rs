//! Writes MAIL and RCPT, each with the parameters that the server has offered.
//!
//! Invariant: no value can end a line. A mailbox has no control character, and other texts are written as xtext.

use std::fmt::Write;

use mail_model::{Mailbox, MessageDsn, Notify, RecipientDsn, Returned, ReversePath};

use super::UnmetRequirement;
use super::extensions::Extensions;

/// The envelope of an outbound transaction.
#[derive(Clone, Debug)]
pub struct Envelope<'a> {
    /// The envelope sender, who receives DSNs.
    pub sender: &'a ReversePath,
    /// The sender's DSN parameters.
    pub dsn: &'a MessageDsn,
    /// The recipients, with their DSN parameters.
    pub recipients: Vec<&'a (Mailbox, RecipientDsn)>,
    /// Whether the message came with SMTPUTF8.
    pub is_utf8: bool,
    /// The size of the message.
    pub bytes: u64,
}

impl Envelope<'_> {
    pub(super) fn mail_command(&self, extensions: &Extensions) -> Result<String, UnmetRequirement> {
        let mut line = format!("MAIL FROM:{}", self.sender);
        if !line.is_ascii() && !extensions.utf8 {
            return Err(UnmetRequirement::Utf8Address);
        }
        if let Some(max) = extensions.bytes_max.filter(|max| self.bytes > max.get()) {
            return Err(UnmetRequirement::Room(max.get()));
        }
        let has_utf8 = !line.is_ascii() || self.recipients.iter().any(|(mailbox, _)| !mailbox.local().is_ascii());
        if extensions.size {
            line += &format!(" SIZE={}", self.bytes);
        }
        // The message has not been read yet. ASCII is also valid as 8BITMIME.
        if extensions.eight_bit {
            line += " BODY=8BITMIME";
        }
        if extensions.utf8 && (self.is_utf8 || has_utf8) {
            line += " SMTPUTF8";
        }
        if extensions.dsn {
            line += match self.dsn.returned {
                Some(Returned::Header) => " RET=HDRS",
                Some(Returned::Full) => " RET=FULL",
                None => "",
            };
            if let Some(id) = &self.dsn.envelope_id {
                line += &format!(" ENVID={}", xtext(id));
            }
        }
        Ok(line)
    }
}

pub(super) fn rcpt_command(
    (mailbox, dsn): &(Mailbox, RecipientDsn),
    extensions: &Extensions,
) -> Result<String, UnmetRequirement> {
    let mut line = format!("RCPT TO:<{mailbox}>");
    if !line.is_ascii() && !extensions.utf8 {
        return Err(UnmetRequirement::Utf8Address);
    }
    if extensions.dsn {
        if let Some(notify) = dsn.notify {
            line += &format!(" NOTIFY={}", notify_value(notify));
        }
        if let Some(original) = &dsn.original {
            line += &format!(" ORCPT={}", xtext(original));
        }
    }
    Ok(line)
}

fn notify_value(notify: Notify) -> String {
    let all = [
        (notify.success, "SUCCESS"),
        (notify.failure, "FAILURE"),
        (notify.delay, "DELAY"),
    ];
    let keywords = Vec::from_iter(
        all.into_iter()
            .filter_map(|(is_wanted, name)| is_wanted.then_some(name)),
    );
    if keywords.is_empty() {
        "NEVER".to_owned()
    } else {
        keywords.join(",")
    }
}

/// Encodes text as xtext (RFC 3461 4).
fn xtext(text: &str) -> String {
    let mut encoded = String::with_capacity(text.len());
    for byte in text.bytes() {
        match char::from(byte) {
            letter @ '!'..='~' if !matches!(letter, '+' | '=') => encoded.push(letter),
            _ => write!(encoded, "+{byte:02X}").expect("writing to a string succeeds"),
        }
    }
    encoded
}
