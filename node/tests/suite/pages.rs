//! Checks the Markdown pages: their links, their lists of all pages and all crates, and the points that comments cite from them.
//! `cli/tests/suite/manual.rs` checks the commands and options that they name.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use crate::tidy::{assert_no_findings, packages, root, texts};

/// The manual's table of contents.
const CONTENTS: &str = "docs/README.md";

/// Returns the design points that a text cites, as in "DESIGN P1, D2".
fn points_in(text: &str) -> impl Iterator<Item = &str> {
    let is_point = |word: &&str| {
        let number = word.strip_prefix(['P', 'D', 'M']);
        number.is_some_and(|number| !number.is_empty() && number.bytes().all(|digit| digit.is_ascii_digit()))
    };
    let citations = text.split("DESIGN ").skip(1);
    citations.flat_map(move |rest| {
        let words = rest.split(|letter: char| !letter.is_ascii_alphanumeric());
        words.filter(|word| !word.is_empty()).take_while(is_point)
    })
}

#[test]
fn every_cited_design_point_exists() {
    assert!(points_in("(DESIGN P1, D12) DESIGN M3: P4").eq(["P1", "D12", "M3", "P4"]));
    let design = fs::read_to_string(root().join("docs/developer/promises.md")).unwrap();
    let unknown = texts().flat_map(|(path, text)| {
        let unknown = points_in(&text).filter(|point| !design.contains(&format!("\n| {point} |")));
        unknown.map(|point| format!("{path}: {point}")).collect::<Vec<_>>()
    });
    assert_no_findings(
        "points that docs/developer/promises.md does not have",
        unknown.collect(),
    );
}

#[test]
fn every_cited_incident_can_be_looked_up() {
    let page = &pages()["docs/developer/testing.md"];
    let mut findings = Vec::new();
    for (path, text) in texts() {
        // An incident's id can also be the name of a type, so only ids after `fn` or `incident` count.
        let text = text.to_lowercase();
        let cited = text.split("fn i").skip(1).chain(text.split("incident i").skip(1));
        let numbers = cited.filter_map(|rest| rest.get(..2)?.parse::<u8>().ok());
        let unknown = numbers.filter(|number| !page.contains(&format!("\n| i{number:02} |")));
        findings.extend(unknown.map(|number| format!("{path}: i{number:02}")));
    }
    assert_no_findings("incidents that docs/developer/testing.md does not have", findings);
}

fn pages() -> BTreeMap<String, String> {
    let pages: BTreeMap<_, _> = texts().filter(|(path, _)| path.ends_with(".md")).collect();
    assert!(pages.contains_key("README.md"));
    pages
}

/// The link targets of a page, excluding web links: a path (empty for the page itself) and a heading.
fn links_in(page: &str) -> impl Iterator<Item = (&str, Option<&str>)> {
    let targets = page
        .split("](")
        .skip(1)
        .filter_map(|rest| Some(rest.split_once(')')?.0));
    let local_targets = targets.filter(|target| !target.contains("://"));
    local_targets.map(|target| {
        target
            .split_once('#')
            .map_or((target, None), |(path, heading)| (path, Some(heading)))
    })
}

/// Returns the anchors of a page's headings.
fn headings_of(page: &str) -> BTreeSet<String> {
    // In a code block, a line that starts with `#` is a comment and not a heading.
    let mut is_code = false;
    let titles = page.lines().filter(|line| {
        let is_fence = line.trim_start().starts_with("```");
        is_code ^= is_fence;
        !is_code && line.starts_with('#')
    });
    let name = |line: &str| {
        let title = line.trim_start_matches('#').trim().to_lowercase();
        let kept = title
            .chars()
            .filter(|letter| letter.is_alphanumeric() || " -_".contains(*letter));
        kept.collect::<String>().replace(' ', "-")
    };
    titles.map(name).collect()
}

/// Resolves `link` relative to the page `from`.
fn resolve_link(from: &str, link: &str) -> String {
    if link.is_empty() {
        return from.to_owned();
    }
    let mut parts: Vec<&str> = from.split('/').collect();
    parts.pop();
    for part in link.split('/') {
        if part == ".." {
            parts.pop();
        } else {
            parts.push(part);
        }
    }
    parts.join("/")
}

#[test]
fn every_link_between_pages_resolves() {
    let pages = pages();
    let mut findings = Vec::new();
    for (path, page) in &pages {
        for (link, heading) in links_in(page) {
            let target = resolve_link(path, link);
            let exists = match (pages.get(&target), heading) {
                (Some(page), Some(heading)) => headings_of(page).contains(heading),
                (found, None) => found.is_some() || root().join(&target).exists(),
                (None, Some(_)) => false,
            };
            if !exists {
                findings.push(format!("{path}: {link}#{}", heading.unwrap_or_default()));
            }
        }
    }
    assert_no_findings("links that lead nowhere", findings);
}

#[test]
fn links_and_headings_are_found_as_a_browser_finds_them() {
    let page = "# A `b-c`: d's\n[x](y.md#z) [w](https://a.b/#c) [v](#1-u)\n```\n# no heading\n```\n## 1. U\n";
    assert!(links_in(page).eq([("y.md", Some("z")), ("", Some("1-u"))]));
    assert_eq!(
        headings_of(page),
        BTreeSet::from(["a-b-c-ds".to_owned(), "1-u".to_owned()])
    );
    assert_eq!(resolve_link("docs/admin/a.md", "../../README.md"), "README.md");
    assert_eq!(resolve_link("docs/a.md", "b.md"), "docs/b.md");
    assert_eq!(resolve_link("docs/a.md", ""), "docs/a.md");
}

#[test]
fn the_table_of_contents_names_every_page() {
    let pages = pages();
    let linked: BTreeSet<String> = links_in(&pages[CONTENTS])
        .map(|(link, _)| resolve_link(CONTENTS, link))
        .collect();
    let missing = pages
        .into_keys()
        .filter(|page| page.starts_with("docs/") && page != CONTENTS && !linked.contains(page));
    assert_no_findings("pages that docs/README.md does not link", missing.collect());
}

#[test]
fn the_code_map_has_a_row_for_exactly_the_crates_that_exist() {
    let page = &pages()["ARCHITECTURE.md"];
    let rows: BTreeSet<&str> = page
        .lines()
        .filter_map(|line| Some(line.strip_prefix("| `")?.split_once("` |")?.0))
        .collect();
    let packages = packages();
    let crates: BTreeSet<&str> = packages
        .iter()
        .map(|package| package["name"].as_str().unwrap())
        .collect();
    let differences = crates.symmetric_difference(&rows).map(|name| (*name).to_owned());
    assert_no_findings(
        "crates without a row in ARCHITECTURE.md, and rows without a crate",
        differences.collect(),
    );
}
