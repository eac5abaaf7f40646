//! Sets the mailbox for a special use of an account, at an administrator's request.

use admin_api::{Done, SetSpecialUse};
use mail_model::{Level, MailboxName, SpecialUse};

use super::failure::ApiError;
use super::{CallContext, accounts};

pub(super) async fn choose(node: CallContext, call: SetSpecialUse) -> Result<Done, ApiError> {
    let special_use = SpecialUse::by_attribute(&call.special_use);
    let special_use =
        special_use.ok_or_else(|| ApiError::refused(format_args!("{:?} is not a special use", call.special_use)))?;
    let mailbox = call.mailbox.as_deref().map(MailboxName::new);
    let mailbox = mailbox.transpose().map_err(ApiError::refused)?;
    let (id, account) = accounts::find(&node, &call.address).await?;
    let account = node.store.account(id, account.group);
    if !account.supports_account_rules() {
        return Err(ApiError::refused(format_args!(
            "choosing a special use needs level {}: holdfast upgrade status says how to get there",
            Level::ACCOUNT_RULES
        )));
    }
    account.assign_special_use(special_use, mailbox).await?;
    Ok(Done {})
}
