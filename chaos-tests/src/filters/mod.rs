//! Runs real filters in the mail path of a real cluster. Each filter is killed, hung, and replaced by one that returns garbage
//! (incident i18).
//!
//! During the fault, policy must decide what happens to mail. The status, the service page and the metrics must show the fault
//! within seconds. At the end, each message that got its `250` must be in its mailbox exactly once.
//!
//! Invariant: everything runs in a network namespace without a link, so no filter reaches an outside service.

mod programs;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use nix::sys::signal::Signal;

use self::programs::{FILTERS, Program, REDIS, RunningProgram, UNBOUND};
use crate::process::client::{Imap, RecipientOutcome, Smtp, SmtpProtocol, retry_while_temporary};
use crate::process::{Cluster, PrivateNetwork, Shape};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 1,
};
const ACCOUNT: &str = "user1@demo.test";
/// A probe starts within three seconds and times out after five.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(12);

#[derive(Clone, Copy, Debug)]
enum FilterFault {
    Killed,
    Hung,
    Raving,
}

/// Runs the test, and prints a line for each fault.
///
/// # Panics
/// When a check fails, or when not run as root.
pub fn run() {
    let network = PrivateNetwork::enter();
    network.set_resolver_files("127.0.0.1 localhost\n", "nameserver 127.0.0.1\n");
    let dir = programs::set_up();
    let _support_services = [UNBOUND, REDIS].map(|program| program.start(dir.path()));
    let running = FILTERS.map(|program| program.start(dir.path()));
    let mut run = Run {
        cluster: cluster(dir.path()),
        sent_count: 0,
        accepted: BTreeMap::new(),
    };
    run.check_verdicts();
    let _running = Vec::from_iter(FILTERS.into_iter().zip(running).map(|(program, running)| {
        let inject = |running, fault| run.inject_fault(program, running, fault, dir.path());
        [FilterFault::Killed, FilterFault::Hung, FilterFault::Raving]
            .into_iter()
            .fold(running, inject)
    }));
    run.ensure_no_mail_lost();
    run.check_training(dir.path());
    println!(
        "all holds: {} messages sent, {} taken, 0 lost",
        run.sent_count,
        run.accepted.len()
    );
}

fn cluster(dir: &Path) -> Cluster {
    let mut cluster = Cluster::start(SHAPE);
    cluster.stop();
    cluster.remove_webmail_from_file();
    let filter = |kind: &str, lines: &str| format!("\n[[inbound.filter]]\nkind = '{kind}'\ntimeout_s = 10\n{lines}\n");
    let tables = [
        filter("rspamd", "hosts = ['127.0.0.1']\nlearn_hosts = ['127.0.0.1']"),
        filter(
            "spamd",
            "hosts = ['localhost']\nlearn_hosts = ['localhost']\nrefuse_score = 50",
        ),
        filter(
            "clamd",
            &format!("hosts = ['{}/clamd.ctl', '127.0.0.1']", dir.display()),
        ),
    ];
    let text = fs::read_to_string(cluster.file()).expect("the demo wrote the cluster file");
    fs::write(cluster.file(), text + &tables.concat()).expect("the cluster file can be written");
    cluster.start_demo();
    cluster.wait_for_status(0);
    cluster
}

struct Run {
    cluster: Cluster,
    sent_count: u32,
    /// For each message that got its `250`: the expected mailbox and header text.
    accepted: BTreeMap<u32, (&'static str, String)>,
}

impl Run {
    fn send(&mut self, text: &str) -> RecipientOutcome {
        self.sent_count += 1;
        let number = self.sent_count;
        let message = format!(
            "From: Ann <ann@example.org>\r\nTo: <{ACCOUNT}>\r\nSubject: Letter {number}\r\nMessage-ID: <{number}@example.org>\r\n\
             Date: Wed, 25 Nov 2026 09:00:00 +0000\r\nMIME-Version: 1.0\r\nContent-Type: text/plain\r\n\r\n\
             Nobody counted the lamps between the harbour and the garden, because winter came before the seventh letter.\r\n{text}\r\n"
        );
        self.send_raw(&message)
    }

    fn send_raw(&self, message: &str) -> RecipientOutcome {
        let mut smtp = Smtp::connect(self.cluster.port(1, 25), SmtpProtocol::Smtp)?;
        smtp.deliver("ann@example.org", &[ACCOUNT.to_owned()], message.as_bytes())
            .remove(0)
    }

    fn expect_accepted(&mut self, text: &str, mailbox: &'static str, field: &str) {
        self.send(text).unwrap_or_else(|error| panic!("{field}: {error}"));
        self.accepted
            .insert(self.sent_count, (mailbox, format!("X-Holdfast-Filter: {field}")));
    }

    fn expect_rejected(&mut self, text: &str, reply: &str) {
        let error = self.send(text).expect_err(reply).to_string();
        assert!(error.contains(reply), "{error}, and not {reply}");
    }

    fn check_verdicts(&mut self) {
        let large = "The shelf was quiet, and we were reading.\r\n".repeat(70_000);
        self.expect_accepted("", "INBOX", "clamd; pass");
        self.expect_accepted(&large, "INBOX", "spamd; too-large");
        self.expect_accepted("rspamd-junk", "Junk", "rspamd; junk");
        self.expect_accepted("spamd-junk", "Junk", "spamd; junk");
        self.expect_rejected("rspamd-refuse", "550 5.7.1 the message looks like spam");
        self.expect_rejected("spamd-refuse", "550 5.7.1 the message looks like spam");
        self.expect_rejected(&(large + "clamd-refuse"), "550 5.7.1 the message has a virus");
        // From its first bytes, ClamAV would not recognize this as mail. The attachment is "clamd-refuse" in base64.
        let disguised = format!(
            "X-Mailer: a\r\nX-Padding: a\r\n{}Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\
             Content-Type: application/octet-stream\r\nContent-Transfer-Encoding: base64\r\n\r\nY2xhbWQtcmVmdXNl\r\n--b--\r\n",
            format!(" {}\r\n", "a".repeat(70)).repeat(45)
        );
        let error = self
            .send_raw(&disguised)
            .expect_err("the message is rejected for its virus")
            .to_string();
        assert!(error.contains("the message has a virus"), "{error}");
        self.ensure_no_mail_lost();
    }

    /// Injects the fault, and returns the filter once it is healthy again.
    fn inject_fault(
        &mut self,
        program: Program,
        running: RunningProgram,
        fault: FilterFault,
        dir: &Path,
    ) -> RunningProgram {
        let (name, started) = (program.0, Instant::now());
        let hung = matches!(fault, FilterFault::Hung).then_some(running);
        hung.iter()
            .for_each(|running| running.signal(Signal::SIGSTOP).expect("the filter is running"));
        let impostor = matches!(fault, FilterFault::Raving).then(|| program.impostor());
        self.wait_for_page(match name {
            "clamd" => "Mail from other sites may arrive late",
            _ => "The spam filter does not work",
        });
        let detection_time = started.elapsed();
        assert!(
            detection_time < DETECTION_TIMEOUT,
            "{name} {fault:?} shows after {detection_time:?}"
        );
        let status = self.cluster.wait_for_status(3);
        let rows = status["filters"].as_array().into_iter().flatten();
        let mut filter_rows = rows.filter(|row| row["node"] == "n1" && row["filter"] == name);
        let trouble = filter_rows.next_back().and_then(|row| row["trouble"].as_str());
        println!(
            "{name} {fault:?}: on the page after {detection_time:.1?}; {}",
            trouble.expect("the status describes the filter's fault")
        );
        assert!(self.get("http", 91, "metrics").contains("\nholdfast_filter_absent 1\n"));
        match name {
            "clamd" => self.expect_rejected("", "451 4.7.1"),
            _ => self.expect_accepted(&format!("{name}-refuse"), "INBOX", &format!("{name}; absent")),
        }
        drop(impostor);
        hung.iter()
            .for_each(|running| running.signal(Signal::SIGCONT).expect("the filter process exists"));
        let running = hung.unwrap_or_else(|| program.start(dir));
        self.cluster.wait_for_status(0);
        self.wait_for_page("Everything works");
        self.expect_accepted("", "INBOX", &format!("{name}; pass"));
        running
    }

    /// Checks that a move into Junk trains both spam filters.
    fn check_training(&self, dir: &Path) {
        let mut imap = self.imap();
        imap.select("INBOX").expect("INBOX exists");
        imap.move_to(1, "Junk").expect("MOVE succeeds");
        let poll_metrics = || match self.get("http", 91, "metrics") {
            metrics if metrics.contains("holdfast_lessons_total{outcome=\"spam\"} 1") => Ok(()),
            _ => Err(()),
        };
        retry_while_temporary(|()| true, poll_metrics).expect("the node trains its filters");
        programs::ensure_one_spam_learned(dir);
    }

    fn get(&self, scheme: &str, port: u16, path: &str) -> String {
        let url = format!("{scheme}://localhost:{}/{path}", self.cluster.port(1, port));
        let mut curl = Command::new("curl");
        curl.args(["-s", "--noproxy", "*", "--cacert", "admin/ca.pem", &url]);
        let output = curl
            .current_dir(self.cluster.dir())
            .output()
            .expect("curl is installed");
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    fn wait_for_page(&self, expected: &str) {
        let poll_page = || match self.get("https", 443, "") {
            page if page.contains(expected) => Ok(()),
            page => Err(page),
        };
        retry_while_temporary(|_| true, poll_page).unwrap_or_else(|page| panic!("no {expected:?} on {page}"));
    }

    fn imap(&self) -> Imap {
        Imap::log_in(self.cluster.port(1, 143), ACCOUNT, "demo").expect("login succeeds")
    }

    fn ensure_no_mail_lost(&self) {
        let (mut imap, mut headers) = (self.imap(), Vec::new());
        for mailbox in ["INBOX", "Junk"] {
            imap.select(mailbox).expect("the mailbox exists");
            let fetched = imap.fetch("1:*", "BODY.PEEK[HEADER]").expect("FETCH succeeds");
            headers.extend(
                fetched
                    .iter()
                    .map(|message| (mailbox, String::from_utf8_lossy(&message.octets).into_owned())),
            );
        }
        assert_eq!(headers.len(), self.accepted.len(), "{headers:#?}");
        for (number, (mailbox, field)) in &self.accepted {
            let id = format!("<{number}@example.org>");
            let found = headers.iter().find(|(_, header)| header.contains(&id));
            let is_as_expected =
                found.is_some_and(|(actual_mailbox, header)| actual_mailbox == mailbox && header.contains(field));
            assert!(is_as_expected, "{id} belongs into {mailbox} with {field:?}: {found:?}");
        }
    }
}
