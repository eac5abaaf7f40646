//! An attendee's client stores its copy (RFC 6638 3.2.2).
//!
//! Only a change of times is refused. Clients rewrite too much for a stricter rule, and the next update undoes all other changes.
//! A client may also store a newer version, which it has read in a mail.
//!
//! Invariant: `SEQUENCE` and `DTSTAMP` stay the organizer's, so that the next update is not taken for an old one.

use calendar::{Calendar, set_parameter};

use crate::deletion::{Deletion, Deletions};
use crate::error::{Refusal, Result};
use crate::item::{Item, Version};
use crate::meeting::Meeting;
use crate::participant::{
    ANSWERED, ASKED, Answer, FORCE_SEND, PROPOSED, SENDER, UNLISTED, answered, copy_parameters, has_parameter,
    is_scheduled, parameter, set_answer, set_answered,
};
use crate::put::PutOptions;
use crate::scheduler::{Scheduler, Write};
use crate::times::copy_used_zones;

impl Scheduler {
    pub(crate) fn put_as_attendee(
        &mut self,
        stored: Option<&Calendar>,
        sent: &Calendar,
        options: PutOptions,
    ) -> Result<Write, Refusal> {
        let (as_sent, mut former) = Meeting::read_both(sent, stored.unwrap_or(&Calendar::new()), &mut self.times)?;
        if as_sent.organizer().is_some_and(|line| !is_scheduled(line)) {
            return Ok(self.write(sent)?);
        }
        let stamp = self.next_reply_stamp(&former).max(self.next_reply_stamp(&as_sent));
        let mut meeting = as_sent.clone();
        if let (None, Some(series)) = (meeting.series(), former.series()) {
            meeting.items.insert(None, series.clone());
            meeting.excluded.clone_from(&former.excluded);
        }
        let old_deletions = former.take_deletions();
        let is_series_moved = meeting.moves_series(&former, &mut self.times)?;
        let mut deletions = Deletions::new();
        if !is_series_moved {
            deletions = self.find_deletions(&former, &meeting, &old_deletions, stamp)?;
            self.restore_overrides(&former, &mut meeting, &old_deletions)?;
        }
        meeting
            .items
            .retain(|key, _| key.is_none_or(|position| !deletions.contains_key(&position)));
        if deletions != old_deletions || deletions != meeting.deletions() {
            meeting.mark_deletions(&deletions);
        }
        let change = Change {
            former: &former,
            old_deletions: &old_deletions,
            is_series_moved,
            merges_answers: options.merges_answers,
            stamp,
        };
        self.record_answers(&change, &mut meeting)?;
        keep_sender(&former, &mut meeting);
        let mut calendar = sent.clone();
        if !meeting.has_same_bytes(&as_sent) {
            calendar = meeting.to_calendar();
            copy_used_zones(&former.frame, &mut calendar);
        }
        Ok(self.write_answers(stored, calendar, options.is_silent)?)
    }

    /// The instances that the attendee has excluded, now or before.
    fn find_deletions(
        &mut self,
        former: &Meeting,
        meeting: &Meeting,
        old: &Deletions,
        stamp: i64,
    ) -> Result<Deletions> {
        let is_update = meeting
            .series()
            .zip(former.series())
            .is_some_and(|(new, old)| is_from_mail(new, old));
        let mut deletions = Deletions::new();
        for position in meeting.excluded.keys().copied() {
            if let Some(deletion) = old.get(&position) {
                deletions.insert(position, *deletion);
            } else if !is_update
                && !former.excludes(Some(position))
                && let Some(item) = former.instance(Some(position), &mut self.times)?
            {
                let line = self.owner.line(&item.component).filter(|_| !item.is_cancelled);
                let declined = line
                    .filter(|line| Answer::of(line) == Answer::Declined)
                    .and_then(answered);
                let deletion = Deletion {
                    sequence: item.version.sequence,
                    answered: declined.or(line.map(|_| stamp)),
                };
                deletions.insert(position, deletion);
            }
        }
        Ok(deletions)
    }

    /// An override is not the attendee's to remove. If it only has an answer of its own, it gets that of the series again. So does
    /// an instance whose deletion is undone.
    fn restore_overrides(&mut self, former: &Meeting, meeting: &mut Meeting, old_deletions: &Deletions) -> Result<()> {
        if meeting.series().is_none() {
            return Ok(());
        }
        for key in former
            .items
            .keys()
            .copied()
            .chain(old_deletions.keys().copied().map(Some))
        {
            if meeting.items.contains_key(&key) || meeting.excludes(key) {
                continue;
            }
            let old = former.items.get(&key);
            let derived = meeting.derive(key, &mut self.times)?;
            let derived = derived.filter(|derived| old.is_none_or(|old| derived.is_like(old)));
            if let Some(item) = derived.or_else(|| old.cloned()) {
                meeting.items.insert(key, item);
            }
        }
        Ok(())
    }

    /// Marks each new answer, so that it is sent.
    fn record_answers(&mut self, change: &Change<'_>, meeting: &mut Meeting) -> Result<(), Refusal> {
        let series_sequence = change.former.series().map(|series| series.version.sequence);
        let series_answer = |copy: &Meeting| {
            let series = copy.series().filter(|series| !series.is_cancelled)?;
            self.owner.answer(&series.component)
        };
        let (old_series_answer, new_series_answer) = (series_answer(change.former), series_answer(meeting));
        for (&key, item) in &mut meeting.items {
            let is_forced = take_forced(item);
            let old = change.former.instance(key, &mut self.times)?;
            let Some(old) = old.as_deref().filter(|old| !change.is_series_moved && !item.moves(old)) else {
                let known = old.as_ref().map(|old| old.version.sequence).or(series_sequence);
                let is_checked = key.is_none() || !change.is_series_moved;
                if is_checked && known.is_some_and(|known| item.version.sequence <= known) {
                    return Err(Refusal::AttendeeChange);
                }
                let stamp = (!item.is_cancelled).then_some(change.stamp);
                self.owner.edit(&mut item.component, |line| {
                    let is_answered = Answer::of(line) != Answer::NeedsAction || self.refusal_stamp.is_some();
                    set_answered(line, stamp.filter(|_| is_answered));
                });
                continue;
            };
            keep_version(item, old);
            if change.merges_answers {
                item.copy_answers(old, |address| !self.owner.has(address));
            }
            let (Some(old_line), Some(mut answer)) =
                (self.owner.line(&old.component), self.owner.answer(&item.component))
            else {
                continue;
            };
            let mut unchanged = Answer::of(old_line);
            if !change.former.items.contains_key(&key) {
                unchanged = new_series_answer.unwrap_or(unchanged);
            } else if key.is_some() && !old.is_cancelled && answer == unchanged && Some(answer) == old_series_answer {
                answer = new_series_answer.unwrap_or(answer);
            }
            let deletion = key.and_then(|position| change.old_deletions.get(&position));
            let was_deleted = deletion.is_some_and(|deletion| deletion.answered.is_some());
            let is_new = !old.is_cancelled && (answer != unchanged || is_forced || was_deleted);
            self.owner.edit(&mut item.component, |line| {
                set_answer(line, answer);
                copy_parameters(old_line, line, &[ASKED, ANSWERED, UNLISTED]);
                if is_new {
                    set_answered(line, Some(change.stamp));
                    set_parameter(line, PROPOSED, None);
                }
            });
        }
        Ok(())
    }
}

struct Change<'c> {
    /// Without the attendee's deletions.
    former: &'c Meeting,
    old_deletions: &'c Deletions,
    is_series_moved: bool,
    merges_answers: bool,
    /// The `DTSTAMP` of the replies.
    stamp: i64,
}

/// Whether Thunderbird has taken a higher `SEQUENCE` from a mail. Other clients raise it for their own changes.
fn is_from_mail(item: &Item, old: &Item) -> bool {
    let sequence = item.version.sequence;
    sequence > old.version.sequence && item.component.has("X-MOZ-RECEIVED-SEQUENCE", &sequence.to_string())
}

fn keep_version(item: &mut Item, old: &Item) {
    let sequence = if is_from_mail(item, old) {
        item.version.sequence
    } else {
        old.version.sequence
    };
    let stamp = if old.version.stamp == 0 {
        item.version.stamp
    } else {
        old.version.stamp
    };
    item.set_version(Version { sequence, stamp });
}

/// Clients drop the parameters that they do not know.
fn keep_sender(former: &Meeting, meeting: &mut Meeting) {
    let Some(old) = former.organizer().filter(|line| parameter(line, SENDER).is_some()) else {
        return;
    };
    for item in meeting.items.values_mut() {
        item.component.edit(|line| {
            if line.name == "ORGANIZER" {
                copy_parameters(old, line, &[SENDER]);
            }
        });
    }
}

/// Removes `SCHEDULE-FORCE-SEND`, and returns whether it has asked for a reply (RFC 6638 7.2).
fn take_forced(item: &mut Item) -> bool {
    let mut is_forced = false;
    item.component.edit(|line| {
        is_forced |= line.name == "ORGANIZER" && has_parameter(line, FORCE_SEND, "REPLY");
        set_parameter(line, FORCE_SEND, None);
    });
    is_forced
}
