//! UW's formats MBX and MIX, intact and damaged.

use std::fs;

use crate::mail_files::harness::{Contents, Directory, SEPARATOR_SECONDS};

fn mbx(records: &[String]) -> String {
    format!(
        "{:\0<2048}{}",
        "*mbx*\r\n0000000700000009\r\n\r\nwork\r\n",
        records.concat()
    )
}

fn record(uid: u32, flag_bits: u32, text: &str) -> String {
    let size = text.len();
    format!(" 5-Jan-2015 11:00:00 +0100,{size};00000002{flag_bits:04x}-{uid:08x}\r\n{text}")
}

#[test]
fn mbx_skips_expunged_messages_and_numbers_new_ones() {
    let contents = Contents::of_file(mbx(&[
        record(2, 0x31, "a"),
        record(3, 0x8000, "b"),
        record(0, 0, "c\r\n"),
    ]));
    assert_eq!(contents.summary(), ["2 (\\Draft \\Seen work) a", "10 (work) c\r\n"]);
    assert_eq!((contents.uid_validity, contents.uid_next), (Some(7), 11));
    assert_eq!(contents.messages[0].date.utc_seconds, SEPARATOR_SECONDS);
    assert_eq!(contents.problems, []);
}

#[test]
fn mbx_goes_on_behind_damage() {
    let contents = Contents::of_file(mbx(&[
        record(1, 0, "a"),
        record(2, 0, "b").replace("Jan", "???"),
        record(3, 0, "c").replace(",1;", ",70;"),
        record(4, 0, "d"),
        record(5, 0, "efg").replace("efg", "e"),
    ]));
    assert_eq!(
        contents.summary(),
        ["1 (work) a", "3 (work) c", "4 (work) d", "5 (work) e"]
    );
    assert_eq!(contents.losses(), [true, true, true]);
}

#[test]
fn mbx_with_a_damaged_header_keeps_its_messages() {
    let contents = Contents::of_file(format!("{:\0<2048}{}", "", record(4, 1, "a")));
    assert_eq!(contents.summary(), ["1 (\\Seen) a"]);
    assert_eq!((contents.uid_validity, contents.losses()), (None, vec![false]));
}

/// A folder whose data file has the UIDs 1 to 4, of which 2 is expunged.
fn mix() -> Directory {
    let (mut index, mut data) = ("S00000001\r\n".to_owned(), String::new());
    for uid in 1..=4 {
        let line = format!(":msg:{uid:08x}:20150105110000+0100:00000002:\r\n");
        if uid != 2 {
            let (position, length) = (data.len(), line.len());
            index += &format!(":{uid:08x}:20150105110000+0100:00000002:0000000a:{position:08x}:{length:08x}:0:\r\n");
        }
        data += &format!("{line}m{uid}");
    }
    let directory = Directory::new();
    directory.write(
        "INBOX/.mixmeta",
        "S00000001\r\nV00000007\r\nL00000009\r\nKhome work\r\n",
    );
    directory.write("INBOX/.mixindex", index + "\0\0\0");
    directory.write("INBOX/.mixstatus", "S00000001\r\n:00000003:00000002:0005:00000001:\r\n");
    directory.write("INBOX/.mix0000000a", data);
    directory
}

#[test]
fn mix_has_the_messages_of_its_index() {
    let contents = Contents::of(&mix().open().folders[0]);
    assert_eq!(
        contents.summary(),
        ["1 () m1", "3 (\\Flagged \\Seen work) m3", "4 () m4"]
    );
    assert_eq!((contents.uid_validity, contents.uid_next), (Some(7), 10));
    assert_eq!(contents.problems, []);
}

#[test]
fn mix_goes_on_behind_damage() {
    let directory = mix();
    let data = fs::read_to_string(directory.path("INBOX/.mix0000000a")).unwrap();
    directory.write("INBOX/.mix0000000a", data.replace(":msg:00000003", ":msg:00000008"));
    fs::remove_file(directory.path("INBOX/.mixstatus")).unwrap();
    let contents = Contents::of(&directory.open().folders[0]);
    assert_eq!((contents.uids(), contents.losses()), (vec![1, 4], vec![false, true]));

    fs::remove_file(directory.path("INBOX/.mixindex")).unwrap();
    assert!(directory.open().folders[0].read().is_err_and(|problem| problem.is_loss));
}
