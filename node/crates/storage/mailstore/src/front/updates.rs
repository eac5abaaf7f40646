//! The updates that a sync reports to a client. Each message takes only a few bits, because a change to all messages reaches
//! every session at once.

use mail_model::{ModSeq, SeqNum, Uid};

use super::MessageList;
use super::resync::modseq_in;

/// One update for a client. Updates are reported in the order of the variants.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Update {
    /// `EXPUNGE`: the message with this sequence number is gone, and all higher numbers decrease by one.
    Expunged(SeqNum),
    /// `FLAGS`: the mailbox has new keywords.
    Keywords,
    /// `EXISTS`.
    Exists(u32),
    /// `RECENT`.
    Recent(u32),
    /// `FETCH` of flags.
    Flags(SeqNum),
}

/// The updates of one sync, in compact form.
#[derive(Debug, Default)]
pub struct Updates {
    /// Positions before the sync.
    pub(super) expunged: Positions,
    pub(super) has_new_keywords: bool,
    pub(super) exists: Option<u32>,
    pub(super) recent: Option<u32>,
    /// Positions after the sync.
    pub(super) flags: Positions,
    /// The list before the sync, if messages have left it.
    pub(super) previous_list: Option<MessageList>,
    /// The modseqs of the messages at `flags`, if the view reports modseqs.
    pub(super) modseqs: Vec<(Uid, ModSeq)>,
}

impl Updates {
    /// The UIDs of the expunged messages, ascending.
    pub fn vanished(&self) -> impl Iterator<Item = Uid> + Send {
        let uid = |seq: SeqNum| Some(self.previous_list.as_ref()?.get(seq.get() as usize - 1)?.uid);
        self.expunged.numbers().filter_map(uid)
    }

    /// The MODSEQ of a message that has an [`Update::Flags`], after [`super::MailboxView::report_modseqs`].
    #[must_use]
    pub fn modseq_of(&self, uid: Uid) -> Option<ModSeq> {
        modseq_in(&self.modseqs, uid)
    }

    /// Iterates in reporting order. Expunges go from the highest number to the lowest, so that none changes the number of the
    /// next.
    pub fn iter(&self) -> impl Iterator<Item = Update> + Send {
        let expunged = self.expunged.numbers().rev().map(Update::Expunged);
        expunged
            .chain(self.has_new_keywords.then_some(Update::Keywords))
            .chain(self.exists.map(Update::Exists))
            .chain(self.recent.map(Update::Recent))
            .chain(self.flags.numbers().map(Update::Flags))
    }
}

/// Ascending positions, as pairs of a start position and a bitmap of offsets from it.
#[derive(Debug, Default)]
pub(super) struct Positions(Vec<(usize, u64)>);

impl Positions {
    pub(super) fn push(&mut self, position: usize) {
        match self.0.last_mut() {
            Some((first, bits)) if position - *first < u64::BITS as usize => *bits |= 1 << (position - *first),
            _ => self.0.push((position, 1)),
        }
    }

    fn numbers(&self) -> impl DoubleEndedIterator<Item = SeqNum> + Send {
        self.0.iter().copied().flat_map(|(first, bits)| {
            let set = (0..=bits.ilog2() as usize).filter(move |bit| bits & (1 << bit) != 0);
            set.filter_map(move |bit| seq_at(first + bit))
        })
    }
}

pub(super) fn seq_at(position: usize) -> Option<SeqNum> {
    u32::try_from(position + 1).ok().and_then(SeqNum::new)
}
