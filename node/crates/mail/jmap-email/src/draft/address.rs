//! Encodes the Addresses and GroupedAddresses forms (RFC 8621 4.1.2.3, 4.1.2.4). A draft may have incomplete addresses, but each
//! EmailAddress becomes exactly one mailbox.

use mail_builder::headers::address::Address;
use mail_message::{addresses, encoded_words, quoted};
use serde_json::{Map, Value};

use super::field::{array, built, check, needs_encoded_words, printable, string};
use crate::header_form::addr_spec;

struct Mailbox {
    name: Option<String>,
    /// What stands between the angle brackets.
    email: String,
}

struct Group {
    name: Option<String>,
    members: Vec<Mailbox>,
}

/// Encodes an array of EmailAddress for the field `field_name`.
pub(super) fn list(field_name: &str, value: &Value) -> Result<String, String> {
    Ok(encode(
        field_name,
        &[Group {
            name: None,
            members: mailboxes(value)?,
        }],
    ))
}

/// Encodes an array of EmailAddressGroup for the field `field_name`.
pub(super) fn groups(field_name: &str, value: &Value) -> Result<String, String> {
    let group = |value| {
        let (name, members) = named_object(value, "addresses")?;
        Ok(Group {
            name,
            members: mailboxes(members)?,
        })
    };
    let groups: Result<Vec<Group>, String> = array(value)?.iter().map(group).collect();
    Ok(encode(field_name, &groups?))
}

fn mailboxes(value: &Value) -> Result<Vec<Mailbox>, String> {
    let mailbox = |value| {
        let (name, email) = named_object(value, "email")?;
        Ok(Mailbox {
            name: name.filter(|name| !name.is_empty()),
            email: escaped_email(string(email)?)?,
        })
    };
    array(value)?.iter().map(mailbox).collect()
}

/// Reads an object that has the member `key`, and perhaps a `name`.
fn named_object<'a>(value: &'a Value, key: &str) -> Result<(Option<String>, &'a Value), String> {
    let is_valid = |object: &&Map<String, Value>| object.keys().all(|member| member == "name" || member == key);
    let content = value.as_object().filter(is_valid).and_then(|object| object.get(key));
    let content = content.ok_or_else(|| format!("expected an object with name and {key}"))?;
    let name = value
        .get("name")
        .filter(|name| !name.is_null())
        .map(string)
        .transpose()?;
    Ok((name.map(printable), content))
}

/// Quotes all of `email` unless it is read as exactly this address. Such a mailbox has no domain, so submission rejects it.
fn escaped_email(email: &str) -> Result<String, String> {
    if email.contains(char::is_control) {
        return Err("an address has a control character".into());
    }
    let is_read_back = match addresses(format!("<{email}>, <a@b>").as_bytes()).as_slice() {
        [first, _] => addr_spec(first) == email,
        _ => false,
    };
    let has_needless_quotes = email.rsplit_once('@').is_some_and(|(local, domain)| {
        let is_plain =
            |text: &str| !text.is_empty() && !text.contains([' ', '"', '\\', '<', '>', '(', ',', ';', ':', '@']);
        is_plain(domain)
            && local
                .strip_prefix('"')
                .and_then(|rest| rest.strip_suffix('"'))
                .is_some_and(is_plain)
    });
    // Other programs may take a comma for the end of the address, even within angle brackets.
    let has_bare_separator = email
        .rsplit('"')
        .next()
        .is_some_and(|tail| tail.contains([',', ';', '<']));
    let is_safe = email.is_empty() || has_needless_quotes || (is_read_back && !has_bare_separator);
    Ok(if is_safe { email.to_owned() } else { quoted(email) })
}

fn encode(field_name: &str, groups: &[Group]) -> String {
    let to_builder = |group: &'_ Group| {
        let members = group
            .members
            .iter()
            .map(|member| Address::new_address(member.name.clone(), member.email.clone()));
        Address::new_group(group.name.clone(), members.collect())
    };
    let value = built(field_name, &Address::new_list(groups.iter().map(to_builder).collect()));
    let member_names = groups
        .iter()
        .flat_map(|group| &group.members)
        .map(|member| &member.name);
    let mut names = groups.iter().map(|group| &group.name).chain(member_names).flatten();
    if names.any(|name| needs_encoded_words(name)) || check(field_name, &value).is_err() {
        return with_encoded_names(groups);
    }
    value
}

/// Writes every name as encoded words, which can hold any text.
fn with_encoded_names(groups: &[Group]) -> String {
    let mailbox = |member: &Mailbox| match &member.name {
        Some(name) => format!(" {}\r\n <{}>", encoded_words(name), member.email),
        None => format!(" <{}>", member.email),
    };
    let mut items = Vec::new();
    for group in groups {
        let members: Vec<String> = group.members.iter().map(mailbox).collect();
        match group.name.as_deref() {
            Some("") => items.push(format!(" \"\":{};", members.join(",\r\n"))),
            Some(name) => items.push(format!(" {}\r\n :{};", encoded_words(name), members.join(",\r\n"))),
            None => items.extend(members),
        }
    }
    items.join(",\r\n")
}
