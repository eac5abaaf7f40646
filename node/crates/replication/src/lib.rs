//! Groups of replicas over shelves: consensus (openraft), exactly-once requests, snapshots and change feeds. The only
//! crate that knows openraft.
//!
//! Each folder owns what it knows, and names only those below it:
//!
//! ```text
//! node, answers   one handle for the layer above, one entrance for frames of other nodes
//!    v
//! members         who belongs to a group, who leads it, at which level it is
//! archiving       what backups read of a group, and its state made of that again
//!    v
//! requests        changes and reads of groups: asked from here, answered from here
//!    v
//! replicas        what runs on this node, and what must not
//!    v      v
//! peers    raft   how the other nodes are | log, state machine, snapshots, network of one replica
//!    v      v
//! api, types, record, rpc, transport       what all of them speak in; quic is the transport of the product
//! ```
//!
//! Two things go the other way, each by a trait of the lower part: a node asks itself as it asks others (`Handler`), and replicas
//! get from elsewhere what they lack (`Elsewhere`). `tidy.rs` holds the arrows.
//!
//! Invariants
//! - A reply to a request is given only after its entry is durable on a majority of the group's replicas and applied.
//! - A request takes effect once, however often it is sent.
//! - No type of openraft's is stored or sent in its own form.
//!
//! Must not know: mail. What a command means is the [`StateMachine`]'s business.

mod answers;
mod api;
mod archiving;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
pub mod limits;
mod members;
mod node;
mod peers;
pub mod quic;
mod raft;
mod record;
mod replicas;
mod requests;
mod rpc;
mod runtimes;
#[cfg(feature = "simulation")]
pub mod simulation;
#[cfg(feature = "testing")]
pub mod testing;
mod transport;
mod types;
mod watched;

pub use api::{
    Applied, AppliedAt, BoxFuture, CheckedPiece, Command, Feed, FeedEvent, GivenUp, GroupClient, ProposeError,
    QueryReply, ReadError, StateMachine, Token,
};
pub use archiving::{Committed, Frozen, Loading, Refounding, Replay, ReplayError, Seeding, Tap, TapError, timeline_of};
pub use members::{Comparison, MendError, Mending, RecoveryError, Survivor};
pub use node::{Replicator, ReplicatorConfig};
pub use peers::{Clock, ClockStatus, Health, SystemClock};
pub use raft::digest::Digest;
pub use replicas::{ReplicaStatus, StartError, Starting};
pub use requests::MendPieceError;
pub use transport::{Class, Handler, Transport, TransportError};
pub use types::{GroupTypes, Incarnation, TokioTypes};

// Types of `placement` that this crate takes and returns.
pub use placement::{GroupPlan, Members, ReplicaPlace, Room};

// What the layer above needs of the shelf.
#[cfg(feature = "testing")]
pub use shelf::ReplicaStore;
pub use shelf::limits::{PIECE_BYTES, PIECE_OVERHEAD_MAX};
pub use shelf::{KeyRange, RowVisitor, ShelfError, ShelfLabel, StateTxn, StateView, piece};
