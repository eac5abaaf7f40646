//! The log over real files.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use proptest::prelude::*;
use tempfile::TempDir;

use super::limits::{LINE_BYTES_MAX, NAME_BYTES_MAX, READ_BYTES, RECORDS_QUEUED_MAX};
use super::*;

/// 2026-11-24, 20:00 UTC.
const TUESDAY_MS: u64 = 1_795_550_400_000;
const DAY_MS: u64 = 86_400_000;
/// A retention longer than the time between the tests' fixed dates and any date on which they run.
const LONG_DAYS: u32 = 1_000_000;

fn record(number: u64, recipient: &str) -> DeliveryRecord {
    DeliveryRecord {
        time_ms: TUESDAY_MS + number,
        id: format!("id-{number}"),
        node: "n1".to_owned(),
        protocol: "ESMTPS".to_owned(),
        peer: "192.0.2.1".to_owned(),
        tls: true,
        helo: Some("client.example".to_owned()),
        sender: "ann@example.org".to_owned(),
        recipient: recipient.to_owned(),
        accounts: Vec::new(),
        message_id: Some(format!("message-{number}@example.org")),
        bytes: 4_096,
        screened: None,
        outcome: LoggedOutcome::Accepted {
            account: 7,
            mailbox: Some(1),
            uid: Some(u32::try_from(number).unwrap() + 1),
            email: Some("M1".to_owned()),
            queued: false,
            first: None,
        },
        filtered: None,
        sent_by: None,
    }
}

fn open(dir: &TempDir) -> DeliveryLog {
    DeliveryLog::open(dir.path(), LONG_DAYS).unwrap()
}

async fn ids(log: &DeliveryLog, text: &str, limit: usize) -> Vec<String> {
    let found = log.search(Query::new(text, limit)).await.unwrap();
    found.records.into_iter().map(|record| record.id).collect()
}

#[tokio::test]
async fn a_record_is_found_by_id_message_id_and_part_of_an_address() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    let refused = LoggedOutcome::Refused {
        code: 550,
        enhanced: Some("5.1.1".to_owned()),
        text: "no such recipient here".to_owned(),
    };
    let other = DeliveryRecord {
        outcome: refused,
        helo: None,
        message_id: None,
        ..record(2, "Bob@Other.Test")
    };
    log.record(record(1, "user1@demo.test"));
    log.record(other.clone());
    for text in [
        "id-1",
        "ID-1",
        "message-1@example.org",
        "<message-1@example.org>",
        "user1@",
        "DEMO.test",
    ] {
        assert_eq!(ids(&log, text, 10).await, ["id-1"], "{text}");
    }
    for text in ["ann@example.org", "<ann@example.org>", ""] {
        assert_eq!(ids(&log, text, 10).await, ["id-2", "id-1"], "{text}");
    }
    for text in ["id-", "message-1", "carol", "user1@demo.test.longer"] {
        assert_eq!(ids(&log, text, 10).await, [""; 0], "{text}");
    }
    let found = log.search(Query::new("bob@other.test", 10)).await.unwrap();
    assert_eq!((found.records, found.is_complete), (vec![other], true));
}

#[tokio::test]
async fn the_newest_records_come_first_over_days_and_restarts() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    for number in 0..3 {
        log.record(DeliveryRecord {
            time_ms: TUESDAY_MS + number * DAY_MS,
            ..record(number, "a@demo.test")
        });
    }
    assert_eq!(ids(&log, "a@demo.test", 10).await, ["id-2", "id-1", "id-0"]);
    drop(log);
    let log = open(&dir);
    log.record(DeliveryRecord {
        time_ms: TUESDAY_MS + 2 * DAY_MS,
        ..record(3, "a@demo.test")
    });
    assert_eq!(ids(&log, "a@demo.test", 10).await, ["id-3", "id-2", "id-1", "id-0"]);
    let found = log.search(Query::new("a@demo.test", 2)).await.unwrap();
    assert_eq!((found.records.len(), found.is_complete), (2, false));
}

#[tokio::test]
async fn a_refusal_that_is_repeated_takes_two_lines() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    let refused = |number, recipient| DeliveryRecord {
        bytes: 0,
        outcome: LoggedOutcome::Refused {
            code: 550,
            enhanced: None,
            text: "no".to_owned(),
        },
        ..record(number, recipient)
    };
    log.record(refused(0, "b@demo.test"));
    (1..=1_000).for_each(|number| log.record(refused(number, "a@demo.test")));
    assert_eq!(ids(&log, "", 10).await, ["id-1000", "id-1", "id-0"]);
    let text = fs::read_to_string(dir.path().join(DIR).join("2026-11-24.jsonl")).unwrap();
    assert!(text.ends_with(",\"repeats\":998}\n"), "{text}");
}

#[tokio::test]
async fn only_the_owner_may_read_the_log() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    log.record(record(1, "a@demo.test"));
    log.flush().await;
    let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
    let log_dir = dir.path().join(DIR);
    assert_eq!(mode(&log_dir), 0o700);
    assert_eq!(mode(&log_dir.join("2026-11-24.jsonl")), 0o600);
}

#[tokio::test]
async fn only_expired_day_files_are_removed() {
    let dir = tempfile::tempdir().unwrap();
    let log_dir = dir.path().join(DIR);
    fs::create_dir(&log_dir).unwrap();
    let name = |name: &str| log_dir.join(name);
    for file in ["2000-01-01.jsonl", "2000-01-01.jsonl.gz", "2000-1-1.jsonl", "notes"] {
        fs::write(name(file), "").unwrap();
    }
    let log = DeliveryLog::open(dir.path(), 2).unwrap();
    for number in 0..3 {
        log.record(DeliveryRecord {
            time_ms: TUESDAY_MS + number * DAY_MS,
            ..record(number, "a@demo.test")
        });
    }
    log.flush().await;
    let mut remaining_files: Vec<_> = fs::read_dir(&log_dir)
        .unwrap()
        .map(|entry| entry.unwrap().file_name())
        .collect();
    remaining_files.sort_unstable();
    assert_eq!(
        remaining_files,
        [
            "2000-01-01.jsonl.gz",
            "2000-1-1.jsonl",
            "2026-11-25.jsonl",
            "2026-11-26.jsonl",
            "notes"
        ]
    );
}

#[tokio::test]
async fn line_truncated_by_a_crash_does_not_hide_other_lines() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    log.record(record(1, "a@demo.test"));
    log.flush().await;
    drop(log);
    let path = dir.path().join(DIR).join("2026-11-24.jsonl");
    let mut text = fs::read(&path).unwrap();
    let whole = text.clone();
    text.extend_from_slice(&whole[..whole.len() / 2]);
    fs::write(&path, text).unwrap();
    let log = open(&dir);
    log.record(record(2, "a@demo.test"));
    assert_eq!(ids(&log, "a@demo.test", 10).await, ["id-2", "id-1"]);
}

#[tokio::test]
async fn oversized_line_is_skipped() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    log.record(record(1, "a@demo.test"));
    log.flush().await;
    let path = dir.path().join(DIR).join("2026-11-24.jsonl");
    let mut text = fs::read(&path).unwrap();
    text.extend(std::iter::repeat_n(b'x', LINE_BYTES_MAX + 3 * READ_BYTES));
    text.push(b'\n');
    fs::write(&path, text).unwrap();
    log.record(record(2, "a@demo.test"));
    assert_eq!(ids(&log, "a@demo.test", 10).await, ["id-2", "id-1"]);
}

#[tokio::test]
async fn client_controlled_fields_are_truncated() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    let oversized = "\u{1}\u{e4}".repeat(LINE_BYTES_MAX);
    log.record(DeliveryRecord {
        helo: Some(oversized.clone()),
        message_id: Some(oversized.clone()),
        ..record(1, &oversized)
    });
    let found = log.search(Query::new("id-1", 1)).await.unwrap();
    let recipient = &found.records[0].recipient;
    assert!(recipient.len() <= NAME_BYTES_MAX && oversized.starts_with(recipient.as_str()));
}

#[test]
fn full_queue_drops_records_without_blocking() {
    let (commands, receiver) = mpsc::sync_channel(1);
    let inner = Arc::new(Inner {
        dir: PathBuf::new(),
        commands,
        traffic: TrafficCounter::default(),
    });
    let log = DeliveryLog { inner };
    for number in 0..RECORDS_QUEUED_MAX as u64 {
        log.record(record(number, "a@demo.test"));
    }
    let queued: Vec<_> = receiver.try_iter().collect();
    assert!(matches!(queued.as_slice(), [WriterCommand::Write(first)] if first.id == "id-0"));
}

#[tokio::test]
async fn unwritable_directory_does_not_block_callers() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    fs::remove_dir(dir.path().join(DIR)).unwrap();
    log.record(record(1, "a@demo.test"));
    log.flush().await;
    assert_eq!(
        log.search(Query::new("id-1", 1)).await.unwrap_err().kind(),
        io::ErrorKind::NotFound
    );
    fs::create_dir(dir.path().join(DIR)).unwrap();
    log.record(record(2, "a@demo.test"));
    assert_eq!(ids(&log, "", 10).await, ["id-2"]);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]
    #[test]
    fn every_line_is_read_from_the_end_whatever_its_length(lengths in prop::collection::vec(0_usize..100_000, 0..8)) {
        let dir = tempfile::tempdir().unwrap();
        let lines: Vec<String> = lengths.iter().map(|length| "x".repeat(*length)).collect();
        let path = dir.path().join("lines");
        fs::write(&path, lines.iter().map(|line| format!("{line}\n")).collect::<String>()).unwrap();
        let read = reader::lines_from_end(&path).unwrap();
        let expected: Vec<_> = lines.into_iter().rev().filter(|line| !line.is_empty()).collect();
        prop_assert_eq!(read, expected);
    }
}

#[tokio::test]
async fn search_filters_by_time_and_outcome_and_reports_where_the_log_begins() {
    let dir = tempfile::tempdir().unwrap();
    let log = open(&dir);
    assert_eq!(log.search(Query::new("", 9)).await.unwrap().begins_ms, None);
    for number in [0, DAY_MS, DAY_MS + 1, 2 * DAY_MS] {
        log.record(record(number, "bob@example.org"));
    }
    log.flush().await;
    let search = async |since_ms, before_ms, outcome: &str| {
        let filter = cluster_config::admin::TraceFilter {
            since_ms: Some(TUESDAY_MS + since_ms),
            before_ms: Some(TUESDAY_MS + before_ms),
            outcomes: vec![outcome.to_owned()],
            ..Default::default()
        };
        let found = log.search(Query::new("", 9).with_filter(filter)).await.unwrap();
        assert_eq!(found.begins_ms, Some(TUESDAY_MS));
        Vec::from_iter(found.records.iter().map(|record| record.time_ms - TUESDAY_MS))
    };
    assert_eq!(search(DAY_MS, 2 * DAY_MS, "accepted").await, [DAY_MS + 1, DAY_MS]);
    assert_eq!(
        search(DAY_MS + 1, 2 * DAY_MS + 1, "accepted").await,
        [2 * DAY_MS, DAY_MS + 1]
    );
    assert!(search(0, 3 * DAY_MS, "refused").await.is_empty());
}

#[tokio::test]
async fn sender_and_recipient_must_both_match_before_the_limit_applies() {
    let dir = TempDir::new().unwrap();
    let log = open(&dir);
    let pairs = [
        ("ann@example.org", "bob@example.org"),
        ("ann@example.org", "info@example.org"),
        ("", "bob@example.org"),
        ("bob@example.org", "ann@example.org"),
    ];
    for (number, (sender, recipient)) in (0..).zip(pairs) {
        let sender = sender.to_owned();
        log.record(DeliveryRecord {
            sender,
            ..record(number, recipient)
        });
    }
    log.flush().await;
    let newest = async |sender: &str, recipient: &str, account: Option<u64>| {
        let filter = cluster_config::admin::TraceFilter {
            sender: Some(sender.to_owned()),
            recipient: Some(recipient.to_owned()),
            ..Default::default()
        };
        let query = Query::new("", 1).with_filter(filter);
        let found = log
            .search(query.or_recipient_account(account.map(mail_model::AccountId)))
            .await;
        found.unwrap().records.pop().map(|record| record.id)
    };
    assert_eq!(newest("ANN@", "bob@", None).await.unwrap(), "id-0");
    assert_eq!(newest("ann@", "bob@example.org", Some(7)).await.unwrap(), "id-1");
    assert_eq!(newest("", "bob@", None).await.unwrap(), "id-2");
    assert_eq!(newest("bob@", "bob@", None).await, None);
}
