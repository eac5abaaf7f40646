//! Fuzzes the readers of CSV, TSV, LDIF, member files, SSH keys, fstab, crypttab and mountinfo. Checks for no panic, that rows
//! come in the order of their lines, that a key survives being stored, and that a path survives being escaped.
#![no_main]

use std::os::unix::ffi::OsStrExt;

use libfuzzer_sys::fuzz_target;
use sheet::{Sheet, decode, unescape_formula};

// The source files are included, because their crates would bring in TLS, DNS and HTTP.
extern crate self as cluster_config;
#[allow(dead_code)]
#[path = "../../../node/crates/import/user-files/src/heading/mod.rs"]
mod heading;
#[allow(dead_code)]
#[path = "../../../node/crates/import/user-files/src/ldif.rs"]
mod ldif;
#[allow(dead_code, unused_imports)]
#[path = "../../../node/crates/import/user-files/src/members/mod.rs"]
mod members;
#[path = "../../../node/services/membership/src/shelves/mount_tables.rs"]
mod mount_tables;
#[allow(dead_code)]
#[path = "../../../node/crates/import/user-files/src/sheet.rs"]
mod sheet;
#[allow(dead_code)]
#[path = "../../../node/crates/import/user-files/src/ssh_key.rs"]
mod ssh_key;
#[allow(dead_code)]
#[path = "../../../cluster-config/src/text.rs"]
mod text;
mod limits {
    pub const FILE_BYTES_MAX: u64 = 1 << 20;
    pub const SHEET_TITLE_ROWS_MAX: usize = 10;
}

fn check_mount_tables(input: &[u8]) {
    for row in mount_tables::table_rows(input) {
        assert!(!row[0].starts_with(b"#") && row.iter().all(|field| !field.is_empty()));
    }
    let last_row = mount_tables::table_rows(input).last().unwrap_or_default();
    if let Some(point) = last_row.get(4) {
        let _ = mount_tables::is_mounted(input, &mount_tables::unescape(point));
    }
    assert!(mount_tables::mount_table(input).len() <= mount_tables::table_rows(input).count());
    let mut escaped = Vec::new();
    for byte in input {
        if byte.is_ascii_whitespace() || *byte == b'\\' {
            escaped.extend(format!("\\{byte:03o}").bytes());
        } else {
            escaped.push(*byte);
        }
    }
    assert_eq!(mount_tables::unescape(&escaped).as_os_str().as_bytes(), input);
}

fuzz_target!(|input: &[u8]| {
    check_mount_tables(input);
    let Ok(text) = decode(input, None) else { return };
    for key in ssh_key::parse_all(&text).into_iter().flatten() {
        assert_eq!(ssh_key::PublicKey::parse(&key.line).as_ref(), Ok(&key));
    }
    let records = ldif::parse(&text).unwrap_or_default();
    assert!(records.is_sorted_by(|one, next| one.line < next.line));
    let entries = members::parse("", &text).unwrap_or_default();
    assert!(entries.is_sorted_by(|one, next| one.0 < next.0));
    for member in entries.iter().filter_map(|(_, entry)| entry.as_ref().ok()) {
        assert!(member.address.contains('@'));
    }
    let score = |cells: &[String]| cells.iter().filter(|cell| cell.len() == 1).count();
    let Ok(Some(sheet)) = Sheet::parse(&text, score) else {
        return;
    };
    assert!(sheet.rows.is_sorted_by(|one, next| one.line < next.line));
    for row in &sheet.rows {
        assert!(row.line <= text.lines().count());
        assert!(row.cells.iter().all(|cell| unescape_formula(cell).len() <= cell.len()));
    }
});
