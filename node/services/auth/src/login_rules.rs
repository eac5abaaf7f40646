//! Decides whether an account may log in, once the client has proved who it is.

use cluster_directory::{AccountState, LoginRecord, LoginRules};
use node_base::clock::now_ms;

use super::error::LoginError;
use super::proof::{Proof, VerifiedProof};

/// Rejects an account that is not active, is locked, or has expired.
pub(super) fn ensure_may_log_in(state: AccountState, rules: &LoginRules) -> Result<(), LoginError> {
    match state {
        AccountState::Active if !rules.blocks_login(now_ms()) => Ok(()),
        AccountState::Active | AccountState::Disabled => Err(LoginError::Disabled),
        AccountState::Creating => Err(LoginError::NotReady),
    }
}

/// Like [`ensure_may_log_in`]. Also rejects a password that must be changed, except on the page that changes it.
pub(super) fn ensure_may_use_proof(
    record: &LoginRecord,
    proof: &Proof,
    verified: VerifiedProof,
) -> Result<(), LoginError> {
    ensure_may_log_in(record.state, &record.login_rules)?;
    let is_exempt = verified.app_password.is_some() || matches!(proof, Proof::OwnPassword(_));
    match record.login_rules.must_change_password && !is_exempt {
        true => Err(LoginError::MustChangePassword),
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use cluster_directory::LoginChange;
    use mail_model::Level;

    use super::super::testing::{Cluster, HOME_IP, secret};
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn locked_or_expired_account_is_refused_only_after_the_right_password() {
        let cluster = Cluster::with_ann_at(Level::PERSONS, "pencil").await;
        let tomorrow = LoginChange::Expires(Some(now_ms() + 86_400_000));
        let cases = [
            (LoginChange::Locked(true), LoginChange::Locked(false)),
            (LoginChange::Expires(Some(now_ms())), tomorrow),
        ];
        for (block, allow) in cases {
            cluster.change_login_rules(block).await;
            assert_eq!(cluster.log_in("ann", "pencil").await, Err(LoginError::Disabled));
            assert_eq!(cluster.log_in("ann", "pen").await, Err(LoginError::Denied));
            cluster.change_login_rules(allow).await;
            assert!(cluster.log_in("ann", "pencil").await.is_ok());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn password_that_must_be_changed_opens_only_the_account_page() {
        let cluster = Cluster::with_ann_at(Level::PERSONS, "first").await;
        cluster.change_login_rules(LoginChange::MustChangePassword(true)).await;
        assert_eq!(
            cluster.log_in("ann", "first").await,
            Err(LoginError::MustChangePassword)
        );
        let on_page = cluster
            .authenticator
            .log_in_owner("ann", &secret("first"), HOME_IP)
            .await;
        assert!(on_page.is_ok());
        cluster.set_password("own").await;
        assert!(cluster.log_in("ann", "own").await.is_ok());
    }
}
