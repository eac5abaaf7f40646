//! Generates messages: a unique header, and a body from a small pregenerated pool.
//!
//! A body is half words and half base64 of random bytes, because real mail compresses worse than text and better than an archive.
//! With `Kind::Incompressible`, bodies consist of incompressible octets (8BITMIME, RFC 6152).

use std::io::Write;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use crate::limits::{BODIES, message_head_bytes_max};

const WORDS: &[&str] = &[
    "and", "the", "shelf", "of", "a", "lamp", "morning", "with", "under", "seven", "letters", "we", "were", "reading",
    "quiet", "stone", "garden", "to", "it", "is", "not", "paper", "between", "window", "harbour", "slow", "answer",
    "winter", "because", "nobody", "counted", "bread", "salt", "copper", "again", "until", "thirty", "would", "carry",
];
const BASE64: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
const LINE_BYTES: usize = 76;

/// Messages of one conversation.
const THREAD_MESSAGES: u64 = 5;
/// Conversations that go on at the same time.
const CONCURRENT_THREADS: u64 = 20;

/// The kind of message content.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Mail,
    /// Threaded mail, with senders, subjects and dates that vary enough for sorting.
    Conversations,
    /// Mail whose bodies all differ, so that compression across messages gains little.
    Distinct,
    Incompressible,
}

/// Numbered messages. The same number always gives the same message.
pub(crate) trait MessageSource: Send + Sync {
    /// Clears `out` and writes message `number` into it.
    fn write_message(&self, number: u64, out: &mut Vec<u8>);
}

/// Messages of one size.
pub(crate) struct MessageGenerator {
    size: usize,
    kind: Kind,
    bodies: Vec<Vec<u8>>,
    /// One signature for each body, or empty if the messages are unsigned.
    signatures: Vec<String>,
}

impl MessageGenerator {
    /// Creates a generator for messages of `size` bytes.
    pub(crate) fn new(size: usize) -> Self {
        Self::with_kind(Kind::Mail, size)
    }

    pub(crate) fn with_kind(kind: Kind, size: usize) -> Self {
        let mut rng = SmallRng::seed_from_u64(size as u64);
        let bodies = (0..BODIES).map(|_| body(&mut rng, kind, size)).collect();
        Self {
            size,
            kind,
            bodies,
            signatures: Vec::new(),
        }
    }

    /// Adds the header field that `sign` computes for each message. The signature may cover only fields that all messages share.
    /// `size` then refers to the body.
    pub(crate) fn signed(mut self, sign: impl Fn(&[u8]) -> anyhow::Result<String>) -> anyhow::Result<Self> {
        self.signatures = vec![String::new(); self.bodies.len()];
        let mut message = Vec::new();
        for index in 0..self.bodies.len() {
            self.write(index as u64, &mut message);
            self.signatures[index] = sign(&message)?;
        }
        Ok(self)
    }

    /// Whether the messages have octets above 127, which a client must declare.
    pub(crate) fn is_8bit(&self) -> bool {
        self.kind == Kind::Incompressible
    }

    /// Clears `out` and writes message `number` into it. No line of the message starts with a dot.
    pub(crate) fn write(&self, number: u64, out: &mut Vec<u8>) {
        out.clear();
        let index = usize::try_from(number).unwrap_or(usize::MAX) % self.bodies.len();
        let unique_body =
            (self.kind == Kind::Distinct).then(|| body(&mut SmallRng::seed_from_u64(number), self.kind, self.size));
        let body = unique_body.as_ref().unwrap_or(&self.bodies[index]);
        let (charset, encoding) = match self.kind {
            Kind::Mail | Kind::Conversations | Kind::Distinct => ("us-ascii", "7bit"),
            Kind::Incompressible => ("iso-8859-1", "8bit"),
        };
        // Writing to memory cannot fail.
        let _ = if self.kind == Kind::Conversations {
            write_conversation_fields(number, out)
        } else {
            write!(
                out,
                "From: Ann Example <ann@sender.test>\r\nTo: undisclosed-recipients:;\r\n\
                 Subject: letter {number} about the garden\r\nDate: Wed, 25 Nov 2026 09:00:00 +0000\r\n"
            )
        };
        let _ = write!(
            out,
            "Message-ID: <{number}.bench@sender.test>\r\nMIME-Version: 1.0\r\n\
             Content-Type: text/plain; charset={charset}\r\nContent-Transfer-Encoding: {encoding}\r\n\r\n"
        );
        assert!(out.len() <= message_head_bytes_max(), "a header of {} bytes", out.len());
        if let Some(signature) = self.signatures.get(index) {
            out.splice(..0, signature.bytes());
            return out.extend_from_slice(body);
        }
        out.extend_from_slice(&body[..self.size - out.len() - 2]);
        out.extend_from_slice(b"\r\n");
    }
}

impl MessageSource for MessageGenerator {
    fn write_message(&self, number: u64, out: &mut Vec<u8>) {
        self.write(number, out);
    }
}

/// A message references all earlier ones of its conversation. Dates rise by ten minutes, give or take an hour.
fn write_conversation_fields(number: u64, out: &mut Vec<u8>) -> std::io::Result<()> {
    let earlier_count = number / CONCURRENT_THREADS % THREAD_MESSAGES;
    let first = number - earlier_count * CONCURRENT_THREADS;
    let word = |seed| WORDS[SmallRng::seed_from_u64(seed).random_range(0..WORDS.len())];
    let (sender, topic, reply_prefix) = (word(number), word(!first), if earlier_count > 0 { "Re: " } else { "" });
    let seconds = 1_600_000_000 + number * 600 + number * 1_009 % 3_600;
    let date = jiff::Timestamp::from_second(seconds.cast_signed()).map_err(std::io::Error::other)?;
    write!(
        out,
        "From: {sender} <{sender}@sender.test>\r\nTo: list@sender.test\r\nSubject: {reply_prefix}{topic} {first}\r\nDate: {}\r\n",
        date.strftime("%a, %d %b %Y %H:%M:%S +0000")
    )?;
    if earlier_count > 0 {
        out.write_all(b"References:")?;
        for step in 0..earlier_count {
            write!(out, " <{}.bench@sender.test>", first + step * CONCURRENT_THREADS)?;
        }
        out.write_all(b"\r\n")?;
    }
    Ok(())
}

/// Lines that together have at least `size` bytes, with no dot at the start of one.
fn body(rng: &mut SmallRng, kind: Kind, size: usize) -> Vec<u8> {
    let mut body = Vec::with_capacity(size + LINE_BYTES);
    while body.len() < size {
        let start = body.len();
        let is_text = body.len() < size / 2;
        while body.len() - start < LINE_BYTES {
            match kind {
                Kind::Mail | Kind::Conversations | Kind::Distinct if is_text => {
                    body.extend_from_slice(WORDS[rng.random_range(0..WORDS.len())].as_bytes());
                    body.push(b' ');
                }
                Kind::Mail | Kind::Conversations | Kind::Distinct => {
                    body.push(BASE64[rng.random_range(0..BASE64.len())])
                }
                // All octets except those that are special in SMTP.
                Kind::Incompressible => {
                    let octet = rng.random_range(1..=u8::MAX);
                    body.push(if b"\r\n.".contains(&octet) { b'x' } else { octet });
                }
            }
        }
        body.truncate(start + LINE_BYTES);
        body.extend_from_slice(b"\r\n");
    }
    body
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn last_message_of_thread_references_earlier_ones_within_size() {
        let (stock, mut message) = (MessageGenerator::with_kind(Kind::Conversations, 1 << 10), Vec::new());
        stock.write(999_983, &mut message);
        let ids = [999_903, 999_923, 999_943, 999_963].map(|number| format!(" <{number}.bench@sender.test>"));
        let text = String::from_utf8(message).unwrap();
        assert!(text.contains(&format!("\r\nReferences:{}\r\n", ids.concat())), "{text}");
        assert!(text.contains("Subject: Re: ") && text.len() == 1 << 10);
    }

    #[test]
    fn messages_have_requested_size_and_valid_smtp_lines() {
        let mut message = Vec::new();
        for (size, number) in [(4 << 10, 0), (64 << 10, u64::MAX)] {
            for kind in [Kind::Mail, Kind::Incompressible] {
                MessageGenerator::with_kind(kind, size).write(number, &mut message);
                assert_eq!(message.len(), size);
                assert!(message.ends_with(b"\r\n"));
                let lines = message[..size - 2].split(|octet| *octet == b'\n');
                for line in lines.map(|line| line.strip_suffix(b"\r").unwrap_or(line)) {
                    assert!(line.len() <= 998 && !line.starts_with(b"."), "{line:?}");
                    assert!(!line.contains(&b'\r') && !line.contains(&0));
                    assert!(kind == Kind::Incompressible || line.is_ascii());
                }
            }
        }
    }
}
