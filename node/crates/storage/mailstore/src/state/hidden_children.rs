//! What a reader may do with a mailbox that has children which the reader cannot list.
//!
//! RFC 4314, section 4, and Dovecot ask for `x` only on the mailbox itself, and a refusal would tell the reader of the children. So
//! from level 26 on they move with a renamed parent, and outlive a destroyed one. They keep their mail and their grants. A group at
//! level 25 refuses both; see `front/hidden_children.rs`.
//!
//! Invariant: a reader needs `x` on a hidden mailbox to move it into Trash, which clients empty together with the mailboxes below it.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{DEPTH_MAX, Level, MailboxId, Rights};

use crate::actor::Actor;
use crate::record::MailboxRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{INBOX, Visitor, all_mailboxes, allow_if, is_in_trash};

/// The `\Noselect` mailboxes below which `actor` can list nothing. They exist only for hidden children, so they are hidden too.
pub(crate) fn hidden_placeholders(mailboxes: &BTreeMap<MailboxId, MailboxRow>, actor: &Actor) -> BTreeSet<MailboxId> {
    let mut hidden = BTreeSet::from_iter(mailboxes.values().filter(|row| row.no_select).map(|row| row.id));
    if hidden.is_empty() || actor.rights.contains(Rights::LOOKUP) {
        return BTreeSet::new();
    }
    for row in mailboxes.values() {
        if !row.no_select && actor.rights_with(row.grants.as_ref()).contains(Rights::LOOKUP) {
            for ancestor in std::iter::successors(Some(row), |row| mailboxes.get(&row.parent)).take(DEPTH_MAX) {
                hidden.remove(&ancestor.id);
            }
        }
    }
    hidden
}

impl Visitor<'_, WriteBuffer<'_, '_>> {
    fn allows_hidden_children(&self) -> bool {
        self.rows.level() >= Level::SHARED_FOLDER_CHECKS
    }

    /// Whether a command has to treat `id` as missing, because it exists only for hidden children.
    pub(crate) fn is_hidden_placeholder(&self, id: MailboxId) -> Result<bool, Failure> {
        Ok(self.allows_hidden_children()
            && hidden_placeholders(&all_mailboxes(self.rows, self.account)?, self.actor).contains(&id))
    }

    /// Whether the children of `id` count as absent, because the actor can list nothing below it.
    pub(crate) fn ignores_children_of(&self, id: MailboxId) -> Result<bool, Failure> {
        Ok(self.allows_hidden_children() && !self.rights_below(id)?.iter().any(|it| it.contains(Rights::LOOKUP)))
    }

    /// Checks that the actor has `x` on a mailbox, and on all that is listed below it. Returns whether a rename would move a hidden
    /// mailbox on which the actor lacks `x`. The caller then checks the new parent with [`Self::require_no_move_into_trash`].
    pub(crate) fn require_renamable(&self, id: MailboxId) -> Result<bool, Failure> {
        if self.is_hidden_placeholder(id)? {
            return Err(Rejection::NoSuchMailbox.into());
        }
        self.require(id, Rights::DELETE_MAILBOX)?;
        // RENAME of INBOX moves its messages out, which takes other rights.
        allow_if(id != INBOX)?;
        let mut lacking = self.rights_below(id)?;
        lacking.retain(|rights| !rights.contains(Rights::DELETE_MAILBOX));
        for rights in &lacking {
            allow_if(self.allows_hidden_children() && !rights.contains(Rights::LOOKUP))?;
        }
        Ok(!lacking.is_empty())
    }

    /// Checks that `id` is in Trash already, or that `new_ancestor` is not.
    pub(crate) fn require_no_move_into_trash(&self, id: MailboxId, new_ancestor: MailboxId) -> Result<(), Failure> {
        let mailboxes = all_mailboxes(self.rows, self.account)?;
        allow_if(is_in_trash(&mailboxes, id) || !is_in_trash(&mailboxes, new_ancestor))?;
        Ok(())
    }

    /// The actor's rights on each mailbox below `id`. Those on a hidden placeholder lack `l`.
    fn rights_below(&self, id: MailboxId) -> Result<Vec<Rights>, Failure> {
        let mailboxes = all_mailboxes(self.rows, self.account)?;
        let hidden = hidden_placeholders(&mailboxes, self.actor);
        let mut found = Vec::new();
        for row in mailboxes.values() {
            let mut ancestors = std::iter::successors(Some(row), |row| mailboxes.get(&row.parent)).take(DEPTH_MAX);
            if row.id != id && ancestors.any(|ancestor| ancestor.id == id) {
                let rights = self.actor.rights_with(row.grants.as_ref());
                found.push(if hidden.contains(&row.id) {
                    rights - Rights::LOOKUP
                } else {
                    rights
                });
            }
        }
        Ok(found)
    }
}
