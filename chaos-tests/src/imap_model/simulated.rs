//! Runs the model in virtual time: the real IMAP sessions and mail stores of three nodes, over in-memory streams, and their
//! JMAP service without HTTP. The directory is one in-memory replica without faults. A seed determines clients, faults and
//! delays, but not tokio's random choices. A run is therefore almost always reproducible, but no test may rely on that.

use std::cell::RefCell;
use std::net::{IpAddr, Ipv4Addr};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use cluster_directory::testing::{Replica, address};
use cluster_directory::{ActivateAccount, AddAccount, Credential, Directory, NewAccount};
use delivery::DeliveryContext;
use delivery::log::DeliveryLog;
use futures::executor::block_on;
use futures::future::{AbortHandle, abortable, join};
use imap_server::ImapContext;
use jmap_server::{Jmap, Problem, User};
use mail_model::Secret;
use mailbox::MailLayer;
use mailstore::Mailstore;
use net::connection::Connection;
use net::peer::Peer;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use replication::{GroupClient, simulation};
use screening::Screening;
use serde_json::Value;
use tempfile::TempDir;
use tokio::io::DuplexStream;
use tokio::runtime::Runtime;
use tokio::sync::watch;

use super::client::{NODES, Run, Servers};
use super::jmap::{Failure, Request};
use super::lagging::LaggingGroup;
use super::{InjectedBug, Protocols, Report, Violation};
use crate::process::client::jmap_request;
use crate::sim::world::World;
use crate::sim::{nemesis, sessions, unfit};

const USER: &str = "user1@demo.test";
/// The password `demo` at the lowest cost that Argon2 has.
const CHEAP_HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQ$UTKVI/0/fQgApNLlBjLGMwfYuhodW/DsYIABsDmWOls";
const CLIENT: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const STREAM_BYTES: usize = 64 << 10;
/// The number of whole-node faults in a run.
const NODE_FAULTS: usize = 2;

/// The group implementation below the mail stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Groups {
    /// One log and replicas that lag, without Raft. Every second seed has faults: failed calls, lost answers, crashes.
    Lagging,
    /// Real replication on the shelves and the network of [`crate::sim`]: crashes, power cuts, partitions, lost frames, new leaders.
    Replicated,
}

/// The state that all runs share. No run changes it.
pub struct Simulator {
    protocols: Protocols,
    directory: Directory,
    account: NewAccount,
    dir: TempDir,
    shutdown_sender: watch::Sender<bool>,
}

impl Simulator {
    /// Creates the directory with its account.
    ///
    /// # Panics
    /// When no temporary directory can be made.
    #[must_use]
    pub fn new(protocols: Protocols) -> Self {
        let directory = Directory::new(Replica::with_domain("demo.test").into_group());
        let added = block_on(directory.add_account(AddAccount {
            address: address(USER),
            credentials: vec![Credential {
                scheme: "ARGON2ID".to_owned(),
                value: CHEAP_HASH.to_owned(),
            }],
            quota_bytes: None,
        }));
        let account = added.expect("the directory is new");
        let activated = block_on(directory.change(ActivateAccount {
            account: account.account,
        }));
        activated.expect("the account exists");
        let dir = tempfile::tempdir().expect("a directory can be made");
        Self {
            protocols,
            directory,
            account,
            dir,
            shutdown_sender: watch::Sender::new(false),
        }
    }

    /// Runs one seed. Bugs injected into the groups need [`Groups::Lagging`].
    ///
    /// # Errors
    /// The first rule that did not hold.
    ///
    /// # Panics
    /// When the simulated cluster does not start.
    pub fn run(&self, seed: u64, groups: Groups, injected_bug: Option<InjectedBug>) -> Result<Report, Violation> {
        let runtime = sessions::paused_runtime();
        let _timers = runtime.enter();
        let is_fault_free = groups == Groups::Lagging && seed.is_multiple_of(2);
        simulation::run(seed, async {
            simulation::spawn(sessions::tick(runtime.clone()));
            let backend = match groups {
                Groups::Lagging => {
                    Backend::Lagging(Arc::new(LaggingGroup::new(self.account.group, seed, injected_bug)))
                }
                Groups::Replicated => {
                    Backend::Replicated(sessions::start_mail_groups(seed, self.account.group.0, 0).await)
                }
            };
            let cluster = Cluster {
                simulator: self,
                runtime: &runtime,
                backend,
                nodes: RefCell::default(),
            };
            cluster.start_stopped_nodes().await;
            let store = Mailstore::new(cluster.client(0));
            let account_store = store.account(self.account.account, self.account.group);
            account_store.ensure(None).await.expect("there is no fault yet");
            let run = Run::new(
                &cluster,
                seed,
                USER.to_owned(),
                self.protocols,
                is_fault_free,
                injected_bug,
            );
            run.prepare().await;
            if is_fault_free {
                run.run_clients().await
            } else {
                join(run.run_clients(), cluster.inject_faults(&run, seed)).await;
            }
            cluster.set_failing_calls(false);
            run.audit().await;
            run.verdict()
        })
    }
}

enum Backend {
    Lagging(Arc<LaggingGroup>),
    Replicated(Arc<World>),
}

/// A running node.
struct Node {
    imap_context: Arc<ImapContext>,
    /// `None` until the first request.
    jmap: Option<Jmap>,
    sessions: Vec<AbortHandle>,
}

struct Cluster<'a> {
    simulator: &'a Simulator,
    runtime: &'a Runtime,
    backend: Backend,
    nodes: RefCell<[Option<Node>; NODES]>,
}

impl Cluster<'_> {
    fn client(&self, node: usize) -> Arc<dyn GroupClient> {
        match &self.backend {
            Backend::Lagging(group) => group.client(node),
            Backend::Replicated(world) => Arc::new(world.machines[node].replicator().expect("the node is running").1),
        }
    }

    async fn start_stopped_nodes(&self) {
        if let Backend::Replicated(world) = &self.backend {
            nemesis::restart_all(world)
                .await
                .expect("nodes start on what their disks hold");
        }
        for (number, node) in self.nodes.borrow_mut().iter_mut().enumerate() {
            node.get_or_insert_with(|| Node {
                imap_context: self.imap_context(number),
                jmap: None,
                sessions: Vec::new(),
            });
        }
    }

    fn imap_context(&self, node: usize) -> Arc<ImapContext> {
        let shared = self.simulator;
        let session = sessions::session_context(node, &shared.directory, shared.shutdown_sender.subscribe());
        // The first login hashes on another thread, which no seed controls. Later logins hit the password cache.
        let password = Secret::new("demo".to_owned());
        let first_login = self.runtime.block_on(session.auth.log_in(USER, &password, CLIENT));
        first_login.expect("the password is right");
        Arc::new(ImapContext {
            session: Arc::new(session),
            store: Mailstore::new(self.client(node)),
            directory: shared.directory.clone(),
            share_reporter: None,
            mail: MailLayer {
                zone: Default::default(),
                screening: Screening::new(None, None, shared.dir.path().to_owned()),
                budgets: Arc::default(),
                index: mailbox::Index::default(),
            },
            shared_root: Default::default(),
            last_lists: Default::default(),
        })
    }

    fn jmap_service(&self, imap: &ImapContext) -> Jmap {
        let delivery = DeliveryContext {
            list_check: Default::default(),
            report_counter: None,
            zone: Default::default(),
            languages: Default::default(),
            dkim: Default::default(),
            filters: Default::default(),
            relay_policy: Default::default(),
            screening: imap.mail.screening.clone(),
            store: imap.store.clone(),
            directory: imap.directory.clone(),
            delivery_log: DeliveryLog::open(self.simulator.dir.path(), 1).expect("the directory is writable"),
            settings: imap.session.settings.clone(),
        };
        Jmap::new(Arc::new(delivery), imap.mail.clone())
    }

    fn crash(&self, node: usize) {
        let sessions = self.nodes.borrow_mut()[node].take().map(|node| node.sessions);
        sessions.iter().flatten().for_each(AbortHandle::abort);
        if let Backend::Replicated(world) = &self.backend {
            world.crash(&world.machines[node], nemesis::random_crash(world));
        }
    }

    fn set_failing_calls(&self, fail: bool) {
        if let Backend::Lagging(group) = &self.backend {
            group.has_faults.store(fail, Ordering::Relaxed);
        }
    }

    /// Injects faults while the clients run, and heals everything after each fault.
    async fn inject_faults(&self, run: &Run<'_, Self>, seed: u64) {
        let mut rng = StdRng::seed_from_u64(!seed);
        self.set_failing_calls(true);
        for _ in 0..NODE_FAULTS {
            self.sleep(Duration::from_millis(rng.random_range(10..200))).await;
            let node = rng.random_range(0..NODES);
            let (kind, max_duration_ms) = self.inject_node_fault(node, rng.random_range(0..6));
            run.record_fault(kind, &format!("at n{}", node + 1));
            self.sleep(Duration::from_millis(rng.random_range(0..max_duration_ms)))
                .await;
            if let Backend::Replicated(world) = &self.backend {
                world.network.heal();
                unfit::set_unfit(&world.machines[node], Vec::new());
            }
            self.start_stopped_nodes().await;
        }
    }

    /// Returns the name of the fault, and for how many milliseconds it may last.
    fn inject_node_fault(&self, node: usize, choice: u32) -> (&'static str, u64) {
        let Backend::Replicated(world) = &self.backend else {
            self.crash(node);
            return ("crash", 50);
        };
        let machine = &world.machines[node];
        match choice {
            0 => {
                (0..NODES).for_each(|node| self.crash(node));
                ("power cut", 100)
            }
            1 => {
                nemesis::partition(world, machine);
                ("partition", 2_000)
            }
            2 => {
                world.network.disturb(10, Duration::from_millis(30));
                ("bad network", 500)
            }
            3 => {
                unfit::set_unfit(machine, machine.disks.iter().map(|(shelf, _)| *shelf).collect());
                ("must not lead", 500)
            }
            _ => {
                self.crash(node);
                ("crash", 1_500)
            }
        }
    }
}

async fn serve_jmap(jmap: Jmap, user: User, request: Request) -> Result<Value, Problem> {
    match request {
        Request::Calls(calls) => {
            let body = jmap_request(&user.account_id(), calls);
            Ok(jmap.process(&user, body.as_bytes()).await?["methodResponses"].take())
        }
        Request::Upload(message) => {
            let mut upload = jmap.begin_upload(&user, &user.account_id(), None).await?;
            upload.push(message.as_bytes()).await?;
            upload.finish("message/rfc822").await
        }
    }
}

impl Servers for Cluster<'_> {
    type Stream = DuplexStream;

    async fn connect(&self, node: usize) -> Option<DuplexStream> {
        let mut nodes = self.nodes.borrow_mut();
        let node = nodes[node].as_mut()?;
        let (client_end, server_end) = tokio::io::duplex(STREAM_BYTES);
        let connection = Connection::plain(server_end, Peer::Ip(CLIENT), None);
        let (session, handle) = abortable(imap_server::serve(connection, node.imap_context.clone()));
        node.sessions.push(handle);
        simulation::spawn(async move {
            let _crashed = session.await;
        });
        Some(client_end)
    }

    async fn jmap(&self, node: usize, user: &str, request: Request) -> Result<Value, Failure> {
        let user = User {
            may_use_contacts: true,
            may_use_calendars: true,
            may_add_forwarding: true,
            account: self.simulator.account.account,
            group: self.simulator.account.group,
            address: address(user),
            credential_version: 0,
            credential: jmap_server::LoginCredential::Password,
            missing_ms: None,
            client: CLIENT,
        };
        let answer = {
            let mut nodes = self.nodes.borrow_mut();
            let node = nodes[node].as_mut().ok_or(Failure::NotDone)?;
            let jmap = node.jmap.get_or_insert_with(|| self.jmap_service(&node.imap_context));
            let (answer, handle) = abortable(serve_jmap(jmap.clone(), user, request));
            node.sessions.push(handle);
            answer
        };
        let answer = answer.await.map_err(|_crashed| Failure::Unknown)?;
        answer.map_err(|problem| match problem.status {
            503 => Failure::NotDone,
            _ => Failure::Error(format!("{problem:?}")),
        })
    }

    async fn sleep(&self, time: Duration) {
        simulation::sleep(time).await;
    }

    fn now(&self) -> Duration {
        simulation::elapsed()
    }
}
