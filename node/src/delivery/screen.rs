//! Has a stranger's message [screened](crate::screening), and takes those recipients out of the transaction who do not get it.
//!
//! Invariants
//! - A recipient is refused or deferred before anything is placed, so nothing bounces afterwards.
//! - Junk leaves for another site only if it can be neither kept here nor refused.

use std::ops::Range;

use super::record::Facts;
use super::resolve::Destination;
use super::transaction::Taken;
use super::{Answer, Refusal, Transaction};
use crate::connection::Peer;
use crate::screening::{ContentWriter, Envelope, Fate, Finding, Recipient, Verdict, verdicts};

impl Transaction {
    /// `None` if the message is not screened.
    pub(super) fn begin_screening(&mut self) -> Option<Box<ContentWriter>> {
        let screening = &self.services.screening;
        if !screening.has_steps() || self.is_own() {
            return None;
        }
        self.checks = screening.begin(&self.envelope());
        Some(Box::new(screening.content_writer()))
    }

    fn envelope(&self) -> Envelope {
        let origin = &self.origin;
        let client = match origin.peer {
            Peer::Ip(ip) => Some(ip.to_canonical()),
            Peer::Local => None,
        };
        let is_strangers = |client| origin.relayer.is_none() && !self.services.screening.is_trusted_relay(client);
        let recipient = |(_, destination): (_, &Destination)| {
            let (address, account) = match destination {
                Destination::Account(to) => (to.address.clone(), Some(to.account)),
                // The message is the site's own if the client has named anybody elsewhere.
                Destination::Elsewhere(_, way) => (way.by()?.clone(), None),
            };
            Some(Recipient { address, account })
        };
        Envelope {
            id: self.id_text.clone(),
            client,
            is_direct: !origin.answers_each && client.is_some_and(is_strangers),
            hello: origin.hello.clone(),
            sender: self.sender.clone(),
            recipients: self.addressees().filter_map(recipient).collect(),
            received: self.received(self.services.zone.now()).field(),
            is_trial: false,
        }
    }

    /// Gives each addressee a verdict. Returns for each answer why it is a refusal, if it is one; those recipients are gone then.
    pub(super) async fn screen(&mut self, content: ContentWriter, facts: &Facts) -> Vec<Option<Refusal>> {
        let findings = match self.findings(content).await {
            Ok(findings) => findings,
            Err(error) => {
                tracing::warn!(
                    id = self.id_text,
                    "a message is deferred, it cannot be screened: {error:#}"
                );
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
        let screening = &self.services.screening;
        if !screening.has_level(&self.services.directory).await? {
            return Ok(Vec::new());
        }
        let (pending, content) = (std::mem::take(&mut self.checks), content.finish().await?);
        let judged = screening
            .judge(&self.services.directory, pending, &self.envelope(), &content)
            .await;
        self.is_sender_confirmed = judged.is_sender_confirmed;
        Ok(judged.findings)
    }

    /// For each answer, the places of the addressees that it stands for.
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

impl Taken {
    /// Ends the forwarding of a message that is Junk for all of this address, if an account has it then.
    fn keep_junk_here(&mut self) {
        let is_here = |destination: &Destination| destination.account().is_some();
        if !self.verdicts.iter().all(is_junk) || !self.destinations.iter().any(is_here) {
            return;
        }
        let all = self.destinations.drain(..).zip(self.verdicts.drain(..));
        (self.destinations, self.verdicts) = all.filter(|(destination, _)| is_here(destination)).unzip();
    }
}

pub(super) fn is_junk(verdict: &Verdict) -> bool {
    verdict.fate == Fate::Junk
}

fn refusal(verdict: &Verdict) -> Option<Refusal> {
    match verdict.fate {
        Fate::Inbox | Fate::Junk => None,
        Fate::Deferred => Some(Refusal::Unscreened),
        Fate::Refused(ground) => Some(Refusal::Screened(ground)),
    }
}

/// The answers for those who have stayed, with the refusals of [`Transaction::screen`] in their places.
pub(super) fn with_refusals(answers: Vec<Answer>, refusals: &[Option<Refusal>]) -> Vec<Answer> {
    let mut answers = answers.into_iter();
    let answer = |refusal: &Option<Refusal>| refusal.map(Answer::Refused).or_else(|| answers.next());
    let mut all = Vec::from_iter(refusals.iter().filter_map(answer));
    all.extend(answers);
    all
}
