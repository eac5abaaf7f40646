//! The API for scripts that record golden logs: it applies commands in order and records their effects.

use cluster_directory::{ChangeReply, DirectoryCommand, Rejection as DirectoryRejection};
use mail_model::Level;
use mailstore::command::{Answer, AnyCommand, GroupCommand};
use mailstore::{Rejection, codec};
use minicbor::{Decode, Encode};

use super::log::{Entry, Log, Machine, Step};
use super::replica::Replica;

/// One log index is skipped after this many entries, because replication puts internal entries between those of the state
/// machine.
const INTERNAL_ENTRY_INTERVAL: u64 = 10;

/// The suffix in the names of payloads that production code would never write.
pub(super) const BY_HAND: &str = "by hand";

pub(super) struct Recorder {
    replica: Replica,
    log: Log,
    about: String,
    /// Index of the last entry.
    pub(super) index: u64,
    pub(super) now_ms: u64,
}

/// An encoded command.
#[derive(Clone, Debug)]
pub(super) struct EncodedCommand {
    name: String,
    payload: Vec<u8>,
    blob_len: Option<u32>,
}

impl EncodedCommand {
    /// A payload that no current command produces.
    pub(super) fn bytes(payload: impl Into<Vec<u8>>) -> Self {
        Self {
            name: format!("bytes made {BY_HAND}"),
            payload: payload.into(),
            blob_len: None,
        }
    }

    pub(super) fn mail(command: impl Into<AnyCommand>) -> Self {
        Self::from_command(&command.into())
    }

    pub(super) fn directory(command: impl Into<DirectoryCommand>) -> Self {
        Self::from_command(&command.into())
    }

    fn from_command<C: Encode<()> + std::fmt::Debug>(command: &C) -> Self {
        let text = format!("{command:?}");
        Self {
            name: text.split('(').next().unwrap_or_default().to_owned(),
            payload: codec::encode(command),
            blob_len: None,
        }
    }

    pub(super) fn payload(&self) -> &[u8] {
        &self.payload
    }

    /// Attaches a blob of arbitrary length to the command.
    pub(super) fn with_blob(mut self) -> Self {
        self.blob_len = Some(77);
        self
    }

    /// Replaces the single occurrence of `original` with `replacement`, to build values that the types do not allow.
    pub(super) fn replace_bytes(mut self, original: &[u8], replacement: &[u8]) -> Self {
        let mut offsets = self.payload.windows(original.len()).enumerate();
        let mut offsets = offsets
            .by_ref()
            .filter(|(_, bytes)| *bytes == original)
            .map(|(offset, _)| offset);
        let offset = offsets.next().expect("it stands there");
        assert_eq!(offsets.next(), None, "it stands there once");
        self.payload
            .splice(offset..offset + original.len(), replacement.iter().copied());
        self.name += ", changed ";
        self.name += BY_HAND;
        self
    }
}

impl Recorder {
    pub(super) fn record(machine: Machine, level: Level, script: fn(&mut Self)) -> Log {
        let mut recorder = Self {
            replica: Replica::new(machine, level),
            log: Log {
                machine,
                steps: Vec::new(),
                digest: [0; 32],
            },
            about: String::new(),
            index: 1,
            now_ms: 1_800_000_000_000,
        };
        script(&mut recorder);
        recorder.log.digest = recorder.replica.digest();
        recorder.log
    }

    /// The most recent live blobs, newest first.
    pub(super) fn live_blobs(&self, count: usize) -> Vec<u64> {
        self.replica.live_blob_set().iter().rev().take(count).copied().collect()
    }

    /// Describes the next entries.
    pub(super) fn describe(&mut self, description: &str) {
        description.clone_into(&mut self.about);
    }

    /// The log index of the last entry.
    pub(super) fn last_index(&self) -> u64 {
        self.index
    }

    /// The timestamp of the next entry.
    pub(super) fn now_ms(&self) -> u64 {
        self.now_ms
    }

    pub(super) fn wait(&mut self, ms: u64) {
        self.now_ms += ms;
    }

    /// Applies commands in one transaction and returns their replies.
    pub(super) fn apply_batch(&mut self, commands: impl IntoIterator<Item = EncodedCommand>) -> Vec<Vec<u8>> {
        let mut entries = Vec::new();
        for command in commands {
            self.index += 1 + u64::from(self.index.is_multiple_of(INTERNAL_ENTRY_INTERVAL));
            entries.push(Entry {
                index: self.index,
                log_time_ms: self.now_ms,
                blob_len: command.blob_len,
                payload: command.payload,
                command: command.name,
                about: std::mem::take(&mut self.about),
            });
        }
        let (effects, changes) = self.replica.apply(&entries).expect("no command stops a replica");
        let replies = effects.iter().map(|effects| effects.reply.clone()).collect();
        self.log.steps.push(Step {
            entries,
            effects,
            changes,
        });
        replies
    }

    pub(super) fn apply(&mut self, command: EncodedCommand) -> Vec<u8> {
        self.apply_batch([command]).pop().expect("one reply")
    }
}

/// Commands of mail groups.
impl Recorder {
    pub(super) fn answer<T: for<'b> Decode<'b, ()>>(&mut self, command: EncodedCommand) -> Result<T, Rejection> {
        match codec::decode("reply", &self.apply(command)).expect("a reply") {
            Answer::Done(reply) => Ok(reply),
            Answer::Rejected(rejection) => Err(rejection),
        }
    }

    #[track_caller]
    pub(super) fn expect_ok<C: GroupCommand>(&mut self, command: C) -> C::Reply {
        self.answer(EncodedCommand::mail(command)).expect("it is done")
    }

    /// Like `expect_ok`, for a command with an inline body.
    #[track_caller]
    pub(super) fn expect_ok_with_blob<C: GroupCommand>(&mut self, command: C) -> C::Reply {
        self.answer(EncodedCommand::mail(command).with_blob())
            .expect("it is done")
    }

    #[track_caller]
    pub(super) fn expect_rejected(&mut self, expected_rejection: Rejection, command: impl Into<AnyCommand>) {
        self.expect_rejected_encoded(expected_rejection, EncodedCommand::mail(command));
    }

    #[track_caller]
    pub(super) fn expect_rejected_with_blob(&mut self, expected_rejection: Rejection, command: impl Into<AnyCommand>) {
        self.expect_rejected_encoded(expected_rejection, EncodedCommand::mail(command).with_blob());
    }

    #[track_caller]
    pub(super) fn expect_rejected_encoded(&mut self, expected_rejection: Rejection, command: EncodedCommand) {
        let reply = self.apply(command);
        assert_eq!(
            reply,
            codec::encode(&Answer::<()>::Rejected(expected_rejection)),
            "it is refused: {expected_rejection}"
        );
    }
}

/// Commands of the directory.
impl Recorder {
    pub(super) fn outcome(&mut self, command: impl Into<DirectoryCommand>) -> ChangeReply {
        let reply = self.apply(EncodedCommand::directory(command));
        codec::decode("outcome", &reply).expect("an outcome")
    }

    #[track_caller]
    pub(super) fn expect_changed(&mut self, command: impl Into<DirectoryCommand>) {
        assert_eq!(self.outcome(command), ChangeReply::Done);
    }

    #[track_caller]
    pub(super) fn expect_unchanged(&mut self, command: impl Into<DirectoryCommand>) -> DirectoryRejection {
        match self.outcome(command) {
            ChangeReply::Rejected(rejection) => rejection,
            outcome => panic!("not refused: {outcome:?}"),
        }
    }
}
