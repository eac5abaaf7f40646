//! Reads and writes LDIF (RFC 2849), as `slapcat`, `ldapsearch` and `ldifde` write it.
//!
//! Invariant: an error names the line and never quotes a value, which may be a password. No URL is ever opened.

use anyhow::{Context, bail, ensure};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;

/// One entry.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Record {
    /// The line on which the entry begins.
    pub line: usize,
    /// Whether the file has only a link to one of its values.
    pub has_link: bool,
    /// Its attributes, including `dn`, with their names in lower case. Values that the file only links to are left out.
    attributes: Vec<(String, Vec<u8>)>,
}

impl Record {
    /// All attributes in the order of the file, with their names in lower case.
    pub fn attributes(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.attributes.iter().map(|(name, value)| (&name[..], &value[..]))
    }

    /// The values of an attribute, whose name is given in lower case.
    pub fn values<'r>(&'r self, name: &'r str) -> impl Iterator<Item = &'r [u8]> {
        let matching = self.attributes.iter().filter(move |(other, _)| other == name);
        matching.map(|(_, value)| &value[..])
    }

    /// The non-empty values of these attributes, in the order of `names`.
    ///
    /// # Errors
    /// When a value is not UTF-8.
    pub fn texts(&self, names: &[&str]) -> Result<Vec<String>, String> {
        let mut texts = Vec::new();
        for name in names {
            for value in self.values(name) {
                let text = str::from_utf8(value).map_err(|_| format!("its {name} is not text in UTF-8"))?;
                texts.extend(Some(text.trim().to_owned()).filter(|text| !text.is_empty()));
            }
        }
        Ok(texts)
    }

    /// The first of [`Self::texts`].
    ///
    /// # Errors
    /// When a value is not UTF-8.
    pub fn text(&self, names: &[&str]) -> Result<Option<String>, String> {
        Ok(self.texts(names)?.into_iter().next())
    }
}

/// Whether text with line feeds as line ends is LDIF rather than a table.
#[must_use]
pub fn is_ldif(text: &str) -> bool {
    let has_content = |line: &&str| !line.is_empty() && !line.starts_with(['#', ' ']);
    let first = text.lines().find(has_content).unwrap_or_default().to_ascii_lowercase();
    first.starts_with("dn:")
        || first
            .strip_prefix("version:")
            .is_some_and(|number| number.trim() == "1")
}

/// Parses text with line feeds as line ends.
///
/// # Errors
/// When a line is malformed, an entry is a change, or the search that wrote the file failed.
pub fn parse(text: &str) -> anyhow::Result<Vec<Record>> {
    let (mut records, mut is_open) = (Vec::<Record>::new(), false);
    for (line, content) in unfold(text) {
        if content.trim().is_empty() {
            is_open = false;
            continue;
        }
        let Some((name, value)) = attribute(&content).with_context(|| format!("line {line}"))? else {
            if let Some(record) = records.last_mut() {
                record.has_link = true;
            }
            continue;
        };
        if name == "dn" {
            records.push(Record {
                line,
                ..Record::default()
            });
            is_open = true;
        }
        match (records.last_mut().filter(|_| is_open), &*name) {
            (Some(_), "changetype") => ensure!(
                value.eq_ignore_ascii_case(b"add"),
                "line {line} changes an entry; export whole entries with slapcat or ldapsearch"
            ),
            (Some(record), _) => record.attributes.push((name, value)),
            (None, "result") => ensure!(
                value.starts_with(b"0 "),
                "line {line} says that the search did not end with success, so entries may be missing"
            ),
            (None, "version" | "search" | "ref" | "control" | "pagedresults") => {}
            (None, _) => bail!("line {line} is not part of an entry, which begins with dn:"),
        }
    }
    Ok(records)
}

/// Joins continued lines, and drops comments. Each line has the number of its first part.
fn unfold(text: &str) -> Vec<(usize, String)> {
    let mut lines: Vec<(usize, String)> = Vec::new();
    for (index, line) in text.lines().enumerate() {
        match (line.strip_prefix(' '), lines.last_mut()) {
            (Some(rest), Some((_, last))) if !last.is_empty() => last.push_str(rest),
            _ => lines.push((index + 1, line.to_owned())),
        }
    }
    lines.retain(|(_, line)| !line.starts_with('#'));
    lines
}

fn attribute(line: &str) -> anyhow::Result<Option<(String, Vec<u8>)>> {
    let (name, rest) = line
        .split_once(':')
        .context("it has no colon; a continued line begins with a blank")?;
    let value = match rest.strip_prefix(':') {
        Some(encoded) => STANDARD
            .decode(encoded.trim())
            .ok()
            .context("its value is not base64")?,
        None if rest.starts_with('<') => return Ok(None),
        None => rest.trim_start_matches(' ').into(),
    };
    // Active Directory lists the members of a large group as `member;range=0-1499`.
    let name = name.trim().to_ascii_lowercase();
    ensure!(
        !name.contains(";range="),
        "it has only a range of an attribute's values; export with a program that fetches all of them, such as ldifde"
    );
    Ok(Some((name, value)))
}

/// Formats one entry. Attributes with an empty value are left out.
#[must_use]
pub fn format_record(attributes: &[(&str, String)]) -> String {
    let line = |(name, value): &(&str, String)| {
        let is_printable = value.bytes().all(|byte| (b' '..=b'~').contains(&byte));
        if is_printable && !value.starts_with([' ', ':', '<']) && !value.ends_with(' ') {
            format!("{name}: {value}\n")
        } else {
            format!("{name}:: {}\n", STANDARD.encode(value))
        }
    };
    String::from_iter(attributes.iter().filter(|(_, value)| !value.is_empty()).map(line)) + "\n"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_of_ldapsearch_is_read() {
        let text = "# extended LDIF\n#  a comment that is\n continued\n\ndn: uid=zoe,\n dc=a\nCN:: Wm/Dqw==\ncn;lang-de: x\n\
                    jpegPhoto:< file:///photo\nmail: a@a\nmail:b@a \n\n# search result\nsearch: 2\nresult: 0 Success\n";
        assert!(is_ldif(text) && !is_ldif("address,dn:\n"));
        let [record] = &parse(text).unwrap()[..] else {
            panic!("not one entry")
        };
        assert_eq!(record.line, 5);
        let texts = record.texts(&["dn", "cn", "jpegphoto", "mail"]).unwrap();
        assert_eq!(texts, ["uid=zoe,dc=a", "Zoë", "a@a", "b@a"]);
    }

    #[test]
    fn incomplete_or_malformed_files_are_refused_with_line_and_cause() {
        for (text, cause) in [
            (
                "dn: a=b\n\nresult: 4 Size limit exceeded",
                "line 3 says that the search",
            ),
            ("dn: a=b\nchangetype: modify", "line 2 changes an entry"),
            ("dn: a=b\nsecret", "line 2: it has no colon"),
            ("dn: a=b\ncn:: ?", "line 2: its value is not base64"),
            ("dn: a=b\n\ncn: c", "line 3 is not part of an entry"),
            ("dn: a=b\nmember;range=0-1499: c=d", "line 2: it has only a range"),
        ] {
            let error = format!("{:#}", parse(text).unwrap_err());
            assert!(error.starts_with(cause), "{error}");
        }
    }

    #[test]
    fn written_values_cannot_forge_a_line() {
        for value in ["plain", "a\nmail: eve@a", ":x", "<x", " x", "Zoë"] {
            let text = format_record(&[("dn", "a=b".to_owned()), ("cn", value.to_owned())]);
            let records = parse(&text).unwrap();
            assert_eq!(records[0].attributes[1..], [("cn".to_owned(), value.into())]);
        }
    }
}
