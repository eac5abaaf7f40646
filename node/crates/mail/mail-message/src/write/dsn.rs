//! Builds a delivery status notification, or DSN (RFC 3464, RFC 6522, RFC 6533). It has a human-readable text, machine-readable
//! status fields, and the original message or its header.
//!
//! Invariants
//! - A DSN is marked as auto-submitted (RFC 3834). The caller sends it from `<>`, so that nothing replies to it.
//! - Untrusted text cannot forge a field or end a part.
//! - A DSN is ASCII with short lines, which every server accepts. Only a message that is returned in full keeps its bytes.
//!
//! Must not know: the wording for people, and its languages.

#[cfg(test)]
mod tests;

use mail_model::{InternalDate, MessageDsn, Returned, StatusCode, typed_address};

use super::date::rfc5322_date;
use super::long_lines::{Piece, Recoder, Recoding};
use super::text;
use crate::downgrade::downgraded;
use crate::limits::{DSN_HEADER_BYTES_MAX, DSN_RETURNED_MESSAGE_BYTES_MAX, OUTPUT_LINE_BYTES_MAX};

/// The delivery outcome, shared by all recipients of one DSN (RFC 3464 2.3.3).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DsnAction {
    /// Delivery failed permanently.
    Failed,
    /// The message is still queued.
    Delayed {
        /// When retries will stop.
        until: InternalDate,
    },
    /// The message was relayed to a server that sends no success DSN.
    Relayed,
    /// The message was delivered to the mailbox.
    Delivered,
    /// The message reached an alias or a forwarding address, and is forwarded from there.
    Expanded,
}

/// One recipient that a DSN reports on. The strings may contain untrusted text.
#[derive(Clone, Copy, Debug)]
pub struct ReportedRecipient<'a> {
    /// The forward path without brackets.
    pub address: &'a str,
    /// `ORCPT`, as in [`mail_model::RecipientDsn::original`].
    pub original: Option<&'a str>,
    /// Whether the original recipient has a copy in a mailbox, so that the DSN concerns only the forwarding.
    pub has_copy: bool,
    /// The enhanced status code.
    pub status: StatusCode,
    /// The reason: a local explanation that completes a sentence, or the remote server's reply with its code. May be empty.
    pub reason: &'a str,
    /// Whether `reason` is a reply from the remote server.
    pub is_reply: bool,
    /// The name of the server that was tried last.
    pub remote: Option<&'a str>,
}

/// The contents of one delivery status notification (DSN).
#[derive(Clone, Copy, Debug)]
pub struct Dsn<'a> {
    /// The name of this server.
    pub host: &'a str,
    /// The transaction id, as given in its `250` reply.
    pub id: &'a str,
    /// Distinguishes the Message-IDs of several DSNs for one transaction. Letters, digits and dots.
    pub id_suffix: &'a str,
    /// The recipient of the DSN, without brackets. Empty for the postmaster.
    pub to: &'a str,
    /// The DSN parameters of the MAIL command.
    pub dsn: &'a MessageDsn,
    /// When the message was accepted.
    pub arrived: InternalDate,
    /// The current time.
    pub date: InternalDate,
    /// The delivery outcome.
    pub action: DsnAction,
    /// The recipients to report on. At least one.
    pub recipients: &'a [ReportedRecipient<'a>],
}

/// What a DSN says to people.
#[derive(Clone, Copy, Debug)]
pub struct DsnText<'a> {
    /// Line breaks and control characters are replaced, and a very long subject is truncated.
    pub subject: &'a str,
    /// The first part, with LF between lines.
    pub body: &'a str,
    /// The value of Content-Language, as in `de, en`.
    pub language: &'a str,
}

impl Dsn<'_> {
    /// Returns how many bytes from the start of the original message [`Self::message`] needs.
    #[must_use]
    pub fn original_bytes_needed(&self) -> usize {
        if self.may_return_full_message() {
            // One extra byte reveals that the message is too large.
            DSN_RETURNED_MESSAGE_BYTES_MAX + 1
        } else {
            DSN_HEADER_BYTES_MAX
        }
    }

    /// Only a failure DSN may return the whole original message (RFC 3461 4.3).
    fn may_return_full_message(&self) -> bool {
        self.action == DsnAction::Failed && self.dsn.returned == Some(Returned::Full)
    }

    /// Whether [`Self::message`] encloses the whole original message, and not only its header.
    #[must_use]
    pub fn returns_full_message(&self, original_prefix: &[u8]) -> bool {
        self.may_return_full_message() && self.can_enclose(original_prefix)
    }

    /// Builds the complete DSN. `original_prefix` holds the first [`Self::original_bytes_needed`] bytes of the original message,
    /// or the whole message if it is shorter. The prefix is empty if the message cannot be read.
    #[must_use]
    pub fn message(&self, wording: DsnText<'_>, original_prefix: &[u8]) -> Vec<u8> {
        let returns_full_message = self.returns_full_message(original_prefix);
        let is_8bit = returns_full_message && !original_prefix.is_ascii();
        let lines = wording.body.lines().map(str::as_bytes);
        let parts = [
            text_part("text/plain", lines.filter(|line| !self.is_delimiter(line))),
            self.status_part().into_bytes(),
            if returns_full_message {
                enclosed_message_part(original_prefix)
            } else {
                text_part("text/rfc822-headers", self.lines_of_header(original_prefix))
            },
        ];
        let mut message = downgraded(self.header(wording, is_8bit).as_bytes());
        for part in parts {
            message.extend_from_slice(format!("\r\n--{}\r\n", self.id).as_bytes());
            message.extend_from_slice(&part);
        }
        message.extend_from_slice(format!("\r\n--{}--\r\n", self.id).as_bytes());
        message
    }

    fn is_delimiter(&self, line: &[u8]) -> bool {
        line.strip_prefix(b"--")
            .is_some_and(|rest| rest.starts_with(self.id.as_bytes()))
    }

    fn can_enclose(&self, message: &[u8]) -> bool {
        let fits = |line: &[u8]| line.len() <= OUTPUT_LINE_BYTES_MAX && !self.is_delimiter(line);
        (1..=DSN_RETURNED_MESSAGE_BYTES_MAX).contains(&message.len()) && whole_lines(message).all(fits)
    }

    fn lines_of_header<'m>(&self, original_prefix: &'m [u8]) -> impl Iterator<Item = &'m [u8]> + Clone {
        let header = original_prefix.get(..DSN_HEADER_BYTES_MAX).unwrap_or(original_prefix);
        whole_lines(header).take_while(|line| !line.is_empty() && !self.is_delimiter(line))
    }

    fn header(&self, wording: DsnText<'_>, is_8bit: bool) -> String {
        let Self {
            host,
            id,
            id_suffix: mark,
            ..
        } = self;
        let to = match self.to {
            "" => format!("postmaster@{host}"),
            to => text::one_line(to),
        };
        let encoding = if is_8bit { EIGHT_BIT_ENCODING_FIELD } else { "" };
        format!(
            "From: Mail delivery <MAILER-DAEMON@{host}>\r\n\
             To: <{to}>\r\n\
             Subject: {subject}\r\n\
             Date: {date}\r\n\
             Message-ID: <notice.{id}.{mark}@{host}>\r\n\
             Auto-Submitted: auto-replied\r\n\
             MIME-Version: 1.0\r\n\
             Content-Language: {language}\r\n\
             Content-Type: multipart/report; report-type=delivery-status;\r\n boundary=\"{id}\"\r\n\
             {encoding}",
            subject = text::one_line(wording.subject),
            language = wording.language,
            date = rfc5322_date(self.date),
        )
    }

    fn status_part(&self) -> String {
        let mut part = "Content-Type: message/delivery-status\r\n\r\n".to_owned();
        if let Some(id) = &self.dsn.envelope_id {
            part += &field("Original-Envelope-Id", id);
        }
        part += &field("Reporting-MTA", &format!("dns; {}", self.host));
        part += &field("Arrival-Date", &rfc5322_date(self.arrived));
        for recipient in self.recipients {
            part += "\r\n";
            part += &self.recipient_fields(recipient);
        }
        part
    }

    fn recipient_fields(&self, recipient: &ReportedRecipient<'_>) -> String {
        let (action, until) = match self.action {
            DsnAction::Failed => ("failed", None),
            DsnAction::Delayed { until } => ("delayed", Some(rfc5322_date(until))),
            DsnAction::Relayed => ("relayed", None),
            DsnAction::Delivered => ("delivered", None),
            DsnAction::Expanded => ("expanded", None),
        };
        let reply = recipient.is_reply.then(|| format!("smtp; {}", recipient.reason));
        let (kind, address) = typed_address(recipient.address);
        let fields = [
            ("Original-Recipient", recipient.original.map(str::to_owned)),
            ("Final-Recipient", Some(format!("{kind}; {address}"))),
            ("Action", Some(action.to_owned())),
            ("Status", Some(recipient.status.to_string())),
            ("Remote-MTA", recipient.remote.map(|name| format!("dns; {name}"))),
            ("Diagnostic-Code", reply),
            ("Will-Retry-Until", until),
        ];
        let present_fields = fields
            .iter()
            .filter_map(|(name, value)| Some(field(name, value.as_ref()?)));
        present_fields.collect()
    }
}

const EIGHT_BIT_ENCODING_FIELD: &str = "Content-Transfer-Encoding: 8bit\r\n";

/// A field of the status part, which is ASCII.
fn field(name: &str, value: &str) -> String {
    let value = text::one_line(value).replace(|letter: char| !letter.is_ascii(), "?");
    text::wrapped(&format!("{name}: {value}")).join("\r\n ") + "\r\n"
}

/// Builds a part from `lines`. The part is encoded as quoted-printable unless all lines are short, printable ASCII.
#[must_use]
pub fn text_part<'l>(kind: &str, lines: impl Iterator<Item = &'l [u8]> + Clone) -> Vec<u8> {
    let is_plain = |line: &[u8]| {
        line.len() <= OUTPUT_LINE_BYTES_MAX && line.iter().all(|byte| matches!(byte, b' '..=b'~' | b'\t'))
    };
    let (recoding, charset_and_encoding) = if lines.clone().all(is_plain) {
        (Recoding::Keep, "us-ascii")
    } else {
        (Recoding::Quote, "utf-8\r\nContent-Transfer-Encoding: quoted-printable")
    };
    let mut part = format!("Content-Type: {kind}; charset={charset_and_encoding}\r\n\r\n").into_bytes();
    let mut recoder = Recoder::for_utf8(recoding);
    for text in lines {
        let (is_long, ends_line) = (false, true);
        recoder.push(
            Piece {
                text,
                is_long,
                ends_line,
            },
            &mut part,
        );
    }
    part
}

/// Builds a part that encloses the whole message. A message with UTF-8 in its header gets the type message/global (RFC 6532 3.7).
fn enclosed_message_part(message: &[u8]) -> Vec<u8> {
    let mut header = whole_lines(message).take_while(|line| !line.is_empty());
    let kind = if header.all(<[u8]>::is_ascii) {
        "rfc822"
    } else {
        "global"
    };
    let encoding = if message.is_ascii() {
        ""
    } else {
        EIGHT_BIT_ENCODING_FIELD
    };
    [
        format!("Content-Type: message/{kind}\r\n{encoding}\r\n").as_bytes(),
        message,
    ]
    .concat()
}

/// The terminated lines of `text`, without their line endings.
fn whole_lines(text: &[u8]) -> impl Iterator<Item = &[u8]> + Clone {
    let lines = text.split_inclusive(|byte| *byte == b'\n');
    lines
        .filter_map(|line| line.strip_suffix(b"\n"))
        .map(|line| line.strip_suffix(b"\r").unwrap_or(line))
}
