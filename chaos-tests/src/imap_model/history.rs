//! State shared by all connections of a run: the transcript, the steps, and the properties that span sessions.
//!
//! Invariant: a command is recorded before it is sent, and a response after it arrives. All the server's work for a command
//! therefore happens between the two lines.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::Value;

use super::account::{Claim, Line, NEVER, Span};
use super::command::Flags;
use super::jmap::EmailIds;
use super::order::{self, Step};
use super::{Breach, Report, Rule, Violation};

/// The recorded history of a run.
#[derive(Default)]
pub struct History {
    /// No faults are injected into the servers. Failures and late notifications are then violations.
    pub(super) is_fault_free: bool,
    /// Some clients speak JMAP.
    pub(super) has_jmap: bool,
    pub(super) report: Report,
    /// Commands that wait for their answer, IDLE not counted.
    pub(super) in_flight: usize,
    /// The UID of each message that an EXISTS has announced, once its session knows it.
    pub(super) slots: Vec<Option<u32>>,
    /// By UIDVALIDITY and UID: the line of the SELECT whose session saw `\Recent`.
    pub(super) recent: BTreeMap<(u32, u32), Line>,
    /// By UIDVALIDITY, UID and MODSEQ: the flags that came with them.
    pub(super) versions: BTreeMap<(u32, u32, u64), Flags>,
    /// By UIDVALIDITY: the highest MODSEQ that any client has seen.
    pub(super) modseqs: BTreeMap<u32, u64>,
    pub(super) email_ids: EmailIds,
    /// By type and state: the objects that JMAP has shown.
    pub(super) states: BTreeMap<(&'static str, String), BTreeMap<String, Value>>,
    lines: Vec<(Duration, String)>,
    steps: Vec<Step>,
    breach: Option<(Line, Breach)>,
}

impl History {
    pub fn new(is_fault_free: bool) -> Self {
        Self {
            is_fault_free,
            ..Self::default()
        }
    }

    pub(super) fn note(&mut self, time: Duration, text: String) {
        self.lines.push((time, text));
    }

    /// The last line.
    pub(super) fn now(&self) -> Line {
        self.lines.len().saturating_sub(1)
    }

    /// Returns the first line that is at most `time` old.
    pub(super) fn first_line_within(&self, time: Duration) -> Line {
        let cutoff = self.lines[self.now()].0.saturating_sub(time);
        self.lines.partition_point(|(at, _)| *at < cutoff)
    }

    /// Claims that something was true, or took effect, between `begin` and now. Returns the number of the step.
    pub(super) fn claim(&mut self, rule: Rule, begin: Line, after: Option<usize>, claim: Claim) -> usize {
        let end = self.now();
        self.steps.push(Step {
            claim,
            span: Span { begin, end },
            after,
            rule,
        });
        self.steps.len() - 1
    }

    /// Claims something that stays true once it is true.
    pub(super) fn claim_by_now(&mut self, rule: Rule, claim: Claim) {
        self.claim(rule, self.now(), None, claim);
    }

    /// Allows a change to take effect at any time after `begin`, or never.
    pub(super) fn allow_unanswered_change(&mut self, begin: Line, claim: Claim) {
        self.report.count("unanswered changes");
        self.steps.push(Step {
            claim,
            span: Span { begin, end: NEVER },
            after: None,
            rule: Rule::Change,
        });
    }

    /// Records the first breach.
    pub(super) fn record_breach(&mut self, outcome: Result<(), Breach>) {
        if let (None, Err(breach)) = (&self.breach, outcome) {
            self.breach = Some((self.now(), breach));
        }
    }

    pub(super) fn has_failed(&self) -> bool {
        self.breach.is_some()
    }

    pub fn verdict(mut self) -> Result<Report, Violation> {
        if let Some((line, breach)) = self.breach.take() {
            return Err(self.violation(breach, Span { begin: line, end: line }));
        }
        self.steps.iter_mut().for_each(|step| step.claim.resolve(&self.slots));
        if let Err(stuck) = order::find(&self.steps) {
            let Step { claim, span, rule, .. } = &self.steps[stuck.step];
            let uncertainty_note = if stuck.is_exhaustive {
                ""
            } else {
                " (the search gave up)"
            };
            let what = format!(
                "no order of the commands explains this between lines {} and {}{uncertainty_note}:\n  {claim:?}\none of the best orders ends in:{}",
                span.begin, span.end, stuck.account
            );
            return Err(self.violation(Breach { rule: *rule, what }, *span));
        }
        Ok(self.report)
    }

    fn violation(&self, Breach { rule, what }: Breach, span: Span) -> Violation {
        /// Transcript lines shown after the failure. The responses to overlapping commands often explain it.
        const LINES_AFTER: usize = 20;
        let shown = self.lines.iter().enumerate().take(span.end + LINES_AFTER);
        let lines = shown.map(|(line, (time, text))| {
            let mark = if line == span.begin || line == span.end {
                '>'
            } else {
                ' '
            };
            format!(
                "{mark}{line:5} {:8.3} {}\n",
                time.as_secs_f64(),
                text.replace("\r\n", "\\r\\n")
            )
        });
        let transcript = lines.collect();
        Violation { rule, what, transcript }
    }
}
