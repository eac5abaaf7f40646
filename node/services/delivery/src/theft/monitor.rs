//! Acts on the suspicions in the directory. Every node shows them in its status. The leader of each group holds and releases what
//! is queued there, and the leader of the account's group tells the owner and the journal.
//!
//! Invariant: the owner's notice is repeated until it is stored. A crash can lose the event, but the status does not depend on that.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::Result;
use cluster_config::admin::SuspectedAccount;
use cluster_directory::{Read, Subject, Suspicion, SuspicionChange};
use futures::future::BoxFuture;
use localization::{Argument, Language};
use mail_model::{AccountId, GroupId};
use mailstore::front::QueueKind;
use mailstore::limits::FIRST_TIME_RECIPIENTS_MAX;
use mailstore::record::SuspicionReason;
use node_base::clock::now_ms;
use node_base::events::{EventKind, Journal};
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::time::Instant;

use super::TheftDetector;
use super::queue::QueueRule;
use crate::limits::{SUSPICION_POLL_INTERVAL, SUSPICION_RESCAN_INTERVAL, SUSPICION_SPREAD_MS};
use crate::{DeliveryContext, MailReader, OwnerNotice, notify_owner};

/// The worker that acts on suspicions.
pub struct SuspicionMonitor {
    /// Gives access to the directory and the queues.
    pub context: Arc<DeliveryContext>,
    /// Receives an event for each suspicion.
    pub journal: Journal,
    /// Where the monitor publishes the suspected accounts.
    pub suspected: watch::Sender<Vec<SuspectedAccount>>,
}

type Rules = BTreeMap<AccountId, QueueRule>;

/// A suspicion that this node has to announce.
struct Unannounced {
    id: AccountId,
    group: GroupId,
    suspicion: Suspicion,
    row: SuspectedAccount,
}

impl Worker for SuspicionMonitor {
    const NAME: &'static str = "suspicions";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut passes = BTreeMap::new();
            loop {
                if let Err(error) = self.run_round(&mut passes).await {
                    tracing::debug!(%error, "failed to read the suspicions, will retry");
                }
                next_poll(SUSPICION_POLL_INTERVAL).await;
            }
        })
    }
}

impl SuspicionMonitor {
    /// `passes` has the rules and the end of the last complete pass over each queue.
    async fn run_round(&self, passes: &mut BTreeMap<GroupId, (Rules, Instant)>) -> Result<()> {
        let detector = TheftDetector::new(&self.context);
        if !detector.has_level().await? {
            return Ok(());
        }
        let (rules, unannounced) = self.publish(detector).await?;
        let groups = if rules.is_empty() {
            Vec::new()
        } else {
            self.context.store.led_groups_with(QueueKind::Outbound).await
        };
        passes.retain(|group, (applied, at)| {
            groups.binary_search(group).is_ok() && *applied == rules && at.elapsed() < SUSPICION_RESCAN_INTERVAL
        });
        for group in groups {
            if passes.contains_key(&group) {
                continue;
            }
            match Box::pin(detector.apply_rules(group, &rules)).await {
                Ok(_) => drop(passes.insert(group, (rules.clone(), Instant::now()))),
                Err(error) => tracing::debug!(%group, %error, "failed to hold or release suspected mail, will retry"),
            }
        }
        for suspicion in unannounced {
            if let Err(error) = Box::pin(self.announce(detector, suspicion)).await {
                tracing::debug!(%error, "failed to announce a suspicion, will retry");
            }
        }
        Ok(())
    }

    /// Publishes the suspected accounts, and returns what is to be done about them.
    async fn publish(&self, detector: TheftDetector<'_>) -> Result<(Rules, Vec<Unannounced>)> {
        let directory = &self.context.directory;
        let (mut rows, mut rules, mut unannounced) = (Vec::new(), Rules::new(), Vec::new());
        for (id, state) in directory.suspicions(Read::Local).await? {
            // The command that trusts an account releases its mail. This releases what the command has missed.
            if (state.reset_ms.saturating_add(SUSPICION_SPREAD_MS)..state.trusted_until_ms).contains(&now_ms()) {
                rules.insert(id, QueueRule::for_trust(&state));
            }
            let Some(suspicion) = state.suspicion else { continue };
            let Some(account) = directory.account(id, Read::Local).await? else {
                continue;
            };
            let row = SuspectedAccount {
                address: account
                    .primary()
                    .map_or_else(|| format!("account:{id}"), |address| address.quoted()),
                reason: suspicion.reason.clone(),
                is_held: detector.holds && !detector.is_exempt(id).await?,
            };
            if row.is_held {
                rules.insert(id, QueueRule::for_suspicion(suspicion.since_ms));
            }
            rows.push(row.clone());
            if !suspicion.is_announced && self.context.store.leads(account.group) {
                let group = account.group;
                unannounced.push(Unannounced {
                    id,
                    group,
                    suspicion,
                    row,
                });
            }
        }
        self.suspected.send_replace(rows);
        Ok((rules, unannounced))
    }

    async fn announce(&self, detector: TheftDetector<'_>, unannounced: Unannounced) -> Result<()> {
        let Unannounced {
            id,
            group,
            suspicion,
            row,
        } = unannounced;
        let language = self.context.mail_language(MailReader::Account(id)).await;
        notify_owner(&self.context, id, owner_notice(language, &row, suspicion.since_ms)).await?;
        detector
            .change(id, SuspicionChange::Announce(suspicion.since_ms))
            .await?;
        let address = &row.address;
        let advice = vec![
            format!("see what it has sent: holdfast trace {address}"),
            format!("if it is stolen: holdfast account secure {address}"),
            format!("if the mail is the owner's: holdfast account trust {address}"),
        ];
        self.journal.record_with_evidence(
            EventKind::AccountSuspected,
            Subject::Group(group),
            row.to_string(),
            advice,
        );
        Ok(())
    }
}

fn owner_notice(language: Language, row: &SuspectedAccount, since_ms: u64) -> OwnerNotice {
    let SuspectedAccount { address, reason, .. } = row;
    // The directory stores the reason as a text.
    let findings = [
        (SuspicionReason::FirstTimeRecipients, "mail-suspected-new-recipients"),
        (SuspicionReason::Refusals, "mail-suspected-refusals"),
        (SuspicionReason::Spam, "mail-suspected-spam"),
    ];
    let finding = findings.into_iter().find(|(known, _)| known.to_string() == *reason);
    let arguments: [(&str, Argument); 3] = [
        ("address", address.into()),
        ("reason", reason.into()),
        ("count", FIRST_TIME_RECIPIENTS_MAX.into()),
    ];
    let consequence = if row.is_held {
        "mail-suspected-held"
    } else {
        "mail-suspected-not-held"
    };
    let paragraphs = [
        language.format(finding.map_or("mail-suspected-other", |(_, id)| id), &arguments),
        language.text(consequence),
        language.text("mail-suspected-advice"),
    ];
    OwnerNotice {
        key: format!("suspicion {since_ms}"),
        language,
        subject: language.text("mail-suspected-subject"),
        text: paragraphs.join("\n\n") + "\n",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn notice_translates_the_reason_and_has_one_key_in_all_languages() {
        let row = SuspectedAccount {
            address: "ann@a.org".to_owned(),
            reason: SuspicionReason::Spam.to_string(),
            is_held: true,
        };
        let [german, english] = [Language::German, Language::English].map(|language| owner_notice(language, &row, 7));
        let expected = Language::German.format("mail-suspected-spam", &[("address", "ann@a.org".into())]);
        assert!(german.text.starts_with(&expected), "{}", german.text);
        assert_eq!(german.key, english.key);
    }
}
