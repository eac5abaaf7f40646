//! Which traced calls make a message durable.

use std::path::PathBuf;

use chaos_tests::trace::{Call, acknowledgements, shelves_with_durable_copy};

const MARKER: &str = "marker-1";

fn calls(lines: &[&str]) -> Vec<Call> {
    let parse = |line: &&str| Call::parse(line).unwrap_or_else(|| panic!("{line}"));
    let mut calls: Vec<Call> = lines.iter().map(parse).collect();
    calls.sort_by_key(|call| call.began_us);
    calls
}

fn shelves(lines: &[&str]) -> usize {
    let end = r#"1.000100 recvfrom(5<TCP:[127.0.0.1:25->127.0.0.1:9]>, "marker-1\r\n.\r\n", 1024, 0, NULL, NULL) = 9 <0.000010>"#;
    let reply =
        r#"1.000900 sendto(5<TCP:[127.0.0.1:25->127.0.0.1:9]>, "250 2.0.0 ok\r\n", 14, 0, NULL, 0) = 14 <0.000010>"#;
    let calls = calls(&[&[end, reply], lines].concat());
    let all = acknowledgements(&calls, 25);
    assert_eq!(all.len(), 1);
    let dirs = ["/d/n1/shelf1", "/d/n2/shelf1"].map(PathBuf::from);
    shelves_with_durable_copy(&calls, &all[0], MARKER, &dirs).len()
}

#[test]
fn write_and_sync_between_data_and_reply_is_durable() {
    let found = shelves(&[
        r#"1.000200 write(3</d/n1/shelf1/db/1.log>, "x marker-1 x", 12) = 12 <0.000010>"#,
        "1.000300 fdatasync(3</d/n1/shelf1/db/1.log>) = 0 <0.000100>",
        r#"1.000250 pwrite64(3</d/n2/shelf1/db/7.log>, "marker-1", 8, 0) = 8 <0.000010>"#,
        "1.000300 fsync(3</d/n2/shelf1/db/7.log>) = 0 <0.000600>",
    ]);
    assert_eq!(found, 2);
}

#[test]
fn late_or_unrelated_syncs_do_not_count_as_durable() {
    let write = r#"1.000200 write(3</d/n1/shelf1/db/1.log>, "marker-1", 8) = 8 <0.000010>"#;
    for (what, lines) in [
        ("no sync", vec![write]),
        (
            "the sync ends after the reply",
            vec![write, "1.000300 fdatasync(3</d/n1/shelf1/db/1.log>) = 0 <0.000601>"],
        ),
        (
            "the sync begins before the write has ended",
            vec![write, "1.000209 fdatasync(3</d/n1/shelf1/db/1.log>) = 0 <0.000001>"],
        ),
        (
            "the sync fails",
            vec![
                write,
                "1.000300 fdatasync(3</d/n1/shelf1/db/1.log>) = -1 EIO (Input/output error) <0.000001>",
            ],
        ),
        (
            "another log is synced",
            vec![write, "1.000300 fdatasync(4</d/n1/shelf1/db/2.log>) = 0 <0.000001>"],
        ),
        (
            "another message is synced",
            vec![
                r#"1.000200 write(3</d/n1/shelf1/db/1.log>, "marker-2", 8) = 8 <0.000010>"#,
                "1.000300 fdatasync(3</d/n1/shelf1/db/1.log>) = 0 <0.000001>",
            ],
        ),
        (
            "a table is synced",
            vec![
                r#"1.000200 write(3</d/n1/shelf1/db/1.sst>, "marker-1", 8) = 8 <0.000010>"#,
                "1.000300 fdatasync(3</d/n1/shelf1/db/1.sst>) = 0 <0.000001>",
            ],
        ),
    ] {
        assert_eq!(shelves(&lines), 0, "{what}");
    }
}
