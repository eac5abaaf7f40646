//! Short explicit histories with orders that the search must accept or reject.

use std::time::Duration;

use chaos_tests::imap_model::Rule;
use chaos_tests::imap_model::command::{Change, Command, Content, Flags, Items, Set};
use chaos_tests::imap_model::connection::Connection;
use chaos_tests::imap_model::history::History;

/// Three clients that have selected an INBOX with two messages.
struct Script {
    history: History,
    clients: [Connection; 3],
}

fn both_messages() -> Set {
    let (by_uid, ranges) = (false, vec![(1, Some(2))]);
    Set { by_uid, ranges }
}

fn store(change: Change) -> Command {
    Command::Store {
        set: both_messages(),
        change,
        is_silent: true,
        unchanged_since: None,
    }
}

impl Script {
    fn new() -> Self {
        let mut script = Self {
            history: History::new(false),
            clients: Default::default(),
        };
        (0..3).for_each(|client| script.receive(client, "* OK hello"));
        let messages = [0, 1].map(|number| (Content(number), Flags::default()));
        script.exchange(
            0,
            Command::Append("INBOX".to_owned(), messages.to_vec()),
            "OK [APPENDUID 7 1:2] .",
        );
        for client in 0..3 {
            let (name, is_read_only, cache) = ("INBOX".to_owned(), false, None);
            let select_responses =
                "* FLAGS ()|* 2 EXISTS|* 0 RECENT|* OK [UIDVALIDITY 7] .|* OK [UIDNEXT 3] .|OK [READ-WRITE] .";
            script.exchange(
                client,
                Command::Select {
                    name,
                    is_read_only,
                    cache,
                },
                select_responses,
            );
            let flags = "* 1 FETCH (UID 1 FLAGS ())|* 2 FETCH (UID 2 FLAGS ())|OK .";
            script.exchange(client, Command::Fetch(both_messages(), Items::Flags), flags);
        }
        script
    }

    fn send(&mut self, client: usize, command: Command) {
        self.clients[client].begin(Duration::ZERO, command, &mut self.history);
    }

    /// `|` separates responses. The tag is omitted.
    fn receive(&mut self, client: usize, lines: &str) {
        let client = &mut self.clients[client];
        for line in lines.split('|') {
            let pending = client.pending.as_ref().filter(|_| !line.starts_with('*'));
            let tag = pending.map_or(String::new(), |pending| format!("{} ", pending.tag));
            client.receive(Duration::ZERO, &format!("{tag}{line}"), &mut self.history);
        }
    }

    fn exchange(&mut self, client: usize, command: Command, lines: &str) {
        self.send(client, command);
        self.receive(client, lines);
    }

    /// The third client receives these flags in response to a NOOP.
    fn observe_flags(&mut self, first: &str, second: &str) {
        let lines = format!("* 1 FETCH (FLAGS ({first}))|* 2 FETCH (FLAGS ({second}))|OK .");
        self.exchange(2, Command::Noop, &lines);
    }

    fn broken_rule(self) -> Option<Rule> {
        self.history.verdict().err().map(|violation| violation.rule)
    }
}

#[test]
fn unanswered_command_is_atomic_and_never_reverted() {
    let seen = "\\Seen";
    for (observations, is_allowed) in [
        ([("", ""), ("", "")], true),
        ([("", ""), (seen, seen)], true),
        ([("", ""), (seen, "")], false),
        ([(seen, seen), ("", "")], false),
    ] {
        let mut script = Script::new();
        script.send(0, store(Change::Add(Flags::SEEN)));
        script.clients[0].end(&mut script.history);
        observations
            .iter()
            .for_each(|(first, second)| script.observe_flags(first, second));
        assert_eq!(script.broken_rule().is_none(), is_allowed, "{observations:?}");
    }
}

#[test]
fn only_commands_that_overlap_may_take_effect_in_either_order() {
    for (overlap, flags, is_allowed) in [
        (true, "\\Seen", true),
        (true, "\\Deleted", true),
        (true, "\\Seen \\Deleted", false),
        (false, "\\Seen", false),
        (false, "\\Deleted", true),
    ] {
        let mut script = Script::new();
        script.send(0, store(Change::Replace(Flags::SEEN)));
        if !overlap {
            script.receive(0, "OK .");
        }
        script.exchange(1, store(Change::Replace(Flags::DELETED)), "OK .");
        if overlap {
            script.receive(0, "OK .");
        }
        script.observe_flags(flags, flags);
        assert_eq!(script.broken_rule().is_none(), is_allowed, "{overlap} {flags}");
    }
}

#[test]
fn expunge_splits_one_store_only_if_a_message_was_marked_earlier() {
    for was_marked in [true, false] {
        let mut script = Script::new();
        if was_marked {
            let mut first = store(Change::Add(Flags::DELETED));
            if let Command::Store { set, .. } = &mut first {
                set.ranges = vec![(1, Some(1))];
            }
            script.exchange(1, first, "OK .");
        }
        script.send(0, Command::Expunge(None));
        for flags in [Flags::SEEN, Flags::DELETED] {
            script.exchange(1, store(Change::Replace(flags)), "OK .");
        }
        script.receive(0, "* 1 EXPUNGE|* 1 FETCH (FLAGS (\\Deleted))|OK .");
        assert_eq!(script.broken_rule().is_none(), was_marked);
    }
}

#[test]
fn change_must_not_be_visible_before_its_command_began() {
    let mut script = Script::new();
    script.observe_flags("\\Seen", "\\Seen");
    script.exchange(0, store(Change::Add(Flags::SEEN)), "OK .");
    assert_eq!(script.broken_rule(), Some(Rule::Flags));
}

#[test]
fn fetch_may_show_an_old_state_and_noop_may_not() {
    let old = "* 1 FETCH (FLAGS ())|* 2 FETCH (FLAGS ())|OK .";
    for (command, broken) in [
        (Command::Fetch(both_messages(), Items::Flags), None),
        (Command::Noop, Some(Rule::Fresh)),
    ] {
        let mut script = Script::new();
        script.exchange(0, store(Change::Add(Flags::SEEN)), "OK .");
        script.exchange(2, command, old);
        assert_eq!(script.broken_rule(), broken);
    }
}
