//! Crashes nodes while Sieve scripts file, redirect and answer mail, and checks that each effect happens exactly once.
//!
//! Each node has the real SMTP sessions, the queue worker and the reply worker. The directory is one replica without faults.
//! Scripts file each message into a folder that is named after its number, so every folder must end with one message.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use cluster_directory::testing::{add_active_account, bootstrap_with_domain, empty_group_at};
use cluster_directory::{Directory, NewAccount};
use futures::future::join;
use mail_model::{Level, ScriptName};
use mailstore::Mailstore;
use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::record::ObjectValue;
use replication::simulation;
use tokio::io::DuplexStream;
use tokio::sync::watch;

use super::smtp::{self, SmtpNode};
use super::world::World;
use super::{nemesis, sessions};

const FILE_BY_SUBJECT: &str = r#"require ["fileinto", "mailbox", "variables"];
if header :matches "subject" "*" { fileinto :create "m${1}"; }"#;
const ALL_ACTIONS: &str = r#"require ["fileinto", "mailbox", "variables", "vacation-seconds"];
if header :matches "subject" "*" {
    fileinto :create "m${1}";
    redirect "bob@demo.test";
    fileinto :create "copy${1}";
    redirect "ann@far.example";
    vacation :seconds 0 :subject "${1}" "I am away.";
}"#;
/// Cy writes to Ann.
const SCRIPTS: [(&str, &str); 3] = [("ann", ALL_ACTIONS), ("bob", FILE_BY_SUBJECT), ("cy", FILE_BY_SUBJECT)];

/// The faults of a run. Each crashes one node or all.
pub const FAULTS_PER_RUN: usize = 10;
/// The time after the last fault in which the workers must finish, and in which a duplicate would show.
const SETTLE_TIME: Duration = Duration::from_secs(30);

struct Cluster<'a> {
    world: Arc<World>,
    directory: Directory,
    dir: &'a Path,
    stopping: watch::Sender<bool>,
    nodes: RefCell<BTreeMap<usize, SmtpNode>>,
}

/// Runs one seed. Returns how often the client had to send a message again.
///
/// # Errors
/// The effects that did not happen exactly once.
///
/// # Panics
/// When the simulated cluster does not start.
pub fn run(seed: u64) -> Result<usize, String> {
    let (runtime, dir) = (sessions::paused_runtime(), tempfile::tempdir().expect("a directory"));
    let _timers = runtime.enter();
    simulation::run(seed, async {
        simulation::spawn(sessions::tick(runtime.clone()));
        let cluster = Cluster {
            world: sessions::start_mail_groups(seed, 2, smtp::clock_skew_ms()).await,
            directory: Directory::new(empty_group_at(Level::MAX_SUPPORTED)),
            dir: dir.path(),
            stopping: watch::Sender::new(false),
            nodes: RefCell::default(),
        };
        let accounts = cluster.add_accounts().await;
        cluster.start_stopped_nodes().await;
        let has_faults = Cell::new(true);
        let ((messages, retries), ()) = join(cluster.send_mail(&has_faults), cluster.crash_nodes(&has_faults)).await;
        simulation::sleep(SETTLE_TIME).await;
        cluster.audit(&accounts, messages).await.map(|()| retries)
    })
}

impl Cluster<'_> {
    fn store(&self, node: usize) -> Mailstore {
        let (_, replicator) = self.world.machines[node].replicator().expect("the node is running");
        Mailstore::new(Arc::new(replicator))
    }

    async fn add_accounts(&self) -> Vec<NewAccount> {
        let (directory, mut accounts) = (&self.directory, Vec::new());
        bootstrap_with_domain(directory, "demo.test").await;
        for (user, source) in SCRIPTS {
            let new = add_active_account(directory, &format!("{user}@demo.test")).await;
            let account = self.store(0).account(new.account, new.group);
            account.ensure(None).await.expect("there is no fault yet");
            let name = ScriptName::new("main").expect("a valid name");
            let put = ScriptChange::Put(name.clone(), ObjectValue(source.into()));
            for change in [put, ScriptChange::Activate(Some(name))] {
                let changed = account.change_scripts(change, None).await;
                changed.expect("there is no fault yet");
            }
            accounts.push(new);
        }
        accounts
    }

    async fn start_stopped_nodes(&self) {
        let started = nemesis::restart_all(&self.world).await;
        started.expect("nodes start on what their disks hold");
        for node in 0..self.world.machines.len() {
            self.nodes.borrow_mut().entry(node).or_insert_with(|| self.start(node));
        }
    }

    fn start(&self, node: usize) -> SmtpNode {
        let session = sessions::session_context(node, &self.directory, self.stopping.subscribe());
        let id = self.world.machines[node].id;
        SmtpNode::start(id, session, self.store(node), self.directory.clone(), self.dir)
    }

    async fn crash_nodes(&self, has_faults: &Cell<bool>) {
        let world = &self.world;
        for _ in 0..FAULTS_PER_RUN {
            simulation::sleep(Duration::from_millis(world.random(3_000))).await;
            let choice = world.random(4) as usize;
            let is_chosen = |node: &usize| *node == choice || choice == world.machines.len();
            for node in (0..world.machines.len()).filter(is_chosen) {
                self.nodes.borrow_mut().remove(&node).expect("all nodes are running");
                world.crash(&world.machines[node], nemesis::random_crash(world));
            }
            simulation::sleep(Duration::from_millis(world.random(1_500))).await;
            self.start_stopped_nodes().await;
        }
        has_faults.set(false);
    }

    /// Sends each message until it is accepted. Returns the numbers of messages and of failed attempts.
    async fn send_mail(&self, has_faults: &Cell<bool>) -> (usize, usize) {
        let (mut messages, mut retries) = (0, 0);
        while has_faults.get() {
            while !self.send(messages).await {
                retries += 1;
                assert!(retries < 10_000, "message {messages} is never accepted");
            }
            messages += 1;
        }
        (messages, retries)
    }

    async fn send(&self, number: usize) -> bool {
        let message =
            format!("To: ann@demo.test\r\nSubject: {number}\r\nMessage-ID: <{number}@demo.test>\r\n\r\nx\r\n");
        smtp::send(self.connect().await, "cy@demo.test", &["ann@demo.test"], &message).await
    }

    async fn connect(&self) -> DuplexStream {
        loop {
            simulation::sleep(Duration::from_millis(self.world.random(200))).await;
            let choice = self.world.random(self.world.machines.len() as u64) as usize;
            if let Some(node) = self.nodes.borrow_mut().get_mut(&choice) {
                return node.connect();
            }
        }
    }

    async fn audit(&self, accounts: &[NewAccount], messages: usize) -> Result<(), String> {
        let (store, mut counts) = (self.store(0), BTreeMap::<String, i64>::new());
        for number in 0..messages {
            for place in ["ann m", "ann copy", "bob m", "cy m"] {
                counts.insert(format!("{place}{number}"), -1);
            }
            counts.insert(format!("outbound {number}@demo.test"), -1);
        }
        for (new, (user, _)) in accounts.iter().zip(SCRIPTS) {
            let account = store.account(new.account, new.group);
            let list = account.list(Freshness::Latest).await.expect("the faults are over");
            for mailbox in list.ordinary() {
                *counts.entry(format!("{user} {}", mailbox.name)).or_default() += i64::from(mailbox.messages);
            }
            let findings = account.check().await.expect("the faults are over").findings;
            counts.extend(findings.iter().map(|finding| (format!("{finding:?}"), 1)));
        }
        for plan in &self.world.groups {
            let (queue, mut after) = (store.outbound(plan.group), None);
            queue.catch_up().await.expect("the faults are over");
            loop {
                let page = queue.page(after).await.expect("the faults are over");
                let Some(last) = page.last() else { break };
                after = Some(last.id);
                for id in page.iter().map(|entry| entry.message.message_id.as_deref()) {
                    *counts
                        .entry(format!("outbound {}", id.unwrap_or_default()))
                        .or_default() += 1;
                }
            }
        }
        counts.retain(|_, surplus| *surplus != 0);
        if counts.is_empty() {
            Ok(())
        } else {
            Err(format!("copies above or below the expected number: {counts:?}"))
        }
    }
}
