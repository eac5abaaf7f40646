//! The subset of BER that LDAP uses: tags of one byte, definite lengths, and primitive strings (RFC 4511 section 5.1).

use bytes::{BufMut, BytesMut};

pub(crate) const BOOLEAN: u8 = 0x01;
pub(crate) const INTEGER: u8 = 0x02;
pub(crate) const OCTETS: u8 = 0x04;
pub(crate) const ENUMERATED: u8 = 0x0a;
pub(crate) const SEQUENCE: u8 = 0x30;
pub(crate) const SET: u8 = 0x31;

/// The input does not follow the grammar.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Malformed;

/// The tag and length of an element.
pub(crate) struct Header {
    pub(crate) tag: u8,
    /// The offset of the content.
    pub(crate) start: usize,
    /// The offset after the content, which may not have arrived yet.
    pub(crate) end: usize,
}

impl Header {
    /// Returns `None` if `bytes` ends within the header. Accepts lengths with leading zeros, which Microsoft's clients send.
    pub(crate) fn read(bytes: &[u8]) -> Result<Option<Self>, Malformed> {
        let &[tag, first, ref rest @ ..] = bytes else {
            return Ok(None);
        };
        let (start, length) = match first {
            0..=0x7f => (2, usize::from(first)),
            0x81..=0x88 => {
                let Some(digits) = rest.get(..usize::from(first & 0x7f)) else {
                    return Ok(None);
                };
                (
                    2 + digits.len(),
                    usize::try_from(big_endian(digits)).map_err(|_| Malformed)?,
                )
            }
            _ => return Err(Malformed),
        };
        let end = start.checked_add(length).ok_or(Malformed)?;
        Ok(Some(Self { tag, start, end }))
    }
}

fn big_endian(digits: &[u8]) -> u64 {
    digits.iter().fold(0, |number, &digit| (number << 8) | u64::from(digit))
}

/// Decodes the content of an INTEGER (0..maxInt).
pub(crate) fn number(content: &[u8]) -> Result<u32, Malformed> {
    let is_natural = content.len() <= 8 && content.first().is_some_and(|first| *first < 0x80);
    let number = is_natural.then(|| big_endian(content)).ok_or(Malformed)?;
    i32::try_from(number).map(i32::cast_unsigned).map_err(|_| Malformed)
}

/// Decodes a name. Bytes that are not UTF-8 are replaced, so the name matches nothing.
pub(crate) fn text(content: &[u8]) -> String {
    String::from_utf8_lossy(content).into_owned()
}

/// Reads consecutive elements.
pub(crate) struct Reader<'a>(pub(crate) &'a [u8]);

impl<'a> Reader<'a> {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the tag and content of the next element.
    pub(crate) fn any(&mut self) -> Result<(u8, &'a [u8]), Malformed> {
        let Header { tag, start, end } = Header::read(self.0)?.ok_or(Malformed)?;
        let (element, rest) = self.0.split_at_checked(end).ok_or(Malformed)?;
        self.0 = rest;
        Ok((tag, &element[start..]))
    }

    /// Returns the content of the next element if it has this tag.
    pub(crate) fn optional(&mut self, tag: u8) -> Result<Option<&'a [u8]>, Malformed> {
        if self.0.first() == Some(&tag) {
            Ok(Some(self.any()?.1))
        } else {
            Ok(None)
        }
    }

    pub(crate) fn required(&mut self, tag: u8) -> Result<&'a [u8], Malformed> {
        self.optional(tag)?.ok_or(Malformed)
    }

    pub(crate) fn sequence(&mut self) -> Result<Self, Malformed> {
        self.required(SEQUENCE).map(Self)
    }

    pub(crate) fn number(&mut self, tag: u8) -> Result<u32, Malformed> {
        number(self.required(tag)?)
    }

    pub(crate) fn text(&mut self) -> Result<String, Malformed> {
        self.required(OCTETS).map(text)
    }

    /// Reads a BOOLEAN DEFAULT FALSE.
    pub(crate) fn flag(&mut self, tag: u8) -> Result<bool, Malformed> {
        match self.optional(tag)? {
            None => Ok(false),
            Some([byte]) => Ok(*byte != 0),
            Some(_) => Err(Malformed),
        }
    }
}

/// Appends an element whose content `fill` appends.
pub(crate) fn put_nested<T>(out: &mut BytesMut, tag: u8, fill: impl FnOnce(&mut BytesMut) -> T) -> T {
    out.put_slice(&[tag, 0]);
    let start = out.len();
    let result = fill(out);
    let end = out.len();
    let length = end - start;
    if length < 0x80 {
        out[start - 1] = length as u8;
    } else {
        let digits = length.to_be_bytes();
        let digits = &digits[length.leading_zeros() as usize / 8..];
        out[start - 1] = 0x80 | digits.len() as u8;
        out.put_slice(digits);
        out.copy_within(start..end, start + digits.len());
        out[start..start + digits.len()].copy_from_slice(digits);
    }
    result
}

pub(crate) fn put_bytes(out: &mut BytesMut, tag: u8, content: impl AsRef<[u8]>) {
    put_nested(out, tag, |out| out.put_slice(content.as_ref()));
}

pub(crate) fn put_number(out: &mut BytesMut, tag: u8, number: u32) {
    let number = u64::from(number);
    // One leading zero bit remains as the sign.
    let skipped = (number.leading_zeros() as usize - 1) / 8;
    put_bytes(out, tag, &number.to_be_bytes()[skipped..]);
}
