//! Groups of replicas over shelves: consensus (openraft), exactly-once requests, snapshots and change feeds. The only
//! crate that knows openraft.
//!
//! Each module owns its state and uses only the modules below it:
//!
//! ```text
//! node, dispatch  the public handle, and the dispatcher for frames from other nodes
//!    v
//! members         membership, leadership and level of a group
//! archiving       reading a group for backups, and restoring its state
//!    v
//! requests        writes and reads of groups, client side and server side
//!    v
//! replicas        the replicas that run on this node, and those that must not
//!    v      v
//! peers    raft   health of the other nodes | log, state machine, snapshots, network of one replica
//!    v      v
//! api, types, record, rpc, transport       shared types and formats; quic is the production transport
//! ```
//!
//! Two calls go upwards, each through a trait of the lower module: a node sends requests to itself (`Handler`), and replicas
//! fetch missing data from other replicas (`RemoteReplicas`). `tidy.rs` enforces the layering.
//!
//! Invariants
//! - A reply to a request is given only after its entry is durable on a majority of the group's replicas and applied.
//! - A request takes effect once, however often it is sent.
//! - No openraft type is stored or sent in openraft's own encoding.
//!
//! Must not know: mail. The [`StateMachine`] interprets commands.

mod api;
mod archiving;
mod dispatch;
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
mod site_layout;
#[cfg(feature = "testing")]
pub mod testing;
mod transport;
mod types;
mod watched;

pub use api::{
    Applied, AppliedAt, BoxFuture, CheckedPiece, Command, DirectoryRetiredReplicas, Feed, FeedEvent, GROUP_TOPIC,
    GroupClient, ProposeError, QueryReply, ReadError, StateMachine, Token,
};
pub use archiving::{
    BackupReadError, BackupReader, BaseLoader, BlobIndexes, CommittedEntries, Rebootstrap, Replay, ReplayError,
    ReplicaSeeder, StateSnapshot, retired_log_end, retired_log_fork, timeline_of, visit_retired_commands,
};
pub use members::{
    Candidate, Comparison, CopySource, CopySurvey, MemberChangeError, MemberProgress, RecoveryError, Refill,
    RemainingCopies, Rows, Survivor,
};
pub use node::{Replicator, ReplicatorConfig};
pub use peers::{Clock, ClockStatus, Health, SystemClock};
pub use raft::digest::Digest;
pub use raft::feed::Activity;
pub use replicas::{
    CopyEstimate, CopyLimits, IncomingSnapshot, LogPurgeError, RecoveryPoint, ReplicaSpec, ReplicaStatus,
    SiteGuardError, SiteGuardStatus, SiteGuardStore, StartError,
};
pub use requests::{RepairPieceError, VerifiedPieces};
pub use rpc::RetiredCopy;
pub use site_layout::SiteLayout;
pub use transport::{Class, Handler, Transport, TransportError};
pub use types::{GroupTypes, Incarnation, TokioTypes};

// Types of `placement` that this crate takes and returns.
pub use placement::{FreeSpaceClass, GroupPlan, Members, ReplicaPlace};

// Shelf types that the layer above needs.
#[cfg(feature = "testing")]
pub use shelf::ReplicaStore;
pub use shelf::limits::{PIECE_BYTES, PIECE_OVERHEAD_MAX};
pub use shelf::{KeyRange, RowVisitor, ShelfError, ShelfLabel, StateTxn, StateView, piece};
