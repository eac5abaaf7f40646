//! Every bound of replication, in one place, with the relations between them proved.

/// Largest payload of one command. `apply` keeps it in memory and every replica logs it.
pub const PAYLOAD_BYTES_MAX: usize = 1 << 20;

/// Largest blob of one command: a piece of 256 KiB with room for its header and for data that does not compress.
pub const BLOB_BYTES_MAX: usize = 288 << 10;

/// Most bytes that one answer of the replicating log reader carries (DESIGN D3).
pub const REPLICATE_BYTES_MAX: usize = 2 << 20;

const _: () = assert!(PAYLOAD_BYTES_MAX + BLOB_BYTES_MAX < REPLICATE_BYTES_MAX);

/// Bytes of log heads that one read from the disk brings into memory.
pub const READ_BYTES_MAX: usize = 1 << 20;

/// Entries that one state transaction spans: bounds what a view keeps on disk and how long a reply waits.
pub const APPLY_ENTRIES_MAX: usize = 256;

/// Changed bytes after which a state transaction ends, whatever entries are left.
pub const APPLY_BYTES_MAX: usize = 4 << 20;

/// Bytes of state rows, or of blobs, after which a step of a snapshot's copy takes no further one.
pub const COPY_BYTES_MAX: usize = 1 << 20;

/// Rows that one step of a snapshot's copy carries.
pub const COPY_ROWS_MAX: usize = 1_024;
/// Blobs that one step of a transfer looks for where it arrives. It reads those that are there: some megabytes.
pub const COPY_BLOBS_MAX: usize = 64;

/// What transfers move to or from a shelf before users go first.
pub const PACED_BYTES: usize = 1 << 20;
/// On a shelf with users they pause then for so many times as long as they have worked.
pub const PACE_PAUSE_FACTOR: u32 = 3;
/// The shortest such pause, in milliseconds: the disk and the network do most of the work after a step has ended.
pub const PACE_PAUSE_MS_MIN: u64 = 15;
/// The longest one, in milliseconds: ten megabytes a second.
pub const PACE_PAUSE_MS_MAX: u64 = 100;
/// For how long after the last user a shelf counts as having users, in milliseconds.
pub const USERS_PRESENT_MS: u64 = 500;
/// Steps with blobs that one transfer has under way: it reads the next one while one travels.
pub const COPY_STEPS_AT_ONCE: usize = 3;

const _: () = assert!(PACE_PAUSE_MS_MIN < PACE_PAUSE_MS_MAX && PACE_PAUSE_MS_MAX < USERS_PRESENT_MS);

/// Events that wait for one subscriber of a feed. More than a mailbox gets in one go; past it the subscriber reads its
/// state anew, which is cheaper than a long queue for each idle session.
pub const FEED_EVENTS_MAX: usize = 64;

/// Time for one step of a snapshot transfer, in milliseconds: a page of rows or some blobs, on a busy disk, and the turns of
/// the other groups that are being rebuilt.
pub const SNAPSHOT_STEP_MS: u64 = 30_000;

/// Group timers, in milliseconds (DESIGN D13): slow, so that many groups idle cheaply. Failover is driven by liveness.
pub const HEARTBEAT_MS: u64 = 500;
/// A replica that has not heard a leader for so long, in milliseconds, has openraft look at its timers: a heartbeat that is a
/// little late is no reason.
pub const LEADER_MISSED_MS: u64 = 750;
/// See [`HEARTBEAT_MS`].
pub const ELECTION_TIMEOUT_MS_MIN: u64 = 1_500;
/// See [`HEARTBEAT_MS`].
pub const ELECTION_TIMEOUT_MS_MAX: u64 = 2_000;

/// Frames with heartbeats that are under way to one node. What comes meanwhile shares the next one.
pub const BEAT_FRAMES_MAX: usize = 4;
/// The same for entries to one shelf. A second frame would mostly wait there for the sync of the first.
pub const ENTRY_FRAMES_MAX: usize = 1;
/// Largest AppendEntries that shares a frame, in bytes. Larger ones would only be copied once more.
pub const SHARED_REQUEST_BYTES_MAX: usize = 16 << 10;
/// Largest shared frame, in bytes: a tenth of a second at 10 Mbit/s.
pub const SHARED_FRAME_BYTES_MAX: usize = 128 << 10;
/// The longest round trip to a node, in milliseconds, at which entries and reads wait for a shared frame.
pub const NEAR_MS: u64 = 30;
/// Heartbeats or other AppendEntries that share one frame.
pub const BEATS_PER_FRAME_MAX: usize = 128;
/// How long these wait for those beside them, in milliseconds, when a replica hangs.
pub const BEAT_WITHIN_MS: u64 = 100;

const _: () = assert!(HEARTBEAT_MS * 3 <= ELECTION_TIMEOUT_MS_MIN && ELECTION_TIMEOUT_MS_MIN < ELECTION_TIMEOUT_MS_MAX);
const _: () = assert!(SHARED_REQUEST_BYTES_MAX <= SHARED_FRAME_BYTES_MAX);
// For a frame, for those beside it, and once more by itself.
const _: () = assert!(4 * BEAT_WITHIN_MS < HEARTBEAT_MS && HEARTBEAT_MS + 2 * BEAT_WITHIN_MS < LEADER_MISSED_MS);
// Who misses a leader is found when its node sends heartbeats next; openraft looks within a quarter of that time.
const _: () = assert!(LEADER_MISSED_MS + HEARTBEAT_MS + HEARTBEAT_MS / 4 < ELECTION_TIMEOUT_MS_MIN);

/// Beats without a change after which a group rests.
pub const REST_AFTER_BEATS: u32 = 4;
/// Beats after which it sends heartbeats again for a moment: only they show that openraft still runs.
pub const REST_BEATS_MAX: u32 = 600;
/// Time for the answer to a roll call, and to the heartbeats that end a rest, in milliseconds.
pub const ROLL_CALL_MS: u64 = 400;

// A leader that hands over sends no heartbeats, so the last answer to one is too old by the time that it might rest.
const _: () = assert!(LEADER_MISSED_MS < (REST_AFTER_BEATS as u64 - 1) * HEARTBEAT_MS && ROLL_CALL_MS < HEARTBEAT_MS);

/// Groups that one frame asks about.
pub const GROUPS_PER_FRAME_MAX: usize = 256;
/// How long a read waits for an exchange that it shares with other groups, in milliseconds. Then it asks by itself.
pub const SHARED_READ_MS: u64 = 200;
/// How long such an exchange waits for a leader that hangs, in milliseconds.
pub const CONFIRM_WITHIN_MS: u64 = 50;

// A read waits for the exchange under way and for its own. Five votes of one group take less than 200 bytes.
const _: () = assert!(2 * (CONFIRM_WITHIN_MS + NEAR_MS) < SHARED_READ_MS);
const _: () = assert!(GROUPS_PER_FRAME_MAX * 200 < crate::quic::limits::VOTE.reply_bytes_max);

/// Outcomes that a lane holds before they get rows of their own: more than a sender has under way in one group.
pub const LANE_OUTCOMES_MAX: usize = 32;
/// Largest outcome that a lane holds, in bytes: the lane is written with every batch.
pub const LANE_REPLY_BYTES_MAX: usize = 256;

/// Entries of one AppendEntries; bytes are bounded by [`REPLICATE_BYTES_MAX`].
pub const REPLICATE_ENTRIES_MAX: u64 = 1_024;

/// Bytes waiting for the disk of a leader beyond which it takes no more proposals: about a second of a slow disk.
pub const ADMIT_QUEUED_BYTES_MAX: usize = 64 << 20;

const _: () = assert!(ADMIT_QUEUED_BYTES_MAX < shelf::limits::QUEUE_BYTES_MAX);

/// Time between liveness frames to one node, in milliseconds.
pub const LIVENESS_MS: u64 = 100;
/// Silence after which a node counts as dead, in milliseconds. Long enough for a machine that is busy, since a wrong
/// verdict costs an election.
pub const DEAD_AFTER_MS: u64 = 800;
/// Time between attempts to have the groups of a dead leader led again, in milliseconds: a campaign takes less.
pub const HAND_OVER_RETRY_MS: u64 = 400;

const _: () = assert!(LIVENESS_MS * 4 <= DEAD_AFTER_MS && DEAD_AFTER_MS < ELECTION_TIMEOUT_MS_MIN);

/// How far a node's clock may be off the median, in milliseconds; past it the node does not lead (DESIGN D5).
pub const CLOCK_OFF_MS: u64 = 5_000;
/// A jump of a clock past this, in milliseconds, does not reach log time.
pub const CLOCK_JUMP_MS: u64 = 3_600_000;
/// How long a clock has to be steady after such a jump to be believed, in milliseconds: time to look and to set it right.
pub const CLOCK_ACCEPT_MS: u64 = 3_600_000;
/// How long another node's clock counts after it was heard of, in milliseconds. It is carried on by the monotonic clock.
pub const CLOCK_SAMPLE_MS: u64 = 60_000;
/// The longest round trip that says something about a clock, in milliseconds: the error is half of it.
pub const CLOCK_ROUND_TRIP_MS: u64 = 1_000;
/// How long a group may be without a leader before a node with a wrong clock campaigns after all, in milliseconds. It
/// stamps the median, so what it leads loses nothing by it.
pub const LEADERLESS_MS: u64 = 10_000;

const _: () = assert!(CLOCK_ROUND_TRIP_MS < CLOCK_OFF_MS && CLOCK_OFF_MS < CLOCK_JUMP_MS);
const _: () = assert!(DEAD_AFTER_MS < CLOCK_SAMPLE_MS && 3 * ELECTION_TIMEOUT_MS_MAX < LEADERLESS_MS);

/// Time for one attempt at one node, in milliseconds; then another node may be asked.
pub const ATTEMPT_MS: u64 = 5_000;
/// Pause before the second attempt, in milliseconds; it grows up to [`RETRY_MS_MAX`].
pub const RETRY_MS_MIN: u64 = 10;
/// Longest pause between attempts, in milliseconds.
pub const RETRY_MS_MAX: u64 = 300;
/// The last part of a proposal's time, in which it is only settled (DESIGN P6): a quarter, at most this, in milliseconds.
pub const SETTLE_MS_MAX: u64 = 3_000;

/// How long a lagging local replica is waited for before the leader is asked instead, in milliseconds.
pub const LOCAL_WAIT_MS: u64 = 250;
/// Time after which a leader looks whether followers have to be told by a frame of its own that an entry is committed, in
/// milliseconds. Mostly the next entry has told them before.
pub const COMMIT_NEWS_LOOK_MS: u64 = 20;
/// So often, if all of them have that entry; then they are told.
pub const COMMIT_NEWS_LOOKS: u32 = 5;

/// Time for which a follower leaves entries that nobody there waits for, to apply them together, in milliseconds.
pub const APPLY_TOGETHER_MS: u64 = 100;

const _: () = assert!(COMMIT_NEWS_LOOK_MS * COMMIT_NEWS_LOOKS as u64 + APPLY_TOGETHER_MS <= LOCAL_WAIT_MS);

/// How long a read of a local disk is waited for before others are asked, in milliseconds.
pub const LOCAL_READ_MS: u64 = 1_000;

/// How long one question for events waits at another node, in milliseconds.
pub const FOLLOW_MS: u64 = 20_000;
/// The same where others wait for their turn to ask.
pub const FOLLOW_CROWDED_MS: u64 = 2_000;
/// Such questions that a node has under way.
pub const FOLLOWS_MAX: usize = 512;
const _: () = assert!(2 * FOLLOWS_MAX <= crate::quic::limits::LOG.calls_max);

/// Bytes of log that a replica keeps for followers that were away, so that a blip does not become a snapshot. A leader
/// keeps twice as much while a follower needs it.
pub const LOG_KEEP_BYTES: u64 = 512 << 20;
/// How many times as much log a replica keeps for a backup that is behind. Past that the backup gets a gap.
pub const LOG_HELD_FACTOR: u64 = 8;
/// Time between looks at the log's size, in milliseconds.
pub const LOG_CHECK_MS: u64 = 10_000;
/// Time between looks for deleted bodies that a small log still keeps, in milliseconds; on a shelf that fills up they are looked
/// for at each look at the log, unless a member is away and the shelf still takes mail.
pub const FREE_BODIES_MS: u64 = 6 * 3_600_000;

/// Time that a starting node gives the others to say what they saw from its replicas, in milliseconds (DESIGN D10).
pub const ASK_SEEN_MS: u64 = 2_000;

/// Of that, how long a node that has just started itself may take to read what its shelves say of replicas that were given up, in
/// milliseconds.
pub const READ_GIVEN_UP_MS: u64 = 1_500;
/// How long after its start a node may not have read that yet, in milliseconds: then nobody waits for it any more.
pub const READ_SHELVES_MS: u64 = 10_000;

const _: () = assert!(READ_GIVEN_UP_MS < ASK_SEEN_MS && ASK_SEEN_MS < ATTEMPT_MS && ATTEMPT_MS < READ_SHELVES_MS);

/// Entries that a replica without a vote may be behind before its state is compared with the others'.
pub const BEHIND_MAX: u64 = 1_000;
/// How long a question for a digest waits for what was committed to be applied and for the state to be read, in milliseconds.
/// Who is still reading says so, and is asked again.
pub const DIGEST_MS: u64 = 10_000;
/// Bytes of state that a digest reads before it lets users go first.
pub const DIGEST_PAGE_BYTES: usize = 4 << 20;
/// Digests that a replica keeps: whoever wanted an older one has given up.
pub const DIGESTS_KEPT: usize = 4;
/// How long a change of members may take to be committed before it is looked at anew, in milliseconds.
pub const MEMBERS_MS: u64 = 10_000;

/// How often a group is asked whether a majority of it answers, before an administrator may have it go on from less.
pub const MAJORITY_LOOKS: u32 = 5;
/// Time between two of these looks, in milliseconds.
pub const MAJORITY_LOOK_MS: u64 = 1_000;
/// Terms that a replica leaves out when its group goes on from it alone: more than anybody can have campaigned in that it has
/// forgotten, or never heard of.
pub const TERMS_SKIPPED: u64 = 1 << 20;

/// How long everything has to be as it is before leaders are spread anew, in milliseconds.
pub const CALM_MS: u64 = 3_000;
/// Time between two groups that one node hands over to spread them, in milliseconds: a few a second in the whole cluster.
pub const SPREAD_EVERY_MS: u64 = 200;

/// How long a voter that is to lead has to acknowledge one more entry before, in milliseconds.
pub const PROOF_MS: u64 = 50;

/// Time that a stopping node gives its groups to be led elsewhere, in milliseconds.
pub const HAND_OVER_MS: u64 = 2_000;

mail_model::limits_table!("replication":
    PAYLOAD_BYTES_MAX, BLOB_BYTES_MAX, REPLICATE_BYTES_MAX, READ_BYTES_MAX, APPLY_ENTRIES_MAX, APPLY_BYTES_MAX,
    COPY_BYTES_MAX, COPY_ROWS_MAX, COPY_BLOBS_MAX, PACED_BYTES, PACE_PAUSE_FACTOR, PACE_PAUSE_MS_MIN, PACE_PAUSE_MS_MAX,
    USERS_PRESENT_MS, COPY_STEPS_AT_ONCE, FEED_EVENTS_MAX, SNAPSHOT_STEP_MS, HEARTBEAT_MS, LEADER_MISSED_MS,
    ELECTION_TIMEOUT_MS_MIN, ELECTION_TIMEOUT_MS_MAX, BEAT_FRAMES_MAX, BEATS_PER_FRAME_MAX, BEAT_WITHIN_MS, LANE_OUTCOMES_MAX, LANE_REPLY_BYTES_MAX,
    ENTRY_FRAMES_MAX, SHARED_FRAME_BYTES_MAX, NEAR_MS, SHARED_REQUEST_BYTES_MAX,
    GROUPS_PER_FRAME_MAX, SHARED_READ_MS, CONFIRM_WITHIN_MS, REST_AFTER_BEATS, REST_BEATS_MAX, ROLL_CALL_MS,
    REPLICATE_ENTRIES_MAX, ADMIT_QUEUED_BYTES_MAX, LIVENESS_MS, DEAD_AFTER_MS, HAND_OVER_RETRY_MS, CLOCK_OFF_MS,
    CLOCK_JUMP_MS, CLOCK_ACCEPT_MS, CLOCK_SAMPLE_MS, CLOCK_ROUND_TRIP_MS, LEADERLESS_MS, ATTEMPT_MS, RETRY_MS_MIN,
    RETRY_MS_MAX, SETTLE_MS_MAX, LOCAL_WAIT_MS, COMMIT_NEWS_LOOK_MS, COMMIT_NEWS_LOOKS, APPLY_TOGETHER_MS, LOCAL_READ_MS, FOLLOW_MS, FOLLOW_CROWDED_MS, FOLLOWS_MAX, LOG_KEEP_BYTES, LOG_HELD_FACTOR, LOG_CHECK_MS, FREE_BODIES_MS, ASK_SEEN_MS, READ_GIVEN_UP_MS, READ_SHELVES_MS, BEHIND_MAX, DIGEST_MS,
    DIGEST_PAGE_BYTES, DIGESTS_KEPT, MEMBERS_MS, MAJORITY_LOOKS, MAJORITY_LOOK_MS, TERMS_SKIPPED, CALM_MS, SPREAD_EVERY_MS, PROOF_MS, HAND_OVER_MS,
);
