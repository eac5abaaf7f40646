//! Reads what a list needs from the header of a message.

use cluster_config::sending::tag;
use mail_message::{Author, EnvelopeAddress, Field, FieldReader, addresses, authors, decode_text};
use mail_model::{Address, is_list_field};

use crate::field::one_line;
use crate::limits::{HEADER_BYTES_MAX, LINE_BYTES_MAX, SUBJECT_BYTES_MAX};

/// Whether a program has written a message (RFC 3834).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Automation {
    /// As far as is known, a person has.
    None,
    /// A program has, by itself.
    Generated,
    /// A program has, in reply to another message.
    Reply,
}

/// The header of a message.
#[derive(Clone, Debug)]
pub struct PostHeader {
    fields: Vec<Field>,
    /// `None` unless there is one From field with one address.
    pub author: Option<Address>,
}

/// The length of the header with which `message` begins, without its empty line; `None` if it has none.
#[must_use]
pub fn header_len(message: &[u8]) -> Option<usize> {
    let mut len = 0;
    for line in message.split_inclusive(|byte| *byte == b'\n') {
        if line == b"\r\n" || line == b"\n" {
            return Some(len);
        }
        len += line.len();
    }
    None
}

impl PostHeader {
    /// Reads the header with which `message` begins.
    #[must_use]
    pub fn read(message: &[u8]) -> Self {
        let header = &message[..header_len(message).unwrap_or(message.len())];
        // Each field has some overhead, and none may be left out: the filter would not remove it from the copies.
        let mut reader = FieldReader::all(HEADER_BYTES_MAX.saturating_mul(100));
        reader.push(header);
        let author = match &authors(header)[..] {
            [Author::Address(address)] => Some(address.clone()),
            _ => None,
        };
        let fields = reader.finish();
        Self { fields, author }
    }

    /// The names of all fields.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.fields
            .iter()
            .filter_map(|field| std::str::from_utf8(&field.name).ok())
    }

    /// The values of the fields of one name, as written.
    pub(crate) fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a [u8]> {
        let named = self
            .fields
            .iter()
            .filter(|field| field.name.eq_ignore_ascii_case(name.as_bytes()));
        named.map(|field| field.value.trim_ascii())
    }

    pub(crate) fn text(&self, name: &str) -> String {
        self.values(name).next().map(decode_text).unwrap_or_default()
    }

    /// The subject, as one line of limited length.
    #[must_use]
    pub fn subject(&self) -> String {
        one_line(&self.text("Subject"), SUBJECT_BYTES_MAX)
    }

    /// The display name in From; may be empty.
    #[must_use]
    pub fn author_name(&self) -> String {
        let first = self
            .values("From")
            .next()
            .and_then(|value| addresses(value).into_iter().next());
        let name = first.and_then(|address| address.name).map(|name| decode_text(&name));
        one_line(&name.unwrap_or_default(), LINE_BYTES_MAX)
    }

    /// The addresses in To and Cc.
    #[must_use]
    pub fn addressees(&self) -> Vec<Address> {
        let address = |named: EnvelopeAddress| {
            let text = [&named.mailbox?[..], b"@", &named.host?[..]].concat();
            Address::new(std::str::from_utf8(&text).ok()?).ok()
        };
        self.values("To")
            .chain(self.values("Cc"))
            .flat_map(addresses)
            .filter_map(address)
            .collect()
    }

    /// The Message-ID without brackets.
    #[must_use]
    pub fn message_id(&self) -> Option<String> {
        let value = String::from_utf8_lossy(self.values("Message-ID").next()?);
        let bare = || value.split_whitespace().next().map(str::to_owned);
        bracketed(&value).into_iter().next().or_else(bare)
    }

    /// The ids of the messages that this one replies to, the nearest first.
    #[must_use]
    pub fn ancestors(&self) -> Vec<String> {
        let ids = |name| {
            self.values(name)
                .flat_map(|value| bracketed(&String::from_utf8_lossy(value)))
        };
        let mut references = Vec::from_iter(ids("References"));
        references.extend(ids("In-Reply-To").take(1));
        references.dedup();
        references.reverse();
        references
    }

    /// Whether a program has written the message.
    #[must_use]
    pub fn automation(&self) -> Automation {
        let word = |name| self.text(name).to_ascii_lowercase();
        let (submitted, precedence) = (word("Auto-Submitted"), word("Precedence"));
        let has_old_mark = ["X-Autoreply", "X-Autorespond"]
            .iter()
            .any(|name| self.values(name).next().is_some());
        // The keyword may have comments around it.
        let has_word = |word| submitted.split([' ', '\t', '(', ')', ';']).any(|found| found == word);
        if has_word("auto-replied") || precedence == "auto_reply" || has_old_mark {
            Automation::Reply
        } else if submitted.is_empty() || has_word("no") && !submitted.contains("auto-") {
            Automation::None
        } else {
            Automation::Generated
        }
    }

    /// Whether a person seems to have written the message to this address. Other mail gets no reply (RFC 3834 section 2).
    #[must_use]
    pub fn is_personal(&self) -> bool {
        self.automation() == Automation::None
            && !matches!(&*self.text("Precedence").to_ascii_lowercase(), "bulk" | "junk" | "list")
            && self.values("List-Id").next().is_none()
    }

    /// Whether the message looks like a bounce or another report on a message.
    pub(crate) fn is_report(&self) -> bool {
        let is_daemon = |author: &Address| matches!(author.local(), "mailer-daemon" | "postmaster");
        let content_type = self.text("Content-Type").to_ascii_lowercase();
        content_type.starts_with("multipart/report")
            || self.has_field("X-Failed-Recipients")
            || self.author.as_ref().is_some_and(is_daemon)
    }

    /// Whether there is a field of this name.
    #[must_use]
    pub fn has_field(&self, name: &str) -> bool {
        self.values(name).next().is_some()
    }

    /// Whether the author asks that the post stay out of archives.
    #[must_use]
    pub fn refuses_archive(&self) -> bool {
        let is_no = |name| self.text(name).eq_ignore_ascii_case("no");
        is_no("X-Archive") || self.values("X-No-Archive").next().is_some() && !is_no("X-No-Archive")
    }

    /// Whether a DKIM signature of the author's domain, or of one above or below it, expires before this time.
    #[must_use]
    pub fn has_signature_expiring_before(&self, time_s: u64) -> bool {
        let Some(author) = &self.author else { return false };
        let author = format!(".{}", author.domain());
        self.values("DKIM-Signature").any(|value| {
            let tags = String::from_utf8_lossy(value).to_ascii_lowercase();
            let signer = format!(".{}", tag(&tags, "d").unwrap_or_default());
            let expires_s = tag(&tags, "x").and_then(|time| time.parse::<u64>().ok());
            (signer.ends_with(&author) || author.ends_with(&signer)) && expires_s.is_some_and(|it| it < time_s)
        })
    }

    /// The names of the fields that a list does not pass on, in lower case.
    #[must_use]
    pub fn list_field_names(&self) -> Vec<String> {
        let names = self.names().filter(|name| is_list_field(name));
        let mut names = Vec::from_iter(names.map(str::to_ascii_lowercase));
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Whether the message has been through `address` of a list before.
    #[must_use]
    pub fn has_been_at(&self, address: &Address) -> bool {
        let (quoted, id) = (address.quoted(), format!("<{}>", crate::links::list_id(address)));
        self.values("X-BeenThere")
            .any(|value| value.eq_ignore_ascii_case(quoted.as_bytes()))
            || self
                .values("List-Id")
                .any(|value| value.to_ascii_lowercase().ends_with(id.as_bytes()))
    }

    /// The address in the first Delivered-To field.
    #[must_use]
    pub fn delivered_to(&self) -> Option<Address> {
        Address::new(std::str::from_utf8(self.values("Delivered-To").next()?).ok()?).ok()
    }

    /// Whether the first Return-Path field is `<>`.
    #[must_use]
    pub fn has_null_sender(&self) -> bool {
        self.values("Return-Path").next().is_some_and(|value| value == b"<>")
    }
}

fn bracketed(text: &str) -> Vec<String> {
    let ids = text
        .split('<')
        .skip(1)
        .filter_map(|rest| Some(rest.split_once('>')?.0.trim()));
    ids.filter(|id| !id.is_empty()).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn header(fields: &str) -> PostHeader {
        PostHeader::read(format!("From: ann@mail.a.org\r\n{fields}\r\n\r\n").as_bytes())
    }

    #[test]
    fn mail_of_programs_and_lists_is_not_personal() {
        for (field, automation, is_personal) in [
            ("Auto-Submitted: No (really)", Automation::None, true),
            ("Auto-Submitted: (vacation) auto-replied", Automation::Reply, false),
            ("Auto-Submitted: x-ticket", Automation::Generated, false),
            (
                "Auto-Submitted: auto-generated (no reply)",
                Automation::Generated,
                false,
            ),
            ("Precedence: Bulk", Automation::None, false),
            ("List-Id: <other.a.org>", Automation::None, false),
        ] {
            let header = header(field);
            assert_eq!(
                (header.automation(), header.is_personal()),
                (automation, is_personal),
                "{field}"
            );
        }
    }

    #[test]
    fn only_the_expiry_of_the_authors_signature_counts() {
        for (tags, expected) in [
            ("d=A.org; x=99", true),
            ("d=a.org; x=100", false),
            ("d=a.org", false),
            ("d=il.a.org; x=9", false),
        ] {
            let header = header(&format!("DKIM-Signature: v=1; {tags}"));
            assert_eq!(header.has_signature_expiring_before(100), expected, "{tags}");
        }
    }
}
