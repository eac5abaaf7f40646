//! Reads SSH public keys: the lines of `authorized_keys` and of `.pub` files, and the blocks that PuTTY saves (RFC 4716).
//!
//! Invariant: an error never quotes the text, which may be a private key.

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use sha2::{Digest, Sha256};

/// Each type of key, with the number of fields that follow its name in the encoded key.
const TYPES: [(&str, usize); 8] = [
    ("ssh-ed25519", 1),
    ("ssh-rsa", 2),
    ("ssh-dss", 4),
    ("ecdsa-sha2-nistp256", 2),
    ("ecdsa-sha2-nistp384", 2),
    ("ecdsa-sha2-nistp521", 2),
    ("sk-ssh-ed25519@openssh.com", 2),
    ("sk-ecdsa-sha2-nistp256@openssh.com", 3),
];
const BLOCK_START: &str = "---- BEGIN SSH2 PUBLIC KEY ----";
const BLOCK_END: &str = "---- END SSH2 PUBLIC KEY ----";

/// A well-formed public key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicKey {
    /// The key as a line of `authorized_keys`, with its options and its comment.
    pub line: String,
    /// The type, such as `ssh-ed25519`.
    pub algorithm: &'static str,
    /// The fingerprint as `ssh-keygen -l` shows it. It identifies the key, whatever its options and comment.
    pub fingerprint: String,
    /// The comment; may be empty.
    pub comment: String,
}

/// Why a text is not a public key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidKey {
    /// It is a private key.
    #[error("an SSH key is a private key; give the public one, whose file name ends in .pub")]
    Private,
    /// No known type is where it belongs.
    #[error("an SSH key does not have the form TYPE KEY COMMENT, with a type such as ssh-ed25519 or ssh-rsa")]
    Form,
    /// The encoded key does not fit its type.
    #[error("an SSH key is damaged or cut short")]
    Damaged,
    /// It could forge another line.
    #[error("an SSH key contains a line break or a control character")]
    Control,
}

impl PublicKey {
    /// Parses one line.
    ///
    /// # Errors
    /// See [`InvalidKey`].
    pub fn parse(line: &str) -> Result<Self, InvalidKey> {
        let line = line.trim().replace('\t', " ");
        if line.contains(char::is_control) {
            return Err(InvalidKey::Control);
        }
        let starts_with_type = type_named(first_word(&line).0.as_bytes()).is_some();
        let (name, rest) = first_word(if starts_with_type { &line } else { after_options(&line) });
        let algorithm = type_named(name.as_bytes()).ok_or(InvalidKey::Form)?.0;
        let (encoded, comment) = first_word(rest);
        let blob = STANDARD.decode(encoded).map_err(|_| InvalidKey::Damaged)?;
        if type_of(&blob) != Some(algorithm) {
            return Err(InvalidKey::Damaged);
        }
        Ok(Self {
            algorithm,
            fingerprint: format!("SHA256:{}", STANDARD_NO_PAD.encode(Sha256::digest(&blob))),
            comment: comment.to_owned(),
            line,
        })
    }
}

/// Parses a text with any number of keys. Empty lines and comments are skipped.
#[must_use]
pub fn parse_all(text: &str) -> Vec<Result<PublicKey, InvalidKey>> {
    if text.contains("PRIVATE KEY-") || text.contains("PRIVATE KEY -") || text.contains("PuTTY-User-Key-File") {
        return vec![Err(InvalidKey::Private)];
    }
    let (mut keys, mut lines) = (Vec::new(), text.lines().map(str::trim));
    while let Some(line) = lines.next() {
        if line == BLOCK_START {
            keys.push(parse_block(lines.by_ref().take_while(|line| *line != BLOCK_END)));
        } else if !line.is_empty() && !line.starts_with('#') {
            keys.push(PublicKey::parse(line));
        }
    }
    keys
}

fn parse_block<'t>(lines: impl Iterator<Item = &'t str>) -> Result<PublicKey, InvalidKey> {
    let (mut encoded, mut comment) = (String::new(), String::new());
    // A header that ends with a backslash goes on in the next line.
    for line in Vec::from_iter(lines).join("\n").replace("\\\n", "").lines() {
        match line.split_once(':') {
            Some((tag, value)) if tag.eq_ignore_ascii_case("comment") => {
                value.trim().trim_matches('"').clone_into(&mut comment);
            }
            Some(_) => {}
            None => encoded.push_str(line),
        }
    }
    let blob = STANDARD.decode(&encoded).map_err(|_| InvalidKey::Damaged)?;
    let algorithm = type_of(&blob).ok_or(InvalidKey::Damaged)?;
    PublicKey::parse(&format!("{algorithm} {encoded} {comment}"))
}

fn first_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(' ').unwrap_or((text, ""));
    (word, rest.trim_start_matches(' '))
}

/// What follows options such as `from="a b",no-pty`.
fn after_options(line: &str) -> &str {
    let (mut is_quoted, mut previous) = (false, ' ');
    for (index, letter) in line.char_indices() {
        match letter {
            '"' if previous != '\\' => is_quoted = !is_quoted,
            ' ' if !is_quoted => return line[index..].trim_start_matches(' '),
            _ => {}
        }
        previous = letter;
    }
    ""
}

fn type_named(name: &[u8]) -> Option<(&'static str, usize)> {
    TYPES.into_iter().find(|(known, _)| known.as_bytes() == name)
}

/// The type of an encoded key, if exactly the fields of that type follow its name (RFC 4253 section 6.6).
fn type_of(mut blob: &[u8]) -> Option<&'static str> {
    let mut fields = Vec::new();
    while !blob.is_empty() {
        let (length, rest) = blob.split_first_chunk::<4>()?;
        let (field, rest) = rest.split_at_checked(usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
        fields.push(field);
        blob = rest;
    }
    let (name, count) = type_named(fields.first()?)?;
    let has_size = !name.contains("ed25519") || fields.get(1)?.len() == 32;
    (fields.len() == 1 + count && has_size).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "AAAAC3NzaC1lZDI1NTE5AAAAIABPxdHAq/tPOufu4ta2w3AZBuUedGUm7ZB46pJ446q7";
    /// As `ssh-keygen -l` prints it.
    const FINGERPRINT: &str = "SHA256:Ga9qJs1EIcJ1aS6mBUhcI0/7AMTXs3WLu4kXo6j/4nI";

    #[test]
    fn lines_with_options_and_blocks_of_putty_give_the_same_key() {
        let (start, end) = KEY.split_at(40);
        let text = format!(
            "# laptop\r\nssh-ed25519 {KEY} Zoë at home \r\n\r\nfrom=\"a b\",command=\"echo \\\" x\"\tssh-ed25519  {KEY}\n\
             {BLOCK_START}\r\nComment: \"eddsa-\\\r\nkey\"\r\n{start}\r\n{end}\r\n{BLOCK_END}\r\n"
        );
        let keys = Vec::from_iter(parse_all(&text).into_iter().map(Result::unwrap));
        assert!(keys.iter().all(|key| key.fingerprint == FINGERPRINT));
        let comments = Vec::from_iter(keys.iter().map(|key| key.comment.as_str()));
        assert_eq!(comments, ["Zoë at home", "", "eddsa-key"]);
        assert!(keys[1].line.starts_with("from=\"a b\","));
        assert_eq!(keys[2].line, format!("ssh-ed25519 {KEY} eddsa-key"));
    }

    #[test]
    fn other_texts_are_refused_with_their_cause() {
        for (text, error) in [
            (
                "-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl\n".to_owned(),
                InvalidKey::Private,
            ),
            (KEY.to_owned(), InvalidKey::Form),
            (format!("my key ssh-ed25519 {KEY}"), InvalidKey::Form),
            (format!("ssh-rsa {KEY}"), InvalidKey::Damaged),
            (format!("ssh-ed25519 {}", &KEY[..64]), InvalidKey::Damaged),
            (format!("ssh-ed25519 {KEY} a\rb"), InvalidKey::Control),
        ] {
            assert_eq!(parse_all(&text), [Err(error)], "{text}");
        }
    }
}
