//! Sends the requests of one client, each to a random node, and writes them into the transcript.

use std::cell::RefMut;
use std::pin::pin;
use std::time::Duration;

use futures::future::{Either, select};
use rand::SeedableRng;
use rand::rngs::StdRng;
use serde_json::Value;

use super::{Failure, Request, items, text};
use crate::imap_model::account::Line;
use crate::imap_model::choice::CommandChooser;
use crate::imap_model::client::{NODES, REPLY_TIMEOUT, RETRY_DELAY, Run, Servers};
use crate::imap_model::connection::required;
use crate::imap_model::history::History;
use crate::imap_model::{Breach, Rule};

/// One client's way to the servers.
pub(super) struct Requester<'a, S> {
    pub(super) run: &'a Run<'a, S>,
    pub(super) chooser: CommandChooser<'a>,
    label: String,
    /// The line of the last request.
    pub(super) begin: Line,
    /// The client gives up its next request after this time, as if it had lost the connection.
    pub(super) cut_after: Option<Duration>,
}

impl<'a, S: Servers> Requester<'a, S> {
    /// `role` is one letter.
    pub(super) fn new(run: &'a Run<'a, S>, role: &str, number: usize) -> Self {
        let salt = (u64::from(role.as_bytes()[0]) << 56) | ((number as u64) << 48);
        Self {
            run,
            chooser: CommandChooser {
                rng: StdRng::seed_from_u64(run.seed ^ salt),
                mix: &run.mix,
            },
            label: format!("{role}{number}"),
            begin: 0,
            cut_after: None,
        }
    }

    pub(super) fn history(&self) -> RefMut<'a, History> {
        self.run.history.borrow_mut()
    }

    /// Returns the value, or records the breach.
    pub(super) fn check<T>(&self, outcome: Result<T, Breach>) -> Option<T> {
        outcome.map_err(|breach| self.history().record_breach(Err(breach))).ok()
    }

    /// Returns the result of a request that only a fault may keep from succeeding.
    pub(super) fn expect_success<T>(&self, outcome: Result<T, Failure>) -> Option<T> {
        match outcome {
            Err(Failure::Error(error)) => self.check(required(None, Rule::Answer, &format!("a result, not {error}"))),
            outcome => outcome.ok(),
        }
    }

    pub(super) fn random_duration(&mut self, bound_ms: u32) -> Duration {
        Duration::from_micros(self.chooser.random_below(bound_ms * 1_000).into())
    }

    pub(super) async fn pause(&mut self, bound_ms: u32) {
        self.run.servers.sleep(self.random_duration(bound_ms)).await;
    }

    /// Returns the arguments of the responses, or the first error.
    pub(super) async fn call<const N: usize>(&mut self, calls: [Value; N]) -> Result<[Value; N], Failure> {
        let responses = self.send(Request::Calls(calls.into())).await?;
        let arguments = Vec::from_iter(items(&responses).iter().map(|response| response[1].clone()));
        let wrong_count = |all: Vec<_>| Failure::Error(format!("{} responses", all.len()));
        arguments.try_into().map_err(wrong_count)
    }

    pub(super) async fn send(&mut self, mut request: Request) -> Result<Value, Failure> {
        let (run, node) = (self.run, self.chooser.random_below(NODES as u32) as usize);
        let label = format!("{}@n{}", self.label, node + 1);
        let note = |text: String| {
            run.history
                .borrow_mut()
                .note(run.servers.now(), format!("{label} {text}"))
        };
        match &mut request {
            Request::Calls(calls) => {
                note(format!("C: {calls}"));
                run.injected_bug.inspect(|bug| bug.falsify_jmap(calls));
            }
            Request::Upload(message) => note(format!("C: uploads {message}")),
        }
        self.begin = self.history().now();
        let cut_after = self.cut_after.take();
        let timer = run.servers.sleep(cut_after.unwrap_or(REPLY_TIMEOUT));
        let answer = Box::pin(run.servers.jmap(node, &run.user, request));
        let Either::Left((answer, _)) = select(answer, pin!(timer)).await else {
            note("gives up".to_owned());
            self.check(required(cut_after, Rule::Answer, "an answer in time"));
            return Err(Failure::Unknown);
        };
        let outcome = answer.inspect_err(|failure| note(format!("gets no answer: {failure:?}")));
        let outcome = outcome.and_then(|mut responses| {
            run.injected_bug.inspect(|bug| bug.falsify_jmap(&mut responses));
            note(format!("S: {responses}"));
            first_error(&responses).map_or(Ok(responses), Err)
        });
        if matches!(outcome, Err(Failure::NotDone | Failure::Unknown)) {
            let has_faults = !self.history().is_fault_free;
            self.check(required(has_faults.then_some(()), Rule::Answer, "a result"));
            self.history().report.count("JMAP requests hit by a fault");
            run.servers.sleep(RETRY_DELAY).await;
        }
        outcome
    }
}

fn first_error(responses: &Value) -> Option<Failure> {
    let error = items(responses).iter().find(|response| response[0] == "error")?;
    Some(match text(&error[1]["type"]).as_str() {
        "serverUnavailable" => Failure::NotDone,
        "serverPartialFail" => Failure::Unknown,
        other => Failure::Error(other.to_owned()),
    })
}
