//! Names the folders, address books and calendars that were shared with somebody, and are not after a restore in place. A restore
//! gives no grant, because the owner may have revoked it since.

use cluster_config::admin::RestoredFolder;
use mail_model::CollectionKind;
use mailstore::StoreError;
use mailstore::front::Freshness;
use mailstore::query::MailboxList;
use mailstore::record::Collection;

use super::mail::targets;
use super::{Comparison, Findings, Place, Reason};

const NOT_SHARED: Reason =
    Reason::Note("a restore gives nobody access; to share these again, use holdfast shared grant");

impl Comparison<'_> {
    pub(super) async fn compare_grants(
        &self,
        live: &MailboxList,
        folders: &[RestoredFolder],
        findings: &mut Findings,
    ) -> Result<(), StoreError> {
        if self.place == Place::Beside || self.filter.is_for_other_account {
            return Ok(());
        }
        let then = self.past.account.all_stored_grants(Freshness::Seen).await?;
        if then.is_empty() {
            return Ok(());
        }
        let now = self.live.account.all_stored_grants(Freshness::Latest).await?;
        let mut compare = |name: &str, source: Collection, target: Collection| {
            let grantees = then.get(&source).into_iter().flat_map(|grants| grants.keys());
            let lost = grantees.filter(|grantee| now.get(&target).is_none_or(|grants| !grants.contains_key(*grantee)));
            let count = lost.count() as u64;
            if count > 0
                && let Some(names) = findings.count("grant", NOT_SHARED, count)
            {
                names.push(crate::one_line(name));
            }
        };
        let past = self.past.account.list(Freshness::Seen).await?;
        for (name, target) in targets(folders, live) {
            if let Some(source) = past.by_name(name) {
                compare(name, source.id.into(), target.into());
            }
        }
        for kind in CollectionKind::ALL {
            let (past, live) = (self.past.account.collections(kind), self.live.account.collections(kind));
            if !(self.is_whole_account() && past.is_supported() && live.is_supported()) {
                continue;
            }
            let past = past.list(Freshness::Seen).await?;
            for target in live.list(Freshness::Latest).await?.collections {
                if let Some(source) = past.named(&target.settings.name) {
                    compare(
                        &source.settings.title,
                        Collection::of(kind, source.id),
                        Collection::of(kind, target.id),
                    );
                }
            }
        }
        Ok(())
    }
}
