//! Sends and reads a 50 MB message at every node of a cluster, over every protocol. No node may buffer it whole: a node's memory
//! must grow by less than half the message size, and its heartbeats must continue.
//!
//! The test continuously samples each process's anonymous memory (`RssAnon`). The baseline is its peak during a warm-up with
//! messages smaller than one piece, so that the baseline cannot mask the cost of large ones. Write buffers and caches are
//! excluded: the warm-up fills them, and the node's metrics show any further growth.

mod message;
mod watch;

use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;

use message::{LARGE_BYTES, SMALL_BYTES, message};
use watch::Watch;

use crate::process::client::{ClientError, Imap, Pop3, Smtp, SmtpProtocol, retry_while_temporary};
use crate::process::{Cluster, Shape};

const PASSWORD: &str = "demo";
/// Maximum node memory for a message of any size, excluding write buffers and caches.
const GROWTH_MAX: i64 = 24 << 20;
/// Concurrent clients of the warm-up, and the messages that each sends in one warm-up round.
const CLIENTS: usize = 4;
const SMALL_MESSAGES: u64 = 25;
/// Maximum number of warm-up rounds for the write buffers to fill.
const WARM_UPS_MAX: u64 = 20;

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 3,
    accounts: 3,
};

/// Client sessions of one account at all nodes. They log in only once, because a password check alone takes 19 MiB.
struct Sessions {
    imap: Vec<Imap>,
    account: String,
}

impl Sessions {
    fn open(cluster: &Cluster, account: u32) -> Self {
        let account = format!("user{account}@demo.test");
        let imap = cluster
            .nodes()
            .map(|node| Imap::log_in(cluster.port(node, 143), &account, PASSWORD).expect("lets us in"));
        Self {
            imap: imap.collect(),
            account,
        }
    }

    /// Reads the newest message at every node, whole and in parts, and whole over POP3.
    fn read_newest_everywhere(&mut self, cluster: &Cluster, sent_text: &str) {
        for (imap, node) in self.imap.iter_mut().zip(cluster.nodes()) {
            let newest = imap.select("INBOX").expect("selects").uid_next - 1;
            let fetched = fetch(imap, newest, "BODY.PEEK[]");
            assert!(
                fetched.ends_with(sent_text.as_bytes()),
                "n{node}: {} bytes",
                fetched.len()
            );
            for tenth in 0..10 {
                let (from, len) = (fetched.len() / 10 * tenth, 300_000);
                let part = fetch(imap, newest, &format!("BODY.PEEK[]<{from}.{len}>"));
                assert!(
                    !part.is_empty() && fetched[from..].starts_with(&part),
                    "n{node} from {from}"
                );
            }
            let mut pop3 = Pop3::log_in(cluster.port(node, 110), &self.account, PASSWORD).expect("lets us in");
            let newest = u32::try_from(pop3.uidl().expect("a list").len()).expect("few");
            let retrieved = pop3.retrieve(newest).expect("the message");
            assert!(retrieved == fetched, "n{node}: POP3 has other bytes");
            pop3.quit().expect("an orderly end");
        }
    }
}

/// A section of one message.
fn fetch(imap: &mut Imap, uid: u32, section: &str) -> Vec<u8> {
    let mut fetched = imap.fetch(&uid.to_string(), section).expect("fetches");
    fetched.pop().expect("the message is there").octets
}

fn append(imap: &mut Imap, text: &str) {
    imap.append("INBOX", "", text.as_bytes(), true).expect("appends");
}

/// Delivers one message over SMTP or LMTP.
fn deliver(port: u16, dialect: SmtpProtocol, to: &str, text: &str) {
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut session = Smtp::connect(port, dialect)?;
        let delivery = session.deliver("sender@example.org", &[to.to_owned()], text.as_bytes());
        delivery.into_iter().collect::<Result<Vec<_>, _>>().map(|_| session)
    });
    let session = delivery.expect("it is taken");
    session.quit().expect("an orderly end");
}

/// Fills write buffers and caches with small messages, over the same protocols as the large ones. The concurrency equals the
/// number of pieces that a large message has in flight, so that write buffers fill at the same pace.
fn warm_up(cluster: &Cluster, watch: &Watch, sessions: &mut [Sessions]) {
    let numbers = AtomicU64::new(0);
    let next = || message(numbers.fetch_add(1, Ordering::Relaxed), SMALL_BYTES);
    for part in 1.. {
        for (account_sessions, node) in sessions.iter_mut().zip(cluster.nodes()) {
            thread::scope(|scope| {
                for client in 0..CLIENTS {
                    let (account, next) = (&account_sessions.account, &next);
                    let (port, dialect) = [(25, SmtpProtocol::Smtp), (24, SmtpProtocol::Lmtp)][client % 2];
                    let port = cluster.port(node, port);
                    scope.spawn(move || {
                        (0..SMALL_MESSAGES).for_each(|_| deliver(port, dialect, account, &next()));
                    });
                }
            });
            let newest = next();
            append(&mut account_sessions.imap[usize::from(node) - 1], &newest);
            account_sessions.read_newest_everywhere(cluster, &newest);
        }
        if watch.have_write_buffers_been_full() {
            return;
        }
        assert!(part < WARM_UPS_MAX, "write buffers are never written out: {watch}");
    }
}

/// Starts a cluster without two users of memory that would hide the growth that this test looks for, or be mistaken for it. The
/// indexer holds up to `BUILDER_BYTES_MAX` whatever the size of the messages, and at times of its own choice. jemalloc keeps freed
/// pages for some seconds, which are 30 to 50 MiB here.
fn start_cluster() -> Cluster {
    let mut cluster = Cluster::prepare(SHAPE);
    cluster.add_setting("cluster", "search_index = false");
    cluster.set_demo_variable("MALLOC_CONF", "dirty_decay_ms:0");
    cluster.start_demo();
    cluster
}

/// Sends one message to each of the first nodes, over SMTP at n1, LMTP at n2 and IMAP at n3, and reads each at every node.
pub fn assert_memory_is_bounded(messages: usize) {
    let cluster = start_cluster();
    let mut sessions: Vec<_> = cluster
        .nodes()
        .map(|node| Sessions::open(&cluster, node.into()))
        .collect();
    let watch = Watch::start(&cluster);
    warm_up(&cluster, &watch, &mut sessions);
    let leaders = watch.stable_leaders(&cluster);
    watch.begin();

    for (step, node) in cluster.nodes().enumerate().take(messages) {
        let text = message(1_000_000 + step as u64, LARGE_BYTES);
        let account_sessions = &mut sessions[step];
        match step {
            0 => deliver(
                cluster.port(node, 25),
                SmtpProtocol::Smtp,
                &account_sessions.account,
                &text,
            ),
            1 => deliver(
                cluster.port(node, 24),
                SmtpProtocol::Lmtp,
                &account_sessions.account,
                &text,
            ),
            _ => append(&mut account_sessions.imap[step], &text),
        }
        account_sessions.read_newest_everywhere(&cluster, &text);
    }

    let growths = watch.growths();
    eprintln!("{watch}");
    assert!(growths.iter().all(|growth| *growth < GROWTH_MAX), "{watch}");
    watch.assert_heartbeats_were_on_time(&cluster, &leaders);
    let check = cluster.tool(&["check"]);
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));
}
