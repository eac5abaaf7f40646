//! The query by span finds exactly the events that overlap a period, and reads few rows for that.

use std::collections::{BTreeMap, BTreeSet};

use mailstore::command::{ItemCondition, PutItem};
use mailstore::key;
use mailstore::limits::DETAILS_BYTES;
use mailstore::query::{ListEventsInSpan, SpanCursor};
use mailstore::record::Span;
use mailstore::testing::{ANN, Cluster, MailReplica};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::builders::{DAY, DEFAULT, change, delete, during, event};
use super::{new_group, run};
use crate::contacts::Group;

fn found_in(group: &Group, span: Span) -> BTreeSet<String> {
    let query = ListEventsInSpan {
        account: ANN,
        calendar: DEFAULT,
        span,
        after: None,
        with_data: false,
    };
    let page = group.replica.run_query(query).unwrap();
    page.into_iter().map(|item| item.row.uid).collect()
}

/// Its length is at or next to the bound of a class.
fn random_span(rng: &mut StdRng) -> Span {
    let start = rng.random_range(-40..40_i64) * 2 * DAY + rng.random_range(-1..=1_i64);
    let days: i64 = [1, 4, 32, 256, 2_048, 3_000][rng.random_range(0..6_usize)];
    let end = start + days * DAY + rng.random_range(-1..=1_i64);
    match rng.random_range(0..12) {
        0 => Span { start, end: i64::MAX },
        1 => Span { start: i64::MIN, end },
        2 => Span::ALL,
        _ => Span { start, end },
    }
}

#[test]
fn the_index_agrees_with_a_comparison_of_all_spans() {
    let (mut group, mut rng) = (new_group(), StdRng::seed_from_u64(28));
    for round in 0..3 {
        // The same text with another span is a change too.
        let mut events = BTreeMap::from_iter((0..80).map(|number: u32| (number.to_string(), random_span(&mut rng))));
        let puts = (events.iter()).map(|(uid, span)| during(span.start, span.end, event(DEFAULT, uid, "text")));
        group.run(change(puts));
        group.operate(delete(DEFAULT, &round.to_string()));
        events.remove(&round.to_string());
        let edges = events.values().flat_map(|span| [span.start, span.end]);
        let seconds = edges.flat_map(|edge| [edge.saturating_sub(1), edge]).map(|start| Span {
            start,
            end: start.saturating_add(1),
        });
        for wanted in seconds.chain([Span::ALL]) {
            let overlapping = (events.iter()).filter(|(_, span)| span.start < wanted.end && span.end > wanted.start);
            let expected = BTreeSet::from_iter(overlapping.map(|(uid, _)| uid.clone()));
            assert_eq!(found_in(&group, wanted), expected, "{wanted:?}");
        }
        group.check();
    }
}

#[test]
fn a_week_reads_few_rows_among_the_events_of_years() {
    let mut group = new_group();
    let daily = (0..1_000_i64).map(|day| PutItem {
        condition: ItemCondition::absent(),
        ..during(day * DAY, day * DAY + 3_600, event(DEFAULT, &day.to_string(), "text"))
    });
    group.run(change(daily));
    group.operate(during(0, i64::MAX, event(DEFAULT, "weekly", "text")));
    let week = Span {
        start: 500 * DAY,
        end: 507 * DAY,
    };
    assert_eq!(found_in(&group, week).len(), 8);
    let ranges = Vec::from_iter(key::calendars::event_spans(ANN, DEFAULT, week));
    let is_read = |row_key: &Vec<u8>| {
        let mut ranges = ranges.iter();
        ranges.any(|range| range.from <= *row_key && range.to.as_ref().is_some_and(|to| row_key < to))
    };
    assert_eq!(group.replica.rows().iter().filter(|(key, _)| is_read(key)).count(), 12);
}

#[tokio::test]
async fn pages_continue_across_the_classes() {
    let (_, ann) = Cluster::with_account(ANN).await;
    let text = "x".repeat(DETAILS_BYTES / 2);
    let spans = [
        ("a", 0, DAY),
        ("b", 1, DAY),
        ("c", -DAY, 9 * DAY),
        ("d", i64::MIN, i64::MAX),
    ];
    run(
        &ann,
        spans.map(|(name, start, end)| during(start, end, event(DEFAULT, name, &text))),
    )
    .await;
    let (mut names, mut after) = (Vec::new(), None);
    while let [item] = &ann.events_in_span(DEFAULT, Span::ALL, after, true).await.unwrap()[..] {
        names.push(item.row.uid.clone());
        after = Some(SpanCursor::after(&item.row));
    }
    assert_eq!(names, ["a", "b", "c", "d"]);
}
