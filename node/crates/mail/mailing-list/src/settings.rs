//! The settings of a list. They are text by key, so that the tool, the pages and the import share one table and one check.

mod table;
mod value_error;

use std::collections::{BTreeMap, BTreeSet};

use localization::Language;
use mail_model::{Address, Mailbox};
use minicbor::{Decode, Encode};

pub use self::table::{SETTINGS, Setting, SettingKind};
pub use self::value_error::ValueError;
use crate::pattern::SenderPatterns;

/// The settings that give rights to the addresses in them.
const ROLE_KEYS: [&str; 3] = ["owners", "moderators", "accept-from"];

/// The values that differ from the defaults, each checked and normalized.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct Settings(#[n(0)] BTreeMap<String, String>);

/// Why a setting was not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingError {
    /// No setting has this key.
    #[error("a mailing list has no setting {0:?}")]
    Unknown(String),
    /// The key, and what is wrong with the value.
    #[error("{0}: {1}")]
    Invalid(&'static str, ValueError),
}

/// Who may post, beside the owners, the moderators and `accept-from`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WhoMayPost {
    /// The members.
    Members,
    /// Anybody.
    Anyone,
    /// Nobody else: the list is for announcements.
    Moderators,
}

/// What happens to a post that is not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Treatment {
    /// It waits for a moderator.
    Hold,
    /// Its sender is told.
    Reject,
    /// It is dropped.
    Discard,
}

/// How people join.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JoinPolicy {
    /// At once, if they have proved their address; otherwise like `Confirm`.
    Open,
    /// They confirm a mail to their address.
    Confirm,
    /// They prove their address, and a moderator approves.
    Approve,
    /// Only an owner adds members.
    Closed,
}

/// Who may read the archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArchiveAccess {
    /// Anybody.
    Public,
    /// Members, moderators and owners.
    Members,
    /// Moderators and owners.
    Owners,
    /// New posts are not kept. Earlier ones are as with `Owners`.
    Off,
}

/// How long a post waits for a digest, at most.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DigestInterval {
    /// There are no digests.
    Off,
    /// A day.
    Daily,
    /// A week.
    Weekly,
}

impl Settings {
    /// What a new list starts with, if it is created with these values. A team says who the members are, so its list is closed.
    #[must_use]
    pub fn defaults_for(values: &[(String, String)]) -> Self {
        let team = values.iter().rfind(|(key, _)| key == "team");
        let mut settings = Self::default();
        if team.is_some_and(|(_, name)| !name.trim().is_empty()) {
            let closed = [("join", "closed"), ("listed", "no")];
            settings
                .0
                .extend(closed.map(|(key, value)| (key.to_owned(), value.to_owned())));
        }
        settings
    }

    /// Sets a value. An empty one restores the default.
    ///
    /// # Errors
    /// If the key is unknown, or the value does not fit it.
    pub fn set(&mut self, key: &str, text: &str) -> Result<(), SettingError> {
        let setting = Setting::named(key).ok_or_else(|| SettingError::Unknown(key.to_owned()))?;
        let value = setting
            .normalize(text)
            .map_err(|reason| SettingError::Invalid(setting.key, reason))?;
        if value == setting.default {
            self.0.remove(setting.key)
        } else {
            self.0.insert(setting.key.to_owned(), value)
        };
        Ok(())
    }

    /// The value of a setting; empty for an unknown key.
    #[must_use]
    pub fn get(&self, key: &str) -> &str {
        let default = || Setting::named(key).map_or("", |setting| setting.default);
        self.0.get(key).map_or_else(default, String::as_str)
    }

    /// Whether a setting is `yes`.
    #[must_use]
    pub fn is_on(&self, key: &str) -> bool {
        self.get(key) == "yes"
    }

    /// `who-may-post`
    #[must_use]
    pub fn who_may_post(&self) -> WhoMayPost {
        match self.get("who-may-post") {
            "anyone" => WhoMayPost::Anyone,
            "members" => WhoMayPost::Members,
            _ => WhoMayPost::Moderators,
        }
    }

    pub(crate) fn treatment(&self, key: &str) -> Treatment {
        match self.get(key) {
            "reject" => Treatment::Reject,
            "discard" => Treatment::Discard,
            _ => Treatment::Hold,
        }
    }

    /// `join`
    #[must_use]
    pub fn join(&self) -> JoinPolicy {
        match self.get("join") {
            "open" => JoinPolicy::Open,
            "confirm" => JoinPolicy::Confirm,
            "approve" => JoinPolicy::Approve,
            _ => JoinPolicy::Closed,
        }
    }

    /// `archive`
    #[must_use]
    pub fn archive(&self) -> ArchiveAccess {
        match self.get("archive") {
            "public" => ArchiveAccess::Public,
            "members" => ArchiveAccess::Members,
            "off" => ArchiveAccess::Off,
            _ => ArchiveAccess::Owners,
        }
    }

    /// `digest`
    #[must_use]
    pub fn digest(&self) -> DigestInterval {
        match self.get("digest") {
            "daily" => DigestInterval::Daily,
            "weekly" => DigestInterval::Weekly,
            _ => DigestInterval::Off,
        }
    }

    /// `language`; `None` for the site's.
    #[must_use]
    pub fn language(&self) -> Option<Language> {
        Language::from_tag(self.get("language"))
    }

    /// A setting that is a number or a size; `None` for 0, which switches it off.
    #[must_use]
    pub fn number(&self, key: &str) -> Option<u64> {
        self.get(key).parse().ok().filter(|number| *number > 0)
    }

    /// `owners`
    #[must_use]
    pub fn owners(&self) -> Vec<Mailbox> {
        self.get("owners").lines().filter_map(Mailbox::parse).collect()
    }

    /// The owners and the moderators, each once.
    #[must_use]
    pub fn moderators(&self) -> Vec<Mailbox> {
        let mut all = self.owners();
        for moderator in self.get("moderators").lines().filter_map(Mailbox::parse) {
            if !all.iter().any(|known| known.address() == moderator.address()) {
                all.push(moderator);
            }
        }
        all
    }

    /// The addresses in `owners`, `moderators` and `accept-from`, each with its key.
    #[must_use]
    pub fn named(&self) -> Vec<(&'static str, Address)> {
        let mut named = Vec::new();
        for key in ROLE_KEYS {
            let addresses = self.get(key).lines().filter_map(|line| named_address(key, line));
            named.extend(addresses.map(|address| (key, address)));
        }
        named
    }

    /// Replaces each of the [`Self::named`] addresses, or removes it if `replacement` returns `None`.
    pub fn replace_named(&mut self, replacement: impl Fn(&Address) -> Option<Address>) {
        for key in ROLE_KEYS {
            let (mut seen, mut lines) = (BTreeSet::new(), Vec::new());
            for line in self.get(key).lines() {
                let Some(old) = named_address(key, line) else {
                    lines.push(line.to_owned());
                    continue;
                };
                if let Some(new) = replacement(&old).filter(|new| seen.insert(new.clone())) {
                    lines.push(if new == old {
                        line.to_owned()
                    } else {
                        pattern_for(key, &new)
                    });
                }
            }
            if lines.is_empty() {
                self.0.remove(key);
            } else {
                self.0.insert(key.to_owned(), lines.join("\n"));
            }
        }
    }

    /// `banned`
    #[must_use]
    pub fn banned(&self) -> SenderPatterns {
        SenderPatterns::new(self.get("banned"))
    }

    /// Whether `accept-from` matches.
    #[must_use]
    pub fn accepts(&self, address: &Address) -> bool {
        SenderPatterns::new(self.get("accept-from")).matches(address)
    }
}

/// The address on a line of one of [`ROLE_KEYS`]; `None` for a pattern that matches several.
fn named_address(key: &str, line: &str) -> Option<Address> {
    let is_pattern = key == "accept-from" && line.starts_with(['^', '@']);
    Address::new(line).ok().filter(|_| !is_pattern)
}

/// The line for an address. In `accept-from`, a leading `^` would make it an expression.
fn pattern_for(key: &str, address: &Address) -> String {
    let line = address.quoted();
    if key == "accept-from" && line.starts_with('^') {
        format!("\"{}\"@{}", address.local(), address.domain())
    } else {
        line
    }
}

#[cfg(test)]
impl Settings {
    pub(crate) fn of(values: &[(&str, &str)]) -> Self {
        let mut settings = Self::default();
        values.iter().for_each(|(key, text)| settings.set(key, text).unwrap());
        settings
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_normalized_or_refused_with_their_key() {
        for (key, text, expected) in [
            ("join", " Open ", Some("open")),
            ("join", "opne", None),
            ("listed", "false", Some("no")),
            ("size-limit", "2 MB", Some("2000000")),
            ("size-limit", "40KiB", Some("40960")),
            ("size-limit", "99999999999999 GB", None),
            (
                "owners",
                "Ann@Example.org, bob@example.org\r\nann@example.org",
                Some("Ann@example.org\nbob@example.org"),
            ),
            ("owners", "ann", None),
            ("banned", "@Spam.example\n^a{1,2}@", Some("@spam.example\n^a{1,2}@")),
            ("banned", "^(", None),
            ("banned", "<^a@example.org>", None),
            ("subject-prefix", "a\r\nBcc: b", None),
            ("footer", "one\r\ntwo\r\n", Some("one\ntwo")),
            ("reply-to", "elsewhere", None),
            ("archive", "", Some("members")),
            ("language", "DE-at", Some("de")),
            ("language", "", Some("")),
            ("language", "klingon", None),
        ] {
            let mut settings = Settings::default();
            let outcome = settings.set(key, text);
            assert_eq!(
                outcome.as_ref().ok().map(|()| settings.get(key)),
                expected,
                "{key} = {text:?}"
            );
            assert!(outcome.err().is_none_or(|error| error.to_string().starts_with(key)));
        }
    }

    #[test]
    fn replacing_named_addresses_keeps_patterns_and_capitals() {
        let mut settings = Settings::of(&[
            ("owners", "ann@a.org Bob@b.org new@a.org"),
            ("moderators", "eve@a.org"),
            ("accept-from", "@a.org\n^eve@a.org\nann@a.org"),
        ]);
        settings.replace_named(|address| match address.local() {
            "ann" => Address::new("new@a.org").ok(),
            "bob" | "new" => Some(address.clone()),
            _ => None,
        });
        let expected = [
            ("owners", "new@a.org Bob@b.org"),
            ("accept-from", "@a.org\n^eve@a.org\nnew@a.org"),
        ];
        assert_eq!(settings, Settings::of(&expected));
    }

    #[test]
    fn every_default_is_a_valid_value() {
        for setting in SETTINGS {
            assert_eq!(setting.normalize(setting.default).as_deref(), Ok(setting.default));
        }
    }

    #[test]
    fn a_ban_matches_an_address_a_domain_or_an_expression() {
        let settings = Settings::of(&[("banned", "Ann@a.org\n@b.org\n^X.*@c\\.org$")]);
        let banned = [
            "ann@a.org",
            "bob@a.org",
            "bob@b.org",
            "bob@sub.b.org",
            "xy@c.org",
            "yx@c.org",
        ]
        .map(|address| settings.banned().matches(&Address::new(address).unwrap()));
        assert_eq!(banned, [true, false, true, false, true, false]);
    }
}
