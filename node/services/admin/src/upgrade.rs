//! Reports and raises levels, and restarts this node so that it runs the installed version.

use cluster_config::admin::{
    AnnouncedRow, Done, GetUpgrade, GroupLevelRow, NextLevelRow, RaiseLevel, RestartNode, UpgradeReport,
};
use cluster_directory::Read;
use mail_model::{Level, LevelMark};
use node_base::systemd;

use super::Node;
use super::failure::Fail;

pub(super) async fn get(node: Node, _: GetUpgrade) -> Result<UpgradeReport, Fail> {
    let directory = &node.directory;
    let topology = match directory.topology(Read::Fresh).await {
        Ok(topology) => topology,
        // The administrator may be asking precisely because the cluster has no quorum.
        Err(_) => directory.topology(Read::Local).await?,
    };
    let topology = topology.ok_or_else(|| Fail::unavailable("the directory is not founded yet"))?;
    let allowed = topology.cluster.mark();
    let next = Some(allowed.level.next()).filter(|next| *next <= node.local.knows);
    let nodes = topology.nodes.into_iter().map(|info| AnnouncedRow {
        node: info.record.name,
        knows: info.record.knows.map(|level| level.0),
        program: info.record.program,
    });
    let groups = topology.groups.into_iter().map(|info| GroupLevelRow {
        group: info.id.0,
        level: info.record.level.0,
    });
    Ok(UpgradeReport {
        allowed: allowed.into(),
        nodes: nodes.collect(),
        groups: groups.collect(),
        next: next.and_then(NextLevelRow::of),
    })
}

pub(super) async fn raise(node: Node, call: RaiseLevel) -> Result<Done, Fail> {
    let to = Level(call.to);
    if to > node.local.knows {
        let (name, version) = (&node.local.name, env!("CARGO_PKG_VERSION"));
        return Err(Fail::unavailable(format_args!(
            "{name} runs holdfast {version}, which does not know level {to}"
        )));
    }
    node.directory.raise_level(LevelMark::of(to)).await?;
    tracing::info!(level = %to, "the groups of the cluster may adopt a higher level");
    Ok(Done {})
}

pub(super) async fn restart(node: Node, _: RestartNode) -> Result<Done, Fail> {
    let name = &node.local.name;
    if !systemd::is_there() {
        return Err(Fail::refused(format_args!(
            "{name} was not started by systemd: restart it as it was started"
        )));
    }
    tracing::info!("restarting at an administrator's request");
    node.restart.notify_one();
    Ok(Done {})
}
