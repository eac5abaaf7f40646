//! The clients of one run, independent of the servers behind them. All run concurrently on one account, each with one command in
//! flight.
//!
//! A run has three phases. One client prepares the account. All clients send commands while faults are injected. Then one client
//! reads everything.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::pin;
use std::time::Duration;

use futures::future::{Either, join, join_all, select};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::Value;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

use super::choice::{CommandBias, CommandChooser, WorkloadMix};
use super::command::{Cache, Command, Extensions, Flags, Items, Set};
use super::completion::PUSH_TIMEOUT;
use super::connection::{Connection, required};
use super::history::History;
use super::jmap::{self, Failure, Follower, Request};
use super::response::{self, Response};
use super::{InjectedBug, Protocols, Report, Rule, Violation};

/// Nodes of a cluster.
pub(super) const NODES: usize = 3;
/// The IMAP clients of a run. Beside JMAP there is one less.
const CLIENTS: usize = 4;
/// The number of commands that each client chooses. A client sends additional commands to log in and to learn UIDs.
pub(super) const COMMANDS_PER_CLIENT: usize = 16;
/// The number of commands that all clients of a run choose.
pub(super) const COMMANDS_PER_RUN: usize = CLIENTS * COMMANDS_PER_CLIENT;
/// Longer than all server timeouts that can apply to one command.
pub(super) const REPLY_TIMEOUT: Duration = Duration::from_secs(120);
/// How long a client retries to log in, or to read the account at the end.
pub(super) const RETRY_TIMEOUT: Duration = Duration::from_secs(120);
pub(super) const RETRY_DELAY: Duration = Duration::from_millis(50);
/// A client cuts its connection during one command in this many.
pub(super) const CUT_ONE_IN: u32 = 30;

/// The servers of a run, and its clock.
pub(super) trait Servers {
    type Stream: AsyncRead + AsyncWrite + Unpin;

    /// `None` if the node is down. Nodes count from 0.
    async fn connect(&self, node: usize) -> Option<Self::Stream>;
    /// Sends a JMAP request. It may be dropped at any time.
    async fn jmap(&self, node: usize, user: &str, request: Request) -> Result<Value, Failure>;
    async fn sleep(&self, time: Duration);
    /// Returns the time since an arbitrary start.
    fn now(&self) -> Duration;
    /// Called after each command that a client has chosen.
    fn count_command(&self) {}
}

/// One run: its clients and their shared history.
pub(super) struct Run<'a, S> {
    pub(super) servers: &'a S,
    pub(super) seed: u64,
    pub(super) user: String,
    pub(super) injected_bug: Option<InjectedBug>,
    pub(super) mix: WorkloadMix,
    pub(super) history: RefCell<History>,
    /// The JMAP clients that go on following changes in the last phase.
    followers: Cell<Vec<Follower>>,
}

impl<'a, S: Servers> Run<'a, S> {
    /// `user` is a new account with the password `demo`. If `is_fault_free`, no faults are injected into the servers.
    pub(super) fn new(
        servers: &'a S,
        seed: u64,
        user: String,
        protocols: Protocols,
        is_fault_free: bool,
        injected_bug: Option<InjectedBug>,
    ) -> Self {
        let (mut rng, mut history) = (StdRng::seed_from_u64(seed), History::new(is_fault_free));
        history.has_jmap = protocols == Protocols::ImapAndJmap;
        let few_flags = if history.has_jmap { 3 } else { 2 };
        Self {
            servers,
            seed,
            user,
            injected_bug,
            mix: WorkloadMix {
                protocols,
                favourite_mailbox: if rng.random_ratio(2, 3) { "INBOX" } else { "m1" },
                name_change_one_in: [5, 15, 50][rng.random_range(0..3)],
                flag_kinds: [few_flags, few_flags, Flags::NAMES.len()][rng.random_range(0..3)],
                bias: [
                    CommandBias::None,
                    CommandBias::Store,
                    CommandBias::Copy,
                    CommandBias::Leave,
                ][rng.random_range(0..4)],
                content_count: Cell::new(0),
            },
            history: RefCell::new(history),
            followers: Cell::default(),
        }
    }

    fn client(&self, number: usize) -> Client<'_, S> {
        let mut chooser = CommandChooser {
            rng: StdRng::seed_from_u64(self.seed ^ ((number as u64 + 1) << 48)),
            mix: &self.mix,
        };
        Client {
            run: self,
            number,
            extensions: chooser.choose_extensions(),
            chooser,
            node: number,
            link: None,
            caches: BTreeMap::new(),
        }
    }

    pub(super) async fn prepare(&self) {
        let mut client = self.client(CLIENTS);
        client.log_in().await;
        client.execute(Command::Create("m1".to_owned())).await;
        let append = client.chooser.append(self.mix.favourite_mailbox.to_owned(), 4);
        client.execute(append).await;
        client.disconnect("leaves");
    }

    pub(super) async fn run_clients(&self) {
        let imap = |count| join_all((0..count).map(|number| self.client(number).run_commands()));
        match self.mix.protocols {
            Protocols::Imap => drop(imap(CLIENTS).await),
            Protocols::ImapAndJmap => {
                let (_, followers) = join(imap(CLIENTS - 1), Box::pin(jmap::run_clients(self))).await;
                self.followers.set(followers);
            }
        }
    }

    /// Reads all mailboxes, so that every change is observed. All faults must have ended.
    pub(super) async fn audit(&self) {
        let (mut client, deadline) = (self.client(CLIENTS + 1), self.servers.now() + RETRY_TIMEOUT);
        while client.log_in().await && client.read_all().await.is_none() && self.check_deadline(deadline) {
            client.disconnect("starts over");
            self.servers.sleep(RETRY_DELAY).await;
        }
        if self.mix.protocols == Protocols::ImapAndJmap {
            Box::pin(jmap::audit(self, self.followers.take())).await;
        }
    }

    /// Counts a fault, and records it in the transcript.
    pub(super) fn record_fault(&self, kind: &'static str, details: &str) {
        let history = &mut *self.history.borrow_mut();
        history.report.count(kind);
        history.note(self.servers.now(), format!("-- {kind} {details}"));
    }

    pub(super) fn check_deadline(&self, deadline: Duration) -> bool {
        let history = &mut *self.history.borrow_mut();
        history.record_breach(required(
            (self.servers.now() < deadline).then_some(()),
            Rule::Answer,
            "service in time",
        ));
        !history.has_failed()
    }

    pub(super) fn verdict(self) -> Result<Report, Violation> {
        self.history.into_inner().verdict()
    }
}

struct Link<S> {
    stream: S,
    input: Vec<u8>,
    model: Connection,
    /// The names of all LIST responses.
    listed_names: Vec<String>,
}

struct Client<'a, S: Servers> {
    run: &'a Run<'a, S>,
    number: usize,
    extensions: Extensions,
    chooser: CommandChooser<'a>,
    node: usize,
    link: Option<Link<S::Stream>>,
    /// The QRESYNC caches, by mailbox name.
    caches: BTreeMap<String, Cache>,
}

impl<S: Servers> Client<'_, S> {
    fn random_duration(&mut self, bound: u32) -> Duration {
        Duration::from_micros(self.chooser.random_below(bound * 1_000).into())
    }

    async fn run_commands(mut self) {
        for _ in 0..COMMANDS_PER_CLIENT {
            if self.log_in().await {
                self.run_one_command().await;
            }
            self.run.servers.count_command();
        }
        // The final command checks that the client's copy is still correct.
        self.execute(Command::Noop).await;
        self.disconnect("leaves");
    }

    async fn run_one_command(&mut self) {
        let pause = self.random_duration(6);
        self.read_responses(pause, |_| false).await;
        let Some(link) = &self.link else { return };
        let command = self.chooser.next(&link.model, &self.caches);
        if self.chooser.one_in(CUT_ONE_IN) {
            return self.cut_during(command).await;
        }
        self.execute(command).await;
        self.fetch_new_uids().await;
        // A QRESYNC client leaves and returns, as a phone does.
        let leaves_one_in = if self.run.mix.bias == CommandBias::Leave { 2 } else { 12 };
        if self.extensions.qresync && self.chooser.one_in(leaves_one_in) {
            self.disconnect("leaves");
        }
    }

    /// Fetches the UIDs of new messages before anything else, as mail clients do.
    async fn fetch_new_uids(&mut self) {
        while let Some(Link { model, .. }) = &self.link
            && let Some(view) = &model.view
        {
            let command = match view.first_without_uid() {
                _ if model.may_be_deselected => Command::Unselect,
                Some(first) => {
                    let (by_uid, ranges) = (false, vec![(first, Some(view.len()))]);
                    Command::Fetch(Set { by_uid, ranges }, Items::Uid)
                }
                None => {
                    let cache = view.cache().filter(|_| self.extensions.qresync);
                    self.caches.extend(cache.map(|cache| (view.name.clone(), cache)));
                    return;
                }
            };
            self.execute(command).await;
        }
    }

    /// Connects to another node unless the client is connected. Returns `false` if the run has failed.
    async fn log_in(&mut self) -> bool {
        let run = self.run;
        let deadline = run.servers.now() + RETRY_TIMEOUT;
        while run.check_deadline(deadline) {
            if self.link.is_some() {
                return true;
            }
            self.node = (self.node + 1 + usize::from(self.chooser.one_in(2))) % NODES;
            self.link = run.servers.connect(self.node).await.map(|stream| Link {
                stream,
                input: Vec::new(),
                model: Connection::new(format!("c{}@n{}", self.number + 1, self.node + 1)),
                listed_names: Vec::new(),
            });
            self.await_answer(|model| model.is_greeted).await;
            let is_logged_in = self.execute(Command::Login(run.user.clone())).await;
            if !is_logged_in
                || self.extensions != Extensions::default() && !self.execute(Command::Enable(self.extensions)).await
            {
                self.disconnect("tries another node");
                run.servers.sleep(RETRY_DELAY).await;
            }
        }
        false
    }

    /// Lists all mailboxes and fetches all their messages. Returns `None` if a command has failed.
    async fn read_all(&mut self) -> Option<()> {
        self.execute(Command::List).await.then_some(())?;
        let names = std::mem::take(&mut self.link.as_mut()?.listed_names);
        for name in names.into_iter().chain(["INBOX".to_owned()]) {
            let (is_read_only, cache) = (true, None);
            let (by_uid, ranges) = (true, vec![(1, None)]);
            let examine = Command::Select {
                name,
                is_read_only,
                cache,
            };
            self.execute(examine).await.then_some(())?;
            self.fetch_new_uids().await;
            self.execute(Command::Fetch(Set { by_uid, ranges }, self.run.mix.peek()))
                .await
                .then_some(())?;
        }
        Some(())
    }

    /// Returns whether the answer is OK.
    async fn execute(&mut self, command: Command) -> bool {
        let is_idle = matches!(command, Command::Idle);
        let Some(line) = self.begin(command) else { return false };
        self.send(&format!("{line}\r\n")).await;
        if is_idle {
            self.await_answer(|model| model.is_idling() || model.pending.is_none())
                .await;
            let is_long = self.run.history.borrow().is_fault_free && self.chooser.one_in(4);
            let time = self.random_duration(50) + if is_long { PUSH_TIMEOUT * 2 } else { Duration::ZERO };
            self.read_responses(time, |model| model.pending.is_none()).await;
            if let Some(link) = self.link.as_ref().filter(|link| link.model.is_idling()) {
                link.model
                    .note(self.run.servers.now(), "C: DONE", &mut self.run.history.borrow_mut());
                self.send("DONE\r\n").await;
            }
        }
        self.await_answer(|model| model.pending.is_none()).await;
        self.link.as_ref().is_some_and(|link| link.model.is_ok)
    }

    /// Cuts the connection in the middle of a command, or soon after it.
    async fn cut_during(&mut self, command: Command) {
        let Some(line) = self.begin(command) else { return };
        if self.chooser.one_in(4) {
            let sent = self.chooser.rng.random_range(0..line.len());
            if let Some(link) = &mut self.link {
                link.model.withdraw(&mut self.run.history.borrow_mut());
            }
            self.send(&line[..sent]).await;
            return self.disconnect(&format!("cuts the connection after {sent} octets"));
        }
        self.send(&format!("{line}\r\n")).await;
        let time = self.random_duration(4);
        self.read_responses(time, |model| model.pending.is_none()).await;
        self.disconnect("cuts the connection");
    }

    fn begin(&mut self, command: Command) -> Option<String> {
        let history = &mut *self.run.history.borrow_mut();
        Some(
            self.link
                .as_mut()?
                .model
                .begin(self.run.servers.now(), command, history),
        )
    }

    async fn send(&mut self, text: &str) {
        if let Some(link) = &mut self.link {
            // A broken connection surfaces at the next read, after the server's earlier responses.
            let _ = link.stream.write_all(text.as_bytes()).await;
        }
    }

    async fn await_answer(&mut self, is_done: fn(&Connection) -> bool) {
        self.read_responses(REPLY_TIMEOUT, is_done).await;
        if self.link.as_ref().is_some_and(|link| !is_done(&link.model)) {
            self.disconnect("waits no longer");
            self.run
                .history
                .borrow_mut()
                .record_breach(required(None, Rule::Answer, "an answer in time"));
        }
    }

    /// Passes responses to the model until `is_done` holds, the time expires, or the connection ends.
    async fn read_responses(&mut self, time: Duration, is_done: fn(&Connection) -> bool) {
        let run = self.run;
        let mut timer = pin!(run.servers.sleep(time));
        while let Some(link) = &mut self.link {
            if link.model.has_received_bye || run.history.borrow().has_failed() {
                return self.disconnect("leaves");
            }
            if is_done(&link.model) {
                return;
            }
            if let Some(length) = response::complete_length(&link.input) {
                let line = String::from_utf8_lossy(&link.input[..length - 2]).into_owned();
                link.input.drain(..length);
                link.receive_line(line, run.injected_bug, run.servers.now(), &mut run.history.borrow_mut());
                continue;
            }
            link.input.reserve(4_096);
            let is_open = match select(pin!(link.stream.read_buf(&mut link.input)), timer.as_mut()).await {
                Either::Left((read, _)) => matches!(read, Ok(1..)),
                Either::Right(_) => return,
            };
            if !is_open {
                self.disconnect("loses the connection");
                let history = &mut *run.history.borrow_mut();
                history.record_breach(required((!history.is_fault_free).then_some(()), Rule::Answer, "BYE"));
            }
        }
    }

    fn disconnect(&mut self, reason: &str) {
        if let Some(mut link) = self.link.take() {
            let history = &mut *self.run.history.borrow_mut();
            link.model.note(self.run.servers.now(), reason, history);
            link.model.end(history);
        }
    }
}

impl<S> Link<S> {
    fn receive_line(&mut self, line: String, injected_bug: Option<InjectedBug>, time: Duration, history: &mut History) {
        let command = self.model.pending.as_ref().map(|pending| &pending.command);
        if matches!(command, Some(Command::List))
            && let Some(Response::List(name, attributes)) = response::parse(&line)
            && !attributes
                .iter()
                .any(|attribute| attribute == "\\NOSELECT" || attribute == "\\NONEXISTENT")
        {
            self.listed_names.push(name);
        }
        let lines = match injected_bug {
            Some(injected_bug) => injected_bug.falsify(line, command),
            None => vec![line],
        };
        for line in lines {
            self.model.receive(time, &line, history);
        }
    }
}
