//! A person's preferences: named JSON values, which webmail and the account page share.
//!
//! Each one is a server entry (RFC 5464) of the person's own account, so backup, restore and erase cover it. An IMAP client can
//! write any octets there, so a reader must treat a value that it does not understand as absent.

use std::collections::BTreeMap;

use mail_model::{EntryName, Level};

use super::{Account, Freshness, StoreError};
use crate::command::SetMetadata;
use crate::limits::PREFERENCE_NAME_BYTES_MAX;
use crate::query::ListEntries;
use crate::record::EntryValue;
use crate::rejection::Rejection;
use crate::state::TOP;

const ENTRY_PREFIX: &str = "/private/vendor/holdfast/";
const LANGUAGE: &str = "language";
const BROWSER_LANGUAGE: &str = "browser-language";

/// What an account says about the language of its owner, as language tags such as `de` or `pt-BR`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AccountLanguages {
    /// The language that the owner has chosen.
    pub chosen: Option<String>,
    /// The language of the browser in which the owner has last used webmail.
    pub browser: Option<String>,
}

/// All preferences of a person.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Preferences {
    /// The stored octets, by name.
    pub values: BTreeMap<String, Vec<u8>>,
    /// The version of the server entries from before the values were read.
    version: [u8; 16],
}

/// Whether a preference can have this name. Entry names ignore case, so it has no capital letters.
#[must_use]
pub fn is_preference_name(name: &str) -> bool {
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_');
    (1..=PREFERENCE_NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(is_allowed)
}

fn entry_name(name: &str) -> Result<EntryName, Rejection> {
    let entry = EntryName::new(format!("{ENTRY_PREFIX}{name}").as_bytes()).ok();
    entry.filter(|_| is_preference_name(name)).ok_or(Rejection::Malformed)
}

/// The inverse of [`entry_name`].
fn preference_name(entry: &EntryName) -> Option<&str> {
    let name = entry.as_str().strip_prefix(ENTRY_PREFIX)?;
    is_preference_name(name).then_some(name)
}

fn is_language_tag(text: &str) -> bool {
    let is_subtag = |part: &str| (1..=8).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    text.len() <= 64 && text.split('-').all(is_subtag)
}

/// The tag in a JSON string. A tag needs no escapes.
fn language_in(value: &EntryValue) -> Option<String> {
    let json = std::str::from_utf8(&value.0).ok()?.trim();
    let tag = json.strip_prefix('"')?.strip_suffix('"')?;
    is_language_tag(tag).then(|| tag.to_owned())
}

impl Account {
    /// The preferences of the person who uses this handle.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn preferences(&self, freshness: Freshness) -> Result<Preferences, StoreError> {
        let own = self.own_account();
        if !own.supports_metadata() {
            return Ok(Preferences::default());
        }
        let (account, mailbox) = (own.id(), Some(TOP));
        let found = own.query(freshness, ListEntries { account, mailbox }).await?;
        let version = SetMetadata::version_of(found.iter().map(|(_, name, modseq)| (name, *modseq)));
        let mut names = Vec::from_iter(found.into_iter().map(|(_, name, _)| name));
        names.retain(|name| preference_name(name).is_some());
        let (mut values, mut unread) = (BTreeMap::new(), &names[..]);
        while !unread.is_empty() {
            let (page, batch) = (own.entry_values(None, unread).await?, unread);
            unread = &unread[page.len()..];
            for (entry, value) in batch.iter().zip(page) {
                if let (Some(name), Some(value)) = (preference_name(entry), value) {
                    values.insert(name.to_owned(), value.0);
                }
            }
        }
        Ok(Preferences { values, version })
    }

    /// The stored octets of one preference of the person who uses this handle.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn preference(&self, name: &str) -> Result<Option<Vec<u8>>, StoreError> {
        let (own, entry) = (self.own_account(), entry_name(name)?);
        if !own.supports_metadata() {
            return Ok(None);
        }
        Ok(own.entry_value(TOP, &entry).await?.map(|value| value.0))
    }

    /// Sets and removes preferences, all or none. From level 26 on, the group checks that they are still as in `known`.
    ///
    /// # Errors
    /// `StateMismatch` if a server entry has changed since `known` was read; `TooManyEntries` or `MetadataFull`; see
    /// [`StoreError`].
    pub async fn change_preferences(
        &self,
        known: &Preferences,
        changes: BTreeMap<String, Option<Vec<u8>>>,
    ) -> Result<(), StoreError> {
        let (own, mut entries) = (self.own_account(), BTreeMap::new());
        for (name, value) in changes {
            entries.insert(entry_name(&name)?, value.map(EntryValue));
        }
        let has_condition = own.store().client().level(own.group()) >= Level::CONDITIONAL_METADATA;
        let command = SetMetadata {
            account: own.id(),
            mailbox: None,
            entries,
            uses: None,
            expected_version: has_condition.then_some(known.version),
        };
        own.run(command, None).await
    }

    /// The languages of the person who uses this handle. They may be slightly old, so the call needs no quorum.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn languages(&self) -> Result<AccountLanguages, StoreError> {
        let own = self.own_account();
        if !own.supports_metadata() {
            return Ok(AccountLanguages::default());
        }
        let names = [entry_name(LANGUAGE)?, entry_name(BROWSER_LANGUAGE)?];
        let values = own.entry_values(None, &names).await?;
        let language = |at: usize| language_in(values.get(at)?.as_ref()?);
        Ok(AccountLanguages {
            chosen: language(0),
            browser: language(1),
        })
    }

    /// Stores the language that the person has chosen. `None`, or a text that is not a language tag, removes the choice.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn set_language(&self, tag: Option<&str>) -> Result<(), StoreError> {
        let tag = tag.filter(|tag| is_language_tag(tag));
        let value = tag.map(|tag| EntryValue(format!("\"{tag}\"").into_bytes()));
        let entries = [(entry_name(LANGUAGE)?, value)];
        self.own_account().set_metadata(None, entries.into(), None).await
    }
}
