//! STATUS (RFC 3501, section 6.3.10), with the items of RFC 7162, 7889, 8438, 8474 and 9208.

use imap_wire::MailboxPath;
use imap_wire::command::{StatusCommand, StatusItem};
use imap_wire::response::{MailboxObjectId, StatusValue, write_status};
use mail_model::SystemFlags;
use mailstore::front::Freshness;
use mailstore::query::MailboxInfo;
use mailstore::{Account, Rejection, StoreError};

use super::error::Failure;
use super::handle::MailboxKey;
use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn status(&mut self, command: StatusCommand) -> CommandResult {
        let (account, name) = self.resolve(&command.mailbox).await?;
        let info = account.mailbox(name, Freshness::Latest).await?.info;
        if info.no_select {
            return Err(StoreError::from(Rejection::NotSelectable).into());
        }
        self.report_status(&command.mailbox, (&account, &info), &command.items)
            .await?;
        Ok(Done::new("that is all"))
    }

    pub(super) async fn report_status(
        &mut self,
        name: &MailboxPath,
        (account, info): (&Account, &MailboxInfo),
        items: &[StatusItem],
    ) -> Result<(), Failure> {
        let mut values = Vec::with_capacity(items.len());
        for item in items {
            let number = match item {
                StatusItem::Messages => info.messages.into(),
                StatusItem::UidNext => info.uid_next.min(u32::MAX.into()),
                StatusItem::UidValidity => info.uid_validity.get().into(),
                StatusItem::Unseen => info.unseen.into(),
                StatusItem::Recent => match &self.selected {
                    Some(selected) if selected.key() == MailboxKey::new(account, info.id) => {
                        selected.view.recent().into()
                    }
                    _ => count_recent(account, info).await?,
                },
                StatusItem::HighestModSeq => info.highest_modseq.0,
                StatusItem::Size => info.bytes,
                StatusItem::Deleted => info.deleted.into(),
                StatusItem::DeletedStorage => deleted_bytes(account, info).await?,
                StatusItem::AppendLimit => self.context.session.settings.message_bytes_max,
                StatusItem::MailboxId => {
                    values.push((*item, StatusValue::Id(MailboxObjectId(account.id(), info.id))));
                    continue;
                }
            };
            values.push((*item, StatusValue::Number(number)));
        }
        write_status(&mut self.channel.out, name, &values, self.machine.encoding());
        Ok(())
    }
}

/// The bytes that EXPUNGE would free.
async fn deleted_bytes(account: &Account, info: &MailboxInfo) -> Result<u64, StoreError> {
    let mut bytes = 0;
    let mut from = (info.deleted > 0).then_some(1);
    while let Some(first) = from {
        let page = account.hot_page(info.id, first, u32::MAX).await?;
        for message in page.messages() {
            let (_, hot) = message?;
            if hot.flags.contains(SystemFlags::DELETED) {
                bytes += u64::from(hot.size);
            }
        }
        from = page.next;
    }
    Ok(bytes)
}

/// How many messages would be recent for the next session that selects the mailbox.
async fn count_recent(account: &Account, info: &MailboxInfo) -> Result<u64, StoreError> {
    let mut count = 0;
    let mut from = u32::try_from(info.first_recent).ok();
    while let Some(first) = from.filter(|first| u64::from(*first) < info.uid_next) {
        let page = account.hot_page(info.id, first, u32::MAX).await?;
        count += u64::from(page.len);
        from = page.next;
    }
    Ok(count)
}
