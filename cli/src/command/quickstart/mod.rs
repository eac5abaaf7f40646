//! `holdfast quickstart`: sets up a cluster on bare machines, over SSH.
//!
//! `facts` inspects the machines, `checks` finds what would make the setup fail, `plan` describes it, and `steps` carries it out.
//!
//! Invariants
//! - Nothing changes before all checks have passed and the plan is confirmed.
//! - Every step is idempotent, and decides from the state of the machines. There is no progress file that could be out of date.
//! - Only blank disks are formatted, and only those in `--format`. Only `--firewall` replaces firewall rules.
//! - The programs, cluster file and keys of a machine that has a node are never replaced.
//! - Secrets travel on standard input, never in a command line.

mod checks;
mod cluster_file;
mod facts;
mod first_account;
mod keys;
mod options;
mod plan;
mod programs;
mod steps;
mod test_message;
#[cfg(test)]
mod tests;

use std::fs::File;
use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context, bail, ensure};
use cluster_config::admin::Password;
use cluster_config::{ClusterConfig, text};

use self::facts::Facts;
pub(super) use self::options::Quickstart;
use self::options::{Backup, Host};
use self::programs::Programs;
use super::{Global, SYSTEM_FILE};
use crate::machine::Machine;
use crate::{output, prompt};

/// The paths that the systemd unit expects.
const CONFIG_DIR: &str = "/etc/holdfast";
const STATE_DIR: &str = "/var/lib/holdfast";
const SHELVES_DIR: &str = "/srv/holdfast";
/// Locked while the command runs.
const LOCK_FILE: &str = "/run/holdfast-quickstart.lock";

/// A machine of the new cluster.
struct Target {
    host: Host,
    machine: Machine,
    facts: Facts,
}

/// The cluster to set up.
struct Site<'a> {
    options: &'a Quickstart,
    /// The first is this machine.
    targets: Vec<Target>,
    /// The text of the cluster file.
    file_text: String,
    config: ClusterConfig,
}

impl<'a> Site<'a> {
    fn new(options: &'a Quickstart, targets: Vec<Target>) -> anyhow::Result<Self> {
        let file_text = cluster_file::generate(options, &targets)?;
        let config = ClusterConfig::parse(Path::new(SYSTEM_FILE), &file_text)
            .context("these options do not give a valid cluster file")?;
        Ok(Self {
            options,
            targets,
            file_text,
            config,
        })
    }
}

/// What the steps need from the administrator and from this machine. All of it is read before the first change.
struct Inputs {
    programs: Programs,
    password: Password,
    backup: Option<Backup>,
    /// Files that the cluster file names, with their contents.
    referenced_files: Vec<(&'static str, String)>,
}

pub(super) fn run(global: &Global, options: &Quickstart) -> anyhow::Result<ExitCode> {
    ensure!(!global.json, "quickstart has no JSON output");
    ensure!(
        global.config.is_none() && global.dir.is_none(),
        "quickstart always writes {SYSTEM_FILE}: remove --config or --dir"
    );
    options.check_hosts()?;
    let referenced_files = read_referenced_files(options)?;
    ensure!(nix::unistd::geteuid().is_root(), "quickstart must run as root");
    let programs = Programs::find()?;
    let lock = File::create(LOCK_FILE).with_context(|| format!("create {LOCK_FILE}"))?;
    ensure!(lock.try_lock().is_ok(), "another holdfast quickstart is running");

    let targets = inspect_machines(options)?;
    fail_on(&checks::machine_problems(options, &targets))?;
    let site = Site::new(options, targets)?;
    fail_on(&checks::site_problems(&site, keys::authority()?.as_deref()))?;

    let backup = options.choose_backup()?;
    output::line(&output::escaped(&plan::describe(&site, backup.as_ref())))?;
    if options.dry_run {
        output::line(&format!("\n{SYSTEM_FILE} would be:\n\n{}", site.file_text))?;
        return Ok(ExitCode::SUCCESS);
    }
    if !options.yes {
        ensure!(
            prompt::is_interactive(),
            "there is no terminal to confirm the plan, and nothing was changed: add --yes"
        );
        prompt::confirm("Go ahead?")?;
    }
    let inputs = Inputs {
        programs,
        password: options.password.read(&site.config, &options.address.to_string())?,
        backup,
        referenced_files,
    };
    steps::run_all(global, &site, &inputs)
}

fn read_referenced_files(options: &Quickstart) -> anyhow::Result<Vec<(&'static str, String)>> {
    let mut files = Vec::new();
    if let Some(path) = &options.smarthost_password_file {
        let password = text::read_password(path).with_context(|| format!("read {}", path.display()))?;
        files.push((
            cluster_file::SMARTHOST_PASSWORD_FILE,
            format!("{}\n", password.expose()),
        ));
    }
    if let Some(path) = &options.acme_root {
        cluster_config::tls::roots(path)?;
        let pem = text::read_file(path).with_context(|| format!("read {} as PEM", path.display()))?;
        files.push((cluster_file::ACME_ROOT_FILE, pem));
    }
    Ok(files)
}

fn inspect_machines(options: &Quickstart) -> anyhow::Result<Vec<Target>> {
    let (mut targets, mut problems) = (Vec::new(), Vec::new());
    for (index, host) in options.hosts.iter().enumerate() {
        let machine = match index {
            0 => Machine::Local,
            _ => Machine::Remote(host.name.to_string()),
        };
        let host = host.clone();
        // The script of an interrupted run may delay this for minutes.
        output::line(&format!("Checking {}", host.name))?;
        match Facts::gather(&machine, options) {
            Ok(facts) => targets.push(Target { host, machine, facts }),
            Err(error) => problems.push(format!("{}: {error:#}", host.name)),
        }
    }
    fail_on(&problems)?;
    Ok(targets)
}

fn fail_on(problems: &[String]) -> anyhow::Result<()> {
    if !problems.is_empty() {
        let list = output::escaped(&problems.join("\n  "));
        bail!("the machines are not ready, and nothing was changed:\n  {list}");
    }
    Ok(())
}
