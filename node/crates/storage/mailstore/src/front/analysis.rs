//! Parses a message while it arrives, so that `apply` never has to (DESIGN M2).

use mail_message::{PARSER_VERSION, Structure, StructureReader};

use crate::id::ThreadKey;
use crate::limits::{STRUCTURE_BYTES_MAX, THREAD_KEYS_MAX};
use crate::record::StructureRow;

/// A streaming message parser.
pub(super) struct MessageAnalyzer {
    reader: StructureReader,
}

impl Default for MessageAnalyzer {
    fn default() -> Self {
        let reader = StructureReader::new();
        Self { reader }
    }
}

impl MessageAnalyzer {
    pub(super) fn with_reader(reader: StructureReader) -> Self {
        Self { reader }
    }

    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.reader.push(bytes);
    }

    /// Bytes of memory that it holds.
    pub(super) fn state_bytes(&self) -> usize {
        self.reader.state_bytes()
    }

    /// The structure as it is stored, the thread keys, and whether a part is a calendar.
    pub(super) fn finish(self) -> (StructureRow, Vec<ThreadKey>, bool) {
        let structure = self.reader.finish();
        let keys = thread_keys(&structure);
        let has_calendar_part = structure.parts.iter().any(|part| part.mime.is_calendar());
        let mut bytes = mail_message::StructureRow::new(structure).encode();
        if bytes.len() > STRUCTURE_BYTES_MAX {
            // Too large to store (thousands of parts). It is parsed again on demand.
            bytes.clear();
        }
        let parser_version = PARSER_VERSION;
        (StructureRow { parser_version, bytes }, keys, has_calendar_part)
    }

    /// Returns the encoded structure without a size limit, for a message that is parsed again.
    pub(super) fn into_row(self) -> Vec<u8> {
        mail_message::StructureRow::new(self.reader.finish()).encode()
    }
}

/// Message-ID first, then the nearest ancestors: In-Reply-To, and References from last to first.
fn thread_keys(structure: &Structure) -> Vec<ThreadKey> {
    let thread = &structure.thread;
    let ids = thread
        .message_id
        .iter()
        .chain(&thread.in_reply_to)
        .chain(thread.references.iter().rev());
    let mut keys: Vec<ThreadKey> = Vec::new();
    for id in ids {
        let key = ThreadKey::of_message_id(id);
        if keys.len() < THREAD_KEYS_MAX && !keys.contains(&key) {
            keys.push(key);
        }
    }
    keys
}
