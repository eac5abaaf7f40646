//! The two sets of an email: its keywords (RFC 8621 4.1.1) and its mailboxes.

use std::collections::{BTreeMap, BTreeSet};

use jmap_wire::SetError;
use mail_model::limits::LONG_KEYWORD_BYTES_MAX;
use mail_model::{FlagSet, Keyword, Level, MailboxId, SystemFlags};
use mailbox::emails::Label;
use mailstore::limits::{KEYWORDS_PER_MESSAGE, MAILBOXES_PER_EMAIL};
use mailstore::{LimitKind, Rejection};
use serde_json::Value;

use crate::call::Call;

const SYSTEM_KEYWORDS: [(&str, SystemFlags); 4] = [
    ("$draft", SystemFlags::DRAFT),
    ("$seen", SystemFlags::SEEN),
    ("$flagged", SystemFlags::FLAGGED),
    ("$answered", SystemFlags::ANSWERED),
];

/// The flag or the IMAP keyword for a keyword.
pub(super) fn label(keyword: &str) -> Option<Label> {
    let keyword = keyword.to_ascii_lowercase();
    match SYSTEM_KEYWORDS.iter().find(|(name, _)| *name == keyword) {
        Some((_, flag)) => Some(Label::Flag(*flag)),
        None => Keyword::at_level(&keyword, Level::JMAP).ok().map(Label::Keyword),
    }
}

/// The property `keywords`. An IMAP keyword such as `$Seen` is left out, because it is not the flag.
pub(crate) fn to_json(flags: &FlagSet) -> Value {
    let system = SYSTEM_KEYWORDS.iter().filter(|(_, flag)| flags.system.contains(*flag));
    let others = flags
        .keywords
        .iter()
        .map(|keyword| keyword.as_str().to_ascii_lowercase());
    let others = others.filter(|keyword| SYSTEM_KEYWORDS.iter().all(|(name, _)| name != keyword));
    system
        .map(|(name, _)| (*name).to_owned())
        .chain(others)
        .map(|keyword| (keyword, true))
        .collect()
}

/// The members of a set that is written as an object. `null` is the empty set.
pub(super) fn members(property: &str, value: Value) -> Result<Vec<String>, SetError> {
    let members: Option<Option<BTreeMap<String, bool>>> = serde_json::from_value(value).ok();
    let members = members
        .map(Option::unwrap_or_default)
        .filter(|members| members.values().all(|value| *value));
    let members = members.ok_or_else(|| SetError::invalid([property], "expected an object whose values are true"))?;
    Ok(members.into_keys().collect())
}

pub(super) fn flag_set(keywords: &[String]) -> Result<FlagSet, SetError> {
    if keywords.len() > KEYWORDS_PER_MESSAGE + SYSTEM_KEYWORDS.len() {
        return Err(super::rejected(Rejection::Limit(LimitKind::KeywordsOfMessage)));
    }
    let mut flags = FlagSet::default();
    for keyword in keywords {
        let invalid = || {
            let rule = format!(
                r#"a keyword has 1 to {LONG_KEYWORD_BYTES_MAX} visible ASCII characters, and none of ( ) {{ ] % * " \"#
            );
            SetError::invalid(["keywords"], rule)
        };
        match label(keyword).ok_or_else(invalid)? {
            Label::Flag(flag) => flags.system |= flag,
            Label::Keyword(keyword) => flags.add_keyword(keyword),
        }
    }
    Ok(flags)
}

pub(super) fn mailbox_set(call: &Call<'_>, ids: &[String]) -> Result<BTreeSet<MailboxId>, SetError> {
    if ids.len() > MAILBOXES_PER_EMAIL {
        return Err(super::rejected(Rejection::Limit(LimitKind::Mailboxes)));
    }
    let mailboxes: Option<_> = ids.iter().map(|id| call.parse_mailbox_id(id)).collect();
    mailboxes.ok_or_else(|| super::rejected(Rejection::NoSuchMailbox))
}
