//! Selects the accounts of a command by address, pattern or list, and fills their names into paths.

use std::collections::HashSet;
use std::fs::File;

use admin_api::matches_pattern;
use anyhow::{Context, anyhow, bail, ensure};
use cluster_config::text::{self, trimmed};
use mail_model::Address;

/// One selected account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::command) struct Person {
    pub(in crate::command) address: Address,
    /// The user name on the old server, if a list gives one.
    pub(in crate::command) old_name: Option<String>,
    /// Whether a pattern has selected the account, which may then have nothing to copy.
    pub(in crate::command) is_from_pattern: bool,
}

impl From<Address> for Person {
    fn from(address: Address) -> Self {
        Self {
            address,
            old_name: None,
            is_from_pattern: false,
        }
    }
}

impl Person {
    /// Replaces `{user}`, `{domain}` and `{address}`.
    pub(in crate::command) fn fill(&self, template: &str) -> anyhow::Result<String> {
        let (mut filled, mut rest) = (String::new(), template);
        let values = [
            (
                "{user}",
                self.old_name.as_deref().unwrap_or(self.address.local()).to_owned(),
            ),
            ("{domain}", self.address.domain().to_string()),
            ("{address}", self.address.to_string()),
        ];
        while let Some(next) = rest.chars().next() {
            let Some((name, value)) = values.iter().find(|(name, _)| rest.starts_with(name)) else {
                filled.push(next);
                rest = &rest[next.len_utf8()..];
                continue;
            };
            ensure!(
                !value.contains('/') && !matches!(&value[..], "." | ".."),
                "{value:?} cannot be part of a path"
            );
            filled += value;
            rest = &rest[name.len()..];
        }
        Ok(filled)
    }

    /// The name with which the person logs in at the old server. A list takes precedence over the template.
    pub(in crate::command) fn login(&self, template: &str) -> anyhow::Result<String> {
        match &self.old_name {
            Some(name) if !template.contains("{user}") => Ok(name.clone()),
            _ => self.fill(template),
        }
    }
}

/// Resolves arguments to people, each once. `candidates` returns at least the addresses that match a pattern.
pub(in crate::command) fn select(
    arguments: &[String],
    candidates: impl Fn(&str) -> anyhow::Result<Vec<String>>,
) -> anyhow::Result<Vec<Person>> {
    let mut people = Vec::new();
    for argument in arguments {
        let is_from_pattern = argument.contains('*');
        let addresses = if let Some(path) = argument.strip_prefix('@') {
            let list = File::open(path).and_then(text::read).map_err(anyhow::Error::from);
            people.extend(
                list.and_then(|list| parse_list(&list))
                    .with_context(|| format!("read the list {path}"))?,
            );
            continue;
        } else if is_from_pattern {
            let mut matching = candidates(argument)?;
            matching.retain(|address| matches_pattern(argument, address));
            ensure!(!matching.is_empty(), "no account matches {argument}");
            matching
        } else {
            vec![argument.clone()]
        };
        for address in addresses {
            people.push(Person {
                address: Address::new(&address).map_err(|error| anyhow!("{address:?} is not an address: {error}"))?,
                old_name: None,
                is_from_pattern,
            });
        }
    }
    let mut seen = HashSet::new();
    people.retain(|person| seen.insert(person.address.clone()));
    Ok(people)
}

/// Fails if two people get the same text, such as one path: one would get the other's mail.
pub(in crate::command) fn ensure_distinct(
    people: &[Person],
    text_of: impl Fn(&Person) -> anyhow::Result<String>,
) -> anyhow::Result<()> {
    let mut owners = std::collections::HashMap::new();
    for person in people {
        let text = text_of(person)?;
        if let Some(other) = owners.insert(text.clone(), &person.address) {
            bail!(
                "{other} and {} would both use {text}; tell them apart with {{user}}, {{domain}} or {{address}}",
                person.address
            );
        }
    }
    Ok(())
}

pub(in crate::command) fn parse_list(list: &str) -> anyhow::Result<Vec<Person>> {
    let mut people: Vec<Person> = Vec::new();
    for (line, number) in list
        .lines()
        .map(trimmed)
        .zip(1..)
        .filter(|(line, _)| !line.starts_with('#'))
    {
        let cells = line.split(|letter: char| letter.is_whitespace() || matches!(letter, ',' | ';'));
        let cells = Vec::from_iter(cells.map(|cell| cell.trim_matches('"')).filter(|cell| !cell.is_empty()));
        let is_heading = number == 1 && !line.contains('@');
        let (address, old_name) = match cells[..] {
            [address] if !is_heading => (address, None),
            [address, old_name] if !is_heading => (address, Some(old_name.to_owned())),
            _ if is_heading || cells.is_empty() => continue,
            _ => bail!("line {number} has more than an address and a user name"),
        };
        people.push(Person {
            address: Address::new(address)
                .map_err(|error| anyhow!("line {number} does not begin with an address: {error}"))?,
            old_name,
            is_from_pattern: false,
        });
    }
    ensure!(!people.is_empty(), "it has no address");
    Ok(people)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_as_people_save_them_give_the_same_people() {
        let expected = parse_list("ann@a.org\nbob@a.org robert\n").unwrap();
        for list in [
            "address;old name\nAnn@A.org;\n;\n\"bob@a.org\";\"robert\"",
            "# urgent\n ann@a.org\n\nbob@a.org,\trobert",
        ] {
            assert_eq!(parse_list(list).unwrap(), expected, "{list:?}");
        }
        assert_eq!(
            expected[1].fill("/srv/{user}/{x}{domain}").unwrap(),
            "/srv/robert/{x}a.org"
        );
        assert_eq!(expected[1].login("{address}").unwrap(), "robert");
        assert!(
            parse_list("ann@a.org\nbob")
                .unwrap_err()
                .to_string()
                .starts_with("line 2")
        );
    }

    #[test]
    fn no_account_gets_the_mail_of_another() {
        let people = parse_list("ann@a.org\nann@b.org").unwrap();
        assert!(ensure_distinct(&people, |person| person.fill("/srv/{user}")).is_err());
        assert!(ensure_distinct(&people, |person| person.fill("/mail/{domain}/{user}")).is_ok());
        assert!(parse_list("ann@a.org ../bob").unwrap()[0].fill("/srv/{user}").is_err());
    }
}
