//! `bench mailbox`: the time to open, read, sort and thread large mailboxes, cold and warm.
//!
//! Cold means a freshly started server with none of its files in the page cache. Warm means the same command repeated in the same
//! session. The first time is the first command ever that needs envelopes or header fields: a server may cache them then, or
//! already at delivery.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::ValueEnum;
use clap::builder::RangedU64ValueParser;

use crate::fill::{self, Mailbox};
use crate::imap::{Client, ConnectMode, Response};
use crate::limits::{MAILBOX_MESSAGES_MAX, MESSAGE_BYTES, SHORT_MESSAGE_BYTES};
use crate::message::Kind;
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::turns::{self, Bench, Cell, Load, TurnId};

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
          default_values_t = COMMANDS.map(|work| work.asked))]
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
const STARTS: [&[CommandKind]; 6] = [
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
    asked: CommandKind,
    what: &'static str,
    command: &'static str,
    goals: [&'static str; 3],
    /// Whether the command runs on the smaller mailbox.
    in_small: bool,
    /// Whether the first execution ever is reported separately.
    has_first: bool,
}

const COMMANDS: [MeasuredCommand; 9] = [
    MeasuredCommand {
        asked: CommandKind::Select,
        what: "SELECT",
        command: "SELECT INBOX",
        goals: ["", "≤ 0.5", "≤ 1"],
        in_small: false,
        has_first: false,
    },
    MeasuredCommand {
        asked: CommandKind::Flags,
        what: "FETCH 1:* FLAGS",
        command: "FETCH 1:* (FLAGS)",
        goals: ["", "≤ 1", "≤ 1"],
        in_small: false,
        has_first: false,
    },
    MeasuredCommand {
        asked: CommandKind::Envelope,
        what: "FETCH 1:* ENVELOPE",
        command: "FETCH 1:* (ENVELOPE)",
        goals: ["", "", "≤ 1"],
        in_small: true,
        has_first: true,
    },
    MeasuredCommand {
        asked: CommandKind::Body,
        what: "FETCH 1:* BODY.PEEK[]",
        command: "FETCH 1:* (BODY.PEEK[])",
        goals: ["", "", "≤ 1"],
        in_small: true,
        has_first: false,
    },
    MeasuredCommand {
        asked: CommandKind::Date,
        what: "FETCH 1:* HEADER.FIELDS (DATE)",
        command: "FETCH 1:* (BODY.PEEK[HEADER.FIELDS (DATE)])",
        goals: ["", "", "≤ 1"],
        in_small: true,
        has_first: true,
    },
    MeasuredCommand {
        asked: CommandKind::Fields,
        what: "FETCH 1:* HEADER.FIELDS, 14 names",
        command: "FETCH 1:* (UID RFC822.SIZE FLAGS BODY.PEEK[HEADER.FIELDS (From To Cc Bcc Subject Date Message-ID \
                  Priority X-Priority References Newsgroups In-Reply-To Content-Type Reply-To)])",
        goals: ["", "", "≤ 1"],
        in_small: true,
        has_first: true,
    },
    MeasuredCommand {
        asked: CommandKind::SortDate,
        what: "SORT (DATE)",
        command: "SORT (DATE) UTF-8 ALL",
        goals: ["", "", ""],
        in_small: false,
        has_first: true,
    },
    MeasuredCommand {
        asked: CommandKind::SortSubject,
        what: "SORT (SUBJECT)",
        command: "SORT (SUBJECT) UTF-8 ALL",
        goals: ["", "", ""],
        in_small: false,
        has_first: true,
    },
    MeasuredCommand {
        asked: CommandKind::Thread,
        what: "THREAD REFERENCES",
        command: "THREAD REFERENCES UTF-8 ALL",
        goals: ["", "", ""],
        in_small: false,
        has_first: true,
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
    let mut reading = MailboxBench {
        bench: Bench::start(dir, &options.turns)?,
        mailboxes: [large, small],
        commands: options.commands.clone(),
        seconds: options.turns.each.turn_duration(),
    };
    let mut findings = Results {
        title: "Large mailboxes",
        headings: vec!["command", "messages", "state"],
        cells: cells(&reading.mailboxes),
        unit: "command",
        shown: SpeedFormat::Time,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    reading.fill()?;
    // The first start flushes the write-ahead log to new files, which stay in the page cache.
    for server in &mut reading.bench.servers {
        server.restart(false)?;
    }
    for round in 1..=options.turns.each.rounds {
        for server in reading.bench.order(round) {
            for start in STARTS {
                reading.commands.clone_from(&options.commands);
                reading.commands.retain(|asked| start.contains(asked));
                if reading.commands.is_empty() {
                    continue;
                }
                reading.bench.servers[server].restart(true)?;
                for mailbox in reading.needed_mailboxes() {
                    reading.read(&mut findings, server, round, mailbox)?;
                }
            }
        }
    }
    findings.print(&reading.bench.servers)?;
    reading.bench.stop()
}

fn cells(mailboxes: &[Mailbox; 2]) -> Vec<Cell> {
    let of_work = |work: &MeasuredCommand| {
        let messages = mailboxes[usize::from(work.in_small)].messages.to_string();
        let states = STATES
            .into_iter()
            .filter(|state| work.has_first || *state != State::First);
        let cell = |state| {
            let name = match state {
                State::First => "first time",
                State::Cold => "cold",
                State::Warm => "warm",
            };
            Cell::new([work.what, &messages, name], work.goals[state as usize])
        };
        states.map(cell).collect::<Vec<_>>()
    };
    COMMANDS.iter().flat_map(of_work).collect()
}

/// Returns the index in [`cells`] for a command in a state.
fn cell_index(work: usize, state: State) -> usize {
    let of = |work: &MeasuredCommand| if work.has_first { 3 } else { 2 };
    let before: usize = COMMANDS[..work].iter().map(of).sum();
    before + state as usize - (3 - of(&COMMANDS[work]))
}

struct MailboxBench {
    bench: Bench,
    mailboxes: [Mailbox; 2],
    commands: Vec<CommandKind>,
    seconds: Duration,
}

impl MailboxBench {
    /// Returns the mailboxes that the selected commands use.
    fn needed_mailboxes(&self) -> impl Iterator<Item = usize> {
        let is_needed = |mailbox: &usize| {
            let mut works = COMMANDS.iter().filter(|work| self.commands.contains(&work.asked));
            works.any(|work| usize::from(work.in_small) == *mailbox)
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
    fn read(&self, findings: &mut Results, server: usize, round: usize, mailbox: usize) -> anyhow::Result<()> {
        let Mailbox { account, messages, .. } = self.mailboxes[mailbox];
        let running = &self.bench.servers[server];
        let mut client = self.bench.runtime.block_on(log_in(running, account))?;
        for (at, work) in COMMANDS.iter().enumerate() {
            let is_opening = work.asked == CommandKind::Select;
            if work.in_small != (mailbox == 1) || !self.commands.contains(&work.asked) {
                if is_opening {
                    self.bench.runtime.block_on(client.run(work.command))?;
                }
                continue;
            }
            let cold = if work.has_first && round == 1 {
                State::First
            } else {
                State::Cold
            };
            for (state, wanted) in [(cold, Duration::ZERO), (State::Warm, self.seconds)] {
                let which = TurnId {
                    cell: cell_index(at, state),
                    server,
                    round,
                };
                let expected = if is_opening { 0 } else { messages };
                let turn = self.bench.turn(which, async |_| {
                    repeat(&mut client, work.command, expected, wanted).await
                })?;
                findings.add(turn, &self.bench.servers);
            }
        }
        self.bench.runtime.block_on(client.log_out())
    }
}

async fn log_in(server: &Server, account: usize) -> anyhow::Result<Client> {
    let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
    client.log_in(account).await?;
    Ok(client)
}

/// Repeats a command for `duration`, at least once.
async fn repeat(client: &mut Client, command: &str, expected: usize, wanted: Duration) -> anyhow::Result<Load> {
    let (started, mut waits) = (Instant::now(), Vec::new());
    while waits.is_empty() || started.elapsed() < wanted {
        let given = Instant::now();
        let answer = client.run(command).await.context("read a mailbox")?;
        waits.push(given.elapsed().as_secs_f64());
        let came = answer.fetched + count_messages(&answer);
        ensure!(came == expected, "{came} of {expected} messages came");
    }
    Ok(Load {
        elapsed: Duration::from_secs_f64(waits.iter().sum()),
        operations: waits.len(),
        latencies: waits,
    })
}

/// Counts the messages in a SORT or THREAD response.
fn count_messages(answer: &Response) -> usize {
    let named = answer.after("SORT").or_else(|| answer.after("THREAD"));
    let words = named.unwrap_or_default().split([' ', '(', ')']);
    words.filter(|word| !word.is_empty()).count()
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
        assert_eq!(STARTS.concat(), COMMANDS.map(|work| work.asked));
    }
}
