//! The openraft type configuration: the contents of log entries and the results of applying them.
//!
//! Invariants
//! - A Raft node is a replica. A [`ReplicaId`] is never reused, so an id that lost its log never runs again (DESIGN D2).
//! - A blob is sent alongside its entry. `blob_len` shows that an entry has a blob, even if the bytes are detached.

use std::collections::BTreeSet;
use std::fmt;

use bytes::Bytes;
use mail_model::{LogIndex, NodeId, ReplicaId, Votes};
use minicbor::{Decode, Encode};
use openraft::impls::leader_id_adv::LeaderId as AdvLeaderId;
use openraft::{AsyncRuntime, ChangeMembers, EntryPayload, RaftTypeConfig};
pub(crate) use placement::ReplicaPlace;

/// Identifies one run of a front node's process. A group rejects requests from older runs (DESIGN D5).
///
/// Incarnations are ordered. `started_ms` is the clock at start-up, or one more than the incarnation that the group knew,
/// whichever is later. `random` distinguishes two runs with the same clock value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct Incarnation {
    /// Milliseconds since 1970, or later.
    #[n(0)]
    pub started_ms: u64,
    /// Random bits.
    #[n(1)]
    pub random: u64,
}

/// The permanent id of a request. It makes the request take effect once, however often it is proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Encode, Decode)]
pub struct RequestId {
    /// The requesting front node.
    #[n(0)]
    pub node: NodeId,
    /// The run of that node.
    #[n(1)]
    pub incarnation: Incarnation,
    /// Counts the requests of this incarnation to this group, from 1.
    #[n(2)]
    pub counter: u64,
    /// Every request below this counter is answered and will not be retried, so its reply can be deleted.
    #[n(3)]
    pub acked_below: u64,
}

/// How replication handles a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum CommandKind {
    /// The payload is for the application's state machine.
    #[n(0)]
    App,
    /// Restarts the front node's session with the request's incarnation, and closes older ones.
    #[n(1)]
    OpenSession,
    /// Prevents the request from taking effect, unless it already has.
    #[n(2)]
    Cancel,
    /// Every replica computes the digest of its state at this entry (DESIGN D14).
    #[n(3)]
    Check,
    /// Raises the group to the level in the payload.
    #[n(4)]
    Level,
}

/// The data of a normal log entry.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogCommand {
    /// The kind of command.
    pub kind: CommandKind,
    /// The request id, for deduplication.
    pub request: RequestId,
    /// The leader's clock when it proposed, in milliseconds since 1970.
    pub log_time_ms: u64,
    /// The bytes that are passed to `apply`.
    pub payload: Bytes,
    /// The length of the entry's piece record, if the entry has one.
    pub blob_len: Option<u32>,
    /// The piece record, unless it is detached.
    pub blob: Option<Bytes>,
}

impl LogCommand {
    /// A command without a payload. The leader sets its log time.
    pub(crate) fn without_payload(kind: CommandKind, request: RequestId) -> Self {
        Self {
            kind,
            request,
            log_time_ms: 0,
            payload: Bytes::new(),
            blob_len: None,
            blob: None,
        }
    }
}

impl fmt::Display for LogCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { kind, request, .. } = self;
        write!(f, "{kind:?} {}#{}", request.node, request.counter)
    }
}

/// The result of applying an entry, returned to its proposer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestOutcome {
    /// The entry was not a command.
    Nothing,
    /// The request took effect once, at `index`. A retry gets the same outcome.
    Reply {
        /// The entry that took effect. Its blob is the one that is stored.
        index: LogIndex,
        /// The state machine's reply.
        reply: Bytes,
    },
    /// The request was cancelled and will never take effect.
    Cancelled,
    /// The request is older than its session's retained outcomes, or its session is closed. It has no effect now or later.
    Stale,
    /// No effect yet: the session must be opened first. Holds the incarnation that the group knows.
    NoSession(Option<Incarnation>),
}

impl fmt::Display for RequestOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nothing => f.write_str("nothing"),
            Self::Reply { index, reply } => write!(f, "reply of {} bytes at {index}", reply.len()),
            Self::Cancelled => f.write_str("cancelled"),
            Self::Stale => f.write_str("stale"),
            Self::NoSession(_) => f.write_str("no session"),
        }
    }
}

/// Term and candidate: openraft lets several candidates win in one term, ordered by id.
pub(crate) type LeaderId = AdvLeaderId<u64, ReplicaId>;
/// A Raft vote.
pub(crate) type Vote = openraft::Vote<LeaderId>;
/// A Raft log position and the leader that wrote it.
pub(crate) type LogId = openraft::LogId<LeaderId>;
/// Voters and learners, possibly in a joint configuration.
pub(crate) type Membership = openraft::Membership<ReplicaId, ReplicaPlace>;
/// Voters and learners with the entry that set them.
pub(crate) type StoredMembership = openraft::StoredMembership<LeaderId, Membership>;

/// The configurations, old and new, in which a replica votes.
pub(crate) fn votes_of(membership: &Membership, replica: &ReplicaId) -> Votes {
    let configs = membership.get_joint_config();
    let votes_in = |config: Option<&BTreeSet<ReplicaId>>| config.is_some_and(|voters| voters.contains(replica));
    Votes {
        old: votes_in(configs.first()),
        new: votes_in(configs.last()),
    }
}

/// What an entry carries.
pub(crate) type Payload = EntryPayload<LogCommand, Membership>;
/// An entry.
pub(crate) type Entry = openraft::Entry<LeaderId, Payload>;

/// Holdfast's openraft configuration on any runtime: tokio in production, virtual time in the simulator.
pub trait GroupTypes:
    RaftTypeConfig<
        D = LogCommand,
        R = RequestOutcome,
        NodeId = ReplicaId,
        Node = ReplicaPlace,
        Term = u64,
        LeaderId = LeaderId,
        Vote = Vote,
        Membership = Membership,
        MembershipEdit = ChangeMembers<ReplicaId, ReplicaPlace>,
        Payload = Payload,
        Entry = Entry,
    >
{
}

impl<C> GroupTypes for C where
    C: RaftTypeConfig<
            D = LogCommand,
            R = RequestOutcome,
            NodeId = ReplicaId,
            Node = ReplicaPlace,
            Term = u64,
            LeaderId = LeaderId,
            Vote = Vote,
            Membership = Membership,
            MembershipEdit = ChangeMembers<ReplicaId, ReplicaPlace>,
            Payload = Payload,
            Entry = Entry,
        >
{
}

/// An instant on the runtime's clock.
pub(crate) type InstantOf<C> = <<C as RaftTypeConfig>::AsyncRuntime as AsyncRuntime>::Instant;

openraft::declare_raft_types!(
    /// openraft on tokio.
    pub TokioTypes:
        D = LogCommand,
        R = RequestOutcome,
        NodeId = ReplicaId,
        Node = ReplicaPlace,
        AsyncRuntime = openraft::impls::TokioRuntime,
);
