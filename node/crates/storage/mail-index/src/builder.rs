//! Builds a segment in memory, from messages or from other segments.

use mail_message::{TextPlace, TextSink};

use crate::columns::{Column, ColumnWriter};
use crate::dictionary::{DictionaryWriter, Scope};
use crate::format::{ContainerWriter, Error, Source};
use crate::limits::{BUILDER_BYTES_MAX, MESSAGE_WORD_BYTES_MAX, SEGMENT_MESSAGES_MAX};
use crate::segment::Segment;
use crate::words::WordSplitter;

/// A segment under construction. Texts and records belong to the message that was begun last.
#[derive(Default)]
pub struct Builder {
    uids: Vec<u32>,
    dictionaries: [DictionaryWriter; Scope::ALL.len()],
    columns: [ColumnWriter; Column::COUNT],
    splitter: WordSplitter,
    /// The scope of the current text.
    scope: Option<Scope>,
    /// The memory at which the current message gets no further words.
    message_bytes_max: usize,
}

impl Builder {
    /// Whether it takes no further message.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.uids.len() >= SEGMENT_MESSAGES_MAX || self.memory_bytes() >= BUILDER_BYTES_MAX
    }

    fn memory_bytes(&self) -> usize {
        let dictionaries = self.dictionaries.iter().map(DictionaryWriter::memory_bytes);
        dictionaries
            .chain(self.columns.iter().map(ColumnWriter::memory_bytes))
            .sum()
    }

    /// Begins the next message.
    ///
    /// # Panics
    /// If UIDs do not ascend, or there are more than [`SEGMENT_MESSAGES_MAX`].
    pub fn begin_message(&mut self, uid: u32) {
        assert!(self.uids.last().is_none_or(|last| *last < uid) && self.uids.len() < SEGMENT_MESSAGES_MAX);
        self.end_text();
        self.uids.push(uid);
        self.message_bytes_max = self.memory_bytes() + MESSAGE_WORD_BYTES_MAX;
    }

    fn message(&self) -> u16 {
        self.uids.len().saturating_sub(1) as u16
    }

    /// Adds a whole text.
    pub fn add_text(&mut self, scope: Scope, text: &str) {
        self.begin_text(scope);
        self.push(text);
    }

    fn begin_text(&mut self, scope: Scope) {
        self.end_text();
        self.scope = Some(scope);
    }

    fn end_text(&mut self) {
        if let Some(scope) = self.scope.take() {
            let (message, dictionary) = (self.message(), &mut self.dictionaries[scope as usize]);
            self.splitter.finish(|word| dictionary.add(word.as_bytes(), &[message]));
        }
    }

    /// Records that some text of the message is missing, so that no lookup in `scope` rules the message out.
    pub fn mark_incomplete(&mut self, scope: Scope) {
        let message = self.message();
        self.dictionaries[scope as usize].mark_incomplete(message);
    }

    /// Sets a record of the message, unless it is too large.
    pub fn set_record(&mut self, column: Column, record: &[u8]) {
        let message = self.message();
        self.columns[column as usize].set(message.into(), record);
    }

    /// Copies those of the messages `uids` that `segment` has.
    ///
    /// # Errors
    /// If the segment cannot be read. The builder must then be discarded.
    ///
    /// # Panics
    /// As [`Self::begin_message`].
    pub fn copy(&mut self, segment: &Segment<impl Source>, uids: &[u32]) -> Result<(), Error> {
        let mut new_numbers = vec![None; segment.uids().len()];
        for (index, old) in segment.locate(uids) {
            self.begin_message(uids[index]);
            new_numbers[old] = Some(self.message());
        }
        for (index, writer) in self.dictionaries.iter_mut().enumerate() {
            let (reader, mut list) = (segment.dictionary(index), Vec::new());
            reader.for_each(|word, messages| {
                list.clear();
                list.extend(messages.iter().filter_map(|old| new_numbers[*old]));
                writer.add(word, &list);
            })?;
            let incomplete = reader.incomplete().filter_map(|old| new_numbers[old]);
            incomplete.for_each(|message| writer.mark_incomplete(message));
        }
        for (index, writer) in self.columns.iter_mut().enumerate() {
            let mut reader = segment.column(index);
            for (old, new) in new_numbers.iter().enumerate() {
                if let Some(new) = new
                    && let Some(record) = reader.read(old)?
                {
                    writer.set(usize::from(*new), record);
                }
            }
        }
        Ok(())
    }

    /// Returns the bytes of the segment. It opens only under the same `label`.
    #[must_use]
    pub fn finish(mut self, label: &str) -> Vec<u8> {
        self.end_text();
        let (mut container, messages, bytes) = (ContainerWriter::default(), self.uids.len(), self.memory_bytes());
        let columns = self.columns.map(|column| container.append(column.finish(messages)));
        let dictionaries = self
            .dictionaries
            .map(|words| words.finish(messages as u32, &mut container));
        container.finish(label, &self.uids, dictionaries.into(), columns.into(), bytes as u64)
    }
}

impl TextSink for Builder {
    fn begin(&mut self, place: TextPlace) {
        self.begin_text(match place {
            TextPlace::Header => Scope::Header,
            TextPlace::Body => Scope::Body,
        });
    }

    fn push(&mut self, text: &str) {
        let Some(scope) = self.scope else { return };
        if self.memory_bytes() >= self.message_bytes_max {
            self.end_text();
            return self.mark_incomplete(scope);
        }
        let (message, dictionary) = (self.message(), &mut self.dictionaries[scope as usize]);
        self.splitter
            .push(text, |word| dictionary.add(word.as_bytes(), &[message]));
    }
}
