//! Chooses a client's next command. Clients share few mailboxes and few messages, so that their commands collide.

use std::cell::Cell;
use std::collections::BTreeMap;

use rand::RngExt;
use rand::rngs::StdRng;

use super::Protocols;
use super::command::{Cache, Change, Command, Content, Extensions, Flags, Items, Key, Set};
use super::connection::Connection;
use super::view::View;

/// The mailboxes that clients create, rename and delete.
const NAMES: [&str; 4] = ["m1", "m2", "m1/x", "m2/x"];
/// From this message count on, a client moves messages instead of copying them.
const MOVE_THRESHOLD: u32 = 10;

/// The kind of command that clients prefer in half of their steps. Races need many commands of one kind.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CommandBias {
    None,
    Store,
    /// COPY and MOVE.
    Copy,
    /// QRESYNC clients leave and return while messages move.
    Leave,
}

/// Workload settings shared by all clients of a run.
pub(super) struct WorkloadMix {
    pub(super) protocols: Protocols,
    /// The mailbox that the clients use most.
    pub(super) favourite_mailbox: &'static str,
    /// One command in this many is CREATE, DELETE or RENAME.
    pub(super) name_change_one_in: u32,
    /// How many of [`Flags::NAMES`] the clients use.
    pub(super) flag_kinds: usize,
    pub(super) bias: CommandBias,
    /// The number of message contents generated so far.
    pub(super) content_count: Cell<u32>,
}

impl WorkloadMix {
    /// The items with which clients read a message without changing it.
    pub(super) fn peek(&self) -> Items {
        match self.protocols {
            Protocols::Imap => Items::Peek,
            Protocols::ImapAndJmap => Items::Ids,
        }
    }
}

/// The random choices of one client.
pub(super) struct CommandChooser<'a> {
    pub(super) rng: StdRng,
    pub(super) mix: &'a WorkloadMix,
}

impl CommandChooser<'_> {
    pub(super) fn random_below(&mut self, bound: u32) -> u32 {
        self.rng.random_range(0..bound)
    }

    pub(super) fn one_in(&mut self, bound: u32) -> bool {
        self.random_below(bound) == 0
    }

    pub(super) fn choose_extensions(&mut self) -> Extensions {
        let tracking = self.random_below(4);
        Extensions {
            rev2: self.one_in(3),
            condstore: tracking >= 2 || self.one_in(4),
            qresync: tracking >= 2,
        }
    }

    fn user_mailbox_name(&mut self) -> String {
        let choices = if self.one_in(2) { 2 } else { NAMES.len() };
        NAMES[self.rng.random_range(0..choices)].to_owned()
    }

    fn name(&mut self) -> String {
        match self.random_below(8) {
            0..5 => self.mix.favourite_mailbox.to_owned(),
            5 => "INBOX".to_owned(),
            _ => self.user_mailbox_name(),
        }
    }

    fn flag(&mut self) -> Flags {
        if self.one_in(4) {
            Flags::DELETED
        } else {
            Flags(1 << self.rng.random_range(0..self.mix.flag_kinds))
        }
    }

    pub(super) fn flags(&mut self) -> Flags {
        Flags(self.flag().0 | if self.one_in(3) { self.flag().0 } else { 0 })
    }

    pub(super) fn new_content(&self) -> Content {
        Content(self.mix.content_count.replace(self.mix.content_count.get() + 1))
    }

    pub(super) fn append(&mut self, name: String, count: u32) -> Command {
        let message = |_| {
            let content = self.new_content();
            (content, if self.one_in(2) { self.flags() } else { Flags::default() })
        };
        Command::Append(name, (0..count).map(message).collect())
    }

    fn select(&mut self, caches: &BTreeMap<String, Cache>) -> Command {
        let name = self.name();
        Command::Select {
            cache: caches.get(&name).cloned(),
            name,
            is_read_only: self.one_in(8),
        }
    }

    /// Picks up to three messages of a non-empty view.
    fn pick_few(&mut self, view: &View) -> Set {
        let by_uid = self.one_in(2);
        let number = |index: u32| {
            if by_uid {
                view.entries[index as usize].uid.unwrap_or(1)
            } else {
                index + 1
            }
        };
        let first = self.random_below(view.len());
        let last = (first + self.random_below(2)).min(view.len() - 1);
        let mut ranges = vec![(number(first), Some(number(last)))];
        if self.one_in(4) {
            // Such a UID may be gone.
            let other = 1 + self.random_below(number(view.len() - 1));
            ranges.push((other, Some(other)));
        }
        Set { by_uid, ranges }
    }

    fn pick_set(&mut self, view: &View) -> Set {
        let mut set = self.pick_few(view);
        if self.one_in(3) {
            set.ranges = vec![(if self.one_in(2) { 1 } else { set.ranges[0].0 }, None)];
        }
        set
    }

    pub(super) fn next(&mut self, connection: &Connection, caches: &BTreeMap<String, Cache>) -> Command {
        if self.one_in(self.mix.name_change_one_in) {
            return self.change_names();
        }
        if let Some(view) = connection.view.as_ref().filter(|view| !view.entries.is_empty())
            && self.one_in(2)
        {
            match self.mix.bias {
                CommandBias::None => {}
                CommandBias::Store => return self.store(view, connection.extensions),
                CommandBias::Copy | CommandBias::Leave => return self.copy(view),
            }
        }
        match (self.random_below(40), &connection.view) {
            (0..2, _) => Command::Status(self.name()),
            (2, _) => Command::List,
            (3..8, _) => {
                let (name, count) = (self.name(), if self.one_in(4) { 2 } else { 1 });
                self.append(name, count)
            }
            (8..10, _) | (_, None) => self.select(caches),
            (10, _) if self.one_in(3) => Command::Unselect,
            (10, _) => Command::Close,
            (11..15, _) => Command::Noop,
            (15, _) => Command::Idle,
            (16..18, _) => Command::Expunge(None),
            (_, Some(view)) if view.entries.is_empty() => self.append(view.name.clone(), 2),
            (_, Some(view)) => self.message_command(view, connection.extensions),
        }
    }

    fn change_names(&mut self) -> Command {
        let (from, to) = (self.user_mailbox_name(), self.user_mailbox_name());
        match self.random_below(10) {
            0..2 => Command::Delete(from),
            2 => Command::Rename("INBOX".to_owned(), to),
            3..6 if !to.starts_with(&from) => Command::Rename(from, to),
            _ => Command::Create(to),
        }
    }

    fn message_command(&mut self, view: &View, extensions: Extensions) -> Command {
        match self.random_below(22) {
            0 if extensions.condstore => {
                let (by_uid, ranges) = (true, vec![(1, None)]);
                Command::Fetch(Set { by_uid, ranges }, Items::ChangedSince(view.first_modseq))
            }
            0..3 => Command::Fetch(self.pick_set(view), Items::Flags),
            3 => Command::Fetch(self.pick_set(view), self.mix.peek()),
            4 => Command::Fetch(self.pick_few(view), Items::Body),
            5..8 => Command::Search {
                by_uid: self.one_in(2),
                key: match self.random_below(5) {
                    0 => Key::Within(self.pick_set(view)),
                    1 => Key::Subject(Content(self.random_below(self.mix.content_count.get().max(1)))),
                    _ => Key::Flag(self.flag(), self.one_in(2)),
                },
                is_extended: self.one_in(3),
            },
            8..12 => self.copy(view),
            12 => Command::Expunge(Some(self.pick_few(view)).filter(|set| set.by_uid)),
            _ => self.store(view, extensions),
        }
    }

    fn copy(&mut self, view: &View) -> Command {
        Command::Copy {
            set: self.pick_few(view),
            to: if self.one_in(3) {
                self.user_mailbox_name()
            } else {
                self.name()
            },
            moves: view.len() >= MOVE_THRESHOLD || self.one_in(2),
        }
    }

    fn store(&mut self, view: &View, extensions: Extensions) -> Command {
        let is_conditional = extensions.condstore && self.one_in(3);
        let set = if is_conditional {
            self.pick_few(view)
        } else {
            self.pick_set(view)
        };
        let known_version = view.entries_in(&set).first().and_then(|entry| entry.version);
        Command::Store {
            set,
            change: match self.random_below(5) {
                0 => Change::Replace(self.flags()),
                1 | 2 => Change::Remove(self.flags()),
                _ => Change::Add(self.flags()),
            },
            is_silent: self.one_in(2),
            unchanged_since: is_conditional.then(|| known_version.map_or(view.modseq, |(modseq, _)| modseq)),
        }
    }
}
