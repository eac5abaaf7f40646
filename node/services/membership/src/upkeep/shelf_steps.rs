//! Finds the steps that a shelf has to take. That visits the replicas of the whole cluster, so an idle shelf does not repeat it.
//!
//! Invariants
//! - The steps depend only on the view, the shelf's replicas and the removals that have succeeded. Whatever depends on time or
//!   health is decided by the caller, after planning.
//! - Planning is skipped only if the same view and the same replicas left no step. So a step that failed or was postponed is
//!   returned again.
//! - A node of a former primary site removes no replica, with or without a row: it may have mail that no other site has.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::Topology;
use mail_model::{NodeId, ReplicaId, ShelfId};
use placement::{Assignment, LocalStep, SiteRole, is_complete_group, local_steps};
use replication::CopySurvey;
use shelf::{ReplicaState, StoredReplica};

use super::DirectoryView;
use crate::guard::{self, Change};

/// When a node may delete the data of a retired replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Removal {
    /// As soon as its group does not need it.
    #[default]
    Allowed,
    /// Not while its site is former.
    Refused,
}

impl Removal {
    pub(super) fn on(node: NodeId, topology: &Topology) -> Self {
        let is_former = || topology.site_of(node).is_none_or(|site| site.role == SiteRole::Former);
        match &topology.site_roles.inactive {
            Some((_, SiteRole::Former)) if is_former() => Self::Refused,
            _ => Self::Allowed,
        }
    }
}

/// Leaves out the steps that would retire or delete a copy which its group may need. `topology` must come from a fresh read,
/// because a standby may have been promoted without the knowledge of `node`.
pub async fn permitted_steps(
    survey: &dyn CopySurvey,
    topology: &Topology,
    node: NodeId,
    on_shelf: &[StoredReplica],
    mut steps: Vec<LocalStep>,
) -> Vec<LocalStep> {
    if Removal::on(node, topology) == Removal::Refused {
        steps.retain(|step| !matches!(step, LocalStep::Remove(_)));
    }
    let removed = Vec::from_iter(
        on_shelf
            .iter()
            .filter(|info| steps.contains(&LocalStep::Remove(info.id))),
    );
    let lost = Vec::from_iter(
        topology
            .replicas
            .iter()
            .filter(|info| steps.contains(&LocalStep::GiveUp(info.id))),
    );
    let deletion = Change::Delete(removed.iter().map(|info| info.group).collect());
    let retirement = Change::Retire(lost.iter().map(|info| info.id).collect());
    let mut refused = BTreeSet::new();
    if let Err(refusal) = guard::check(survey, topology, deletion).await {
        let needed = removed.iter().filter(|info| refusal.groups.contains_key(&info.group));
        refused.extend(needed.map(|info| LocalStep::Remove(info.id)));
    }
    if let Err(refusal) = guard::check(survey, topology, retirement).await {
        let needed = lost
            .iter()
            .filter(|info| refusal.groups.contains_key(&info.record.group));
        refused.extend(needed.map(|info| LocalStep::GiveUp(info.id)));
    }
    steps.retain(|step| !refused.contains(step));
    steps
}

/// Plans the steps of one shelf.
pub(super) struct ShelfSteps {
    shelf: ShelfId,
    /// The data of each retired replica is removed once after every opening of the shelf. The replica's record remains, and does not
    /// say whether the data is gone.
    removed: BTreeSet<ReplicaId>,
    /// The rows of a view and the shelf's replicas that left no step. Each new view has new rows.
    settled: Option<(Arc<[Assignment]>, Vec<StoredReplica>)>,
}

impl ShelfSteps {
    pub(super) fn new(shelf: ShelfId) -> Self {
        Self {
            shelf,
            removed: BTreeSet::new(),
            settled: None,
        }
    }

    /// The steps that are left. `None` if the last call found none, and nothing has changed since.
    pub(super) fn plan(&mut self, view: &DirectoryView, on_shelf: &[StoredReplica]) -> Option<Vec<LocalStep>> {
        if let Some((rows, replicas)) = &self.settled
            && Arc::ptr_eq(rows, &view.rows)
            && replicas.as_slice() == on_shelf
        {
            return None;
        }
        let mut steps = all_steps(view, self.shelf, on_shelf);
        steps.retain(|step| !matches!(step, LocalStep::Remove(replica) if self.removed.contains(replica)));
        self.settled = steps.is_empty().then(|| (view.rows.clone(), on_shelf.to_vec()));
        Some(steps)
    }

    /// Records that a step has succeeded.
    pub(super) fn record_success(&mut self, step: LocalStep) {
        if let LocalStep::Remove(replica) = step {
            self.removed.insert(replica);
        }
    }
}

fn all_steps(view: &DirectoryView, shelf: ShelfId, on_shelf: &[StoredReplica]) -> Vec<LocalStep> {
    let retired_ids = BTreeSet::from_iter(view.rows.iter().filter(|row| row.retired).map(|row| row.replica));
    let is_retired = |replica: ReplicaId| view.retired_ids.contains(replica) || retired_ids.contains(&replica);
    let mut stored_replicas = Vec::from_iter(on_shelf.iter().map(|info| placement::StoredReplica {
        replica: info.id,
        group: info.group,
        // A doubtful replica counts as lost until the directory retires it. After that, the replica must be retired on the shelf
        // too.
        retired: match info.state {
            ReplicaState::Active => false,
            ReplicaState::Retired => true,
            ReplicaState::Doubtful => !is_retired(info.id),
        },
    }));
    let mut steps = local_steps(&view.rows, shelf, &stored_replicas);
    // The data of a retired replica is kept while its group lacks a replica.
    stored_replicas.retain(|stored| {
        let group_rows = view.groups.get(&stored.group);
        !stored.retired || group_rows.is_none_or(|rows| is_complete_group(rows, stored.group))
    });
    steps.extend(view.retired_ids.local_steps(&stored_replicas));
    if view.removal == Removal::Refused {
        steps.retain(|step| !matches!(step, LocalStep::Remove(_)));
    }
    steps
}

#[cfg(test)]
mod tests {
    use mail_model::{GroupId, NodeId};
    use placement::{ReplicaPlace, RetiredReplicaIds, Stage, by_group};

    use super::*;

    const SHELF: ShelfId = ShelfId([1; 16]);
    const GROUP: GroupId = GroupId(1);
    const REPLICA: ReplicaId = ReplicaId(7);

    /// A view whose only row is the replica on the shelf.
    fn view_of(stage: Stage, retired: bool) -> DirectoryView {
        let rows = vec![Assignment {
            replica: REPLICA,
            group: GROUP,
            place: ReplicaPlace {
                node: NodeId([1; 16]),
                shelf: SHELF,
            },
            votes: true,
            retired,
            succeeds: None,
            stage,
            lost_ms: None,
            vote_change: None,
        }];
        DirectoryView {
            groups: Arc::new(by_group(&rows)),
            rows: rows.into(),
            ..DirectoryView::default()
        }
    }

    fn stored(state: ReplicaState) -> Vec<StoredReplica> {
        let (id, group) = (REPLICA, GROUP);
        vec![StoredReplica { id, group, state }]
    }

    /// A planner that has found no step for an active member, and its view.
    fn settled() -> (ShelfSteps, DirectoryView) {
        let (mut steps, view) = (ShelfSteps::new(SHELF), view_of(Stage::Member, false));
        let on_shelf = stored(ReplicaState::Active);
        assert_eq!(steps.plan(&view, &on_shelf), Some(Vec::new()));
        assert_eq!(steps.plan(&view, &on_shelf), None);
        (steps, view)
    }

    #[test]
    fn idle_shelf_plans_again_for_a_new_view() {
        let (mut steps, _) = settled();
        let planned = steps.plan(&view_of(Stage::Member, true), &stored(ReplicaState::Active));
        assert_eq!(planned, Some(vec![LocalStep::Retire(REPLICA)]));
    }

    #[test]
    fn idle_shelf_plans_again_when_a_replica_is_lost() {
        for on_shelf in [
            stored(ReplicaState::Doubtful),
            stored(ReplicaState::Retired),
            Vec::new(),
        ] {
            let (mut steps, view) = settled();
            assert_eq!(steps.plan(&view, &on_shelf), Some(vec![LocalStep::GiveUp(REPLICA)]));
        }
    }

    #[test]
    fn step_is_repeated_until_its_effect_is_visible() {
        let (active, doubtful) = (stored(ReplicaState::Active), stored(ReplicaState::Doubtful));
        for (stage, retired, on_shelf, step) in [
            (Stage::Planned, false, &Vec::new(), LocalStep::Make(REPLICA, GROUP)),
            (Stage::Planned, false, &active, LocalStep::Announce(REPLICA)),
            (Stage::Joining, false, &active, LocalStep::Found(REPLICA)),
            (Stage::Member, false, &doubtful, LocalStep::GiveUp(REPLICA)),
            (Stage::Member, true, &doubtful, LocalStep::Retire(REPLICA)),
        ] {
            let (mut steps, view) = (ShelfSteps::new(SHELF), view_of(stage, retired));
            assert_eq!(steps.plan(&view, on_shelf), Some(vec![step]));
            assert_eq!(steps.plan(&view, on_shelf), Some(vec![step]));
            steps.record_success(step);
            assert_eq!(steps.plan(&view, on_shelf), Some(vec![step]));
        }
    }

    #[test]
    fn a_former_site_retires_its_replicas_and_removes_them_only_when_its_role_ends() {
        let mut retired_ids = RetiredReplicaIds::default();
        retired_ids.add(REPLICA.0, REPLICA.0);
        let retired_ids = Arc::new(retired_ids);
        let view = |removal| DirectoryView {
            retired_ids: retired_ids.clone(),
            removal,
            rows: Vec::new().into(),
            ..DirectoryView::default()
        };
        let mut steps = ShelfSteps::new(SHELF);
        for (removal, state, expected) in [
            (Removal::Refused, ReplicaState::Active, vec![LocalStep::Retire(REPLICA)]),
            (Removal::Refused, ReplicaState::Retired, Vec::new()),
            (
                Removal::Allowed,
                ReplicaState::Retired,
                vec![LocalStep::Remove(REPLICA)],
            ),
        ] {
            assert_eq!(steps.plan(&view(removal), &stored(state)), Some(expected));
        }
    }

    #[test]
    fn removal_is_repeated_until_it_succeeds() {
        let mut retired_ids = RetiredReplicaIds::default();
        retired_ids.add(REPLICA.0, REPLICA.0);
        let view = DirectoryView {
            retired_ids: Arc::new(retired_ids),
            ..DirectoryView::default()
        };
        let (mut steps, on_shelf) = (ShelfSteps::new(SHELF), stored(ReplicaState::Retired));
        let removal = LocalStep::Remove(REPLICA);
        assert_eq!(steps.plan(&view, &on_shelf), Some(vec![removal]));
        assert_eq!(steps.plan(&view, &on_shelf), Some(vec![removal]));
        steps.record_success(removal);
        assert_eq!(steps.plan(&view, &on_shelf), Some(Vec::new()));
        assert_eq!(steps.plan(&view, &on_shelf), None);
    }
}
