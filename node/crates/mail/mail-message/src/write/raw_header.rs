//! Helpers for a complete, unparsed header in memory. Its lines end with CR LF, and it excludes the empty line.

use crate::header_filter::continues_list;

/// One field with all its lines.
#[derive(Clone, Copy)]
pub(super) struct RawField<'a>(pub(super) &'a [u8]);

impl<'a> RawField<'a> {
    /// Name and value, if it begins like a field.
    fn split(self) -> Option<(&'a [u8], &'a [u8])> {
        let colon = memchr::memchr(b':', self.0)?;
        let name = self.0[..colon].trim_ascii_end();
        let is_name = !name.is_empty() && name.iter().all(u8::is_ascii_graphic);
        is_name.then(|| (name, &self.0[colon + 1..]))
    }

    pub(super) fn has_name(self, wanted: &str) -> bool {
        self.split()
            .is_some_and(|(name, _)| name.eq_ignore_ascii_case(wanted.as_bytes()))
    }

    /// Returns the field's lines, starting from the first line that is neither a fold nor part of an address list.
    fn stray_text(self) -> &'a [u8] {
        let (mut len, mut last_byte) = (0, 0);
        for line in lines(self.0) {
            if len > 0 && !matches!(line.first(), Some(b' ' | b'\t')) && !continues_list(last_byte, line) {
                break;
            }
            last_byte = line.trim_ascii_end().last().copied().unwrap_or(last_byte);
            len += line.len();
        }
        &self.0[len..]
    }

    /// Returns the value, unfolded and trimmed.
    pub(super) fn value(self) -> Vec<u8> {
        let (_, value) = self.split().unwrap_or_default();
        let mut value = value.trim_ascii().to_vec();
        value.retain(|byte| !matches!(byte, b'\r' | b'\n'));
        value
    }
}

/// The lines of `bytes`, each with its end.
pub(super) fn lines(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    bytes.split_inclusive(|byte| *byte == b'\n')
}

/// The fields of a header. A non-field line belongs to the preceding field, because some programs fold without leading
/// whitespace.
pub(super) fn fields(mut header: &[u8]) -> impl Iterator<Item = RawField<'_>> {
    std::iter::from_fn(move || {
        let mut lines = lines(header);
        let first_line_len = lines.next()?.len();
        let folds = lines.take_while(|line| RawField(line).split().is_none());
        let (field, rest) = header.split_at(first_line_len + folds.map(<[u8]>::len).sum::<usize>());
        header = rest;
        Some(RawField(field))
    })
}

/// The value of the first field of that name.
pub(super) fn value_of(header: &[u8], name: &str) -> Option<Vec<u8>> {
    fields(header).find(|field| field.has_name(name)).map(RawField::value)
}

/// Removes the fields for which `is_unwanted` is true. Keeps body text that follows such a field without an empty line.
pub(super) fn remove(header: &mut Vec<u8>, is_unwanted: impl Fn(RawField<'_>) -> bool) {
    let retained = fields(header).flat_map(|field| {
        if is_unwanted(field) {
            field.stray_text()
        } else {
            field.0
        }
    });
    *header = retained.copied().collect();
}

/// Adds a field at the end, unless the header has one of that name.
pub(super) fn add_missing(header: &mut Vec<u8>, name: &str, value: &str) {
    if value_of(header, name).is_none() {
        header.extend_from_slice(format!("{name}: {value}\r\n").as_bytes());
    }
}

/// Prepends a space to each line that is neither a field nor a fold. Other servers would end the header at such a line.
pub(super) fn indent_stray_lines(header: &mut Vec<u8>) {
    let mut indented = Vec::with_capacity(header.len());
    for line in lines(header) {
        let is_stray = !matches!(line.first(), Some(b' ' | b'\t')) && RawField(line).split().is_none();
        if is_stray && !indented.is_empty() {
            indented.push(b' ');
        }
        indented.extend_from_slice(line);
    }
    *header = indented;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removing_a_field_drops_stray_addresses_but_keeps_body_text() {
        let mut header = b"To: a@x\r\nBcc: b@x,\r\nc@x,\r\n d@x\r\nBackup failed,\r\nask e@x\r\n".to_vec();
        remove(&mut header, |field| field.has_name("Bcc"));
        assert_eq!(header, b"To: a@x\r\nBackup failed,\r\nask e@x\r\n");
    }
}
