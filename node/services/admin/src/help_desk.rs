//! Unlocks an account, resets its password, and signs it out.

use admin_api::{
    Done, EndSessions, EndWebSessions, Password, ResetPassword, SetPassword, SignOut, SignedOut, TemporaryPassword,
    UnlockAccount,
};
use cluster_config::generate_password;
use cluster_directory::{LoginChange, UpdateAccount};
use mail_model::AccountId;

use crate::accounts::{find, find_person, replace_password};
use crate::failure::ApiError;
use crate::limits::TEMPORARY_PASSWORD_GROUPS;
use crate::{CallContext, forward, sessions};

pub(super) async fn unlock(node: CallContext, call: UnlockAccount) -> Result<Done, ApiError> {
    let (account, record) = find_person(&node, &call.address).await?;
    if record.login_rules.is_locked {
        change_login(&node, account, LoginChange::Locked(false)).await?;
        tracing::info!(%account, "account unlocked");
    }
    Ok(Done {})
}

/// Nobody learns the password before it is marked as one that must be changed.
pub(super) async fn reset_password(node: CallContext, call: ResetPassword) -> Result<TemporaryPassword, ApiError> {
    let password = Password(generate_password(TEMPORARY_PASSWORD_GROUPS, |end| {
        rand::random_range(..end)
    }));
    let change = SetPassword {
        address: call.address,
        password: password.clone(),
    };
    let account = Box::pin(replace_password(&node, &change)).await?;
    let marked = change_login(&node, account, LoginChange::MustChangePassword(true)).await;
    marked.map_err(|error| {
        ApiError::uncertain(format_args!(
            "the old password no longer works; reset it again: {error}"
        ))
    })?;
    Ok(TemporaryPassword { password })
}

pub(super) async fn sign_out(node: CallContext, call: SignOut) -> Result<SignedOut, ApiError> {
    let (account, _) = find(&node, &call.address).await?;
    let in_browsers = Box::pin(sessions::end_web(
        node.clone(),
        EndWebSessions { address: call.address },
    ))
    .await?;
    let connections = EndSessions {
        account: account.0,
        number: None,
    };
    let at_nodes = forward::call_each(&node, &connections).await?;
    Ok(SignedOut {
        ended: in_browsers.ended + at_nodes.replies.iter().map(|one| one.reply.ended).sum::<usize>(),
        unanswered: at_nodes.unanswered,
    })
}

async fn change_login(node: &CallContext, account: AccountId, change: LoginChange) -> Result<(), ApiError> {
    let command = UpdateAccount {
        account,
        login_changes: vec![change],
        person: None,
        first_password: None,
    };
    node.directory.change(command).await?;
    Ok(())
}
