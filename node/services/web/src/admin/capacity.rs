//! The latest recorded measurement of space, as bars for the administration page.

use admin_api::{CapacityReport, SpaceRow};
use cluster_directory::Read;
use inspect::amounts;
use inspect::capacity::{describe_days, describe_growth, describe_loss};
use inspect::limits::FULL_SOON_DAYS;
use mail_model::Level;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};

use crate::Site;
use crate::limits::CAPACITY_DOMAINS_SHOWN_MAX;

/// What the page shows.
pub(super) struct CapacityPicture {
    pub(super) measured_ms: u64,
    /// Each table with the heading of its first column.
    pub(super) tables: [(&'static str, Vec<Bar>); 3],
    /// For each outcome of the loss of a node, a sentence that names the nodes.
    pub(super) losses: Vec<String>,
}

/// One row. Its lengths are thousandths of the longest bar of its table.
pub struct Bar {
    pub(super) name: String,
    pub(super) amount: String,
    pub(super) growth: String,
    /// The length of the whole bar.
    pub size: u64,
    /// The length of the used part.
    pub used: u64,
    /// The used length after [`FULL_SOON_DAYS`] of growth.
    pub projected: u64,
    pub(super) is_full_soon: bool,
}

impl CapacityPicture {
    /// `None` if there is no measurement, or the directory does not answer.
    pub(super) async fn read(site: &Site, deadline: Instant) -> Option<Self> {
        if !site.node.machines.has_reached(Level::CAPACITY) {
            return None;
        }
        let (directory, node) = (&site.context.directory, site.node.clone());
        let reads = async { tokio::try_join!(directory.topology(Read::Local), directory.growth(Read::Local)) };
        let (topology, growth) = timeout_at(deadline, Box::pin(reads)).await.ok()?.ok()?;
        let topology = topology.filter(|topology| topology.capacity.usage.measured_ms > 0)?;
        let measured_ms = topology.capacity.usage.measured_ms;
        let report = spawn_blocking(move || membership::capacity::report(&node, &topology, &growth));
        Some(Self::new(&report.await.ok()?, measured_ms))
    }

    fn new(report: &CapacityReport, measured_ms: u64) -> Self {
        let shelves = report.shelves.iter().map(|row| match &row.class {
            Some(class) => (format!("{} ({class})", row.shelf), row.space),
            None => (row.shelf.clone(), row.space),
        });
        let classes =
            (report.classes.iter()).map(|row| (row.class.as_deref().unwrap_or("no class").to_owned(), row.space));
        let domains = report.domains.iter().take(CAPACITY_DOMAINS_SHOWN_MAX).map(|row| {
            let space = SpaceRow {
                used_bytes: row.mail_bytes,
                growth_bytes: row.growth_bytes,
                ..SpaceRow::default()
            };
            (row.domain.clone(), space)
        });
        let mut nodes = Vec::from_iter(&report.nodes);
        nodes.sort_by_key(|row| row.loss);
        let losses = nodes.chunk_by(|one, next| one.loss == next.loss).map(|rows| {
            let names = Vec::from_iter(rows.iter().map(|row| row.node.as_str()));
            format!("If {} is lost, {}.", names.join(" or "), describe_loss(rows[0].loss))
        });
        Self {
            measured_ms,
            tables: [
                ("Shelf", bars(shelves.collect())),
                ("Class", bars(classes.collect())),
                ("Domain", bars(domains.collect())),
            ],
            losses: losses.collect(),
        }
    }
}

/// A row of size 0, such as a domain, has no limit.
pub fn bars(rows: Vec<(String, SpaceRow)>) -> Vec<Bar> {
    let projected_bytes = |space: &SpaceRow| {
        let growth_bytes = space.growth_bytes.unwrap_or(0).max(0).unsigned_abs();
        let bytes = space
            .used_bytes
            .saturating_add(growth_bytes.saturating_mul(FULL_SOON_DAYS));
        if space.size_bytes == 0 {
            bytes
        } else {
            bytes.min(space.size_bytes)
        }
    };
    let lengths = rows
        .iter()
        .map(|(_, space)| space.size_bytes.max(projected_bytes(space)));
    let longest = lengths.max().unwrap_or(0).max(1);
    let length = |bytes: u64| (1_000.0 * bytes as f64 / longest as f64).round() as u64;
    let bar = |(name, space): (String, SpaceRow)| Bar {
        name,
        amount: match space.size_bytes {
            0 => amounts::bytes(space.used_bytes),
            size_bytes => format!("{}% of {}", space.used_percent(), amounts::bytes(size_bytes)),
        },
        growth: match space.days_until_full {
            Some(days) => format!(
                "{}; full in {}",
                describe_growth(space.growth_bytes),
                describe_days(days)
            ),
            None => describe_growth(space.growth_bytes),
        },
        size: length(space.size_bytes),
        used: length(space.used_bytes),
        projected: length(projected_bytes(&space)),
        is_full_soon: space.days_until_full.is_some_and(|days| days <= FULL_SOON_DAYS),
    };
    rows.into_iter().map(bar).collect()
}
