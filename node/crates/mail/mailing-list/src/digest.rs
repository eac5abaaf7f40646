//! The frame of a digest: a table of contents, and the posts as a `multipart/digest` (RFC 2046 section 5.1.5).

use localization::Language;
use mail_message::rfc5322_date;
use mail_model::{InternalDate, ListRole};
use minicbor::{Decode, Encode};

use crate::field::{phrase, text_part, unstructured};
use crate::{Links, Settings};

/// A post that waits for a digest.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DigestItem {
    /// When it was accepted, in milliseconds since 1970.
    #[n(0)]
    pub accepted_ms: u64,
    /// The name of its author, or else the address.
    #[n(1)]
    pub author: String,
    /// Its subject.
    #[n(2)]
    pub subject: String,
}

/// What surrounds the posts of a digest.
#[derive(Clone, Debug)]
pub struct DigestFrame {
    /// The bytes before the first post's separator.
    pub head: String,
    /// The bytes before each post.
    pub separator: String,
    /// The bytes after the last post.
    pub tail: String,
    /// The Message-ID without brackets.
    pub message_id: String,
}

impl DigestFrame {
    /// `id` is unique, is in no post, and has only letters and digits.
    #[must_use]
    pub fn new(
        (links, settings, language): (&Links, &Settings, Language),
        items: &[DigestItem],
        id: &str,
        date: InternalDate,
    ) -> Self {
        let (list, name) = (links.list.quoted(), links.list.local());
        let lines = (1..)
            .zip(items)
            .map(|(number, item)| format!("{number:3}. {} ({})\n", item.subject, item.author));
        let contents = format!(
            "{}\n\n{}\n{}",
            language.format("lists-digest-contents", &[("list", list.as_str().into())]),
            String::from_iter(lines),
            settings.get("footer")
        );
        let subject = language.format(
            "lists-digest-subject",
            &[("name", name.into()), ("count", items.len().into())],
        );
        let message_id = format!("digest.{id}@{}", links.list.domain());
        let head = format!(
            "From: {from} <{request}>\r\nTo: <{list}>\r\nReply-To: <{list}>\r\nSubject: {subject}\r\nDate: {date}\r\n\
             Message-ID: <{message_id}>\r\n{fields}MIME-Version: 1.0\r\nContent-Transfer-Encoding: 8bit\r\n\
             Content-Type: multipart/mixed; boundary=\"a{id}\"\r\n\r\n--a{id}\r\n\
             Content-Language: {tag}\r\n{contents}\r\n--a{id}\r\n\
             Content-Transfer-Encoding: 8bit\r\nContent-Type: multipart/digest; boundary=\"b{id}\"\r\n",
            from = phrase(name),
            request = links.address(ListRole::Request, None).quoted(),
            subject = unstructured(&subject),
            date = rfc5322_date(date),
            fields = links.shared_fields(settings, None).concat(),
            tag = language.tag(),
            contents = text_part(contents.trim_end()),
        );
        Self {
            head,
            separator: format!(
                "\r\n--b{id}\r\nContent-Type: message/rfc822\r\nContent-Transfer-Encoding: 8bit\r\n\r\n"
            ),
            tail: format!("\r\n--b{id}--\r\n\r\n--a{id}--\r\n"),
            message_id,
        }
    }
}
