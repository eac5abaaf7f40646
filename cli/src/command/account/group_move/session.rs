//! Sends the requests of `holdfast account move`, and polls until all its accounts have an outcome. Any node can answer each call.

use std::collections::BTreeSet;

use admin_api::{AccountMoveRow, GetAccountMoves, MoveTarget, StartAccountMoves, StopAccountMoves};
use cluster_config::limits::ACCOUNT_MOVES_PER_CALL;
use tokio::time::{Instant, sleep};

use super::job::Job;
use super::status::describe;
use crate::admin_client::{AdminClient, CallError};
use crate::command::note;
use crate::limits::{ACCOUNT_MOVE_ERROR_TIMEOUT, ACCOUNT_MOVE_POLL_INTERVAL};
use crate::output;
use crate::progress::Progress;

/// What the command does to its accounts.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Action {
    Start(MoveTarget),
    Stop,
}

/// A call on which the command has given up.
pub(super) struct CallFailure {
    pub(super) error: CallError,
    /// Whether the call was a request, and one of its attempts may have taken effect.
    pub(super) is_uncertain: bool,
}

/// One run of the command.
pub(super) struct Session<'a> {
    pub(super) client: &'a AdminClient,
    pub(super) progress: &'a Progress,
    pub(super) action: &'a Action,
    pub(super) waits: bool,
    pub(super) accepts_risk: bool,
    pub(super) is_quiet: bool,
}

impl Session<'_> {
    /// Returns when all jobs have ended. Cancel safe: the jobs show how far it has got.
    pub(super) async fn run(&self, jobs: &mut [Job]) -> Result<(), CallFailure> {
        let (mut last_answer_at, mut shown_notes) = (Instant::now(), BTreeSet::new());
        loop {
            while jobs.iter().any(Job::is_ready) {
                self.request(jobs).await.map_err(|error| CallFailure {
                    is_uncertain: !error.is_refusal(),
                    error,
                })?;
                last_answer_at = Instant::now();
            }
            if jobs.iter().all(Job::has_ended) {
                return Ok(());
            }
            sleep(ACCOUNT_MOVE_POLL_INTERVAL).await;
            match self.poll(jobs, &mut shown_notes).await {
                Ok(()) => last_answer_at = Instant::now(),
                Err(error) if !error.is_refusal() && last_answer_at.elapsed() < ACCOUNT_MOVE_ERROR_TIMEOUT => {
                    self.progress.set_message("waiting for the nodes");
                }
                Err(error) => {
                    let is_uncertain = false;
                    return Err(CallFailure { error, is_uncertain });
                }
            }
        }
    }

    /// Sends one request, for the first jobs that are ready.
    async fn request(&self, jobs: &mut [Job]) -> Result<(), CallError> {
        let (batch, addresses) = next_batch(jobs, Job::is_ready);
        match self.action {
            Action::Start(target) => {
                let (target, discards_superseded) = (target.clone(), self.accepts_risk);
                let replies = self
                    .client
                    .call_with_retries(&StartAccountMoves {
                        addresses,
                        target,
                        discards_superseded,
                    })
                    .await?;
                for (job, reply) in batch.into_iter().zip(replies) {
                    job.started(reply, self.waits);
                    self.show_error(job);
                }
            }
            Action::Stop => {
                self.client.call_with_retries(&StopAccountMoves { addresses }).await?;
                batch.into_iter().for_each(Job::stop_requested);
            }
        }
        Ok(())
    }

    /// Asks about the first jobs that have not ended. The cluster works on them in about the same order.
    async fn poll(&self, jobs: &mut [Job], shown_notes: &mut BTreeSet<String>) -> Result<(), CallError> {
        let (batch, addresses) = next_batch(jobs, |job| !job.has_ended());
        let rows = self.client.call_any(&GetAccountMoves { addresses }).await?;
        let mut open_rows = Vec::new();
        for (job, row) in batch.into_iter().zip(rows) {
            job.update(row.as_ref());
            self.show_error(job);
            let Some(row) = row.filter(|_| !job.has_ended()) else {
                continue;
            };
            if let Some(text) = delay_note(job, &row).filter(|_| !self.is_quiet)
                && shown_notes.insert(text.clone())
            {
                self.show_note(&text);
            }
            open_rows.push(row);
        }
        let ended = jobs.iter().filter(|job| job.has_ended()).count();
        let (message, fraction) = summary(&open_rows, ended, jobs.len());
        self.progress.set_fraction(message, fraction);
        Ok(())
    }

    fn show_error(&self, job: &Job) {
        if let Some(error) = &job.error {
            self.show_note(&format!("{}: {error}", job.address));
        }
    }

    fn show_note(&self, text: &str) {
        self.progress.suspend(|| note(&output::escaped(text)));
    }
}

/// The jobs of one call, and their addresses.
fn next_batch(jobs: &mut [Job], is_wanted: impl Fn(&Job) -> bool) -> (Vec<&mut Job>, Vec<String>) {
    let wanted = jobs.iter_mut().filter(|job| is_wanted(job));
    let batch = Vec::from_iter(wanted.take(ACCOUNT_MOVES_PER_CALL));
    let addresses = batch.iter().map(|job| job.address.clone()).collect();
    (batch, addresses)
}

/// Why a job waits for something other than its own move.
fn delay_note(job: &Job, row: &AccountMoveRow) -> Option<String> {
    match row.unanswered_group {
        Some(group) => Some(format!("waiting for group {group}, which does not answer")),
        None if job.is_blocked() => Some(format!(
            "{} waits for the end of its previous move: {}",
            job.address,
            describe(row)
        )),
        None => None,
    }
}

/// The text of the progress line, and the part that is done.
fn summary(open_rows: &[AccountMoveRow], ended: usize, total: usize) -> (String, f64) {
    let copies = Vec::from_iter(open_rows.iter().filter_map(|row| row.progress));
    let copied_parts = copies
        .iter()
        .map(|copy| copy.copied_bytes as f64 / copy.bytes.max(1) as f64);
    let fraction = (ended as f64 + copied_parts.sum::<f64>()) / total as f64;
    let message = match open_rows {
        [row] if total == 1 => describe(row),
        _ => format!("{ended} of {total} accounts, {} being copied", copies.len()),
    };
    (message, fraction)
}

#[cfg(test)]
mod tests {
    use admin_api::{AccountMoveState, CopyProgress};

    use super::*;

    #[test]
    fn progress_counts_ended_accounts_and_the_copied_part_of_the_others() {
        let rows = [AccountMoveRow {
            state: AccountMoveState::Copying,
            progress: Some(CopyProgress {
                copied_bytes: 512,
                bytes: 1_024,
                copied_messages: 3,
                messages: 8,
            }),
            ..AccountMoveRow::default()
        }];
        let one = "copying: 512 B of about 1.0 KiB, 3 of about 8 messages";
        assert_eq!(summary(&rows, 0, 1), (one.to_owned(), 0.5));
        assert_eq!(
            summary(&rows, 1, 2),
            ("1 of 2 accounts, 1 being copied".to_owned(), 0.75)
        );
    }
}
