//! The task that owns one shelf. Only this task opens and closes the shelf. The task monitors the shelf, and [`Health`] decides
//! what to do.
//!
//! Invariants
//! - The supervisor never blocks on a disk. Operations that may hang run in separate tasks and threads, one at a time. Other code
//!   reads the published status.
//! - Every status change is reported: to the groups at once, and to the journal with its reasons.

use std::future::pending;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Instant, SystemTime};

use cluster_directory::Subject;
use mail_model::ShelfId;
use node_base::clock::now_ms;
use node_base::events::Journal;
use replication::FreeSpaceClass;
use shelf::limits::MENDED_PER_DAY_MAX;
use shelf::{ErrorClass, Incident, RecoveryEvent, ScrubReport, Shelf, ShelfConfig, Verdict};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{MissedTickBehavior, interval, timeout};

use super::calls::{CallLatency, CallMonitor};
use super::condition::ShelfConditions;
use super::fault_history::FaultHistory;
use super::health::{Action, Event, Health, State};
use super::opener::{InUse, OpenFailure, ShelfOpener, no_space_reason};
use super::scrub::{self, ScrubState};
use super::space::Space;
use super::{RetireFn, access, garbage, messages, repairs};
use crate::limits::{
    SHELF_END_WITHIN, SHELF_OPEN_TIMEOUT, SLOW_AFTER, SLOW_CALLS_FOR, SLOW_CALLS_MAX, SPACE_EVERY,
    SPACE_UNANSWERED_MAX, WATCH_EVERY,
};

/// Separates, in a status text, the description of the damage from the reason why the shelf is not reinitialized.
const REINIT_BLOCKED: &str = "; it does not begin anew yet: ";

/// The published status of a shelf.
#[derive(Clone)]
pub struct ShelfSnapshot {
    /// The condition of the shelf, as its supervisor judges it.
    pub state: State,
    /// When the shelf entered this state, in milliseconds since 1970.
    pub since_ms: u64,
    /// The human-readable reason for the state. Empty if the shelf never had a problem.
    pub reason: String,
    /// The observations that support the reason, one per line.
    pub evidence: Vec<String>,
    /// The verdict drawn from the evidence.
    pub(super) verdict: Option<Verdict>,
    /// Describes the data loss found when the shelf was last opened. The replicas that the shelf had at that time are doubtful.
    pub doubt: Option<String>,
    /// When the probation of a suspect shelf ends, if there is no further incident.
    pub(crate) trusted_at: Option<Instant>,
    /// The size and usage of the shelf's file system, if known.
    pub space: Option<Space>,
    /// How scarce free space is on the shelf.
    pub space_level: FreeSpaceClass,
    /// The handle from the last time the shelf was opened. The shelf may have failed since.
    pub(super) opened: Option<Shelf>,
}

/// A command to a shelf's supervisor.
pub(super) enum SupervisorCommand {
    /// Examine the shelf now, if it is not in use. Acknowledged when the examination starts.
    Examine(oneshot::Sender<()>),
    /// End the probation, if the shelf is suspect. Acknowledged on completion.
    Trust(oneshot::Sender<()>),
    /// Close the shelf and exit. Acknowledged on completion or timeout.
    Shutdown(oneshot::Sender<()>),
}

/// The result of a completed action.
enum ActionResult {
    Released,
    Examined(Result<InUse, OpenFailure>),
    GivenUp(Result<(), String>),
}

/// An input that wakes the supervisor.
enum SupervisorInput {
    Done(ActionResult),
    Space(Option<Space>),
    Misread(Vec<Incident>),
    Command(SupervisorCommand),
    /// All command senders have been dropped.
    Abandoned,
    Tick,
}

/// Opens, monitors and closes one shelf.
pub(super) struct ShelfSupervisor {
    pub(super) id: ShelfId,
    /// The qualified name, `node/shelf`.
    pub(super) name: String,
    pub(super) config: ShelfConfig,
    pub(super) opener: ShelfOpener,
    pub(super) conditions: Arc<ShelfConditions>,
    pub(super) journal: Journal,
    pub(super) retire: RetireFn,
    pub(super) health: Health,
    pub(super) history: Arc<Mutex<FaultHistory>>,
    pub(super) status: watch::Sender<ShelfSnapshot>,
    pub(super) commands: mpsc::Receiver<SupervisorCommand>,
    pub(super) scrubs: Arc<ScrubState>,
}

impl ShelfSnapshot {
    pub(super) fn starting() -> Self {
        Self {
            state: State::Starting,
            since_ms: now_ms(),
            reason: String::new(),
            evidence: Vec::new(),
            verdict: None,
            doubt: None,
            trusted_at: None,
            space: None,
            space_level: FreeSpaceClass::Enough,
            opened: None,
        }
    }
}

/// The state of the supervisor's loop.
struct LoopState {
    current_action: Option<JoinHandle<ActionResult>>,
    /// When the current action began.
    began: Instant,
    calls: CallMonitor,
    /// The number of the last misread seen since the shelf was opened.
    last_misread: u64,
    space: mpsc::Receiver<Option<Space>>,
    /// The number of consecutive failed free space checks.
    failed_space_checks: u32,
}

impl ShelfSupervisor {
    /// Manages the shelf until the shutdown command arrives, starting with `first_action`.
    pub(super) async fn run(mut self, first: Action) {
        let mut state = LoopState {
            current_action: Some(self.start_action(first)),
            began: Instant::now(),
            calls: CallMonitor::new(Instant::now()),
            last_misread: 0,
            space: watch_space(&self.config),
            failed_space_checks: 0,
        };
        let mut ticker = interval(WATCH_EVERY);
        ticker.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let in_use = self.in_use();
            let input = tokio::select! {
                done = wait_for_action(&mut state.current_action) => SupervisorInput::Done(done),
                order = self.commands.recv() => order.map_or(SupervisorInput::Abandoned, SupervisorInput::Command),
                Some(space) = state.space.recv() => SupervisorInput::Space(space),
                incidents = misreads(in_use, state.last_misread) => SupervisorInput::Misread(incidents),
                _ = ticker.tick() => SupervisorInput::Tick,
            };
            let (event, reason) = match input {
                SupervisorInput::Done(done) => {
                    state.last_misread = 0;
                    self.finish_action(done)
                }
                SupervisorInput::Space(space) => {
                    state.failed_space_checks = space.map_or(state.failed_space_checks + 1, |_| 0);
                    if let Some(shelf) = self
                        .in_use()
                        .filter(|_| state.failed_space_checks >= SPACE_UNANSWERED_MAX)
                    {
                        // Fail the shelf, so that it receives no more requests.
                        shelf.fail(ErrorClass::Link, "the free space query on its file system failed");
                    }
                    self.update_space(space);
                    continue;
                }
                SupervisorInput::Misread(incidents) => {
                    state.last_misread = incidents.last().map_or(state.last_misread, |last| last.number);
                    let reason = incidents.last().map(|last| format!("it misreads: {}", last.error));
                    let reason = reason.unwrap_or_default();
                    if let Some(shelf) = self.in_use() {
                        self.lock_history().set_misread(shelf.incidents());
                    }
                    for _ in 1..incidents.len() {
                        self.step(Event::Misread, reason.clone());
                    }
                    (Event::Misread, reason)
                }
                SupervisorInput::Command(SupervisorCommand::Shutdown(done)) => {
                    self.shut_down(state.current_action).await;
                    // The caller may have stopped waiting.
                    let _ = done.send(());
                    return;
                }
                SupervisorInput::Command(SupervisorCommand::Examine(begun)) => {
                    let _ = begun.send(());
                    // An administrator has attended to the shelf, so clear its history. Otherwise old errors would permanently
                    // keep closed a shelf that may not be reinitialized.
                    if self.in_use().is_none() && !self.health.may_reinitialize() {
                        *self.lock_history() = FaultHistory::default();
                    }
                    (Event::ExamineRequested, String::new())
                }
                SupervisorInput::Command(SupervisorCommand::Trust(done)) => {
                    self.trust();
                    let _ = done.send(());
                    continue;
                }
                SupervisorInput::Abandoned => return self.shut_down(state.current_action).await,
                SupervisorInput::Tick if self.is_overdue(state.began) => self.time_out(),
                SupervisorInput::Tick => self.check_periodically(&mut state.calls),
            };
            if let Some(action) = self.step(event, reason) {
                (state.current_action, state.began) = (Some(self.start_action(action)), Instant::now());
            }
        }
    }

    /// Passes an event to the state machine, and publishes any change.
    fn step(&mut self, event: Event, reason: String) -> Option<Action> {
        let action = self.health.step(event, Instant::now());
        let before = self.status.borrow().clone();
        let (state, trusted_at) = (self.health.state(), self.health.trusted_at());
        if state == State::Healthy && before.state != state {
            self.lock_history().reset(SystemTime::now());
        }
        if state != before.state {
            let verdict = self.lock_history().verdict();
            let now = ShelfSnapshot {
                state,
                since_ms: now_ms(),
                reason,
                evidence: self.lock_history().evidence(),
                verdict,
                trusted_at,
                ..before.clone()
            };
            self.conditions.update(self.id, state, now.space_level);
            let journal_event = match event {
                Event::Trusted => Some(messages::trust_event(&self.name)),
                _ => messages::state_change_event(&self.name, before.state, &now, Instant::now()),
            };
            if let Some((kind, text)) = journal_event {
                let evidence = now.evidence.clone();
                self.journal
                    .record_with_evidence(kind, Subject::Shelf(self.id), text, evidence);
            }
            self.status.send_replace(now);
        } else if state != State::Healthy
            && (trusted_at != before.trusted_at || (!reason.is_empty() && reason != before.reason))
        {
            // A healthy shelf publishes no evidence: good disks misread occasionally, and recent misreads are shown on request.
            let evidence = self.lock_history().evidence();
            let verdict = self.lock_history().verdict();
            self.status.send_modify(|status| {
                (status.trusted_at, status.evidence, status.verdict) = (trusted_at, evidence, verdict);
                if !reason.is_empty() {
                    status.reason = reason;
                }
            });
        }
        action
    }

    /// Ends a probation.
    fn trust(&mut self) {
        if let Some(shelf) = self.in_use().filter(|_| self.health.state() == State::Suspect) {
            // Otherwise today's repaired pieces would start the next probation at once.
            shelf.reset_repaired();
            self.step(Event::Trusted, String::new());
        }
    }

    fn lock_history(&self) -> MutexGuard<'_, FaultHistory> {
        self.history.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the open shelf, if it is in use.
    fn in_use(&self) -> Option<Shelf> {
        let status = self.status.borrow();
        status.opened.clone().filter(|_| status.state.is_in_use())
    }

    fn start_action(&mut self, action: Action) -> JoinHandle<ActionResult> {
        match action {
            Action::Release => {
                let opened = self.status.borrow().opened.clone();
                // Wait without a timeout: the shelf must not be reopened before it is closed.
                let release = move || while opened.as_ref().is_some_and(|shelf| !shelf.close(SHELF_END_WITHIN)) {};
                tokio::spawn(async move {
                    // If this task panics, the database itself still refuses to be opened twice.
                    let _ = spawn_blocking(release).await;
                    ActionResult::Released
                })
            }
            Action::Examine => {
                self.config.epoch += 1;
                let may_reinitialize = self.health.may_reinitialize();
                let opening = tokio::spawn(self.opener.clone().examine_and_open(
                    self.config.clone(),
                    self.history.clone(),
                    may_reinitialize,
                ));
                tokio::spawn(
                    async move { ActionResult::Examined(opening.await.unwrap_or_else(|error| Err(error.into()))) },
                )
            }
            Action::GiveUp => give_up(&self.retire, self.id),
        }
    }

    fn finish_action(&mut self, done: ActionResult) -> (Event, String) {
        match done {
            ActionResult::Released => (Event::Released, self.status.borrow().reason.clone()),
            ActionResult::Examined(Ok(InUse { shelf, doubt })) => {
                if self.health.state() == State::Stalled {
                    // The timeout may have marked the shelf as unavailable after the open marked it as available.
                    self.opener.replicator.mark_shelf_available(self.id);
                }
                self.start_background_tasks(shelf.clone());
                self.status.send_modify(|status| {
                    (status.opened, status.doubt) = (Some(shelf), doubt.clone());
                });
                if let Some(lost) = doubt {
                    let (kind, text) = messages::doubt_event(&self.name, &lost);
                    let evidence = self.lock_history().evidence();
                    self.journal
                        .record_with_evidence(kind, Subject::Shelf(self.id), text, evidence);
                    return (
                        Event::OpenedInDoubt,
                        format!("{lost}; the replicas that it had do not run"),
                    );
                }
                let reason = self.status.borrow().reason.clone();
                match reason.is_empty() {
                    true => (Event::Opened, reason),
                    false => (Event::Opened, format!("it is back after this: {reason}")),
                }
            }
            ActionResult::GivenUp(Ok(())) => (Event::GivenUp, self.status.borrow().reason.clone()),
            ActionResult::GivenUp(Err(why)) => {
                let before = self.status.borrow().reason.clone();
                let (damage, _) = before.split_once(REINIT_BLOCKED).unwrap_or((&before, ""));
                (
                    Event::RetireRefused,
                    format!("{damage}{REINIT_BLOCKED}{why}. {}", messages::RECOVERY_ADVICE),
                )
            }
            ActionResult::Examined(Err(failure)) => {
                self.opener.replicator.mark_shelf_unavailable(self.id);
                (Event::NotOpened(failure.finding), failure.reason)
            }
        }
    }

    /// Starts the background tasks of a shelf in use. They end when the shelf is closed.
    fn start_background_tasks(&self, shelf: Shelf) {
        tokio::spawn(access::run(shelf.clone()));
        let replicator = self.opener.replicator.clone();
        tokio::spawn(garbage::run(
            shelf.clone(),
            replicator,
            self.scrubs.clone(),
            self.opener.marks,
        ));
        let (name, id, journal) = (self.name.clone(), self.id, self.journal.clone());
        tokio::spawn(repairs::run(shelf.repaired_in_use(), move |pieces| {
            let (kind, text) = messages::repair_event(&name, pieces);
            journal.record(kind, Subject::Shelf(id), text);
        }));
        let (name, id, journal) = (self.name.clone(), self.id, self.journal.clone());
        let on_report = move |report: &ScrubReport| {
            let (kind, text) = messages::scrub_event(&name, report);
            journal.record(kind, Subject::Shelf(id), text);
        };
        tokio::spawn(scrub::run(
            shelf,
            self.opener.replicator.clone(),
            self.scrubs.clone(),
            on_report,
        ));
    }

    /// Whether an open that began at `started_at` has timed out and the timeout is not reported yet.
    fn is_overdue(&self, began: Instant) -> bool {
        self.health.is_opening() && self.health.state() != State::Stalled && began.elapsed() >= SHELF_OPEN_TIMEOUT
    }

    /// Reports an open that hangs. Its thread cannot be stopped; the other shelves are not affected.
    fn time_out(&self) -> (Event, String) {
        let reason = format!("opening it has not finished after {} s", SHELF_OPEN_TIMEOUT.as_secs());
        self.opener.replicator.mark_shelf_unavailable(self.id);
        (Event::OpenTimedOut, reason)
    }

    /// Runs one periodic check of a shelf in use.
    fn check_periodically(&self, calls: &mut CallMonitor) -> (Event, String) {
        let Some(shelf) = self.in_use() else {
            return (Event::Tick, String::new());
        };
        let name = &self.name;
        match calls.check(shelf.oldest_in_flight(), Instant::now()) {
            CallLatency::Hung(call) => {
                let detail = format!("{} has not returned for {} s", call.operation, call.age.as_secs());
                shelf.fail(ErrorClass::Stalled, &detail);
            }
            CallLatency::TooSlow(call) => {
                // Move leadership to any better shelf, even one on probation.
                self.opener.replicator.mark_shelf_unavailable(self.id);
                let reason = format!("{} took over {} s", call.operation, call.age.as_secs());
                return (Event::Unfit, reason);
            }
            CallLatency::OftenSlow(call) => {
                let (times, within, operation) = (SLOW_CALLS_MAX, SLOW_CALLS_FOR.as_secs(), call.operation);
                let each = SLOW_AFTER.as_secs();
                let reason =
                    format!("{times} calls within {within} s took over {each} s each, the last one: {operation}");
                return (Event::Unfit, reason);
            }
            CallLatency::Slow(call) => {
                let (operation, age_ms) = (call.operation, call.age.as_millis());
                tracing::warn!(shelf = name, operation, age_ms, "disk is slow");
            }
            CallLatency::Recovered if shelf.failure().is_none() => self.opener.replicator.mark_shelf_available(self.id),
            CallLatency::Recovered | CallLatency::Normal => {}
        }
        let mended = shelf.repaired_recently();
        match shelf.failure() {
            Some(error) => {
                let hangs = error.class() == ErrorClass::Stalled;
                let mut case = self.lock_history();
                case.set_misread(shelf.incidents());
                let judged = case.record(RecoveryEvent::Failed(error));
                (Event::Failed { hangs }, judged.reason)
            }
            None if mended > MENDED_PER_DAY_MAX => {
                let reason =
                    format!("its disk is degrading: {mended} pieces were replaced by good copies within a day");
                (Event::Unfit, reason)
            }
            None => (Event::Tick, String::new()),
        }
    }

    /// Records the free space, and fails the shelf if it has run out of space.
    fn update_space(&self, space: Option<Space>) {
        let before = self.status.borrow().clone();
        let room = space.map_or(FreeSpaceClass::Enough, |space| {
            self.opener.marks.space_level(space, before.space_level)
        });
        if let (Some(space), FreeSpaceClass::Nothing, Some(shelf)) = (space, room, &before.opened)
            && before.state.is_in_use()
        {
            shelf.fail(ErrorClass::Full, &no_space_reason(space));
        }
        if room != before.space_level {
            self.conditions.update(self.id, before.state, room);
            if let Some((kind, text)) = messages::space_event(&self.name, before.space_level, room) {
                self.journal.record(kind, Subject::Shelf(self.id), text);
            }
        }
        self.status
            .send_modify(|status| (status.space, status.space_level) = (space, room));
    }

    /// Closes the shelf. Stops waiting if the disk hangs.
    async fn shut_down(&self, action: Option<JoinHandle<ActionResult>>) {
        let closing = async {
            let being_opened = match action {
                Some(action) => match action.await {
                    Ok(ActionResult::Examined(Ok(in_use))) => Some(in_use.shelf),
                    _ => None,
                },
                None => None,
            };
            let opened = being_opened.or_else(|| self.status.borrow().opened.clone());
            let Some(shelf) = opened else { return true };
            spawn_blocking(move || shelf.close(SHELF_END_WITHIN))
                .await
                .unwrap_or(false)
        };
        if !timeout(SHELF_END_WITHIN, closing).await.unwrap_or(false) {
            tracing::warn!(shelf = %self.name, "shelf did not close cleanly; no data is lost");
        }
    }
}

/// Retires the replicas of a shelf. A panic counts as a refusal, so the supervisor retries.
fn give_up(retire: &RetireFn, shelf: ShelfId) -> JoinHandle<ActionResult> {
    let retiring = tokio::spawn(retire(shelf));
    tokio::spawn(async move { ActionResult::GivenUp(retiring.await.unwrap_or_else(|error| Err(error.to_string()))) })
}

/// Waits for the action in progress; stays pending if there is none. Cancel safe.
async fn wait_for_action(action: &mut Option<JoinHandle<ActionResult>>) -> ActionResult {
    let done = match action {
        Some(action) => action.await.ok(),
        None => None,
    };
    // A `JoinHandle` panics if it is polled after completion.
    *action = None;
    match done {
        Some(done) => done,
        // The task was cancelled because the process is exiting.
        None => pending().await,
    }
}

/// Waits for misreads of a shelf in use that are newer than incident number `last_seen`. Cancel safe.
async fn misreads(shelf: Option<Shelf>, seen: u64) -> Vec<Incident> {
    match shelf {
        Some(shelf) => shelf.incidents_after(seen).await,
        None => pending().await,
    }
}

/// Polls the free space on a separate thread, because the file system may hang. The thread exits when the receiver is dropped.
fn watch_space(config: &ShelfConfig) -> mpsc::Receiver<Option<Space>> {
    let (sender, receiver) = mpsc::channel(1);
    let (dir, name) = (config.dir.clone(), format!("{}-space", config.name));
    let poll = move || {
        while sender.blocking_send(Space::of(&dir)).is_ok() {
            std::thread::sleep(SPACE_EVERY);
        }
    };
    if let Err(error) = std::thread::Builder::new().name(name).spawn(poll) {
        tracing::error!(%error, "failed to spawn the thread that checks the free space of a shelf");
    }
    receiver
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn panic_while_retiring_replicas_counts_as_a_refusal() {
        let retire: RetireFn = Arc::new(|_| Box::pin(async { panic!("a mistake") }));
        let mut doing = Some(give_up(&retire, ShelfId([1; 16])));
        let done = timeout(WATCH_EVERY, wait_for_action(&mut doing)).await;
        assert!(matches!(done, Ok(ActionResult::GivenUp(Err(why))) if why.contains("a mistake")));
        assert!(doing.is_none());
    }
}
