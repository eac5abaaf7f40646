//! The steps of the setup, in order.

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::Password;
use anyhow::{Context, ensure};
use clap::Parser;
use cluster_config::Listener;
use mail_model::Address;

use super::cluster_file::{public_address, shelf_name};
use super::keys::NewCluster;
use super::plan::public_ports;
use super::{Inputs, Site, Target, exit_status, first_account, keys, restore, test_message};
use crate::admin_client::AdminClient;
use crate::command::init::print_recovery_key;
use crate::command::{self, Cli, Global, SYSTEM_FILE, note};
use crate::exit::NEEDS_ATTENTION;
use crate::machine::Machine;
use crate::output;

const FILTER_PACKAGES: [&str; 3] = ["rspamd", "redis-server", "unbound"];
const ANTIVIRUS_PACKAGES: [&str; 3] = ["clamav-daemon", "clamav-freshclam", "clamdscan"];

struct Setup<'a> {
    global: &'a Global,
    site: &'a Site<'a>,
    inputs: &'a Inputs,
    /// The cluster to create from a backup, until it is created.
    restored: Option<NewCluster>,
    /// Set if this run has created the cluster with a new key.
    recovery_key: Option<String>,
}

type Step<'a> = fn(&mut Setup<'a>) -> anyhow::Result<()>;

pub(super) fn run_all<'a>(
    global: &'a Global,
    site: &'a Site<'a>,
    inputs: &'a Inputs,
    restored: Option<NewCluster>,
) -> anyhow::Result<ExitCode> {
    let is_restore = site.options.restore_from.is_some();
    let mut setup = Setup {
        global,
        site,
        inputs,
        restored,
        recovery_key: None,
    };
    let steps: [(&str, bool, Step<'a>); 15] = [
        ("Installing Holdfast", true, Setup::install_programs),
        (
            "Installing the spam filter",
            !site.options.no_filter,
            Setup::install_filter,
        ),
        (
            "Installing the virus scanner",
            site.options.antivirus,
            Setup::install_antivirus,
        ),
        ("Preparing the disks", true, Setup::prepare_disks),
        (
            "Replacing the firewall rules",
            site.options.firewall,
            Setup::replace_firewall,
        ),
        ("Writing the cluster file", true, Setup::write_cluster_file),
        ("Creating the cluster's keys", true, Setup::create_keys),
        ("Moving the keys to the machines", true, Setup::distribute_keys),
        ("Starting the nodes", !is_restore, Setup::start_nodes),
        (
            "Reading the backup onto the disks, and starting the nodes",
            is_restore,
            Setup::start_nodes,
        ),
        ("Waiting for the cluster", is_restore, Setup::wait_for_restored_cluster),
        ("Creating the first account", !is_restore, Setup::create_account),
        ("Writing the first backup", inputs.backup.is_some(), Setup::start_backup),
        ("Listing the DNS records to add", true, Setup::show_dns_records),
        ("Sending a test message", !is_restore, Setup::send_test_message),
    ];
    let steps = Vec::from_iter(steps.into_iter().filter(|(_, is_needed, _)| *is_needed));
    for (index, (title, _, step)) in steps.iter().enumerate() {
        let announced = output::line(&format!("[{}/{}] {title}", index + 1, steps.len()));
        if let Err(error) = announced.map_err(Into::into).and_then(|()| step(&mut setup)) {
            note(&output::escaped(&format!("{error:#}")));
            note("the setup is incomplete: fix the cause, and repeat the same command");
            return Ok(NEEDS_ATTENTION.into());
        }
    }
    setup.print_summary()?;
    inputs.losses.iter().for_each(|line| note(&output::escaped(line)));
    Ok(exit_status(&inputs.losses))
}

impl Setup<'_> {
    /// Runs `action` for all machines in parallel, and reports the first error.
    fn on_all(&self, action: impl Fn(&Target) -> anyhow::Result<()> + Sync) -> anyhow::Result<()> {
        let run = |target: &Target| action(target).with_context(|| target.host.name.to_string());
        std::thread::scope(|scope| {
            let threads = Vec::from_iter(self.site.targets.iter().map(|target| scope.spawn(|| run(target))));
            threads
                .into_iter()
                .try_for_each(|thread| thread.join().expect("a step does not panic"))
        })
    }

    /// Like [`Self::on_all`], but skips the machines that have a node. An earlier run has completed the step there.
    fn on_new(&self, action: impl Fn(&Target) -> anyhow::Result<()> + Sync) -> anyhow::Result<()> {
        self.on_all(|target| {
            if target.facts.has_node() {
                Ok(())
            } else {
                action(target)
            }
        })
    }

    fn install_programs(&mut self) -> anyhow::Result<()> {
        let (programs, dir) = (&self.inputs.programs, tempfile::tempdir()?);
        let needs_copy = |target: &Target| matches!(target.machine, Machine::Remote(_)) && !target.facts.has_node();
        let mut package = None;
        if self.site.targets.iter().any(needs_copy) {
            package = programs.repack(dir.path())?;
        }
        self.on_new(|target| programs.install(target, package.as_deref()))
    }

    fn install_filter(&mut self) -> anyhow::Result<()> {
        self.on_new(|target| {
            target
                .machine
                .run(include_str!("scripts/packages.sh"), &FILTER_PACKAGES)?;
            target.machine.run(include_str!("scripts/rspamd.sh"), &[]).map(drop)
        })
    }

    fn install_antivirus(&mut self) -> anyhow::Result<()> {
        self.on_new(|target| {
            target
                .machine
                .run(include_str!("scripts/packages.sh"), &ANTIVIRUS_PACKAGES)?;
            target.machine.run(include_str!("scripts/clamav.sh"), &[]).map(drop)
        })
    }

    fn prepare_disks(&mut self) -> anyhow::Result<()> {
        let site = self.site;
        self.on_all(|Target { host, machine, facts }| {
            for (index, device) in site.options.devices.iter().enumerate() {
                let arguments = [host.node.as_str(), &shelf_name(index), device];
                machine.run(include_str!("scripts/disk.sh"), &arguments)?;
            }
            let node = site.config.node(host.node.as_str()).filter(|_| !facts.has_node());
            for shelf in node.iter().flat_map(|node| &node.shelves) {
                let path = shelf.path.display().to_string();
                machine.run(include_str!("scripts/shelf-directory.sh"), &[&path])?;
            }
            Ok(())
        })
    }

    fn replace_firewall(&mut self) -> anyhow::Result<()> {
        let targets = &self.site.targets;
        // Behind NAT, a node's packets may come from the address of its interface.
        let addresses_of = |target| {
            public_address(target, targets)
                .into_iter()
                .chain(target.facts.addresses.first().copied())
        };
        let addresses = BTreeSet::from_iter(targets.iter().flat_map(addresses_of));
        let arguments = [
            comma_separated(public_ports(self.site)),
            comma_separated(addresses),
            Listener::Quic.standard_port().to_string(),
            Listener::Admin.standard_port().to_string(),
        ];
        let arguments = arguments.each_ref().map(String::as_str);
        // One at a time: new rules on this machine would drop the packets of SSH connections that are already open.
        targets.iter().try_for_each(|Target { host, machine, .. }| {
            let packages = machine.run(include_str!("scripts/packages.sh"), &["nftables"]);
            let rules = packages.and_then(|_| machine.run(include_str!("scripts/firewall.sh"), &arguments));
            rules.map(drop).with_context(|| host.name.to_string())
        })
    }

    fn write_cluster_file(&mut self) -> anyhow::Result<()> {
        let (files, text) = (&self.inputs.referenced_files, &self.site.file_text);
        self.on_all(|target| {
            // These are always written, so that repeating the command corrects a wrong smarthost password.
            for (path, text) in files {
                target.machine.write_file(path, text, "root:holdfast", "640")?;
            }
            if target.facts.cluster_file.as_ref() != Some(text) {
                target.machine.write_file(SYSTEM_FILE, text, "root:root", "644")?;
            }
            Ok(())
        })
    }

    fn create_keys(&mut self) -> anyhow::Result<()> {
        self.recovery_key = keys::create(&self.site.config, self.restored.take())?;
        Ok(())
    }

    fn distribute_keys(&mut self) -> anyhow::Result<()> {
        self.on_all(keys::distribute)
    }

    fn start_nodes(&mut self) -> anyhow::Result<()> {
        let program = self.inputs.programs.node_program();
        self.on_all(|target| {
            let arguments = [&program, target.host.node.as_str()];
            target
                .machine
                .run(include_str!("scripts/start.sh"), &arguments)
                .map(drop)
        })
    }

    fn wait_for_restored_cluster(&mut self) -> anyhow::Result<()> {
        let client = AdminClient::new(self.site.config.clone())?;
        self.global
            .block_on(restore::wait_for_cluster(&client, &self.site.options.address))?
    }

    fn password(&self) -> &Password {
        let password = self.inputs.password.as_ref();
        password.expect("the steps for the first account run only with its password")
    }

    fn create_account(&mut self) -> anyhow::Result<()> {
        let client = AdminClient::new(self.site.config.clone())?;
        let (address, password) = (&self.site.options.address, self.password());
        self.global
            .block_on(first_account::create(&client, address, password))?
    }

    fn start_backup(&mut self) -> anyhow::Result<()> {
        let backup = self.inputs.backup.as_ref().expect("the step runs only with a backup");
        let location = format!("--to={}", backup.location);
        let key = backup
            .ssh_key
            .as_ref()
            .map(|key| format!("--ssh-key={}", key.display()));
        let mut arguments = vec!["backup", "run", &location];
        arguments.extend(key.as_deref());
        run_subcommand(&arguments)
    }

    fn show_dns_records(&mut self) -> anyhow::Result<()> {
        output::line("")?;
        run_subcommand(&["dns", "show"])?;
        Ok(output::line("")?)
    }

    fn send_test_message(&mut self) -> anyhow::Result<()> {
        let options = self.site.options;
        let message_id = test_message::submit(options, self.password())?;
        let client = AdminClient::new(self.site.config.clone())?;
        let is_remote = |recipient: &Address| recipient.domain() != options.address.domain();
        let is_done = if options.test_recipient.as_ref().is_some_and(is_remote) {
            self.global
                .block_on(test_message::wait_until_sent(&client, &message_id))?
        } else {
            true
        };
        run_subcommand(&["trace", &message_id])?;
        ensure!(
            is_done,
            "the test message was not sent to the other site, which may need the DNS records above: holdfast dns check tests them"
        );
        Ok(())
    }

    fn print_summary(&self) -> std::io::Result<()> {
        let (name, address) = (self.site.options.service_name(), &self.site.options.address);
        output::line("\nThe cluster is running.\n")?;
        // The records and the test message have scrolled it off the screen.
        let is_restore = self.site.options.restore_from.is_some();
        match &self.recovery_key {
            Some(key) => print_recovery_key("Recovery key, for the last time", key)?,
            None if is_restore => output::line(
                "The recovery key stays the same, unless the cluster was restored with the backup key. That run showed a new one.\n",
            )?,
            None => output::line(
                "The run that created the cluster showed the recovery key. Make sure that you have written it down.\n",
            )?,
        }
        output::line("Next:")?;
        output::line("  - Add the DNS records above, until holdfast dns check passes.")?;
        if !self.site.options.no_acme {
            output::line(
                "  - Then order the certificates without waiting for the next retry: holdfast certificate renew",
            )?;
        }
        output::line(&format!(
            "  - In a mail client, log in as {address} at {name}, with TLS: IMAP on port 993, SMTP on port 465."
        ))?;
        let config = &self.site.config;
        if let Some(url) = config.webmail_url(&config.nodes[0]) {
            output::line(&format!("  - Or use webmail: {url}"))?;
        }
        if let Some(url) = config.console_url(&config.nodes[0]) {
            output::line(&format!(
                "  - Administer the cluster in the console, which first asks you to set up a second factor: {url}"
            ))?;
        }
        if is_restore {
            output::line(
                "  - Mail for other sites is held, and may have left before: holdfast queue list --reason restored",
            )?;
            output::line(
                "  - The backup has no cluster file. Add your own settings again, and run holdfast config apply.",
            )?;
        }
        if self.inputs.backup.is_none() {
            output::line("  - Set up a backup: holdfast backup run --help")?;
        }
        Ok(())
    }
}

/// Runs another subcommand on the new cluster.
fn run_subcommand(arguments: &[&str]) -> anyhow::Result<()> {
    let cli = Cli::try_parse_from(["holdfast", "--config", SYSTEM_FILE].iter().chain(arguments))?;
    let is_success = command::run(&cli)? == ExitCode::SUCCESS;
    ensure!(is_success, "holdfast {} did not succeed", arguments.join(" "));
    Ok(())
}

fn comma_separated(items: impl IntoIterator<Item = impl ToString>) -> String {
    Vec::from_iter(items.into_iter().map(|item| item.to_string())).join(", ")
}
