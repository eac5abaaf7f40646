//! The instances that an attendee has deleted. They stay deleted through updates, until the organizer asks again.

use std::collections::BTreeMap;

use calendar::{Time, parse_utc};

use crate::meeting::Meeting;
use crate::participant::{answered, asked, set_answered, set_asked};

pub(crate) const DELETED: &str = "X-HOLDFAST-DELETED";

/// By the positions of the instances.
pub(crate) type Deletions = BTreeMap<i64, Deletion>;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Deletion {
    /// The `SEQUENCE` that the instance had.
    pub(crate) sequence: i64,
    /// The `DTSTAMP` of the reply that declines it. A cancelled instance gets no reply.
    pub(crate) answered: Option<i64>,
}

impl Meeting {
    pub(crate) fn deletions(&self) -> Deletions {
        let lines = self
            .series()
            .into_iter()
            .flat_map(|series| series.component.all(DELETED));
        let deletions = lines.filter_map(|line| {
            let deletion = Deletion {
                sequence: asked(line)?,
                answered: answered(line),
            };
            Some((parse_utc(&line.value)?, deletion))
        });
        deletions
            .filter(|(position, _)| self.excluded.contains_key(position))
            .collect()
    }

    /// Leaves only the `EXDATE` of the organizer.
    pub(crate) fn take_deletions(&mut self) -> Deletions {
        let deletions = self.deletions();
        self.include(|position| deletions.contains_key(&position));
        self.mark_deletions(&Deletions::new());
        deletions
    }

    /// Replaces the marks. Each needs its `EXDATE` too.
    pub(crate) fn mark_deletions(&mut self, deletions: &Deletions) {
        let Some(series) = self.items.get_mut(&None) else {
            return;
        };
        series.component.remove(DELETED);
        for (position, deletion) in deletions {
            let mut line = Time::utc(*position).to_property(DELETED);
            set_asked(&mut line, deletion.sequence);
            set_answered(&mut line, deletion.answered);
            series.component.push(line);
        }
    }
}
