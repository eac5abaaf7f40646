//! How the formats write flags and keywords. Readers and writers share these tables.

use std::collections::HashSet;
use std::path::Path;

use mail_model::{FlagSet, Keyword, SystemFlags};

use crate::limits::IMPORTED_KEYWORDS_MAX;
use crate::problem::{Problem, Problems};

/// Letters, each with the flag that it stands for.
pub(crate) type Letters = &'static [(u8, SystemFlags)];

/// The `Status` field of mbox.
pub(crate) const STATUS: Letters = &[(b'R', SystemFlags::SEEN)];
/// The `X-Status` field of mbox.
pub(crate) const X_STATUS: Letters = &[
    (b'A', SystemFlags::ANSWERED),
    (b'F', SystemFlags::FLAGGED),
    (b'T', SystemFlags::DRAFT),
    (b'D', SystemFlags::DELETED),
];
/// The end of a file name in a Maildir, in the order that the format requires.
pub(crate) const MAILDIR: Letters = &[
    (b'D', SystemFlags::DRAFT),
    (b'F', SystemFlags::FLAGGED),
    (b'R', SystemFlags::ANSWERED),
    (b'S', SystemFlags::SEEN),
    (b'T', SystemFlags::DELETED),
];
/// The bits of MBX and MIX.
const UW_BITS: [(u32, SystemFlags); 5] = [
    (0x1, SystemFlags::SEEN),
    (0x2, SystemFlags::DELETED),
    (0x4, SystemFlags::FLAGGED),
    (0x8, SystemFlags::ANSWERED),
    (0x20, SystemFlags::DRAFT),
];

pub(crate) fn from_letters(table: Letters, text: &[u8]) -> SystemFlags {
    let present = table.iter().filter(|(letter, _)| text.contains(letter));
    present.fold(SystemFlags::NONE, |all, (_, flag)| all | *flag)
}

pub(crate) fn to_letters(table: Letters, flags: SystemFlags) -> String {
    let present = table.iter().filter(|(_, flag)| flags.contains(*flag));
    present.map(|(letter, _)| char::from(*letter)).collect()
}

pub(crate) fn from_bits(table: &[(u32, SystemFlags)], bits: u32) -> SystemFlags {
    let present = table.iter().filter(|(bit, _)| bits & bit != 0);
    present.fold(SystemFlags::NONE, |all, (_, flag)| all | *flag)
}

/// Flags as a file has them: the keywords are not yet validated.
#[derive(Clone, Default)]
pub(crate) struct StoredFlags {
    pub(crate) system: SystemFlags,
    pub(crate) keywords: Vec<Vec<u8>>,
}

impl StoredFlags {
    /// The flags of MBX and MIX. Bit `n` of `keyword_bits` stands for `names[n]`.
    pub(crate) fn from_uw(system_bits: u32, keyword_bits: u32, names: &[Vec<u8>]) -> Self {
        let numbered = names.iter().zip(0..u32::BITS);
        let present = numbered.filter(|(name, bit)| keyword_bits >> bit & 1 == 1 && !name.is_empty());
        Self {
            system: from_bits(&UW_BITS, system_bits),
            keywords: present.map(|(name, _)| name.clone()).collect(),
        }
    }
}

/// Validates the keywords of a folder, and reports each invalid one once.
#[derive(Default)]
pub(crate) struct KeywordCheck {
    reported: HashSet<Vec<u8>>,
}

impl KeywordCheck {
    pub(crate) fn validate(&mut self, stored: StoredFlags, path: &Path, problems: &mut Problems) -> FlagSet {
        if stored.keywords.len() > IMPORTED_KEYWORDS_MAX {
            let detail = format!("a message has more than {IMPORTED_KEYWORDS_MAX} keywords; the others are dropped");
            problems.push_back(Problem::note(path, detail));
        }
        let mut flags = FlagSet::from(stored.system);
        for name in stored.keywords.into_iter().take(IMPORTED_KEYWORDS_MAX) {
            let text = String::from_utf8_lossy(&name);
            if let Ok(keyword) = Keyword::new(&text) {
                flags.add_keyword(keyword);
            } else if !self.reported.contains(&name) {
                problems.push_back(Problem::note(path, format!("the invalid keyword {text:?} is dropped")));
                if self.reported.len() < IMPORTED_KEYWORDS_MAX {
                    self.reported.insert(name);
                }
            }
        }
        flags
    }
}
