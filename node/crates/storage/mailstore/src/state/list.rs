//! Reads and writes the records of a mailing list.

use std::ops::ControlFlow;

use mail_model::{AccountId, MailboxId, Uid};
use replication::KeyRange;

use super::{AccountTxn, TOP, child, object_value};
use crate::limits::DETAILS_BYTES;
use crate::record::{
    ListFolder, ListSchedule, MEMBER_RECORDS, NOTICE_RECORDS, ObjectKind, ObjectValue, RESTORED_RECORDS, TaskQueue,
};
use crate::rows::{Failure, Rows, missing};
use crate::{codec, key};

pub(crate) fn list_record(rows: &impl Rows, account: AccountId, name: &str) -> Result<Option<ObjectValue>, Failure> {
    object_value(rows, account, ObjectKind::ListRecord, name)
}

/// The records whose names begin with `prefix` and sort after `after`: at most `limit`, and fewer if they are large.
pub(crate) fn list_records(
    rows: &impl Rows,
    account: AccountId,
    (prefix, after): (&str, Option<&str>),
    limit: usize,
) -> Result<Vec<(String, ObjectValue)>, Failure> {
    let key_of = |name| key::object_value(account, ObjectKind::ListRecord, name);
    let mut range = KeyRange::prefix(&key_of(prefix));
    if let Some(after) = after {
        range.from = range.from.max([key_of(after), vec![0]].concat());
    }
    if range.to.as_ref().is_some_and(|to| *to <= range.from) {
        return Ok(Vec::new());
    }
    let (mut found, mut bytes) = (Vec::new(), 0);
    rows.visit(&range, &mut |key, value| {
        bytes += key.len() + value.len();
        found.push((
            key::object_name_of(key).map(str::to_owned),
            codec::decode("list record", value),
        ));
        if found.len() < limit && bytes < DETAILS_BYTES / 2 {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(())
        }
    })?;
    let named = |(name, value): (Option<String>, Result<ObjectValue, codec::CodecError>)| {
        Ok((name.ok_or_else(|| missing("name of a list record"))?, value?))
    };
    found.into_iter().map(named).collect()
}

impl AccountTxn<'_, '_, '_> {
    /// Makes a list due for its worker. Does nothing for another account.
    pub(crate) fn wake_list(&mut self) {
        if self.row.list.is_some() {
            let (changed, due_ms) = (self.buffer.index(), self.buffer.now_ms());
            self.buffer
                .put(key::list_schedule(self.account), &ListSchedule { changed, due_ms });
        }
    }

    /// Sets or removes a record, and counts members.
    pub(crate) fn set_list_record(&mut self, name: &str, value: Option<&ObjectValue>) -> Result<(), Failure> {
        if name.starts_with(MEMBER_RECORDS) {
            let existed = list_record(self.buffer, self.account, name)?.is_some();
            let totals = self.row.list.get_or_insert_default();
            totals.members = (totals.members + u32::from(value.is_some())).saturating_sub(existed.into());
        }
        self.set_object(ObjectKind::ListRecord, name, value);
        Ok(())
    }

    pub(crate) fn add_task(&mut self, queue: TaskQueue, message: (MailboxId, Uid), value: &ObjectValue) {
        self.set_object(ObjectKind::ListRecord, &queue.task_name(message), Some(value));
    }

    pub(crate) fn list_folder(&mut self, folder: ListFolder) -> Result<MailboxId, Failure> {
        match child(self.buffer, self.account, TOP, folder.name())? {
            Some(mailbox) => self.selectable_mailbox(mailbox).map(|row| row.id),
            None => self.create(TOP, folder.name(), None),
        }
    }

    /// After a restore of the cluster: sets aside the tasks that would send mail, and drops the notices.
    pub(crate) fn hold_restored_tasks(&mut self) -> Result<(), Failure> {
        let queues = [TaskQueue::Incoming, TaskQueue::Outgoing, TaskQueue::Digest].map(TaskQueue::prefix);
        for prefix in queues.into_iter().chain([NOTICE_RECORDS]) {
            loop {
                let page = list_records(self.buffer, self.account, (prefix, None), usize::MAX)?;
                if page.is_empty() {
                    break;
                }
                for (name, value) in page {
                    self.set_object(ObjectKind::ListRecord, &name, None);
                    if prefix != NOTICE_RECORDS {
                        self.set_object(
                            ObjectKind::ListRecord,
                            &format!("{RESTORED_RECORDS}{name}"),
                            Some(&value),
                        );
                    }
                }
            }
        }
        Ok(())
    }
}
