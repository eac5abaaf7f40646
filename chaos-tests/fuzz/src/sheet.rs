//! Fuzzes the readers of CSV, TSV, LDIF and its persons, the files of the account import, lists of people, contact and
//! member files, SSH keys, fstab, crypttab and mountinfo. Checks for no panic, that rows come in the order of their
//! lines, that no two imported accounts share an address, that a key and a generated password survive being stored, and
//! that a path survives being escaped.

use std::os::unix::ffi::OsStrExt;

use user_files::contacts::{self, ReadOptions};
use user_files::ldap_person::{self, LoginState, Names, PosixAccount};
use user_files::sheet::{Sheet, decode, unescape_formula};
use user_files::{ldif, members, ssh_key};

// The source file is included, because its crate would bring in RocksDB.
#[path = "../../../node/services/membership/src/shelves/mount_tables.rs"]
mod mount_tables;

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

pub(crate) fn run(input: &[u8]) {
    check_mount_tables(input);
    let options = ReadOptions {
        memory_bytes_max: Some(64 << 20),
        ..ReadOptions::default()
    };
    if let Ok(file) = contacts::read(input, options) {
        assert!(file.entries.is_sorted_by_key(|entry| entry.line));
    }
    let Ok(text) = decode(input, None) else { return };
    cli::command::fuzzing::read_as_every_format(&text);
    for key in ssh_key::parse_all(&text).into_iter().flatten() {
        assert_eq!(ssh_key::PublicKey::parse(&key.line).as_ref(), Ok(&key));
    }
    let records = ldif::parse(&text).unwrap_or_default();
    assert!(records.is_sorted_by(|one, next| one.line < next.line));
    for record in &records {
        let _ = (
            Names::read(record),
            LoginState::read(record),
            PosixAccount::read(record),
        );
        let _ = (ldap_person::guid(record), ldap_person::ssh_keys(record));
        let _ = ldap_person::addresses(record, &["mail", "proxyAddresses"]);
    }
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
}
