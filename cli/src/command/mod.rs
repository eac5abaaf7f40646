//! The subcommands of `holdfast`, one file each. To add one, add a file, a variant of [`Command`], a line in [`run`], and its
//! heading and JSON fields in [`help`].

pub(crate) mod account;
mod alias;
mod announce;
mod api;
mod audit;
mod awaited_repairs;
mod backup;
mod ca;
mod calendar;
mod capacity;
mod case;
mod certificate;
mod check;
mod class;
mod collections;
mod completion;
mod config;
mod contacts;
mod date_order;
mod demo;
mod dkim;
mod dns;
pub(crate) mod domain;
mod events;
mod expiry;
mod export;
mod filter;
mod filter_train;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
mod group;
pub mod help;
mod hold;
mod import;
mod index;
mod init;
mod ldap;
pub(crate) mod level;
mod machines;
mod mailbox;
mod mailing_list;
mod man;
mod message;
mod migrate;
mod moment;
mod node;
mod partial_results;
mod per_account;
mod plan;
pub(crate) mod policy;
mod posix;
mod queue;
mod quickstart;
mod read_list;
mod rebalance;
mod refused_logins;
mod reports;
mod role;
mod room;
mod selftest;
mod session;
mod shared;
mod shelf;
mod sieve;
mod sign_in;
mod site;
mod size;
mod spam_rule;
pub(crate) mod status;
mod team;
mod token;
mod token_options;
mod trace;
mod transfer;
mod upgrade;

use std::ffi::OsStr;
use std::future::Future;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use anyhow::bail;
use clap::{ColorChoice, FromArgMatches, Parser, Subcommand, ValueEnum};
use cluster_config::ClusterConfig;
use config_syntax::SYNTAX;
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::output;
use crate::progress::Progress;
use crate::runtime::{block_on, run_until_interrupted};

/// The administration tool of a Holdfast mail cluster.
///
/// Finds the cluster and the administrator's certificate through the cluster file. Shows tables on a terminal, lines of
/// tab-separated columns in a pipe, and JSON with --json.
#[derive(Parser)]
#[command(
    name = "holdfast",
    version,
    after_help = HELP
)]
pub struct Cli {
    #[command(flatten)]
    global: Global,
    #[command(subcommand)]
    command: Command,
}

/// Options shared by all subcommands.
#[derive(clap::Args)]
struct Global {
    /// The cluster file [default: cluster.toml here, else /etc/holdfast/cluster.toml]
    #[arg(long, global = true, value_name = "FILE", help_heading = GLOBAL_OPTIONS_HEADING)]
    config: Option<PathBuf>,
    /// The directory that contains cluster.toml
    #[arg(long, global = true, value_name = "DIR", conflicts_with = "config", help_heading = GLOBAL_OPTIONS_HEADING)]
    dir: Option<PathBuf>,
    /// Write JSON
    #[arg(long, global = true, help_heading = GLOBAL_OPTIONS_HEADING)]
    json: bool,
    /// Suppress confirmations and progress; requested output is still shown
    #[arg(long, short, global = true, help_heading = GLOBAL_OPTIONS_HEADING)]
    quiet: bool,
    /// When to use colors; auto means on a terminal, unless NO_COLOR is set
    #[arg(long, global = true, value_name = "WHEN", default_value_t = ColorChoice::Auto, help_heading = GLOBAL_OPTIONS_HEADING)]
    color: ColorChoice,
    #[command(flatten)]
    token_options: token_options::TokenOptions,
}

const HELP: &str = "\
Examples:
  holdfast demo
  holdfast quickstart ann@example.org n1.example.org n2.example.org n3.example.org
  holdfast --config /etc/holdfast/cluster.toml status
  holdfast account list --json

Exit status:
  0  done; for status and check: all is well
  1  not done, and nothing changed
  2  wrong usage
  3  needs attention: something is down (status) or wrong (check), not found (trace), or done in part
  4  status: a group has no leader; selftest: a service is down on all nodes
  5  a change may have taken effect or not: check before you retry";
const GLOBAL_OPTIONS_HEADING: &str = "Options of every command";
/// The cluster file to use if none is given and the current directory has none.
const SYSTEM_FILE: &str = "/etc/holdfast/cluster.toml";

#[derive(Subcommand)]
enum Command {
    Demo(demo::Demo),
    Quickstart(Box<quickstart::Quickstart>),
    Init(init::Init),
    #[command(subcommand)]
    Config(config::Config),
    Status(status::Status),
    Selftest(selftest::Selftest),
    Announce(announce::Announce),
    SignIn(sign_in::SignIn),
    #[command(subcommand)]
    Domain(domain::Domain),
    #[command(subcommand)]
    Dns(dns::Dns),
    #[command(subcommand)]
    Dkim(dkim::Dkim),
    #[command(subcommand)]
    Reports(reports::Reports),
    #[command(subcommand)]
    Account(account::Account),
    #[command(subcommand)]
    Mailbox(mailbox::Mailbox),
    #[command(subcommand)]
    Message(message::Message),
    #[command(subcommand)]
    Index(index::Index),
    Import(Box<import::Import>),
    Export(export::Export),
    #[command(subcommand)]
    Contacts(contacts::Contacts),
    #[command(subcommand)]
    Calendar(self::calendar::Calendar),
    #[command(subcommand)]
    Migrate(migrate::Migrate),
    #[command(subcommand)]
    Session(session::Session),
    #[command(subcommand)]
    Alias(alias::Alias),
    #[command(subcommand)]
    Team(team::Team),
    #[command(subcommand)]
    Shared(shared::Shared),
    #[command(subcommand)]
    Room(room::Room),
    #[command(subcommand)]
    Role(role::Role),
    #[command(subcommand)]
    MailingList(self::mailing_list::MailingList),
    #[command(subcommand)]
    Ldap(ldap::Ldap),
    #[command(subcommand)]
    Posix(posix::Posix),
    #[command(subcommand)]
    Policy(policy::Policy),
    #[command(subcommand)]
    Hold(hold::Hold),
    #[command(subcommand)]
    Expiry(expiry::Expiry),
    Trace(trace::Trace),
    #[command(subcommand)]
    Filter(filter::Filter),
    #[command(subcommand)]
    Sieve(self::sieve::Sieve),
    #[command(subcommand, alias = "list")]
    SpamRule(spam_rule::SpamRule),
    Queue(queue::Queue),
    Events(events::Events),
    Audit(Box<audit::Audit>),
    #[command(subcommand)]
    Token(token::Token),
    #[command(subcommand)]
    Case(case::Case),
    #[command(subcommand)]
    Api(api::Api),
    #[command(subcommand)]
    Shelf(shelf::Shelf),
    #[command(subcommand)]
    Node(node::Node),
    #[command(subcommand)]
    Upgrade(upgrade::Upgrade),
    #[command(subcommand)]
    Group(group::Group),
    #[command(subcommand)]
    Site(site::Site),
    Capacity(capacity::Capacity),
    #[command(subcommand)]
    Class(class::Class),
    Rebalance(rebalance::Rebalance),
    #[command(subcommand)]
    Plan(plan::Plan),
    Check(check::Check),
    #[command(subcommand)]
    Backup(backup::Backup),
    #[command(subcommand)]
    Ca(ca::Ca),
    #[command(subcommand)]
    Certificate(certificate::Certificate),
    ReadList(read_list::ReadList),
    Completion(completion::Completion),
    Man(man::Man),
}

impl Cli {
    /// Parses the command line of this process. Exits on a usage error or a request for help.
    #[must_use]
    pub fn from_process_args() -> Self {
        let arguments: Vec<_> = std::env::args_os().collect();
        // Help and usage errors need the color setting before the command line is parsed.
        let color = color_choice_from_args(&arguments);
        output::set_colors(color);
        // The complete help needs the schemas of the API, so it is built only when help or a usage error is to be shown.
        if let Ok(cli) = Self::try_parse_from(&arguments) {
            return cli;
        }
        let mut command = help::command().color(color);
        let matches = command.clone().get_matches_from(arguments);
        Self::from_arg_matches(&matches).unwrap_or_else(|error| error.format(&mut command).exit())
    }
}

/// Finds the value of `--color` anywhere in the arguments.
fn color_choice_from_args(arguments: &[impl AsRef<OsStr>]) -> ColorChoice {
    let mut texts = arguments
        .iter()
        .map(|argument| argument.as_ref().to_str().unwrap_or_default());
    let mut choice = ColorChoice::Auto;
    while let Some(text) = texts.next() {
        let value = match text.strip_prefix("--color") {
            Some("") => texts.next(),
            Some(rest) => rest.strip_prefix('='),
            None => None,
        };
        choice = value
            .and_then(|value| ColorChoice::from_str(value, false).ok())
            .unwrap_or(choice);
    }
    choice
}

impl Global {
    /// The path of the cluster file.
    fn cluster_file(&self) -> anyhow::Result<PathBuf> {
        if self.token_options.is_wanted() {
            bail!(
                "this command needs the cluster file and the certificate, so it does not work with --token or HOLDFAST_TOKEN"
            );
        }
        let local_file = Path::new("cluster.toml");
        match (&self.config, &self.dir) {
            (Some(file), _) => Ok(file.clone()),
            (None, Some(dir)) => Ok(dir.join(local_file)),
            (None, None) if local_file.is_file() => Ok(local_file.to_owned()),
            (None, None) if Path::new(SYSTEM_FILE).is_file() => Ok(SYSTEM_FILE.into()),
            (None, None) => bail!(
                "there is no cluster.toml here and no {SYSTEM_FILE}: name one with --config FILE or --dir DIR, write one as \
                 {} says, or try holdfast demo, which needs none",
                cluster_config::page("docs/admin/cluster-file.md")
            ),
        }
    }

    /// Loads the cluster file, and applies its `[http_proxy]` to the tool's own requests.
    fn cluster(&self) -> anyhow::Result<ClusterConfig> {
        let config = ClusterConfig::load(&self.cluster_file()?, SYNTAX)?;
        http_proxy::install(config.http_proxy.as_ref());
        Ok(config)
    }

    /// Applies `[http_proxy]` for a command that also works without a cluster file.
    fn use_http_proxy(&self) {
        // A pipe can be read only once.
        let file = self.cluster_file().ok().filter(|file| file.is_file());
        if let Some((config, _)) = file.and_then(|file| ClusterConfig::load_leniently(&file, SYNTAX).ok()) {
            http_proxy::install(config.http_proxy.as_ref());
        }
    }

    /// A client for a command that takes nothing from the cluster file but the nodes' addresses and the certificates. Other
    /// mistakes in that file are only warnings, so that they do not lock the administrator out.
    fn client(&self) -> anyhow::Result<AdminClient> {
        if self.token_options.is_wanted() {
            // The token may come from the environment, and belong to another cluster than the one that the command line names.
            if self.config.is_some() || self.dir.is_some() {
                bail!(
                    "--config and --dir do not work with a token, whose URL names the cluster: omit them, or else --token and HOLDFAST_TOKEN"
                );
            }
            return self.block_on(AdminClient::with_token(self.token_options.endpoint()?))?;
        }
        let (config, problems) = ClusterConfig::load_leniently(&self.cluster_file()?, SYNTAX)?;
        http_proxy::install(config.http_proxy.as_ref());
        if let Some(problems) = problems {
            problems
                .to_string()
                .lines()
                .for_each(|line| note(&format!("warning: {}", output::escaped(line))));
            note("warning: this command ignores the invalid keys, but no node starts with this file");
        }
        AdminClient::new(config)
    }

    /// Like [`Self::client`], but any mistake in the cluster file is an error.
    fn strict_client(&self) -> anyhow::Result<AdminClient> {
        if self.token_options.is_wanted() {
            return self.client();
        }
        AdminClient::new(self.cluster()?)
    }

    /// Reports a completed change: `text` for humans, `value` as JSON.
    fn report_done<T: Serialize>(&self, text: &str, value: &T) -> anyhow::Result<()> {
        match (self.json, self.quiet) {
            (true, _) => output::json(value),
            (false, true) => Ok(()),
            (false, false) => Ok(output::line(text)?),
        }
    }

    /// Creates the progress indicator of a command.
    fn progress(&self) -> Progress {
        Progress::new(!self.quiet)
    }

    /// Runs a future that calls nodes, and blocks until the future completes.
    fn block_on<F: Future>(&self, future: F) -> anyhow::Result<F::Output> {
        block_on(&self.progress(), future)
    }
}

/// The JSON report of a completed change.
#[derive(Serialize)]
struct Changed<'a> {
    /// The object that was changed.
    what: &'a str,
    /// The action that was applied to the object.
    done: &'a str,
}

/// Prints a note on standard error.
fn note(text: &str) {
    anstream::eprintln!("holdfast: {text}");
}

/// Prints the warnings of a reply on standard error.
fn note_warnings(warnings: &[String]) {
    for warning in warnings {
        note(&format!("warning: {}", output::escaped(warning)));
    }
}

/// Runs one subcommand, and returns the exit status.
///
/// # Errors
/// When the command fails. The message is meant for the operator.
pub fn run(cli: &Cli) -> anyhow::Result<ExitCode> {
    let global = &cli.global;
    match &cli.command {
        Command::Demo(demo) => demo::run(global, demo),
        Command::Quickstart(quickstart) => quickstart::run(global, quickstart),
        Command::Init(init) => init::run(global, init).map(|()| ExitCode::SUCCESS),
        Command::Config(config) => config::run(global, config),
        Command::Status(status) => status::run(global, status),
        Command::Selftest(selftest) => selftest::run(global, selftest),
        Command::Announce(announce) => announce::run(global, announce).map(|()| ExitCode::SUCCESS),
        Command::SignIn(sign_in) => sign_in::run(global, sign_in).map(|()| ExitCode::SUCCESS),
        Command::Account(account) => account::run(global, account),
        Command::Mailbox(mailbox) => mailbox::run(global, mailbox),
        Command::Message(message) => message::run(global, message),
        Command::Index(index) => index::run(global, index),
        Command::Import(import) => import::run(global, import),
        Command::Export(export) => export::run(global, export),
        Command::Contacts(contacts) => contacts::run(global, contacts),
        Command::Calendar(command) => self::calendar::run(global, command),
        Command::Migrate(migrate) => migrate::run(global, migrate),
        Command::Session(session) => session::run(global, session),
        Command::Domain(domain) => domain::run(global, domain).map(|()| ExitCode::SUCCESS),
        Command::Dns(dns) => dns::run(global, dns),
        Command::Dkim(dkim) => dkim::run(global, dkim),
        Command::Reports(reports) => reports::run(global, reports),
        Command::Alias(alias) => alias::run(global, alias).map(|()| ExitCode::SUCCESS),
        Command::Team(team) => team::run(global, team),
        Command::Shared(command) => shared::run(global, command),
        Command::Room(command) => room::run(global, command).map(|()| ExitCode::SUCCESS),
        Command::MailingList(command) => self::mailing_list::run(global, command),
        Command::Ldap(ldap) => ldap::run(global, ldap),
        Command::Role(role) => role::run(global, role).map(|()| ExitCode::SUCCESS),
        Command::Posix(posix) => posix::run(global, posix),
        Command::Policy(policy) => policy::run(global, policy).map(|()| ExitCode::SUCCESS),
        Command::Hold(hold) => hold::run(global, hold),
        Command::Expiry(expiry) => expiry::run(global, expiry).map(|()| ExitCode::SUCCESS),
        Command::Group(group) => group::run(global, group),
        Command::Site(site) => site::run(global, site),
        Command::Ca(ca) => ca::run(global, ca).map(|()| ExitCode::SUCCESS),
        Command::Certificate(certificate) => certificate::run(global, certificate),
        Command::Check(check) => check::run(global, check),
        Command::Backup(backup) => backup::run(global, backup),
        Command::SpamRule(command) => spam_rule::run(global, command),
        Command::Filter(filter) => filter::run(global, filter),
        Command::Sieve(command) => self::sieve::run(global, command),
        Command::Queue(queue) => queue::run(global, queue),
        Command::Events(events) => events::run(global, events).map(|()| ExitCode::SUCCESS),
        Command::Audit(audit) => audit::run(global, audit),
        Command::Case(command) => case::run(global, command),
        Command::Token(token) => token::run(global, token).map(|()| ExitCode::SUCCESS),
        Command::Api(api) => api::run(api).map(|()| ExitCode::SUCCESS),
        Command::Shelf(shelf) => shelf::run(global, shelf),
        Command::Node(node) => node::run(global, node),
        Command::Upgrade(upgrade) => upgrade::run(global, upgrade),
        Command::Capacity(capacity) => capacity::run(global, capacity),
        Command::Class(class) => class::run(global, class).map(|()| ExitCode::SUCCESS),
        Command::Rebalance(rebalance) => rebalance::run(global, rebalance).map(|()| ExitCode::SUCCESS),
        Command::Plan(plan) => plan::run(global, plan).map(|()| ExitCode::SUCCESS),
        Command::Trace(trace) => trace::run(global, trace),
        Command::ReadList(list) => read_list::run(list).map(|()| ExitCode::SUCCESS),
        Command::Completion(completion) => completion::run(completion).map(|()| ExitCode::SUCCESS),
        Command::Man(man) => man::run(global, man).map(|()| ExitCode::SUCCESS),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The names of the subcommands that a line selects, and the values of the last one's arguments.
    fn parsed(line: &str) -> (Vec<String>, String) {
        let mut matches = help::command().try_get_matches_from(line.split(' ')).unwrap();
        Cli::from_arg_matches(&matches).unwrap();
        let mut names = Vec::new();
        while let Some((name, below)) = matches.remove_subcommand() {
            names.push(name);
            matches = below;
        }
        let values = matches.ids().map(|id| {
            let values = matches.get_raw(id.as_str()).into_iter().flatten();
            (id.as_str(), Vec::from_iter(values))
        });
        (names, format!("{:?}", Vec::from_iter(values)))
    }

    #[test]
    fn former_names_are_hidden_aliases_of_the_same_commands() {
        let tool = help::command();
        for (former, name, rest) in [
            ("list", "spam-rule", "deny a.org --for ann@b.org --json"),
            ("list", "spam-rule", "show --all"),
            ("account moved", "account referral", "ann@a.org ann@b.org"),
            ("mailing-list create", "mailing-list add", "lab@a.org --owner ann@a.org"),
        ] {
            let [old, new] = [former, name].map(|name| parsed(&format!("holdfast {name} {rest}")));
            assert_eq!(old, new);
            assert!(old.0.join(" ").starts_with(name), "{old:?}");
            let command = name.split(' ').try_fold(&tool, clap::Command::find_subcommand);
            assert_eq!(command.unwrap().get_visible_aliases().count(), 0, "{name}");
        }
    }

    #[test]
    fn token_does_not_override_the_cluster_that_the_command_line_names() {
        for option in ["--dir", "--config"] {
            let cli = Cli::parse_from(["holdfast", option, "test", "--token", "", "status"]);
            let error = cli.global.client().err().unwrap().to_string();
            assert!(error.contains("do not work with a token"), "{error}");
        }
    }

    #[test]
    fn color_option_is_found_at_any_position() {
        let choice_for = |line: &str| color_choice_from_args(&line.split(' ').collect::<Vec<_>>());
        assert_eq!(choice_for("holdfast status"), ColorChoice::Auto);
        assert_eq!(choice_for("holdfast status --color never"), ColorChoice::Never);
        assert_eq!(choice_for("holdfast --color=always status"), ColorChoice::Always);
        assert_eq!(choice_for("holdfast --color=plenty status"), ColorChoice::Auto);
        assert_eq!(choice_for("holdfast --colors never"), ColorChoice::Auto);
    }
}
