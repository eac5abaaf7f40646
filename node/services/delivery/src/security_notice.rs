//! Tells the owner of an account about a change by which somebody could keep access to it.
//!
//! Invariants
//! - A notice never fails the change that it is about. It is retried for a while, and then its failure is logged.
//! - It is sent even if the request that made the change is cancelled.

use std::net::IpAddr;
use std::sync::Arc;

use cluster_directory::Read;
use mail_model::AccountId;
use mailstore::DeliveryId;
use mailstore::front::Freshness;
use node_base::clock::now_ms;
use tokio::time::{sleep, timeout};

use crate::limits::{
    FORWARDING_NOTICE_PERIOD_MS, SECURITY_NOTICE_ATTEMPTS_MAX, SECURITY_NOTICE_RETRY_DELAY,
    SECURITY_NOTICE_TARGETS_MAX, SECURITY_NOTICE_WAIT,
};
use crate::{DeliveryContext, NotifyError, OwnerNotice, notify_owner};

/// What is new in an account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SecurityChange {
    /// A second factor.
    SecondFactor,
    /// Recovery codes, in place of the old ones.
    RecoveryCodes,
    /// An app password with this name.
    AppPassword(String),
    /// Forwarding to these targets.
    Forwarding(Vec<String>),
    /// Access to the whole account for this person or team.
    Delegation(String),
    /// Access to folders or address books for these people or teams.
    Grants(Vec<String>),
    /// This recovery address.
    RecoveryAddress(String),
    /// A password that was set by a link to the recovery address.
    PasswordReset,
    /// A password that an administrator has set.
    Password,
    /// The second factor is gone.
    SecondFactorRemoved,
    /// Another identity at the OpenID provider can become that of the account.
    OpenidReset,
    /// The right of this account to send as the owner.
    SendAs(String),
    /// A copy of the mail from the backup, in this account.
    RestoredInto(String),
}

/// Who has made a change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChangedBy {
    /// Somebody who has logged in to the account.
    User {
        /// The way in, as in "the account page".
        through: &'static str,
        /// Their address.
        client: IpAddr,
    },
    /// The person with this address, who may share parts of the account.
    Delegate(String),
    /// The administrator with this name.
    Administrator(String),
}

/// Mails the owner of `account` about `change`. Returns when the mail is stored, or after [`SECURITY_NOTICE_WAIT`]. Cancel safe.
pub async fn report_change(context: &Arc<DeliveryContext>, account: AccountId, change: SecurityChange, by: ChangedBy) {
    let (context, time_ms) = (context.clone(), now_ms());
    let time = context
        .zone
        .zoned_datetime(time_ms)
        .strftime("%-d %b %Y, %H:%M")
        .to_string();
    let offset = context.zone.internal_date(time_ms).offset_minutes;
    let sign = if offset < 0 { '-' } else { '+' };
    let time = format!("{time} (UTC{sign}{:02}:{:02})", offset.abs() / 60, offset.abs() % 60);
    let notice = change.notice(&by, &time, time_ms);
    let task = tokio::spawn(async move {
        for attempts_left in (0..SECURITY_NOTICE_ATTEMPTS_MAX).rev() {
            match Box::pin(store(&context, account, &by, notice.clone())).await {
                Ok(()) => return,
                Err(error) if attempts_left == 0 => {
                    tracing::warn!(%account, %error, "failed to tell the owner of an account about a change");
                }
                Err(_) => sleep(SECURITY_NOTICE_RETRY_DELAY).await,
            }
        }
    });
    drop(timeout(SECURITY_NOTICE_WAIT, task).await);
}

async fn store(
    context: &DeliveryContext,
    account: AccountId,
    by: &ChangedBy,
    notice: OwnerNotice,
) -> Result<(), NotifyError> {
    if matches!(by, ChangedBy::Administrator(_)) && is_unused(context, account).await? {
        return Ok(());
    }
    notify_owner(context, account, notice).await
}

/// Whether the account has had neither a login nor a message. An administrator may be preparing it for an import, which keeps
/// the UIDs of its source only in such an INBOX (DESIGN D32).
async fn is_unused(context: &DeliveryContext, account: AccountId) -> Result<bool, NotifyError> {
    let record = context.directory.account(account, Read::Fresh).await?;
    let Some(record) = record.filter(|record| record.last_login_ms.is_none()) else {
        return Ok(false);
    };
    let mailboxes = context
        .store
        .account(account, record.group)
        .list(Freshness::Latest)
        .await?;
    Ok(mailboxes.mailboxes.iter().all(|mailbox| mailbox.uid_next <= 1))
}

impl SecurityChange {
    fn notice(&self, by: &ChangedBy, time: &str, time_ms: u64) -> OwnerNotice {
        let (subject, what, remedy) = match self {
            Self::SecondFactor => (
                "A second factor was set up for your account",
                "A second factor was set up for your account. The web sign-in now asks for its codes.".to_owned(),
                "have the second factor removed",
            ),
            Self::RecoveryCodes => (
                "Your recovery codes were replaced",
                "New recovery codes were made for your second factor. The old ones no longer work.".to_owned(),
                "make new recovery codes there",
            ),
            Self::RecoveryAddress(address) => (
                "Your account has a new recovery address",
                format!("Whoever reads the mail of {address:?} can now reset your password."),
                "remove the recovery address there",
            ),
            Self::PasswordReset => (
                "Your password was reset",
                "A new password was set by a link to your recovery address.".to_owned(),
                "remove the recovery address there",
            ),
            Self::Password => (
                "Your password was changed",
                "A new password was set for your account. Whoever knows it can read your mail.".to_owned(),
                "sign out all other sessions there",
            ),
            Self::SecondFactorRemoved => (
                "Your second factor was removed",
                "The second factor of your account was removed. Your password alone now opens it.".to_owned(),
                "set up a second factor there",
            ),
            Self::OpenidReset => (
                "The link to your organisation's sign-in was reset",
                "The next identity that signs in under your name becomes that of your account.".to_owned(),
                "sign out all other sessions there",
            ),
            Self::SendAs(sender) => (
                "Somebody may send in your name",
                format!("{sender:?} may now send mail from one of your addresses."),
                "have that right revoked",
            ),
            Self::RestoredInto(address) => (
                "Your mail is being copied to another account",
                format!("Your mail or contacts are being restored from the backup into the account {address:?}."),
                "have that copy removed",
            ),
            Self::AppPassword(name) => (
                "An app password was made for your account",
                format!("An app password with the name {name:?} was made for your account."),
                "revoke the app password there",
            ),
            Self::Delegation(grantee) => (
                "Somebody was given access to your account",
                format!("{grantee:?} was given access to your mail and contacts, or the right to send in your name."),
                "revoke that access there",
            ),
            Self::Grants(grantees) => (
                "Somebody was given access to your account",
                format!(
                    "One or more of your folders or address books are now shared with:\n\n{}",
                    list(grantees)
                ),
                "revoke that access there",
            ),
            Self::Forwarding(targets) => (
                "Your mail is forwarded to a new address",
                format!(
                    "Your mail, or some of it, is now forwarded, or reported in notifications, to:\n\n{}",
                    list(targets)
                ),
                "remove the forwarding or the filter rule",
            ),
        };
        let (who, advice) = match by {
            ChangedBy::User { through, client } => (
                format!("From: {client}, through {through}"),
                format!(
                    "If this was you, you need to do nothing.\n\nIf it was not you, somebody else can use your account. Tell your \
                     administrator at once, change your password on the account page, and {remedy}."
                ),
            ),
            ChangedBy::Delegate(address) => (
                format!("By: {address:?}, who has the right to share them"),
                "The account page shows who has access to what, and you can revoke it there.".to_owned(),
            ),
            ChangedBy::Administrator(name) => (
                format!("By: the administrator {name:?}"),
                "If you have not asked for this and do not expect it, contact your administrator.".to_owned(),
            ),
        };
        let key = match self {
            // Some filter editors switch their script off and on again to save it.
            Self::Forwarding(targets) => {
                format!("forwarding {targets:?} {who} {}", time_ms / FORWARDING_NOTICE_PERIOD_MS)
            }
            // A client shares a tree of folders one by one.
            Self::Grants(grantees) => format!("grants {grantees:?} {who} {}", time_ms / FORWARDING_NOTICE_PERIOD_MS),
            Self::SecondFactor
            | Self::RecoveryCodes
            | Self::Delegation(_)
            | Self::RecoveryAddress(_)
            | Self::PasswordReset
            | Self::Password
            | Self::SecondFactorRemoved
            | Self::OpenidReset
            | Self::SendAs(_)
            | Self::RestoredInto(_)
            | Self::AppPassword(_) => DeliveryId::random().to_string(),
        };
        OwnerNotice {
            key,
            subject: subject.to_owned(),
            text: format!("{what}\n\nWhen: {time}\n{who}\n\n{advice}\n"),
        }
    }
}

/// One indented line for each target, so that none can pass for our own text.
fn list(targets: &[String]) -> String {
    let shown = targets.iter().take(SECURITY_NOTICE_TARGETS_MAX);
    let mut lines = Vec::from_iter(shown.map(|target| format!("    {:.320}", target.replace(char::is_control, " "))));
    let more = targets.len() - lines.len();
    lines.extend((more > 0).then(|| format!("    and {more} more")));
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notice_says_when_and_from_where_and_keeps_the_users_text_in_its_line() {
        let by = ChangedBy::User {
            through: "the account page",
            client: [192, 0, 2, 1].into(),
        };
        let forged = "a\nFrom: your office".to_owned();
        let many = vec![forged.clone(); SECURITY_NOTICE_TARGETS_MAX + 2];
        for (change, expected) in [
            (SecurityChange::AppPassword(forged), "revoke the app password"),
            (SecurityChange::Forwarding(many), "and 2 more"),
        ] {
            let text = change.notice(&by, "noon", 0).text;
            assert!(
                text.contains("\nWhen: noon\nFrom: 192.0.2.1, through the account page\n"),
                "{text}"
            );
            assert!(
                text.contains(expected) && text.matches("\nFrom:").count() == 1,
                "{text}"
            );
        }
    }
}
