//! The messages of rejections, and their stored bytes.

use super::*;
use crate::record::golden;

#[test]
fn rejection_messages_suggest_a_fix() {
    let address = Address::new("ann@b.c").unwrap();
    let text = Rejection::LastAddress {
        account: AccountId(7),
        address,
    }
    .to_string();
    assert_eq!(
        text,
        "ann@b.c is the last address of account 7; add another one first, or remove the account"
    );
}

#[test]
fn rejections_of_version_1_stay_readable() {
    golden::check(&Rejection::NotBootstrapped, "01820180");
    golden::check(&Rejection::too_many("x", 5), "01821682617805");
    golden::check(&Rejection::AccountRemoved { account: AccountId(7) }, "01820f8107");
    let groups = vec![GroupId(3), GroupId(7)];
    golden::check(
        &Rejection::GroupsBelowLevel { groups: groups.clone() },
        "0182182381820307",
    );
    let nodes = vec!["n".to_owned()];
    golden::check(
        &Rejection::LevelUnsupported {
            nodes: nodes.clone(),
            groups: Vec::new(),
        },
        "018218228181616e",
    );
    golden::check(&Rejection::LevelUnsupported { nodes, groups }, "018218228281616e820307");
    golden::check(&Rejection::NotTheNextLevel { level: Level(1) }, "018218248101");
}

#[test]
fn level_rejection_names_all_blocking_nodes_and_groups() {
    let rejection_text = |nodes: &[&str], groups: &[u32]| {
        let nodes = nodes.iter().map(|name| (*name).to_owned()).collect();
        let groups = groups.iter().copied().map(GroupId).collect();
        Rejection::LevelUnsupported { nodes, groups }.to_string()
    };
    let nodes = "a newer release is needed on n1, n2: the one there does not know this level";
    assert_eq!(rejection_text(&["n1", "n2"], &[]), nodes);
    let both = format!("{nodes}; and the present one is not in force yet in groups 3, 7");
    assert_eq!(rejection_text(&["n1", "n2"], &[3, 7]), both);
    let groups = vec![GroupId(3)];
    assert_eq!(
        Rejection::GroupsBelowLevel { groups }.to_string(),
        "the present level is not in force yet in group 3"
    );
}
