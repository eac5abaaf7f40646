//! GETQUOTA, GETQUOTAROOT and SETQUOTA (RFC 9208, section 4.1). The quota is that of the account, and an administrator sets it.

use imap_wire::command::QuotaCommand;
use imap_wire::response::{Code, QUOTA_ROOT, Storage, write_quota, write_quota_root};
use mailstore::front::Freshness;

use super::error::Failure;
use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) async fn quota(&mut self, command: QuotaCommand) -> CommandResult {
        match command {
            QuotaCommand::Get(root) if root == QUOTA_ROOT => {
                let storage = self.storage().await?;
                write_quota(&mut self.channel.out, storage);
            }
            // The mailbox need not exist (section 4.1.2).
            QuotaCommand::GetRoot(name) => {
                let storage = self.storage().await?;
                write_quota_root(&mut self.channel.out, &name, storage, self.machine.encoding());
            }
            QuotaCommand::Get(_) => return Err(Failure::no(Code::NonExistent, "there is no such quota root")),
            QuotaCommand::Set => return Err(Failure::no(Code::NoPerm, "only an administrator sets the quota")),
        }
        Ok(Done::new("that is all"))
    }

    async fn storage(&self) -> Result<Option<Storage>, Failure> {
        let quota = self.account()?.quota(Freshness::Latest).await?;
        let used_bytes = quota.used_bytes;
        Ok(quota.quota_bytes.map(|limit_bytes| Storage {
            used_bytes,
            limit_bytes,
        }))
    }
}
