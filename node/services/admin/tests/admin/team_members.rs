//! Adding and removing the members of a team.

use admin::internals::team_members::{Action, change, find_person};
use admin::internals::teams;
use admin_api::{FailureKind, NamedMembers};
use cluster_directory::testing::address;
use cluster_directory::{AddAddress, AddAlias, ChangeTeam, Directory, Members, Target};
use node_testing::{TestNode, node_at_ldap_level};

/// A node with two people, and the empty teams `Staff` and `Lab`.
async fn node_with_teams() -> TestNode {
    let node = node_at_ldap_level(2).await;
    for (name, number) in [("Staff", 1), ("Lab", 2)] {
        let command = ChangeTeam {
            name: name.to_owned(),
            new_uuid: Some([number; 16]),
            ..ChangeTeam::default()
        };
        node.services.directory.change(command).await.unwrap();
    }
    node
}

/// `line` has the team and then its members. The name of a nested team begins with `+`.
async fn run(directory: &Directory, action: Action, line: &str) -> Result<Members, String> {
    let mut words = line.split(' ');
    let name = words.next().unwrap().to_owned();
    let (teams, addresses): (Vec<_>, Vec<_>) = words.partition(|word| word.starts_with('+'));
    let named = NamedMembers {
        name,
        addresses: addresses.into_iter().map(str::to_owned).collect(),
        teams: teams.into_iter().map(|word| word[1..].to_owned()).collect(),
    };
    change(directory, action, named).await.map_err(|error| {
        assert_eq!(error.kind(), FailureKind::Refused);
        error.to_string()
    })
}

async fn staff(directory: &Directory) -> Members {
    teams::find(directory, "staff").await.unwrap().team.members
}

#[tokio::test]
async fn members_are_added_by_any_address_of_their_account_or_not_at_all() {
    let node = node_with_teams().await;
    let directory = &node.services.directory;
    let (_, account) = find_person(directory, "user1@demo.test".to_owned()).await.unwrap();
    let second_address = AddAddress {
        account,
        address: address("ann@demo.test"),
    };
    directory.change(second_address).await.unwrap();
    let alias = AddAlias {
        address: address("info@demo.test"),
        targets: vec![Target::Account(account)],
    };
    directory.change(alias).await.unwrap();

    for (line, refusal) in [
        (
            "staff user2@demo.test eve@demo.test",
            "no account has the address eve@demo.test",
        ),
        ("staff info@demo.test", "no account has the address info@demo.test"),
        ("staff lab", "\"lab\" is not an address; a nested team needs --team"),
        (
            "staff user2@demo.test +board",
            "there is no team \"board\": holdfast team list shows all",
        ),
        (
            "board user2@demo.test",
            "there is no team \"board\": holdfast team list shows all",
        ),
    ] {
        assert_eq!(run(directory, Action::Add, line).await.unwrap_err(), refusal);
    }
    assert_eq!(staff(directory).await, Members::default());

    for _ in 0..2 {
        run(directory, Action::Add, "STAFF Ann@demo.test +lab").await.unwrap();
    }
    let expected = Members {
        accounts: [account].into(),
        teams: ["Lab".to_owned()].into(),
    };
    assert_eq!(staff(directory).await, expected);
}

#[tokio::test]
async fn only_direct_members_are_removed() {
    let node = node_with_teams().await;
    let directory = &node.services.directory;
    run(directory, Action::Add, "lab user2@demo.test").await.unwrap();
    run(directory, Action::Add, "staff user1@demo.test +lab").await.unwrap();
    let before = staff(directory).await;

    let advice = "is not a direct member: holdfast team show \"Staff\" lists them";
    let refusal = run(directory, Action::Remove, "staff user1@demo.test user2@demo.test").await;
    assert_eq!(refusal.unwrap_err(), format!("user2@demo.test {advice}"));
    assert_eq!(staff(directory).await, before);

    run(directory, Action::Remove, "staff user1@demo.test +LAB")
        .await
        .unwrap();
    assert_eq!(staff(directory).await, Members::default());
    let refusal = run(directory, Action::Remove, "staff +lab").await;
    assert_eq!(refusal.unwrap_err(), format!("the team \"Lab\" {advice}"));
}
