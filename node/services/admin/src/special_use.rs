//! Sets the mailbox for a special use of an account, at an administrator's request.

use cluster_config::admin::{ChooseUse, Done};
use mail_model::{Level, MailboxName, SpecialUse};

use super::failure::Fail;
use super::{Node, accounts};

pub(super) async fn choose(node: Node, call: ChooseUse) -> Result<Done, Fail> {
    let special = SpecialUse::by_attribute(&call.special_use);
    let special = special.ok_or_else(|| Fail::refused(format_args!("{:?} is not a special use", call.special_use)))?;
    let mailbox = call.mailbox.as_deref().map(MailboxName::new);
    let mailbox = mailbox.transpose().map_err(Fail::refused)?;
    let (id, account) = accounts::find(&node, &call.address).await?;
    let account = node.store.account(id, account.group);
    if !account.has_account_rules() {
        return Err(Fail::refused(format_args!(
            "choosing a special use needs level {}: holdfast upgrade status says how to get there",
            Level::ACCOUNT_RULES
        )));
    }
    account.choose_use(special, mailbox).await?;
    Ok(Done {})
}
