//! Finds the files of an import, and which of their entries belong to whom.
//!
//! Invariant: no entry goes to two accounts. A file that several accounts share has to name the owner of each entry.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, HashMap};
use std::path::Path;

use anyhow::{Context, bail, ensure};
use mail_model::Address;
use user_files::contacts::{ContactFile, Entry};

use super::read::{ReadOptions, read};
use crate::command::collections::import::{ensure_regular, locate};
use crate::command::transfer::accounts::Person;
use crate::input_file;
use crate::limits::CONTACT_SAMPLES_MAX;

/// A file of one person.
enum Source {
    /// Nobody else needs it, so it is read when the person's turn has come. The flag is set if its path has a placeholder.
    Own(String, bool),
    /// The person's rows of a table.
    Share(String, ContactFile),
}

/// The files of all accounts.
pub(super) struct Sources {
    options: ReadOptions,
    files: RefCell<HashMap<Address, Vec<Source>>>,
    /// Sentences on missing files, and on rows of other users.
    pub(super) notes: Vec<String>,
    /// Whether a file that has been read has rows of other users.
    pub(super) has_other_users: Cell<bool>,
}

impl Sources {
    /// Reads the shared files, and removes the people that have no entries or files.
    pub(super) fn find(templates: &[String], people: &mut Vec<Person>, options: ReadOptions) -> anyhow::Result<Self> {
        let (mut files, mut notes) = (HashMap::<Address, Vec<Source>>::new(), Vec::new());
        let mut has_other_users = false;
        for template in templates {
            for (path, people) in locate(template, people, &mut notes)? {
                if let [person] = people[..] {
                    let is_filled = path != *template;
                    files
                        .entry(person.address.clone())
                        .or_default()
                        .push(Source::Own(path, is_filled));
                    continue;
                }
                let (shares, others) = read_shares(&path, &people, options).with_context(|| path.clone())?;
                has_other_users |= others.is_some();
                notes.extend(others);
                for (person, share) in people.iter().zip(shares).filter(|(_, share)| !share.entries.is_empty()) {
                    files
                        .entry(person.address.clone())
                        .or_default()
                        .push(Source::Share(path.clone(), share));
                }
            }
        }
        people.retain(|person| files.contains_key(&person.address));
        ensure!(!people.is_empty(), "the files have no entries");
        Ok(Self {
            options,
            files: files.into(),
            notes,
            has_other_users: has_other_users.into(),
        })
    }

    /// The files of a person, with their paths. Each person can take them once.
    pub(super) fn take(&self, person: &Person, notes: &mut Vec<String>) -> anyhow::Result<Vec<(String, ContactFile)>> {
        let mut files = Vec::new();
        for source in self.files.borrow_mut().remove(&person.address).unwrap_or_default() {
            files.push(match source {
                Source::Share(path, share) => (path, share),
                Source::Own(path, is_filled) => {
                    if is_filled {
                        ensure_regular(&path)?;
                    }
                    let (mut shares, others) =
                        read_shares(&path, &[person], self.options).with_context(|| path.clone())?;
                    self.has_other_users.set(self.has_other_users.get() || others.is_some());
                    notes.extend(others);
                    (path, shares.remove(0))
                }
            });
        }
        Ok(files)
    }
}

/// Returns a share of the file for each person, and a sentence on the rows of others.
fn read_shares(
    path: &str,
    people: &[&Person],
    options: ReadOptions,
) -> anyhow::Result<(Vec<ContactFile>, Option<String>)> {
    let ContactFile { source, entries } = read(&input_file::read_bytes(Path::new(path))?, options)?;
    let (shares, others) = split(entries, people)?;
    let examples = Vec::from_iter(
        others
            .iter()
            .take(CONTACT_SAMPLES_MAX)
            .map(|owner| format!("{owner:?}")),
    )
    .join(", ");
    ensure!(
        others.is_empty() || shares.iter().any(|share| !share.is_empty()),
        "all its rows belong to other users, such as {examples}; a list given as @FILE can name the old user of each account"
    );
    let note = format!(
        "{path}: left out the rows of users that match no selected account: {}, such as {examples}",
        others.len()
    );
    let shares = shares.into_iter().map(|entries| ContactFile { source, entries });
    Ok((shares.collect(), (!others.is_empty()).then_some(note)))
}

/// Returns the entries of each person, and the owners that are none of them.
fn split(entries: Vec<Entry>, people: &[&Person]) -> anyhow::Result<(Vec<Vec<Entry>>, BTreeSet<String>)> {
    let mut by_name = HashMap::<String, BTreeSet<usize>>::new();
    for (index, person) in people.iter().enumerate() {
        let user = person.old_name.as_deref().unwrap_or(person.address.local());
        for name in [user, &person.address.to_string()] {
            by_name.entry(name.to_lowercase()).or_default().insert(index);
        }
    }
    let (mut shares, mut others) = (Vec::from_iter(people.iter().map(|_| Vec::new())), BTreeSet::new());
    for entry in entries {
        let Some(owner) = &entry.owner else {
            if let [one, other, ..] = people {
                let (one, other) = (&one.address, &other.address);
                bail!(
                    "{one} and {other} would both get its contacts, as it has no column user or owner; name one account, or put {{user}} or {{address}} into the path"
                );
            }
            shares[0].push(entry);
            continue;
        };
        match Vec::from_iter(by_name.get(&owner.to_lowercase()).into_iter().flatten().copied())[..] {
            [] => _ = others.insert(owner.clone()),
            [index] => shares[index].push(entry),
            [one, other, ..] => {
                let (one, other) = (&people[one].address, &people[other].address);
                bail!(
                    "its user {owner:?} could be {one} or {other}; select one domain, as in '*@{}'",
                    one.domain()
                );
            }
        }
    }
    Ok((shares, others))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_gets_the_contacts_of_another() {
        let split = |text: &str, addresses: &[&str]| {
            let addresses = Vec::from_iter(addresses.iter().map(|address| (*address).to_owned()));
            let people = crate::command::transfer::accounts::select(&addresses, |_| Ok(Vec::new()))?;
            let (shares, others) = split(
                read(text.as_bytes(), ReadOptions::default())?.entries,
                &Vec::from_iter(&people),
            )?;
            let lines = shares
                .iter()
                .map(|share| Vec::from_iter(share.iter().map(|entry| entry.line)));
            anyhow::Ok(format!("{:?} {others:?}", Vec::from_iter(lines)))
        };
        let table = "user,email\nAnn,a@x\nbob@a.org,b@x\nbob@b.org,c@x\n,d@x";
        assert_eq!(
            split(table, &["ann@a.org", "bob@a.org"]).unwrap(),
            r#"[[2], [3]] {"", "bob@b.org"}"#
        );
        assert_eq!(
            split(table, &["bob@b.org"]).unwrap(),
            r#"[[4]] {"", "Ann", "bob@a.org"}"#
        );
        assert!(
            split(table, &["ann@a.org", "ann@b.org"])
                .unwrap_err()
                .to_string()
                .contains("could be")
        );
        assert!(
            split("email\na@x", &["ann@a.org", "bob@a.org"])
                .unwrap_err()
                .to_string()
                .contains("would both get")
        );
    }
}
