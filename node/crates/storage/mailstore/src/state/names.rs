//! Maps names to mailboxes and back (DESIGN M6). A mailbox is stored as (parent, leaf), so renaming a subtree changes one row.

use std::collections::BTreeMap;

use mail_model::{AccountId, MailboxId, MailboxName, SEPARATOR};

use crate::codec;
use crate::key;
use crate::limits::MAILBOXES_MAX;
use crate::record::MailboxRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows};
use crate::state::{TOP, mailbox_row};

/// The mailbox called `leaf` below `parent`.
pub(crate) fn child(
    rows: &impl Rows,
    account: AccountId,
    parent: MailboxId,
    leaf: &str,
) -> Result<Option<MailboxId>, Failure> {
    rows.row("name row", &key::name(account, parent, leaf))
}

/// Looks up a mailbox by its full name.
pub fn find(rows: &impl Rows, account: AccountId, name: &MailboxName) -> Result<MailboxId, Failure> {
    let mut current_id = TOP;
    for leaf in name.leaves() {
        current_id = child(rows, account, current_id, leaf)?.ok_or(Rejection::NoSuchMailbox)?;
    }
    Ok(current_id)
}

/// Builds the full name of a mailbox by walking up its parents.
pub(crate) fn name_of(rows: &impl Rows, account: AccountId, mailbox: MailboxId) -> Result<String, Failure> {
    let mut leaves = Vec::new();
    let mut current_id = mailbox;
    while current_id != TOP && leaves.len() <= mail_model::DEPTH_MAX {
        let row = mailbox_row(rows, account, current_id)?;
        leaves.push(row.leaf);
        current_id = row.parent;
    }
    leaves.reverse();
    Ok(leaves.join(&SEPARATOR.to_string()))
}

/// All mailboxes of an account by their ids.
pub(crate) fn all_mailboxes(rows: &impl Rows, account: AccountId) -> Result<BTreeMap<MailboxId, MailboxRow>, Failure> {
    let mut mailboxes = BTreeMap::new();
    for (_, bytes) in rows.rows(&key::mailboxes(account), MAILBOXES_MAX)? {
        let row: MailboxRow = codec::decode("mailbox row", &bytes)?;
        mailboxes.insert(row.id, row);
    }
    Ok(mailboxes)
}

/// The full names of all mailboxes. A mailbox whose chain of parents is broken is omitted.
pub(crate) fn full_names(mailboxes: &BTreeMap<MailboxId, MailboxRow>) -> BTreeMap<MailboxId, String> {
    let mut names = BTreeMap::new();
    for (id, row) in mailboxes {
        let mut leaves = vec![row.leaf.as_str()];
        let mut ancestor = row.parent;
        while ancestor != TOP && leaves.len() <= mail_model::DEPTH_MAX {
            let Some(row) = mailboxes.get(&ancestor) else { break };
            leaves.push(&row.leaf);
            ancestor = row.parent;
        }
        if ancestor == TOP {
            leaves.reverse();
            names.insert(*id, leaves.join(&SEPARATOR.to_string()));
        }
    }
    names
}
