//! Translates the keys of SEARCH into a filter of the mail layer.
//!
//! Invariant: recursion is bounded, since the wire bounds the depth of keys.

use std::cell::OnceCell;
use std::sync::Arc;

use imap_wire::SequenceSet;
use imap_wire::command::SearchKey;
use mail_message::SearchScope;
use mail_model::{InternalDate, NumberRanges, SystemFlags};
use mailbox::{AddressField, DayRange, Filter};
use mailstore::front::MailboxView;

use crate::selected::Selected;

/// Returns the filter for `key` in the selected mailbox.
pub(super) fn filter(key: &SearchKey, selected: &Selected) -> Filter {
    filter_in(key, &selected.view, &selected.saved, selected.zone.now())
}

/// Returns the filter for `key`, with sets and relative times resolved. `saved` has the UIDs of `$`.
pub(super) fn filter_in(key: &SearchKey, view: &MailboxView, saved: &NumberRanges, now: InternalDate) -> Filter {
    let translator = Translator {
        view,
        saved,
        saved_copy: OnceCell::new(),
        now,
    };
    translator.filter(key)
}

struct Translator<'a> {
    view: &'a MailboxView,
    saved: &'a NumberRanges,
    /// One copy of `saved` for all keys that name `$`.
    saved_copy: OnceCell<Arc<NumberRanges>>,
    now: InternalDate,
}

impl Translator<'_> {
    fn filter(&self, key: &SearchKey) -> Filter {
        let seconds_ago = |seconds: &u32| self.now.utc_seconds - i64::from(*seconds);
        match key {
            SearchKey::All => Filter::All,
            SearchKey::And(keys) => Filter::And(keys.iter().map(|key| self.filter(key)).collect()),
            SearchKey::Or(one, other) => Filter::Or(Box::new(self.filter(one)), Box::new(self.filter(other))),
            SearchKey::Not(key) => !self.filter(key),
            SearchKey::Has(flag) => Filter::Flag(*flag),
            SearchKey::Lacks(flag) => !Filter::Flag(*flag),
            SearchKey::Recent => Filter::Recent,
            SearchKey::Old => !Filter::Recent,
            SearchKey::New => Filter::And(vec![Filter::Recent, !Filter::Flag(SystemFlags::SEEN)]),
            SearchKey::HasKeyword(keyword) => Filter::Keyword(keyword.clone()),
            SearchKey::LacksKeyword(keyword) => !Filter::Keyword(keyword.clone()),
            SearchKey::Sequence(set) | SearchKey::Uid(set) if set.is_saved() => {
                Filter::Uid(self.saved_copy.get_or_init(|| self.saved.clone().into()).clone())
            }
            SearchKey::Sequence(set) => Filter::Uid(self.uids_of_sequence_numbers(set).into()),
            SearchKey::Uid(set) => {
                let highest = self.view.entries().last().map_or(0, |last| last.uid.get());
                Filter::Uid(set.resolve(highest).into())
            }
            SearchKey::Before(date) => Filter::Received(DayRange::Before(*date)),
            SearchKey::On(date) => Filter::Received(DayRange::On(*date)),
            SearchKey::Since(date) => Filter::Received(DayRange::Since(*date)),
            SearchKey::SentBefore(date) => Filter::Sent(DayRange::Before(*date)),
            SearchKey::SentOn(date) => Filter::Sent(DayRange::On(*date)),
            SearchKey::SentSince(date) => Filter::Sent(DayRange::Since(*date)),
            SearchKey::SavedBefore(date) => Filter::Saved(DayRange::Before(*date)),
            SearchKey::SavedOn(date) => Filter::Saved(DayRange::On(*date)),
            SearchKey::SavedSince(date) => Filter::Saved(DayRange::Since(*date)),
            SearchKey::Older(seconds) => Filter::ReceivedUntil(seconds_ago(seconds)),
            SearchKey::Younger(seconds) => !Filter::ReceivedUntil(seconds_ago(seconds) - 1),
            SearchKey::ModSeq(modseq) => Filter::ModSeq(*modseq),
            SearchKey::EmailId(id) => Filter::EmailId(id.clone()),
            SearchKey::ThreadId(id) => Filter::ThreadId(id.clone()),
            SearchKey::Larger(size) => Filter::Larger(*size),
            SearchKey::Smaller(size) => Filter::Smaller(*size),
            SearchKey::Subject(text) => Filter::Subject(text.clone()),
            SearchKey::From(text) => Filter::Address(AddressField::From, text.clone()),
            SearchKey::To(text) => Filter::Address(AddressField::To, text.clone()),
            SearchKey::Cc(text) => Filter::Address(AddressField::Cc, text.clone()),
            SearchKey::Bcc(text) => Filter::Address(AddressField::Bcc, text.clone()),
            SearchKey::Header(name, text) => Filter::Header(name.as_str().to_owned(), text.clone()),
            SearchKey::Body(text) => Filter::Text(SearchScope::Body, text.clone()),
            SearchKey::Text(text) => Filter::Text(SearchScope::Text, text.clone()),
        }
    }

    /// UIDs ascend with sequence numbers, so only the ends of each range need a lookup.
    fn uids_of_sequence_numbers(&self, set: &SequenceSet) -> NumberRanges {
        let view = self.view;
        let uid = |number: u32| Some(view.entries().get(number.checked_sub(1)? as usize)?.uid.get());
        let numbers = set.resolve(view.exists());
        let ranges = numbers.iter();
        ranges
            .filter_map(|range| Some(uid(*range.start())?..=uid(view.exists().min(*range.end()))?))
            .collect()
    }
}
