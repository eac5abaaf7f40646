//! Brings an account's Sieve scripts over from the old server.

use cluster_directory::{CopyResult, Read};
use mail_model::InternalDate;
use mail_transfer::source::Problem;
use mail_transfer::{Error, FetchedScripts, InactiveScript, Report, import_scripts};
use mailstore::front::Freshness;
use node_base::clock::now_ms;

use super::Job;
use crate::old_server::temporary;

impl Job<'_> {
    /// Records the result in `report`. Returns the script that was active there, if it is not active here.
    pub(super) async fn store_scripts(
        &self,
        fetched: Result<FetchedScripts, Error>,
        report: &mut Report,
    ) -> Result<Option<InactiveScript>, Error> {
        match fetched {
            Ok(FetchedScripts::Found(scripts)) => {
                return Ok(import_scripts(&scripts, self.endpoint, false).await?.add_to(report));
            }
            Ok(FetchedScripts::Skipped(note)) => report.record(Problem::Note(note)),
            Err(error) => report.record(Problem::Missing(error.to_string())),
        }
        Ok(None)
    }

    /// ManageSieve may have been down at the switch. If it was not, the owner may have deleted the scripts on purpose.
    pub(super) async fn fetch_scripts_again(&mut self, copy: &CopyResult) -> Result<(), Error> {
        let here = self
            .endpoint
            .account
            .scripts(Freshness::Latest)
            .await
            .map_err(temporary)?;
        let was_down = copy
            .notes
            .iter()
            .any(|note| note.starts_with(FetchedScripts::NOT_COPIED));
        if here.version > 0 && !was_down {
            return Ok(());
        }
        let (fetched, mut report) = (self.source.scripts().await, Report::default());
        let inactive = self.store_scripts(fetched, &mut report).await?;
        self.tell_owner(inactive).await;
        match report.missing.first() {
            // Otherwise the switch has said it, or the owner has new filters.
            Some(first) if copy.missing == 0 && here.active.is_none() => {
                Err(Error::Permanent(format!("filters may be missing ({first})")))
            }
            _ => Ok(()),
        }
    }

    /// The administrator is told in any case, so a failure is only logged.
    pub(super) async fn tell_owner(&self, script: Option<InactiveScript>) {
        let Some(script) = script else { return };
        let now = InternalDate {
            utc_seconds: (now_ms() / 1_000).cast_signed(),
            offset_minutes: 0,
        };
        let telling = async {
            let account = self.directory.account(self.account, Read::Local).await;
            match account.map_err(temporary)?.as_ref().and_then(|it| it.primary()) {
                Some(owner) => script.tell_owner(self.endpoint, owner, self.site_language, now).await,
                None => Ok(()),
            }
        };
        if let Err(error) = Box::pin(telling).await {
            tracing::warn!(account = %self.account, %error, "failed to tell an owner that their Sieve script is not active");
        }
    }
}
