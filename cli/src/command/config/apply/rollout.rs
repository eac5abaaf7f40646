//! Installs a checked cluster file node by node, and rolls back at the first failure.
//!
//! Invariants
//! - A node is restarted only after it has confirmed that it reads the new text.
//! - A rollback loses no edit: a replaced file is saved as `.previous`, and an edit that is rolled back as `.rejected`.

use std::path::Path;
use std::time::Duration;

use admin_api::{CheckConfig, GetConfig, RestartNode};
use anyhow::{Context, anyhow, ensure};
use cluster_config::compare;
use tokio::time::{Instant, sleep};

use super::Apply;
use super::plan::{NodePlan, Plan};
use crate::admin_client::AdminClient;
use crate::command::node::restart::{RestartAborted, restart_one};
use crate::command::{note, status};
use crate::limits::{POLL_INTERVAL, RESTART_TIMEOUT};
use crate::machine::Machine;
use crate::output;
use crate::progress::Progress;

/// Why the file was not applied.
pub(super) enum RolloutError {
    /// All nodes run as before.
    RolledBack(anyhow::Error),
    /// The rollback has failed too.
    Incomplete(anyhow::Error),
}

pub(super) struct Rollout<'a> {
    client: &'a AdminClient,
    text: &'a str,
    options: &'a Apply,
    progress: &'a Progress,
    is_quiet: bool,
    targets: Vec<Target<'a>>,
}

/// A node that gets the file or a restart, with its cluster file.
struct Target<'a> {
    plan: &'a NodePlan,
    machine: Machine,
    /// The path, without symbolic links.
    path: String,
    owner: String,
    mode: String,
}

impl<'a> Target<'a> {
    fn inspect(plan: &'a NodePlan, own_file: &Path) -> anyhow::Result<Self> {
        let machine = Machine::at(&plan.config.host)?;
        let stat = machine.run(
            include_str!("inspect-file.sh"),
            &[&plan.file.to_string_lossy(), &own_file.to_string_lossy()],
        )?;
        let fields = Vec::from_iter(stat.trim_end_matches('\n').splitn(3, ' ').map(str::to_owned));
        let [owner, mode, path] = fields.try_into().map_err(|_| anyhow!("unexpected output: {stat}"))?;
        Ok(Self {
            plan,
            machine,
            path,
            owner,
            mode,
        })
    }

    fn write(&self, suffix: &str, text: &str) -> anyhow::Result<()> {
        let written = self
            .machine
            .write_file(&format!("{}{suffix}", self.path), text, &self.owner, &self.mode);
        written.with_context(|| self.plan.node.clone())
    }
}

impl<'a> Rollout<'a> {
    /// Checks that each file can be replaced, and that each node can be restarted. Changes nothing.
    pub(super) fn prepare(
        client: &'a AdminClient,
        plan: &'a Plan,
        text: &'a str,
        options: &'a Apply,
        progress: &'a Progress,
        is_quiet: bool,
    ) -> anyhow::Result<Self> {
        let mut targets = Vec::new();
        for node in plan.nodes.iter().filter(|node| node.needs_copy || node.needs_restart) {
            let name = &node.node;
            ensure!(
                node.can_restart || !node.needs_restart || options.no_restart,
                "nothing was changed: {name} was not started by systemd. Add --no-restart, and restart the nodes yourself"
            );
            targets.push(
                Target::inspect(node, &client.config().file).with_context(|| format!("nothing was changed: {name}"))?,
            );
        }
        Ok(Self {
            client,
            text,
            options,
            progress,
            is_quiet,
            targets,
        })
    }

    pub(super) async fn run(&self, timeout: Duration) -> Result<(), RolloutError> {
        self.ensure_restarts_allowed().await.map_err(RolloutError::RolledBack)?;
        for (index, target) in self.targets.iter().enumerate() {
            let Err(aborted) = self.update(target, timeout).await else {
                continue;
            };
            let error = output::escaped(&format!("{:#}", aborted.error));
            self.progress.suspend(|| note(&format!("{error}; rolling back")));
            return Err(match self.roll_back(index, aborted.is_node_unrecovered).await {
                Ok(()) => RolloutError::RolledBack(anyhow!("the file was not applied, and all nodes run as before")),
                Err(error) => RolloutError::Incomplete(error.context("the rollback failed; see holdfast status")),
            });
        }
        Ok(())
    }

    /// Refuses before any file is written if a restart needs `--accept-risk`.
    async fn ensure_restarts_allowed(&self) -> anyhow::Result<()> {
        let cluster = status::fetch_status(self.client).await;
        for plan in self
            .targets
            .iter()
            .map(|target| target.plan)
            .filter(|plan| self.is_restarted(plan))
        {
            ensure!(
                self.options.accept_risk || !cluster.is_healthy() || cluster.can_stop_node(&plan.node),
                "nothing was changed: some groups have no majority while {} restarts. To go on anyway, add --accept-risk",
                plan.node
            );
        }
        Ok(())
    }

    async fn update(&self, target: &Target<'_>, timeout: Duration) -> Result<(), RestartAborted> {
        let plan = target.plan;
        if plan.needs_copy {
            self.copy(target).await.map_err(RestartAborted::before_restart)?;
            self.report(&format!("{} has the new file", plan.node));
        }
        self.restart_if_needed(plan, timeout).await
    }

    async fn restart_if_needed(&self, plan: &NodePlan, timeout: Duration) -> Result<(), RestartAborted> {
        if self.is_restarted(plan) {
            let accept_risk = self.options.accept_risk;
            let restarted = restart_one(self.client, self.progress, &plan.config, accept_risk, timeout).await?;
            self.report(&restarted.line());
        }
        Ok(())
    }

    async fn copy(&self, target: &Target<'_>) -> anyhow::Result<()> {
        let saved = target
            .machine
            .run(r#"[ ! -s "$1" ] || cp -p "$1" "$1.previous""#, &[&target.path]);
        saved.with_context(|| target.plan.node.clone())?;
        target.write("", self.text)?;
        let call = CheckConfig {
            text: self.text.to_owned(),
        };
        ensure!(
            self.client.call(&target.plan.config, &call).await?.is_installed,
            "{} does not see the file that was written to {}; does it run in a container?",
            target.plan.node,
            target.path
        );
        Ok(())
    }

    /// Undoes the targets up to the one at `failed`. All files are restored first, so that no node starts with the new one.
    async fn roll_back(&self, failed: usize, is_unrecovered: bool) -> anyhow::Result<()> {
        let (mut first_error, mut restored_nodes) = (None, Vec::new());
        for (index, target) in self.targets.iter().enumerate() {
            let plan = target.plan;
            let restored = match plan.needs_copy {
                true if index > failed => continue,
                true => target.write("", &plan.running_text),
                false => self.restore_edited_file(target),
            };
            if restored.is_ok() && index < failed {
                restored_nodes.push(plan);
            }
            first_error = first_error.or(restored.err());
        }
        if is_unrecovered {
            self.recover(self.targets[failed].plan).await?;
        }
        for plan in restored_nodes.into_iter().rev() {
            let restarted = self.restart_if_needed(plan, RESTART_TIMEOUT).await;
            restarted.map_err(|aborted| aborted.error)?;
        }
        first_error.map_or(Ok(()), Err)
    }

    fn restore_edited_file(&self, target: &Target<'_>) -> anyhow::Result<()> {
        target.write(".rejected", self.text)?;
        let (name, path) = (&target.plan.node, output::escaped(&target.path));
        self.progress.suspend(|| {
            note(&format!(
                "the edited file of {name} is saved as {path}.rejected; to retry, pass that file to config apply"
            ))
        });
        target.write("", &target.plan.running_text)
    }

    /// Waits until the failed node runs with its previous settings. It is either being restarted by systemd, or running in a
    /// cluster that is not healthy, so its restart must not wait for the cluster.
    async fn recover(&self, plan: &NodePlan) -> anyhow::Result<()> {
        let (name, deadline) = (&plan.node, Instant::now() + RESTART_TIMEOUT);
        self.progress
            .set_message(format!("waiting until {name} runs with its previous file"));
        loop {
            match self.client.call(&plan.config, &GetConfig {}).await {
                Ok(node) if !compare::changes(&plan.running, &node.settings).is_empty() => {
                    // The next poll shows whether this has worked.
                    let _ = self.client.call(&plan.config, &RestartNode {}).await;
                }
                Ok(_) if status::fetch_status(self.client).await.is_healthy() => return Ok(()),
                Ok(_) | Err(_) => {}
            }
            ensure!(
                Instant::now() < deadline,
                "{name} did not recover with its previous file"
            );
            sleep(POLL_INTERVAL).await;
        }
    }

    fn is_restarted(&self, plan: &NodePlan) -> bool {
        plan.needs_restart && !self.options.no_restart
    }

    /// Prints a completed step. A closed output must not stop the rollout halfway.
    fn report(&self, line: &str) {
        if !self.is_quiet {
            let _ = self.progress.suspend(|| output::line(line));
        }
    }
}
