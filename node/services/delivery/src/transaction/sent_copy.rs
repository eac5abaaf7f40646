//! Files a message that a person has sent for another account in that account's Sent folder, so that colleagues do not answer twice.
//!
//! Invariants
//! - The copy is made after the message is accepted, and never changes the reply.
//! - A message that is submitted twice is filed once. If it cannot be filed, the person gets a notice.
//! - The copy names the blind recipients, as one that a mail client files does. No recipient gets that field.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::{Context, ensure};
use cluster_directory::Read;
use futures::StreamExt;
use mail_message::{FieldReader, addresses};
use mail_model::{AccountId, Address, FlagSet, ForwardPath, Mailbox, MailboxName, SpecialUse, SystemFlags};
use mailstore::command::{Filing, FilterActions, Filtering};
use mailstore::front::{Freshness, GeneratedRecipient};
use mailstore::{DeliveryKey, derive_id};
use screening::{Content, ContentWriter};
use tokio::time::{sleep, timeout};

use super::record::MessageInfo;
use super::shared_sender::SharedSender;
use crate::limits::{FIELDS_READ_BYTES, SENT_COPY_ATTEMPTS_MAX, SENT_COPY_RETRY_DELAY, SENT_COPY_WAIT};
use crate::{DeliveryContext, MailReader, OwnerNotice, Transaction, notify_owner};

/// Tells the readers of the copy who has sent the message. No recipient gets this field.
const SENT_BY_FIELD: &str = "Holdfast-Sent-By";
const RECIPIENT_FIELDS: &[&str] = &["To", "Cc", "Resent-To", "Resent-Cc"];

struct SentCopy {
    context: Arc<DeliveryContext>,
    owner: AccountId,
    person: AccountId,
    person_address: Address,
    recipients: Vec<Mailbox>,
    key: DeliveryKey,
    is_utf8: bool,
}

impl Transaction {
    /// Files the copy in a task of its own, and waits a moment for it.
    pub(super) async fn file_sent_copy(&self, sender: SharedSender, info: &MessageInfo) {
        let Some((owner, content)) = sender.copy else { return };
        let message_id = info.message_id.clone().unwrap_or_else(|| self.id_text.clone());
        let parts: [&[u8]; 4] = [
            b"sent copy",
            &owner.0.to_be_bytes(),
            &info.bytes.to_be_bytes(),
            message_id.as_bytes(),
        ];
        let mut recipients = Vec::new();
        for recipient in &self.recipients {
            if let ForwardPath::Mailbox(mailbox) = &recipient.path {
                recipients.push(mailbox.clone());
            }
        }
        let copy = SentCopy {
            context: self.context.clone(),
            owner,
            person: sender.person,
            person_address: sender.address,
            recipients,
            key: DeliveryKey(derive_id(&parts)),
            is_utf8: self.origin.is_utf8(),
        };
        let task = tokio::spawn(copy.file_or_report(content, message_id));
        drop(timeout(SENT_COPY_WAIT, task).await);
    }
}

impl SentCopy {
    async fn file_or_report(self, content: ContentWriter, message_id: String) {
        let outcome = Box::pin(self.file(content)).await;
        let result = if outcome.is_ok() { "filed" } else { "failed" };
        metrics::counter!("holdfast_shared_sent_copies_total", "result" => result).increment(1);
        let Err(error) = outcome else { return };
        tracing::warn!(account = %self.owner, %error, "failed to file a sent message in a shared account");
        let language = self.context.mail_language(MailReader::Account(self.person)).await;
        let what = language.format("mail-sent-copy", &[("id", message_id.as_str().into())]);
        let notice = OwnerNotice {
            key: format!("sent copy {message_id}"),
            language,
            subject: language.text("mail-sent-copy-subject"),
            text: format!("{what}\n\n{}\n", language.text("mail-sent-copy-advice")),
        };
        if let Err(error) = Box::pin(notify_owner(&self.context, self.person, notice)).await {
            tracing::debug!(account = %self.person, %error, "failed to report a missing copy of a sent message");
        }
    }

    async fn file(&self, content: ContentWriter) -> anyhow::Result<()> {
        let content = content.finish().await?;
        for _ in 1..SENT_COPY_ATTEMPTS_MAX {
            if self.attempt(&content).await.is_ok() {
                return Ok(());
            }
            sleep(SENT_COPY_RETRY_DELAY).await;
        }
        self.attempt(&content).await
    }

    async fn attempt(&self, content: &Content) -> anyhow::Result<()> {
        let (context, account) = (&self.context, self.owner);
        let record = context.directory.account(account, Read::Local).await?;
        let group = record.context("the account was removed")?.group;
        let quota = context.store.account(account, group).quota(Freshness::Latest).await?;
        ensure!(quota.fits(content.size()), "the account is over its quota");
        let bcc = bcc_field(&self.recipients, &named_recipients(content).await?);
        let mut writer = context.store.body_writer([group]).with_utf8(self.is_utf8);
        if !bcc.is_empty() {
            writer.push(bcc.as_bytes()).await?;
        }
        let mut chunks = content.chunks(0);
        while let Some(chunk) = chunks.next().await {
            writer.push(&chunk?).await?;
        }
        let body = writer.finish().await?;
        let target = GeneratedRecipient {
            account,
            group,
            prefix: format!("{SENT_BY_FIELD}: <{}>\r\n", self.person_address.quoted()).into_bytes(),
            filtering: Some(into_sent(quota.scripts_version.unwrap_or(0))?),
        };
        Box::pin(context.store.deliver_once(&body, context.zone.now(), self.key, target)).await?;
        Ok(())
    }
}

/// The recipients that the header of the message shows.
async fn named_recipients(content: &Content) -> anyhow::Result<BTreeSet<Address>> {
    let (mut reader, mut chunks) = (FieldReader::new(RECIPIENT_FIELDS, FIELDS_READ_BYTES), content.chunks(0));
    while let Some(chunk) = chunks.next().await {
        if reader.push(&chunk?) {
            break;
        }
    }
    let mut named = BTreeSet::new();
    for field in reader.finish() {
        for address in addresses(&field.value) {
            if let (Some(local), Some(host)) = (&address.mailbox, &address.host) {
                let (local, host) = (String::from_utf8_lossy(&local.0), String::from_utf8_lossy(&host.0));
                named.extend(Address::new(&format!("{local}@{host}")).ok());
            }
        }
    }
    Ok(named)
}

/// Empty without blind recipients. They come from the envelope, because most clients submit no Bcc field.
fn bcc_field(recipients: &[Mailbox], named: &BTreeSet<Address>) -> String {
    let mut blind = Vec::new();
    for mailbox in recipients {
        if mailbox.address().is_none_or(|address| !named.contains(&address)) {
            blind.push(mailbox.to_string());
        }
    }
    if blind.is_empty() {
        return String::new();
    }
    format!("Bcc: {}\r\n", blind.join(",\r\n "))
}

/// What a script would do that files the message as read in the Sent folder.
fn into_sent(scripts_version: u64) -> anyhow::Result<Filtering> {
    let filing = Filing {
        names: vec![MailboxName::new("Sent")?],
        special_use: Some(SpecialUse::Sent),
        creates: true,
        flags: FlagSet {
            system: SystemFlags::SEEN,
            ..FlagSet::default()
        },
        ..Filing::default()
    };
    let actions = FilterActions {
        copies: vec![filing],
        ..FilterActions::default()
    };
    Ok(Filtering {
        scripts_version,
        actions: Some(Box::new(actions)),
    })
}
