//! Compares all roles of a list with the directory: once after the upgrade or a restore, and then daily.
//!
//! The first run binds the roles to accounts. Later runs delete the roles of removed accounts, and follow changed addresses.

use cluster_directory::{AccountState, Read};
use mail_model::{Address, GroupId, Mailbox};
use mailing_list::Member;
use mailstore::record::{MEMBER_RECORDS, RESTORING_RECORD, ROLE_CHECK_RECORD, ROLES_ORIGIN_RECORD, RolesOrigin};

use super::{AGAIN, Due};
use crate::limits::{MEMBERS_PER_ENTRY, ROLE_CHECK_INTERVAL_MS};
use crate::lists::Holder;
use crate::records::{self, RoleCheck, decode};
use crate::txn::Txn;
use crate::{List, ListError, Lists};

impl Lists {
    /// Wakes the lists of a group that have never checked their roles. After that, each list keeps its own schedule.
    pub(super) async fn wake_unchecked(&self, group: GroupId) -> Result<(), ListError> {
        let mut lists = self.accounts_in_any_state(Read::Fresh).await?;
        lists.retain(|(_, record)| record.group == group && record.state != AccountState::Creating);
        let ids = Vec::from_iter(lists.into_iter().map(|(id, _)| id));
        let mut outcome = Ok(());
        for account in self.context.store.latest_accounts(group, &ids).await? {
            if !Txn::new(&account).has(ROLE_CHECK_RECORD).await? {
                let woken = Box::pin(account.change_list(Default::default(), None)).await;
                outcome = outcome.and(woken);
            }
        }
        Ok(outcome?)
    }
}

impl List {
    /// Checks the next members. The first step of a run also checks the settings, and the last one the requests to join.
    pub(super) async fn check_roles(&self) -> Due {
        if !self.role_context.has_bindings {
            return Ok(None);
        }
        let mut txn = Txn::new(&self.account);
        let check: RoleCheck = txn.get(ROLE_CHECK_RECORD).await?.unwrap_or_default();
        if txn.now_ms < check.due_ms {
            return Ok(Some(check.due_ms));
        }
        let is_restoring = txn.has(RESTORING_RECORD).await?;
        // A restore has come since the list was loaded.
        if txn.get::<RolesOrigin>(ROLES_ORIGIN_RECORD).await? != self.role_context.origin {
            return AGAIN;
        }
        let mut stopped = Vec::new();
        if check.after.is_none() {
            stopped = Box::pin(self.check_named(&mut txn)).await?;
        }
        let page = self
            .account
            .scan_list_records(MEMBER_RECORDS, check.after.as_deref(), MEMBERS_PER_ENTRY)
            .await?;
        let mut members = Vec::with_capacity(page.len());
        for (_, value) in &page {
            members.push(decode::<Member>(value)?);
        }
        for address in Box::pin(self.update_members(&mut txn, members)).await? {
            stopped.push(("members", address));
        }
        self.report_stopped(&mut txn, &stopped).await;
        let mut next = RoleCheck {
            due_ms: 0,
            after: page.last().map(|(name, _)| name.clone()),
        };
        if page.is_empty() {
            next.due_ms = txn.now_ms + ROLE_CHECK_INTERVAL_MS;
            Box::pin(self.finish_check(&mut txn, is_restoring)).await?;
        }
        txn.put(ROLE_CHECK_RECORD, &next);
        txn.commit().await?;
        AGAIN
    }

    /// Returns the roles that have stopped, each with the key of its setting.
    async fn check_named(&self, txn: &mut Txn) -> Result<Vec<(&'static str, Address)>, ListError> {
        let (mut head, mut roles) = self.current_head(txn).await?;
        self.put_head(txn, &mut head).await?;
        roles.retain(|role| role.holder.address(&role.address).is_none());
        Ok(Vec::from_iter(roles.into_iter().map(|role| (role.key, role.address))))
    }

    async fn finish_check(&self, txn: &mut Txn, is_restoring: bool) -> Result<(), ListError> {
        let requests = self.requests().await?;
        let holders = self.member_holders(&requests).await?;
        let mut ended = Vec::from_iter(requests.iter().zip(holders));
        ended.retain(|(_, holder)| matches!(holder, Holder::Removed(_)));
        for (request, _) in ended.into_iter().take(MEMBERS_PER_ENTRY) {
            txn.delete(records::request(&request.key()));
        }
        // A restore that is in progress may still add members from before the upgrade. Its end starts another run.
        if !is_restoring && (!self.role_context.are_members_migrated || self.role_context.origin.is_some()) {
            let (mut head, _) = self.current_head(txn).await?;
            head.roles.get_or_insert_default().are_members_migrated = true;
            self.put_head(txn, &mut head).await?;
            txn.delete(ROLES_ORIGIN_RECORD);
        }
        Ok(())
    }

    async fn report_stopped(&self, txn: &mut Txn, roles: &[(&'static str, Address)]) {
        if roles.is_empty() {
            return;
        }
        tracing::warn!(list = %self.account.id(), roles = roles.len(), "roles in a mailing list have stopped; its owners get a mail");
        let mut recipients: Vec<Mailbox> = self.settings.owners();
        if recipients.is_empty() {
            recipients.extend(self.postmaster());
        }
        for to in recipients {
            let notices = self.notices_for(&to, None).await;
            txn.notify(&to, notices.stopped_roles(roles), None);
        }
    }
}
