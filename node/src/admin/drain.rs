//! Having a shelf emptied: what it has moves to others, and it goes on serving until then.

use cluster_config::FoundingPlan;
use cluster_config::admin::{DrainShelf, Drained};
use directory::{DrainShelf as DrainInDirectory, Read, Topology};
use mail_model::{GroupId, ShelfId};
use placement::{Situation, by_group};

use super::Node;
use super::failure::Fail;

pub(super) async fn drain(node: Node, call: DrainShelf) -> Result<Drained, Fail> {
    let DrainShelf {
        node: of,
        shelf,
        drained,
    } = call;
    let directory = &node.services.directory;
    let topology = directory.topology(Read::Fresh).await?;
    let topology = topology.ok_or_else(|| Fail::unavailable("the directory is not founded yet"))?;
    let is_meant = |found: ShelfId| node.view.names.place(found) == format!("{of}/{shelf}");
    let id = topology.shelves.iter().map(|info| info.id).find(|id| is_meant(*id));
    let id = id.ok_or_else(|| Fail::refused(format_args!("there is no shelf {of}/{shelf}")))?;
    let spots = FoundingPlan::spots(&node.view.plan.nodes);
    let health = node.view.replicator.health();
    let situation = Situation {
        spots: &spots,
        groups: &by_group(&topology.assignments()),
        shelves: health.conditions(&spots, |shelf| topology.is_drained(shelf)),
    };
    if drained && let Some(group) = situation.forecast_drain(id).stuck.first() {
        return Err(Fail::refused(format_args!(
            "the copy of group {group} on {of}/{shelf} cannot move: every other shelf has one already, is 85 % full, or is \
             drained itself. The disk can be replaced without that, as if it were lost: the other copies serve meanwhile"
        )));
    }
    directory.change(DrainInDirectory { shelf: id, drained }).await?;
    Ok(Drained {
        copies: groups_on(&topology, id).count(),
    })
}

fn groups_on(topology: &Topology, shelf: ShelfId) -> impl Iterator<Item = GroupId> + '_ {
    let here = topology.replicas.iter().map(|info| &info.record);
    here.filter(move |row| row.shelf == shelf && !row.retired)
        .map(|row| row.group)
}
