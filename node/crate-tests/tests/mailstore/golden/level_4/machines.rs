//! The script of level 4 in which nodes and shelves are added and removed.

use cluster_directory::testing::{add_node_command, bootstrap_command};
use cluster_directory::{AddNode, AddShelf, DrainNode, RemoveNode, RemoveShelf, SetAddress};

use crate::golden::Script;
use crate::golden::log::Machine::Directory;
use crate::golden::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-4/directory-machines", Directory, machines)];

fn machines(log: &mut Recorder) {
    let id = |n| add_node_command(n).node;
    let address = |n| SetAddress {
        node: id(n),
        address: add_node_command(n).address,
    };
    let drain = |n| DrainNode {
        node: id(n),
        drained: true,
        accept_risk: true,
    };
    let remove = |n, give_up| RemoveNode {
        node: id(n),
        give_up,
        is_refused: give_up,
    };
    let remove_shelf = |n| RemoveShelf {
        shelf: add_node_command(n).shelves[0].id,
        give_up: false,
    };
    let shelf = |n| AddShelf {
        node: id(1),
        shelf: add_node_command(n).shelves.remove(0),
    };
    log.expect_changed(bootstrap_command());
    log.describe("a founding node describes itself, and gets a second shelf");
    log.expect_changed(address(1));
    log.expect_changed(shelf(1));
    let mut second = shelf(9);
    log.expect_unchanged(second.clone());
    second.shelf.name = "shelf2".to_owned();
    log.expect_changed(second.clone());
    log.expect_changed(drain(1));
    log.describe("only an empty shelf goes, never the last one, and for ever");
    log.expect_unchanged(remove_shelf(1));
    log.expect_changed(remove_shelf(9));
    log.expect_unchanged(remove_shelf(1));
    log.expect_unchanged(second);
    log.describe("a node is added and refused");
    log.expect_changed(add_node_command(4));
    log.expect_changed(add_node_command(4));
    log.expect_changed(remove(4, true));
    log.expect_unchanged(add_node_command(4));
    log.expect_unchanged(address(4));
    log.expect_unchanged(drain(4));
    log.describe("a replacement gives up replicas, and a second loss would take the majority");
    log.expect_unchanged(remove(3, false));
    log.expect_changed(AddNode {
        name: "n3".to_owned(),
        replaces: Some(id(3)),
        ..add_node_command(5)
    });
    log.expect_unchanged(remove(2, true));
}
