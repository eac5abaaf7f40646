//! Runs [screening] on mail from unauthenticated clients, and removes the refused recipients from the transaction.
//!
//! Invariants
//! - A recipient is refused or deferred before anything is placed, so nothing bounces afterwards.
//! - Junk leaves for another site only if it can be neither kept here nor refused.
//! - What a person's own list denies or calls Junk is never forwarded by that person's account.

use net::peer::Peer;
use std::collections::BTreeSet;
use std::ops::Range;

use mail_model::GroupId;
use screening::{ContentWriter, Disposition, Envelope, Finding, Recipient, Verdict, verdicts};

use super::record::MessageInfo;
use super::resolve::Destination;
use super::transaction::AcceptedRecipient;
use super::{Refusal, Transaction};

impl Transaction {
    /// `None` if the message is not screened.
    pub(super) fn begin_screening(&mut self) -> Option<Box<ContentWriter>> {
        let screening = &self.context.screening;
        if !screening.has_steps() || self.is_own() {
            return None;
        }
        self.checks = screening.begin(&self.envelope());
        Some(Box::new(screening.content_writer()))
    }

    /// The groups of the accounts that forward the message, and may get it in Junk instead.
    pub(super) fn groups_for_junk(&self) -> impl Iterator<Item = GroupId> {
        // Junk for a single address elsewhere is refused.
        let is_single = self.accounts().next().is_none() && self.elsewhere().nth(1).is_none();
        let may_get_junk = self.context.screening.has_steps() && !self.is_own() && !is_single;
        let forwarders = self.addressees().flat_map(|(_, destination)| destination.through());
        forwarders.filter(move |_| may_get_junk).map(|by| by.group)
    }

    fn envelope(&self) -> Envelope {
        let origin = &self.origin;
        let client = match origin.peer {
            Peer::Ip(ip) => Some(ip.to_canonical()),
            Peer::Local => None,
        };
        let is_strangers = |client| origin.relayer.is_none() && !self.context.screening.is_trusted_relay(client);
        let recipient = |(_, destination): (_, &Destination)| {
            Some(Recipient {
                // The message is the site's own if the client has named anybody elsewhere.
                address: destination.by()?.clone(),
                account: destination.account().map(|to| to.account),
                through: destination.through().iter().map(|by| by.account).collect(),
            })
        };
        Envelope {
            id: self.id_text.clone(),
            client,
            is_direct: !origin.answers_each && client.is_some_and(is_strangers),
            client_name: None,
            hello: origin.hello.clone(),
            sender: self.sender.clone(),
            recipients: self.addressees().filter_map(recipient).collect(),
            received: String::new(),
            is_trial: false,
        }
    }

    /// Gives each addressee a verdict, and removes the refused recipients. Returns the refusal, if any, for each reply.
    pub(super) async fn screen(&mut self, content: ContentWriter, facts: &MessageInfo) -> Vec<Option<Refusal>> {
        let findings = match self.findings(content).await {
            Ok(findings) => findings,
            Err(error) => {
                tracing::warn!(id = self.id_text, "failed to screen a message, deferred: {error:#}");
                vec![Finding::failure(&error)]
            }
        };
        let shares = self.shares();
        let mut all = shares.iter().flat_map(|share| verdicts(&findings, share.clone()));
        let mut refusals = Vec::new();
        for mut taken in std::mem::take(&mut self.recipients) {
            taken.verdicts = all.by_ref().take(taken.destinations.len()).collect();
            for verdict in &taken.verdicts {
                metrics::counter!("holdfast_screened_total", "verdict" => verdict.fate.name()).increment(1);
            }
            // Addressees who share an answer share their refusal.
            let refusal = taken.verdicts.first().and_then(refusal);
            refusals.push(refusal);
            let Some(refusal) = refusal else {
                self.is_sender_confirmed &= !taken.verdicts.iter().any(is_junk);
                taken.keep_junk_here();
                self.recipients.push(taken);
                continue;
            };
            let words = (self.origin.words)(refusal);
            self.record(facts, &taken.given, &taken.destinations, words, taken.verdicts.first());
        }
        refusals.truncate(shares.len());
        self.queueing = self.queueing.filter(|_| self.elsewhere().next().is_some());
        refusals
    }

    async fn findings(&mut self, content: ContentWriter) -> anyhow::Result<Vec<Finding>> {
        let screening = &self.context.screening;
        if !screening.has_level(&self.context.directory).await? {
            return Ok(Vec::new());
        }
        let (pending, content) = (std::mem::take(&mut self.checks), content.finish().await?);
        let received = self.received(self.context.zone.now());
        let judged = screening
            .judge(&self.context.directory, pending, &self.envelope(), &received, &content)
            .await;
        self.client_name = judged.client_name;
        self.is_sender_confirmed = judged.is_sender_confirmed;
        Ok(judged.findings)
    }

    /// Returns, for each reply, the index range of the addressees that it covers.
    fn shares(&self) -> Vec<Range<usize>> {
        let counts = self.recipients.iter().map(|taken| taken.destinations.len());
        let counts = match self.origin.answers_each {
            true => counts.collect(),
            false => vec![counts.sum()],
        };
        let share = |start: &mut usize, count| {
            *start += count;
            Some(*start - count..*start)
        };
        counts.into_iter().scan(0, share).collect()
    }
}

impl AcceptedRecipient {
    /// Stops forwarding Junk if an account behind this address then has the message.
    fn keep_junk_here(&mut self) {
        if !self.verdicts.iter().any(is_junk) {
            return;
        }
        for (destination, verdict) in self.destinations.iter_mut().zip(&self.verdicts) {
            if let Some(forwarder) = unwilling_forwarder(destination, verdict) {
                *destination = Destination::Account(forwarder);
            }
        }
        let has_mailbox = self.destinations.iter().any(|to| to.account().is_some());
        let mut accounts = BTreeSet::new();
        let stays = |(destination, verdict): &(Destination, Verdict)| match destination.account() {
            Some(to) => accounts.insert(to.account),
            None => !(has_mailbox && is_junk(verdict)),
        };
        let all = self.destinations.drain(..).zip(self.verdicts.drain(..));
        (self.destinations, self.verdicts) = all.filter(stays).unzip();
    }
}

/// The account that would forward the message there, and whose own list does not want it.
fn unwilling_forwarder(destination: &Destination, verdict: &Verdict) -> Option<cluster_directory::Recipient> {
    let mut forwarders = destination.through().iter();
    let forwarder = forwarders.find(|by| Some(by.account) == verdict.unwanted_by)?;
    Some(cluster_directory::Recipient {
        account: forwarder.account,
        group: forwarder.group,
        address: destination.by()?.clone(),
        detail: None,
        quota_bytes: None,
        through: Vec::new(),
    })
}

pub(super) fn is_junk(verdict: &Verdict) -> bool {
    verdict.fate == Disposition::Junk
}

fn refusal(verdict: &Verdict) -> Option<Refusal> {
    match verdict.fate {
        Disposition::Inbox | Disposition::Junk => None,
        Disposition::Deferred => Some(Refusal::Unscreened),
        Disposition::Refused(ground) => Some(Refusal::Screened(ground)),
    }
}
