//! What the account page shows of an account besides its passwords: usage and forwarding.

use cluster_directory::{Account, Read, Target};
use localization::Language;
use mail_model::{AccountId, Level};

use crate::WebContext;

pub(super) struct Overview {
    pub(super) used: String,
    /// The quota, and the percentage of it that is used.
    pub(super) quota: Option<(String, u64)>,
    /// The addresses to which an administrator forwards the mail, as a list in one line.
    pub(super) forwarded_to: String,
    pub(super) keeps_copy: bool,
}

impl Overview {
    /// Returns `None` if the directory or the account's group does not answer.
    pub(super) async fn read(
        context: &WebContext,
        id: AccountId,
        account: &Account,
        language: Language,
    ) -> Option<Self> {
        let directory = &context.directory;
        let (_, usage) = context.store.usage(account.group, vec![id]).await.ok()?.pop()?;
        let outbound = if directory.level(Read::Local).await.ok()? >= Level::OUTBOUND_MAIL {
            directory.outbound_settings(id, Read::Local).await.ok()?
        } else {
            Default::default()
        };
        let mut forwarded_to = Vec::<String>::new();
        for target in &outbound.forwarded_to {
            forwarded_to.extend(match target {
                Target::Account(other) => {
                    let other = directory.account(*other, Read::Local).await.ok()?;
                    other.and_then(|other| Some(other.primary()?.to_string()))
                }
                _ => Some(target.to_string()),
            });
        }
        let used_bytes = usage.quota.used_bytes;
        let with_percent = |quota: u64| (language.size(quota), used_bytes.saturating_mul(100) / quota.max(1));
        Some(Self {
            used: language.size(used_bytes),
            quota: usage.quota.quota_bytes.map(with_percent),
            forwarded_to: forwarded_to.join(language.list_separator()),
            keeps_copy: outbound.keeps_copy,
        })
    }
}
