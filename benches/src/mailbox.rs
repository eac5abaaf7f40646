//! `bench mailbox`: the time to open, read, sort and thread large mailboxes, cold and warm.
//!
//! Cold means a freshly started server with none of its files in the page cache. Warm means the same command repeated in the same
//! session. The first time is the first command ever that needs envelopes or header fields: a server may cache them then, or
//! already at delivery.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::ValueEnum;
use clap::builder::RangedU64ValueParser;

use crate::fill::{self, Mailbox};
use crate::limits::{MAILBOX_MESSAGES_MAX, MESSAGE_BYTES, SHORT_MESSAGE_BYTES};
use crate::message::Kind;
use crate::reading;
use crate::report::{Results, SpeedFormat};
use crate::turns::{self, Bench, Cell, TurnId};

#[derive(clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    turns: turns::TurnOptions,
    /// Messages of the larger mailbox; the other one has a tenth of them
    #[arg(long, default_value_t = 100_000,
          value_parser = RangedU64ValueParser::<usize>::new().range(10..=MAILBOX_MESSAGES_MAX))]
    messages: usize,
    /// The commands, separated by commas
    #[arg(long, value_enum, value_delimiter = ',', value_name = "COMMANDS",
          default_values_t = COMMANDS.map(|work| work.kind))]
    commands: Vec<CommandKind>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum CommandKind {
    /// SELECT of the larger mailbox
    Select,
    /// FETCH FLAGS of the larger mailbox
    Flags,
    /// FETCH ENVELOPE of the smaller mailbox
    Envelope,
    /// FETCH BODY.PEEK[] of the smaller mailbox
    Body,
    /// FETCH of the Date header field in the smaller mailbox, as webmail does to sort
    Date,
    /// FETCH of the header fields for a mail client's message list, in the smaller mailbox
    Fields,
    /// SORT of the larger mailbox by date
    SortDate,
    /// SORT of the larger mailbox by subject
    SortSubject,
    /// THREAD REFERENCES of the larger mailbox
    Thread,
}

/// The commands that share one server start. Each command that reads bodies must find them cold.
const COMMANDS_PER_START: [&[CommandKind]; 6] = [
    &[
        CommandKind::Select,
        CommandKind::Flags,
        CommandKind::Envelope,
        CommandKind::Body,
    ],
    &[CommandKind::Date],
    &[CommandKind::Fields],
    &[CommandKind::SortDate],
    &[CommandKind::SortSubject],
    &[CommandKind::Thread],
];

/// A command that is measured.
struct MeasuredCommand {
    kind: CommandKind,
    label: &'static str,
    command: &'static str,
    goals: [&'static str; 3],
    /// Whether the command runs on the smaller mailbox.
    uses_small_mailbox: bool,
    /// Whether the first execution ever is reported separately.
    reports_first_run: bool,
}

const COMMANDS: [MeasuredCommand; 9] = [
    MeasuredCommand {
        kind: CommandKind::Select,
        label: "SELECT",
        command: "SELECT INBOX",
        goals: ["", "≤ 0.5", "≤ 1"],
        uses_small_mailbox: false,
        reports_first_run: false,
    },
    MeasuredCommand {
        kind: CommandKind::Flags,
        label: "FETCH 1:* FLAGS",
        command: "FETCH 1:* (FLAGS)",
        goals: ["", "≤ 1", "≤ 1"],
        uses_small_mailbox: false,
        reports_first_run: false,
    },
    MeasuredCommand {
        kind: CommandKind::Envelope,
        label: "FETCH 1:* ENVELOPE",
        command: "FETCH 1:* (ENVELOPE)",
        goals: ["", "", "≤ 1"],
        uses_small_mailbox: true,
        reports_first_run: true,
    },
    MeasuredCommand {
        kind: CommandKind::Body,
        label: "FETCH 1:* BODY.PEEK[]",
        command: "FETCH 1:* (BODY.PEEK[])",
        goals: ["", "", "≤ 1"],
        uses_small_mailbox: true,
        reports_first_run: false,
    },
    MeasuredCommand {
        kind: CommandKind::Date,
        label: "FETCH 1:* HEADER.FIELDS (DATE)",
        command: "FETCH 1:* (BODY.PEEK[HEADER.FIELDS (DATE)])",
        goals: ["", "≤ 1", "≤ 1"],
        uses_small_mailbox: true,
        reports_first_run: true,
    },
    MeasuredCommand {
        kind: CommandKind::Fields,
        label: "FETCH 1:* HEADER.FIELDS, 14 names",
        command: reading::FETCH_FIELDS,
        goals: ["", "≤ 1", "≤ 1"],
        uses_small_mailbox: true,
        reports_first_run: true,
    },
    MeasuredCommand {
        kind: CommandKind::SortDate,
        label: "SORT (DATE)",
        command: reading::SORT_BY_DATE,
        goals: ["", "≤ 1", "≤ 1"],
        uses_small_mailbox: false,
        reports_first_run: true,
    },
    MeasuredCommand {
        kind: CommandKind::SortSubject,
        label: "SORT (SUBJECT)",
        command: reading::SORT_BY_SUBJECT,
        goals: ["", "≤ 1", "≤ 1"],
        uses_small_mailbox: false,
        reports_first_run: true,
    },
    MeasuredCommand {
        kind: CommandKind::Thread,
        label: "THREAD REFERENCES",
        command: reading::THREAD,
        goals: ["", "≤ 1", "≤ 1"],
        uses_small_mailbox: false,
        reports_first_run: true,
    },
];

/// Whether the command has run before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    First,
    Cold,
    Warm,
}

const STATES: [State; 3] = [State::First, State::Cold, State::Warm];

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let large = Mailbox {
        account: 1,
        messages: options.messages,
        size: SHORT_MESSAGE_BYTES,
        kind: Kind::Conversations,
    };
    let small = Mailbox {
        account: 2,
        messages: options.messages / 10,
        size: MESSAGE_BYTES[0],
        kind: Kind::Mail,
    };
    let mut mailbox_bench = MailboxBench {
        bench: Bench::start(dir, &options.turns)?,
        mailboxes: [large, small],
        commands: options.commands.clone(),
        turn_duration: options.turns.each.turn_duration(),
    };
    let mut results = Results {
        title: "Large mailboxes",
        headings: vec!["command", "messages", "state"],
        cells: cells(&mailbox_bench.mailboxes),
        unit: "command",
        speed_format: SpeedFormat::Time,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    mailbox_bench.fill()?;
    // The first start flushes the write-ahead log to new files, which stay in the page cache.
    for server in &mut mailbox_bench.bench.servers {
        server.restart(false)?;
    }
    for round in 1..=options.turns.each.rounds {
        for server in mailbox_bench.bench.order(round) {
            for start in COMMANDS_PER_START {
                mailbox_bench.commands.clone_from(&options.commands);
                mailbox_bench.commands.retain(|kind| start.contains(kind));
                if mailbox_bench.commands.is_empty() {
                    continue;
                }
                mailbox_bench.bench.servers[server].restart(true)?;
                for mailbox in mailbox_bench.needed_mailboxes() {
                    mailbox_bench.read(&mut results, server, round, mailbox)?;
                }
            }
        }
    }
    results.print(&mailbox_bench.bench.servers)?;
    mailbox_bench.bench.stop()
}

fn cells(mailboxes: &[Mailbox; 2]) -> Vec<Cell> {
    let cells_of_command = |command: &MeasuredCommand| {
        let messages = mailboxes[usize::from(command.uses_small_mailbox)].messages.to_string();
        let states = STATES
            .into_iter()
            .filter(|state| command.reports_first_run || *state != State::First);
        let cell = |state| {
            let name = match state {
                State::First => "first time",
                State::Cold => "cold",
                State::Warm => "warm",
            };
            Cell::new([command.label, &messages, name], command.goals[state as usize])
        };
        states.map(cell).collect::<Vec<_>>()
    };
    COMMANDS.iter().flat_map(cells_of_command).collect()
}

/// Returns the index in [`cells`] for a command in a state.
fn cell_index(command: usize, state: State) -> usize {
    let state_count = |command: &MeasuredCommand| if command.reports_first_run { 3 } else { 2 };
    let before: usize = COMMANDS[..command].iter().map(state_count).sum();
    before + state as usize - (3 - state_count(&COMMANDS[command]))
}

struct MailboxBench {
    bench: Bench,
    mailboxes: [Mailbox; 2],
    commands: Vec<CommandKind>,
    turn_duration: Duration,
}

impl MailboxBench {
    /// Returns the mailboxes that the selected commands use.
    fn needed_mailboxes(&self) -> impl Iterator<Item = usize> {
        let is_needed = |mailbox: &usize| {
            let mut selected = COMMANDS.iter().filter(|command| self.commands.contains(&command.kind));
            selected.any(|command| usize::from(command.uses_small_mailbox) == *mailbox)
        };
        (0..self.mailboxes.len()).filter(is_needed)
    }

    fn fill(&self) -> anyhow::Result<()> {
        for server in &self.bench.servers {
            let started = Instant::now();
            for mailbox in self.needed_mailboxes() {
                let mailbox = self.mailboxes[mailbox];
                self.bench.runtime.block_on(fill::fill(server, mailbox))?;
            }
            server.settle()?;
            eprintln!("{} was filled in {:.1} s", server.name, started.elapsed().as_secs_f64());
        }
        Ok(())
    }

    /// Runs all commands on one mailbox of a freshly started server.
    fn read(&self, results: &mut Results, server: usize, round: usize, mailbox: usize) -> anyhow::Result<()> {
        let Mailbox { account, messages, .. } = self.mailboxes[mailbox];
        let running = &self.bench.servers[server];
        let mut client = self.bench.runtime.block_on(reading::log_in(running.imap[0], account))?;
        for (command_index, measured) in COMMANDS.iter().enumerate() {
            let is_select = measured.kind == CommandKind::Select;
            if measured.uses_small_mailbox != (mailbox == 1) || !self.commands.contains(&measured.kind) {
                if is_select {
                    self.bench.runtime.block_on(client.run(measured.command))?;
                }
                continue;
            }
            let cold = if measured.reports_first_run && round == 1 {
                State::First
            } else {
                State::Cold
            };
            for (state, duration) in [(cold, Duration::ZERO), (State::Warm, self.turn_duration)] {
                let turn_id = TurnId {
                    cell: cell_index(command_index, state),
                    server,
                    round,
                };
                let expected = if is_select { 0 } else { messages };
                let answer =
                    reading::take_turn(&self.bench, results, turn_id, &mut client, measured.command, duration)?;
                let received = answer.count();
                ensure!(received == expected, "{received} of {expected} messages came");
            }
        }
        self.bench.runtime.block_on(client.log_out())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_has_a_table_row() {
        let mailbox = Mailbox {
            account: 1,
            messages: 10,
            size: 4_096,
            kind: Kind::Mail,
        };
        let cells = cells(&[mailbox, mailbox]);
        let keys = |work, state| cells[cell_index(work, state)].keys.join(" ");
        assert_eq!(keys(0, State::Cold), "SELECT 10 cold");
        assert_eq!(keys(2, State::First), "FETCH 1:* ENVELOPE 10 first time");
        assert_eq!(keys(2, State::Warm), "FETCH 1:* ENVELOPE 10 warm");
        assert_eq!(keys(3, State::Cold), "FETCH 1:* BODY.PEEK[] 10 cold");
        assert_eq!(cell_index(8, State::Warm), cells.len() - 1);
        assert_eq!(COMMANDS_PER_START.concat(), COMMANDS.map(|work| work.kind));
    }
}
