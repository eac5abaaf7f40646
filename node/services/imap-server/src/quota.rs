//! GETQUOTA, GETQUOTAROOT and SETQUOTA (RFC 9208, section 4.1). The quota is that of the account, and an administrator sets it.
//!
//! The root of the personal namespace is the empty string. The root of another account is its level in the shared namespace.

use imap_wire::MailboxPath;
use imap_wire::command::QuotaCommand;
use imap_wire::response::{Code, Storage, write_quota, write_quota_root};
use mailstore::Account;
use mailstore::front::Freshness;

use super::error::Failure;
use super::outcome::{CommandResult, Done};
use super::prefix::Prefix;
use super::session::Session;

impl Session {
    pub(super) async fn quota(&mut self, command: QuotaCommand) -> CommandResult {
        match command {
            QuotaCommand::Get(root) => {
                let account = self.account_of_root(&root).await?;
                let account = account.ok_or_else(|| Failure::no(Code::NonExistent, "there is no such quota root"))?;
                let storage = storage_of(&account).await?;
                write_quota(&mut self.channel.out, &root, storage);
            }
            // The mailbox need not exist (section 4.1.2).
            QuotaCommand::GetRoot(path) => {
                let storage = match self.resolve_account(&path).await? {
                    Some(account) => storage_of(&account).await?,
                    None => None,
                };
                let prefix = Prefix::of_path(self.machine.shared_root(), &path);
                let root = prefix.level().map_or("", MailboxPath::as_str);
                write_quota_root(&mut self.channel.out, &path, root, storage, self.machine.encoding());
            }
            QuotaCommand::Set => return Err(Failure::no(Code::NoPerm, "only an administrator sets the quota")),
        }
        Ok(Done::new("that is all"))
    }

    async fn account_of_root(&self, root: &str) -> Result<Option<Account>, Failure> {
        match self.machine.shared_root().parse(root) {
            _ if root.is_empty() => Ok(Some(self.account()?.clone())),
            Ok(level) if level.name().is_none() => self.resolve_account(&level).await,
            _ => Ok(None),
        }
    }
}

async fn storage_of(account: &Account) -> Result<Option<Storage>, Failure> {
    let quota = account.quota(Freshness::Latest).await?;
    let used_bytes = quota.used_bytes;
    Ok(quota.quota_bytes.map(|limit_bytes| Storage {
        used_bytes,
        limit_bytes,
    }))
}
