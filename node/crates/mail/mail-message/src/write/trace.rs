//! The trace fields that a delivery prepends to a message (RFC 5321 4.4, DESIGN M1).
//!
//! Invariants: lines end with CR LF and have at most 998 octets, or 78 unless a single name is longer. Untrusted input cannot
//! terminate a field or open a comment.

use std::net::IpAddr;

use mail_model::{Address, Domain, ForwardPath, Host, InternalDate, ReversePath};

use super::date::rfc5322_date;
use crate::limits::TRACE_NAME_BYTES_MAX;

/// The line length for folding (RFC 5322 2.1.1 advises 78), including the punctuation that may follow a word.
const FOLD_BYTES: usize = 78;

/// One Received field (RFC 5321 4.4).
#[derive(Clone, Copy, Debug)]
pub struct Received<'a> {
    /// The client's HELO name.
    pub hello: &'a str,
    /// The client's address. `None` over a unix socket.
    pub peer: Option<IpAddr>,
    /// The DNS-confirmed name of that address, if known.
    pub peer_name: Option<&'a Domain>,
    /// The name of this server.
    pub by: &'a str,
    /// The protocol name from RFC 3848, such as `ESMTPS` or `LMTP`.
    pub protocol: &'a str,
    /// The id of the message in the delivery log.
    pub id: &'a str,
    /// The recipient, if there is only one. Multiple recipients must not learn of each other.
    pub only_recipient: Option<&'a ForwardPath>,
    /// When the message was completely received.
    pub date: InternalDate,
}

impl Received<'_> {
    /// Whether `protocol` is one with SMTPUTF8 (RFC 6531 4.3).
    #[must_use]
    pub fn is_utf8(protocol: &str) -> bool {
        protocol.starts_with("UTF8")
    }

    /// Extracts the protocol name from the trace `fields` of a delivery.
    #[must_use]
    pub fn protocol_in(fields: &[u8]) -> Option<&str> {
        let (_, field) = std::str::from_utf8(fields).ok()?.split_once("\nReceived:")?;
        let words: Vec<_> = field.split_ascii_whitespace().collect();
        words.windows(3).find_map(|words| match words {
            ["with", protocol, "id"] => Some(*protocol),
            _ => None,
        })
    }

    /// The field with its folds and last CR LF.
    #[must_use]
    pub fn field(&self) -> String {
        let mut folder = LineFolder::new("Received:");
        folder.push(&format!("from {}", sanitize(self.hello)));
        if let Some(peer) = self.peer {
            let name = self.peer_name.map_or("unknown", Domain::as_str);
            folder.push(&format!("({name} {})", Host::Literal(peer)));
        }
        self.finish_field(folder)
    }

    /// The field without the client's name and address. Used for outbound mail, where these would reveal the user's location.
    #[must_use]
    pub fn field_without_client(&self) -> String {
        self.finish_field(LineFolder::new("Received:"))
    }

    fn finish_field(&self, mut folder: LineFolder) -> String {
        folder.push(&format!("by {}", sanitize(self.by)));
        folder.push(&format!("with {}", sanitize(self.protocol)));
        folder.push(&format!("id {}", sanitize(self.id)));
        if let Some(recipient) = self.only_recipient {
            folder.push(&format!("for <{recipient}>"));
        }
        folder.append_unfolded(';');
        folder.push(&rfc5322_date(self.date));
        folder.text.push_str("\r\n");
        folder.text
    }
}

/// Whether the client was authenticated, according to the trace fields of a delivery (RFC 3848).
#[must_use]
pub fn was_authenticated(trace: &[u8]) -> bool {
    let trace = String::from_utf8_lossy(trace);
    let Some((_, received)) = trace.split_once("\r\nReceived:") else {
        return false;
    };
    // The client controls the word after "from", and the recipient later in the field.
    let mut words = received
        .split_ascii_whitespace()
        .skip(2)
        .skip_while(|word| *word != "by");
    words.nth(3).is_some_and(|protocol| protocol.ends_with('A'))
}

/// The Return-Path field, the only place where the envelope sender is stored.
#[must_use]
pub fn return_path_field(reverse_path: &ReversePath) -> String {
    format!("Return-Path: {reverse_path}\r\n")
}

/// The Delivered-To field, which is used to detect alias loops.
#[must_use]
pub fn delivered_to_field(address: &Address) -> String {
    format!("Delivered-To: {}\r\n", address.quoted())
}

/// Sanitizes an untrusted name by replacing every character that is invalid in both domain names and address literals.
fn sanitize(name: &str) -> String {
    let is_safe = |c: &char| c.is_ascii_alphanumeric() || "-_.:[]".contains(*c);
    name.chars()
        .map(|c| if is_safe(&c) { c } else { '?' })
        .take(TRACE_NAME_BYTES_MAX)
        .collect()
}

/// Joins words, folding where a line would become too long.
struct LineFolder {
    text: String,
    line_bytes: usize,
}

impl LineFolder {
    fn new(name: &str) -> Self {
        Self {
            text: name.to_owned(),
            line_bytes: name.len(),
        }
    }

    fn push(&mut self, word: &str) {
        if self.line_bytes + 1 + word.len() < FOLD_BYTES {
            self.text.push(' ');
            self.line_bytes += 1;
        } else {
            self.text.push_str("\r\n\t");
            self.line_bytes = 1;
        }
        self.text.push_str(word);
        self.line_bytes += word.len();
    }

    /// Appends `mark` directly after the last word, without folding.
    fn append_unfolded(&mut self, mark: char) {
        self.text.push(mark);
        self.line_bytes += mark.len_utf8();
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Mailbox;

    use super::*;

    fn mailbox(local: &str) -> Mailbox {
        let host = Host::Domain(Domain::new("demo.test").unwrap());
        Mailbox::new(local.to_owned(), host).unwrap()
    }

    fn recipient(local: &str) -> ForwardPath {
        ForwardPath::Mailbox(mailbox(local))
    }

    fn received<'a>(hello: &'a str, peer: Option<&str>, only_recipient: Option<&'a ForwardPath>) -> String {
        Received {
            hello,
            peer: peer.map(|peer| peer.parse().unwrap()),
            peer_name: None,
            by: "n1.demo.test",
            protocol: "ESMTPS",
            id: "4f2a",
            only_recipient,
            date: InternalDate::default(),
        }
        .field()
    }

    #[test]
    fn received_field_records_how_the_message_arrived() {
        assert_eq!(
            received("mail.example.org", Some("192.0.2.1"), Some(&recipient("ann"))),
            "Received: from mail.example.org (unknown [192.0.2.1]) by n1.demo.test\r\n\
             \twith ESMTPS id 4f2a for <ann@demo.test>; Thu, 01 Jan 1970 00:00:00 +0000\r\n"
        );
        assert!(received("x", Some("2001:db8::1"), None).contains("(unknown [IPv6:2001:db8::1])"));
        assert!(
            received("x", None, None).starts_with("Received: from x by n1.demo.test with ESMTPS id 4f2a;\r\n\tThu")
        );
    }

    #[test]
    fn untrusted_name_cannot_forge_a_field() {
        let field = received("x (y)\r\nSubject: z;", None, None);
        assert!(field.starts_with("Received: from x??y???Subject:?z? by "), "{field}");
    }

    #[test]
    fn no_line_is_too_long() {
        let long = recipient(&"\" ".repeat(128));
        let field = received(&"x".repeat(1_000), Some("::1"), Some(&long));
        assert!(field.split("\r\n").all(|line| line.len() <= 998));
        let field = received(
            "mail.example.org",
            Some("2001:db8:1:2:3:4:5:6"),
            Some(&recipient("ann")),
        );
        assert!(field.split("\r\n").all(|line| line.len() <= 78), "{field}");
    }

    #[test]
    fn envelope_is_recorded_in_trace_fields() {
        assert_eq!(return_path_field(&ReversePath::Null), "Return-Path: <>\r\n");
        let field = return_path_field(&ReversePath::Mailbox(mailbox("Ann Lee")));
        assert_eq!(field, "Return-Path: <\"Ann Lee\"@demo.test>\r\n");
        let address = Address::new("ann@Demo.test").unwrap();
        assert_eq!(delivered_to_field(&address), "Delivered-To: ann@demo.test\r\n");
    }
}
