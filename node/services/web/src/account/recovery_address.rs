//! The forms that set and remove the recovery address.
//!
//! Invariant: only the owner verifies an address, by typing the code that was mailed to it. A link would let a stranger take over
//! the account after a typo in the address.

use auth::second_factor::{generate_recovery_code, recovery_hash};
use cluster_config::text::trimmed;
use cluster_directory::{AccountRecovery, ChangeAccountRecovery, Read, RecoveryStep};
use delivery::security_notice::SecurityChange;
use delivery::{NotifyError, RecoveryMail, RecoveryRecipient};
use mail_model::{Level, TypedAddress};
use node_base::clock::now_ms;
use tokio::time::timeout;

use super::form::Fields;
use super::notice::{Notice, Outcome};
use super::owner::Owner;
use crate::limits::ACCOUNT_CHANGE_TIMEOUT;
use crate::translation::Text;

/// The section of the page.
pub(super) struct RecoverySection {
    pub(super) verified: Option<String>,
    /// The address whose code is awaited.
    pub(super) proposed: Option<String>,
    pub(super) is_allowed: bool,
}

impl Owner {
    /// `None` if the account can have no recovery address, and has none.
    pub(super) async fn recovery_section(&self) -> Option<RecoverySection> {
        let recovery = self.recovery().await.ok()?;
        let (account, time_ms) = (&self.account, now_ms());
        let proposed = recovery
            .proposed
            .filter(|(_, code)| code.is_valid(&code.hash, account, time_ms));
        let section = RecoverySection {
            verified: recovery.verified.map(|(address, _)| address),
            proposed: proposed.map(|(address, _)| address),
            is_allowed: AccountRecovery::is_allowed(account, &self.policy, time_ms),
        };
        (section.is_allowed || section.verified.is_some()).then_some(section)
    }

    pub(super) async fn propose_recovery_address(&self, fields: &Fields) -> Outcome {
        self.require_level(Level::PASSWORD_RESET)?;
        let typed = TypedAddress::parse_bare(trimmed(&fields.recovery_address));
        let mailbox = typed.map_err(|_| Notice::refused("account-no-address"))?.mailbox;
        let (delivery, address) = (&self.state.context.delivery, mailbox.to_string());
        let recipient = match RecoveryRecipient::resolve(delivery, mailbox).await {
            Ok(recipient) => recipient,
            Err(NotifyError::OutboundDisabled) => return Err(Notice::refused("account-recovery-no-outbound")),
            Err(_) => return Err(Notice::busy()),
        };
        let recipient = recipient.ok_or_else(|| Notice::refused("account-recovery-same-provider"))?;
        let (code, hash) = generate_recovery_code();
        let step = RecoveryStep::Propose {
            version: self.user.credential_version,
            address: address.clone(),
            hash,
        };
        self.change_recovery(step, "recovery address proposed by its owner")
            .await?;
        let (owner, mail) = (&self.user.address, RecoveryMail::Code(code.expose()));
        let sending = recipient.send(delivery, (owner, &self.account), mail, self.state.language);
        match timeout(ACCOUNT_CHANGE_TIMEOUT, Box::pin(sending)).await {
            Ok(Ok(())) => Ok(Notice::done(
                Text::new("account-recovery-code-sent").with("address", address),
            )),
            Ok(Err(_)) | Err(_) => Err(Notice::busy()),
        }
    }

    pub(super) async fn verify_recovery_address(&self, fields: &Fields) -> Outcome {
        let (address, _) = self.recovery().await?.proposed.unzip();
        let (address, hash) = (address.unwrap_or_default(), recovery_hash(&fields.code));
        self.change_recovery(RecoveryStep::Verify { hash }, "recovery address verified by its owner")
            .await?;
        let notice = Notice::done(Text::new("account-recovery-confirmed").with("address", &address));
        self.report(SecurityChange::RecoveryAddress(address)).await;
        Ok(notice)
    }

    pub(super) async fn remove_recovery_address(&self) -> Outcome {
        self.require_level(Level::PASSWORD_RESET)?;
        self.change_recovery(RecoveryStep::Remove, "recovery address removed by its owner")
            .await?;
        Ok(Notice::done("account-recovery-removed"))
    }

    async fn recovery(&self) -> Result<AccountRecovery, Notice> {
        self.require_level(Level::PASSWORD_RESET)?;
        let reading = self
            .state
            .context
            .directory
            .account_recovery(self.user.account, Read::Local);
        reading.await.map_err(|_| Notice::busy())
    }

    async fn change_recovery(&self, step: RecoveryStep, description: &str) -> Result<(), Notice> {
        let account = self.user.account;
        self.commit(ChangeAccountRecovery { account, step }, description, None)
            .await
    }
}
