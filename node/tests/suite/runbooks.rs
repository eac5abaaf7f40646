//! Every problem of `holdfast status` and every Prometheus alert leads to a complete section of the runbooks.

use std::collections::BTreeMap;
use std::path::Path;

use inspect::problem::ProblemKind;

const PAGE: &str = "docs/admin/runbooks.md";

fn read(path: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(path)).expect(path)
}

/// The text of each runbook, by its heading, which is also its anchor.
fn runbooks(page: &str) -> BTreeMap<&str, &str> {
    let sections = page.split("\n### ").skip(1);
    sections.filter_map(|section| section.split_once('\n')).collect()
}

#[test]
fn every_problem_leads_from_its_first_word_to_a_runbook() {
    let page = read(PAGE);
    let runbooks = runbooks(&page);
    assert!(ProblemKind::ALL.is_sorted());
    for kind in ProblemKind::ALL {
        assert!(runbooks.contains_key(kind.as_str()), "{kind:?} has no runbook");
        let start = format!("| `{}: ", kind.topic());
        let link = format!("(#{})", kind.as_str());
        let is_listed = page.lines().any(|row| row.starts_with(&start) && row.contains(&link));
        assert!(is_listed, "no row starts with {start} and links to {link}");
    }
}

#[test]
fn every_alert_points_to_a_runbook_that_names_it() {
    let page = read(PAGE);
    let runbooks = runbooks(&page);
    let rules = read("node/packaging/holdfast.rules.yml");
    let definitions = Vec::from_iter(rules.split("- alert: ").skip(1));
    assert!(!definitions.is_empty());
    for definition in definitions {
        let alert = definition.lines().next().unwrap();
        let has_runbook = runbooks.iter().any(|(heading, text)| {
            definition.contains(&format!("runbook: \"{PAGE}#{heading}\"")) && text.contains(&format!("`{alert}`"))
        });
        assert!(has_runbook, "{alert} points to no runbook that names it");
    }
}

#[test]
fn every_runbook_says_what_is_at_risk_what_to_do_and_what_not() {
    let page = read(PAGE);
    let runbooks = runbooks(&page);
    assert!(!runbooks.is_empty());
    for (heading, text) in runbooks {
        for part in ["**At risk:**", "**What to do:**", "**What not to do:**"] {
            assert!(text.contains(part), "{heading} lacks {part}");
        }
    }
}
