//! RenameMailbox: RENAME (RFC 3501, section 6.3.5; DESIGN M5, M6). A mailbox keeps its id, UIDVALIDITY and UIDs. Changing one row
//! renames its children too. RENAME of INBOX moves its messages to a new mailbox. From level 3 on subscriptions are renamed too.
//! From level 9 on the new mailbox gets copies of the metadata of INBOX (RFC 5464, section 4.1). A restored mailbox becomes an
//! ordinary one. Grants stay as they are (RFC 4314, section 4). An imported mailbox that shares its UIDVALIDITY gets a new one.

use mail_model::{AccountId, DEPTH_MAX, Level, MailboxId, MailboxName};
use minicbor::{Decode, Encode};
use replication::KeyRange;

use crate::command::GroupCommand;
use crate::command::create_mailbox::{check_name, create_parents};
use crate::key;
use crate::limits::{MESSAGES_PER_COPY, SUBSCRIPTIONS_MAX};
use crate::record::ExpungeReason;
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, Rows, WriteBuffer, missing};
use crate::state::{
    AccountTxn, INBOX, all_mailboxes, check_special_name, child, find, full_names, hot_rows, recount_restored,
    wake_in_trash,
};
use crate::uid_set::UidSet;

/// Renames a mailbox and its descendants.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RenameMailbox {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its name.
    #[n(1)]
    pub from: MailboxName,
    /// The new name.
    #[n(2)]
    pub to: MailboxName,
}

impl GroupCommand for RenameMailbox {
    type Reply = ();

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        check_name(&self.to)?;
        let id = find(buffer, self.account, &self.from)?;
        match find(buffer, self.account, &self.to) {
            Ok(_) => return Err(Rejection::MailboxExists.into()),
            Err(Failure::Rejected(Rejection::NoSuchMailbox)) => {}
            Err(failure) => return Err(failure),
        }
        check_special_name(buffer, self.account, &self.to, Some(&self.from))?;
        if id == INBOX {
            return self.move_inbox(buffer);
        }
        if self.to.is_below(&self.from) {
            return Err(Rejection::BelowItself.into());
        }
        self.check_names_below(buffer)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        account.inherits_grants = true;
        let parent = create_parents(&mut account, &self.to)?;
        let (modseq, was_restored) = (account.modseq, account.is_restored(id)?);
        let leaf = self.to.leaf().to_owned();
        let row = account.touch(id)?;
        let (old_parent, old_key) = (row.parent, key::name(self.account, row.parent, &row.leaf));
        (row.parent, row.leaf, row.renamed_modseq) = (parent, leaf.clone(), modseq);
        row.restored = None;
        account.buffer.delete(old_key);
        account.buffer.put(key::name(self.account, parent, &leaf), &id);
        account.remove_empty_parents(old_parent)?;
        if account.buffer.level() >= Level::ACCOUNT_RULES {
            account.touch(id)?.special_use = None;
            self.move_subscriptions(&mut account)?;
        }
        if account.row.import_steps.is_some() {
            unshare_uid_validities(&mut account, id)?;
        }
        let has_snoozed = account.row.snoozed.is_some();
        account.finish();
        if was_restored {
            recount_restored(buffer, self.account)?;
        }
        if has_snoozed {
            wake_in_trash(buffer, self.account)?;
        }
        Ok(())
    }
}

/// Under the new name, a client may have cached another mailbox with the same UIDVALIDITY.
fn unshare_uid_validities(account: &mut AccountTxn<'_, '_, '_>, renamed: MailboxId) -> Result<(), Failure> {
    let mailboxes = all_mailboxes(account.buffer, account.account)?;
    for row in mailboxes.values() {
        let mut ancestors = std::iter::successors(Some(row), |row| mailboxes.get(&row.parent)).take(DEPTH_MAX);
        if row.imported.is_some_and(|imported| imported.shares_uid_validity) && ancestors.any(|row| row.id == renamed) {
            let uid_validity = account.next_uid_validity()?;
            let row = account.touch(row.id)?;
            (row.uid_validity, row.imported) = (uid_validity, None);
        }
    }
    Ok(())
}

impl RenameMailbox {
    /// Checks that the new names of all descendants are valid.
    fn check_names_below(&self, buffer: &WriteBuffer<'_, '_>) -> Result<(), Failure> {
        for name in full_names(&all_mailboxes(buffer, self.account)?).values() {
            let suffix = name
                .strip_prefix(self.from.as_str())
                .filter(|rest| rest.starts_with(mail_model::SEPARATOR));
            let is_valid = suffix.is_none_or(|rest| MailboxName::new(&format!("{}{rest}", self.to)).is_ok());
            if !is_valid {
                return Err(Rejection::Limit(LimitKind::NameLength).into());
            }
        }
        Ok(())
    }

    fn move_inbox(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let all_uids = UidSet::from_ranges([(mail_model::Uid::MIN, mail_model::Uid::MAX)]);
        let messages = hot_rows(buffer, self.account, INBOX, &all_uids, MESSAGES_PER_COPY)?;
        let mut account = AccountTxn::begin(buffer, self.account)?;
        let parent = create_parents(&mut account, &self.to)?;
        let to = match child(account.buffer, self.account, parent, self.to.leaf())? {
            // The parents that were just created do not include the name itself.
            Some(_) => return Err(Rejection::MailboxExists.into()),
            None => account.create(parent, self.to.leaf(), None)?,
        };
        super::copy::copy_all(&mut account, INBOX, &messages, to)?;
        account.expunge(INBOX, &messages, ExpungeReason::Moved)?;
        account.copy_entries(INBOX, to)?;
        if account.buffer.level() >= Level::ACCOUNT_RULES
            && account.is_subscribed(self.from.as_str())?
            && !account.is_subscribed(self.to.as_str())?
            && (account.row.subscriptions as usize) < SUBSCRIPTIONS_MAX
        {
            account.subscribe(self.to.as_str());
        }
        account.finish();
        Ok(())
    }

    /// Renames the subscriptions. Otherwise mail clients that show only subscribed mailboxes would hide the renamed ones.
    fn move_subscriptions(&self, account: &mut AccountTxn<'_, '_, '_>) -> Result<(), Failure> {
        let prefix = key::subscription(self.account, self.from.as_str());
        for (key, _) in account.buffer.rows(&KeyRange::prefix(&prefix), SUBSCRIPTIONS_MAX)? {
            let rest = std::str::from_utf8(&key[prefix.len()..]).map_err(|_| missing("name of a subscription"))?;
            let is_renamed = rest.is_empty() || rest.starts_with(mail_model::SEPARATOR);
            // A subscribed name without a mailbox may become too long. It is then left unchanged.
            if is_renamed && let Ok(new_name) = MailboxName::new(&format!("{}{rest}", self.to)) {
                account.unsubscribe(&format!("{}{rest}", self.from));
                if !account.is_subscribed(new_name.as_str())? {
                    account.subscribe(new_name.as_str());
                }
            }
        }
        Ok(())
    }
}
