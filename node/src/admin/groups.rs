//! Groups that have lost most of their replicas for good.

use cluster_config::admin::{GroupLeft, RecoverGroup};
use directory::Subject;
use mail_model::{GroupId, ShelfId};
use replication::RecoveryError;

use super::Node;
use super::failure::Fail;
use crate::events::EventKind;
use crate::upkeep::retire_all_but;
use crate::view::NodeView;

pub(super) async fn recover(node: Node, call: RecoverGroup) -> Result<GroupLeft, Fail> {
    let (group, view) = (GroupId(call.group), &node.view);
    let survivor = view.replicator.survivor(group).await?;
    let left = GroupLeft {
        group: group.0,
        from: view.names.place(survivor.place.shelf),
        written_ms: survivor.written_ms,
        lacks: survivor
            .is_doubtful
            .then(|| what_is_lacking(view, survivor.place.shelf)),
        given_up: survivor
            .others
            .iter()
            .map(|place| view.names.place(place.shelf))
            .collect(),
    };
    if !call.accept_data_loss {
        return Ok(left);
    }
    // The others are given up before there is a group without them; the directory gives up its own as soon as it goes on.
    if group != GroupId::SYSTEM {
        let given_up = retire_all_but(&node.services.directory, group, survivor.replica).await;
        given_up.map_err(Fail::unavailable)?;
    }
    view.replicator.go_on_alone(&survivor).await?;
    let (from, given_up) = (&left.from, left.given_up.join(" and "));
    let text = format!(
        "group {group} goes on from its replica on {from} alone, as an administrator wants; given up: {given_up}"
    );
    view.journal
        .note(EventKind::GroupRecovered, Subject::Group(group), text);
    Ok(left)
}

/// What a shelf of this node has lost, in words.
fn what_is_lacking(view: &NodeView, shelf: ShelfId) -> String {
    let kept = view.shelves.iter().find(|kept| kept.id == shelf);
    let known = kept.and_then(|kept| kept.picture().doubt);
    // A restart forgets what it was, and not the doubt.
    known.unwrap_or_else(|| "it may lack writes that it had acknowledged".to_owned())
}

impl From<RecoveryError> for Fail {
    fn from(error: RecoveryError) -> Self {
        match error {
            RecoveryError::HasMajority(_) => Self::refused(error),
            RecoveryError::NotHere(_) | RecoveryError::Shelf(_) | RecoveryError::Start(_) => Self::unavailable(error),
        }
    }
}
