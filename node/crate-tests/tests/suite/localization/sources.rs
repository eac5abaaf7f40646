//! Compares the ids in the code and the templates with those of the English catalogue.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use ::localization::Language;

use super::catalogues::{Catalogue, FILES, node_directory};

/// The ends of the paths of files whose literals only look like ids.
const FILES_WITHOUT_IDS: [&str; 7] = [
    "/limits.rs",
    "cli/src/command/quickstart/cluster_file.rs",
    "inspect/src/problem.rs",
    "net/src/budget/mod.rs",
    "node-base/src/events/kind.rs",
    "node/src/move_gauges.rs",
    "/testing.rs",
];

/// The string literals above a file's unit tests that have the form of an id.
fn ids_in(source: &str) -> impl Iterator<Item = &str> {
    let (production, _) = source.split_once("#[cfg(test)]\nmod tests {").unwrap_or((source, ""));
    production.split('"').filter(|part| {
        let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
        let has_prefix = part.split_once('-').is_some_and(|(file, _)| FILES.contains(&file));
        has_prefix && !part.ends_with('-') && part.bytes().all(is_plain)
    })
}

fn collect_ids(directory: &Path, ids: &mut BTreeSet<String>) {
    for entry in fs::read_dir(directory).into_iter().flatten() {
        let entry = entry.unwrap();
        let (path, name) = (entry.path(), entry.file_name());
        let is_exempt = FILES_WITHOUT_IDS
            .iter()
            .any(|end| path.to_string_lossy().ends_with(end));
        if is_exempt || name.to_string_lossy().contains("tests") {
            continue;
        }
        if path.is_dir() {
            collect_ids(&path, ids);
        } else {
            ids.extend(ids_in(&fs::read_to_string(&path).unwrap_or_default()).map(str::to_owned));
        }
    }
}

/// The ids in `localization` and the crates that depend on it, and those that texts include.
fn used_ids() -> BTreeSet<String> {
    let node = node_directory();
    let mut crates = vec![node.clone(), node.join("../cli")];
    let children = |directory| fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
    crates.extend(children(node.join("crates")).flat_map(children));
    crates.extend(children(node.join("services")));
    let mut ids = BTreeSet::new();
    for directory in crates {
        let manifest = fs::read_to_string(directory.join("Cargo.toml")).unwrap_or_default();
        if manifest.contains("localization") {
            collect_ids(&directory.join("src"), &mut ids);
            collect_ids(&directory.join("templates"), &mut ids);
        }
    }
    for file in FILES {
        let texts = Catalogue::read(Language::English, file).texts;
        ids.extend(texts.into_values().flat_map(|text| text.references));
    }
    ids
}

fn defined_ids() -> BTreeSet<String> {
    let ids_of = |file: &str| Catalogue::read(Language::English, file).texts.into_keys();
    FILES.into_iter().flat_map(ids_of).collect()
}

#[test]
fn every_id_in_the_sources_has_a_text() {
    let unknown = &used_ids() - &defined_ids();
    assert!(unknown.is_empty(), "the English catalogue lacks {unknown:#?}");
}

#[test]
fn every_text_is_used() {
    let unused = &defined_ids() - &used_ids();
    assert!(unused.is_empty(), "no source file has {unused:#?}");
}

#[test]
fn ids_are_found_in_code_and_in_attributes_of_templates() {
    let source = r#"text("mail-a") "mail-{id}" "other-b" <p title="{{ t.text("lists-c-2") }}">"#;
    assert_eq!(Vec::from_iter(ids_in(source)), ["mail-a", "lists-c-2"]);
}
