//! The names of teams.

use admin::internals::teams::{create, save};
use admin_api::{AddTeam, ChangeTeam};
use cluster_directory::Read;
use mail_model::Address;
use node_testing::node_at_ldap_level;

#[tokio::test]
async fn name_in_another_case_is_the_same_team() {
    let node = node_at_ldap_level(0).await;
    let directory = &node.services.directory;
    let new_team = |name: &str| AddTeam {
        name: name.to_owned(),
        description: None,
        addresses: Vec::new(),
        gid_number: None,
    };
    let set_address = |name: &str| ChangeTeam {
        name: name.to_owned(),
        addresses: Some(vec!["doctors@demo.test".to_owned()]),
        ..ChangeTeam::default()
    };
    create(directory, new_team("Ärzte Nord")).await.unwrap();
    for name in ["Ärzte NORD", " ärzte  nord", "A\u{308}rzte\u{a0}Nord"] {
        let refusal = create(directory, new_team(name)).await.unwrap_err();
        assert_eq!(
            refusal.to_string(),
            format!("the team {name:?} exists already: holdfast team set changes it")
        );
    }

    save(directory, set_address("ärzte nord")).await.unwrap();
    let teams = directory.teams(None, Read::Fresh).await.unwrap().rows;
    assert_eq!(teams.len(), 1);
    assert_eq!(teams[0].team.name, "Ärzte Nord");
    assert_eq!(teams[0].addresses, [Address::new("doctors@demo.test").unwrap()]);

    let refusal = save(directory, set_address("Ärzte Süd")).await.unwrap_err();
    assert_eq!(
        refusal.to_string(),
        "there is no team \"Ärzte Süd\": holdfast team list shows all"
    );
}
