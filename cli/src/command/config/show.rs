//! `holdfast config show`: every effective setting with its source, and every limit of every component.
//!
//! Invariants
//! - Limits come from the binary that enforces them: a running node, or the node binary next to this tool. This tool knows only
//!   its own limits.
//! - The command reports any node whose settings differ from the file.

use std::path::Path;
use std::process::Command;

use admin_api::{GetConfig, LimitRow, NodeSettings};
use anyhow::{Context, bail};
use cluster_config::{ClusterConfig, Setting, compare};
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::command::{Global, note};
use crate::demo::NODE_PROGRAM;
use crate::limits::{self, STATUS_TIMEOUT};
use crate::output::{self, Cell, Rows, Tone};

/// Show every effective setting with its source, and every limit with what it protects
#[derive(clap::Args)]
#[command(after_help = "Examples:
  holdfast config show
  holdfast config show message_bytes_max
  holdfast config show --node n2 --json

The values are those of the cluster file, merged with the defaults; with --node, those that this node read when \
it started. The limits come from a node that answers, or from the program holdfast-node beside this one. If a node \
that answers runs with values that differ from the file, a warning goes to standard error.

In a pipe, each line is `setting`, key, value, origin or `limit`, part, name, value, unit, what it protects.")]
pub(in crate::command) struct Show {
    /// Only settings and limits whose name contains this text
    word: Option<String>,
    /// Show the settings that this node is running with
    #[arg(long, value_name = "NAME")]
    node: Option<String>,
}

#[derive(Serialize)]
struct ConfigReport {
    /// The source of the settings: the cluster file, or the node that was queried.
    of: String,
    settings: Vec<Setting>,
    /// The source of all limits except those of this tool.
    limits_from: Option<String>,
    limits: Vec<LimitRow>,
    /// Settings in which running nodes differ from the file.
    differences: Vec<Difference>,
}

/// A setting in which a node differs from the file.
#[derive(Debug, PartialEq, Eq, Serialize)]
struct Difference {
    node: String,
    key: String,
    in_file: String,
    in_node: String,
}

pub(super) fn run(global: &Global, show: &Show) -> anyhow::Result<()> {
    let config = global.cluster()?;
    let mut report = match &show.node {
        Some(name) => report_for_node(global, &config, name)?,
        None => report_for_file(global, config)?,
    };
    let own_limits = [limits::table(), mail_files::limits::table(), mailman::limits::table()];
    report
        .limits
        .extend(own_limits.into_iter().flatten().map(LimitRow::from));
    if let Some(word) = &show.word {
        report.retain_matching(&word.to_lowercase());
    }
    if global.json {
        output::json(&report)?;
    } else {
        print(&report, show.word.is_none())?;
    }
    for difference in &report.differences {
        let Difference {
            node,
            key,
            in_file,
            in_node,
        } = difference;
        note(&format!(
            "{node} runs with a different {key}: {in_node:?}, the file here has {in_file:?}; holdfast config apply makes them equal"
        ));
    }
    if report.limits_from.is_none() {
        note(&format!(
            "the limits of nodes are left out: no node answers, and there is no {NODE_PROGRAM} beside this program"
        ));
    }
    Ok(())
}

fn report_for_node(global: &Global, config: &ClusterConfig, name: &str) -> anyhow::Result<ConfigReport> {
    let Some(node) = config.node(name) else {
        let node_names: Vec<&str> = config.nodes.iter().map(|node| node.name.as_str()).collect();
        bail!(
            "{} has no node {name}: it has {}",
            config.file.display(),
            node_names.join(", ")
        );
    };
    let client = AdminClient::new(config.clone())?;
    let answer = global.block_on(client.call(node, &GetConfig {}))??;
    Ok(ConfigReport {
        of: format!("node {}", answer.node),
        limits_from: Some(describe_source(&answer)),
        settings: answer.settings,
        limits: answer.limits,
        differences: Vec::new(),
    })
}

fn describe_source(answer: &NodeSettings) -> String {
    format!("node {}, version {}", answer.node, answer.version)
}

fn report_for_file(global: &Global, config: ClusterConfig) -> anyhow::Result<ConfigReport> {
    let mut answers = fetch_node_settings(global, &config)?;
    let differences = answers
        .iter()
        .flat_map(|answer| differences(&config.settings, answer))
        .collect();
    let (limits_from, limits) = match answers.pop() {
        Some(answer) => (Some(describe_source(&answer)), answer.limits),
        None => match limits_from_node_binary()? {
            Some((program, limits)) => (Some(program), limits),
            None => (None, Vec::new()),
        },
    };
    Ok(ConfigReport {
        of: config.file.display().to_string(),
        settings: config.settings,
        limits_from,
        limits,
        differences,
    })
}

/// The settings of the nodes that answer. Before bootstrap no node answers, which is not an error here.
fn fetch_node_settings(global: &Global, config: &ClusterConfig) -> anyhow::Result<Vec<NodeSettings>> {
    if !config.admin_certificate().chain.exists() {
        return Ok(Vec::new());
    }
    let client = AdminClient::new(config.clone())?;
    let answers = global.block_on(client.call_all(&GetConfig {}, STATUS_TIMEOUT))?;
    Ok(answers.into_iter().filter_map(|(_, answer)| answer.ok()).collect())
}

/// Paths are not compared: they may differ between machines, and bootstrap generates the paths that were not set.
fn differences(file: &[Setting], node: &NodeSettings) -> Vec<Difference> {
    let changes = compare::changes(&node.settings, file).into_iter();
    let comparable = changes.filter(|change| change.old != change.new && !compare::is_machine_local(&change.key));
    let difference = |change: compare::Change| Difference {
        node: node.node.clone(),
        key: change.key,
        in_file: change.new,
        in_node: change.old,
    };
    comparable.map(difference).collect()
}

/// Reads the limits from the node binary beside this program.
fn limits_from_node_binary() -> anyhow::Result<Option<(String, Vec<LimitRow>)>> {
    let tool = std::env::current_exe().context("find this program")?;
    let program = tool.with_file_name(NODE_PROGRAM);
    if !program.is_file() {
        return Ok(None);
    }
    limits_of(&program).map(Some)
}

fn limits_of(program: &Path) -> anyhow::Result<(String, Vec<LimitRow>)> {
    let program_name = program.display();
    let output = Command::new(program).arg("--limits").output();
    let output = output.with_context(|| format!("run {program_name}"))?;
    if !output.status.success() {
        bail!(
            "{program_name} --limits failed: is it the same version as this program? {}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
    let limits = serde_json::from_slice(&output.stdout)
        .with_context(|| format!("parse the output of {program_name} --limits"))?;
    Ok((program_name.to_string(), limits))
}

impl ConfigReport {
    /// Retains only entries whose name contains `word`.
    fn retain_matching(&mut self, word: &str) {
        self.settings
            .retain(|setting| setting.key.to_lowercase().contains(word));
        self.limits
            .retain(|limit| format!("{} {}", limit.part, limit.name).to_lowercase().contains(word));
    }
}

fn print(report: &ConfigReport, is_unfiltered: bool) -> std::io::Result<()> {
    let setting = |entry: &Setting| -> Vec<Cell> {
        let tone = if entry.from.starts_with("line") {
            Tone::Good
        } else {
            Tone::Faint
        };
        vec![
            entry.key.as_str().into(),
            entry.value.as_str().into(),
            tone.cell(&entry.from),
        ]
    };
    if output::is_terminal() {
        output::line(&format!("settings of {}\n", report.of))?;
    }
    output::rows(&Rows {
        kind: Some("setting"),
        header: &["SETTING", "VALUE", "FROM"],
        rows: &report.settings.iter().map(setting).collect::<Vec<_>>(),
        empty_text: "no setting has that in its name",
    })?;
    output::gap()?;
    if let Some(from) = report.limits_from.as_ref().filter(|_| output::is_terminal()) {
        output::line(&format!("limits as reported by {from}\n"))?;
    }
    let limit = if output::is_terminal() {
        readable_cells
    } else {
        exact_cells
    };
    output::rows(&Rows {
        kind: Some("limit"),
        header: &["PART", "LIMIT", "VALUE", "PROTECTS"],
        rows: &report.limits.iter().map(limit).collect::<Vec<_>>(),
        empty_text: if is_unfiltered {
            "no limit is known"
        } else {
            "no limit has that in its name"
        },
    })
}

fn exact_cells(limit: &LimitRow) -> Vec<Cell> {
    let fields = [
        &limit.part,
        &limit.name,
        &limit.value.to_string(),
        &limit.unit,
        &limit.protects,
    ];
    fields.map(|field| field.as_str().into()).into()
}

fn readable_cells(limit: &LimitRow) -> Vec<Cell> {
    let value = match limit.unit.as_str() {
        "bytes" => output::bytes(limit.value),
        "ms" => format_duration(limit.value),
        "count" => limit.value.to_string(),
        unit => format!("{} {unit}", limit.value),
    };
    vec![
        limit.part.as_str().into(),
        limit.name.as_str().into(),
        value.into(),
        limit.protects.as_str().into(),
    ]
}

/// Formats a duration in the largest unit that is exact.
fn format_duration(ms: u64) -> String {
    let units = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "min"), (1_000, "s")];
    let exact_unit = units.iter().find(|(unit, _)| ms >= *unit && ms.is_multiple_of(*unit));
    exact_unit.map_or_else(|| format!("{ms} ms"), |(unit, name)| format!("{} {name}", ms / unit))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn setting(key: &str, value: &str) -> Setting {
        let (key, value, from) = (key.to_owned(), value.to_owned(), "default".to_owned());
        Setting { key, value, from }
    }

    #[test]
    fn node_with_different_settings_is_reported() {
        let file = [
            setting("cluster: groups", "16"),
            setting("cluster: admin_dir", "/here/admin"),
            setting("node n1: listeners: imap: port", "143"),
        ];
        let node = NodeSettings {
            node: "n2".to_owned(),
            version: "1".to_owned(),
            settings: vec![
                setting("cluster: groups", "8"),
                setting("cluster: admin_dir", "/there/admin"),
                setting("node n1: listeners: imap: port", "143"),
                setting("node n9: host", "elsewhere"),
            ],
            limits: Vec::new(),
        };
        let found = differences(&file, &node);
        let keys: Vec<&str> = found.iter().map(|difference| difference.key.as_str()).collect();
        assert_eq!(keys, ["cluster: groups", "node n9: host"]);
        assert_eq!((found[0].in_file.as_str(), found[0].in_node.as_str()), ("16", "8"));
    }

    #[test]
    fn durations_are_formatted_in_the_largest_exact_unit() {
        let formatted = [120, 1_000, 1_500, 600_000, 7_200_000, 5_184_000_000].map(format_duration);
        assert_eq!(formatted, ["120 ms", "1 s", "1500 ms", "10 min", "2 h", "60 d"]);
    }
}
