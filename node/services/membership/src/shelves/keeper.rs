//! The task that owns one shelf. Only it opens and closes the shelf. It monitors the shelf, and [`Health`] decides what to do.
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
use replication::Room;
use shelf::limits::MENDED_PER_DAY_MAX;
use shelf::{ErrorClass, Incident, ScrubReport, Shelf, ShelfConfig, Trial, Verdict};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{MissedTickBehavior, interval, timeout};

use super::calls::{Calls, Pace};
use super::case::Case;
use super::health::{Action, Event, Health, State};
use super::look::{InUse, OpenFailure, ShelfOpener, no_room};
use super::scrub::{self, Scrubs};
use super::space::Space;
use super::standing::Standing;
use super::{Retire, access, garbage, mends, story};
use crate::limits::{
    SHELF_END_WITHIN, SHELF_OPEN_TIMEOUT, SLOW_AFTER, SLOW_CALLS_FOR, SLOW_CALLS_MAX, SPACE_EVERY,
    SPACE_UNANSWERED_MAX, WATCH_EVERY,
};

/// Separates the damage from the reason why the shelf is not reinitialized.
const KEPT: &str = "; it does not begin anew yet: ";

/// The published status of a shelf.
#[derive(Clone)]
pub struct ShelfSnapshot {
    pub state: State,
    /// When it entered this state, in milliseconds since 1970.
    pub since_ms: u64,
    /// The human-readable reason for the state. Empty if the shelf never had a problem.
    pub reason: String,
    /// The observations that support the reason, one per line.
    pub evidence: Vec<String>,
    /// The verdict drawn from the evidence.
    pub(super) verdict: Option<Verdict>,
    /// The data loss found at the last open. The replicas that the shelf had then are doubtful.
    pub doubt: Option<String>,
    /// When the probation of a suspect shelf ends, if there is no further incident.
    pub(crate) trusted_at: Option<Instant>,
    pub space: Option<Space>,
    pub room: Room,
    /// The handle from the last open. That shelf may have failed since.
    pub(super) opened: Option<Shelf>,
}

/// A command to a shelf's supervisor.
pub(super) enum Order {
    /// Examine the shelf now, if it is not in use. Acknowledged when the examination starts.
    Look(oneshot::Sender<()>),
    /// End the probation, if the shelf is suspect. Acknowledged on completion.
    Trust(oneshot::Sender<()>),
    /// Close the shelf and exit. Acknowledged on completion or timeout.
    End(oneshot::Sender<()>),
}

/// The result of a completed action.
enum Done {
    Released,
    Looked(Result<InUse, OpenFailure>),
    GivenUp(Result<(), String>),
}

/// An input that wakes the supervisor.
enum KeeperInput {
    Done(Done),
    Space(Option<Space>),
    Misread(Vec<Incident>),
    Order(Order),
    /// All senders of commands are dropped.
    Abandoned,
    Turn,
}

/// Opens, monitors and closes one shelf.
pub(super) struct Keeper {
    pub(super) id: ShelfId,
    /// As `node/shelf`.
    pub(super) name: String,
    pub(super) config: ShelfConfig,
    pub(super) looker: ShelfOpener,
    pub(super) standing: Arc<Standing>,
    pub(super) journal: Journal,
    pub(super) retire: Retire,
    pub(super) health: Health,
    pub(super) case: Arc<Mutex<Case>>,
    pub(super) picture: watch::Sender<ShelfSnapshot>,
    pub(super) orders: mpsc::Receiver<Order>,
    pub(super) scrubs: Arc<Scrubs>,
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
            room: Room::Enough,
            opened: None,
        }
    }
}

/// The state of the supervisor's loop.
struct KeeperState {
    doing: Option<JoinHandle<Done>>,
    /// When the current action began.
    began: Instant,
    calls: Calls,
    /// The number of the last misread seen since the shelf was opened.
    misread: u64,
    space: mpsc::Receiver<Option<Space>>,
    /// The number of consecutive failed free space checks.
    unanswered: u32,
}

impl Keeper {
    /// Manages the shelf until it receives the command to exit. `first` is the initial action.
    pub(super) async fn run(mut self, first: Action) {
        let mut watching = KeeperState {
            doing: Some(self.begin(first)),
            began: Instant::now(),
            calls: Calls::new(Instant::now()),
            misread: 0,
            space: watch_space(&self.config),
            unanswered: 0,
        };
        let mut turns = interval(WATCH_EVERY);
        turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            let in_use = self.in_use();
            let news = tokio::select! {
                done = end_of(&mut watching.doing) => KeeperInput::Done(done),
                order = self.orders.recv() => order.map_or(KeeperInput::Abandoned, KeeperInput::Order),
                Some(space) = watching.space.recv() => KeeperInput::Space(space),
                incidents = misreads(in_use, watching.misread) => KeeperInput::Misread(incidents),
                _ = turns.tick() => KeeperInput::Turn,
            };
            let (event, reason) = match news {
                KeeperInput::Done(done) => {
                    watching.misread = 0;
                    self.take(done)
                }
                KeeperInput::Space(space) => {
                    watching.unanswered = space.map_or(watching.unanswered + 1, |_| 0);
                    if let Some(shelf) = self.in_use().filter(|_| watching.unanswered >= SPACE_UNANSWERED_MAX) {
                        // Fail the shelf, so that it gets no more requests.
                        shelf.fail(ErrorClass::Link, "the free space query on its file system failed");
                    }
                    self.look_at_space(space);
                    continue;
                }
                KeeperInput::Misread(incidents) => {
                    watching.misread = incidents.last().map_or(watching.misread, |last| last.number);
                    let reason = incidents.last().map(|last| format!("it misreads: {}", last.error));
                    let reason = reason.unwrap_or_default();
                    if let Some(shelf) = self.in_use() {
                        self.case().set_misread(shelf.incidents());
                    }
                    for _ in 1..incidents.len() {
                        self.step(Event::Misread, reason.clone());
                    }
                    (Event::Misread, reason)
                }
                KeeperInput::Order(Order::End(done)) => {
                    self.end(watching.doing).await;
                    // The caller may have stopped waiting.
                    let _ = done.send(());
                    return;
                }
                KeeperInput::Order(Order::Look(begun)) => {
                    let _ = begun.send(());
                    // An administrator has attended to the shelf. Old errors would keep it closed permanently if it may not be
                    // reinitialized.
                    if self.in_use().is_none() && !self.health.may_reinitialize() {
                        *self.case() = Case::default();
                    }
                    (Event::Asked, String::new())
                }
                KeeperInput::Order(Order::Trust(done)) => {
                    self.trust();
                    let _ = done.send(());
                    continue;
                }
                KeeperInput::Abandoned => return self.end(watching.doing).await,
                KeeperInput::Turn if self.is_overdue(watching.began) => self.time_out(),
                KeeperInput::Turn => self.look_around(&mut watching.calls),
            };
            if let Some(action) = self.step(event, reason) {
                (watching.doing, watching.began) = (Some(self.begin(action)), Instant::now());
            }
        }
    }

    /// Passes an event to the state machine, and publishes any change.
    fn step(&mut self, event: Event, reason: String) -> Option<Action> {
        let action = self.health.step(event, Instant::now());
        let before = self.picture.borrow().clone();
        let (state, trusted_at) = (self.health.state(), self.health.trusted_at());
        if state == State::Healthy && before.state != state {
            self.case().close(SystemTime::now());
        }
        if state != before.state {
            let verdict = self.case().verdict();
            let now = ShelfSnapshot {
                state,
                since_ms: now_ms(),
                reason,
                evidence: self.case().evidence(),
                verdict,
                trusted_at,
                ..before.clone()
            };
            self.standing.tell(self.id, state, now.room);
            let told = match event {
                Event::Trusted => Some(story::of_trust(&self.name)),
                _ => story::of_change(&self.name, before.state, &now, Instant::now()),
            };
            if let Some((kind, text)) = told {
                let evidence = now.evidence.clone();
                self.journal.note_with(kind, Subject::Shelf(self.id), text, evidence);
            }
            self.picture.send_replace(now);
        } else if state != State::Healthy
            && (trusted_at != before.trusted_at || (!reason.is_empty() && reason != before.reason))
        {
            // A healthy shelf publishes no evidence: good disks misread occasionally, and recent misreads are shown on request.
            let evidence = self.case().evidence();
            let verdict = self.case().verdict();
            self.picture.send_modify(|picture| {
                (picture.trusted_at, picture.evidence, picture.verdict) = (trusted_at, evidence, verdict);
                if !reason.is_empty() {
                    picture.reason = reason;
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

    fn case(&self) -> MutexGuard<'_, Case> {
        self.case.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the open shelf, if it is in use.
    fn in_use(&self) -> Option<Shelf> {
        let picture = self.picture.borrow();
        picture.opened.clone().filter(|_| picture.state.is_in_use())
    }

    fn begin(&mut self, action: Action) -> JoinHandle<Done> {
        match action {
            Action::Release => {
                let opened = self.picture.borrow().opened.clone();
                // Wait without a timeout: the shelf must not be reopened before it is closed.
                let release = move || while opened.as_ref().is_some_and(|shelf| !shelf.close(SHELF_END_WITHIN)) {};
                tokio::spawn(async move {
                    // Should it panic, the database itself still refuses to be opened twice.
                    let _ = spawn_blocking(release).await;
                    Done::Released
                })
            }
            Action::Look => {
                self.config.epoch += 1;
                let anew = self.health.may_reinitialize();
                let looking = tokio::spawn(self.looker.clone().look(self.config.clone(), self.case.clone(), anew));
                tokio::spawn(async move { Done::Looked(looking.await.unwrap_or_else(|error| Err(error.into()))) })
            }
            Action::GiveUp => give_up(&self.retire, self.id),
        }
    }

    fn take(&mut self, done: Done) -> (Event, String) {
        match done {
            Done::Released => (Event::Released, self.picture.borrow().reason.clone()),
            Done::Looked(Ok(InUse { shelf, doubt })) => {
                if self.health.state() == State::Stalled {
                    // The timeout may have marked the shelf as away after the open marked it as back.
                    self.looker.replicator.shelf_is_back(self.id);
                }
                self.begin_upkeep(shelf.clone());
                self.picture.send_modify(|picture| {
                    (picture.opened, picture.doubt) = (Some(shelf), doubt.clone());
                });
                if let Some(lost) = doubt {
                    let (kind, text) = story::of_doubt(&self.name, &lost);
                    let evidence = self.case().evidence();
                    self.journal.note_with(kind, Subject::Shelf(self.id), text, evidence);
                    return (
                        Event::OpenedInDoubt,
                        format!("{lost}; the replicas that it had do not run"),
                    );
                }
                let reason = self.picture.borrow().reason.clone();
                match reason.is_empty() {
                    true => (Event::Opened, reason),
                    false => (Event::Opened, format!("it is back after this: {reason}")),
                }
            }
            Done::GivenUp(Ok(())) => (Event::GivenUp, self.picture.borrow().reason.clone()),
            Done::GivenUp(Err(why)) => {
                let before = self.picture.borrow().reason.clone();
                let (damage, _) = before.split_once(KEPT).unwrap_or((&before, ""));
                (Event::Kept, format!("{damage}{KEPT}{why}. {}", story::WAY_OUT))
            }
            Done::Looked(Err(trouble)) => {
                self.looker.replicator.shelf_is_away(self.id);
                (Event::NotOpened(trouble.finding), trouble.reason)
            }
        }
    }

    /// Starts the background tasks of a shelf in use. They end when the shelf is closed.
    fn begin_upkeep(&self, shelf: Shelf) {
        tokio::spawn(access::run(shelf.clone()));
        let replicator = self.looker.replicator.clone();
        tokio::spawn(garbage::run(
            shelf.clone(),
            replicator,
            self.scrubs.clone(),
            self.looker.marks,
        ));
        let (name, id, journal) = (self.name.clone(), self.id, self.journal.clone());
        tokio::spawn(mends::run(shelf.repaired_in_use(), move |pieces| {
            let (kind, text) = story::of_mends(&name, pieces);
            journal.note(kind, Subject::Shelf(id), text);
        }));
        let (name, id, journal) = (self.name.clone(), self.id, self.journal.clone());
        let tell = move |report: &ScrubReport| {
            let (kind, text) = story::of_scrub(&name, report);
            journal.note(kind, Subject::Shelf(id), text);
        };
        tokio::spawn(scrub::run(
            shelf,
            self.looker.replicator.clone(),
            self.scrubs.clone(),
            tell,
        ));
    }

    /// Whether an open that started at `began` has timed out, and that is not reported yet.
    fn is_overdue(&self, began: Instant) -> bool {
        self.health.is_opening() && self.health.state() != State::Stalled && began.elapsed() >= SHELF_OPEN_TIMEOUT
    }

    /// Reports an open that hangs. Its thread cannot be stopped; the other shelves are not affected.
    fn time_out(&self) -> (Event, String) {
        let reason = format!("opening it has not finished after {} s", SHELF_OPEN_TIMEOUT.as_secs());
        self.looker.replicator.shelf_is_away(self.id);
        (Event::OpenTimedOut, reason)
    }

    /// Runs one periodic check of a shelf in use.
    fn look_around(&self, calls: &mut Calls) -> (Event, String) {
        let Some(shelf) = self.in_use() else {
            return (Event::Tick, String::new());
        };
        let name = &self.name;
        match calls.look(shelf.oldest_in_flight(), Instant::now()) {
            Pace::Hangs(call) => {
                let detail = format!("{} has not returned for {} s", call.operation, call.age.as_secs());
                shelf.fail(ErrorClass::Stalled, &detail);
            }
            Pace::TooSlow(call) => {
                // Move leadership to any better shelf, even one on probation.
                self.looker.replicator.shelf_is_away(self.id);
                let reason = format!("{} took over {} s", call.operation, call.age.as_secs());
                return (Event::Unfit, reason);
            }
            Pace::OftenSlow(call) => {
                let (times, within, operation) = (SLOW_CALLS_MAX, SLOW_CALLS_FOR.as_secs(), call.operation);
                let each = SLOW_AFTER.as_secs();
                let reason =
                    format!("{times} calls within {within} s took over {each} s each, the last one: {operation}");
                return (Event::Unfit, reason);
            }
            Pace::Slow(call) => {
                let (operation, age_ms) = (call.operation, call.age.as_millis());
                tracing::warn!(shelf = name, operation, age_ms, "disk is slow");
            }
            Pace::Recovered if shelf.failure().is_none() => self.looker.replicator.shelf_is_back(self.id),
            Pace::Recovered | Pace::Well => {}
        }
        let mended = shelf.repaired_recently();
        match shelf.failure() {
            Some(error) => {
                let hangs = error.class() == ErrorClass::Stalled;
                let mut case = self.case();
                case.set_misread(shelf.incidents());
                let judged = case.note(Trial::Failed(error));
                (Event::Ended { hangs }, judged.because)
            }
            None if mended > MENDED_PER_DAY_MAX => {
                let reason =
                    format!("its disk is degrading: {mended} pieces were replaced by good copies within a day");
                (Event::Unfit, reason)
            }
            None => (Event::Tick, String::new()),
        }
    }

    /// Records the free space, and fails a shelf that has run out of it.
    fn look_at_space(&self, space: Option<Space>) {
        let before = self.picture.borrow().clone();
        let room = space.map_or(Room::Enough, |space| self.looker.marks.room(space, before.room));
        if let (Some(space), Room::Nothing, Some(shelf)) = (space, room, &before.opened)
            && before.state.is_in_use()
        {
            shelf.fail(ErrorClass::Full, &no_room(space));
        }
        if room != before.room {
            self.standing.tell(self.id, before.state, room);
            if let Some((kind, text)) = story::of_room(&self.name, before.room, room) {
                self.journal.note(kind, Subject::Shelf(self.id), text);
            }
        }
        self.picture
            .send_modify(|picture| (picture.space, picture.room) = (space, room));
    }

    /// Closes the shelf. Stops waiting if the disk hangs.
    async fn end(&self, doing: Option<JoinHandle<Done>>) {
        let closing = async {
            let being_opened = match doing {
                Some(doing) => match doing.await {
                    Ok(Done::Looked(Ok(in_use))) => Some(in_use.shelf),
                    _ => None,
                },
                None => None,
            };
            let opened = being_opened.or_else(|| self.picture.borrow().opened.clone());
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
fn give_up(retire: &Retire, shelf: ShelfId) -> JoinHandle<Done> {
    let retiring = tokio::spawn(retire(shelf));
    tokio::spawn(async move { Done::GivenUp(retiring.await.unwrap_or_else(|error| Err(error.to_string()))) })
}

/// Waits for the action in progress; stays pending if there is none. Cancel safe.
async fn end_of(doing: &mut Option<JoinHandle<Done>>) -> Done {
    let done = match doing {
        Some(doing) => doing.await.ok(),
        None => None,
    };
    // A handle panics if it is polled after its end.
    *doing = None;
    match done {
        Some(done) => done,
        // The task was cancelled because the process is exiting.
        None => pending().await,
    }
}

/// Waits for misreads of a shelf in use after incident number `seen`. Cancel safe.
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
    let look = move || {
        while sender.blocking_send(Space::of(&dir)).is_ok() {
            std::thread::sleep(SPACE_EVERY);
        }
    };
    if let Err(error) = std::thread::Builder::new().name(name).spawn(look) {
        tracing::error!(%error, "failed to spawn the thread that checks the free space of a shelf");
    }
    receiver
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_panic_while_replicas_are_retired_is_a_refusal() {
        let retire: Retire = Arc::new(|_| Box::pin(async { panic!("a mistake") }));
        let mut doing = Some(give_up(&retire, ShelfId([1; 16])));
        let done = timeout(WATCH_EVERY, end_of(&mut doing)).await;
        assert!(matches!(done, Ok(Done::GivenUp(Err(why))) if why.contains("a mistake")));
        assert!(doing.is_none());
    }
}
