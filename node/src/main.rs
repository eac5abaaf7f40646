//! `holdfast-node`: parses the command line, sets up tracing, and runs one node or creates its shelves.

use std::env;
use std::io::{self, Write};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::{CommandFactory, Parser};
use cluster_config::HttpProxyConfig;
use cluster_config::admin::LimitRow;
use nix::sys::stat::fstat;
use node::boot::{ExitReason, RemovedError};
use node::every_limit;
use node::limits::RUNTIME_SHUTDOWN_TIMEOUT;
use serde::de::DeserializeOwned;
use tikv_jemallocator::Jemalloc;
use tracing::{Level, Metadata};
use tracing_subscriber::EnvFilter;
use tracing_subscriber::fmt::MakeWriter;
use tracing_subscriber::fmt::writer::BoxMakeWriter;

/// The highest level that this binary supports.
const SUPPORTED_LEVEL: u32 = mail_model::Level::MAX_SUPPORTED.0;

/// One node of a Holdfast mail cluster.
///
/// Runs until SIGTERM or SIGINT. Logs to standard error; RUST_LOG sets the log level, as in RUST_LOG=debug.
/// HOLDFAST_SUPERVISED=1 allows holdfast node restart without systemd: set it if something else restarts the node when it exits.
#[derive(Parser)]
#[command(
    name = "holdfast-node",
    version,
    after_help = "Examples:\n  holdfast-node --config /etc/holdfast/cluster.toml --node n1 --init-shelves\n  \
        holdfast-node --config /etc/holdfast/cluster.toml --node n1\n  \
        holdfast-node --man > holdfast-node.8\n\n\
        Exit status: 0 stopped in order, or done; 1 it could not start, or was not done; 2 wrong usage; \
        75 stopped in order, to be started again by systemd: holdfast node restart; 78 the cluster has removed it, or no longer takes its key"
)]
struct Arguments {
    /// The cluster file
    #[arg(long, value_name = "FILE", required_unless_present_any = ["limits", "man", "check_backup", "survey_backup", "check_startup"])]
    config: Option<PathBuf>,
    /// The name of this node in the cluster file
    #[arg(long, value_name = "NAME", required_unless_present_any = ["limits", "man", "check_backup", "survey_backup", "check_startup"])]
    node: Option<String>,
    /// Create this node's shelves (once only) and exit; in a restored cluster, fill them from the backup
    #[arg(long)]
    init_shelves: bool,
    /// Ask the running node for /readyz and exit: with 0 if it is ready, or else with 1 and the reason
    #[arg(long, conflicts_with = "init_shelves")]
    check_ready: bool,
    /// Act as an older version that supports levels up to this one, to test an upgrade
    #[arg(long, value_name = "N", hide = true, value_parser = clap::value_parser!(u32).range(..=i64::from(SUPPORTED_LEVEL)), default_value_t = SUPPORTED_LEVEL)]
    knows_level: u32,
    /// Age the node's key by this many days, to test its renewal
    #[arg(long, value_name = "DAYS", hide = true, default_value_t = 0)]
    key_clock_ahead: u16,
    /// Log as lines of JSON
    #[arg(long)]
    json_log: bool,
    /// Print all limits of this program as JSON and exit
    #[arg(long, exclusive = true)]
    limits: bool,
    /// Print the man page and exit
    #[arg(long, exclusive = true)]
    man: bool,
    /// For holdfast backup check --key: read a JSON request, replay the backup, print the findings as JSON and exit
    #[arg(long, exclusive = true, hide = true)]
    check_backup: bool,
    /// For holdfast backup restore --cluster: read a JSON request, print what the backup has as JSON and exit
    #[arg(long, exclusive = true, hide = true)]
    survey_backup: bool,
    /// For holdfast node restart and config apply: read a JSON request, print what would keep the node from starting, and exit
    #[arg(long, exclusive = true, hide = true)]
    check_startup: bool,
}

/// The global allocator; RocksDB also allocates through jemalloc. The GNU allocator is unsuitable: it either takes a lock per
/// arena, which makes up a fifth of the cost of a delivery, or uses many arenas, between which write buffers and bodies migrate
/// from thread to thread.
#[global_allocator]
static ALLOCATOR: Jemalloc = Jemalloc;

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    if arguments.limits || arguments.man {
        return print_output(if arguments.man { man_page() } else { limits_json() });
    }
    let for_journal = is_stderr_journal();
    init_tracing(arguments.json_log, for_journal);
    match run(&arguments) {
        Ok(exit_reason) => exit_reason.status().into(),
        Err(error) => {
            let priority = if for_journal { priority(Level::ERROR) } else { "" };
            eprintln!("{priority}holdfast-node: {error:#}");
            if error.is::<RemovedError>() {
                RemovedError::STATUS.into()
            } else {
                ExitCode::FAILURE
            }
        }
    }
}

/// Returns all limits as JSON, for tools that have no node to query.
fn limits_json() -> io::Result<Vec<u8>> {
    let rows: Vec<LimitRow> = every_limit().into_iter().map(LimitRow::from).collect();
    let mut text = serde_json::to_vec_pretty(&rows)?;
    text.push(b'\n');
    Ok(text)
}

fn man_page() -> io::Result<Vec<u8>> {
    let mut page = Vec::new();
    // Use section 8, because holdfast-node(1) is the page of the command `holdfast node`.
    clap_mangen::Man::new(Arguments::command())
        .section("8")
        .render(&mut page)?;
    Ok(page)
}

fn print_output(text: io::Result<Vec<u8>>) -> ExitCode {
    let mut out = io::stdout().lock();
    match text.and_then(|text| out.write_all(&text)).and_then(|()| out.flush()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("holdfast-node: write to standard output: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Reads the tool's HTTP proxy and its request about a backup from standard input.
fn read_backup_request<T: DeserializeOwned>() -> anyhow::Result<T> {
    let (proxy, request): (Option<HttpProxyConfig>, T) = serde_json::from_reader(io::stdin().lock())?;
    http_proxy::install(proxy.as_ref());
    Ok(request)
}

fn check_backup() -> anyhow::Result<()> {
    let findings = backup::check_by_replay(&read_backup_request()?)?;
    Ok(serde_json::to_writer(io::stdout().lock(), &findings)?)
}

fn survey_backup() -> anyhow::Result<()> {
    let survey = backup::survey(&read_backup_request()?)?;
    Ok(serde_json::to_writer(io::stdout().lock(), &survey)?)
}

fn check_startup() -> anyhow::Result<()> {
    let request = serde_json::from_reader(io::stdin().lock())?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let findings = runtime.block_on(Box::pin(node::boot::check_startup(request)));
    // A thread may hang on a shelf.
    runtime.shutdown_background();
    Ok(serde_json::to_writer(io::stdout().lock(), &findings)?)
}

fn run(arguments: &Arguments) -> anyhow::Result<ExitReason> {
    // Sets the default crypto provider. Only a second call in the process would fail, which would be a bug in Holdfast.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    if arguments.check_backup {
        return check_backup().map(|()| ExitReason::Stop);
    }
    if arguments.survey_backup {
        return survey_backup().map(|()| ExitReason::Stop);
    }
    if arguments.check_startup {
        return check_startup().map(|()| ExitReason::Stop);
    }
    let (Some(config), Some(node)) = (&arguments.config, &arguments.node) else {
        anyhow::bail!("name the cluster file with --config FILE and the node with --node NAME");
    };
    if arguments.check_ready {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let outcome = runtime.block_on(Box::pin(node::check_ready(config, node)));
        return outcome.map(|()| ExitReason::Stop);
    }
    if arguments.init_shelves {
        return node::boot::make_shelves(config, node).map(|()| ExitReason::Stop);
    }
    let max_supported_level = mail_model::Level(arguments.knows_level);
    if arguments.knows_level < SUPPORTED_LEVEL {
        tracing::warn!(
            "this program knows levels up to {SUPPORTED_LEVEL}, and runs as one that knows {max_supported_level}"
        );
    }
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let key_age_offset = Duration::from_secs(u64::from(arguments.key_clock_ahead) * 86_400);
    let outcome = runtime.block_on(Box::pin(node::boot::run(
        config,
        node,
        max_supported_level,
        key_age_offset,
    )));
    runtime.shutdown_timeout(RUNTIME_SHUTDOWN_TIMEOUT);
    outcome
}

fn init_tracing(as_json: bool, for_journal: bool) {
    // openraft warns twice a second for each unreachable replica. We log an unreachable node or shelf once instead. The same
    // goes for ldap3 and its broken connections. webauthn-rs logs an error for each malformed answer of a browser.
    let filter = EnvFilter::try_from_default_env()
        .unwrap_or_else(|_| EnvFilter::new("info,openraft=error,ldap3=error,webauthn_rs=off"));
    let writer = if for_journal {
        BoxMakeWriter::new(JournalWriter)
    } else {
        BoxMakeWriter::new(io::stderr)
    };
    let subscriber = tracing_subscriber::fmt().with_env_filter(filter).with_writer(writer);
    if as_json {
        subscriber.json().init();
    } else if for_journal {
        // The systemd journal adds its own timestamps.
        subscriber.with_ansi(false).without_time().init();
    } else {
        subscriber.with_ansi(false).init();
    }
}

/// Whether standard error goes to the systemd journal. A shell started by systemd inherits `JOURNAL_STREAM`, but has a different
/// standard error.
fn is_stderr_journal() -> bool {
    let journal = env::var("JOURNAL_STREAM").ok();
    journal.is_some_and(|journal| {
        fstat(io::stderr()).is_ok_and(|stderr| journal == format!("{}:{}", stderr.st_dev, stderr.st_ino))
    })
}

/// Returns the priority prefix of a journal line (sd-daemon(3)).
fn priority(level: Level) -> &'static str {
    match level {
        Level::ERROR => "<3>",
        Level::WARN => "<4>",
        Level::INFO => "<6>",
        _ => "<7>",
    }
}

/// Writes to standard error with the priority prefixes of the systemd journal.
struct JournalWriter;

/// Writes one log line with the given priority prefix.
struct JournalLine(&'static str);

impl MakeWriter<'_> for JournalWriter {
    type Writer = JournalLine;

    fn make_writer(&self) -> JournalLine {
        JournalLine(priority(Level::INFO))
    }

    fn make_writer_for(&self, metadata: &Metadata<'_>) -> JournalLine {
        JournalLine(priority(*metadata.level()))
    }
}

impl Write for JournalLine {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        // Use a single write, because other threads write too.
        io::stderr().write_all(&[self.0.as_bytes(), line].concat())?;
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        io::stderr().flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn help_examples_parse() {
        let help = Arguments::command()
            .get_after_help()
            .map(ToString::to_string)
            .unwrap_or_default();
        let examples: Vec<&str> = help
            .lines()
            .map(str::trim)
            .filter(|line| line.starts_with("holdfast-node "))
            .collect();
        assert_eq!(examples.len(), 3, "{help}");
        for example in examples {
            let words = example.split(" > ").next().unwrap_or_default().split(' ');
            assert!(Arguments::try_parse_from(words).is_ok(), "{example}");
        }
    }

    #[test]
    fn config_and_node_are_required_except_for_info_options() {
        let is_accepted = |line: &str| Arguments::try_parse_from(line.split(' ')).is_ok();
        assert!(is_accepted("holdfast-node --limits") && is_accepted("holdfast-node --man"));
        assert!(!is_accepted("holdfast-node") && !is_accepted("holdfast-node --config a"));
        assert!(!is_accepted("holdfast-node --limits --node n1"));
    }

    #[test]
    fn journal_priority_marks_warnings() {
        let levels = [Level::ERROR, Level::WARN, Level::INFO, Level::DEBUG, Level::TRACE];
        assert_eq!(levels.map(priority), ["<3>", "<4>", "<6>", "<7>", "<7>"]);
    }

    #[test]
    fn limits_and_man_output_are_complete() {
        let limits = String::from_utf8(limits_json().unwrap()).unwrap();
        assert!(limits.contains("\"RECIPIENTS_MAX\"") && limits.contains("\"replication: quic\""));
        let man = String::from_utf8(man_page().unwrap()).unwrap();
        assert!(man.contains(".TH holdfast-node 8"), "{man}");
        assert!(man.contains("init\\-shelves") && man.contains("Examples"), "{man}");
    }
}
