//! The rows that frames begin with. Numbers of kinds and fields are never reused once a release has written them.

use mail_model::{BlobId, GroupId, Level, LevelMark, LogIndex, ReplicaId, ShelfId};
use minicbor::{Decode, Encode};
use placement::Room;

use crate::record::{LeaderRow, LogIdRow, StoredMembershipRow, VoteRow};
use crate::types::{CommandKind, Incarnation, ReplicaPlace, RequestId};

/// A request's fixed part.
#[derive(Encode, Decode)]
pub(crate) enum RequestRow {
    /// RequestVote, or its trial run.
    #[n(0)]
    Vote {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        vote: VoteRow,
        #[n(2)]
        last: Option<LogIdRow>,
        #[n(3)]
        transfer: bool,
        #[n(4)]
        pre_vote: bool,
    },
    /// AppendEntries. Heads and blobs follow, in order, with these lengths.
    #[n(1)]
    Append {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        vote: VoteRow,
        #[n(2)]
        previous: Option<LogIdRow>,
        #[n(3)]
        commit: Option<LogIdRow>,
        #[n(4)]
        lengths: Vec<(u32, u32)>,
        /// How far the leader's own log is on its disk.
        #[n(5)]
        synced: Option<LogIdRow>,
    },
    /// Leadership is to go to `leader`: forget the lease of `from`, and campaign if that is you.
    #[n(2)]
    Transfer {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        from: VoteRow,
        #[n(2)]
        leader: ReplicaId,
    },
    /// A command for the group's leader. Payload and blob follow.
    #[n(3)]
    Propose {
        #[n(0)]
        group: GroupId,
        #[n(1)]
        kind: CommandKind,
        #[n(2)]
        request: RequestId,
        #[n(3)]
        payload_len: u32,
        #[n(4)]
        blob_len: Option<u32>,
        /// The lowest level at which a group takes it.
        #[cbor(n(5), default, skip_if = "Level::is_first")]
        level: Level,
    },
    /// ReadIndex, for the group's leader.
    #[n(4)]
    ReadIndex {
        #[n(0)]
        group: GroupId,
        /// What the sender's own replicas of the group have voted for last.
        #[n(1)]
        #[cbor(default)]
        votes: Vec<(ReplicaId, VoteRow)>,
    },
    /// A query for any replica of the group. The state machine's request follows.
    #[n(5)]
    Query {
        #[n(0)]
        group: GroupId,
        #[n(1)]
        at_least: u64,
        #[n(2)]
        within_ms: u64,
    },
    /// The stored record of a blob.
    #[n(6)]
    Blob {
        #[n(0)]
        blob: BlobId,
    },
    /// The next events of a topic, from any replica of the group; waits for one.
    #[n(7)]
    Follow {
        #[n(0)]
        group: GroupId,
        #[n(1)]
        topic: u64,
        #[n(2)]
        within_ms: u64,
    },
    /// The last entry and the vote of a replica, to choose a new leader by.
    #[n(8)]
    LogEnd {
        #[n(0)]
        of: ReplicaId,
    },
    /// Rows of the snapshot that ends at `last`. Keys and values follow, in order, with these lengths.
    #[n(9)]
    SnapshotRows {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        last: LogIdRow,
        #[n(2)]
        lengths: Vec<(u32, u32)>,
        /// Others came before, so that these count only where those are.
        #[n(3)]
        #[cbor(default)]
        continues: bool,
        /// The level of the state, on the first page.
        #[n(4)]
        mark: Option<LevelMark>,
    },
    /// Which blobs of the gathered rows, at or above `from`, are missing?
    #[n(10)]
    SnapshotLacks {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        last: LogIdRow,
        #[n(2)]
        from: LogIndex,
    },
    /// One of them, as older leaders send them. Its record follows.
    #[n(11)]
    SnapshotBlob {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        last: LogIdRow,
        #[n(2)]
        index: LogIndex,
    },
    /// Some of them. Their records follow, in order, with these lengths. An older node refuses them, and gets its copy once it
    /// is upgraded.
    #[n(18)]
    SnapshotBlobs {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        last: LogIdRow,
        #[n(2)]
        blobs: Vec<(LogIndex, u32)>,
    },
    /// Everything is there: switch over.
    #[n(12)]
    SnapshotInstall {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        vote: VoteRow,
        #[n(2)]
        last: LogIdRow,
        #[n(3)]
        membership: StoredMembershipRow,
    },
    /// The sender lives, and these of its shelves do not (DESIGN D13).
    #[n(13)]
    Liveness {
        #[n(0)]
        bad_shelves: Vec<ShelfId>,
        /// These have not enough room for everything (DESIGN D12).
        #[n(1)]
        #[cbor(default)]
        short_of_room: Vec<(ShelfId, Room)>,
        /// These are in use, and had better not lead (DESIGN D8).
        #[n(2)]
        #[cbor(default)]
        unfit_shelves: Vec<ShelfId>,
    },
    /// What was seen from these replicas, which are about to run again (DESIGN D10)?
    #[n(14)]
    Seen {
        #[n(0)]
        of: Vec<ReplicaId>,
        /// They run already: only whether they are retired is asked.
        #[n(1)]
        #[cbor(default)]
        are_running: bool,
    },
    /// Take over what the shelf has of these blobs of the snapshot, if it has exactly that. Their BLAKE3 values follow.
    #[n(16)]
    SnapshotReuse {
        #[n(0)]
        to: ReplicaId,
        #[n(1)]
        last: LogIdRow,
        #[n(2)]
        blobs: Vec<LogIndex>,
    },
    /// What the state of a replica comes to at an entry that asked for it; waits until it has been applied.
    #[n(15)]
    Digest {
        #[n(0)]
        of: ReplicaId,
        #[n(1)]
        index: LogIndex,
    },
    /// AppendEntries of several groups. Their frames follow, in order, with these lengths.
    #[n(17)]
    Shared {
        #[n(0)]
        lengths: Vec<u32>,
    },
    /// May the shelf of this replica get what is of this level? It says so from then on (`level.rs`).
    #[n(19)]
    Admit {
        #[n(0)]
        of: ReplicaId,
        #[n(1)]
        mark: LevelMark,
    },
    /// ReadIndex for several groups, whichever of the two nodes leads them (`requests/shared_reads.rs`).
    #[n(20)]
    Confirm {
        /// Each with the last votes of the sender's replicas.
        #[n(0)]
        groups: Vec<(GroupId, Vec<(ReplicaId, VoteRow)>)>,
    },
    /// In place of the heartbeats of groups that rest (`replicas/replica/rest.rs`).
    #[n(21)]
    RollCall {
        /// Followers, each with the last entry of its leader.
        #[n(0)]
        of: Vec<(ReplicaId, LogIdRow)>,
    },
}

/// What a node contributes to a read of one group.
#[derive(Encode, Decode)]
pub(crate) struct ConfirmedRow {
    /// The last votes of its replicas.
    #[n(0)]
    pub(crate) votes: Vec<(ReplicaId, VoteRow)>,
    /// What is committed, if the node leads the group and the votes of both nodes confirm that.
    #[n(1)]
    pub(crate) committed: Option<LogIdRow>,
}

/// A reply's fixed part.
#[derive(Encode, Decode)]
pub(crate) enum ReplyRow {
    /// To RequestVote.
    #[n(0)]
    Vote {
        #[n(0)]
        vote: VoteRow,
        #[n(1)]
        granted: bool,
        #[n(2)]
        last: Option<LogIdRow>,
    },
    /// To AppendEntries.
    #[n(1)]
    Append {
        #[n(0)]
        outcome: AppendRow,
    },
    /// Done; nothing to say.
    #[n(2)]
    Done,
    /// To a proposal: what applying it answered. The reply follows.
    #[n(3)]
    Proposed {
        #[n(0)]
        outcome: OutcomeRow,
        /// The entry that was proposed: replicas of whoever asked may apply it and all before it.
        #[n(1)]
        committed: Option<LogIdRow>,
    },
    /// Ask the leader, who may be this one.
    #[n(4)]
    NotLeader {
        #[n(0)]
        leader: Option<ReplicaPlace>,
    },
    /// A position in the log.
    #[n(5)]
    At {
        #[n(0)]
        index: u64,
        /// The entry there, if it is committed for certain.
        #[n(1)]
        committed: Option<LogIdRow>,
    },
    /// To a query. The state machine's reply follows.
    #[n(6)]
    Answer {
        #[n(0)]
        index: u64,
    },
    /// To a request for a blob. Its record follows, if there is a whole one.
    #[n(7)]
    Blob {
        #[n(0)]
        found: bool,
        /// There is one that is damaged, or known to be lost.
        #[n(1)]
        #[cbor(default)]
        is_damaged: bool,
    },
    /// The end of a log.
    #[n(8)]
    LogEnd {
        #[n(0)]
        last: Option<LogIdRow>,
        #[n(1)]
        vote: VoteRow,
        /// It may have forgotten something, and does not run.
        #[n(2)]
        #[cbor(default)]
        is_doubtful: bool,
    },
    /// Blobs that are missing, and where to ask on.
    #[n(11)]
    Lacks {
        #[n(0)]
        blobs: Vec<LogIndex>,
        #[n(1)]
        next: Option<LogIndex>,
        /// Retired replicas of the group have left blobs there: it is worth a [`RequestRow::SnapshotReuse`].
        #[n(2)]
        #[cbor(default)]
        may_reuse: bool,
    },
    /// Events of a feed. Their bytes follow, in order, with these indexes and lengths.
    #[n(12)]
    Events {
        #[n(0)]
        events: Vec<(u64, u32)>,
    },
    /// To [`RequestRow::Seen`]; those that nothing is known of are left out.
    #[n(13)]
    Seen {
        #[n(0)]
        rows: Vec<SeenRow>,
        /// Those of the replicas that never run again.
        #[n(1)]
        #[cbor(default)]
        retired: Vec<ReplicaId>,
        /// How new the directory is that says so: see [`crate::GivenUp::recovered_ms`].
        #[n(2)]
        #[cbor(default)]
        recovered_ms: u64,
    },
    /// To [`RequestRow::Liveness`]: the node lives, and this is its time.
    #[n(14)]
    Alive {
        #[n(0)]
        clock_ms: u64,
    },
    /// No effect, no answer; the text says why.
    #[n(9)]
    Refused {
        #[n(0)]
        reason: String,
    },
    /// No effect: the group has no room for what makes it grow (DESIGN D12).
    #[n(15)]
    NoSpace,
    /// To [`RequestRow::Digest`].
    #[n(16)]
    Digest {
        #[cbor(n(0), with = "minicbor::bytes")]
        digest: [u8; 32],
        /// The level of the state, which says how its digest is taken.
        #[cbor(n(1), default, skip_if = "Level::is_first")]
        level: Level,
    },
    /// To [`RequestRow::Digest`]: it is being taken. Ask again.
    #[n(17)]
    DigestUnderWay,
    /// To [`RequestRow::Shared`]. Replies follow, in order, with these lengths; an empty one is not there yet.
    #[n(18)]
    Shared {
        #[n(0)]
        lengths: Vec<u32>,
    },
    /// No effect: it is of a level above this one, the highest that the node or the group takes.
    #[n(19)]
    Newer {
        #[n(0)]
        upto: Level,
    },
    /// To Confirm.
    #[n(20)]
    Confirmed {
        /// In the order of the request.
        #[n(0)]
        groups: Vec<ConfirmedRow>,
    },
    /// To RollCall.
    #[n(21)]
    Present {
        /// In the order of the request.
        #[n(0)]
        each: Vec<bool>,
    },
    /// Whether the request took effect is not known here; the text says why.
    #[n(10)]
    Unsettled {
        #[n(0)]
        reason: String,
    },
}

/// What was seen from one replica.
#[derive(Clone, Copy, Encode, Decode)]
pub(crate) struct SeenRow {
    #[n(0)]
    pub(crate) replica: ReplicaId,
    #[n(1)]
    pub(crate) vote: LeaderRow,
    #[n(2)]
    pub(crate) last: Option<LogIdRow>,
}

/// What AppendEntries came to.
#[derive(Encode, Decode)]
pub(crate) enum AppendRow {
    #[n(0)]
    Success,
    #[n(1)]
    Partial {
        #[n(0)]
        upto: Option<LogIdRow>,
    },
    #[n(2)]
    Conflict,
    #[n(3)]
    HigherVote {
        #[n(0)]
        vote: VoteRow,
    },
}

/// What applying a command answered.
#[derive(Encode, Decode)]
pub(crate) enum OutcomeRow {
    #[n(0)]
    Nothing,
    #[n(1)]
    Reply {
        #[n(0)]
        index: LogIndex,
    },
    #[n(2)]
    Cancelled,
    #[n(3)]
    Stale,
    #[n(4)]
    NoSession {
        #[n(0)]
        known: Option<Incarnation>,
    },
}
