//! The worker that reads the account for reports while this node leads its group.
//!
//! A crash before the directory has recorded a message repeats the reading. A crash after it leaves the mail where it arrived.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;

use cluster_config::admin::ReportProblem;
use cluster_directory::limits::REPORT_DAYS;
use cluster_directory::{
    ChangeReply, ChangeReports, Directory, Read, ReportContent, ReportFolder, ReportOutcome, ReportPosition, ReportRow,
    report_day,
};
use futures::future::BoxFuture;
use mail_model::{Address, Domain, GroupId, Level, SpecialUse, Uid};
use mailstore::front::Freshness;
use mailstore::query::MailboxList;
use mailstore::{Account, Mailstore, StoreError};
use metrics::{counter, describe_counter};
use node_base::clock::now_ms;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use super::account::{self, Found};
use super::folders::{delete_old_mail, file_away};
use super::limits::{
    REPORT_ACCOUNT_RETRY_DELAY, REPORT_MESSAGE_BYTES_MAX, REPORT_POLL_INTERVAL, REPORT_PROBLEM_DAYS,
    REPORT_UPKEEP_INTERVAL,
};
use super::message::{Examined, examine};
use super::problems::problems_of;
use super::shares::Shares;
use super::tally::Site;

const RECEIVED: &str = "holdfast_reports_received_total";

/// The worker.
pub struct ReportReader {
    /// Has the account.
    pub store: Mailstore,
    /// Has the sums.
    pub directory: Directory,
    /// The address of the account. Without one, the worker only deletes old sums.
    pub address: Option<Address>,
    /// See [`Site::addresses`].
    pub own_addresses: BTreeSet<IpAddr>,
    /// Gets the problems that this node is responsible for.
    pub problems: watch::Sender<Vec<ReportProblem>>,
}

/// What the worker remembers between rounds.
#[derive(Default)]
pub struct Progress {
    /// `None` until this node has led the account's group.
    next_upkeep: Option<Instant>,
    /// When to try again, and why the account cannot be used.
    unusable: Option<(Instant, ReportProblem)>,
    /// Set while the account has no space. Its mail is still read, and deleted when it is old.
    full: Option<ReportProblem>,
    /// The domains whose problems have to be judged again.
    changed: BTreeSet<Domain>,
    problems: BTreeMap<Domain, Vec<ReportProblem>>,
    shares: Shares,
}

impl Worker for ReportReader {
    const NAME: &'static str = "incoming-reports";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(self.expire_sums(), self.follow_account());
        })
    }
}

impl ReportReader {
    async fn expire_sums(&self) {
        loop {
            next_poll(REPORT_UPKEEP_INTERVAL).await;
            if let Err(error) = Box::pin(self.delete_old_sums()).await {
                tracing::debug!(%error, "failed to delete old sums of reports, will retry");
            }
        }
    }

    async fn follow_account(&self) {
        if self.address.is_none() {
            return;
        }
        describe_counter!(RECEIVED, "messages to the account for DMARC and TLS reports, by result");
        for outcome in ReportOutcome::ALL {
            counter!(RECEIVED, "result" => outcome.name()).increment(0);
        }
        let mut progress = Progress::default();
        loop {
            next_poll(REPORT_POLL_INTERVAL).await;
            if let Err(error) = Box::pin(self.round(&mut progress)).await {
                tracing::debug!(%error, "failed to read the DMARC and TLS reports, will retry");
            }
        }
    }

    /// Reads the new mail, and publishes the problems. Cancel safe, and harmless while another node does the same.
    ///
    /// # Errors
    /// When a group cannot answer. The next round continues.
    pub async fn round(&self, progress: &mut Progress) -> anyhow::Result<()> {
        let outcome = Box::pin(self.try_round(progress)).await;
        let unusable = progress.unusable.iter().map(|(_, problem)| problem);
        let problems = unusable
            .chain(&progress.full)
            .chain(progress.problems.values().flatten());
        self.problems.send_replace(problems.cloned().collect());
        outcome
    }

    async fn try_round(&self, progress: &mut Progress) -> anyhow::Result<()> {
        let Some(address) = &self.address else { return Ok(()) };
        let is_waiting = progress.unusable.as_ref().is_some_and(|(at, _)| Instant::now() < *at);
        if is_waiting || self.directory.level(Read::Local).await? < Level::MAIL_REPORTS {
            return Ok(());
        }
        let account = match Box::pin(account::find(&self.directory, &self.store, address)).await? {
            Found::Account(account) if self.store.leads(account.group()) => account,
            found => {
                *progress = Progress::default();
                if let Found::Unusable { reason, advice } = found {
                    let problem = account_problem(address, &reason, advice);
                    progress.unusable = Some((Instant::now() + REPORT_ACCOUNT_RETRY_DELAY, problem));
                }
                return Ok(());
            }
        };
        progress.unusable = None;
        let is_full = Box::pin(account::is_full(&self.directory, &account)).await?;
        progress.full = is_full.then(|| {
            let advice = format!("run holdfast account quota {address} SIZE, or delete mail there");
            account_problem(address, "it is full", advice)
        });
        let list = account.list(Freshness::Seen).await?;
        Box::pin(self.read_folders(&account, &list, progress)).await?;
        let is_upkeep_due = progress.next_upkeep.is_none_or(|at| at <= Instant::now());
        if is_upkeep_due {
            progress.changed.extend(self.directory.domain_names(Read::Local).await?);
            progress.changed.extend(progress.problems.keys().cloned());
            progress.next_upkeep = Some(Instant::now() + REPORT_UPKEEP_INTERVAL);
        }
        self.judge_changed_domains(progress).await?;
        if is_upkeep_due {
            Box::pin(delete_old_mail(&account, now_ms())).await?;
        }
        Ok(())
    }

    async fn read_folders(&self, account: &Account, list: &MailboxList, progress: &mut Progress) -> anyhow::Result<()> {
        let intake = self.directory.report_intake(Read::Local).await?;
        let junk = list.all_regarded_as(SpecialUse::Junk).into_iter().next();
        for (folder, info) in [(ReportFolder::Inbox, list.by_name("INBOX")), (ReportFolder::Junk, junk)] {
            let Some(info) = info else { continue };
            let mut position = ReportPosition {
                account: account.id(),
                mailbox: info.id,
                uid_validity: info.uid_validity.get(),
                uid: 0,
            };
            let first = intake.last_uid(folder, position).checked_add(1);
            let mut next = first.filter(|uid| info.messages > 0 && u64::from(*uid) < info.uid_next);
            while let Some(from) = next {
                let page = account.hot_page(info.id, from, u32::MAX).await?;
                let rows: Result<Vec<Uid>, _> = page.messages().map(|row| row.map(|(uid, _)| uid)).collect();
                let uids = rows.map_err(StoreError::from)?;
                if uids.is_empty() && page.next.is_none() {
                    break;
                }
                let site = Arc::new(Site {
                    domains: self.directory.domain_names(Read::Fresh).await?.into_iter().collect(),
                    addresses: self.own_addresses.clone(),
                });
                for uid in uids {
                    position.uid = uid.get();
                    let Some(examined) = Box::pin(read_message(account, position, uid, site.clone())).await? else {
                        continue;
                    };
                    if Box::pin(self.record(folder, position, examined.content, progress)).await? {
                        Box::pin(file_away(account, position.mailbox, uid, examined.has_report)).await?;
                    }
                }
                next = page.next;
            }
        }
        Ok(())
    }

    /// False if the message had been recorded before.
    async fn record(
        &self,
        folder: ReportFolder,
        position: ReportPosition,
        mut content: ReportContent,
        progress: &mut Progress,
    ) -> anyhow::Result<bool> {
        let mut to_charge = None;
        if let ReportContent::Report(report) = &content {
            if progress.shares.has_space(&report.reporter, report_day(now_ms())) {
                progress.changed.extend(report.sums.keys().cloned());
                let before = self.directory.report_intake(Read::Fresh).await?;
                to_charge = Some((report.reporter.clone(), before));
            } else {
                content = ReportContent::Refused(ReportOutcome::NoSpace);
            }
        }
        let command = ChangeReports::Record(folder, position, content);
        let ChangeReply::Report(outcome) = self.directory.change(command).await? else {
            return Ok(false);
        };
        counter!(RECEIVED, "result" => outcome.name()).increment(1);
        // A failed read must not keep the message from being filed away.
        if outcome == ReportOutcome::Counted
            && let Some((reporter, before)) = to_charge
            && let Ok(after) = self.directory.report_intake(Read::Fresh).await
        {
            progress.shares.charge(&reporter, &before, &after);
        }
        Ok(true)
    }

    async fn judge_changed_domains(&self, progress: &mut Progress) -> anyhow::Result<()> {
        let first_day = report_day(now_ms()).saturating_sub(REPORT_PROBLEM_DAYS);
        // One fresh read brings this node's replica up to date for the others.
        let mut read = Read::Fresh;
        while let Some(domain) = progress.changed.first().cloned() {
            let mut rows = Vec::new();
            let mut keep = |row: ReportRow| rows.extend(row.is_established.then_some(row));
            self.directory
                .visit_report_rows(&domain, first_day, read, &mut keep)
                .await?;
            read = Read::Local;
            progress.changed.remove(&domain);
            let problems = problems_of(&domain, &rows);
            if problems.is_empty() {
                progress.problems.remove(&domain);
            } else {
                progress.problems.insert(domain, problems);
            }
        }
        Ok(())
    }

    /// The log time decides what is deleted, so a wrong clock only wastes a command.
    async fn delete_old_sums(&self) -> anyhow::Result<()> {
        if !self.store.leads(GroupId::SYSTEM) || self.directory.level(Read::Local).await? < Level::MAIL_REPORTS {
            return Ok(());
        }
        let oldest = self.directory.oldest_report_day(Read::Local).await?;
        if oldest.is_some_and(|day| day + REPORT_DAYS < report_day(now_ms())) {
            self.directory.change(ChangeReports::Expire).await?;
        }
        Ok(())
    }
}

fn account_problem(address: &Address, reason: &str, advice: String) -> ReportProblem {
    ReportProblem {
        subject: "account".to_owned(),
        description: format!("{address} cannot receive DMARC and TLS reports: {reason}"),
        advice,
    }
}

/// `None` if the message has been deleted meanwhile.
async fn read_message(
    account: &Account,
    position: ReportPosition,
    uid: Uid,
    site: Arc<Site>,
) -> Result<Option<Examined>, StoreError> {
    let (mut found, _) = account.details(position.mailbox, &[uid], false).await?;
    let Some(details) = found.pop() else { return Ok(None) };
    let reader = account.read(&details, details.cold.prefix.len() as u64..u64::MAX);
    if reader.remaining() > REPORT_MESSAGE_BYTES_MAX as u64 {
        return Ok(Some(Examined::without_report(ReportOutcome::TooLarge)));
    }
    let malformed = Examined::without_report(ReportOutcome::Malformed);
    let message = match reader.read_head(REPORT_MESSAGE_BYTES_MAX).await {
        Ok(message) => message,
        Err(StoreError::Expunged) => return Ok(None),
        Err(error) if error.is_unreadable() => return Ok(Some(malformed)),
        Err(error) => return Err(error),
    };
    let trace = details.cold.prefix;
    match spawn_blocking(move || examine(&trace, &message, &site)).await {
        Ok(examined) => Ok(Some(examined)),
        // A message that makes a parser panic must not block the later ones.
        Err(error) if error.is_panic() => Ok(Some(malformed)),
        Err(error) => Err(StoreError::Unavailable(error.to_string())),
    }
}
