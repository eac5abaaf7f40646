//! The message that a script tests. Its header is in memory, and its body is read in chunks from the caller.

use std::borrow::Cow;
use std::ops::{ControlFlow, Range};
use std::sync::OnceLock;

use mail_message::{EnvelopeAddress, Field, FieldReader, Structure, StructureReader, addresses, comment_len, unfold};
use mail_model::is_atom_byte;

use crate::limits::HEADER_BYTES_MAX;

/// Header fields. Each is decoded when a test first asks for it.
#[derive(Debug, Default)]
pub struct Header(Vec<HeaderField>);

#[derive(Debug)]
pub(crate) struct HeaderField {
    pub(crate) raw: Field,
    text: OnceLock<String>,
    addresses: OnceLock<Vec<ListedAddress>>,
}

/// An entry of an address list.
#[derive(Clone, Debug)]
pub(crate) struct ListedAddress {
    pub(crate) name: String,
    /// Without quotes.
    pub(crate) local: String,
    /// Empty if the entry is not a valid address.
    pub(crate) domain: String,
    whole: OnceLock<String>,
}

impl ListedAddress {
    /// The address as `:all` compares it. Many rules of a script may ask for it.
    pub(crate) fn whole(&self) -> &str {
        self.whole
            .get_or_init(|| [&*quoted_local(&self.local), self.domain.as_str()].join("@"))
    }
}

impl Header {
    /// Reads the fields at the start of `bytes`.
    #[must_use]
    pub fn parse(bytes: &[u8]) -> Self {
        let mut reader = FieldReader::raw(None, HEADER_BYTES_MAX);
        reader.push(bytes);
        Self(reader.finish().into_iter().map(HeaderField::unfolded).collect())
    }

    pub(crate) fn into_last(mut self) -> Option<HeaderField> {
        self.0.pop()
    }
}

impl HeaderField {
    /// As in Dovecot, a fold becomes a space even if it has a tab. A key then matches wherever the sender has folded the field.
    fn unfolded(mut raw: Field) -> Self {
        if raw.value.contains(&b'\n') {
            for at in 1..raw.value.len() {
                if raw.value[at - 1] == b'\n' {
                    raw.value[at] = b' ';
                }
            }
            raw.value = unfold(&raw.value);
        }
        Self {
            raw,
            text: OnceLock::new(),
            addresses: OnceLock::new(),
        }
    }

    /// The value with its encoded words decoded, and without white space at its ends (RFC 5228 2.7.2, 5.7).
    pub(crate) fn text(&self) -> &str {
        self.text.get_or_init(|| self.raw.text())
    }

    pub(crate) fn addresses(&self) -> &[ListedAddress] {
        self.addresses.get_or_init(|| parse_addresses(&self.raw.value))
    }
}

/// Stands for a fault of syntax in an address. No valid address has this octet.
const FAULT: u8 = 1;

/// The addresses of a list. The names of groups are left out (RFC 5228 5.1).
pub(crate) fn parse_addresses(value: &[u8]) -> Vec<ListedAddress> {
    let listed = |row: EnvelopeAddress| {
        let (local, host, mut name) = (row.mailbox?, row.host?, row.name.unwrap_or_default().0);
        let is_domain = |text: &&[u8]| is_dot_atom(text) || text.starts_with(b"[") && text.ends_with(b"]");
        let domain = host.strip_prefix(&[FAULT]).filter(is_domain);
        let domain = domain.filter(|domain| !local.is_empty() && !local.contains(&FAULT) && !domain.contains(&FAULT));
        name.retain(|byte| *byte != FAULT);
        Some(ListedAddress {
            name: mail_message::decode_text(&name),
            local: String::from_utf8_lossy(&local).into_owned(),
            domain: String::from_utf8_lossy(domain.unwrap_or_default()).into_owned(),
            whole: OnceLock::new(),
        })
    };
    addresses(&with_faults(value)).into_iter().filter_map(listed).collect()
}

/// The parser of address lists makes an address of anything, for display: it drops quotes, and blanks in a domain. So this puts
/// a [`FAULT`] between two words and behind each `@`, unless they are quoted. A valid address has one, at the start of its domain.
fn with_faults(mut rest: &[u8]) -> Vec<u8> {
    let (mut marked, mut is_after_word, mut is_after_gap) = (Vec::with_capacity(rest.len() + 4), false, false);
    while let Some(first) = rest.first().copied() {
        let is_word = matches!(first, b'"' | b'.') || is_atom_byte(first);
        let is_gap = first == b'(' || first.is_ascii_whitespace();
        let len = match first {
            b'"' => quoted_len(rest),
            b'(' => comment_len(rest),
            _ => 1,
        };
        marked.extend((is_word && is_after_word && is_after_gap).then_some(FAULT));
        marked.extend_from_slice(&rest[..len]);
        marked.extend(matches!(first, b'@' | b'\\' | b')').then_some(FAULT));
        (is_after_word, is_after_gap) = (is_word || is_gap && is_after_word, is_gap);
        rest = &rest[len..];
    }
    marked
}

/// The length of the quoted string at the start of `text`, with its quotes.
fn quoted_len(text: &[u8]) -> usize {
    let mut is_escaped = false;
    let end = text[1..].iter().position(|byte| {
        let is_end = *byte == b'"' && !is_escaped;
        is_escaped = *byte == b'\\' && !is_escaped;
        is_end
    });
    end.map_or(text.len(), |end| end + 2)
}

fn is_dot_atom(text: &[u8]) -> bool {
    let mut atoms = text.split(|byte| *byte == b'.');
    atoms.all(|atom| !atom.is_empty() && atom.iter().copied().all(is_atom_byte))
}

/// A local part as it stands in an address: in quotes if it needs them (RFC 5322 3.4.1).
pub(crate) fn quoted_local(local: &str) -> Cow<'_, str> {
    if is_dot_atom(local.as_bytes()) {
        local.into()
    } else {
        format!("\"{}\"", local.replace('\\', "\\\\").replace('"', "\\\"")).into()
    }
}

/// The bytes of a message cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unreadable;

/// Receives the bytes of a range, chunk by chunk, and says whether it wants more.
pub type ReadChunk<'a> = dyn FnMut(&[u8]) -> ControlFlow<()> + 'a;

type ReadRange = dyn Fn(Range<u64>, &mut ReadChunk<'_>) -> Result<(), Unreadable> + Send + Sync;

/// A message without the trace fields of a delivery. All recipients share it.
pub struct Content {
    header: Header,
    size: u64,
    read: Box<ReadRange>,
    structure: OnceLock<Structure>,
}

impl Content {
    /// A message of `size` bytes that begins with `header`. `read` provides any range of it, and only tests of the body and of MIME parts call it.
    pub fn new(
        header: &[u8],
        size: u64,
        read: impl Fn(Range<u64>, &mut ReadChunk<'_>) -> Result<(), Unreadable> + Send + Sync + 'static,
    ) -> Self {
        Self {
            header: Header::parse(header),
            size,
            read: Box::new(read),
            structure: OnceLock::new(),
        }
    }

    /// A message in memory.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Self {
        let owned = bytes.to_vec();
        Self::new(bytes, bytes.len() as u64, move |range, on_chunk| {
            let bytes = owned.get(range.start as usize..range.end as usize).ok_or(Unreadable)?;
            let _stopped_early = on_chunk(bytes);
            Ok(())
        })
    }

    pub(crate) fn size(&self) -> u64 {
        self.size
    }

    /// Reads a range in chunks of a few kilobytes.
    pub(crate) fn read(&self, range: Range<u64>, on_chunk: &mut ReadChunk<'_>) -> Result<(), Unreadable> {
        (self.read)(range, &mut |bytes| {
            let mut chunks = bytes.chunks(mail_message::limits::SEARCH_CHUNK_BYTES);
            chunks.try_for_each(&mut *on_chunk)
        })
    }

    /// The fields with this name in the header of a part.
    pub(crate) fn read_fields(&self, header: Range<u64>, name: &str) -> Result<Vec<HeaderField>, Unreadable> {
        let names = [name.to_owned()];
        let mut reader = FieldReader::raw(Some(&names[..]), HEADER_BYTES_MAX);
        self.read(header, &mut |chunk| {
            reader.push(chunk);
            ControlFlow::Continue(())
        })?;
        Ok(reader.finish().into_iter().map(HeaderField::unfolded).collect())
    }

    pub(crate) fn structure(&self) -> Result<&Structure, Unreadable> {
        if let Some(structure) = self.structure.get() {
            return Ok(structure);
        }
        let mut reader = StructureReader::new();
        self.read(0..self.size, &mut |chunk| {
            reader.push(chunk);
            ControlFlow::Continue(())
        })?;
        Ok(self.structure.get_or_init(|| reader.finish()))
    }
}

/// A message as one recipient gets it.
pub struct Message<'a> {
    trace: Header,
    trace_bytes: u64,
    pub(crate) content: &'a Content,
}

impl<'a> Message<'a> {
    /// `prefix` has the trace fields of this delivery.
    #[must_use]
    pub fn new(prefix: &[u8], content: &'a Content) -> Self {
        Self {
            trace: Header::parse(prefix),
            trace_bytes: prefix.len() as u64,
            content,
        }
    }

    /// The decoded values of the fields with this name, in order.
    pub fn values(&self, name: &str) -> impl Iterator<Item = &str> {
        self.fields(name).map(HeaderField::text)
    }

    /// The first valid address in the fields with this name.
    #[must_use]
    pub fn first_address(&self, name: &str) -> Option<String> {
        let listed = self.fields(name).flat_map(HeaderField::addresses);
        let mut addresses = listed.map(|listed| listed.whole().to_owned());
        addresses.find(|address| mail_model::Address::new(address).is_ok())
    }

    pub(crate) fn size(&self) -> u64 {
        self.trace_bytes + self.content.size
    }

    /// Those of [`Self::fields`] that this delivery has added.
    pub(crate) fn trace_fields(&self, name: &str) -> impl Iterator<Item = &HeaderField> {
        let fields = self.trace.0.iter();
        fields.filter(move |field| field.raw.name.eq_ignore_ascii_case(name.as_bytes()))
    }

    pub(crate) fn field_count(&self) -> usize {
        self.trace.0.len() + self.content.header.0.len()
    }

    pub(crate) fn fields(&self, name: &str) -> impl Iterator<Item = &HeaderField> {
        let fields = self.trace.0.iter().chain(&self.content.header.0);
        fields.filter(move |field| field.raw.name.eq_ignore_ascii_case(name.as_bytes()))
    }
}
