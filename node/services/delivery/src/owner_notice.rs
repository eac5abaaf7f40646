//! Stores a mail from the cluster in the INBOX of an account's owner.
//!
//! Invariant: the mail bypasses scripts, forwarding and the quota, so whoever has set those cannot hide it.
//!
//! Must not know: what a notice says, and when one is due.

use cluster_directory::{Account, Read, Stage};
use localization::Language;
use mail_message::{Notice, delivered_to_field, return_path_field};
use mail_model::{AccountId, Address, Mailbox, ReversePath};
use mailstore::front::{GeneratedMessage, GeneratedRecipient};
use mailstore::{DeliveryId, DeliveryKey, derive_id};

use crate::{DeliveryContext, NotifyError};

/// A plain text mail to the owner of an account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OwnerNotice {
    /// Notices to one account with the same key are stored once, within the six days for which a group detects duplicates.
    /// It must not depend on the language.
    pub key: String,
    /// The language of subject and text, from [`DeliveryContext::mail_language`].
    pub language: Language,
    /// The subject.
    pub subject: String,
    /// The text, with LF between lines.
    pub text: String,
}

/// Stores `notice` in the INBOX of `account`. Does nothing for a removed account, for a mailing list, which would take the mail
/// for a post, and while mail is moving in, because the INBOX would lose the UIDs of its source (DESIGN D32).
pub async fn notify_owner(
    context: &DeliveryContext,
    account: AccountId,
    notice: OwnerNotice,
) -> Result<(), NotifyError> {
    let record = context.directory.account(account, Read::Fresh).await?;
    let has_own_inbox =
        |record: &Account| !record.kind.is_list() && matches!(record.stage, None | Some(Stage::Switched));
    let Some(record) = record.filter(has_own_inbox) else {
        return Ok(());
    };
    let Some((owner, to)) = record
        .primary()
        .and_then(|owner| Some((owner, Mailbox::parse(&owner.quoted())?)))
    else {
        return Ok(());
    };
    let key = derive_id(&[b"owner notice", &account.0.to_be_bytes(), notice.key.as_bytes()]);
    let date = context.zone.now();
    let mail = Notice {
        from: &Address::of("postmaster", owner.domain().clone()).unwrap_or_else(|_| owner.clone()),
        to: &to,
        subject: &notice.subject,
        date,
        id: &format!("notice.{}", DeliveryId(key)),
        body: &notice.text,
        language: notice.language.tag(),
    };
    let message = GeneratedMessage {
        bytes: &mail.message(),
        date,
        key: DeliveryKey(key),
    };
    let prefix = return_path_field(&ReversePath::Null) + &delivered_to_field(owner);
    let recipient = GeneratedRecipient {
        account,
        group: record.group,
        prefix: prefix.into_bytes(),
        filtering: None,
    };
    Ok(Box::pin(context.store.deliver_generated(&message, [recipient])).await?)
}
