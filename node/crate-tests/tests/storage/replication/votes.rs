//! Two replicas gain or lose their votes together.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use mail_model::ReplicaId;
use placement::{VoteChange, WantedVotes};
use replication::{MemberChangeError, MemberProgress};
use shelf::Column;

use super::rig::{GROUP, REPLICAS, Rig, WAIT_TIMEOUT, eventually};

const ALL: [ReplicaId; 3] = [ReplicaId(1), ReplicaId(2), ReplicaId(3)];

fn wanted_votes(rig: &Rig, voters: &[ReplicaId], is_cancelled: bool) -> WantedVotes {
    let members = ALL
        .into_iter()
        .zip(&rig.homes)
        .map(|(id, home)| (id, (home.place, voters.contains(&id))));
    WantedVotes {
        change: VoteChange {
            number: 1,
            is_cancelled,
        },
        members: members.collect(),
    }
}

/// Runs a vote change to completion and returns the resulting voters.
async fn change(rig: &Rig, voters: &[ReplicaId], is_cancelled: bool) -> Result<BTreeSet<ReplicaId>, MemberChangeError> {
    let (wanted, began) = (wanted_votes(rig, voters, is_cancelled), Instant::now());
    loop {
        assert!(began.elapsed() < WAIT_TIMEOUT, "the change does not end");
        for home in &rig.homes {
            match home.replicator.change_votes(GROUP, &wanted, async { true }).await {
                Ok(MemberProgress::Voting(_, voters)) => return Ok(voters),
                Err(differ @ MemberChangeError::Diverged { .. }) => return Err(differ),
                _ => tokio::time::sleep(Duration::from_millis(5)).await,
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn demoted_leader_hands_over_and_divergent_learner_is_not_promoted() {
    let rig = Rig::new(REPLICAS).await;
    let index = rig.write(1).await[0];
    let (leader, home) = rig.leader();
    let remaining_voter = ReplicaId(leader.0 % 3 + 1);
    assert_eq!(
        change(&rig, &[remaining_voter], false).await,
        Ok([remaining_voter].into())
    );
    assert_eq!(rig.leader().0, remaining_voter);
    let keys = home.disk.keys(Column::State);
    let row = keys.iter().find(|key| key.ends_with(&index.0.to_be_bytes()));
    home.disk.alter(Column::State, row.expect("written"), |row| row.push(1));
    assert!(change(&rig, &ALL, false).await.is_err());
    assert_eq!(change(&rig, &ALL, true).await, Ok([remaining_voter].into()));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_voter_passes_its_vote_and_its_leadership_to_a_learner() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let first = rig.leader().0;
    assert_eq!(change(&rig, &[first], false).await, Ok([first].into()));
    for voter in [ReplicaId(first.0 % 3 + 1), first] {
        assert_eq!(change(&rig, &[voter], false).await, Ok([voter].into()));
        let sole_voters = || rig.homes.iter().filter_map(|home| home.replicator.sole_voter(GROUP));
        assert!(sole_voters().eq([voter]));
    }
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn cancelled_vote_change_has_no_effect() {
    let rig = Rig::new(REPLICAS).await;
    rig.write(1).await;
    let (leader, home) = rig.leader();
    assert_eq!(change(&rig, &[leader], false).await, Ok([leader].into()));
    let (replicator, old) = (&home.replicator, wanted_votes(&rig, &ALL, false));
    eventually(|| replicator.caught_up_members(GROUP).len() == 3).await;
    let progress = replicator.change_votes(GROUP, &old, async { false }).await;
    assert_eq!(progress, Ok(MemberProgress::InProgress));
    let progress = replicator.reconcile_members(GROUP, &old.members, async { false }).await;
    assert_eq!(progress, Ok(MemberProgress::InProgress));
    // The directory confirms, but the change is cancelled and ended before that reply arrives.
    let late_confirmation = Box::pin(async { change(&rig, &ALL, true).await.is_ok() });
    let progress = replicator.change_votes(GROUP, &old, late_confirmation).await;
    assert!(
        matches!(progress, Err(MemberChangeError::NotAccepted { .. })),
        "{progress:?}"
    );
    assert_eq!(change(&rig, &ALL, true).await, Ok([leader].into()));
    for home in &rig.homes {
        home.replicator.stop().await;
    }
}
