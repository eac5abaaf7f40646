//! The report (RFC 3464) to a sender that one recipient cannot have a message that was taken for them.
//!
//! Invariant: it says that a program wrote it (RFC 3834). Whoever sends it does so from `<>`, so that nothing answers it.

use mail_model::{AccountId, InternalDate};

use super::date::rfc5322_date;
use crate::downgrade::downgraded;

/// See the module. The two paths may have UTF-8; all other texts are printable ASCII.
#[derive(Clone, Copy, Debug)]
pub struct FailureReport<'a> {
    /// The name of this server.
    pub host: &'a str,
    /// The transaction, as its `250` named it.
    pub id: &'a str,
    /// The reverse path without brackets; empty for `<>`, which has the postmaster told.
    pub sender: &'a str,
    /// The forward path without brackets.
    pub recipient: &'a str,
    /// Whose mailbox it was for: an alias has several.
    pub account: AccountId,
    /// When the message was taken.
    pub arrived: InternalDate,
    /// Now.
    pub date: InternalDate,
    /// The enhanced status code (RFC 3463), as in `5.1.1`.
    pub status: &'a str,
    /// Why, as the end of a sentence without its full stop.
    pub reason: &'a str,
    /// Another sentence for whoever reads it.
    pub remark: Option<&'a str>,
}

impl FailureReport<'_> {
    /// The whole message; `header` is the beginning of the one that it is about.
    #[must_use]
    pub fn message(&self, header: &[u8]) -> Vec<u8> {
        let Self {
            host,
            id,
            recipient,
            account,
            status,
            reason,
            ..
        } = self;
        let to = if self.sender.is_empty() {
            "postmaster"
        } else {
            self.sender
        };
        let remark = self.remark.map_or_else(String::new, |remark| format!("{remark}\r\n"));
        let (date, arrived) = (rfc5322_date(self.date), rfc5322_date(self.arrived));
        let (charset, final_recipient) = match recipient.is_ascii() {
            true => ("us-ascii", format!("rfc822; {recipient}")),
            false => (
                "utf-8\r\nContent-Transfer-Encoding: 8bit",
                format!("utf-8; {}", xtext(recipient)),
            ),
        };
        let text = format!(
            "From: Mail delivery <MAILER-DAEMON@{host}>\r\n\
             To: <{to}>\r\n\
             Subject: Your message was not delivered to {recipient}\r\n\
             Date: {date}\r\n\
             Message-ID: <notice.{id}.{account}@{host}>\r\n\
             Auto-Submitted: auto-replied\r\n\
             MIME-Version: 1.0\r\n\
             Content-Type: multipart/report; report-type=delivery-status;\r\n boundary=\"{id}\"\r\n\
             \r\n\
             --{id}\r\n\
             Content-Type: text/plain; charset={charset}\r\n\
             \r\n\
             Your message of {arrived}\r\n\
             to <{recipient}>, account {account},\r\n\
             was taken, but it cannot be delivered: {reason}.\r\n\
             The message is not kept. Its header follows.\r\n\
             {remark}\
             \r\n\
             --{id}\r\n\
             Content-Type: message/delivery-status\r\n\
             \r\n\
             Reporting-MTA: dns; {host}\r\n\
             Original-Envelope-Id: {id}\r\n\
             Arrival-Date: {arrived}\r\n\
             \r\n\
             Final-Recipient: {final_recipient}\r\n\
             Action: failed\r\n\
             Status: {status}\r\n\
             \r\n\
             --{id}\r\n\
             Content-Type: text/rfc822-headers\r\n\
             Content-Transfer-Encoding: 8bit\r\n\
             \r\n"
        );
        let mut message = downgraded(text.as_bytes());
        for line in lines_of_header(header) {
            message.extend_from_slice(line);
            message.extend_from_slice(b"\r\n");
        }
        message.extend_from_slice(format!("\r\n--{id}--\r\n").as_bytes());
        message
    }
}

/// An address with UTF-8, in ASCII (RFC 6533 3).
fn xtext(address: &str) -> String {
    let written = |letter: char| match letter.is_ascii_graphic() && !matches!(letter, '+' | '=' | '\\') {
        true => letter.to_string(),
        false => format!("\\x{{{:X}}}", u32::from(letter)),
    };
    address.chars().map(written).collect()
}

/// The whole lines of a header, without their ends, up to the empty line.
fn lines_of_header(header: &[u8]) -> impl Iterator<Item = &[u8]> {
    let lines = header.split_inclusive(|byte| *byte == b'\n');
    lines
        .filter_map(|line| line.strip_suffix(b"\n"))
        .map(|line| line.strip_suffix(b"\r").unwrap_or(line))
        .take_while(|line| !line.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StructureReader;

    const DATE: InternalDate = InternalDate {
        utc_seconds: 1_790_000_000,
        offset_minutes: 0,
    };

    const REPORT: FailureReport<'static> = FailureReport {
        host: "mail.demo.test",
        id: "0123456789abcdef0123456789abcdef",
        sender: "ann@example.org",
        recipient: "gone@demo.test",
        account: AccountId(7),
        arrived: DATE,
        date: DATE,
        status: "5.1.1",
        reason: "the account has been removed",
        remark: None,
    };

    #[test]
    fn a_report_has_three_parts_as_rfc_3464_has_it() {
        let header = b"Subject: x\r\nX-Bare: y\nX-Last: z\r\n\r\nbody";
        let message = REPORT.message(header);
        let mut reader = StructureReader::new();
        reader.push(&message);
        let structure = reader.finish();
        let types = structure.parts.iter().map(|part| {
            let (media, sub) = (&part.mime.media_type, &part.mime.subtype);
            format!("{}/{}", media.escape_ascii(), sub.escape_ascii())
        });
        assert_eq!(
            types.collect::<Vec<_>>(),
            [
                "multipart/report",
                "text/plain",
                "message/delivery-status",
                "text/rfc822-headers"
            ]
        );
        let text = String::from_utf8(message).unwrap();
        assert!(text.contains("\r\nFinal-Recipient: rfc822; gone@demo.test\r\nAction: failed\r\nStatus: 5.1.1\r\n"));
        assert!(
            text.contains("\r\n\r\nSubject: x\r\nX-Bare: y\r\nX-Last: z\r\n\r\n--"),
            "{text}"
        );
        assert!(!text.contains("body") && !text.replace("\r\n", "").contains(['\r', '\n']));
    }

    #[test]
    fn a_report_says_who_gets_what_not_and_why() {
        let report = FailureReport {
            id: "4f2a",
            status: "5.2.2",
            reason: "its mailbox has been full for five days",
            remark: Some("The postmaster hears of a full mailbox once in some days, not for each message."),
            ..REPORT
        };
        assert_eq!(
            String::from_utf8(report.message(b"Subject: x\r\n\r\n")).unwrap(),
            "From: Mail delivery <MAILER-DAEMON@mail.demo.test>\r\n\
             To: <ann@example.org>\r\n\
             Subject: Your message was not delivered to gone@demo.test\r\n\
             Date: Mon, 21 Sep 2026 14:13:20 +0000\r\n\
             Message-ID: <notice.4f2a.7@mail.demo.test>\r\n\
             Auto-Submitted: auto-replied\r\n\
             MIME-Version: 1.0\r\n\
             Content-Type: multipart/report; report-type=delivery-status;\r\n\
             \x20boundary=\"4f2a\"\r\n\
             \r\n\
             --4f2a\r\n\
             Content-Type: text/plain; charset=us-ascii\r\n\
             \r\n\
             Your message of Mon, 21 Sep 2026 14:13:20 +0000\r\n\
             to <gone@demo.test>, account 7,\r\n\
             was taken, but it cannot be delivered: its mailbox has been full for five days.\r\n\
             The message is not kept. Its header follows.\r\n\
             The postmaster hears of a full mailbox once in some days, not for each message.\r\n\
             \r\n\
             --4f2a\r\n\
             Content-Type: message/delivery-status\r\n\
             \r\n\
             Reporting-MTA: dns; mail.demo.test\r\n\
             Original-Envelope-Id: 4f2a\r\n\
             Arrival-Date: Mon, 21 Sep 2026 14:13:20 +0000\r\n\
             \r\n\
             Final-Recipient: rfc822; gone@demo.test\r\n\
             Action: failed\r\n\
             Status: 5.2.2\r\n\
             \r\n\
             --4f2a\r\n\
             Content-Type: text/rfc822-headers\r\n\
             Content-Transfer-Encoding: 8bit\r\n\
             \r\n\
             Subject: x\r\n\
             \r\n\
             --4f2a--\r\n"
        );
    }

    #[test]
    fn a_header_that_was_cut_off_ends_with_its_last_whole_line() {
        let lines: Vec<_> = lines_of_header(b"A: b\r\nC: d").collect();
        assert_eq!(lines, [b"A: b"]);
        assert_eq!(lines_of_header(b"").count(), 0);
    }

    #[test]
    fn a_report_has_utf8_only_in_its_text() {
        let report = FailureReport {
            sender: "jörg@a.example",
            recipient: "ann+ä@b.example",
            ..REPORT
        };
        let message = String::from_utf8(report.message(b"")).unwrap();
        let beyond: Vec<_> = message.lines().filter(|line| !line.is_ascii()).collect();
        assert!(
            matches!(beyond[..], [line] if line.starts_with("to <ann+ä@")),
            "{beyond:?}"
        );
        assert!(message.contains("charset=utf-8\r\n") && message.contains("utf-8; ann\\x{2B}\\x{E4}@b.example\r\n"));
    }
}
