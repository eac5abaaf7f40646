//! The change log and the copies of emails as a reader sees them.
//!
//! Invariant: the mailboxes and copies in a reply depend only on the scope that the query names, and not on who asks. If the
//! asker may no longer read all of that scope, the query is rejected. So readers with one scope can share a cache.

use std::collections::BTreeSet;

use mail_model::{Level, MailboxId, Rights, SendRight};

use super::mailboxes::usage;
use super::versions;
use crate::query::{AccountStates, GetCopies, GetLogEntries, GetLogHead, GroupQuery};
use crate::record::{DataKind, LogEntry};
use crate::rows::{Failure, Rows};
use crate::state::{TOP, Visitor, allow_if};

/// Some mailboxes, or with `None` all.
type Scope<'a> = Option<&'a BTreeSet<MailboxId>>;

fn require_scope(visitor: &Visitor<'_, impl Rows>, scope: Scope<'_>) -> Result<(), Failure> {
    let Some(mailboxes) = scope else {
        return Ok(allow_if(visitor.actor.reads_all())?);
    };
    for id in mailboxes {
        allow_if(*id != TOP && visitor.rights(*id)?.contains(Rights::PRESET_READ))?;
    }
    Ok(())
}

fn covers(scope: Scope<'_>, mailbox: MailboxId) -> bool {
    scope.is_none_or(|mailboxes| mailboxes.contains(&mailbox))
}

/// Anybody may read the states. They also change with hidden data.
pub(super) fn head(
    visitor: &Visitor<'_, impl Rows>,
    scope: Scope<'_>,
    query: &GetLogHead,
    level: Level,
) -> Result<AccountStates, Failure> {
    if query.with_mailboxes {
        require_scope(visitor, scope)?;
    }
    let mut states = query.run(visitor.rows, level)?;
    if query.with_versions && !visitor.actor.reads_all() {
        states.versions = Some(versions::read(visitor, &states, level)?);
    }
    states.quota = usage(visitor.actor, states.quota);
    states.share_notifications = None;
    for head in [&mut states.contacts, &mut states.calendars].into_iter().flatten() {
        *head = head.as_seen_by(visitor.actor.reads_all());
    }
    if let Some(mailboxes) = &mut states.mailboxes {
        mailboxes.retain(|mailbox| covers(scope, mailbox.id));
        for mailbox in mailboxes {
            mailbox.parent.take_if(|parent| !covers(scope, *parent));
            mailbox.special_use.take_if(|_| scope.is_some());
            mailbox.is_subscribed = true;
            mailbox.sort_order = 0;
        }
    }
    Ok(states)
}

pub(super) fn entries(
    visitor: &Visitor<'_, impl Rows>,
    scope: Scope<'_>,
    query: &GetLogEntries,
    level: Level,
) -> Result<Vec<LogEntry>, Failure> {
    require_scope(visitor, scope)?;
    let may_send = visitor.actor.send != SendRight::None;
    let mut entries = query.run(visitor.rows, level)?;
    for entry in &mut entries {
        let is_visible = match entry {
            LogEntry::Copy(id, ..) => covers(scope, id.mailbox),
            LogEntry::Mailbox(id, _) => covers(scope, *id),
            LogEntry::Object(kind, ..) => visitor.actor.reads_all() || (may_send && *kind == DataKind::Identity),
            LogEntry::Gap | LogEntry::Hidden => true,
        };
        if !is_visible {
            *entry = LogEntry::Hidden;
        }
    }
    Ok(entries)
}

pub(super) fn copies(
    visitor: &Visitor<'_, impl Rows>,
    scope: Scope<'_>,
    query: &GetCopies,
    level: Level,
) -> Result<<GetCopies as GroupQuery>::Reply, Failure> {
    require_scope(visitor, scope)?;
    let (mut copies, end) = query.run(visitor.rows, level)?;
    copies.retain(|(id, _)| covers(scope, id.mailbox));
    Ok((copies, end))
}
