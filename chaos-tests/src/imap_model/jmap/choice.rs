//! Chooses a JMAP client's next change. It knows the account from a snapshot that may be out of date.

use super::snapshot::Snapshot;
use crate::imap_model::account::jmap::{Operation, PlaceChange, Places};
use crate::imap_model::choice::CommandChooser;
use crate::imap_model::command::{Change, Flags};

/// They lead to the names that IMAP clients use.
const LEAVES: [&str; 3] = ["m1", "m2", "x"];

impl CommandChooser<'_> {
    fn pick<T>(&mut self, choices: impl IntoIterator<Item = T>) -> Option<T> {
        let choices = Vec::from_iter(choices);
        let index = self.random_below(choices.len().max(1) as u32);
        choices.into_iter().nth(index as usize)
    }

    fn keywords(&mut self) -> Flags {
        Flags(self.flags().0 & !Flags::DELETED.0)
    }

    /// One mailbox, or sometimes two.
    fn places(&mut self, snapshot: &Snapshot) -> Places {
        let count = if self.one_in(3) { 2 } else { 1 };
        let picked = (0..count).filter_map(|_| self.pick(snapshot.mailboxes.values()));
        picked.map(|mailbox| mailbox.id.clone()).collect()
    }

    fn user_mailbox(&mut self, snapshot: &Snapshot) -> Option<String> {
        let (_, mailbox) = self.pick(snapshot.mailboxes.iter().filter(|(name, _)| *name != "INBOX"))?;
        Some(mailbox.id.clone())
    }

    pub(super) fn next_operation(&mut self, snapshot: &Snapshot) -> Operation {
        if self.one_in(self.mix.name_change_one_in.div_ceil(2)) {
            return self.change_mailboxes(snapshot);
        }
        let (choice, email) = (self.random_below(12), self.pick(&snapshot.emails));
        let Some((&content, (_, old_places))) = email.filter(|_| choice >= 3) else {
            return Operation::AddEmail(self.new_content(), self.keywords(), self.places(snapshot));
        };
        let mut places = PlaceChange::default();
        match choice {
            3 => return Operation::DestroyEmail(content),
            4 => (places.added, places.replaces) = (self.places(snapshot), true),
            5 => places.added = self.places(snapshot),
            6 => places.removed.extend(self.pick(old_places).cloned()),
            7 => {
                places.added = self.places(snapshot);
                places.removed = old_places - &places.added;
            }
            _ => {}
        }
        let change = match self.random_below(5) {
            _ if choice <= 7 && !self.one_in(3) => Change::Add(Flags::default()),
            0 => Change::Replace(self.keywords()),
            1 | 2 => Change::Remove(self.keywords()),
            _ => Change::Add(self.keywords()),
        };
        Operation::UpdateEmail(content, change, places)
    }

    fn change_mailboxes(&mut self, snapshot: &Snapshot) -> Operation {
        let parent = self.user_mailbox(snapshot).filter(|_| self.one_in(2));
        let leaf = LEAVES[self.random_below(LEAVES.len() as u32) as usize];
        match (self.random_below(10), self.user_mailbox(snapshot)) {
            (0..2, Some(id)) => Operation::DestroyMailbox(id, self.one_in(2)),
            (2..4, Some(id)) => Operation::RenameMailbox(id, leaf),
            (4..6, Some(id)) => Operation::MoveMailbox(id, parent),
            _ => Operation::CreateMailbox(parent, leaf),
        }
    }
}
