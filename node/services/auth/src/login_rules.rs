//! Decides whether an account may log in, once the client has proved who it is.

use cluster_directory::{AccountState, LoginRecord, LoginRules};
use node_base::clock::now_ms;

use super::error::LoginError;
use super::proof::{Proof, Purpose, VerifiedProof};

/// Rejects an account that is not active, is locked, or has expired.
pub(super) fn ensure_may_log_in(state: AccountState, rules: &LoginRules) -> Result<(), LoginError> {
    match state {
        AccountState::Active if !rules.blocks_login(now_ms()) => Ok(()),
        AccountState::Active | AccountState::Disabled => Err(LoginError::Disabled),
        AccountState::Creating => Err(LoginError::NotReady),
    }
}

/// Like [`ensure_may_log_in`]. Also rejects a suspended app password. Rejects the account's own password if it must be changed,
/// except where it can be changed, and if it needs a second factor, except at the web sign-in.
pub(super) fn ensure_may_use_proof(
    record: &LoginRecord,
    proof: &Proof,
    verified: VerifiedProof,
) -> Result<(), LoginError> {
    ensure_may_log_in(record.state, &record.login_rules)?;
    if let Some(id) = verified.app_password {
        let app = record.app_passwords.iter().find(|app| app.id == id);
        return match record.source.as_ref().zip(app) {
            Some((link, app)) if link.suspends_app_password(app) => Err(LoginError::Disabled),
            _ => Ok(()),
        };
    }
    match proof.purpose() {
        Purpose::WebSignIn => Ok(()),
        _ if record.is_password_web_only => Err(LoginError::NeedsAppPassword),
        Purpose::Owner => Ok(()),
        _ if record.login_rules.must_change_password => Err(LoginError::MustChangePassword),
        Purpose::Mail | Purpose::Dav | Purpose::Ldap => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use cluster_directory::{
        AddAppPassword, LoginChange, PolicyChange, Read, Scope, SecondFactorRule, SetPolicy, SetSecondFactor, TotpKey,
    };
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
            .log_in_for(Purpose::Owner, "ann", &secret("first"), HOME_IP)
            .await;
        assert!(on_page.is_ok());
        cluster.set_password("own").await;
        assert!(cluster.log_in("ann", "own").await.is_ok());
    }

    /// The outcomes of a login for mail, for LDAP, as the owner, and at the web sign-in.
    async fn outcomes(cluster: &Cluster, password: &str) -> Vec<Result<(), LoginError>> {
        let (mut outcomes, password) = (Vec::new(), secret(password));
        for purpose in [Purpose::Mail, Purpose::Ldap, Purpose::Owner, Purpose::WebSignIn] {
            let login = cluster.authenticator.log_in_for(purpose, "ann", &password, HOME_IP);
            outcomes.push(login.await.map(drop));
        }
        outcomes
    }

    async fn ann(cluster: &Cluster) -> cluster_directory::Account {
        let account = cluster.directory.account(cluster.ann, Read::Fresh).await;
        account.unwrap().unwrap()
    }

    #[tokio::test(start_paused = true)]
    async fn app_password_opens_only_its_scopes_until_its_end() {
        let cluster = Cluster::with_ann_at(Level::SIGN_IN, "pencil").await;
        let account = ann(&cluster).await;
        let cases = [
            (None, None, [true, false]),
            (Some(vec![Scope::Ldap]), Some(u64::MAX), [false, true]),
            (Some(vec![Scope::Contacts]), None, [false, false]),
            (Some(vec![Scope::Mail, Scope::Ldap]), Some(now_ms()), [false, false]),
        ];
        for (number, (scopes, expires_ms, [opens_mail, opens_ldap])) in cases.into_iter().enumerate() {
            let (password, credentials) = cluster.authenticator.make_app_password(&account).await.unwrap();
            let command = AddAppPassword {
                account: cluster.ann,
                version: account.credential_version,
                name: number.to_string(),
                credentials,
                scopes,
                expires_ms,
            };
            cluster.change(command).await;
            let expected =
                [opens_mail, opens_ldap, false, false].map(|opens| opens.then_some(()).ok_or(LoginError::Denied));
            assert_eq!(outcomes(&cluster, password.expose()).await, expected, "{number}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn own_password_opens_only_the_web_sign_in_with_a_second_factor() {
        let cluster = Cluster::with_ann_at(Level::SIGN_IN, "pencil").await;
        let refused = || Err(LoginError::NeedsAppPassword);
        let (everywhere, web_only) = (vec![Ok(()); 4], vec![refused(), refused(), refused(), Ok(())]);
        for (rule, expected) in [
            (Some(SecondFactorRule::Required), &web_only),
            (Some(SecondFactorRule::Web), &everywhere),
            (None, &everywhere),
        ] {
            let changes = vec![PolicyChange::SecondFactor(rule)];
            cluster.change(SetPolicy { changes }).await;
            assert_eq!(&outcomes(&cluster, "pencil").await, expected, "{rule:?}");
        }
        let command = SetSecondFactor {
            account: cluster.ann,
            version: ann(&cluster).await.credential_version,
            key: TotpKey([1; 20]),
            step: 0,
            recovery_hashes: Vec::new(),
        };
        cluster.change(command).await;
        assert_eq!(outcomes(&cluster, "pencil").await, web_only);
        assert_eq!(cluster.log_in("ann", "pen").await, Err(LoginError::Denied));
    }
}
