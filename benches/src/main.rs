//! Benchmarks Holdfast on this machine, compared with another server in the same run. Each benchmark is a subcommand with its own
//! file.
//!
//! Invariants
//! - Every figure comes with the disk's raw rate of small synced appends, since disks differ by a factor of twenty, and with the
//!   other load on the machine.
//! - The compared servers are measured in turns, so that noise affects all equally.
//! - Any reply other than success ends the run, because a rate of failures is meaningless.
//!
//! Must not know: the internals of a server. Only `shelf_rates` measures a component in isolation.

mod account_move;
mod all;
mod append;
mod backup;
mod comeback;
mod cpu;
mod dav;
mod delivery;
mod disk;
mod exchanges;
mod fill;
mod grow;
mod idle;
mod idle_groups;
mod imap;
mod import;
mod index_cost;
mod jmap;
mod ldap;
mod limits;
mod lists;
mod lmtp;
mod login;
mod mailbox;
mod memory;
mod message;
mod micro;
mod mixed;
mod process_io;
mod python;
mod queue;
mod reading;
mod rebuild;
mod report;
mod resolver;
mod restart;
mod scale;
mod screening;
mod search;
mod senders;
mod server;
mod sharing;
mod shelf_rates;
mod sieve;
mod small_disk;
mod statistics;
mod steady_load;
mod turns;
mod upload;
mod volume;
mod written;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;
// A dependency only for its feature, as Cargo.toml explains.
use list_server as _;

/// Benchmarks Holdfast on this machine
#[derive(Parser)]
#[command(name = "bench", disable_help_subcommand = true)]
struct Arguments {
    /// Directory for the servers' mail. Must be on a disk, because a sync in memory costs nothing
    #[arg(long, value_name = "DIR", default_value = "/var/tmp", global = true)]
    dir: PathBuf,
    #[command(subcommand)]
    what: Benchmark,
}

#[derive(clap::Subcommand)]
enum Benchmark {
    /// Every goal with its floor; with --beside, every part that can compare two builds
    All(turns::SecondBuild),
    /// Appends and syncs per second of one shelf, with 1, 8, 64 and 512 writers
    Shelf(shelf_rates::Options),
    /// Durable delivery over LMTP, with 1, 16 and 64 connections
    Delivery(delivery::Options),
    /// Delivery to accounts with a Sieve script of 50 rules, compared with Dovecot and Pigeonhole
    Sieve(turns::TurnOptions),
    /// Signed mail over SMTP: unscreened, with all checks, and with a filter
    Screening(turns::Rounds),
    /// APPEND and MULTIAPPEND by one client
    Append(append::Options),
    /// MULTIAPPEND of 30,000 messages, and SORT directly afterwards
    Upload(upload::Options),
    /// Scripts that use imaplib, smtplib and poplib at their default settings
    Python(python::Options),
    /// A mail client workload, with 20 concurrent clients
    Mixed(mixed::Options),
    /// SELECT, FETCH, SORT and THREAD of large mailboxes, cold and warm
    Mailbox(mailbox::Options),
    /// SEARCH, SORT and THREAD of a large mailbox of varied mail, cold and warm, and the size and speed of the index
    Search(search::Options),
    /// Delivery over LMTP to a node with the search index, compared with a node without it
    IndexCost(index_cost::Options),
    /// Clients that resynchronize a large mailbox after a month
    Comeback(comeback::Options),
    /// Logins over TLS
    Login(login::Options),
    /// JMAP: a list of threads compared with Cyrus, push, idle event sources, and the cost for delivery. Cyrus needs root
    Jmap(jmap::Options),
    /// CardDAV: a first sync, a sync without changes, and uploads, compared with Radicale
    Contacts(dav::contacts::Options),
    /// CalDAV: the events of a month, a first sync, and a sync without changes, compared with Radicale
    Calendars(dav::calendars::Options),
    /// A shared folder compared with one's own, and LIST with many owners; with --beside, an account without shares
    Sharing(sharing::Options),
    /// LDAP searches among many people, compared with slapd
    Ldap(ldap::Options),
    /// Memory of TLS sessions in IDLE
    Idle(idle::Options),
    /// Octets written per octet of a message and replica
    Written(written::Options),
    /// Startup time of a node with many messages
    Restart(restart::Options),
    /// Time and CPU time for three nodes to rebuild a lost shelf, and the effect on client latency
    Rebuild(rebuild::Options),
    /// Bytes read and written to catch up, to repair one bad bit, and to purge one message. Needs 20 GB, so it is not part of all
    Volume(volume::Options),
    /// Adding a fourth node to three nearly full ones, and the effect on client latency. Needs root, so it is not part of all
    Grow(grow::Options),
    /// Outbound mail to many domains, a third of them dead, compared with Postfix. Needs root, so it is not part of all
    Queue(queue::Options),
    /// A post to a large mailing list, compared with Mailman 3, and a large archive. Needs root, so it is not part of all
    Lists(lists::Options),
    /// Backups of many messages under delivery load, compared with restic. Takes half an hour, so it is not part of all
    Backup(backup::Options),
    /// Import of a Maildir, compared with doveadm backup, and a merge of many mailboxes
    Import(import::Options),
    /// Moving an account to another group, compared with doveadm backup, and the longest wait of a client that writes to it
    Move(account_move::Options),
    /// CPU usage of many idle groups
    IdleGroups(idle_groups::Options),
    /// How costs grow with nodes, accounts and groups. Needs root, so it is not part of all
    Scale(scale::Options),
    /// Instruction counts of the hot paths, compared with the baseline
    Micro(micro::Options),
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let outcome = match &arguments.what {
        Benchmark::All(second) => all::run(&arguments.dir, second.beside.as_ref()),
        Benchmark::Shelf(options) => shelf_rates::run(&arguments.dir, options),
        Benchmark::Sieve(options) => sieve::run(&arguments.dir, options),
        Benchmark::Delivery(options) => delivery::run(&arguments.dir, options),
        Benchmark::Screening(options) => screening::run(&arguments.dir, options),
        Benchmark::Append(options) => append::run(&arguments.dir, options),
        Benchmark::Upload(options) => upload::run(&arguments.dir, options),
        Benchmark::Python(options) => python::run(&arguments.dir, options),
        Benchmark::Mixed(options) => mixed::run(&arguments.dir, options),
        Benchmark::Idle(options) => idle::run(&arguments.dir, options),
        Benchmark::Written(options) => written::run(&arguments.dir, options),
        Benchmark::Restart(options) => restart::run(&arguments.dir, options),
        Benchmark::Rebuild(options) => rebuild::run(&arguments.dir, options),
        Benchmark::Volume(options) => volume::run(&arguments.dir, options),
        Benchmark::Grow(options) => grow::run(&arguments.dir, options),
        Benchmark::Queue(options) => queue::run(&arguments.dir, options),
        Benchmark::Lists(options) => lists::run(&arguments.dir, options),
        Benchmark::Backup(options) => backup::run(&arguments.dir, options),
        Benchmark::Import(options) => import::run(&arguments.dir, options),
        Benchmark::Move(options) => account_move::run(&arguments.dir, options),
        Benchmark::IdleGroups(options) => idle_groups::run(&arguments.dir, options),
        Benchmark::Scale(options) => scale::run(&arguments.dir, options),
        Benchmark::Micro(options) => micro::run(options),
        Benchmark::Comeback(options) => comeback::run(&arguments.dir, options),
        Benchmark::Jmap(options) => jmap::run(&arguments.dir, options),
        Benchmark::Contacts(options) => dav::contacts::run(&arguments.dir, options),
        Benchmark::Calendars(options) => dav::calendars::run(&arguments.dir, options),
        Benchmark::Sharing(options) => sharing::run(&arguments.dir, options),
        Benchmark::Ldap(options) => ldap::run(&arguments.dir, options),
        Benchmark::Login(options) => login::run(&arguments.dir, options),
        Benchmark::Mailbox(options) => mailbox::run(&arguments.dir, options),
        Benchmark::Search(options) => search::run(&arguments.dir, options),
        Benchmark::IndexCost(options) => index_cost::run(&arguments.dir, options),
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("bench: {error:#}");
            ExitCode::FAILURE
        }
    }
}
