//! The worker that saves the counts, queues the reports that are due, and adds bounces to the suppression list.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use cluster_config::sending::with_parents;
use cluster_directory::{Read, ResolveError, SuppressReports};
use delivery::{DeliveryContext, ReportCounter};
use futures::future::{BoxFuture, join};
use futures::{StreamExt, stream};
use mail_model::{Address, Domain, GroupId, Level, MessageDsn, Notify, RecipientDsn, ReversePath};
use mailstore::command::RemoteRecipient;
use mailstore::front::{GeneratedMessage, GeneratedOutgoing};
use mailstore::record::{DsnTarget, Originator, OutboundEnvelope};
use mailstore::{DeliveryId, DeliveryKey, derive_id};
use node_base::clock::now_ms;
use node_base::lock;
use node_base::worker::Worker;
use screening::senders::ReportDns;
use tokio::time::{sleep, timeout};

use super::counts::{ReportCounts, ReportState};
use super::destinations;
use super::ledger::{PendingReport, Period, Sums};
use super::limits::{SAVE_INTERVAL, SEND_CONCURRENCY, SEND_RETRY_DELAY};
use super::message::ReportMail;
use super::uri::ReportUri;

const NO_ANSWER: &str = "the DNS gives no answer";

/// Sends the reports of one node.
pub struct ReportSender {
    /// What the node has counted.
    pub counts: Arc<ReportCounts>,
    /// Signs and queues the reports.
    pub delivery: Arc<DeliveryContext>,
    /// Finds and verifies their destinations.
    pub dns: ReportDns,
}

/// What the reports of one attempt share.
struct Round {
    from: Address,
    /// The targets of the suppression list.
    suppressed: BTreeSet<String>,
}

/// What has become of a report at its destinations.
#[derive(Default)]
struct Progress {
    is_queued: bool,
    /// Whether a destination needs another attempt.
    is_incomplete: bool,
    notes: Vec<String>,
}

impl Worker for ReportSender {
    const NAME: &'static str = "report-sender";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            // Sending can take long, and counting goes on meanwhile.
            join(self.keep_sending(), self.keep_saving()).await;
        })
    }
}

impl ReportSender {
    /// Makes one attempt for each report that is due at `now_ms`. Cancel safe.
    ///
    /// # Errors
    /// When no report can be sent. They all stay due.
    pub async fn send_due(&self, now_ms: u64) -> anyhow::Result<()> {
        let now_s = now_ms / 1_000;
        self.suppress_bounces().await?;
        if !self.has_due_period(now_s) {
            return Ok(());
        }
        let round = self.begin_round(now_ms).await?;
        self.assign_groups(now_s)?;
        self.counts.save().await?;
        let periods = self.take_due_periods(now_s);
        let mut attempts = Vec::new();
        for (period, group) in &periods {
            for (key, report) in &period.reports {
                attempts.push(self.attempt(&round, (period, *group), key, report));
            }
        }
        stream::iter(attempts).buffer_unordered(SEND_CONCURRENCY).count().await;
        Ok(())
    }

    async fn keep_sending(&self) {
        loop {
            let sent = Box::pin(self.send_due(now_ms())).await;
            self.set_error(sent.err().map(|error| format!("{error:#}")));
            let _ = timeout(SAVE_INTERVAL, self.counts.wake.notified()).await;
        }
    }

    async fn keep_saving(&self) {
        loop {
            sleep(SAVE_INTERVAL).await;
            if let Err(error) = self.counts.save().await {
                tracing::warn!("failed to save the counts for reports: {error:#}");
            }
        }
    }

    fn set_error(&self, error: Option<String>) {
        let mut last = lock(&self.counts.error);
        if let Some(error) = error.as_ref().filter(|_| *last != error) {
            tracing::warn!(%error, "failed to send DMARC and TLS reports, will retry");
        }
        *last = error;
    }

    async fn suppress_bounces(&self) -> anyhow::Result<()> {
        let bounces = self.counts.ledger().bounces.clone();
        for (target, reason) in bounces {
            let command = SuppressReports::Bounced(target.clone(), reason);
            self.delivery.directory.change(command).await?;
            self.counts.ledger_mut().bounces.remove(&target);
        }
        Ok(())
    }

    fn has_due_period(&self, now_s: u64) -> bool {
        let mut ledger = self.counts.ledger();
        ledger.advance(now_s);
        ledger.closed.iter().any(|period| period.due_s <= now_s)
    }

    async fn begin_round(&self, now_ms: u64) -> anyhow::Result<Round> {
        let DeliveryContext { directory, dkim, .. } = &*self.delivery;
        let level = directory.level(Read::Local).await?;
        ensure!(level >= Level::MAIL_REPORTS, "run holdfast upgrade finish first");
        let from = match self.counts.config.from.clone() {
            Some(from) => from,
            None => {
                let domain = self.delivery.main_domain().await;
                Address::of(
                    "postmaster",
                    domain.context("the cluster has no domain to send them from")?,
                )?
            }
        };
        // Receivers have to ignore a report without a signature (RFC 8460 3).
        if !dkim.signs_for(from.domain().clone()).await? {
            bail!("no DKIM key signs for {}, see holdfast dns check", from.domain());
        }
        let entries = directory.report_suppressions(now_ms, Read::Fresh).await?;
        let suppressed = entries.into_iter().map(|entry| entry.target).collect();
        Ok(Round { from, suppressed })
    }

    fn assign_groups(&self, now_s: u64) -> anyhow::Result<()> {
        let groups = self.delivery.store.outbound_groups();
        ensure!(!groups.is_empty(), "no group has an outbound queue");
        let mut ledger = self.counts.ledger_mut();
        for period in ledger.closed.iter_mut().filter(|period| period.due_s <= now_s) {
            let chosen = groups[usize::from(period.id[13]) % groups.len()];
            period.group = period.group.or(Some(chosen.0));
        }
        Ok(())
    }

    /// Returns copies of the assigned periods that are due, and schedules their next attempt.
    fn take_due_periods(&self, now_s: u64) -> Vec<(Period, GroupId)> {
        let (mut ledger, mut due) = (self.counts.ledger_mut(), Vec::new());
        for period in &mut ledger.closed {
            if let Some(group) = period.group.filter(|_| period.due_s <= now_s) {
                period.due_s = now_s + SEND_RETRY_DELAY.as_secs();
                due.push((period.clone(), GroupId(group)));
            }
        }
        due
    }

    async fn attempt(&self, round: &Round, (period, group): (&Period, GroupId), key: &str, report: &PendingReport) {
        let id = DeliveryId(derive_id(&[&period.id, key.as_bytes()]));
        // Boxed, so that the thousands of attempts that wait stay small.
        let (state, detail) = match Box::pin(self.send(round, (period, group), id, report)).await {
            Ok(progress) if progress.is_incomplete => (ReportState::Waiting, progress.notes.join("; ")),
            Ok(progress) if progress.is_queued => (ReportState::Queued, progress.notes.join("; ")),
            Ok(progress) => (ReportState::Skipped, progress.notes.join("; ")),
            Err(error) => (ReportState::Waiting, format!("{error:#}")),
        };
        self.counts.settle(period, key, state, detail);
    }

    async fn send(
        &self,
        round: &Round,
        (period, group): (&Period, GroupId),
        id: DeliveryId,
        report: &PendingReport,
    ) -> anyhow::Result<Progress> {
        let (domain, sums, kind) = (Domain::new(&report.domain)?, &report.sums, report.sums.kind());
        let uris = match sums {
            _ if !self.counts.is_on(kind) => return Ok(Progress::skipped("such reports are off now")),
            _ if sums.count() == 0 => return Ok(Progress::skipped("there was no space for its counts")),
            _ if round.suppresses_domain(&domain) => return Ok(Progress::skipped("the domain is suppressed")),
            Sums::Dmarc(sums) if !sums.has_reached_inbox => {
                return Ok(Progress::skipped("none of its mail has reached an inbox"));
            }
            Sums::Dmarc(sums) => destinations::parsed(&sums.uris),
            Sums::Tls(_) => destinations::tls_uris(&self.dns, &domain).await.context(NO_ANSWER)?,
        };
        if uris.is_empty() {
            return Ok(Progress::skipped("the domain asks for no reports by mail"));
        }
        let mail = ReportMail {
            id,
            from: &round.from,
            domain: &domain,
            period,
            sums,
        };
        let (content, mut progress) = (mail.content()?, Progress::default());
        for uri in &uris {
            let verified = destinations::verified(&self.dns, kind, &domain, uri).await;
            match &verified {
                None => progress.note(uri, Err(anyhow::Error::msg(NO_ANSWER))),
                Some(none) if none.is_empty() => progress.note(uri, Ok(Some("its domain has not agreed"))),
                Some(_) => {}
            }
            for to in verified.unwrap_or_default() {
                let result = self.queue(round, group, (&mail, content.as_str()), &to).await;
                progress.note(&to, result);
            }
        }
        Ok(progress)
    }

    /// Queues the report for one verified destination, or returns why that destination does not get it.
    async fn queue(
        &self,
        round: &Round,
        group: GroupId,
        (mail, content): (&ReportMail<'_>, &str),
        to: &ReportUri,
    ) -> anyhow::Result<Option<&'static str>> {
        let address = to.mailbox.address().context("the destination has no domain")?;
        if round.suppressed.contains(&address.to_string()) || round.suppresses_domain(address.domain()) {
            return Ok(Some("suppressed"));
        }
        if to.bytes_max.is_some_and(|bytes_max| content.len() as u64 > bytes_max) {
            return Ok(Some("the report exceeds its size limit"));
        }
        match self.delivery.directory.resolve(&address).await {
            Err(ResolveError::NoSuchDomain) => {}
            Err(error) if !error.is_permanent() => return Err(error.into()),
            Ok(_) | Err(_) => return Ok(Some("it is an address of this cluster")),
        }
        let key = derive_id(&[&mail.id.0, address.to_string().as_bytes()]);
        let date = self.delivery.zone.now();
        let text = mail.copy(content, &to.mailbox, DeliveryId(key), date);
        let signatures = self.delivery.dkim.sign_whole(text.as_bytes()).await?;
        let envelope = OutboundEnvelope {
            sender: ReversePath::Null,
            dsn: MessageDsn {
                returned: None,
                envelope_id: Some(mail.sums.kind().envelope_id().to_owned()),
            },
            is_utf8: false,
            prefix: signatures.into_bytes(),
            originator: Originator::Cluster,
            dsn_target: DsnTarget::Nobody,
        };
        let recipient = RemoteRecipient {
            mailbox: to.mailbox.clone(),
            dsn: RecipientDsn {
                notify: Some(Notify::default()),
                original: None,
            },
            node: self.delivery.relay_policy.node_for(to.mailbox.host()),
            forwarded: None,
        };
        let outgoing = GeneratedOutgoing {
            envelope,
            recipients: vec![recipient],
            bounce_for: None,
            allowance: None,
        };
        let message = GeneratedMessage {
            bytes: text.as_bytes(),
            date,
            key: DeliveryKey(key),
        };
        Box::pin(self.delivery.store.send_generated(group, &message, outgoing)).await?;
        Ok(None)
    }
}

impl Round {
    fn suppresses_domain(&self, domain: &Domain) -> bool {
        with_parents(domain.as_str()).any(|name| self.suppressed.contains(name))
    }
}

impl Progress {
    fn skipped(reason: &str) -> Self {
        Self {
            notes: vec![reason.to_owned()],
            ..Self::default()
        }
    }

    /// `result` is like that of [`ReportSender::queue`].
    fn note(&mut self, uri: &ReportUri, result: anyhow::Result<Option<&str>>) {
        self.is_queued |= matches!(result, Ok(None));
        self.is_incomplete |= result.is_err();
        self.notes.push(match result {
            Ok(None) => format!("to {}", uri.mailbox),
            Ok(Some(reason)) => format!("not to {}: {reason}", uri.mailbox),
            Err(error) => format!("not yet to {}: {error:#}", uri.mailbox),
        });
    }
}
