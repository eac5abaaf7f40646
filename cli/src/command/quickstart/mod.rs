//! `holdfast quickstart`: sets up a cluster on bare machines, over SSH.
//!
//! `facts` inspects the machines, `checks` finds what would make the setup fail, `plan` describes it, and `steps` carries it out.
//! With `--restore-from`, `restore` reads the backup as the last check.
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
mod restore;
mod steps;
mod test_message;
#[cfg(test)]
mod tests;

use std::fs::File;
use std::path::Path;
use std::process::ExitCode;

use admin_api::Password;
use anyhow::{Context, bail, ensure};
use cluster_config::{ClusterConfig, text};
use config_syntax::SYNTAX;

use self::facts::Facts;
pub(super) use self::options::Quickstart;
use self::options::{Backup, Host};
use self::programs::Programs;
use super::backup::rebuild::IncompleteBackup;
use super::{Global, SYSTEM_FILE, note};
use crate::exit::NEEDS_ATTENTION;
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
        let (file_text, config) = Self::generate_file(options, &targets, None)?;
        Ok(Self {
            options,
            targets,
            file_text,
            config,
        })
    }

    fn set_mail_groups(&mut self, groups: usize) -> anyhow::Result<()> {
        (self.file_text, self.config) = Self::generate_file(self.options, &self.targets, Some(groups))?;
        Ok(())
    }

    fn generate_file(
        options: &Quickstart,
        targets: &[Target],
        groups: Option<usize>,
    ) -> anyhow::Result<(String, ClusterConfig)> {
        let text = cluster_file::generate(options, targets, groups)?;
        let config = ClusterConfig::parse(Path::new(SYSTEM_FILE), &text, SYNTAX);
        Ok((text, config.context("these options do not give a valid cluster file")?))
    }
}

/// What the steps need from the administrator and from this machine. All of it is read before the first change.
struct Inputs {
    programs: Programs,
    /// That of the first account. A restored cluster gets none.
    password: Option<Password>,
    backup: Option<Backup>,
    /// What the backup of a restored cluster lacks.
    losses: Vec<String>,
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
    let (mut site, authority) = (Site::new(options, targets)?, keys::authority()?);
    let (mut source, mut losses, mut restored) = (options.restore_source(), Vec::new(), None);
    if source.take_if(|_| authority.is_some()).is_some() {
        let record = restore::earlier_record()?;
        site.set_mail_groups(record.mail_groups)?;
        losses = record.losses;
    }
    fail_on(&checks::site_problems(&site, authority.as_deref()))?;

    let backup = options.choose_backup()?;
    if let Some(source) = &source {
        match restore::prepare(global, source, &mut site) {
            Ok((cluster, record)) => (restored, losses) = (Some(cluster), record.losses),
            Err(error) => {
                note(&error.downcast::<IncompleteBackup>()?.to_string());
                return Ok(NEEDS_ATTENTION.into());
            }
        }
    }
    output::line(&output::escaped(&plan::describe(&site, backup.as_ref())))?;
    if options.dry_run {
        output::line(&format!("\n{SYSTEM_FILE} would be:\n\n{}", site.file_text))?;
        return Ok(exit_status(&losses));
    }
    if !options.yes {
        ensure!(
            prompt::is_interactive(),
            "there is no terminal to confirm the plan, and nothing was changed: add --yes"
        );
        prompt::confirm("Go ahead?")?;
    }
    let read_password = || options.password.read(&site.config, &options.address.to_string());
    let inputs = Inputs {
        programs,
        password: options.restore_from.is_none().then(read_password).transpose()?,
        backup,
        losses,
        referenced_files,
    };
    steps::run_all(global, &site, &inputs, restored)
}

/// The status of a run whose steps have all succeeded.
fn exit_status(losses: &[String]) -> ExitCode {
    match losses {
        [] => ExitCode::SUCCESS,
        _ => NEEDS_ATTENTION.into(),
    }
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
