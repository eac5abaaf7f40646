//! Lists of IMAP flags, which scripts keep as strings (RFC 5232 2).

use mail_model::{FlagSet, Keyword, SystemFlags};

use crate::limits::FLAGS_MAX;

/// Valid flags, each once, in the order in which they were added.
#[derive(Clone, Debug, Default)]
pub(crate) struct FlagList(Vec<String>);

impl FlagList {
    /// Adds the flags in `text`, which spaces separate. Invalid flags are ignored.
    pub(crate) fn add(&mut self, text: &str) {
        for flag in text.split(' ') {
            let is_valid = || SystemFlags::by_name(flag).is_some() || Keyword::new(flag).is_ok();
            let is_new = || !self.0.iter().any(|other| other.eq_ignore_ascii_case(flag));
            if self.0.len() < FLAGS_MAX && is_valid() && is_new() {
                self.0.push(flag.to_owned());
            }
        }
    }

    pub(crate) fn remove(&mut self, text: &str) {
        self.0
            .retain(|flag| !text.split(' ').any(|other| other.eq_ignore_ascii_case(flag)));
    }

    pub(crate) fn into_names(self) -> Vec<String> {
        self.0
    }

    pub(crate) fn to_text(&self) -> String {
        self.0.join(" ")
    }

    pub(crate) fn to_set(&self) -> FlagSet {
        let mut set = FlagSet::default();
        for flag in &self.0 {
            set.system |= SystemFlags::by_name(flag).unwrap_or(SystemFlags::NONE);
            set.keywords.extend(Keyword::new(flag));
        }
        set
    }
}
