//! Measures a node's memory, open files and threads, and the disk use of the cluster, and checks that they have stopped growing.
//!
//! The first half of a run fills the caches. The check compares the median of the third quarter with that of the fourth, so that a
//! compaction or a rebuild during a few samples does not count as growth. The cache of open packs fills more slowly than that, so
//! packs count as open files only beyond its size.

use std::fmt;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use shelf::limits::OPEN_PACKS_MAX;

use crate::campaign::Violation;
use crate::campaign::limits::{SHELVES, SOAK_JUDGED_DURATION_MIN};
use crate::process::Cluster;

/// The name of each value of a [`Sample`], and the percentage by which it may grow from one quarter to the next. The disks keep the
/// delivery log and the records that recognize a resent message for days, so they grow slightly.
const RESOURCES: [(&str, u64); 4] = [
    ("MiB of memory", 10),
    ("open files", 10),
    ("threads", 10),
    ("MiB on all shelves", 3),
];

/// The use of each resource at one time: memory, open files, threads and disk.
#[derive(Clone, Copy, Debug, Default)]
pub struct Sample(pub [u64; RESOURCES.len()]);

impl Sample {
    pub(super) fn take(cluster: &Cluster, node: u16) -> Self {
        let process = format!("/proc/{}", cluster.pid(node));
        let status = fs::read_to_string(format!("{process}/status")).expect("the node runs");
        let field = |name: &str| -> u64 {
            let value = status.lines().find_map(|line| line.strip_prefix(name));
            let number = value.and_then(|value| value.split_whitespace().next()?.parse().ok());
            number.expect("the kernel reports it")
        };
        let descriptors = fs::read_dir(format!("{process}/fd")).expect("the node runs");
        let paths = Vec::from_iter(descriptors.filter_map(|entry| fs::read_link(entry.ok()?.path()).ok()));
        // A deleted pack counts as a leak: the kernel then adds " (deleted)" to its path.
        let is_pack = |path: &&PathBuf| path.extension().is_some_and(|extension| extension == "pack");
        let packs = paths.iter().filter(is_pack).count();
        let files = paths.len() - packs.min(OPEN_PACKS_MAX * usize::from(SHELVES));
        let shelves = cluster
            .nodes()
            .flat_map(|node| (1..=SHELVES).map(move |shelf| cluster.shelf(node, shelf)));
        let disk_bytes: u64 = shelves.map(|shelf| shelf.used_bytes()).sum();
        Self([
            field("RssAnon:") >> 10,
            files as u64,
            field("Threads:"),
            disk_bytes >> 20,
        ])
    }
}

impl fmt::Display for Sample {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let values = self.0.iter().zip(RESOURCES);
        let values = Vec::from_iter(values.map(|(value, (name, _))| format!("{value} {name}")));
        f.write_str(&values.join(", "))
    }
}

/// The samples of a run, each with its time since the start.
#[derive(Debug, Default)]
pub struct Usage(Vec<(Duration, Sample)>);

impl Usage {
    /// Adds the latest sample.
    pub fn add(&mut self, time: Duration, sample: Sample) {
        self.0.push((time, sample));
    }

    fn duration(&self) -> Duration {
        self.0.last().map_or(Duration::ZERO, |(time, _)| *time)
    }

    /// The medians of a quarter of the run, from 1 to 4. `None` if that has no sample.
    fn median(&self, quarter: u32) -> Option<Sample> {
        let (start, end) = (self.duration() * (quarter - 1) / 4, self.duration() * quarter / 4);
        let samples = self.0.iter().filter(|(time, _)| start < *time && *time <= end);
        let mut median = Sample::default();
        for (index, value) in median.0.iter_mut().enumerate() {
            let mut values = Vec::from_iter(samples.clone().map(|(_, sample)| sample.0[index]));
            values.sort_unstable();
            *value = *values.get(values.len() / 2)?;
        }
        Some(median)
    }

    /// Checks a run that is long enough.
    ///
    /// # Errors
    /// If a resource has grown in the second half, or a quarter of that half has no sample.
    pub fn check(&self) -> Result<(), Violation> {
        if self.duration() < SOAK_JUDGED_DURATION_MIN {
            return Ok(());
        }
        let Some((third, fourth)) = self.median(3).zip(self.median(4)) else {
            return Err(Violation(format!("a quarter of the run has no sample\n{self}")));
        };
        for ((before, after), (name, percent)) in third.0.into_iter().zip(fourth.0).zip(RESOURCES) {
            if after * 100 > before * (100 + percent) {
                return Err(Violation(format!(
                    "{before} {name} have grown to {after}, by more than {percent} %\n{self}"
                )));
            }
        }
        Ok(())
    }
}

impl fmt::Display for Usage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for quarter in 1..=4 {
            if let Some(median) = self.median(quarter) {
                writeln!(f, "median of quarter {quarter}: {median}")?;
            }
        }
        if self.duration() < SOAK_JUDGED_DURATION_MIN {
            let minutes = SOAK_JUDGED_DURATION_MIN.as_secs() / 60;
            writeln!(
                f,
                "Growth was not checked, because that needs a run of {minutes} minutes."
            )?;
        }
        Ok(())
    }
}
