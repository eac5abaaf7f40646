//! The table of settings, and the check of each kind of value.

use std::collections::HashSet;

use localization::Language;
use mail_model::{InvalidAddress, Mailbox, TypedAddress};

use self::SettingKind::{Addresses, Choice, Line, Number, Patterns, ReplyTo, Size, Text};
use super::ValueError;
use crate::limits::{EXPRESSIONS_MAX, LINE_BYTES_MAX, OWNERS_MAX, PATTERNS_BYTES_MAX, TEXT_BYTES_MAX};
use crate::pattern;

/// One setting.
#[derive(Clone, Copy, Debug)]
pub struct Setting {
    /// Its name in commands and forms.
    pub key: &'static str,
    /// The id of its label in the catalogue.
    pub title_id: &'static str,
    /// Which values it takes.
    pub kind: SettingKind,
    /// Its value in a new list.
    pub default: &'static str,
    /// The id of the text that says what it does.
    pub help_id: &'static str,
}

/// The values of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingKind {
    /// One of these words.
    Choice(&'static [&'static str]),
    /// One line of text.
    Line,
    /// Several lines of text.
    Text,
    /// Addresses, one on each line.
    Addresses,
    /// Patterns for senders, one on each line.
    Patterns,
    /// A whole number.
    Number,
    /// A number of bytes.
    Size,
    /// `author`, `list` or an address.
    ReplyTo,
    /// The tag of a language, or nothing for the site's.
    Language,
}

const YES_NO: SettingKind = Choice(&["yes", "no"]);

/// All settings, in the order in which they are shown.
pub const SETTINGS: &[Setting] = &[
    Setting {
        key: "description",
        title_id: "lists-setting-description",
        kind: Line,
        default: "",
        help_id: "lists-setting-description-help",
    },
    Setting {
        key: "info",
        title_id: "lists-setting-info",
        kind: Text,
        default: "",
        help_id: "lists-setting-info-help",
    },
    Setting {
        key: "language",
        title_id: "lists-setting-language",
        kind: SettingKind::Language,
        default: "",
        help_id: "lists-setting-language-help",
    },
    Setting {
        key: "owners",
        title_id: "lists-setting-owners",
        kind: Addresses,
        default: "",
        help_id: "lists-setting-owners-help",
    },
    Setting {
        key: "moderators",
        title_id: "lists-setting-moderators",
        kind: Addresses,
        default: "",
        help_id: "lists-setting-moderators-help",
    },
    Setting {
        key: "listed",
        title_id: "lists-setting-listed",
        kind: YES_NO,
        default: "yes",
        help_id: "lists-setting-listed-help",
    },
    Setting {
        key: "archive",
        title_id: "lists-setting-archive",
        kind: Choice(&["public", "members", "owners", "off"]),
        default: "members",
        help_id: "lists-setting-archive-help",
    },
    Setting {
        key: "join",
        title_id: "lists-setting-join",
        kind: Choice(&["open", "confirm", "approve", "closed"]),
        default: "confirm",
        help_id: "lists-setting-join-help",
    },
    Setting {
        key: "team",
        title_id: "lists-setting-team",
        kind: Line,
        default: "",
        help_id: "lists-setting-team-help",
    },
    Setting {
        key: "welcome",
        title_id: "lists-setting-welcome",
        kind: Text,
        default: "",
        help_id: "lists-setting-welcome-help",
    },
    Setting {
        key: "banned",
        title_id: "lists-setting-banned",
        kind: Patterns,
        default: "",
        help_id: "lists-setting-banned-help",
    },
    Setting {
        key: "who-may-post",
        title_id: "lists-setting-who-may-post",
        kind: Choice(&["members", "anyone", "moderators"]),
        default: "members",
        help_id: "lists-setting-who-may-post-help",
    },
    Setting {
        key: "accept-from",
        title_id: "lists-setting-accept-from",
        kind: Patterns,
        default: "",
        help_id: "lists-setting-accept-from-help",
    },
    Setting {
        key: "other-posts",
        title_id: "lists-setting-other-posts",
        kind: Choice(&["hold", "reject", "discard"]),
        default: "hold",
        help_id: "lists-setting-other-posts-help",
    },
    Setting {
        key: "administrivia",
        title_id: "lists-setting-administrivia",
        kind: Choice(&["hold", "accept"]),
        default: "hold",
        help_id: "lists-setting-administrivia-help",
    },
    Setting {
        key: "moderate-new-members",
        title_id: "lists-setting-moderate-new-members",
        kind: YES_NO,
        default: "no",
        help_id: "lists-setting-moderate-new-members-help",
    },
    Setting {
        key: "moderate-all",
        title_id: "lists-setting-moderate-all",
        kind: YES_NO,
        default: "no",
        help_id: "lists-setting-moderate-all-help",
    },
    Setting {
        key: "paused",
        title_id: "lists-setting-paused",
        kind: YES_NO,
        default: "no",
        help_id: "lists-setting-paused-help",
    },
    Setting {
        key: "size-limit",
        title_id: "lists-setting-size-limit",
        kind: Size,
        default: "10000000",
        help_id: "lists-setting-size-limit-help",
    },
    Setting {
        key: "large-posts",
        title_id: "lists-setting-large-posts",
        kind: Choice(&["reject", "hold"]),
        default: "reject",
        help_id: "lists-setting-large-posts-help",
    },
    Setting {
        key: "subject-prefix",
        title_id: "lists-setting-subject-prefix",
        kind: Line,
        default: "",
        help_id: "lists-setting-subject-prefix-help",
    },
    Setting {
        key: "footer",
        title_id: "lists-setting-footer",
        kind: Text,
        default: "",
        help_id: "lists-setting-footer-help",
    },
    Setting {
        key: "reply-to",
        title_id: "lists-setting-reply-to",
        kind: ReplyTo,
        default: "author",
        help_id: "lists-setting-reply-to-help",
    },
    Setting {
        key: "rewrite-from",
        title_id: "lists-setting-rewrite-from",
        kind: Choice(&["needed", "unaligned", "always"]),
        default: "needed",
        help_id: "lists-setting-rewrite-from-help",
    },
    Setting {
        key: "digest",
        title_id: "lists-setting-digest",
        kind: Choice(&["daily", "weekly", "off"]),
        default: "daily",
        help_id: "lists-setting-digest-help",
    },
    Setting {
        key: "bounce-days",
        title_id: "lists-setting-bounce-days",
        kind: Number,
        default: "3",
        help_id: "lists-setting-bounce-days-help",
    },
];

impl Setting {
    /// The setting with this key.
    #[must_use]
    pub fn named(key: &str) -> Option<&'static Self> {
        SETTINGS.iter().find(|setting| setting.key == key)
    }

    /// The value as it is stored, or what is wrong with it.
    pub(super) fn normalize(&self, text: &str) -> Result<String, ValueError> {
        let text = text.replace("\r\n", "\n");
        let (text, word) = (text.trim(), text.trim().to_ascii_lowercase());
        let (bytes_max, has_lines) = match self.kind {
            Text | Addresses => (TEXT_BYTES_MAX, true),
            Patterns => (PATTERNS_BYTES_MAX, true),
            _ => (LINE_BYTES_MAX, false),
        };
        if text.len() > bytes_max {
            return Err(ValueError::TooLong(bytes_max));
        }
        if text.contains(|letter: char| letter.is_control() && !(has_lines && matches!(letter, '\n' | '\t'))) {
            return Err(ValueError::ControlCharacter);
        }
        match self.kind {
            _ if text.is_empty() => Ok(self.default.to_owned()),
            Line | Text => Ok(text.to_owned()),
            Choice(words) => choice(words, &word),
            Addresses => addresses(text),
            Patterns => patterns(text),
            Number => word
                .parse::<u16>()
                .map(|number| number.to_string())
                .map_err(|_| ValueError::NoNumber(text.to_owned())),
            Size => size(&word)
                .map(|bytes| bytes.to_string())
                .ok_or_else(|| ValueError::NoSize(text.to_owned())),
            ReplyTo if word == "author" || word == "list" => Ok(word),
            ReplyTo => mailbox(text)
                .map(|mailbox| mailbox.to_string())
                .map_err(|cause| ValueError::NoReplyTarget(text.to_owned(), cause)),
            SettingKind::Language => Language::from_tag(&word)
                .map(|language| language.tag().to_owned())
                .ok_or_else(|| ValueError::NoChoice(word.clone(), Language::ALL.map(Language::tag).to_vec())),
        }
    }
}

fn choice(words: &[&'static str], word: &str) -> Result<String, ValueError> {
    let word = match word {
        "true" | "on" if words.contains(&"yes") => "yes",
        "false" | "off" if words.contains(&"no") => "no",
        word => word,
    };
    let known = words.iter().copied().find(|known| *known == word);
    known
        .map(str::to_owned)
        .ok_or_else(|| ValueError::NoChoice(word.to_owned(), words.to_vec()))
}

fn mailbox(text: &str) -> Result<Mailbox, InvalidAddress> {
    TypedAddress::parse(text).map(|typed| typed.mailbox)
}

fn addresses(text: &str) -> Result<String, ValueError> {
    let (mut seen, mut lines) = (HashSet::new(), Vec::new());
    for word in text.split([',', ';', ' ', '\t', '\n']).filter(|word| !word.is_empty()) {
        let mailbox = mailbox(word).map_err(|cause| ValueError::NoAddress(word.to_owned(), cause))?;
        if seen.insert(mailbox.address()) {
            lines.push(mailbox.to_string());
        }
    }
    if lines.len() <= OWNERS_MAX {
        Ok(lines.join("\n"))
    } else {
        Err(ValueError::TooManyAddresses)
    }
}

fn patterns(text: &str) -> Result<String, ValueError> {
    let lines = text.lines().map(str::trim);
    if lines.clone().filter(|line| line.starts_with('^')).count() > EXPRESSIONS_MAX {
        return Err(ValueError::TooManyExpressions);
    }
    let (mut seen, mut all) = (HashSet::new(), Vec::new());
    for line in lines {
        // An expression may have commas and spaces of its own.
        let words = line.split(|letter| !line.starts_with('^') && matches!(letter, ',' | ';' | ' ' | '\t'));
        for word in words.filter(|word| !word.is_empty()) {
            let pattern = pattern::normalize(word)?;
            if seen.insert(pattern.clone()) {
                all.push(pattern);
            }
        }
    }
    Ok(all.join("\n"))
}

fn size(word: &str) -> Option<u64> {
    let (number, unit) = word.split_at(word.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(word.len()));
    let factor = match unit.trim() {
        "" | "b" => 1,
        "k" | "kb" => 1_000,
        "m" | "mb" => 1_000_000,
        "g" | "gb" => 1_000_000_000,
        "kib" => 1 << 10,
        "mib" => 1 << 20,
        "gib" => 1 << 30,
        _ => return None,
    };
    number.parse::<u64>().ok()?.checked_mul(factor)
}
