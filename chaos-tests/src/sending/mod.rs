//! Tests outbound mail from a real cluster while faults hit the sending node (DESIGN D28).
//!
//! In each round one node accepts a burst of mail for another site. The remote server delays its `250`, so that some messages are
//! in flight and the others wait under claims. Then the fault is injected. Every message must arrive, and only those in flight
//! may arrive twice.
//!
//! Must not know: the internals of a node.

mod commits;
mod receiver;

use std::{fmt, fs};

use nix::sys::signal::{Signal, kill};

use self::receiver::NUMBER_FIELD;
pub use self::receiver::Receiver;
use crate::process::client::{ClientError, Smtp, SmtpProtocol, retry_while_temporary};
use crate::process::{Cluster, Shape};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 3,
    accounts: 1,
};
const AUTHOR: &str = "user1@demo.test";
/// Messages of a round: more than a node has connections to one host.
const BURST: u64 = 40;

/// What happens to the node that sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum SenderFault {
    /// The node is killed right before the remote server's 250, and restarted.
    KillBefore,
    /// The node is killed right after the remote server's 250, and restarted.
    KillAfter,
    /// The node is killed, and stays down until the other nodes have sent its mail.
    Loss,
    /// The node is frozen until the other nodes have sent its mail, and then resumes as if it still led and held its claims.
    Freeze,
    /// The node is stopped cleanly, and stays down. Nothing may arrive twice.
    Stop,
    /// The node is killed during each commit that a message and its bounce need, and restarted. This needs strace.
    EachCommit,
}

/// The results of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Report {
    /// Messages that were accepted. All have arrived.
    pub sent: u64,
    /// Injected faults.
    pub faults: usize,
    /// Messages that were in flight during a fault.
    pub in_flight: usize,
    /// In-flight messages that arrived twice.
    pub duplicated: usize,
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            sent,
            faults: fault_count,
            in_flight,
            duplicated: duplicates,
        } = self;
        write!(
            f,
            "{fault_count} faults, {sent} sent, 0 lost, {duplicates} duplicated of {in_flight} in flight"
        )
    }
}

/// Runs one round for each fault. The nodes take turns.
///
/// # Errors
/// Describes the lost or duplicated messages.
///
/// # Panics
/// When the cluster does not start, or accepts no mail.
pub fn run(faults: &[SenderFault]) -> Result<Report, String> {
    let receiver = Receiver::start().expect("a port is free");
    let cluster = start_relaying_cluster(SHAPE, receiver.port);
    let mut run = Run {
        cluster,
        receiver,
        sent: 0,
        fault_count: 0,
    };
    for (fault, node) in faults.iter().zip((1..=SHAPE.nodes).cycle()) {
        if let Err(violation) = run.round(*fault, node) {
            return Err(format!(
                "{fault:?} of n{node}: {violation}; see {}",
                run.cluster.preserve_dir().display()
            ));
        }
    }
    Ok(run.receiver.with_state(|state| Report {
        sent: run.sent,
        faults: run.fault_count,
        in_flight: state.in_flight.len(),
        duplicated: state.arrivals.values().filter(|count| **count > 1).count(),
    }))
}

/// Starts a cluster that relays outbound mail to this loopback port.
///
/// # Panics
/// When the cluster does not start.
#[must_use]
pub fn start_relaying_cluster(shape: Shape, port: u16) -> Cluster {
    let mut cluster = Cluster::prepare(shape);
    relay_to(&cluster, port);
    cluster.start_demo();
    cluster
}

/// Configures the cluster file to relay outbound mail to this loopback port.
///
/// # Panics
/// When the file cannot be changed.
pub fn relay_to(cluster: &Cluster, port: u16) {
    let outbound = format!(
        "\n[outbound]\nrelay_from = [\"127.0.0.1/32\"]\nrecipients_per_hour = 100000\nrecipients_per_day = 100000\n\
         [[outbound.smarthost]]\nhost = \"127.0.0.1\"\nport = {port}\ntls = \"optional\"\n"
    );
    let text = fs::read_to_string(cluster.file()).expect("the demo wrote the cluster file");
    fs::write(cluster.file(), text + &outbound).expect("the cluster file can be written");
}

/// Submits the outbound message with this number to a node.
///
/// # Panics
/// When the message is not accepted.
pub fn send(cluster: &Cluster, node: u16, number: u64) {
    let to = [format!("x@far{}.example", number % 7)];
    let send = || {
        let mut smtp = Smtp::connect(cluster.port(node, 25), SmtpProtocol::Smtp)?;
        smtp.deliver(AUTHOR, &to, message(number).as_bytes()).remove(0)?;
        smtp.quit()
    };
    retry_while_temporary(ClientError::is_temporary, send).expect("the message is accepted");
}

fn message(number: u64) -> String {
    format!("Message-ID: <{number}@demo.test>\r\nFrom: {AUTHOR}\r\n{NUMBER_FIELD}{number}\r\n\r\nhello\r\n")
}

struct Run {
    cluster: Cluster,
    receiver: Receiver,
    sent: u64,
    fault_count: usize,
}

impl Run {
    fn round(&mut self, fault: SenderFault, node: u16) -> Result<(), String> {
        if fault == SenderFault::EachCommit {
            return self.kill_in_each_commit(node);
        }
        self.fault_count += 1;
        self.receiver
            .with_state(|state| (state.is_holding, state.suspect_below) = (true, u64::MAX));
        self.send_burst(node);
        if !self.receiver.wait_until(|state| state.held > 0) {
            return Err("no message reached the remote server".to_owned());
        }
        let pid = self.cluster.pid(node);
        match fault {
            SenderFault::KillBefore | SenderFault::Loss | SenderFault::EachCommit => self.cluster.kill(node),
            SenderFault::KillAfter => {
                self.receiver.with_state(|state| state.is_holding = false);
                self.receiver.wait_until(|state| state.held == 0);
                self.cluster.kill(node);
            }
            SenderFault::Freeze => kill(pid, Signal::SIGSTOP).expect("the node is running"),
            SenderFault::Stop => {
                self.receiver.with_state(|state| state.is_holding = false);
                self.cluster.stop_node(node);
            }
        }
        self.receiver
            .with_state(|state| (state.is_holding, state.suspect_below) = (false, state.connections));
        if matches!(fault, SenderFault::KillBefore | SenderFault::KillAfter) {
            self.cluster.start_node(node);
        }
        let sent = self.sent;
        self.receiver.wait_until(|state| state.arrivals.len() as u64 == sent);
        // One empty result is enough, since nothing is added to the queue. Each poll waits a long time for a frozen node.
        let poll = || match self.cluster.queued().len() {
            0 => Ok(()),
            queued => Err(format!("{queued} messages stay in the queue")),
        };
        retry_while_temporary(|_| true, poll)?;
        self.receiver.with_state(|state| state.suspect_below = 0);
        match fault {
            SenderFault::Freeze => kill(pid, Signal::SIGCONT).expect("the frozen node exists"),
            SenderFault::Loss | SenderFault::Stop => self.cluster.start_node(node),
            SenderFault::KillBefore | SenderFault::KillAfter | SenderFault::EachCommit => {}
        }
        self.cluster.wait_until_up(node);
        self.cluster.wait_until_fully_replicated();
        self.check(if fault == SenderFault::Stop { BURST } else { 0 })
    }

    fn send_burst(&mut self, node: u16) {
        for number in self.sent..self.sent + BURST {
            send(&self.cluster, node, number);
        }
        self.sent += BURST;
    }

    /// Checks all rounds so far, so that a late duplicate is caught in the next round. The last `exactly_once` messages must not
    /// arrive twice at all.
    fn check(&self, exactly_once: u64) -> Result<(), String> {
        self.receiver.with_state(|state| {
            for number in 0..self.sent {
                let max_arrivals =
                    1 + u32::from(state.in_flight.contains(&number) && number < self.sent - exactly_once);
                match state.arrivals.get(&number) {
                    None => return Err(format!("message {number} is lost")),
                    Some(count) if *count > max_arrivals => {
                        return Err(format!("message {number} arrived {count} times"));
                    }
                    Some(_) => {}
                }
            }
            Ok(())
        })
    }
}
