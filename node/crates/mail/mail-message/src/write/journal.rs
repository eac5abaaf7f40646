//! Writes an envelope journal report (MS-XJRNL): a text part with the envelope, and the message as an attachment.
//!
//! Invariant: each party has exactly one line in the text, and nothing in the message can add a line.

use std::collections::BTreeSet;

use mail_model::{Address, InternalDate, Mailbox};

use super::{encoded_field, one_line, rfc5322_date, text_part};
use crate::{Field, FieldReader, addresses};

const FIELDS: &[&str] = &["Subject", "Message-ID", "To", "Cc", "Resent-To", "Resent-Cc"];

/// One recipient of a journaled message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct JournalRecipient {
    /// The address that gets the message.
    pub address: String,
    /// The address that the message was sent to. It differs for an alias, a list or forwarding.
    pub named: String,
    /// Whether an account has forwarded or redirected the message.
    pub is_forwarded: bool,
}

/// A journal report, without its message.
pub struct JournalReport<'a> {
    /// The author of the report.
    pub from: &'a Address,
    /// The archive.
    pub to: &'a Mailbox,
    /// The current time.
    pub date: InternalDate,
    /// The part of the report's Message-ID before the `@`. Letters, digits and dots.
    pub id: &'a str,
    /// Letters and digits that the author of the message cannot guess.
    pub boundary: &'a str,
    /// The reverse path of the message without brackets; empty for `<>`.
    pub sender: &'a str,
    /// The address of the account that has sent the message, if one has.
    pub account: Option<&'a str>,
    /// The recipients of the message.
    pub recipients: &'a [JournalRecipient],
}

impl JournalReport<'_> {
    /// The bytes before the message, which has this `header`.
    #[must_use]
    pub fn head(&self, header: &[u8]) -> Vec<u8> {
        let mut reader = FieldReader::new(FIELDS, usize::MAX);
        reader.push(header);
        let fields = reader.finish();
        let subject = fields_named(&fields, &["Subject"]).first().map(|field| field.text());
        let subject = one_line(&subject.unwrap_or_default());
        let lines = self.envelope(&fields, &subject);
        let (from, to, boundary) = (self.from.quoted(), self.to, self.boundary);
        let opening = format!(
            "From: Holdfast <{from}>\r\nTo: <{to}>\r\nDate: {date}\r\nMessage-ID: <{id}@{domain}>\r\n",
            date = rfc5322_date(self.date),
            id = self.id,
            domain = self.from.domain(),
        );
        let marks = format!(
            "X-MS-Journal-Report:\r\nAuto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n\
             Content-Type: multipart/mixed; boundary=\"{boundary}\"\r\nContent-Transfer-Encoding: 8bit\r\n\r\n--{boundary}\r\n"
        );
        let attachment =
            format!("\r\n--{boundary}\r\nContent-Type: message/rfc822\r\nContent-Transfer-Encoding: 8bit\r\n\r\n");
        [
            opening.into_bytes(),
            encoded_field("Subject", &subject),
            marks.into_bytes(),
            text_part("text/plain", lines.iter().map(String::as_bytes)),
            attachment.into_bytes(),
        ]
        .concat()
    }

    /// The bytes after the message. The first line break belongs to the boundary, so the message keeps its own end.
    #[must_use]
    pub fn tail(&self) -> Vec<u8> {
        format!("\r\n--{}--\r\n", self.boundary).into_bytes()
    }

    fn envelope(&self, fields: &[Field], subject: &str) -> Vec<String> {
        let ids = fields_named(fields, &["Message-ID"]);
        let id = ids
            .first()
            .map(|field| one_line(&String::from_utf8_lossy(&field.value)));
        let sender = if self.sender.is_empty() { "<>" } else { self.sender };
        let mut lines = vec![
            format!("Sender: {sender}"),
            format!("Subject: {subject}"),
            format!("Message-ID: {}", id.unwrap_or_default()),
        ];
        lines.extend(self.account.map(|account| format!("Mailbox: {account}")));
        let (to, cc) = (shown(fields, &["To", "Resent-To"]), shown(fields, &["Cc", "Resent-Cc"]));
        for recipient in self.recipients {
            let (address, named) = (&recipient.address, &recipient.named);
            let (own, original) = (Address::new(address).ok(), Address::new(named).ok());
            let kind = match &original {
                Some(original) if to.contains(original) => "To",
                Some(original) if cc.contains(original) => "Cc",
                _ => "Bcc",
            };
            let is_direct = address == named || own.is_some() && own == original;
            let route = if recipient.is_forwarded {
                "Forwarded"
            } else {
                "Expanded"
            };
            lines.push(if is_direct {
                format!("{kind}: {address}")
            } else {
                format!("{kind}: {address}, {route}: {named}")
            });
        }
        Vec::from_iter(lines.iter().map(|line| line.replace(char::is_control, " ")))
    }
}

fn fields_named<'f>(fields: &'f [Field], names: &[&str]) -> Vec<&'f Field> {
    let is_named = |field: &&Field| {
        names
            .iter()
            .any(|name| field.name.eq_ignore_ascii_case(name.as_bytes()))
    };
    fields.iter().filter(is_named).collect()
}

/// The addresses in the fields with these names.
fn shown(fields: &[Field], names: &[&str]) -> BTreeSet<Address> {
    let mut found = BTreeSet::new();
    for field in fields_named(fields, names) {
        for address in addresses(&field.value) {
            if let (Some(local), Some(host)) = (&address.mailbox, &address.host) {
                let (local, host) = (String::from_utf8_lossy(&local.0), String::from_utf8_lossy(&host.0));
                found.extend(Address::new(&format!("{local}@{host}")).ok());
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn report_has_one_line_for_each_party_and_the_message_unchanged() {
        let message = "To: Team <TEAM@a.org>\r\nCc: cy@b.org\r\nMessage-ID: <1@a.org>\r\n\
                       Subject: =?utf-8?q?Gr=C3=BC=C3=9Fe=0D=0ABcc:_eve@b.org?=\r\n\r\nGr\u{fc}\u{df}e\r\n";
        let recipient = |address: &str, named: &str, is_forwarded| JournalRecipient {
            address: address.to_owned(),
            named: named.to_owned(),
            is_forwarded,
        };
        let recipients = [
            recipient("bob@a.org", "team@a.org", false),
            recipient("cy@b.org", "Cy@b.org", false),
            recipient("dan@c.org", "dan@a.org", true),
        ];
        let report = JournalReport {
            from: &Address::new("postmaster@a.org").unwrap(),
            to: &Mailbox::parse("in@archive.example").unwrap(),
            date: InternalDate::default(),
            id: "1",
            boundary: "b1",
            sender: "",
            account: Some("ann@a.org"),
            recipients: &recipients,
        };
        let head = report.head(message.as_bytes());
        assert!(head.is_ascii());
        let bytes = [head, message.as_bytes().to_vec(), report.tail()].concat();
        let parsed = mail_parser::MessageParser::new().parse(&bytes).unwrap();
        let text = parsed.body_text(0).unwrap();
        let expected = [
            "Sender: <>",
            "Subject: Gr\u{fc}\u{df}e Bcc: eve@b.org",
            "Message-ID: <1@a.org>",
            "Mailbox: ann@a.org",
            "To: bob@a.org, Expanded: team@a.org",
            "Cc: cy@b.org",
            "Bcc: dan@c.org, Forwarded: dan@a.org",
        ];
        assert_eq!(Vec::from_iter(text.trim_end().lines()), expected);
        assert!(parsed.attachments().next().unwrap().is_message());
        assert!(bytes.ends_with(format!("8bit\r\n\r\n{message}\r\n--b1--\r\n").as_bytes()));
    }
}
