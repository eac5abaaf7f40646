//! Ends the access that a former primary site had ended in the entries that the promotion has lost.
//!
//! The rows of the two sites do not say which of them has caused a difference. Where a row has a time or a log index, that is
//! compared with the fork. For the other rows, the old replica's log says what it has changed since the fork.
//!
//! Invariants
//! - Access only shrinks, down to what the old site gave at the end of its log. The exception is a new password, which replaces
//!   the earlier one.
//! - Access that the promoted site has given stays, unless the old site has changed the same thing.
//! - Each step is an ordinary command, follows from the present state, and is reported. So an interrupted merge can be repeated.

mod account;
mod credentials;
mod list_members;
mod restrictions;
mod rights;
mod subject;

use cluster_directory::{ChangeError, Directory, DirectoryCommand, Fork, Read, Unavailable};
use mail_model::{AccountId, Grantee};

pub(super) use self::account::{AccountAccess, redirects, settings_of};
pub(super) use self::list_members::departed_members;
pub(super) use self::restrictions::lost_restrictions;
use self::subject::{Subject, subjects_of};
use super::kept_replicas::KeptReplica;

const PURGED_LOG: &str = "the old directory has purged a part of its log: check the shares, forwardings and locks of that time, and the listed calls";

/// Whether a merge changes the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MergeMode {
    /// It only reports.
    DryRun,
    /// It makes the changes that it reports.
    Apply,
}

/// Ends access that the directory gives.
pub(super) struct DirectoryAccess<'d> {
    old: &'d Directory,
    live: &'d Directory,
    fork: Fork,
    mode: MergeMode,
    /// The time of the promotion. Whatever was created later is not from the old site.
    promoted_ms: u64,
    /// Describes the access that was ended.
    pub(super) ended: Vec<String>,
    /// Describes the access that an administrator has to check or end.
    pub(super) remaining: Vec<String>,
    /// Describes the app passwords that the old site had revoked.
    pub(super) app_passwords: Vec<String>,
}

impl<'d> DirectoryAccess<'d> {
    /// Ends in `live` what `old`, which is the state of `kept`, has ended since `fork`.
    pub(super) async fn run(
        kept: &KeptReplica,
        (old, live): (&'d Directory, &'d Directory),
        fork: Fork,
        mode: MergeMode,
    ) -> anyhow::Result<Self> {
        let mut subjects = Vec::new();
        let mut collect = |payload: &[u8]| {
            subjects.extend(
                DirectoryCommand::from_payload(payload)
                    .into_iter()
                    .flat_map(subjects_of),
            );
        };
        let has_whole_log = kept.visit_commands(fork.index, &mut collect).await?;
        let cluster = live.cluster(Read::Fresh).await?;
        let mut access = Self {
            old,
            live,
            fork,
            mode,
            promoted_ms: cluster.and_then(|cluster| cluster.recovered_ms).unwrap_or(u64::MAX),
            ended: Vec::new(),
            app_passwords: Vec::new(),
            remaining: Vec::from_iter((!has_whole_log).then(|| PURGED_LOG.to_owned())),
        };
        // These read the version of the credentials, which the next step raises.
        let (states, subjects): (Vec<_>, Vec<_>) = subjects.into_iter().partition(|it| matches!(it, Subject::State(_)));
        for subject in states {
            Box::pin(access.end_subject(subject)).await?;
        }
        Box::pin(access.end_credentials()).await?;
        for subject in subjects {
            Box::pin(access.end_subject(subject)).await?;
        }
        // Several entries may be about one subject.
        for texts in [&mut access.ended, &mut access.remaining] {
            texts.sort();
            texts.dedup();
        }
        Ok(access)
    }

    /// Runs the command that ends the access which `text` describes. A rejection does not stop the merge.
    async fn end(&mut self, text: String, command: DirectoryCommand) -> anyhow::Result<()> {
        let outcome = match self.mode {
            MergeMode::DryRun => Ok(()),
            MergeMode::Apply => Box::pin(self.live.change(command)).await.map(drop),
        };
        match outcome {
            Ok(()) => self.ended.push(text),
            Err(ChangeError::Rejected(rejection)) => self.remaining.push(format!("{text}: {rejection}")),
            Err(error) => return Err(error.into()),
        }
        Ok(())
    }
}

/// Names come from the live directory, so that no report has the address of an erased account.
async fn account_name(live: &Directory, id: AccountId) -> Result<String, Unavailable> {
    let account = live.account(id, Read::Fresh).await?;
    let address = account.and_then(|account| account.primary().map(ToString::to_string));
    Ok(address.unwrap_or_else(|| format!("removed account {id}")))
}

async fn grantee_name(live: &Directory, owner: AccountId, grantee: Grantee) -> Result<String, Unavailable> {
    match grantee {
        Grantee::Account(id) => account_name(live, id).await,
        Grantee::Everyone => Ok("everyone".to_owned()),
        Grantee::Team(_) => {
            let shares = live.given_shares(owner, Read::Fresh).await?;
            let share = shares.iter().find(|share| share.grantee == grantee);
            Ok(share.map_or_else(|| "a team".to_owned(), |share| format!("team {}", share.grantee_name)))
        }
    }
}
