//! Mailman's charsets and escapes.

/// Decodes bytes that are in UTF-8 or else in `charset`.
pub(crate) fn decode(charset: &str, bytes: &[u8]) -> String {
    std::str::from_utf8(bytes).map_or_else(
        |_| mail_message::decode_charset(charset.as_bytes(), bytes),
        str::to_owned,
    )
}

/// The charset that Mailman 2.1 uses for a language, if it is not UTF-8.
pub(crate) fn charset_of(language: &[u8]) -> &'static str {
    match language {
        b"cs" | b"hr" | b"hu" | b"pl" | b"ro" | b"sl" => "iso-8859-2",
        b"el" => "iso-8859-7",
        b"et" | b"eu" => "iso-8859-15",
        b"ja" => "euc-jp",
        b"ko" => "euc-kr",
        b"lt" => "iso-8859-13",
        b"ru" => "koi8-r",
        b"tr" => "iso-8859-9",
        _ => "windows-1252",
    }
}

/// Replaces `&#NNN;` and the named references that Mailman writes.
pub(crate) fn unescape(text: &str) -> String {
    let mut pieces = text.split('&');
    let mut plain = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let known = piece.split_once(';').and_then(|(name, rest)| match name {
            "amp" => Some(('&', rest)),
            "lt" => Some(('<', rest)),
            "gt" => Some(('>', rest)),
            "quot" => Some(('"', rest)),
            _ => Some((char::from_u32(name.strip_prefix('#')?.parse().ok()?)?, rest)),
        });
        let (letter, rest) = known.unwrap_or(('&', piece));
        plain.push(letter);
        plain.push_str(rest);
    }
    plain
}

/// The number that `digits` give in `radix`.
pub(crate) fn code(digits: &[u8], radix: u32) -> Option<u32> {
    u32::from_str_radix(std::str::from_utf8(digits).ok()?, radix).ok()
}

/// Replaces each run of white space and control characters by one space.
pub(crate) fn one_line(text: &str) -> String {
    let words = text.split(|letter: char| letter.is_whitespace() || letter.is_control());
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ")
}

/// Removes control characters other than tabs and line feeds, and white space at both ends.
pub(crate) fn lines(text: &str) -> String {
    text.replace(|letter: char| letter.is_control() && !matches!(letter, '\n' | '\t'), "")
        .trim()
        .to_owned()
}
