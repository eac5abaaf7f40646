//! Reads the dumps of Sympa: `member.dump`, and the older `subscribers.db.dump` and `subscriber.closed.dump`.
//!
//! Each has a paragraph for a member, with a key and its value on each line. `owner.dump` and `editor.dump` have the same form.

use cluster_config::text::trimmed;

use super::line::parse_address;
use super::{Delivery, Entry, LeftOut, Role, values};

/// The lines of one member.
#[derive(Default)]
struct Paragraph<'a> {
    line: usize,
    values: Vec<(&'a str, &'a str)>,
    has_address: bool,
}

fn key_and_value(line: &str) -> (&str, &str) {
    let (key, value) = line.split_once([' ', '\t']).unwrap_or((line, ""));
    (key, trimmed(value))
}

/// Whether the first line with an address has the key `email`.
pub(super) fn is_dump(text: &str) -> bool {
    let mut lines = text.lines().map(trimmed).filter(|line| !line.starts_with('#'));
    let first = lines.find(|line| line.contains('@')).map(key_and_value);
    // The keys of `member.dump` are sorted, and an attribute before `email` may have an address, too.
    first.is_some_and(|(key, value)| {
        key == "email" && !value.contains(['<', '\t']) || matches!(key, "bounce_address" | "custom_attribute")
    })
}

pub(super) fn parse(text: &str) -> Vec<(usize, Entry)> {
    let (mut paragraphs, mut current) = (Vec::new(), Paragraph::default());
    for (line, number) in text.lines().map(trimmed).zip(1..) {
        let (key, value) = key_and_value(line);
        if line.is_empty() || key == "email" && current.has_address {
            paragraphs.push(std::mem::take(&mut current));
        }
        if !line.is_empty() && !line.starts_with('#') {
            if current.values.is_empty() || key == "email" {
                current.line = number;
            }
            current.has_address |= key == "email";
            current.values.push((key, value));
        }
    }
    paragraphs.push(current);
    paragraphs.retain(|paragraph| !paragraph.values.is_empty());
    paragraphs.iter().map(|it| (it.line, it.member())).collect()
}

impl Paragraph<'_> {
    fn get(&self, key: &str) -> Option<&str> {
        let found = self.values.iter().find(|(known, _)| *known == key);
        found.map(|(_, value)| *value)
    }

    fn member(&self) -> Entry {
        let no_address = || LeftOut::Invalid("this paragraph of the dump has no line with email".to_owned());
        let mut member = parse_address(self.get("email").ok_or_else(no_address)?)?;
        member.name = self.get("gecos").unwrap_or_default().to_owned();
        // A list's `config` file begins such a paragraph with the role alone.
        match self.get("role").or(self.values.first().map(|(key, _)| *key)) {
            Some("owner") => return Err(LeftOut::OnlyRole(member.address, Role::Owner)),
            Some("editor") => return Err(LeftOut::OnlyRole(member.address, Role::Moderator)),
            _ => {}
        }
        values::apply_preference(&mut member, self.get("reception").unwrap_or_default())?;
        if self.get("suspend").is_some_and(|value| value != "0") {
            member.delivery = Delivery::Paused;
        }
        Ok(member)
    }
}
