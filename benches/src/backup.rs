//! `bench backup`: the first and second backup of three nodes under delivery load, compared with restic on a Maildir of the same
//! messages.
//!
//! Both start with a cold page cache and write to a directory on the same disk. The same clients deliver to the cluster during
//! both, so their latency shows the load that each backup puts on the machine. Between the backups, 1% more messages are added.
//!
//! The search index is off. A backup does not contain it, and three nodes would index for many minutes, or during restic's turn.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread::sleep;
use std::time::Instant;

use anyhow::{Context, ensure};
use clap::builder::RangedU64ValueParser;

use crate::limits::{
    ACCOUNTS, BACKUP_FILL_STEP, BACKUP_INCREMENT_DIVISOR, BACKUP_MESSAGE_BYTES, CONNECTIONS, REBUILD_BASELINE_DURATION,
    RESTART_MESSAGES_MAX,
};
use crate::message::{self, MessageGenerator};
use crate::report::{format_number, table};
use crate::server::{Server, run_checked};
use crate::statistics::ratio;
use crate::steady_load::SteadyLoad;
use crate::turns::{self, Kind};
use crate::{disk, imap};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Total number of messages in all accounts
    #[arg(long, default_value_t = 1_000_000,
          value_parser = RangedU64ValueParser::<u64>::new().range(100..=RESTART_MESSAGES_MAX))]
    messages: u64,
    /// Base port of the cluster; the 7,000 ports above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let temp_dir = turns::server_temp_dir(dir)?;
    let [maildir, repository, archive] = ["maildir", "restic", "archive"].map(|name| temp_dir.path().join(name));
    let restic = |arguments: &[&str]| {
        let mut command = Command::new("restic");
        command.current_dir(temp_dir.path()).env("RESTIC_PASSWORD", "bench");
        command.args(["--repo", "restic", "--cache-dir", "restic-cache", "--quiet"]);
        run_checked(command.args(arguments).stdin(Stdio::null())).map(drop)
    };
    restic(&["init"]).context("install it with .ci/packages bench")?;
    fs::create_dir(&archive)?;
    let archive_path = archive.to_str().context("the archive path is not valid UTF-8")?;

    let mut server = Kind::ThreeNodes.start(temp_dir.path(), options.base_port)?;
    server.restart_without_index()?;
    let mut mail = Mail::new(maildir)?;
    let (mut rows, mut sizes) = (Vec::new(), [0, 0]);
    for (round, messages) in [
        ("first", options.messages),
        ("second", options.messages / BACKUP_INCREMENT_DIVISOR),
    ] {
        mail.add(&server, messages)?;
        server.settle()?;
        server.restart(true)?;
        disk::evict_from_page_cache(&mail.maildir)?;
        let (_, before_ms) = mail.load.measure(&server, || {
            sleep(REBUILD_BASELINE_DURATION);
            Ok(())
        })?;
        let restic_run = mail.load.measure(&server, || restic(&["backup", "maildir"]))?;
        let holdfast_run = mail.load.measure(&server, || {
            server.run_tool(&["backup", "run", "--to", archive_path]).map(drop)
        })?;
        let runs = [
            ("restic", restic_run, &repository),
            ("Holdfast", holdfast_run, &archive),
        ];
        for ((name, (took, p99_ms), dir), size) in runs.into_iter().zip(&mut sizes) {
            let previous_size = std::mem::replace(size, disk::octets_below(dir)?);
            #[expect(clippy::cast_precision_loss, reason = "a number of octets")]
            let figures = [
                took.as_secs_f64(),
                ratio(took.as_secs_f64(), restic_run.0.as_secs_f64()),
                size.saturating_sub(previous_size) as f64 / 1e6,
                p99_ms,
                ratio(p99_ms, before_ms),
            ];
            let row = [round.to_owned(), messages.to_string(), name.to_owned()];
            rows.push(row.into_iter().chain(figures.map(format_number)).collect());
        }
    }
    let stored = mail.load.runtime.block_on(imap::count_inboxes(&server))?;
    ensure!(
        stored == mail.load.acknowledged,
        "{} messages were acknowledged, but the inboxes hold {stored}",
        mail.load.acknowledged
    );
    let started = Instant::now();
    server.run_tool(&["backup", "check", archive_path, "--key"])?;
    println!("### Backups of messages of {BACKUP_MESSAGE_BYTES} octets\n");
    let header = [
        "backup",
        "new messages",
        "by",
        "took, s",
        "× restic",
        "MB added",
        "wait p99, ms",
        "× before",
    ];
    println!("{}\n", table(header.map(str::to_owned).to_vec(), rows.into_iter()));
    println!(
        "`backup check --key` took {} s.\n",
        format_number(started.elapsed().as_secs_f64())
    );
    server.stop()
}

/// The same messages in a cluster and in a Maildir.
struct Mail {
    load: SteadyLoad,
    maildir: PathBuf,
    /// Messages in the Maildir.
    maildir_messages: u64,
}

impl Mail {
    fn new(maildir: PathBuf) -> anyhow::Result<Self> {
        for account in 0..ACCOUNTS {
            fs::create_dir_all(maildir.join(format!("user{account}/cur")))?;
        }
        Ok(Self {
            load: SteadyLoad::new(MessageGenerator::with_kind(
                message::Kind::Distinct,
                BACKUP_MESSAGE_BYTES,
            ))?,
            maildir,
            maildir_messages: 0,
        })
    }

    /// Delivers `messages` more messages, and fills the Maildir up to the cluster's count.
    fn add(&mut self, server: &Server, messages: u64) -> anyhow::Result<()> {
        let target_count = self.load.acknowledged + messages;
        while self.load.acknowledged < target_count {
            let step = BACKUP_FILL_STEP.min(target_count - self.load.acknowledged);
            self.load.deliver(&server.lmtp, CONNECTIONS[2], step)?;
            eprintln!("{}: {} messages", server.name, self.load.acknowledged);
        }
        let mut message = Vec::new();
        for number in self.maildir_messages..self.load.acknowledged {
            self.load.generator.write(number, &mut message);
            let name = format!("user{}/cur/{number}.bench:2,", number % ACCOUNTS as u64);
            fs::write(self.maildir.join(name), &message).context("write the Maildir")?;
        }
        self.maildir_messages = self.load.acknowledged;
        nix::unistd::sync();
        Ok(())
    }
}
