//! Assigning POSIX numbers to existing persons and teams.

mod fields;

use admin::internals::posix::{assign_page, row, save, update};
use admin_api::{AssignPosixNumbers, SetPosixSettings};
use cluster_directory::{ChangeTeam, Directory, NumberChange, PosixChange, Read};
use node_testing::node_at_latest_level;

async fn assign_all(directory: &Directory) -> (usize, Vec<String>) {
    let (mut next, mut assigned, mut skipped) = (Some(AssignPosixNumbers::Accounts(None)), 0, Vec::new());
    while let Some(call) = next {
        let page = assign_page(directory, call).await.unwrap();
        assigned += page.assigned;
        skipped.extend(page.skipped);
        next = page.next;
    }
    (assigned, skipped)
}

#[tokio::test]
async fn existing_persons_and_teams_get_numbers_once_unless_theirs_was_taken_away() {
    let node = node_at_latest_level(3).await;
    let directory = &node.services.directory;
    for name in ["lab", "R, D"] {
        let team = ChangeTeam {
            name: name.to_owned(),
            new_uuid: Some([1; 16]),
            ..ChangeTeam::default()
        };
        directory.change(team).await.unwrap();
    }
    let removal = PosixChange {
        uid_number: Some(NumberChange::Remove),
        ..PosixChange::default()
    };
    let first = directory.accounts(None, Read::Fresh).await.unwrap().rows[0].account;
    directory.change(update(first, removal)).await.unwrap();
    assert!(assign_page(directory, AssignPosixNumbers::Teams(None)).await.is_err());
    let call = SetPosixSettings {
        range: Some((2_000, 2_999)),
        ..SetPosixSettings::default()
    };
    save(directory, call).await.unwrap();
    for expected in [3, 0] {
        let (assigned, skipped) = assign_all(directory).await;
        assert_eq!((assigned, skipped.len()), (expected, 1));
        assert!(skipped[0].starts_with("team R, D: a name on Unix"), "{skipped:?}");
    }
    assert_eq!(row(directory).await.unwrap().next_number, Some(2_003));
}
