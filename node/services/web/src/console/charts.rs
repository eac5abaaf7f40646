//! Draws the history of mail, spam, queue and space, and lists the same numbers as text.

use admin_api::{Statistics, StatisticsPoint};
use inspect::amounts;

/// The size of the `viewBox` in `charts.html`.
const WIDTH: f64 = 1_000.0;
const HEIGHT: f64 = 100.0;

pub(super) struct Charts {
    pub(super) charts: Vec<Chart>,
    /// The labels at the ends of the time axis.
    pub(super) first: String,
    pub(super) last: String,
    pub(super) columns: [&'static str; 6],
    /// The newest first.
    pub(super) rows: Vec<[String; 6]>,
}

/// A line chart whose series share one scale.
pub struct Chart {
    pub(super) title: &'static str,
    /// The value at the upper edge.
    pub top: String,
    /// What screen readers say instead.
    pub description: String,
    /// Its lines.
    pub series: Vec<Series>,
}

/// One line of a chart.
pub struct Series {
    pub(super) summary: String,
    /// SVG paths.
    pub line: String,
    pub(super) area: String,
}

impl Charts {
    /// `label` formats a time in milliseconds.
    pub(super) fn new(statistics: &Statistics, label: impl Fn(u64) -> String) -> Self {
        let points = &statistics.points;
        let time = |point: &StatisticsPoint| label(point.at_s.saturating_mul(1_000));
        let values = |value: fn(&StatisticsPoint) -> u64| Vec::from_iter(points.iter().map(value));
        let total = |name: &str, values: Vec<u64>| (format!("{} {name}", values.iter().sum::<u64>()), values);
        let (queued, used) = (values(|point| point.queued), values(|point| point.used_bytes));
        let size = points.iter().map(|point| point.total_bytes).max().unwrap_or(0);
        let longest = format!("at most {} waiting", queued.iter().max().unwrap_or(&0));
        let used_now = match size {
            0 => "not measured yet".to_owned(),
            _ => format!("{} used", amounts::bytes(used.last().copied().unwrap_or(0))),
        };
        let mail = vec![
            total("received", values(|point| point.received)),
            total("sent", values(|point| point.sent)),
        ];
        let spam = total("refused or put into Junk", values(|point| point.spam));
        let row = |point: &StatisticsPoint| {
            let [received, sent, spam, queued] =
                [point.received, point.sent, point.spam, point.queued].map(|count| count.to_string());
            [
                time(point),
                received,
                sent,
                spam,
                queued,
                amounts::bytes(point.used_bytes),
            ]
        };
        Self {
            charts: vec![
                Chart::new("Mail in and out", mail, None),
                Chart::new("Spam", vec![spam], None),
                Chart::new("Queue", vec![(longest, queued)], None),
                Chart::new("Space", vec![(used_now, used)], Some(size)),
            ],
            first: points.first().map(time).unwrap_or_default(),
            last: points.last().map(time).unwrap_or_default(),
            columns: ["From", "In", "Out", "Spam", "Queue", "Space"],
            rows: points.iter().rev().map(row).collect(),
        }
    }
}

impl Chart {
    /// With `size_bytes` the values are bytes, and the scale ends there.
    pub fn new(title: &'static str, series: Vec<(String, Vec<u64>)>, size_bytes: Option<u64>) -> Self {
        let largest = series.iter().flat_map(|(_, values)| values).max().copied().unwrap_or(0);
        let top = size_bytes.map_or_else(|| round_up(largest), |size| size.max(largest));
        let summaries = Vec::from_iter(series.iter().map(|(summary, _)| summary.as_str())).join(", ");
        let draw = |(summary, values): (String, Vec<u64>)| {
            let line = path(&values, top);
            Series {
                summary,
                area: format!("{line}V{HEIGHT}H0z"),
                line,
            }
        };
        Self {
            title,
            top: size_bytes.map_or_else(|| top.to_string(), |_| amounts::bytes(top)),
            description: format!("{title}: {summaries}"),
            series: series.into_iter().map(draw).collect(),
        }
    }
}

/// The next of 5, 10, 20, 50, 100 and so on.
fn round_up(value: u64) -> u64 {
    let steps = (0..18).flat_map(|power| [5, 10, 20].map(|factor| factor * 10_u64.pow(power)));
    steps.filter(|step| *step >= value).min().unwrap_or(value)
}

/// The SVG path through `values`, on a scale from zero to `top`.
pub fn path(values: &[u64], top: u64) -> String {
    let step = WIDTH / values.len().saturating_sub(1).max(1) as f64;
    let point = |(index, value): (usize, &u64)| {
        let height = HEIGHT * *value as f64 / top.max(1) as f64;
        format!("{:.0} {:.1}", index as f64 * step, HEIGHT - height)
    };
    format!("M{}", Vec::from_iter(values.iter().enumerate().map(point)).join("L"))
}
