//! Streaming decoders for transfer encodings (RFC 2045 6.7, 6.8). Malformed input is decoded as far as possible: base64 skips
//! bytes outside its alphabet, and quoted-printable keeps an equals sign that starts no valid escape.

use crate::limits::TRAILING_WHITESPACE_BYTES_MAX;

/// The transfer encoding of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferEncoding {
    /// 7bit, 8bit, binary, and unknown encodings.
    Identity,
    /// RFC 2045 6.8.
    Base64,
    /// RFC 2045 6.7.
    QuotedPrintable,
    /// The Q encoding of RFC 2047, after underscores have become spaces. It has no soft line breaks and keeps trailing spaces.
    QuotedWord,
}

impl TransferEncoding {
    /// Parses the value of a Content-Transfer-Encoding.
    #[must_use]
    pub fn of(header_value: Option<&[u8]>) -> Self {
        match header_value {
            Some(name) if name.eq_ignore_ascii_case(b"base64") => Self::Base64,
            Some(name) if name.eq_ignore_ascii_case(b"quoted-printable") => Self::QuotedPrintable,
            _ => Self::Identity,
        }
    }
}

/// A streaming decoder of a transfer encoding.
#[derive(Clone, Debug)]
pub struct TransferReader {
    encoding: TransferEncoding,
    /// base64: the bits not yet emitted, and their count.
    bits: u32,
    bit_count: u32,
    /// Quoted-printable: bytes whose meaning depends on what follows, either a partial escape or possibly trailing whitespace.
    pending: Vec<u8>,
}

impl TransferReader {
    /// A reader of `encoding`.
    #[must_use]
    pub fn new(encoding: TransferEncoding) -> Self {
        Self {
            encoding,
            bits: 0,
            bit_count: 0,
            pending: Vec::new(),
        }
    }

    /// Decodes `bytes` and appends the completed output to `out`.
    pub fn push(&mut self, bytes: &[u8], out: &mut Vec<u8>) {
        match self.encoding {
            TransferEncoding::Identity => out.extend_from_slice(bytes),
            TransferEncoding::Base64 => bytes.iter().for_each(|byte| self.push_base64(*byte, out)),
            TransferEncoding::QuotedPrintable => bytes.iter().for_each(|byte| self.push_quoted(*byte, true, out)),
            TransferEncoding::QuotedWord => bytes.iter().for_each(|byte| self.push_quoted(*byte, false, out)),
        }
    }

    /// Flushes the remaining output.
    pub fn finish(self, out: &mut Vec<u8>) {
        // At the end of the input, whitespace is the sender's padding, and a lone equals sign is a soft line break.
        let is_quoted_word = self.encoding == TransferEncoding::QuotedWord;
        let is_escape = self.pending.len() > 1 && self.pending.first() == Some(&b'=');
        if is_quoted_word || is_escape {
            out.extend_from_slice(&self.pending);
        }
    }

    fn push_base64(&mut self, byte: u8, out: &mut Vec<u8>) {
        let value = match byte {
            b'A'..=b'Z' => byte - b'A',
            b'a'..=b'z' => byte - b'a' + 26,
            b'0'..=b'9' => byte - b'0' + 52,
            b'+' | b'-' => 62,
            b'/' | b'_' => 63,
            b'=' => {
                // Padding ends a run. Any further data starts a new run (concatenated attachments).
                self.bits = 0;
                self.bit_count = 0;
                return;
            }
            _ => return,
        };
        self.bits = (self.bits << 6 | u32::from(value)) & 0xFFF;
        self.bit_count += 6;
        if self.bit_count >= 8 {
            self.bit_count -= 8;
            out.push((self.bits >> self.bit_count).to_le_bytes()[0]);
        }
    }

    fn push_quoted(&mut self, byte: u8, has_lines: bool, out: &mut Vec<u8>) {
        if self.pending.first() == Some(&b'=') {
            return self.push_escape_byte(byte, has_lines, out);
        }
        match byte {
            b'\n' if has_lines => {
                let had_cr = self.pending.last() == Some(&b'\r');
                self.pending.clear();
                out.extend_from_slice(if had_cr { b"\r\n" } else { b"\n" });
            }
            b' ' | b'\t' | b'\r' if has_lines && self.pending.len() < TRAILING_WHITESPACE_BYTES_MAX => {
                self.pending.push(byte)
            }
            _ => {
                out.append(&mut self.pending);
                if byte == b'=' {
                    self.pending.push(byte)
                } else {
                    out.push(byte)
                }
            }
        }
    }

    /// Handles a byte within an escape that began with `=`.
    fn push_escape_byte(&mut self, byte: u8, has_lines: bool, out: &mut Vec<u8>) {
        let second = self.pending.get(1).copied();
        match (second, byte) {
            (None | Some(b' ' | b'\t' | b'\r'), b'\n') if has_lines => self.pending.clear(),
            (None | Some(b' ' | b'\t' | b'\r'), b' ' | b'\t' | b'\r')
                if has_lines && self.pending.len() < TRAILING_WHITESPACE_BYTES_MAX =>
            {
                self.pending.push(byte);
            }
            (None, _) if hex_digit(byte).is_some() => self.pending.push(byte),
            (Some(high), _) if hex_digit(high).is_some() && hex_digit(byte).is_some() => {
                let (high, low) = (hex_digit(high).unwrap_or(0), hex_digit(byte).unwrap_or(0));
                self.pending.clear();
                out.push(high << 4 | low);
            }
            _ => {
                out.append(&mut self.pending);
                self.push_quoted(byte, has_lines, out);
            }
        }
    }
}

/// Value of a hexadecimal digit.
fn hex_digit(byte: u8) -> Option<u8> {
    char::from(byte).to_digit(16).and_then(|digit| u8::try_from(digit).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode(encoding: TransferEncoding, bytes: &[u8], chunk_size: usize) -> Vec<u8> {
        let mut out = Vec::new();
        let mut reader = TransferReader::new(encoding);
        bytes.chunks(chunk_size).for_each(|chunk| reader.push(chunk, &mut out));
        reader.finish(&mut out);
        out
    }

    #[test]
    fn decoding_is_independent_of_chunking() {
        use TransferEncoding::{Base64, QuotedPrintable};
        let cases: [(TransferEncoding, &[u8], &[u8]); 14] = [
            (Base64, b"SGVsbG8=", b"Hello"),
            (Base64, b"SGVs\r\nbG8", b"Hello"),
            (Base64, b"SGVs!bG8=\r\n", b"Hello"),
            (Base64, b"SGU=SGU=", b"HeHe"),
            (Base64, b"", b""),
            (QuotedPrintable, b"a=3D=c3=A4", b"a=\xc3\xa4"),
            (QuotedPrintable, b"soft=\r\nbreak=  \nhere", b"softbreakhere"),
            (QuotedPrintable, b"trail \t\r\nx \n", b"trail\r\nx\n"),
            (QuotedPrintable, b"a=zz=4", b"a=zz=4"),
            (QuotedPrintable, b"a==41=", b"a=A"),
            (QuotedPrintable, b"a= b", b"a= b"),
            (QuotedPrintable, b"a\rb", b"a\rb"),
            (QuotedPrintable, b"a  b", b"a  b"),
            (QuotedPrintable, b"\x00\xff", b"\x00\xff"),
        ];
        for (encoding, encoded, plain) in cases {
            for chunk_size in [1, 2, 3, 1_000] {
                let decoded = decode(encoding, encoded, chunk_size);
                assert_eq!(
                    decoded.escape_ascii().to_string(),
                    plain.escape_ascii().to_string(),
                    "{chunk_size}"
                );
            }
        }
    }

    #[test]
    fn long_whitespace_runs_are_not_buffered() {
        let mut reader = TransferReader::new(TransferEncoding::QuotedPrintable);
        let mut out = Vec::new();
        for _ in 0..100 {
            reader.push(&[b' '; 1_000], &mut out);
            assert!(reader.pending.len() <= TRAILING_WHITESPACE_BYTES_MAX);
        }
    }
}
