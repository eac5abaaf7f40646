//! Tests that `holdfast node restore` with a wrong name changes nothing, and suggests the correct name.

use std::fs;

use cluster_config::{BootstrapPlan, SHELF_IDENTITY_FILE};

use super::site::{Site, ToolOutput};

/// The output of the command once all its checks have passed.
const MISSING_KEY_MESSAGE: &[&str] = &["no recovery key on standard input"];

fn restore(site: &Site, extra_args: &[&str]) -> ToolOutput {
    let from = site.path("n1");
    site.run(&[&["node", "restore", "n2", "--from", from.to_str().unwrap()], extra_args].concat())
}

/// Writes a fake identity file for a shelf of `owner` into `dir`.
fn write_shelf_identity(site: &Site, dir: &str, owner: &str) {
    let id = BootstrapPlan::load(&site.path("n1")).unwrap().node(owner).unwrap().id;
    fs::create_dir_all(site.path(dir)).unwrap();
    let identity = [b"head\x50".as_slice(), &id.0, b"rest"].concat();
    fs::write(site.path(dir).join(SHELF_IDENTITY_FILE), identity).unwrap();
}

#[test]
fn shelves_of_another_node_are_refused_without_the_out_option() {
    let mut site = Site::new();
    site.close(1);
    fs::remove_dir_all(site.path("n2")).unwrap();
    write_shelf_identity(&site, "n2/shelf1", "n1");
    restore(&site, &["--accept-risk"]).assert_result(1, &["are those of n1, not of n2", "holdfast node restore n1"]);
    restore(&site, &["--out", site.path("out").to_str().unwrap()]).assert_result(1, MISSING_KEY_MESSAGE);
    write_shelf_identity(&site, "n2/shelf2", "n2");
    restore(&site, &[]).assert_result(1, &["n2/shelf1 is a shelf of n1", "mount the right disk"]);
    write_shelf_identity(&site, "n2/shelf1", "n2");
    restore(&site, &[]).assert_result(1, MISSING_KEY_MESSAGE);
}

#[test]
fn running_node_is_detected_without_an_admin_certificate() {
    let mut site = Site::new();
    site.node(1, None);
    for dir in ["n2", "admin"] {
        fs::remove_dir_all(site.path(dir)).unwrap();
    }
    restore(&site, &[]).assert_result(1, &["node n2 still answers", "--accept-risk"]);
    restore(&site, &["--accept-risk"]).assert_result(1, MISSING_KEY_MESSAGE);
}

#[test]
fn files_of_another_node_are_reported_with_their_owner() {
    let mut site = Site::new();
    for file in ["node.pem", "node.key"] {
        fs::copy(site.path("n1").join(file), site.path("n2").join(file)).unwrap();
    }
    // A node with the files of n1 runs on the machine of n2.
    site.node(1, None);
    let refused = restore(&site, &[]);
    refused.assert_result(1, &["has the files of n1, not of n2", "stop holdfast-node@n1"]);

    // The tool never advises deleting the files of a node on its own machine.
    write_shelf_identity(&site, "n1/shelf1", "n1");
    let on_own_machine = restore(&site, &["--out", site.path("n1").to_str().unwrap()]);
    on_own_machine.assert_result(1, &["the shelves of n1 are on this machine", "--out"]);
    assert!(!on_own_machine.said.contains("delete"), "{}", on_own_machine.said);

    let (_, files) = refused.said.rsplit_once(": ").unwrap();
    files.split_whitespace().for_each(|file| fs::remove_file(file).unwrap());
    assert_eq!(fs::read_dir(site.path("n2")).unwrap().count(), 0);
    restore(&site, &[]).assert_result(1, MISSING_KEY_MESSAGE);
}
