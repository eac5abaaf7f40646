//! Brings an account's Sieve scripts over from the old server.

use cluster_directory::Read;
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
            Ok(FetchedScripts::NoServer(note)) => report.record(Problem::Note(note)),
            Err(error) => report.record(Problem::Missing(error.to_string())),
        }
        Ok(None)
    }

    /// ManageSieve may have been down at the switch. An owner who has had scripts here may have deleted them on purpose.
    pub(super) async fn fetch_scripts_again(&mut self) -> Result<(), Error> {
        let here = self.endpoint.account.scripts(Freshness::Latest).await;
        if here.map_err(temporary)?.version > 0 {
            return Ok(());
        }
        let (fetched, mut report) = (self.source.scripts().await, Report::default());
        let inactive = self.store_scripts(fetched, &mut report).await?;
        self.tell_owner(inactive).await;
        match report.missing.first() {
            // Otherwise the switch has said it.
            Some(first) if self.transfer.copy.as_ref().is_none_or(|(copy, _)| copy.missing == 0) => {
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
                Some(owner) => script.tell_owner(self.endpoint, owner, now).await,
                None => Ok(()),
            }
        };
        if let Err(error) = Box::pin(telling).await {
            tracing::warn!(account = %self.account, %error, "failed to tell an owner that their Sieve script is not active");
        }
    }
}
