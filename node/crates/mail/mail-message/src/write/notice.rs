//! Writes a plain text message that the cluster sends by itself.

use mail_model::{Address, InternalDate, Mailbox};

use super::dsn::text_part;
use super::{rfc5322_date, text};
use crate::downgraded;

/// An automatically generated plain text message (RFC 3834 5).
pub struct Notice<'a> {
    /// The sender.
    pub from: &'a Address,
    /// The recipient.
    pub to: &'a Mailbox,
    /// The subject. Line breaks and control characters are replaced, and a very long subject is truncated.
    pub subject: &'a str,
    /// The current time.
    pub date: InternalDate,
    /// The part of the Message-ID before the `@`. Letters, digits and dots.
    pub id: &'a str,
    /// The text, with LF between lines.
    pub body: &'a str,
    /// The tag of the language of subject and text (RFC 3282).
    pub language: &'a str,
}

impl Notice<'_> {
    /// Builds the message, which is 7-bit clean.
    #[must_use]
    pub fn message(&self) -> Vec<u8> {
        self.message_from("Holdfast")
    }

    /// Like [`Self::message`], with another name for the sender. It has to be a phrase (RFC 5322 3.2.5).
    #[must_use]
    pub fn message_from(&self, name: &str) -> Vec<u8> {
        let header = format!(
            "From: {name} <{from}>\r\nTo: <{to}>\r\n{subject}\r\nDate: {date}\r\nMessage-ID: <{id}@{domain}>\r\n\
             Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\nContent-Language: {language}\r\n",
            from = self.from.quoted(),
            to = self.to,
            subject = text::wrapped(&format!("Subject: {}", text::one_line(self.subject))).join("\r\n "),
            date = rfc5322_date(self.date),
            id = self.id,
            domain = self.from.domain(),
            language = self.language,
        );
        let body = text_part("text/plain", self.body.lines().map(str::as_bytes));
        [downgraded(header.as_bytes()), body].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(subject: &str, body: &str, language: &str) -> String {
        let notice = Notice {
            from: &Address::new("ann@a.org").unwrap(),
            to: &Mailbox::parse("Bob@b.org").unwrap(),
            subject,
            date: InternalDate::default(),
            id: "1",
            body,
            language,
        };
        String::from_utf8(notice.message()).unwrap()
    }

    #[test]
    fn text_cannot_add_header_fields_and_is_encoded() {
        let message = message(
            "n1 in Z\u{fc}rich\r\nBcc: eve@b.org",
            "Z\u{fc}rich\nsecond line\n",
            "en",
        );
        assert!(message.is_ascii() && !message.contains("\nBcc:"), "{message}");
        assert!(message.ends_with("\r\n\r\nZ=C3=BCrich\r\nsecond line\r\n"), "{message}");
        assert_eq!(message.matches("\r\n\r\n").count(), 1, "{message}");
    }

    #[test]
    fn long_texts_in_other_scripts_get_short_lines_of_whole_characters() {
        for (language, words) in [
            ("ja", "パスワードが変更されました。"),
            ("zh", "您的密码𠮷已更改a。"),
            ("ar", "تم تغيير كلمة المرور."),
        ] {
            let (subject, body) = (words.repeat(10), words.repeat(100));
            let message = message(&subject, &body, language);
            assert!(
                message.is_ascii() && message.lines().all(|line| line.len() <= 76),
                "{message}"
            );
            assert!(message.contains(&format!("\r\nContent-Language: {language}\r\n")));
            // The bytes after the first of a character are 80 to BF.
            let continues_character = |line: &str| {
                let line = line.trim_start_matches(" =?utf-8?q?");
                ["=8", "=9", "=A", "=B"].iter().any(|start| line.starts_with(start))
            };
            assert!(!message.lines().any(continues_character), "{message}");
            let parsed = mail_parser::MessageParser::new().parse(&message).unwrap();
            assert_eq!(parsed.subject(), Some(subject.as_str()));
            assert_eq!(parsed.body_text(0).unwrap().trim_end(), body);
        }
    }
}
