//! Password Modify (RFC 3062): a person who has bound changes their own password.

use std::net::IpAddr;

use auth::{CredentialError, LoggedIn, PasswordRefusal, Purpose};
use cluster_directory::{ChangeError, ChangePassword, Credential, Read};
use ldap_wire::{Code, Outcome, PasswordModify};
use replication::ProposeError;
use tokio::time::timeout;

use crate::LdapContext;
use crate::bind::{LoginName, try_later};
use crate::identity::Identity;
use crate::limits::PASSWORD_CHANGE_TIMEOUT;
use crate::session::Session;

impl Session {
    /// Changes the password. That ends all logins with the old one, so the connection becomes anonymous.
    pub(crate) async fn modify_password(&mut self, request: PasswordModify) -> Result<Outcome, Outcome> {
        self.require_confidentiality()?;
        self.check_identity().await?;
        let (context, peer) = (self.context.clone(), self.peer());
        let Identity::Person { user, .. } = &self.identity else {
            return Err(Code::InsufficientAccessRights.because("bind as the person whose password you change"));
        };
        let name = LoginName {
            text: user.address.to_string(),
            account: Some(user.account),
        };
        if let Some(target) = request.user.as_ref().filter(|target| !target.is_empty()) {
            context.require_same_account(target, &name).await?;
        }
        let (Some(old), Some(new)) = (request.old, request.new) else {
            return Err(Code::UnwillingToPerform.because("give both the old and the new password"));
        };
        let auth = &context.session.auth;
        let login = async {
            let user = context.log_in(Purpose::Owner, &name, &old, peer).await?;
            auth.confirm(&user, Read::Fresh).await.map(|account| (user, account))
        };
        let (user, account) = login.await.map_err(|error| self.refuse_login(&name.text, &error))?;
        let refuses_weak = context.session.settings.refuses_weak_passwords;
        let accepted = auth
            .accept_new_password(&user, &account, &old, &new, refuses_weak)
            .await
            .map_err(refusal)?;
        context.commit_password(&user, accepted.credentials, peer).await?;
        self.identity = Identity::Anonymous;
        let advice = accepted
            .weakness
            .map(|reason| format!("the new password {reason}: some unrelated words would be safer"));
        Ok(Code::Success.because(advice.unwrap_or_default()))
    }
}

impl LdapContext {
    /// Fails unless `target`, which is a bind name or an authorization identity, names the account of `own`.
    async fn require_same_account(&self, target: &str, own: &LoginName) -> Result<(), Outcome> {
        let target = target
            .strip_prefix("dn:")
            .or_else(|| target.strip_prefix("u:"))
            .unwrap_or(target);
        let tree = self.loaded_tree()?;
        let name = self
            .login_name(&tree, target, Read::Fresh)
            .await
            .map_err(|_| try_later())?;
        let record = self
            .directory
            .login_record(&name.text, Read::Fresh)
            .await
            .map_err(|_| try_later())?;
        if record.map(|record| record.account) == own.account {
            Ok(())
        } else {
            Err(Code::InsufficientAccessRights.because("you can change only your own password"))
        }
    }

    async fn commit_password(
        &self,
        user: &LoggedIn,
        credentials: Vec<Credential>,
        client: IpAddr,
    ) -> Result<(), Outcome> {
        let command = ChangePassword {
            account: user.account,
            version: user.credential_version,
            credentials,
        };
        let account = &user.address;
        match timeout(PASSWORD_CHANGE_TIMEOUT, self.directory.change(command)).await {
            Ok(Ok(_) | Err(ChangeError::Unreadable(_))) => {
                tracing::info!(%account, %client, "password set by its owner");
                Ok(())
            }
            Ok(Err(ChangeError::Rejected(_))) => {
                Err(Code::UnwillingToPerform.because("somebody has changed your account just now"))
            }
            Ok(Err(ChangeError::Proposal(ProposeError::Uncertain { .. }))) | Err(_) => {
                tracing::info!(%account, %client, "outcome unknown: password set by its owner");
                Err(Code::Other
                    .because("it is not known yet whether the password was changed, try both in a few minutes"))
            }
            Ok(Err(ChangeError::Proposal(_))) => Err(try_later()),
        }
    }
}

fn refusal(refusal: PasswordRefusal) -> Outcome {
    match refusal {
        PasswordRefusal::OnOldServer => {
            Code::UnwillingToPerform.because("your mail is still on the old server, change your password there")
        }
        PasswordRefusal::AtSource => Code::UnwillingToPerform
            .because("your account is copied from another directory, change your password there"),
        PasswordRefusal::Unchanged => {
            Code::ConstraintViolation.because("the new password must differ from the one that you were given")
        }
        PasswordRefusal::Weak(reason) => Code::ConstraintViolation.because(format!("the new password {reason}")),
        PasswordRefusal::Credential(CredentialError::Invalid(reason)) => {
            Code::ConstraintViolation.because(reason.to_string())
        }
        PasswordRefusal::Credential(CredentialError::Busy | CredentialError::NoRandomness) => try_later(),
    }
}
