//! One client of the mixed load.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use anyhow::Context;
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

use crate::imap::{Client, ConnectMode, Response};
use crate::limits::{MIXED_MESSAGES, MIXED_STEPS};
use crate::message::MessageGenerator;

/// The names of the client's operations.
pub(super) const OPERATION_NAMES: [&str; 13] = [
    "LOGIN",
    "SELECT",
    "FETCH all FLAGS",
    "FETCH 10 headers",
    "FETCH BODY[]",
    "STORE",
    "APPEND",
    "SEARCH UNSEEN",
    "STORE \\Deleted",
    "EXPUNGE",
    "IDLE and DONE",
    "NOOP",
    "LOGOUT",
];

/// The steps between SELECT and LOGOUT, with their weights in per cent.
const STEPS: [(Step, u32); 8] = [
    (Step::Headers, 26),
    (Step::Body, 26),
    (Step::Store, 14),
    (Step::Append, 8),
    (Step::Search, 6),
    (Step::Expunge, 4),
    (Step::Idle, 6),
    (Step::Noop, 10),
];

#[derive(Clone, Copy)]
enum Step {
    Headers,
    Body,
    Store,
    Append,
    Search,
    Expunge,
    Idle,
    Noop,
}

/// Command latencies in seconds, indexed like [`OPERATION_NAMES`].
#[derive(Clone, Default)]
pub(super) struct Latencies {
    pub(super) by_operation: [Vec<f64>; OPERATION_NAMES.len()],
}

impl Latencies {
    pub(super) fn merge(&mut self, other: Self) {
        for (waits, more) in self.by_operation.iter_mut().zip(other.by_operation) {
            waits.extend(more);
        }
    }
}

pub(super) struct MixedClient {
    address: SocketAddr,
    account: usize,
    rng: SmallRng,
    generator: Arc<MessageGenerator>,
    latencies: Latencies,
    /// Messages in INBOX, which nobody else changes.
    exists: u64,
}

impl MixedClient {
    pub(super) fn new(address: SocketAddr, client: usize, round: usize, generator: Arc<MessageGenerator>) -> Self {
        Self {
            address,
            account: client + 1,
            rng: SmallRng::seed_from_u64((round * 1_000 + client) as u64),
            generator,
            latencies: Latencies::default(),
            exists: 0,
        }
    }

    pub(super) async fn run(mut self, deadline: Instant) -> anyhow::Result<Latencies> {
        while Instant::now() < deadline {
            self.session(deadline)
                .await
                .with_context(|| format!("as user{}", self.account))?;
        }
        Ok(self.latencies)
    }

    async fn session(&mut self, deadline: Instant) -> anyhow::Result<()> {
        let mut client = Client::connect(self.address, &ConnectMode::Plain).await?;
        let login = format!("LOGIN user{}@demo.test demo", self.account);
        self.command(&mut client, 0, &login).await?;
        self.command(&mut client, 1, "SELECT INBOX").await?;
        self.command(&mut client, 2, "FETCH 1:* (UID FLAGS)").await?;
        for _ in 0..MIXED_STEPS {
            if Instant::now() >= deadline {
                break;
            }
            let step = self.choose();
            self.step(&mut client, step).await?;
        }
        self.command(&mut client, 12, "LOGOUT").await.map(drop)
    }

    fn choose(&mut self) -> Step {
        let mut remaining_weight = self.rng.random_range(0..STEPS.iter().map(|(_, weight)| weight).sum());
        for (step, weight) in STEPS {
            if remaining_weight < weight {
                return step;
            }
            remaining_weight -= weight;
        }
        Step::Noop
    }

    async fn step(&mut self, client: &mut Client, step: Step) -> anyhow::Result<()> {
        let message = self.rng.random_range(1..=self.exists.max(1));
        match step {
            Step::Headers => {
                let first = message.min(self.exists.saturating_sub(9)).max(1);
                let items = "(UID FLAGS RFC822.SIZE INTERNALDATE ENVELOPE)";
                self.command(client, 3, &format!("FETCH {first}:{} {items}", first + 9))
                    .await?;
            }
            Step::Body => {
                self.command(client, 4, &format!("FETCH {message} (UID BODY.PEEK[])"))
                    .await?;
            }
            Step::Store => {
                let sign = if self.rng.random_bool(0.5) { '+' } else { '-' };
                self.command(client, 5, &format!("STORE {message} {sign}FLAGS (\\Seen)"))
                    .await?;
            }
            Step::Append => {
                let number = self.rng.random_range(0..1_000_000);
                let started = Instant::now();
                client.append(&*self.generator, number..number + 1, false).await?;
                self.latencies.by_operation[6].push(started.elapsed().as_secs_f64());
                self.exists += 1;
            }
            Step::Search => {
                self.command(client, 7, "SEARCH UNSEEN").await?;
            }
            Step::Expunge if self.exists > MIXED_MESSAGES as u64 => {
                // Remove the oldest messages, so that the mailbox size stays constant.
                let surplus = self.exists - MIXED_MESSAGES as u64;
                self.command(client, 8, &format!("STORE 1:{surplus} +FLAGS.SILENT (\\Deleted)"))
                    .await?;
                self.command(client, 9, "EXPUNGE").await?;
            }
            Step::Idle => {
                let started = Instant::now();
                let tag = client.next_tag();
                client.send(format!("{tag} IDLE\r\n").as_bytes()).await?;
                client.wait_for("+").await?;
                client.send(b"DONE\r\n").await?;
                client.wait_for(&tag).await?;
                self.latencies.by_operation[10].push(started.elapsed().as_secs_f64());
            }
            Step::Noop | Step::Expunge => {
                self.command(client, 11, "NOOP").await?;
            }
        }
        Ok(())
    }

    async fn command(&mut self, client: &mut Client, kind: usize, command: &str) -> anyhow::Result<Response> {
        let started = Instant::now();
        let answer = client.run(command).await?;
        self.latencies.by_operation[kind].push(started.elapsed().as_secs_f64());
        if let Some(exists) = answer.number("EXISTS") {
            self.exists = exists;
        }
        let expunged = answer.lines.iter().filter(|line| line.ends_with(" EXPUNGE")).count();
        self.exists -= expunged as u64;
        Ok(answer)
    }
}
