//! Digests a message while it streams by: the fields to sign, their author, and the hash of the body. Pure.
//!
//! Invariant: the result does not depend on how the message is split into chunks.

use std::mem::replace;

use dkim_canonical::{Body, CRLF, Form, fields};
use mail_message::{Author, HeaderFilter, authors};
use mail_model::Domain;

use super::limits::{SIGNED_FIELDS_BYTES_MAX, SIGNED_FIELDS_MAX};

/// Fields that a signature names once more than the message has them, so that nobody can add one (RFC 6376 section 8.15).
const OVERSIGNED_FIELDS: [&str; 10] = [
    "From",
    "Reply-To",
    "To",
    "Cc",
    "Subject",
    "Date",
    "Message-ID",
    "MIME-Version",
    "Content-Type",
    "Content-Transfer-Encoding",
];
/// Fields that are signed only if present, because a mailing list may add them. RFC 8058 requires the last two.
const OPTIONAL_SIGNED_FIELDS: [&str; 7] = [
    "Sender",
    "In-Reply-To",
    "References",
    "Auto-Submitted",
    "List-Id",
    "List-Unsubscribe",
    "List-Unsubscribe-Post",
];

/// A message that is to be signed.
pub struct Signing {
    /// Selects the fields to sign. `None` once the header has ended.
    filter: Option<HeaderFilter>,
    /// The fields that the filter has selected, or `None` if they are too large.
    header: Option<Vec<u8>>,
    body: Body,
    is_line_empty: bool,
}

/// The parts of a message that the signatures of all its copies cover.
#[derive(Clone, Debug)]
pub struct SignedParts {
    /// The fields to sign.
    pub header: Vec<u8>,
    /// The hash of the body.
    pub body_hash: Vec<u8>,
}

/// All that a signature covers.
pub struct Digest {
    /// The domain of the From field, or of a mailing list.
    pub(super) author: Domain,
    /// The field names for the `h=` tag.
    pub names: Vec<&'static str>,
    /// The fields listed in `names`, in canonical form and in that order.
    pub fields: Vec<u8>,
    /// The SHA-256 hash of the canonical body.
    pub body_hash: Vec<u8>,
}

impl Signing {
    pub(super) fn new() -> Self {
        Self {
            filter: Some(HeaderFilter::new(
                &[&OVERSIGNED_FIELDS[..], &OPTIONAL_SIGNED_FIELDS].concat(),
                false,
            )),
            header: Some(Vec::new()),
            body: Body::new(Form::Relaxed),
            is_line_empty: true,
        }
    }

    /// Digests the next bytes of the message as it is stored and sent. CR and LF must occur only as a pair.
    pub fn push(&mut self, bytes: &[u8]) {
        let mut rest = bytes;
        while self.filter.is_some() {
            let end = rest.iter().position(|byte| CRLF.contains(byte));
            let (text, tail) = rest.split_at(end.unwrap_or(rest.len()));
            self.is_line_empty &= text.is_empty();
            self.filter_header(text);
            let Some((end, tail)) = tail.split_first() else {
                return;
            };
            if *end == b'\n' {
                self.end_line();
            }
            rest = tail;
        }
        self.body.push(rest);
    }

    /// The memory that grows with the message, in bytes.
    pub fn held_bytes(&self) -> u64 {
        self.header.as_ref().map_or(0, Vec::capacity) as u64
    }

    fn end_line(&mut self) {
        if replace(&mut self.is_line_empty, true) {
            self.filter = None;
        } else {
            self.filter_header(CRLF)
        }
    }

    fn filter_header(&mut self, bytes: &[u8]) {
        if let (Some(filter), Some(header)) = (&mut self.filter, &mut self.header) {
            filter.push(bytes, &mut |kept| header.extend_from_slice(kept));
        }
        self.header.take_if(|header| header.len() > SIGNED_FIELDS_BYTES_MAX);
    }

    /// Ends the message, so that copies of it can be signed. Returns `None` if its header is too large.
    pub fn into_parts(self) -> Option<SignedParts> {
        Some(SignedParts {
            header: self.header?,
            body_hash: self.body.finish(),
        })
    }

    /// Returns `None` if the message must not be signed: it does not have exactly one From field whose authors share one domain,
    /// or it has too many fields to sign.
    pub fn finish(self) -> Option<Digest> {
        let parts = self.into_parts()?;
        parts.digest(author(&parts.header)?, b"")
    }
}

impl SignedParts {
    /// What a signature of `domain` covers, if the fields `added` precede the message.
    pub(super) fn digest(&self, domain: Domain, added: &[u8]) -> Option<Digest> {
        let header = [added, &self.header].concat();
        let header_fields = fields(&header);
        let fields_named = |name: &'static str| header_fields.iter().filter(move |field| field.has_name(name));
        if header_fields.len() > SIGNED_FIELDS_MAX || fields_named("From").count() != 1 {
            return None;
        }
        let (mut names, mut fields) = (Vec::new(), Vec::new());
        for name in OVERSIGNED_FIELDS.into_iter().chain(OPTIONAL_SIGNED_FIELDS) {
            // A verifier takes fields of one name from the bottom up (RFC 6376 section 5.4.2).
            for field in fields_named(name).rev() {
                names.push(name);
                fields.extend(field.canonical(Form::Relaxed));
            }
        }
        names.extend(OVERSIGNED_FIELDS);
        Some(Digest {
            author: domain,
            names,
            fields,
            body_hash: self.body_hash.clone(),
        })
    }
}

fn author(header: &[u8]) -> Option<Domain> {
    let mut domains = authors(header).into_iter().map(|author| match author {
        Author::Address(address) => Some(address.domain().clone()),
        Author::NameOnly(_) | Author::Unreadable(_) => None,
    });
    let first = domains.next()?;
    domains.all(|other| other == first).then_some(first)?
}
