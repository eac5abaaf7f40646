//! Why a file of contacts cannot be read.

use encoding_rs::Encoding;

use crate::limits::{CHARSET_SAMPLE_WORD_BYTES_MAX, CHARSET_SAMPLE_WORDS_MAX};
use crate::sheet::DecodeError;

const LIKELY_CHARSETS: [&str; 8] = [
    "windows-1252",
    "iso-8859-2",
    "windows-1250",
    "windows-1251",
    "windows-1254",
    "windows-1257",
    "koi8-r",
    "macintosh",
];

/// The code pages of Windows for Greek, Hebrew, Arabic, Thai, Japanese, Chinese and Korean. Their words have few ASCII bytes.
const OTHER_SCRIPTS: [&str; 8] = [
    "windows-1253",
    "windows-1255",
    "windows-1256",
    "windows-874",
    "shift_jis",
    "gbk",
    "big5",
    "euc-kr",
];

/// Why a whole file is refused. A message calls the file "it".
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The caller has to name a charset, or another one.
    #[error(transparent)]
    UnknownCharset(#[from] UnknownCharset),
    /// It is not text.
    #[error(transparent)]
    Decode(#[from] DecodeError),
    /// It needs more memory than the caller allows.
    #[error("it is too large; split it")]
    TooLarge,
    /// Its format is unknown, or it violates its format.
    #[error(transparent)]
    Malformed(#[from] anyhow::Error),
}

/// Text that is neither in UTF-8 nor in the given charset.
#[derive(Debug, thiserror::Error)]
#[error("{place} is not in UTF-8{or_tried}")]
pub struct UnknownCharset {
    place: String,
    or_tried: String,
    words: Vec<u8>,
    /// The same for [`OTHER_SCRIPTS`].
    words_of_other_scripts: Vec<u8>,
}

impl UnknownCharset {
    pub(super) fn new(place: String, bytes: &[u8], tried: Option<&'static Encoding>) -> Self {
        // The second byte of a character of Shift_JIS, GBK or Big5 may be any from `@` on.
        let of_other_scripts = bytes.split(|byte| *byte < b'@').filter(|word| {
            let ascii_count = word.iter().filter(|byte| byte.is_ascii()).count();
            word.len() <= CHARSET_SAMPLE_WORD_BYTES_MAX && 2 * ascii_count <= word.len()
        });
        Self {
            place,
            or_tried: tried.map(|tried| format!(" or {}", tried.name())).unwrap_or_default(),
            words: first_words(bytes.split(|byte| byte.is_ascii() && !byte.is_ascii_alphabetic())),
            words_of_other_scripts: first_words(of_other_scripts),
        }
    }

    /// The label of each likely charset, with some words of the text in that charset. The most likely one is first.
    #[must_use]
    pub fn samples(&self) -> Vec<(&'static str, String)> {
        let sample = |label: &'static str| {
            let (text, _) = Encoding::for_label(label.as_bytes())?.decode_without_bom_handling(&self.words);
            Some((label, text.into_owned()))
        };
        let valid_sample = |label: &'static str| {
            let encoding = Encoding::for_label(label.as_bytes())?;
            let text = encoding.decode_without_bom_handling_and_without_replacement(&self.words_of_other_scripts)?;
            (!text.is_empty()).then(|| (label, text.into_owned()))
        };
        let likely = LIKELY_CHARSETS.into_iter().filter_map(sample);
        likely
            .chain(OTHER_SCRIPTS.into_iter().filter_map(valid_sample))
            .collect()
    }
}

/// Joins the first words that are not UTF-8.
fn first_words<'a>(words: impl Iterator<Item = &'a [u8]>) -> Vec<u8> {
    let words = words
        .filter(|word| str::from_utf8(word).is_err())
        .map(|word| word.get(..CHARSET_SAMPLE_WORD_BYTES_MAX).unwrap_or(word))
        .take(CHARSET_SAMPLE_WORDS_MAX);
    Vec::from_iter(words).join(&b", "[..])
}
