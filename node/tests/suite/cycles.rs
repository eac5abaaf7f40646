//! Checks that no service has an import cycle among its top-level modules. Types that a crate's `lib.rs` defines belong to no
//! module.

use std::collections::{BTreeMap, BTreeSet};

use crate::tidy::{assert_no_findings, sources};

/// The top-level modules that each top-level module imports from.
type Imports = BTreeMap<String, BTreeSet<String>>;

/// The paths of the `use` declarations above a file's unit tests, without white space.
fn use_paths(text: &str) -> impl Iterator<Item = String> {
    let (production, _) = text.split_once("#[cfg(test)]\nmod tests {").unwrap_or((text, ""));
    let declarations = production
        .split("\nuse ")
        .skip(1)
        .chain(production.split("\npub use ").skip(1));
    declarations.filter_map(|rest| Some(rest.split_once(';')?.0.split_whitespace().collect()))
}

/// Returns the first segment of each branch: `a` and `c` for `{a::b,c}`.
fn first_segments(path: &str) -> impl Iterator<Item = &str> {
    let branches = match path.strip_prefix('{') {
        Some(list) => list.trim_end_matches('}'),
        None => path.split("::").next().unwrap_or(path),
    };
    branches.split(',').filter_map(|branch| branch.split("::").next())
}

/// Collects the imports between top-level modules. `files` maps each path below `src` to the text of the file.
fn imports(files: &BTreeMap<String, String>) -> Imports {
    let mut exported_from = BTreeMap::new();
    for path in use_paths(&files["lib.rs"]) {
        if let Some((module, names)) = path.trim_start_matches("self::").split_once("::") {
            exported_from.extend(first_segments(names).map(|name| (name.to_owned(), module.to_owned())));
        }
    }
    let mut imports = Imports::new();
    for (file, text) in files
        .iter()
        .filter(|(file, _)| *file != "lib.rs" && !file.contains("tests"))
    {
        let segments: Vec<_> = file
            .trim_end_matches(".rs")
            .trim_end_matches("/mod")
            .split('/')
            .collect();
        let to_root = "super::".repeat(segments.len());
        let imported = imports.entry(segments[0].to_owned()).or_default();
        for path in use_paths(text) {
            let from_root = path.strip_prefix("crate::").or_else(|| path.strip_prefix(&to_root));
            let names = from_root.into_iter().flat_map(first_segments);
            imported.extend(names.map(|name| exported_from.get(name).map_or(name, String::as_str).to_owned()));
        }
        imported.remove(segments[0]);
    }
    imports
}

fn modules_in_cycles(imports: &Imports) -> Vec<&str> {
    let reaches_itself = |start: &&String| {
        let (mut reached, mut pending) = (BTreeSet::new(), vec![*start]);
        while let Some(module) = pending.pop() {
            let imported = imports.get(module).into_iter().flatten();
            pending.extend(imported.filter(|next| reached.insert(*next)));
        }
        reached.contains(start)
    };
    imports.keys().filter(reaches_itself).map(String::as_str).collect()
}

#[test]
fn no_service_has_a_cycle_among_its_top_modules() {
    let mut services: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
    for (path, text) in sources() {
        if let Some((service, file)) = path
            .strip_prefix("node/services/")
            .and_then(|path| path.split_once("/src/"))
        {
            services
                .entry(service.to_owned())
                .or_default()
                .insert(file.to_owned(), text);
        }
    }
    assert!(services.contains_key("imap-server"));
    let findings = services.iter().filter_map(|(service, files)| {
        let cycle = modules_in_cycles(&imports(files)).join(", ");
        (!cycle.is_empty()).then(|| format!("{service}: {cycle}"))
    });
    assert_no_findings("modules that import each other", findings.collect());
}

#[test]
fn a_cycle_is_found_through_submodules_and_reexports() {
    let files = [
        ("lib.rs", "//!\npub use self::a::{A, Other};"),
        ("a.rs", "//!\nuse super::b::B;"),
        ("b/mod.rs", "//!\nuse super::d::D;"),
        ("b/inner.rs", "//!\nuse super::super::c;\nuse super::e::E;"),
        ("c.rs", "//!\nuse crate::{Root, A};"),
        ("d.rs", "//!"),
        ("e.rs", "//!\nuse crate::A;"),
    ];
    let files = files.map(|(path, text)| (path.to_owned(), text.to_owned())).into();
    assert_eq!(modules_in_cycles(&imports(&files)), ["a", "b", "c"]);
}
