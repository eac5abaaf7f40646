//! Assigns special uses to mailboxes (RFC 6154), from level 3 on. Only the user's choices are stored. All other uses are derived
//! from the mailbox names on each read, so no command has to maintain them, and older accounts need no migration.
//!
//! Invariants
//! - A use has at most one mailbox. A mailbox may have several uses.
//! - No mailbox below Trash has a use. Its assigned uses apply again when it is moved back.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, DEPTH_MAX, MailboxId, SpecialUse};

use super::well_known_names::use_of;
use crate::record::MailboxRow;
use crate::rows::{Failure, Rows};
use crate::state::{INBOX, TOP, all_mailboxes, mailbox_row};

type Mailboxes = BTreeMap<MailboxId, MailboxRow>;

/// Why a mailbox may have a use, strongest reason first. If claims are equal, the oldest mailbox gets the use.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    Chosen,
    /// The default name in a new account.
    DefaultName,
    WellKnownName,
    /// Some servers keep all mailboxes below INBOX, and an import preserves that layout.
    WellKnownNameInInbox,
    /// The mailbox was renamed below level 3 and kept its use. Raising the level must not remove that use.
    Inherited,
}

/// Maps each assigned special use to its mailbox.
pub(crate) fn special_use_holders(mailboxes: &Mailboxes) -> BTreeMap<SpecialUse, MailboxId> {
    let mut claims: Vec<_> = mailboxes
        .values()
        .filter(|row| !row.no_select)
        .flat_map(claims)
        .collect();
    // Trash is assigned first, since the other uses depend on it.
    claims.sort_unstable_by_key(|&(special, claim, id)| (special != SpecialUse::Trash, claim, id));
    let mut holders = BTreeMap::new();
    for (special, claim, id) in claims {
        let trash = holders.get(&SpecialUse::Trash).copied();
        let is_below_trash = self_and_ancestors(mailboxes, id)
            .skip(1)
            .any(|row| is_trash(row, trash));
        if !is_below_trash && (claim == Claim::Chosen || Some(id) != trash) {
            holders.entry(special).or_insert(id);
        }
    }
    holders
}

/// The uses of one mailbox, ascending. Most mailboxes claim no use, and then no other row is read.
pub(crate) fn uses_of(rows: &impl Rows, account: AccountId, row: &MailboxRow) -> Result<Vec<SpecialUse>, Failure> {
    if claims(row).next().is_none() {
        return Ok(Vec::new());
    }
    let mut holders_by_use = special_use_holders(&all_mailboxes(rows, account)?);
    holders_by_use.retain(|_, holder| *holder == row.id);
    Ok(holders_by_use.into_keys().collect())
}

/// Whether mail in this mailbox counts as deleted: it is Trash, or below it.
pub(crate) fn is_in_trash(mailboxes: &Mailboxes, id: MailboxId) -> bool {
    let trash = special_use_holders(mailboxes).get(&SpecialUse::Trash).copied();
    self_and_ancestors(mailboxes, id).any(|row| is_trash(row, trash))
}

/// All mailboxes for which [`is_in_trash`] holds.
pub(super) fn mailboxes_in_trash(mailboxes: &Mailboxes) -> BTreeSet<MailboxId> {
    let trash = special_use_holders(mailboxes).get(&SpecialUse::Trash).copied();
    let is_deleted = |id: &MailboxId| self_and_ancestors(mailboxes, *id).any(|row| is_trash(row, trash));
    mailboxes.keys().copied().filter(is_deleted).collect()
}

/// Whether a mailbox has a use, or a well-known name for that use. A client that ignores `\Sent` saves into a mailbox such as
/// `Sent Items`.
pub(super) fn is_used_for(mailboxes: &Mailboxes, id: MailboxId, special: SpecialUse) -> bool {
    let use_by_name = mailboxes.get(&id).and_then(claim_by_name);
    use_by_name.is_some_and(|(use_by_name, _)| use_by_name == special)
        || special_use_holders(mailboxes).get(&special) == Some(&id)
}

/// Whether `count` messages that are expunged together from a mailbox are drafts. A mailbox that only has such a name may hold other
/// mail, so there only a single message counts, as when a client saves a draft. Most mailboxes do not claim the use, and then no other
/// row is read.
pub(super) fn is_for_drafts(
    rows: &impl Rows,
    account: AccountId,
    id: MailboxId,
    count: usize,
) -> Result<bool, Failure> {
    if !claims(&mailbox_row(rows, account, id)?).any(|(special, ..)| special == SpecialUse::Drafts) {
        return Ok(false);
    }
    let mailboxes = all_mailboxes(rows, account)?;
    Ok(match count {
        1 => is_used_for(&mailboxes, id, SpecialUse::Drafts),
        _ => special_use_holders(&mailboxes).get(&SpecialUse::Drafts) == Some(&id),
    })
}

/// Also matches by name, because a client that ignores `\Trash` moves deleted mail to a mailbox such as `Deleted Items`.
fn is_trash(row: &MailboxRow, holder: Option<MailboxId>) -> bool {
    Some(row.id) == holder || matches!(claim_by_name(row), Some((SpecialUse::Trash, _)))
}

fn claims(row: &MailboxRow) -> impl Iterator<Item = (SpecialUse, Claim, MailboxId)> {
    let chosen = row
        .chosen_uses
        .iter()
        .flatten()
        .map(|special| (*special, Claim::Chosen));
    let inherited = row.special_use.map(|special| (special, Claim::Inherited));
    let all_claims = chosen.chain(claim_by_name(row).or(inherited));
    all_claims.map(|(special, claim)| (special, claim, row.id))
}

fn claim_by_name(row: &MailboxRow) -> Option<(SpecialUse, Claim)> {
    match row.parent {
        TOP => use_of(&row.leaf).map(|special| {
            let is_default_name = row.leaf == special.mailbox();
            (
                special,
                if is_default_name {
                    Claim::DefaultName
                } else {
                    Claim::WellKnownName
                },
            )
        }),
        INBOX => use_of(&row.leaf).map(|special| (special, Claim::WellKnownNameInInbox)),
        _ => None,
    }
}

/// Iterates over a mailbox and its ancestors.
fn self_and_ancestors(mailboxes: &Mailboxes, id: MailboxId) -> impl Iterator<Item = &MailboxRow> {
    std::iter::successors(mailboxes.get(&id), |row| mailboxes.get(&row.parent)).take(DEPTH_MAX)
}
