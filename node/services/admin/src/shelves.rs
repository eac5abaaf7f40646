//! Reports the state of this node's shelves, and checks, scrubs or replaces them.

use std::sync::Arc;
use std::time::Instant;

use cluster_config::admin::{
    Done, GetShelf, LookAtShelf, ProbeRow, ProbeShelf, Probed, ReplaceShelf, ScrubShelf, ShelfReport, TrustShelf,
};
use cluster_directory::DrainShelf;
use membership::shelves::{ShelfHandle, explain};
use membership::upkeep::retire_shelf;

use super::Node;
use super::failure::Fail;

pub(super) async fn get(node: Node, call: GetShelf) -> Result<ShelfReport, Fail> {
    let shelf = find(&node, &call.shelf)?;
    let picture = shelf.picture();
    let mut explanation = explain(&picture, Instant::now());
    let replicas = node.local.replicas_on(shelf.id);
    if shelf.is_drained() {
        explanation.next = match replicas.len() {
            0 => "It is drained, and empty: its disk may be taken out. The node has it open still: use umount -l, or stop the \
                  node first."
                .to_owned(),
            copies => format!("It is drained: the replicas of {copies} groups that it still has move as soon as other shelves can take them."),
        };
    }
    Ok(ShelfReport {
        node: node.local.name.clone(),
        row: node.local.shelf_row(&shelf),
        since_ms: picture.since_ms,
        means: explanation.means,
        next: explanation.next,
        advice: explanation.advice,
        evidence: shelf.evidence(),
        replicas,
    })
}

pub(super) async fn look(node: Node, call: LookAtShelf) -> Result<Done, Fail> {
    out_of_use(&node, &call.shelf, "there is nothing to open")?
        .examine_now()
        .await;
    Ok(Done {})
}

pub(super) async fn replace(node: Node, call: ReplaceShelf) -> Result<Done, Fail> {
    let remedy =
        "to replace its disk, take the old one away by umount -l, and wait until holdfast shelf list shows link-down";
    let shelf = out_of_use(&node, &call.shelf, remedy)?;
    let directory = &node.directory;
    let prepared = shelf.prepare_replacement(call.accept_risk).await;
    let replacement = prepared.map_err(|error| Fail::refused(format_args!("{error:#}")))?;
    if replacement.is_some() {
        // This is the first change, and the last step that may refuse.
        retire_shelf(directory, shelf.id).await?;
    }
    let rest = async {
        // The shelf may have been drained so that its disk could be removed.
        let (shelf, drained, accept_risk) = (shelf.id, false, false);
        directory
            .change(DrainShelf {
                shelf,
                drained,
                accept_risk,
            })
            .await?;
        match replacement {
            Some(replacement) => replacement.reserve().await,
            None => Ok(()),
        }
    };
    rest.await.map_err(|error| {
        Fail::uncertain(format_args!(
            "the replicas of the old shelf are abandoned, but the new one is not created yet: {error:#}"
        ))
    })?;
    shelf.examine_now().await;
    Ok(Done {})
}

pub(super) async fn scrub(node: Node, call: ScrubShelf) -> Result<Done, Fail> {
    let asked = find(&node, &call.shelf)?.scrub_now().await;
    let asked = asked.ok_or_else(|| not_in_use(&call.shelf))?;
    asked.map(|()| Done {}).map_err(Fail::unavailable)
}

pub(super) async fn trust(node: Node, call: TrustShelf) -> Result<Done, Fail> {
    let shelf = find(&node, &call.shelf)?;
    shelf.trust().await;
    let done = shelf.is_in_use().then_some(Done {});
    done.ok_or_else(|| not_in_use(&call.shelf))
}

fn not_in_use(name: &str) -> Fail {
    Fail::refused(format_args!(
        "shelf {name} is not in use: holdfast shelf explain says why"
    ))
}

pub(super) async fn probe(node: Node, call: ProbeShelf) -> Result<Probed, Fail> {
    let findings = find(&node, &call.shelf)?.probe().await.findings.into_iter();
    let steps = findings.map(|finding| ProbeRow {
        step: finding.step,
        trouble: finding.trouble.map(|(_, text)| text),
    });
    Ok(Probed { steps: steps.collect() })
}

fn out_of_use(node: &Node, name: &str, remedy: &str) -> Result<Arc<ShelfHandle>, Fail> {
    let shelf = find(node, name)?;
    let is_so = (!shelf.is_in_use()).then_some(shelf);
    is_so.ok_or_else(|| Fail::refused(format_args!("shelf {name} is in use: {remedy}")))
}

fn find(node: &Node, name: &str) -> Result<Arc<ShelfHandle>, Fail> {
    let found = node.local.shelves.iter().find(|shelf| shelf.name == name);
    found.ok_or_else(|| Fail::refused(format_args!("node {} has no shelf {name}", node.local.name)))
}
