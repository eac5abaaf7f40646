//! The committed instruction counts, in `benches/micro-baseline.txt`: a line for each path, its name and its count.

use std::collections::BTreeMap;
use std::fs;

use anyhow::{Context, ensure};

use crate::limits::INSTRUCTION_RATIO_MAX;
use crate::report::format_number;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/micro-baseline.txt");

/// Instructions of one run of each path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Baseline(BTreeMap<String, u64>);

impl Baseline {
    pub(super) fn read() -> anyhow::Result<Self> {
        Self::parse(&fs::read_to_string(FILE).with_context(|| format!("read {FILE}"))?)
    }

    fn parse(text: &str) -> anyhow::Result<Self> {
        let line = |line: &str| {
            let (name, count) = line.split_once(' ').context("a line without a count")?;
            let count = count
                .trim()
                .parse()
                .with_context(|| format!("read {line:?} of {FILE}"))?;
            Ok((name.to_owned(), count))
        };
        text.lines().map(line).collect::<anyhow::Result<_>>().map(Self)
    }

    pub(super) fn write(&self) -> anyhow::Result<()> {
        let lines = self.0.iter().map(|(name, count)| format!("{name} {count}\n"));
        fs::write(FILE, lines.collect::<String>()).with_context(|| format!("write {FILE}"))
    }

    pub(super) fn set(&mut self, name: &str, count: u64) {
        self.0.insert(name.to_owned(), count);
    }

    pub(super) fn get(&self, name: &str) -> Option<u64> {
        self.0.get(name).copied()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (&str, u64)> {
        self.0.iter().map(|(name, count)| (name.as_str(), *count))
    }

    /// Returns a copy in which the counts of `newer` take precedence.
    pub(super) fn with(&self, newer: &Self) -> Self {
        let mut counts = self.0.clone();
        counts.extend(newer.0.clone());
        Self(counts)
    }

    /// # Errors
    /// When the count of a path in `current` exceeds [`INSTRUCTION_RATIO_MAX`] times its baseline.
    pub(super) fn ensure_no_regression(&self, current: &Self) -> anyhow::Result<()> {
        let regressions = current.iter().filter_map(|(name, count)| {
            let factor = count_ratio(self.get(name)?, count)?;
            (factor > INSTRUCTION_RATIO_MAX).then(|| {
                format!(
                    "{name} takes {} times its baseline instruction count",
                    format_number(factor)
                )
            })
        });
        let regressions: Vec<String> = regressions.collect();
        ensure!(
            regressions.is_empty(),
            "{}: make it cheaper, or write a new baseline with --update and say why",
            regressions.join(", ")
        );
        Ok(())
    }
}

/// Returns `now / before`, or `None` if `before` is zero.
pub(super) fn count_ratio(before: u64, now: u64) -> Option<f64> {
    #[expect(clippy::cast_precision_loss, reason = "numbers of instructions")]
    let times = now as f64 / before as f64;
    (before > 0).then_some(times)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn regression_error_names_the_path() {
        let before = Baseline::parse("a 1000\nb 1000\n").unwrap();
        let now = |a, b| Baseline::parse(&format!("a {a}\nb {b}\nnew 7\n")).unwrap();
        before.ensure_no_regression(&now(1_090, 10)).unwrap();
        let error = before.ensure_no_regression(&now(1_000, 1_110)).unwrap_err().to_string();
        assert!(
            error.starts_with("b takes 1.11 times its baseline instruction count"),
            "{error}"
        );
        assert_eq!(before.with(&now(1, 2)), now(1, 2));
        assert!(Baseline::parse("a many\n").is_err());
    }
}
