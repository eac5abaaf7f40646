//! Sends a mail to the recovery address of an account.
//!
//! Invariant: such a mail goes only to another site. In a mailbox here, whoever may open that mailbox, or reset its password,
//! could take over the account.

use cluster_directory::{Account, ResolveError};
use localization::Language;
use mail_message::Notice;
use mail_model::{Address, Mailbox};
use mailstore::front::GeneratedMessage;
use mailstore::record::DsnTarget;
use mailstore::{DeliveryId, DeliveryKey};

use crate::{DeliveryContext, DsnRecipients, Notifier, NotifyError};

/// What a mail to a recovery address carries.
#[derive(Clone, Copy)]
pub enum RecoveryMail<'a> {
    /// The code that confirms the address.
    Code(&'a str),
    /// The URL that resets the password.
    ResetLink(&'a str),
}

impl RecoveryMail<'_> {
    /// Subject and text. The code and the link stand outside the translated texts, so no translation can change them.
    fn text(self, language: Language, owner: &Address) -> (String, String) {
        let about_owner = |id: &str| language.format(id, &[("address", owner.to_string().into())]);
        let (subject, paragraphs) = match self {
            Self::Code(code) => (
                "mail-recovery-subject",
                vec![
                    about_owner("mail-recovery-request"),
                    language.text("mail-recovery-code"),
                    format!("    {code}"),
                    language.text("mail-recovery-ignore"),
                ],
            ),
            Self::ResetLink(url) => (
                "mail-reset-subject",
                vec![
                    about_owner("mail-reset-request"),
                    language.text("mail-reset-link"),
                    url.to_owned(),
                    language.text("mail-reset-several"),
                    language.text("mail-reset-ignore"),
                ],
            ),
        };
        (language.text(subject), paragraphs.join("\n\n") + "\n")
    }
}

/// An address at another site, to which this cluster can send.
pub struct RecoveryRecipient {
    mailbox: Mailbox,
    recipients: DsnRecipients,
}

impl RecoveryRecipient {
    /// Returns `None` if the address is in a domain of this cluster.
    ///
    /// # Errors
    /// When the directory is unavailable, or the cluster sends no mail to other sites.
    pub async fn resolve(context: &DeliveryContext, mailbox: Mailbox) -> Result<Option<Self>, NotifyError> {
        let Some(address) = mailbox.address() else {
            return Ok(None);
        };
        match context.directory.resolve(&address).await {
            Err(ResolveError::NoSuchDomain) => {}
            Err(error) if !error.is_permanent() => return Err(error.into()),
            Ok(_) | Err(_) => return Ok(None),
        }
        let target = DsnTarget::Trusted(mailbox.clone());
        let recipients = Notifier::new(context).resolve_sender(&target).await?;
        let recipients = recipients.ok_or(NotifyError::OutboundDisabled)?;
        Ok((!recipients.has_local()).then_some(Self { mailbox, recipients }))
    }

    /// Queues a mail about `account`, whose primary address is `owner`.
    ///
    /// # Errors
    /// When the account's group is unavailable.
    pub async fn send(
        &self,
        context: &DeliveryContext,
        (owner, account): (&Address, &Account),
        content: RecoveryMail<'_>,
        language: Language,
    ) -> Result<(), NotifyError> {
        let (subject, text) = content.text(language, owner);
        let (id, date) = (DeliveryId::random(), context.zone.now());
        let mail = Notice {
            from: &Address::of("postmaster", owner.domain().clone()).unwrap_or_else(|_| owner.clone()),
            to: &self.mailbox,
            subject: &subject,
            date,
            id: &format!("recovery.{id}"),
            body: &text,
            language: language.tag(),
        };
        let message = GeneratedMessage {
            bytes: &mail.message(),
            date,
            key: DeliveryKey(id.0),
        };
        Notifier::new(context)
            .send(&self.recipients, &message, account.group)
            .await
    }
}
