//! Compares the part types of some typical messages with mail-parser.

use mail_message::PartKind;

use crate::mail_message::other_parser::matches_mail_parser;
use crate::mail_message::support::check;

/// The MIME shapes that mail clients usually write.
const TYPICAL: [&str; 4] = [
    "Subject: plain\r\n\r\ntext\r\n",
    "Content-Type: multipart/alternative; boundary=a\r\n\r\n--a\r\nContent-Type: text/plain\r\n\r\ntext\r\n\
     --a\r\nContent-Type: text/html\r\n\r\n<p>text</p>\r\n--a--\r\n",
    "Content-Type: multipart/mixed; boundary=a\r\n\r\n--a\r\nContent-Type: text/plain\r\n\r\ntext\r\n\
     --a\r\nContent-Type: application/pdf\r\nContent-Transfer-Encoding: base64\r\n\r\nJVBERg==\r\n--a--\r\n",
    "Content-Type: multipart/mixed; boundary=a\r\n\r\n--a\r\nContent-Type: message/rfc822\r\n\r\n\
     Content-Type: text/plain\r\n\r\nforwarded\r\n--a--\r\n",
];

#[test]
fn typical_messages_parse_to_valid_structures() {
    for message in TYPICAL {
        assert!(
            matches_mail_parser(message.as_bytes(), &check(message.as_bytes())),
            "{message}"
        );
    }
}

#[test]
fn independent_parser_finds_the_same_parts() {
    let messages = [
        "Subject: x\r\n\r\nbody\r\n",
        "Content-Type: text/html\r\n\r\n<p>\r\n",
        "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: text/plain\r\n\r\none\r\n--b\r\n\
         Content-Type: image/png\r\nContent-Transfer-Encoding: base64\r\n\r\nAAAA\r\n--b--\r\n",
        "Content-Type: multipart/mixed; boundary=o\r\n\r\n--o\r\nContent-Type: multipart/alternative; boundary=i\r\n\r\n\
         --i\r\nContent-Type: text/plain\r\n\r\n1\r\n--i\r\nContent-Type: text/html\r\n\r\n2\r\n--i--\r\n--o\r\n\
         Content-Type: message/rfc822\r\n\r\nSubject: in\r\nContent-Type: text/plain\r\n\r\n3\r\n--o--\r\n",
        "Content-Type: multipart/digest; boundary=b\r\n\r\n--b\r\n\r\nSubject: 1\r\n\r\none\r\n--b--\r\n",
    ];
    for message in messages {
        let structure = check(message.as_bytes());
        assert!(matches_mail_parser(message.as_bytes(), &structure), "{message}");
        assert!(
            structure
                .parts
                .iter()
                .all(|part| part.kind != PartKind::Multipart || part.body_lines > 0)
        );
    }
}
