//! Reports and raises levels, and restarts this node so that it runs the installed release.

use admin_api::{
    Done, GetUpgrade, GroupLevelRow, NextLevelRow, NodeVersionRow, RaiseLevel, RestartNode, UpgradeReport,
};
use cluster_directory::Read;
use mail_model::{Level, LevelMark};
use node_base::systemd;

use super::CallContext;
use super::failure::ApiError;

pub(super) async fn get(node: CallContext, _: GetUpgrade) -> Result<UpgradeReport, ApiError> {
    let directory = &node.directory;
    let topology = match directory.topology(Read::Fresh).await {
        Ok(topology) => topology,
        // The administrator may be asking precisely because the cluster has no quorum.
        Err(_) => directory.topology(Read::Local).await?,
    };
    let topology = topology.ok_or_else(|| ApiError::unavailable("the directory is not bootstrapped yet"))?;
    let allowed = topology.cluster.level_mark();
    let next = Some(allowed.level.next()).filter(|next| *next <= node.local.max_known_level);
    let nodes = topology.nodes.into_iter().map(|info| NodeVersionRow {
        node: info.record.name,
        knows: info.record.supported_level.map(|level| level.0),
        program: info.record.release,
    });
    let groups = topology.groups.into_iter().map(|info| GroupLevelRow {
        group: info.id.0,
        level: info.record.level.0,
    });
    Ok(UpgradeReport {
        allowed: allowed.into(),
        nodes: nodes.collect(),
        groups: groups.collect(),
        next: next.and_then(NextLevelRow::for_level),
    })
}

pub(super) async fn raise(node: CallContext, call: RaiseLevel) -> Result<Done, ApiError> {
    let to = Level(call.to);
    if to > node.local.max_known_level {
        let (name, version) = (&node.local.name, env!("CARGO_PKG_VERSION"));
        return Err(ApiError::unavailable(format_args!(
            "{name} runs holdfast {version}, which does not know level {to}"
        )));
    }
    ensure_same_draft(&node, to).await?;
    node.directory.raise_level(LevelMark::of(to)).await?;
    tracing::info!(level = %to, "the groups of the cluster may adopt a higher level");
    Ok(Done {})
}

/// Refuses a level of which some node has another draft. The directory compares only numbers, and that node would exit.
async fn ensure_same_draft(node: &CallContext, level: Level) -> Result<(), ApiError> {
    let topology = node.directory.topology(Read::Fresh).await?;
    for info in topology.into_iter().flat_map(|topology| topology.nodes) {
        let release = info.record.release.unwrap_or_default();
        let mark = LevelMark { level, release };
        if info.record.supported_level == Some(level)
            && mark.release != env!("CARGO_PKG_VERSION")
            && !mark.is_supported(level)
        {
            return Err(ApiError::refused(format_args!(
                "{} runs holdfast {}, which has another draft of level {level} than {}: install the same release on all nodes",
                info.record.name, mark.release, node.local.name
            )));
        }
    }
    Ok(())
}

pub(super) async fn restart(node: CallContext, _: RestartNode) -> Result<Done, ApiError> {
    let name = &node.local.name;
    if !systemd::is_managed() {
        return Err(ApiError::refused(format_args!(
            "{name} was not started by systemd: restart it as it was started"
        )));
    }
    let fatal = super::config::check_startup(&node, None).await?.fatal;
    if !fatal.is_empty() {
        let errors = fatal.join("\n").replace('\n', "\n  ");
        return Err(ApiError::refused(format_args!(
            "{name} was not restarted, because it could not start again:\n  {errors}\n\
             If you have changed its systemd unit, restart it once with systemctl"
        )));
    }
    tracing::info!("restarting at an administrator's request");
    node.restart.notify_one();
    Ok(Done {})
}
