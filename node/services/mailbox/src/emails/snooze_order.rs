//! Lists the emails of a catalog by the time at which they wake or have woken, and the others by their arrival.
//!
//! It merges two sorted lists, so the first page of a large inbox costs about as much as in the order of arrival.

use std::collections::{btree_map, btree_set};

use mail_model::MailboxId;

use super::catalog::{DateKey, TimeKey};
use super::{Catalog, Email};

/// All emails in the order of [`Email::snooze_key`].
pub(super) struct SnoozeOrder<'a> {
    catalog: &'a Catalog,
    mailbox: Option<MailboxId>,
    is_descending: bool,
    by_date: btree_map::Values<'a, DateKey, Email>,
    by_snooze: btree_set::Iter<'a, TimeKey>,
    /// The next email of each list, if it has been taken from there already.
    next_by_date: Option<&'a Email>,
    next_by_snooze: Option<&'a Email>,
}

impl<'a> SnoozeOrder<'a> {
    pub(super) fn new(catalog: &'a Catalog, mailbox: Option<MailboxId>, is_descending: bool) -> Self {
        Self {
            catalog,
            mailbox,
            is_descending,
            by_date: catalog.by_date.values(),
            by_snooze: catalog.snoozed.iter(),
            next_by_date: None,
            next_by_snooze: None,
        }
    }
}

impl<'a> Iterator for SnoozeOrder<'a> {
    type Item = &'a Email;

    fn next(&mut self) -> Option<&'a Email> {
        let (catalog, mailbox, is_descending) = (self.catalog, self.mailbox, self.is_descending);
        while self.next_by_date.is_none()
            && let Some(email) = advance(&mut self.by_date, is_descending)
        {
            self.next_by_date = email.snoozed_until(mailbox).is_none().then_some(email);
        }
        while self.next_by_snooze.is_none()
            && let Some((_, date_key)) = advance(&mut self.by_snooze, is_descending)
        {
            let email = catalog.by_date.get(date_key);
            self.next_by_snooze = email.filter(|email| email.snoozed_until(mailbox).is_some());
        }
        let is_snoozed_next = match (self.next_by_snooze, self.next_by_date) {
            (Some(snoozed), Some(other)) => (snoozed.snooze_key(mailbox) > other.snooze_key(mailbox)) == is_descending,
            (snoozed, _) => snoozed.is_some(),
        };
        if is_snoozed_next {
            self.next_by_snooze.take()
        } else {
            self.next_by_date.take()
        }
    }
}

fn advance<I: DoubleEndedIterator>(list: &mut I, is_descending: bool) -> Option<I::Item> {
    if is_descending { list.next_back() } else { list.next() }
}
