//! `holdfast demo`: a real cluster on this machine, one process per node, with accounts ready to use.
//!
//! Invariants
//! - A rerun on the same directory starts the same cluster, with all its mail. A directory with other contents is left untouched.
//! - A killed node stays down until the user starts it. On exit, every node is stopped through its pid file.

use std::future::pending;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::SystemTime;

use anyhow::{Context, bail};
use backup_archive::destination::Address;
use clap::builder::RangedU64ValueParser;
use cluster_config::demo::{PushServices, Relay};
use cluster_config::{BootstrapPlan, ClusterConfig, NodeConfig};
use tokio::signal::unix::{Signal, SignalKind, signal};

use super::backup::access::{KeyOption, LocationOptions};
use super::backup::rebuild::RestoreSource;
use super::transfer::endpoint::RemoteEndpoint;
use super::{Global, moment, run_until_interrupted};
use crate::admin_client::AdminClient;
use crate::bootstrap;
use crate::bootstrap::{NodeLocations, PlannedCluster};
use crate::demo::dir::{DemoDir, ShapeOptions};
use crate::demo::processes::{Nodes, Programs};
use crate::demo::{accounts, ready, relay, resolver, sample_mail, samples, screen, standby};
use crate::limits::{DEMO_ACCOUNTS, DEMO_ACCOUNTS_MAX, DEMO_GROUPS};
use crate::output;
use crate::progress::Progress;

/// Run a whole cluster on this machine, with accounts ready to use
#[derive(clap::Args)]
#[command(
    mut_group("LocationOptions", |group| group.requires("restore_from")),
    mut_group("KeyOption", |group| group.requires("restore_from")),
    after_help = "Examples:\n  holdfast demo\n  holdfast demo --sample-mail\n  holdfast demo --dir DIR --nodes 5 --base-port 30000\n  holdfast demo --relay localhost:2525\n  holdfast demo --screen\n  holdfast demo --sites 3\n\n\
    Runs until Ctrl-C, SIGTERM or until the terminal closes. A restart on the same directory keeps all mail. Ports of node n are \
    base + 1000 n + the standard port; accounts are user1@demo.test and so on, with the password demo."
)]
pub(super) struct Demo {
    /// Nodes, 1 to 30 [default: 3, and 6 with --sites 2]
    #[arg(long, value_name = "NUMBER")]
    nodes: Option<u16>,
    /// Sites: 3 stretch the cluster over a, b and c; 2 make a the primary and b the standby [default: none]
    #[arg(long, value_name = "NUMBER")]
    sites: Option<u16>,
    /// Shelves of each node, 1 to 8 [default: 2]
    #[arg(long, value_name = "NUMBER")]
    shelves: Option<u16>,
    /// Mail groups [default: 16]
    #[arg(long, value_name = "NUMBER")]
    groups: Option<u32>,
    /// The first port [default: 20000]
    #[arg(long, value_name = "PORT")]
    base_port: Option<u16>,
    /// The number of accounts
    #[arg(long, value_name = "NUMBER", default_value_t = DEMO_ACCOUNTS,
          value_parser = RangedU64ValueParser::<u32>::new().range(0..=u64::from(DEMO_ACCOUNTS_MAX)))]
    accounts: u32,
    /// Fill user1@demo.test with sample mail, contacts and events, add a room, and share office@demo.test with user1 and user2; once, unless user1 has mail
    #[arg(long)]
    sample_mail: bool,
    /// The SMTP relay for all outgoing mail, used without authentication [default: no mail leaves]
    #[arg(long, value_name = "HOST:PORT")]
    relay: Option<Relay>,
    /// Check senders (SPF, DKIM, DMARC, a block list) against a simulated DNS, read DMARC and TLS reports, and show sample messages
    #[arg(long)]
    screen: bool,
    /// Mail the cluster's problems to user1@demo.test, such as a node that you have killed
    #[arg(long)]
    alerts: bool,
    /// Let JMAP apps subscribe to push messages, which the nodes send to public push services
    #[arg(long)]
    push: bool,
    /// Also call a push service at 127.0.0.1 whose certificate is from the CA in this PEM file
    #[arg(long, value_name = "FILE", requires = "push")]
    push_ca: Option<PathBuf>,
    /// Create the demo from the backup at this location, like holdfast backup restore --cluster
    #[arg(long, value_name = "PLACE")]
    restore_from: Option<Address>,
    /// Restore the cluster as it was at this time, such as 2h or '2026-03-01 14:30' [default: the last state]
    #[arg(long, value_name = "TIME", requires = "restore_from", value_parser = moment::parse)]
    at: Option<u64>,
    /// If that time falls in a gap of the backup, use the last state before the gap; also continue without lost messages
    #[arg(long, requires = "restore_from")]
    accept_gap: bool,
    #[command(flatten)]
    key: KeyOption,
    #[command(flatten)]
    access: LocationOptions,
}

pub(super) fn run(global: &Global, demo: &Demo) -> anyhow::Result<ExitCode> {
    if global.config.is_some() {
        bail!("a demo has a cluster file of its own: name its directory with --dir DIR, not --config");
    }
    if global.json {
        bail!(
            "a demo shows what happens for as long as it runs, and writes no JSON: ask it with holdfast --dir DIR status --json"
        );
    }
    let dir = match &global.dir {
        Some(dir) => dir.clone(),
        None => default_dir()?,
    };
    let programs = Programs::find()?;
    let demo_dir = DemoDir::lock(&dir)?;
    let site_name = demo.sample_mail.then_some(sample_mail::SITE_NAME);
    let push = match &demo.push_ca {
        Some(file) => demo_dir
            .copy_push_ca(file)
            .map(|()| Some(PushServices::PublicAndLocal))?,
        None => demo.push.then_some(PushServices::Public),
    };
    let config = demo_dir.cluster(
        &demo.shape(),
        demo.relay.as_ref(),
        demo.screen,
        demo.alerts,
        push,
        site_name,
    )?;
    output::line(&format!("demo in {}", demo_dir.dir().display()))?;
    if env!("HOLDFAST_BUILD_PROFILE") != "release" {
        output::line("this is not the optimised build; make release builds that one")?;
    }
    // Repeating the same command resumes a restored demo.
    let is_not_restored =
        |node: &NodeConfig| BootstrapPlan::load(&node.state_dir).is_ok_and(|plan| plan.restored.is_none());
    if demo.restore_from.is_some() && config.nodes.iter().any(is_not_restored) {
        bail!("this demo already exists: restore into another directory, with --dir DIR");
    }
    if let Some(recovery_key) = demo_dir.bootstrap(&config, |locations| demo.prepare(global, &config, locations))? {
        output::line(&format!(
            "recovery key of this cluster, shown this once: {recovery_key}"
        ))?;
    }
    let client = AdminClient::new(config.clone())?;
    let progress = global.progress();
    progress.reveal();
    progress.set_message("creating shelves");
    run_until_interrupted(async {
        let mut stop = StopSignals::new()?;
        let mut nodes = Nodes::new(&config, programs);
        let outcome = tokio::select! {
            outcome = run_cluster(&mut nodes, &client, &demo_dir, demo, progress) => outcome,
            () = stop.next() => Ok(()),
        };
        // Stop the nodes even after an error.
        output::line("stopping").ok();
        let stopped = nodes.stop().await;
        outcome.and(stopped)
    })??;
    // The terminal may be closed, so ignore write errors.
    output::line("stopped").ok();
    Ok(ExitCode::SUCCESS)
}

/// Starts the cluster, announces that the cluster is ready, and then shows its status indefinitely.
async fn run_cluster(
    nodes: &mut Nodes,
    client: &AdminClient,
    demo_dir: &DemoDir,
    demo: &Demo,
    progress: Progress,
) -> anyhow::Result<()> {
    if demo.screen {
        resolver::start(client.config(), samples::records()?).await?;
    }
    nodes.init_shelves().await?;
    nodes.start()?;
    progress.suspend(|| output::line("waiting for the nodes"))?;
    let mut status = ready::wait(nodes, client, &progress).await?;
    if demo.sites == Some(2) {
        // The demo keeps running, so that holdfast status can say what is missing.
        if let Err(error) = Box::pin(standby::declare(client, &progress)).await {
            let line = output::escaped(&format!("the standby is not ready: {error:#}"));
            progress.suspend(|| output::line(&line))?;
        }
        status = Box::pin(ready::wait(nodes, client, &progress)).await?;
    }
    accounts::provision(client, demo.accounts, &progress)
        .await
        .context("create the accounts")?;
    let accounts = match demo.accounts {
        0 if demo.restore_from.is_some() => accounts::DemoAccounts::restored(client).await?,
        count => accounts::DemoAccounts::Numbered(count),
    };
    let sample_mail = if demo.sample_mail {
        Box::pin(add_sample_mail(client, demo_dir, demo, &progress)).await
    } else {
        Ok(())
    };
    let relay_lines = relay::wait(client, &progress).await?;
    drop(progress);
    let programs = nodes.programs();
    screen::print_ports_and_accounts(client.config(), &accounts)?;
    // The demo is useful without the sample mail, so it keeps running.
    if let Err(error) = sample_mail {
        output::line(&output::escaped(&format!("sample mail skipped: {error:#}")))?;
    }
    relay_lines.iter().try_for_each(|line| output::line(line))?;
    if demo.screen {
        let lines = samples::write(client.config(), &programs.tool, demo_dir.dir())?;
        lines.iter().try_for_each(|line| output::line(line))?;
    }
    output::line(&screen::ready_line(&status, accounts.count(), demo_dir.dir()))?;
    for line in screen::site_lines(&status) {
        output::line(&line)?;
    }
    for line in screen::example_commands(client.config(), programs, demo_dir.dir(), &accounts) {
        output::line(&line)?;
    }
    screen::watch(nodes, client, status).await
}

async fn add_sample_mail(
    client: &AdminClient,
    demo_dir: &DemoDir,
    demo: &Demo,
    progress: &Progress,
) -> anyhow::Result<()> {
    let is_restored =
        |node: &NodeConfig| BootstrapPlan::load(&node.state_dir).is_ok_and(|plan| plan.restored.is_some());
    if demo.restore_from.is_some() || client.config().nodes.iter().any(is_restored) {
        bail!("this demo was restored from a backup");
    }
    if demo.accounts == 0 {
        bail!("--accounts is 0");
    }
    progress.set_message("adding sample mail");
    let endpoint = RemoteEndpoint::new(client, &mail_model::Address::new(&accounts::address(1))?);
    let office = RemoteEndpoint::new(client, &mail_model::Address::new(sample_mail::OFFICE)?);
    sample_mail::fill(client, &endpoint, &office, demo_dir.dir()).await
}

impl Demo {
    /// Returns the cluster to bootstrap, and whether its recovery key is new.
    fn prepare(
        &self,
        global: &Global,
        config: &ClusterConfig,
        locations: NodeLocations<'_>,
    ) -> anyhow::Result<(PlannedCluster, bool)> {
        let Some(location) = &self.restore_from else {
            let planned_cluster = bootstrap::prepare(config, locations, None, SystemTime::now());
            return Ok((planned_cluster.context("the cluster was not created")?, true));
        };
        let source = RestoreSource {
            place: location,
            access: &self.access,
            key: &self.key,
            at: self.at,
            accepts_gap: self.accept_gap,
        };
        let prepared = source.prepare(global, config, locations)?;
        prepared.summary.show(global, config, prepared.is_key_new)?;
        Ok((prepared.founding, prepared.is_key_new))
    }

    fn shape(&self) -> ShapeOptions {
        ShapeOptions {
            nodes: self.nodes,
            sites: self.sites,
            shelves: self.shelves,
            groups: self.groups,
            base_port: self.base_port,
        }
    }
}

impl ShapeOptions {
    /// Fills in the defaults for a new demo.
    pub(crate) fn or_default(&self) -> cluster_config::demo::DemoShape {
        cluster_config::demo::DemoShape {
            nodes: self.nodes.unwrap_or(if self.sites == Some(2) { 6 } else { 3 }),
            shelves: self.shelves.unwrap_or(2),
            groups: self.groups.unwrap_or(DEMO_GROUPS),
            base_port: self.base_port.unwrap_or(20_000),
        }
    }
}

/// The default directory of the demo (XDG Base Directory Specification).
fn default_dir() -> anyhow::Result<PathBuf> {
    let data = match std::env::var_os("XDG_DATA_HOME").map(PathBuf::from) {
        Some(data) if data.is_absolute() => data,
        _ => {
            let home = std::env::home_dir().context("there is no home directory: name one with --dir DIR")?;
            home.join(".local/share")
        }
    };
    Ok(data.join("holdfast/demo"))
}

struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
    /// Closing the terminal stops the demo, so that no nodes are orphaned. `None` under `nohup`.
    hangup: Option<Signal>,
}

impl StopSignals {
    fn new() -> std::io::Result<Self> {
        Ok(Self {
            terminate: signal(SignalKind::terminate())?,
            interrupt: signal(SignalKind::interrupt())?,
            hangup: if is_sighup_ignored() {
                None
            } else {
                Some(signal(SignalKind::hangup())?)
            },
        })
    }

    async fn next(&mut self) {
        let Self {
            terminate,
            interrupt,
            hangup,
        } = self;
        let hung_up = async {
            match hangup {
                Some(hangup) => hangup.recv().await,
                None => pending().await,
            }
        };
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
            _ = hung_up => {}
        }
    }
}

/// Whether this process was started with SIGHUP (signal 1) ignored, as by `nohup`.
fn is_sighup_ignored() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let ignored = ignored.and_then(|signals| u64::from_str_radix(signals.trim(), 16).ok());
    ignored.is_some_and(|signals| signals & 1 == 1)
}
