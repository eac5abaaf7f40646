//! The shelves of this node. Each has a [`supervisor`] that opens and closes it, following the table in
//! `docs/developer/shelves.md` ([`health`]). Other code uses the handles defined here.
//!
//! Invariants
//! - A shelf that is missing, foreign, damaged or doubtful is not modified; the others continue (P4).
//! - A hung disk blocks only its own shelf.
//!
//! Must not know: where replicas ought to be, what administrators ask.

mod access;
mod calls;
mod case;
mod garbage;
mod health;
mod keeper;
mod look;
mod mends;
mod mount;
mod replace;
mod scrub;
mod set;
mod space;
mod standing;
mod story;

use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster_config::admin::{ShelfRow, ShelfState};
use futures::future::{BoxFuture, join_all};
use mail_model::{NodeId, ShelfId};
use node_base::events::Journal;
use node_base::replicator::NodeReplicator;
use replication::Room;
use shelf::{Examination, SharedPool, Shelf, ShelfConfig, ShelfError};
use tokio::sync::{Semaphore, mpsc, oneshot, watch};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use self::case::Case;
use self::health::{Health, State};
pub use self::keeper::ShelfSnapshot;
use self::keeper::{Keeper, Order};
use self::look::ShelfOpener;
pub use self::look::machine_of;
use self::scrub::Scrubs;
pub use self::set::Shelves;
use self::space::Marks;
pub use self::space::{bytes_before_drops, free_bytes};
use self::standing::Standing;
pub use self::story::explain;
use crate::limits::PROBED_WITHIN;

/// A shelf for this node to manage.
pub struct ShelfSpec {
    pub id: ShelfId,
    /// The settings for opening it. The epoch is that of the previous open.
    pub config: ShelfConfig,
}

/// Small files that are copied to every shelf, by name.
pub type Copies = Arc<[(&'static str, Vec<u8>)]>;

/// Retires all replicas of a shelf in the cluster's directory, or says why that is not possible now.
pub type Retire = Arc<dyn Fn(ShelfId) -> BoxFuture<'static, Result<(), String>> + Send + Sync>;

/// What all shelves of a node have in common.
pub struct Common {
    pub node: NodeId,
    pub node_name: String,
    pub pool: SharedPool,
    pub replicator: NodeReplicator,
    pub journal: Journal,
    pub retire: Retire,
    /// The fill limit of a shelf, in percent.
    pub full_percent: u32,
    /// The length of the first probation after a fault.
    pub probation: Duration,
    pub copies: Copies,
}

/// A handle to one shelf of this node.
pub struct ShelfHandle {
    pub name: String,
    pub id: ShelfId,
    /// The settings of the first open.
    config: ShelfConfig,
    picture: watch::Receiver<ShelfSnapshot>,
    orders: mpsc::Sender<Order>,
    scrubs: Arc<Scrubs>,
    standing: Arc<Standing>,
    /// Has one permit, for the replacement that is under way.
    replacing: Semaphore,
}

/// Spawns the supervisor of a shelf.
fn keep(to_keep: ShelfSpec, common: &Common, standing: &Arc<Standing>) -> ShelfHandle {
    let ShelfSpec { id, config } = to_keep;
    let (picture, shown) = watch::channel(ShelfSnapshot::starting());
    let (sender, orders) = mpsc::channel(1);
    let (health, first) = Health::new(common.probation, Instant::now());
    let (name, scrubs) = (config.name.clone(), Arc::new(Scrubs::default()));
    let keeper = Keeper {
        id,
        name: format!("{}/{name}", common.node_name),
        config: config.clone(),
        looker: ShelfOpener {
            node: common.node,
            id,
            marks: Marks::of(common.full_percent),
            pool: common.pool.clone(),
            replicator: common.replicator.clone(),
            copies: common.copies.clone(),
        },
        standing: standing.clone(),
        journal: common.journal.clone(),
        retire: common.retire.clone(),
        health,
        case: Arc::default(),
        picture,
        orders,
        scrubs: scrubs.clone(),
    };
    tokio::spawn(keeper.run(first));
    ShelfHandle {
        name,
        id,
        config,
        picture: shown,
        orders: sender,
        replacing: Semaphore::new(1),
        scrubs,
        standing: standing.clone(),
    }
}

/// Waits until every shelf has left the starting state, for at most `within`.
pub async fn await_first_open(shelves: &Shelves, within: Duration) {
    let looks = shelves.iter().map(|shelf| async move {
        let mut picture = shelf.picture.clone();
        // A supervisor ends with the process only.
        let _ = picture.wait_for(|picture| picture.state != State::Starting).await;
    });
    if timeout(within, join_all(looks)).await.is_err() {
        tracing::warn!("some shelves are still being opened");
    }
}

/// Waits until some shelf is in use. Returns false on timeout.
pub async fn any_opens(shelves: &Shelves, within: Duration) -> bool {
    let deadline = tokio::time::Instant::now() + within;
    while !shelves.iter().any(|shelf| shelf.is_in_use()) {
        if tokio::time::Instant::now() >= deadline {
            return false;
        }
        tokio::time::sleep(crate::limits::WATCH_EVERY).await;
    }
    true
}

/// Closes all shelves concurrently.
pub async fn close(shelves: &Shelves) {
    join_all(shelves.iter().map(|shelf| async move { shelf.order(Order::End).await })).await;
}

impl ShelfHandle {
    pub fn dir(&self) -> &std::path::Path {
        &self.config.dir
    }

    /// Returns the current status.
    pub fn picture(&self) -> ShelfSnapshot {
        self.picture.borrow().clone()
    }

    /// Returns the observations behind the state, one per line. For a healthy shelf, these are the misreads of the last day.
    pub fn evidence(&self) -> Vec<String> {
        let picture = self.picture();
        match (picture.state, picture.opened) {
            (State::Healthy, Some(shelf)) => Case::lately(&shelf).evidence(),
            _ => picture.evidence,
        }
    }

    /// Whether its replicas run.
    pub fn is_in_use(&self) -> bool {
        self.picture.borrow().state.is_in_use()
    }

    /// Whether it was examined and is not in use.
    pub fn is_out_of_use(&self) -> bool {
        let state = self.picture.borrow().state;
        !state.is_in_use() && state != State::Starting
    }

    /// The shelf, while it is in use.
    pub fn in_use(&self) -> Option<Shelf> {
        let picture = self.picture.borrow();
        picture.opened.clone().filter(|_| picture.state.is_in_use())
    }

    /// Sets whether an administrator has drained the shelf. A drained shelf leads no group.
    pub(crate) fn set_drained(&self, is_drained: bool) {
        self.standing.set_drained(self.id, is_drained);
    }

    /// See [`ShelfHandle::set_drained`].
    pub fn is_drained(&self) -> bool {
        self.standing.is_drained(self.id)
    }

    /// Requests an immediate examination, if the shelf is not in use.
    pub async fn examine_now(&self) {
        self.order(Order::Look).await;
    }

    /// Ends its probation, if it is suspect.
    pub async fn trust(&self) {
        self.order(Order::Trust).await;
    }

    /// Writes a small file beside its database. Blocks.
    pub(crate) fn keep_copy(&self, name: &str, bytes: &[u8]) -> Result<(), ShelfError> {
        shelf::keep_copy(&self.config, name, bytes)
    }

    /// Waits until the shelf is closed permanently. Cancel safe.
    pub async fn ended(&self) {
        self.orders.closed().await;
    }

    /// Tests the disk, whether or not the shelf is in use.
    pub async fn probe(&self) -> Examination {
        let (config, is_open) = (self.config.clone(), self.is_in_use());
        let probing = spawn_blocking(move || shelf::probe(&config, is_open));
        match timeout(PROBED_WITHIN, probing).await {
            Ok(Ok(found)) => found,
            _ => Examination::hanging(),
        }
    }

    /// Starts a scrub, unless one is running. Returns `None` if the shelf is not in use.
    pub async fn scrub_now(&self) -> Option<Result<(), ShelfError>> {
        Some(self.scrubs.ask(&self.in_use()?).await)
    }

    async fn order(&self, order: fn(oneshot::Sender<()>) -> Order) {
        let (done, is_done) = oneshot::channel();
        if self.orders.send(order(done)).await.is_ok() {
            // A supervisor that has exited has nothing left to do.
            let _ = is_done.await;
        }
    }

    /// Returns the size of the unflushed write buffers, in bytes.
    pub fn write_buffer_bytes(&self) -> u64 {
        self.in_use().map_or(0, |shelf| shelf.write_buffer_bytes())
    }

    /// Returns the status row for administrators. `is_empty` means that the directory lists no replica on the shelf.
    pub fn row(&self, is_empty: bool) -> ShelfRow {
        let picture = self.picture();
        let reason = match picture.state {
            State::Healthy if self.is_drained() && is_empty => Some(story::EMPTIED.to_owned()),
            State::Healthy if self.is_drained() => Some(story::DRAINED.to_owned()),
            State::Healthy if picture.room >= Room::NoLeaders => Some(story::of_little_room(picture.room).to_owned()),
            _ => Some(picture.reason).filter(|reason| !reason.is_empty()),
        };
        ShelfRow {
            name: self.name.clone(),
            state: shown(picture.state),
            reason,
            free_bytes: picture.space.map(|space| space.free),
            total_bytes: picture.space.map(|space| space.total),
            scrubbed_ms: self.scrubs.ended_ms(),
        }
    }
}

fn shown(state: State) -> ShelfState {
    match state {
        State::Starting => ShelfState::Starting,
        State::Healthy => ShelfState::Healthy,
        State::Suspect => ShelfState::Suspect,
        State::Failed => ShelfState::Failed,
        State::Stalled => ShelfState::Stalled,
        State::LinkDown => ShelfState::LinkDown,
        State::Full => ShelfState::Full,
        State::Damaged => ShelfState::Damaged,
    }
}
