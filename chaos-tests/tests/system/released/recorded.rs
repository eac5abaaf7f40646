//! Parses the record beside a release's archive: the expected contents, one fact per line, as `record.py` writes them.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use serde_json::Value;

/// The record beside an archive.
#[derive(Default)]
pub(super) struct Recorded {
    pub(super) recovery_key: String,
    /// The level of the cluster. Records before 0.30.0 do not have it.
    pub(super) level: Option<u32>,
    /// Rows that the operator's tool printed, each with the command's arguments.
    pub(super) rows: Vec<(Vec<String>, Value)>,
    /// Commands that print scripts or cards, each with the lines that it printed.
    pub(super) exports: Vec<(String, Vec<String>)>,
    /// IMAP searches: the account, the mailbox, the query, and the UIDs that it found.
    pub(super) searches: Vec<[String; 4]>,
    /// The facts that `remember.py` collected.
    pub(super) facts: BTreeSet<String>,
}

impl Recorded {
    pub(super) fn read(file: &Path) -> Self {
        let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()));
        let mut recorded = Self::default();
        for line in text.lines() {
            let row = |json: &str| serde_json::from_str(json).unwrap_or_else(|error| panic!("{error}: {line}"));
            match line.split_once(' ').expect("more than a word") {
                ("recovery", rest) => recorded.recovery_key = rest.trim_start_matches("key ").to_owned(),
                ("level", number) => recorded.level = Some(number.parse().expect(line)),
                ("holdfast", rest) => {
                    let (command, json) = rest.split_at(rest.find(" {").expect("a row"));
                    let command = command.split(' ').map(str::to_owned).collect();
                    recorded.rows.push((command, row(json)));
                }
                ("export", json) => recorded.exports.push(serde_json::from_str(json).expect(line)),
                ("search", json) => recorded.searches.push(serde_json::from_str(json).expect(line)),
                _ => drop(recorded.facts.insert(line.to_owned())),
            }
        }
        recorded
    }

    /// The rows of a command.
    pub(super) fn rows_of<'a>(&'a self, command: &'a str) -> impl Iterator<Item = &'a Value> {
        let rows = self
            .rows
            .iter()
            .filter(move |(arguments, _)| arguments.join(" ") == command);
        rows.map(|(_, row)| row)
    }

    /// Accounts whose mail was recorded.
    pub(super) fn accounts(&self) -> BTreeSet<&str> {
        let facts = self.facts.iter();
        facts.filter_map(|fact| Some(fact.split_once(' ')?.0)).collect()
    }
}

/// Whether `row` contains everything in `recorded`. Later releases may add more.
pub(super) fn contains_recorded(row: &Value, recorded: &Value) -> bool {
    match (row, recorded) {
        (Value::Object(row), Value::Object(recorded)) => recorded
            .iter()
            .all(|(key, value)| row.get(key).is_some_and(|now| contains_recorded(now, value))),
        (Value::Array(row), Value::Array(recorded)) => {
            let mut pairs = row.iter().zip(recorded);
            row.len() == recorded.len() && pairs.all(|(now, value)| contains_recorded(now, value))
        }
        _ => row == recorded,
    }
}
