//! Checks the manual against the command line: every command and option that a page names exists, the generated page of commands
//! is current, and docs/admin/json-and-exit-codes.md lists each exit status.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command as Process;

use clap::error::ErrorKind;
use clap::{Arg, Parser};
use cli::command::Cli;

use crate::commands::{commands, shell_words};

const COMMANDS_PAGE: &str = "docs/reference/commands.md";
/// Options of other people's programs that a page names without the program.
const FOREIGN_OPTIONS: &[&str] = &[
    "allow-tell", // spamd
    "cacert",     // curl
    "test",       // cargo
    "workspace",  // cargo
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The written pages of the manual, by path. The generated page of commands is compared with the help instead.
fn pages() -> Vec<(String, String)> {
    let mut paths = files_below("docs", "md");
    paths.retain(|path| !path.ends_with(COMMANDS_PAGE));
    paths.extend(["README.md", "SECURITY.md", "ARCHITECTURE.md"].map(|name| root().join(name)));
    let read = |path: PathBuf| (path.display().to_string(), fs::read_to_string(path).unwrap());
    paths.into_iter().map(read).collect()
}

/// The files with this extension, at any depth below a directory of the repository.
fn files_below(dir: &str, extension: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut pending_dirs = vec![root().join(dir)];
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                pending_dirs.push(path);
            } else if path.extension().is_some_and(|found| found == extension) {
                files.push(path);
            }
        }
    }
    files
}

/// The commands on a page: lines of its code blocks, and inline code. The flag is true for a block line.
fn commands_on_page(page: &str) -> Vec<(String, bool)> {
    let (mut snippets, mut text, mut is_code) = (Vec::new(), String::new(), false);
    for line in page.lines() {
        if line.trim_start().starts_with("```") {
            is_code = !is_code;
        } else if is_code {
            snippets.push((line.to_owned(), true));
        } else {
            text.push_str(line);
            text.push('\n');
        }
    }
    // Parse each paragraph separately, so that a stray backquote affects no other paragraph.
    for paragraph in text.split("\n\n") {
        let codes = paragraph.split('`').skip(1).step_by(2);
        snippets.extend(codes.map(|code| (code.replace('\n', " "), false)));
    }
    snippets
}

#[test]
fn every_documented_command_parses() {
    let (mut checked_count, mut failures) = (0, Vec::new());
    for (path, page) in pages() {
        for (code, is_line) in commands_on_page(&page) {
            let words = shell_words(&code.replace('"', ""));
            if words.is_empty() || !(is_line || code.starts_with("holdfast ")) {
                continue;
            }
            checked_count += 1;
            let Err(error) = Cli::try_parse_from(&words) else {
                continue;
            };
            // Prose may name a command without its required arguments.
            let is_name = !is_line
                && matches!(
                    error.kind(),
                    ErrorKind::MissingRequiredArgument
                        | ErrorKind::MissingSubcommand
                        | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand
                );
            if !is_name && !matches!(error.kind(), ErrorKind::DisplayHelp | ErrorKind::DisplayVersion) {
                failures.push(format!("{path}: {code}: {error}"));
            }
        }
    }
    assert!(checked_count > 100, "the pages have more commands than {checked_count}");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// The names of the long options in a piece of code, without their dashes.
fn options_in(code: &str) -> impl Iterator<Item = &str> {
    code.split(|character: char| !character.is_ascii_alphanumeric() && character != '-')
        .filter_map(|word| word.strip_prefix("--"))
        .filter(|name| !name.is_empty())
}

/// The options of another program of this workspace. They are read from its sources, because the tool does not link it.
fn options_declared_below(dir: &str) -> BTreeSet<String> {
    let mut options = BTreeSet::from(["help".to_owned(), "version".to_owned()]);
    for path in files_below(dir, "rs") {
        let source = fs::read_to_string(path).unwrap();
        for declaration in source.split("#[arg(").skip(1) {
            let (_, field) = declaration.split_once(")]\n").unwrap();
            let (field, _) = field.split_once(": ").unwrap();
            options.insert(field.rsplit(' ').next().unwrap().replace('_', "-"));
        }
    }
    options
}

/// Maps each way to name a command in prose to the options that may follow it. Prose may leave out leading words, so
/// `backup restore` has the options of that command, `restore` those of all commands of that name, and the empty name all options.
fn options_by_command() -> BTreeMap<String, BTreeSet<String>> {
    let node_options = options_declared_below("node/src");
    let mut options = BTreeMap::from([
        ("holdfast-node".to_owned(), node_options.clone()),
        (String::new(), node_options),
    ]);
    for (name, command) in commands() {
        let words: Vec<&str> = name.split(' ').collect();
        for start in 1..=words.len() {
            let longs = command.get_arguments().filter_map(Arg::get_long).map(str::to_owned);
            options.entry(words[start..].join(" ")).or_default().extend(longs);
        }
    }
    options
}

/// The options in `code` that the command at its start does not have. Code that starts with another program has none.
fn unknown_options<'a>(code: &'a str, options: &BTreeMap<String, BTreeSet<String>>) -> Vec<&'a str> {
    let words: Vec<&str> = code.split_whitespace().collect();
    let known = if code.starts_with("--") {
        options.get("")
    } else {
        (1..=words.len())
            .rev()
            .find_map(|length| options.get(&words[..length].join(" ")))
    };
    let Some(known) = known else {
        return Vec::new();
    };
    options_in(code).filter(|name| !known.contains(*name)).collect()
}

#[test]
fn option_is_checked_against_the_command_before_it() {
    let options = options_by_command();
    assert_eq!(unknown_options("--dry-run --wet-run=1", &options), ["wet-run"]);
    assert_eq!(
        unknown_options("node restart n1 --json --accept-risk --accept-gap", &options),
        ["accept-gap"]
    );
    assert_eq!(
        unknown_options("holdfast-node --init-shelves --dry-run", &options),
        ["dry-run"]
    );
    assert!(unknown_options("cargo build --locked", &options).is_empty());
}

/// Covers what is no complete call of `holdfast`: an option alone, one after a shortened command, and those of `holdfast-node`.
#[test]
fn every_documented_option_exists() {
    let options = options_by_command();
    let mut developer_options = options_declared_below("benches/src");
    developer_options.extend(options_declared_below("chaos-tests/src"));
    let mut failures = Vec::new();
    for (path, page) in pages() {
        let is_of_another_program = |name: &str| {
            FOREIGN_OPTIONS.contains(&name) || (path.contains("docs/developer/") && developer_options.contains(name))
        };
        for (code, is_line) in commands_on_page(&page) {
            let start = match code.find("holdfast-node --") {
                Some(start) => start,
                None if is_line => continue,
                None => 0,
            };
            for name in unknown_options(&code[start..], &options) {
                if !is_of_another_program(name) {
                    failures.push(format!("{path}: {code}: there is no option --{name}"));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_page_of_commands_is_current() {
    // The page must not depend on the terminal of whoever generates it.
    let output = Process::new(root().join("node/packaging/commands-page"))
        .arg(env!("CARGO_BIN_EXE_holdfast"))
        .envs([("COLUMNS", "40"), ("CLICOLOR_FORCE", "1")])
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let committed = fs::read_to_string(root().join(COMMANDS_PAGE)).unwrap();
    let is_current = output.stdout == committed.as_bytes();
    assert!(is_current, "{COMMANDS_PAGE} is out of date: run make api-docs");
    for (name, _) in commands() {
        assert!(
            committed.contains(&format!("# `{name}`\n")),
            "{COMMANDS_PAGE} lacks {name}"
        );
    }
}

/// Whether a text names a level of the cluster by its number, as in "from level 14 on" or "[level](upgrade.md) 6".
fn names_a_level(text: &str) -> bool {
    text.to_lowercase().split("level").skip(1).any(|rest| {
        let after_link = rest.strip_prefix("](").and_then(|link| link.split_once(')'));
        let rest = after_link.map_or(rest, |(_, rest)| rest).trim_start_matches('s');
        rest.trim_start()
            .starts_with(|character: char| character.is_ascii_digit())
    })
}

/// A new cluster has all levels, so only somebody who upgrades needs to know what came with which.
#[test]
fn only_the_upgrade_pages_tell_administrators_about_levels() {
    assert!(names_a_level("From level\n14 on") && names_a_level("It needs [level](upgrade.md#releases) 6."));
    assert!(!names_a_level("the next [level](upgrade.md). 3 levels of folders"));
    let is_exempt = |path: &str| {
        path.contains("docs/developer/")
            || path.ends_with("docs/admin/upgrade.md")
            || path.ends_with("docs/release-notes.md")
    };
    let checked = pages().into_iter().filter(|(path, _)| !is_exempt(path));
    let offenders: Vec<_> = checked
        .filter_map(|(path, page)| names_a_level(&page).then_some(path))
        .collect();
    assert!(offenders.is_empty(), "{offenders:?}");
}

#[test]
fn every_exit_status_is_documented() {
    let page = fs::read_to_string(root().join("docs/admin/json-and-exit-codes.md")).unwrap();
    let (_, statuses) = page.split_once("## Exit statuses\n").unwrap();
    let (statuses, _) = statuses.split_once("\n## ").unwrap();
    let mut explained_count = 0;
    for (name, command) in commands() {
        let help = command.get_after_help().map(ToString::to_string).unwrap_or_default();
        let Some((_, status_text)) = help.split_once("Exit status") else {
            continue;
        };
        let numbers = status_text.split(|character: char| !character.is_ascii_digit());
        for number in numbers.filter(|number| !number.is_empty()) {
            assert!(statuses.contains(&format!("\n| {number} | ")), "{name}: {number}");
        }
        // Each command has its own reasons for status 3, and the page leaves them to the help.
        assert!(status_text.contains(" 3 "), "{name} does not explain status 3");
        explained_count += 1;
    }
    assert!(
        explained_count >= 39,
        "only {explained_count} commands explain their exit statuses"
    );
}
