//! Tests of the bootstrap plan: serialization, validation, and comparison with a cluster file.

use std::path::Path;

use cluster_config::keys::KeyEntry;
use cluster_config::limits::{GROUPS_MAX, INITIAL_SHELVES_MAX, NODES_MAX};
use cluster_config::{
    BootstrapGroup, BootstrapPlan, ClusterConfig, INVENTORY_FILE, Inventory, NodeEndpoint, NodePlan, PlanError,
    RemovedNodeEntry, Role, ShelfPlan,
};
use mail_model::{ClusterId, NodeId, ReplicaId, ShelfId};
use placement::Labels;

fn node(number: u8) -> NodePlan {
    NodePlan {
        id: NodeId([number; 16]),
        name: format!("n{number}"),
        shelves: vec![ShelfPlan {
            id: ShelfId([number + 100; 16]),
            name: "shelf1".to_owned(),
            labels: Labels {
                rack: Some(format!("r{number}")),
                ..Labels::default()
            },
        }],
        site: None,
    }
}

fn three_node_layout() -> (Vec<NodePlan>, Vec<BootstrapGroup>, ReplicaId) {
    let nodes = vec![node(1), node(2), node(3)];
    let mut next = ReplicaId(1);
    let groups = BootstrapGroup::place(&nodes, 2, 3, &mut next);
    (nodes, groups, next)
}

fn new_plan(nodes: &[NodePlan], groups: &[BootstrapGroup], next: ReplicaId) -> Result<BootstrapPlan, PlanError> {
    let name = "example".parse().unwrap();
    let cluster = (ClusterId([9; 16]), &name);
    BootstrapPlan::new(cluster, "sealed".to_owned(), nodes.to_vec(), groups.to_vec(), next)
}

#[test]
fn plan_round_trips_through_its_file() {
    let (nodes, groups, next) = three_node_layout();
    let plan = new_plan(&nodes, &groups, next).unwrap();
    let text = plan.to_toml().unwrap();
    assert_eq!(BootstrapPlan::from_toml(&text).unwrap(), plan);

    let newer_version = text.replacen("version = 1", "version = 3\nnovelty = 1", 1);
    assert_eq!(BootstrapPlan::from_toml(&newer_version), Err(PlanError::Version(3)));
    let unknown_key = text.replacen("version = 1", "version = 1\nnovelty = 1", 1);
    assert!(matches!(
        BootstrapPlan::from_toml(&unknown_key),
        Err(PlanError::Syntax(_))
    ));
    assert!(matches!(
        BootstrapPlan::from_toml(&text[..text.len() / 2]),
        Err(PlanError::Syntax(_))
    ));
    let dir = tempfile::tempdir().unwrap();
    assert!(matches!(BootstrapPlan::load(dir.path()), Err(PlanError::Read { .. })));
}

fn numbered_shelf(number: usize) -> ShelfPlan {
    ShelfPlan {
        id: ShelfId((number as u128).to_be_bytes()),
        name: format!("shelf{number}"),
        labels: Labels {
            rack: Some(format!("r{}", number % 16)),
            ..Labels::default()
        },
    }
}

#[test]
fn the_largest_plan_can_be_loaded_and_one_more_shelf_is_refused() {
    let mut nodes = Vec::from_iter((0..NODES_MAX).map(|number| {
        NodePlan {
            id: NodeId((number as u128).to_be_bytes()),
            name: format!("n{number}"),
            shelves: (number..INITIAL_SHELVES_MAX)
                .step_by(NODES_MAX)
                .map(numbered_shelf)
                .collect(),
            site: None,
        }
    }));
    let mut next = ReplicaId(1);
    let groups = BootstrapGroup::place(&nodes, GROUPS_MAX, 3, &mut next);
    let (plan, dir) = (new_plan(&nodes, &groups, next).unwrap(), tempfile::tempdir().unwrap());
    std::fs::write(dir.path().join(cluster_config::PLAN_FILE), plan.to_toml().unwrap()).unwrap();
    assert!(BootstrapPlan::load(dir.path()).unwrap() == plan);

    nodes[0].shelves.push(numbered_shelf(INITIAL_SHELVES_MAX));
    let error = new_plan(&nodes, &groups, next).err();
    assert_eq!(error, Some(PlanError::TooManyShelves(INITIAL_SHELVES_MAX + 1)));
}

#[test]
fn only_a_plan_that_older_releases_cannot_apply_has_version_2() {
    for (mail_groups, shelves, version) in [(1_023, 1, 1), (1_024, 1, 2), (1, 1_024, 1), (1, 1_025, 2)] {
        let (mut nodes, mut next) = ([node(1)], ReplicaId(1));
        nodes[0].shelves = (0..shelves).map(numbered_shelf).collect();
        let groups = BootstrapGroup::place(&nodes, mail_groups, 1, &mut next);
        let text = new_plan(&nodes, &groups, next).unwrap().to_toml().unwrap();
        assert!(text.starts_with(&format!("version = {version}\n")));
    }
}

#[test]
fn inconsistent_plan_is_rejected() {
    let (nodes, groups, next) = three_node_layout();
    let inconsistent = |nodes: &[NodePlan], groups: &[BootstrapGroup], next| match new_plan(nodes, groups, next) {
        Err(PlanError::Inconsistent(detail)) => detail,
        other => panic!("{other:?}"),
    };
    assert!(inconsistent(&nodes, &groups, ReplicaId(next.0 - 1)).contains("allocated twice"));
    assert!(inconsistent(&nodes[..2], &groups, next).contains("not on a shelf"));
    assert!(inconsistent(&[node(1), node(1)], &groups, next).contains("node n1 is listed twice"));
    assert!(inconsistent(&nodes, &groups[1..], next).contains("no system group"));
    let duplicated_groups = [&groups[..], &groups[..1]].concat();
    assert!(inconsistent(&nodes, &duplicated_groups, next).contains("group 0 is listed twice"));
    let mut crowded = groups.clone();
    crowded[1].replicas[1].shelf = crowded[1].replicas[0].shelf;
    crowded[1].replicas[1].node = crowded[1].replicas[0].node;
    assert!(inconsistent(&nodes, &crowded, next).contains("two replicas on shelf"));
    let mut idle = groups.clone();
    idle[2].replicas[0].role = Role::Learner;
    assert!(inconsistent(&nodes, &idle, next).contains("does not start with a voter"));
}

#[test]
fn differences_from_the_cluster_file_are_listed() {
    let (nodes, groups, next) = three_node_layout();
    let plan = new_plan(&nodes, &groups, next).unwrap();
    let table = |name: &str, id: &str, shelf: &str| {
        format!(
            "[[node]]\nname = \"{name}\"\nhost = \"{name}\"\nstate_dir = \"{name}\"\n{id}\n\
             [[node.shelf]]\nname = \"{shelf}\"\npath = \"{name}/{shelf}\"\n"
        )
    };
    let config = |tables: &[String]| {
        let head = "[cluster]\nname = \"example\"\ngroups = 2\n[service]\nnames = [\"mail.example.org\"]\n";
        ClusterConfig::parse(
            Path::new("/c/cluster.toml"),
            &format!("{head}{}", tables.concat()),
            cluster_config::SyntaxChecks::NONE,
        )
        .unwrap()
    };
    let same = ["n1", "n2", "n3"].map(|name| table(name, "", "shelf1"));
    assert!(plan.differences(&config(&same)).is_empty());
    let mut more = config(&same);
    more.groups = 32;
    assert_eq!(
        plan.differences(&more),
        ["the cluster was bootstrapped with 2 mail groups"]
    );
    let id = format!("id = \"{}\"", NodeId([7; 16]));
    let other = [
        table("n1", &id, "shelf1"),
        table("n2", "", "shelf2"),
        table("n4", "", "shelf1"),
    ];
    let mut inventory = Inventory::from_plan(&plan);
    assert_eq!(
        inventory.differences(&config(&same)).len(),
        3,
        "the file names no racks"
    );
    for node in &mut inventory.nodes {
        node.shelves[0].labels = Labels::default();
    }
    assert!(inventory.differences(&config(&same)).is_empty());
    assert_eq!(
        inventory.differences(&config(&other)),
        [
            &format!("node n1 has the id {} in the cluster", NodeId([1; 16])),
            "shelf n2/shelf2 is only in the file: take it out, or run holdfast shelf add n2/shelf2",
            "shelf n2/shelf1 is missing from the cluster file: add it there",
            "node n4 is only in the file: holdfast node add n4 adds it",
            "node n3 is missing from the cluster file: add it there",
        ]
    );

    let own = "weight = 50\nlabels = { link = 'own' }\n";
    let mut changed = same.clone();
    changed[0] = table(
        "n1",
        "base_port = 1000\nlabels = { rack = 'r9', link = 'shared' }",
        "shelf1",
    ) + own;
    inventory.nodes[0].reach = Some(NodeEndpoint::from_config(&config(&same).nodes[0]));
    let lines = inventory.differences(&config(&changed));
    assert!(
        lines[0].ends_with("n1 (quic 900, admin 90) in the cluster, and at n1 (quic 1900, admin 1090) in the file")
    );
    assert!(
        lines[1].contains(r#"weight 50, rack "r9", link "own" in the file"#),
        "{lines:?}"
    );
    assert!(lines[1].ends_with("holdfast shelf add n1/shelf1 applies the file's values"));

    changed[0] = table("n1", "", "shelf1") + "fast_disk = '/fast'\n";
    let lines = inventory.differences(&config(&changed));
    assert!(lines[0].ends_with("node n1 uses the fast_disk of its own file when it restarts"));
}

#[test]
fn inventory_merge_prefers_the_newer_and_keeps_removals() {
    let (nodes, groups, next) = three_node_layout();
    let initial = Inventory::from_plan(&new_plan(&nodes, &groups, next).unwrap());
    let mut later = Inventory {
        revision: (0, 2),
        is_as_founded: false,
        ..initial.clone()
    };
    let removed_node = later.nodes.remove(2);
    later.removed.push(RemovedNodeEntry {
        id: removed_node.id,
        name: removed_node.name,
        is_refused: true,
    });
    later.nodes[0].shelves[0].weight = 7;
    assert_eq!(later.merged(&initial), later);

    // The directory was recovered from a replica that lacked both changes.
    let recovered = later.merged(&Inventory {
        revision: (5, 0),
        ..initial.clone()
    });
    assert_eq!(recovered.nodes, initial.nodes[..2]);
    assert!(recovered.has_removed(removed_node.id) && !recovered.is_as_founded);

    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join(INVENTORY_FILE);
    std::fs::write(&file, later.to_toml().unwrap()).unwrap();
    assert_eq!(Inventory::load(dir.path()).unwrap(), Some(later));
    std::fs::write(&file, "").unwrap();
    assert!(Inventory::load(dir.path()).is_err());
}

#[test]
fn inventory_merge_keeps_the_later_key_of_each_node() {
    let (nodes, groups, next) = three_node_layout();
    let initial = Inventory::from_plan(&new_plan(&nodes, &groups, next).unwrap());
    assert!(!initial.needs_file() && !initial.to_toml().unwrap().contains("keys"));
    let inventory_with = |revision, admission, renewals| Inventory {
        revision,
        keys: vec![KeyEntry {
            node: initial.nodes[0].id,
            admission,
            renewals,
            fingerprint: [7; 32],
        }],
        ..initial.clone()
    };
    let current = inventory_with((0, 9), 20, 1);
    assert!(current.needs_file());
    // The directory was recovered from replicas that lacked a renewal, an admission, and every key.
    let without_keys = Inventory {
        revision: (5, 0),
        ..initial.clone()
    };
    for recovered in [
        inventory_with((5, 0), 20, 0),
        inventory_with((5, 0), 10, 4),
        without_keys,
    ] {
        assert_eq!(current.merged(&recovered).keys, current.keys);
    }
    assert_eq!(
        current.merged(&inventory_with((0, 10), 30, 0)),
        inventory_with((0, 10), 30, 0)
    );
    let refused = Inventory {
        removed: vec![RemovedNodeEntry {
            id: initial.nodes[0].id,
            name: initial.nodes[0].name.clone(),
            is_refused: true,
        }],
        ..inventory_with((0, 10), 20, 1)
    };
    assert_eq!(current.merged(&refused).keys, []);
}
