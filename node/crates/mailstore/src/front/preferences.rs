//! A person's preferences: named JSON values, which webmail and the account page share.
//!
//! Each one is a server entry (RFC 5464) of the person's own account, so backup, restore and erase cover it. An IMAP client can
//! write any octets there, so a reader must treat a value that it does not understand as absent.

use mail_model::EntryName;

use super::{Account, StoreError};
use crate::record::EntryValue;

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

fn entry_name(name: &str) -> EntryName {
    EntryName::new(format!("{ENTRY_PREFIX}{name}").as_bytes()).expect("it is a valid name")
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
    /// The languages of the person who uses this handle. They may be slightly old, so the call needs no quorum.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn languages(&self) -> Result<AccountLanguages, StoreError> {
        let own = self.own_account();
        if !own.supports_metadata() {
            return Ok(AccountLanguages::default());
        }
        let names = [LANGUAGE, BROWSER_LANGUAGE].map(entry_name);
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
        let entries = [(entry_name(LANGUAGE), value)];
        self.own_account().set_metadata(None, entries.into(), None).await
    }
}
