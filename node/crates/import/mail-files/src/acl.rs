//! Reads and writes Dovecot's access control lists: the file `dovecot-acl` of a folder, and the global file.
//!
//! Invariant: a file with an invalid line gives no entries, because that line may be the one that takes rights away.

use std::io;
use std::path::Path;

use mail_model::{AclEntry, AclGrantee, AclIdentifier, AclScope, NamedGrant, Rights};

use crate::limits::ACL_FILE_BYTES_MAX;
use crate::tree::Tree;

pub(crate) const FILE_NAME: &str = "dovecot-acl";
const COURIER_FILE_NAME: &str = "courierimapacl";

/// The rights by the names that may follow a colon.
const NAMED_RIGHTS: [(&str, Rights); 11] = [
    ("lookup", Rights::LOOKUP),
    ("read", Rights::READ),
    ("write", Rights::WRITE),
    ("write-seen", Rights::SEEN),
    ("write-deleted", Rights::DELETE_MESSAGES),
    ("insert", Rights::INSERT),
    ("post", Rights::NONE),
    ("expunge", Rights::EXPUNGE),
    ("create", Rights::CREATE),
    ("delete", Rights::DELETE_MAILBOX),
    ("admin", Rights::ADMINISTER),
];

/// Dovecot's global file: entries for all folders whose names match a pattern.
#[derive(Clone, Debug, Default)]
pub struct GlobalAcl(Vec<(Vec<char>, AclEntry)>);

impl GlobalAcl {
    /// Parses the text of the file.
    ///
    /// # Errors
    /// The first invalid line.
    pub fn parse(text: &str) -> io::Result<Self> {
        let rule = |line: &str| {
            let (pattern, rest) = first_word(line)?;
            Ok((pattern.chars().collect(), entry(rest, AclScope::Global)?))
        };
        parse_lines(text, rule).map(Self)
    }

    /// The entries for a folder. `prefix` is what other users saw before its name, and ends with the separator.
    #[must_use]
    pub fn entries(&self, prefix: &str, levels: &[String]) -> Vec<AclEntry> {
        let separator = prefix.chars().last().unwrap_or('/').to_string();
        let name = Vec::from_iter(format!("{prefix}{}", levels.join(&separator)).chars());
        // By default the INBOX is shown as the prefix itself. What is taken away under its other name counts too.
        let is_inbox = levels == [crate::names::INBOX];
        let top = Vec::from_iter(prefix.strip_suffix(&separator).unwrap_or(prefix).chars());
        let rules = self.0.iter().filter(|(pattern, entry)| {
            if is_inbox {
                is_match(pattern, &top) || entry.is_negative && is_match(pattern, &name)
            } else {
                is_match(pattern, &name)
            }
        });
        rules.map(|(_, entry)| entry.clone()).collect()
    }
}

/// `*` stands for any text, and `?` for one character.
fn is_match(pattern: &[char], name: &[char]) -> bool {
    let (mut in_pattern, mut in_name, mut last_star) = (0, 0, None);
    while in_name < name.len() {
        match (pattern.get(in_pattern), last_star) {
            (Some('*'), _) => {
                in_pattern += 1;
                last_star = Some((in_pattern, in_name));
            }
            (Some(letter), _) if *letter == '?' || *letter == name[in_name] => {
                in_pattern += 1;
                in_name += 1;
            }
            (_, Some((after_star, matched))) => {
                (in_pattern, in_name) = (after_star, matched + 1);
                last_star = Some((in_pattern, in_name));
            }
            (_, None) => return false,
        }
    }
    pattern[in_pattern..].iter().all(|letter| *letter == '*')
}

/// Reads the list in `directory`. It is empty if there is none.
pub(crate) fn read(tree: &Tree, directory: &Path, scope: AclScope) -> io::Result<Vec<AclEntry>> {
    if let Some(text) = read_text(tree, &directory.join(FILE_NAME))? {
        return parse(&text, scope);
    }
    let courier = read_text(tree, &directory.join(COURIER_FILE_NAME))?.unwrap_or_default();
    let is_standard = |word: &str| ["owner", "administrators"].contains(&word);
    let mut identifiers = courier.lines().filter_map(|line| line.split_whitespace().next());
    if identifiers.all(is_standard) {
        return Ok(Vec::new());
    }
    Err(io::Error::other(
        "Courier's files of rights are not read; start the server, and import from imaps://",
    ))
}

fn read_text(tree: &Tree, path: &Path) -> io::Result<Option<String>> {
    let Some(source) = tree.open_optional(path)? else {
        return Ok(None);
    };
    if source.size > ACL_FILE_BYTES_MAX as u64 {
        return Err(io::Error::other("the file is too large"));
    }
    let bytes = source.read(0, ACL_FILE_BYTES_MAX)?;
    Ok(Some(String::from_utf8_lossy(&bytes).into_owned()))
}

/// Parses the text of an ACL file. One invalid line makes the whole file invalid.
pub fn parse(text: &str, scope: AclScope) -> io::Result<Vec<AclEntry>> {
    parse_lines(text, |line| entry(line, scope))
}

fn parse_lines<T>(text: &str, parse_line: impl Fn(&str) -> Result<T, &'static str>) -> io::Result<Vec<T>> {
    let lines = text.lines().zip(1_usize..);
    lines
        .filter(|(line, _)| !line.is_empty() && !line.starts_with('#'))
        .map(|(line, number)| parse_line(line).map_err(|cause| io::Error::other(format!("line {number} {cause}"))))
        .collect()
}

/// Parses `[-]IDENTIFIER [LETTERS] [:NAMES]`.
fn entry(line: &str, scope: AclScope) -> Result<AclEntry, &'static str> {
    let (word, rest) = first_word(line)?;
    let positive = word.strip_prefix('-');
    let (letters, names) = rest.split_once(':').unwrap_or((rest, ""));
    let rights = Rights::from_letters(&letters.trim_matches([' ', '\t']).replace('p', ""));
    let mut entry = AclEntry {
        scope,
        identifier: identifier(positive.unwrap_or(&word)).ok_or("has an unknown identifier")?,
        is_negative: positive.is_some(),
        rights: rights.ok_or("has an unknown right")?,
        unsupported: Vec::new(),
    };
    for name in names.split([',', ' ', '\t']).filter(|name| !name.is_empty()) {
        match NAMED_RIGHTS.iter().find(|(known, _)| *known == name) {
            Some((_, right)) => entry.rights |= *right,
            None => entry.unsupported.push(name.to_owned()),
        }
    }
    Ok(entry)
}

fn identifier(word: &str) -> Option<AclIdentifier> {
    Some(match word.split_once('=') {
        Some(("user", name)) => AclIdentifier::User(name.to_owned()),
        Some(("group", name)) => AclIdentifier::Group(name.to_owned()),
        Some(("group-override", name)) => AclIdentifier::GroupOverride(name.to_owned()),
        None if word == "owner" => AclIdentifier::Owner,
        None if word == "authenticated" => AclIdentifier::Authenticated,
        None if word == "anyone" || word == "anonymous" => AclIdentifier::Anyone,
        _ => return None,
    })
}

/// Splits off a word, which may be in quotes.
fn first_word(line: &str) -> Result<(String, &str), &'static str> {
    let Some(quoted) = line.strip_prefix('"') else {
        let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
        return Ok((word.to_owned(), rest));
    };
    let (mut word, mut letters) = (String::new(), quoted.chars());
    loop {
        match letters.next() {
            Some('"') => break,
            Some('\\') => word.extend(letters.next()),
            Some(letter) => word.push(letter),
            None => return Err("lacks a closing quote"),
        }
    }
    match letters.next() {
        None | Some(' ') => Ok((word, letters.as_str())),
        Some(_) => Err("lacks a space after a quote"),
    }
}

/// The text of a folder's file. In Dovecot an entry replaces that of everyone, so each includes those rights.
pub fn format(grants: &[NamedGrant]) -> String {
    let for_everyone = grants.iter().find(|grant| grant.grantee == AclGrantee::Everyone);
    let common = for_everyone.map_or(Rights::NONE, |grant| grant.rights);
    let line = |grant: &NamedGrant| {
        let word = match &grant.grantee {
            AclGrantee::Everyone => "authenticated".to_owned(),
            AclGrantee::Group(name) => format!("group={name}"),
            AclGrantee::User(name) => format!("user={name}"),
        };
        let (word, rights) = (word.replace(['\r', '\n'], " "), grant.rights | common);
        if word.contains([' ', '"', '\\']) {
            format!("\"{}\" {rights}\n", word.replace('\\', "\\\\").replace('"', "\\\""))
        } else {
            format!("{word} {rights}\n")
        }
    };
    grants.iter().map(line).collect()
}
