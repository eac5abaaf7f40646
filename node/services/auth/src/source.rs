//! Checks the passwords of accounts that are copied from another directory server, the *source*.
//!
//! | the source | the stored hash matches | it does not |
//! |---|---|---|
//! | accepts | accepted | it is a new password, and all sessions end; denied if it is the previous one |
//! | refuses | denied, and the hash no longer counts | denied |
//! | shows a lockout | denied, and nothing is recorded | denied |
//! | is down | accepted for the offline period | denied; a temporary failure if no hash counts |
//!
//! A refusal of the stored password also ends the sessions and suspends the app passwords, if no copy can notice a reset.
//!
//! Invariant: an empty password never reaches the source, where it would be an anonymous bind that succeeds.

use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use cluster_config::is_generated_password;
use cluster_directory::limits::PREVIOUS_PASSWORD_GRACE_MS;
use cluster_directory::{
    ChangeError, Credential, LoginRecord, Read, RecordSourcePassword, SourceLink, SourcePassword, SourceStatus,
    Unavailable,
};
use mail_model::Level;
use node_base::clock::now_ms;
use tokio::time::timeout;

use crate::limits::{APP_PASSWORD_GROUPS, SOURCE_CONFIRMATION_INTERVAL, SOURCE_RECORD_TIMEOUT};
use crate::pool::HashPool;
use crate::proof::SentPassword;
use crate::throttle::TrustLevel;
use crate::{Authenticator, LoginError, PasswordSource, SourceAnswer, credential};

impl Authenticator {
    /// Sets the source that checks the passwords of linked accounts. Only the first call has an effect.
    pub fn set_source(&self, source: Arc<dyn PasswordSource>) {
        self.source.get_or_init(|| source);
    }

    /// Whether `password` is the one of a linked account. `is_stored` says whether it matches the stored hash.
    ///
    /// Also returns `false` after it has raised the credential version. The caller then repeats the check with a fresh record.
    pub(super) async fn ask_source(
        &self,
        record: &LoginRecord,
        link: &SourceLink,
        password: &Arc<SentPassword>,
        is_stored: bool,
    ) -> Result<bool, LoginError> {
        // The DN of a removed person may belong to somebody else by now.
        if password.sent.expose().is_empty() || link.entry.status == SourceStatus::Removed {
            return Ok(false);
        }
        // Devices keep sending revoked app passwords, which would lock the person out at the source.
        if !is_stored && is_generated_password(password.sent.expose(), APP_PASSWORD_GROUPS) {
            return Ok(false);
        }
        let reason = "the account is copied from another directory server, and the cluster file names none".to_owned();
        let source = self.source.get().ok_or(Unavailable { reason })?;
        let age = Duration::from_millis(now_ms().saturating_sub(link.verified_ms.unwrap_or(0)));
        // During a held removal, only an answer from after its start shows that the person exists.
        let is_confirmed = link.verified_ms > link.missing_ms;
        let stops_access = self.directory.level(Read::Local).await? >= Level::SOURCE_STOPS;
        let has_grace = stops_access && source.accepts_previous_password();
        let (error, may_use_hash) = match source.check_password(&link.entry, &password.sent).await {
            // No copy has seen the reset yet.
            Ok(SourceAnswer::Accepted { changed_ms }) if is_stored && has_grace && is_replaced(link, changed_ms) => {
                return Ok(false);
            }
            Ok(SourceAnswer::Accepted { .. }) if is_stored => {
                if !is_confirmed || age >= SOURCE_CONFIRMATION_INTERVAL.min(source.offline_period() / 4) {
                    self.record_later(record, None, None);
                }
                return Ok(true);
            }
            Ok(SourceAnswer::Accepted { changed_ms }) => {
                let changed_ms = changed_ms.filter(|_| stops_access);
                let previous = previous_password(record, link, changed_ms, has_grace);
                return if self.is_one_of(previous, password).await? {
                    Ok(false)
                } else {
                    self.store_new_password(record, link, password, changed_ms).await
                };
            }
            Ok(answer @ (SourceAnswer::Refused | SourceAnswer::RefusedWithoutTime | SourceAnswer::LockedOut)) => {
                if let Some(refusal) = refusal(link, answer, stops_access).filter(|_| is_stored) {
                    self.record_now(record, refusal, None).await;
                }
                return Ok(false);
            }
            Ok(SourceAnswer::Unidentified) => {
                let reason = format!("bind_dn does not find the account's entry at {}", link.entry.dn);
                (Unavailable { reason }, true)
            }
            Err(error) => (error, is_confirmed),
        };
        if is_stored && may_use_hash && age < source.offline_period() {
            return Ok(true);
        }
        // A wrong password must count as one, or it could be guessed without a limit while the source is down.
        if link.verified_ms.is_some() && !is_stored {
            Ok(false)
        } else {
            Err(error.into())
        }
    }

    async fn is_one_of(&self, hashes: &[Credential], password: &Arc<SentPassword>) -> Result<bool, LoginError> {
        if hashes.is_empty() {
            return Ok(false);
        }
        let (hashes, password) = (hashes.to_vec(), password.clone());
        let check = move || credential::check(&hashes, &password.prepared);
        Ok(self.pool.run(TrustLevel::Known, check).await?)
    }

    /// Stores an accepted password that is not the stored one. Returns as [`Self::ask_source`].
    async fn store_new_password(
        &self,
        record: &LoginRecord,
        link: &SourceLink,
        password: &Arc<SentPassword>,
        changed_ms: Option<u64>,
    ) -> Result<bool, LoginError> {
        // An account without a hash may have sessions from OpenID Connect, which a change ends, too.
        if record.credentials.is_empty() && changed_ms <= link.entry.password_changed_ms {
            self.record_later(record, Some(password.clone()), changed_ms);
            return Ok(true);
        }
        let hash = hash(&self.pool, password.clone()).await.map_err(|_| LoginError::Busy)?;
        let changed = SourcePassword::Changed(vec![hash]);
        Ok(!self.record_now(record, changed, changed_ms).await)
    }

    /// Records in the background that the source has accepted `password`, or else the stored one.
    fn record_later(&self, record: &LoginRecord, password: Option<Arc<SentPassword>>, changed_ms: Option<u64>) {
        let (directory, pool) = (self.directory.clone(), self.pool.clone());
        let (account, version) = (record.account, record.credential_version);
        self.post_login_writes.spawn(account, async move {
            let password = match password {
                Some(password) => SourcePassword::Accepted(vec![hash(&pool, password).await?]),
                None => SourcePassword::Confirmed,
            };
            let command = RecordSourcePassword {
                account,
                version,
                password,
                changed_ms,
            };
            directory.change(command).await?;
            Ok(())
        });
    }

    /// Records an answer that may end all sessions. Returns whether the directory has answered.
    async fn record_now(&self, record: &LoginRecord, password: SourcePassword, changed_ms: Option<u64>) -> bool {
        let command = RecordSourcePassword {
            account: record.account,
            version: record.credential_version,
            password,
            changed_ms,
        };
        let outcome = timeout(SOURCE_RECORD_TIMEOUT, self.directory.change(command)).await;
        matches!(outcome, Ok(Ok(_) | Err(ChangeError::Rejected(_))))
    }
}

/// Whether the password was changed at `changed_ms`, after the stored one was set.
fn is_replaced(link: &SourceLink, changed_ms: Option<u64>) -> bool {
    let known_ms = link.entry.password_changed_ms.max(link.stored_changed_ms);
    changed_ms > known_ms.max(link.stored_ms)
}

/// The hashes of the password that is denied although the source accepts it. `has_grace` says whether the source accepts the
/// previous password for a while after `changed_ms`.
fn previous_password<'a>(
    record: &LoginRecord,
    link: &'a SourceLink,
    changed_ms: Option<u64>,
    has_grace: bool,
) -> &'a [Credential] {
    // An owner who has to choose a password may do so long after the reset that has dropped the hash.
    let is_in_grace = has_grace && changed_ms > now_ms().checked_sub(PREVIOUS_PASSWORD_GRACE_MS);
    match &link.previous {
        Some(previous) if is_in_grace => &previous.credentials,
        // Without a grace period, the same password has been set again.
        _ if record.credentials.is_empty() && !has_grace => &[],
        _ => link.recent_previous(now_ms()).unwrap_or_default(),
    }
}

/// What to record when the source refuses the stored password. `stops_access` says whether [`Level::SOURCE_STOPS`] is in force.
fn refusal(link: &SourceLink, answer: SourceAnswer, stops_access: bool) -> Option<SourcePassword> {
    match answer {
        // A stranger can cause the one, and a mistake at the source the other.
        _ if stops_access && (answer == SourceAnswer::LockedOut || link.missing_ms.is_some()) => None,
        SourceAnswer::RefusedWithoutTime if stops_access => {
            link.withdrawn_ms.is_none().then_some(SourcePassword::Withdrawn)
        }
        _ => link.verified_ms.map(|_| SourcePassword::Refused),
    }
}

async fn hash(pool: &HashPool, password: Arc<SentPassword>) -> anyhow::Result<Credential> {
    let hashing = pool.run(TrustLevel::Known, move || credential::slow_hash(&password.prepared));
    hashing.await?.context("the random source has failed")
}

#[cfg(test)]
mod tests;
