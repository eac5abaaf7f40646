//! Short explicit histories with orders that the search must accept or reject.

use std::time::Duration;

use super::Rule;
use super::command::{Change, Command, Content, Flags, Items, Set};
use super::connection::Connection;
use super::history::History;

/// Three clients that have selected an INBOX with two messages.
struct Script {
    history: History,
    clients: [Connection; 3],
}

fn both() -> Set {
    let (by_uid, ranges) = (false, vec![(1, Some(2))]);
    Set { by_uid, ranges }
}

fn store(change: Change) -> Command {
    Command::Store {
        set: both(),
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
        (0..3).for_each(|client| script.hear(client, "* OK hello"));
        let messages = [0, 1].map(|number| (Content(number), Flags::default()));
        script.ask(
            0,
            Command::Append("INBOX".to_owned(), messages.to_vec()),
            "OK [APPENDUID 7 1:2] .",
        );
        for client in 0..3 {
            let (name, is_read_only, cache) = ("INBOX".to_owned(), false, None);
            let opened = "* FLAGS ()|* 2 EXISTS|* 0 RECENT|* OK [UIDVALIDITY 7] .|* OK [UIDNEXT 3] .|OK [READ-WRITE] .";
            script.ask(
                client,
                Command::Select {
                    name,
                    is_read_only,
                    cache,
                },
                opened,
            );
            let flags = "* 1 FETCH (UID 1 FLAGS ())|* 2 FETCH (UID 2 FLAGS ())|OK .";
            script.ask(client, Command::Fetch(both(), Items::Flags), flags);
        }
        script
    }

    fn send(&mut self, client: usize, command: Command) {
        self.clients[client].begin(Duration::ZERO, command, &mut self.history);
    }

    /// `|` separates responses. The tag is omitted.
    fn hear(&mut self, client: usize, lines: &str) {
        let client = &mut self.clients[client];
        for line in lines.split('|') {
            let pending = client.pending.as_ref().filter(|_| !line.starts_with('*'));
            let tag = pending.map_or(String::new(), |pending| format!("{} ", pending.tag));
            client.hear(Duration::ZERO, &format!("{tag}{line}"), &mut self.history);
        }
    }

    fn ask(&mut self, client: usize, command: Command, lines: &str) {
        self.send(client, command);
        self.hear(client, lines);
    }

    /// The third client receives these flags in response to a NOOP.
    fn look(&mut self, first: &str, second: &str) {
        let lines = format!("* 1 FETCH (FLAGS ({first}))|* 2 FETCH (FLAGS ({second}))|OK .");
        self.ask(2, Command::Noop, &lines);
    }

    fn broken_rule(self) -> Option<Rule> {
        self.history.verdict().err().map(|violation| violation.rule)
    }
}

#[test]
fn an_unanswered_command_takes_effect_wholly_or_not_at_all_and_stays() {
    let seen = "\\Seen";
    for (looks, is_allowed) in [
        ([("", ""), ("", "")], true),
        ([("", ""), (seen, seen)], true),
        ([("", ""), (seen, "")], false),
        ([(seen, seen), ("", "")], false),
    ] {
        let mut script = Script::new();
        script.send(0, store(Change::Add(Flags::SEEN)));
        script.clients[0].end(&mut script.history);
        looks.iter().for_each(|(first, second)| script.look(first, second));
        assert_eq!(script.broken_rule().is_none(), is_allowed, "{looks:?}");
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
            script.hear(0, "OK .");
        }
        script.ask(1, store(Change::Replace(Flags::DELETED)), "OK .");
        if overlap {
            script.hear(0, "OK .");
        }
        script.look(flags, flags);
        assert_eq!(script.broken_rule().is_none(), is_allowed, "{overlap} {flags}");
    }
}

#[test]
fn expunge_tells_the_messages_of_one_store_apart_only_by_an_earlier_mark() {
    for was_marked in [true, false] {
        let mut script = Script::new();
        if was_marked {
            let mut first = store(Change::Add(Flags::DELETED));
            if let Command::Store { set, .. } = &mut first {
                set.ranges = vec![(1, Some(1))];
            }
            script.ask(1, first, "OK .");
        }
        script.send(0, Command::Expunge(None));
        for flags in [Flags::SEEN, Flags::DELETED] {
            script.ask(1, store(Change::Replace(flags)), "OK .");
        }
        script.hear(0, "* 1 EXPUNGE|* 1 FETCH (FLAGS (\\Deleted))|OK .");
        assert_eq!(script.broken_rule().is_none(), was_marked);
    }
}

#[test]
fn nothing_shows_before_its_command_began() {
    let mut script = Script::new();
    script.look("\\Seen", "\\Seen");
    script.ask(0, store(Change::Add(Flags::SEEN)), "OK .");
    assert_eq!(script.broken_rule(), Some(Rule::Flags));
}

#[test]
fn fetch_may_show_an_old_state_and_noop_may_not() {
    let old = "* 1 FETCH (FLAGS ())|* 2 FETCH (FLAGS ())|OK .";
    for (command, broken) in [
        (Command::Fetch(both(), Items::Flags), None),
        (Command::Noop, Some(Rule::Fresh)),
    ] {
        let mut script = Script::new();
        script.ask(0, store(Change::Add(Flags::SEEN)), "OK .");
        script.ask(2, command, old);
        assert_eq!(script.broken_rule(), broken);
    }
}
