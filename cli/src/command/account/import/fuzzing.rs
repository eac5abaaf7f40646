//! Reads any text as a table of accounts, as LDIF and as generated passwords, and checks the results. No I/O.

use std::collections::HashMap;

use jiff::civil::Date;
use mail_model::{Address, SASL_TEXT_BYTES_MAX};
use user_files::date::DateOrder;
use user_files::sheet;

use super::table::{Entry, ReadOptions, Table, address_key, parse_password};
use super::{entries, generated};

const OWN_DOMAIN: &str = "a.test";
const NOW_MS: u64 = 1_800_000_000_000;

pub(in crate::command) fn read_as_every_format(text: &str) {
    let options = ReadOptions {
        date_order: [None, Some(DateOrder::Dmy), Some(DateOrder::Mdy)][text.len() % 3],
        domains: &[OWN_DOMAIN.to_owned()],
        now_ms: NOW_MS,
        ignores_posix: false,
    };
    check_table(text, &options);
    check_ldif(text, &options);
    check_generated_passwords(text);
    // An error never quotes a password, and an accepted password is not changed.
    let password = format!("s3cret{text}");
    match parse_password(&password) {
        Ok(parsed) => assert_eq!(parsed.0, password),
        Err(error) => assert!(!error.contains("s3cret")),
    }
}

fn check_table(text: &str, options: &ReadOptions<'_>) {
    let Ok(table) = Table::parse(text, options) else { return };
    check_accounts(&table);
    for Entry { row, .. } in &table.entries {
        let targets = row.forwarding.iter().flat_map(|forwarding| &forwarding.targets);
        let mut addresses = row.aliases.iter().chain([&row.address]).chain(targets);
        assert!(addresses.all(|address| Address::new(address).is_ok()));
    }
    // A POSIX attribute never decides whether its account is imported.
    let without_posix = ReadOptions {
        ignores_posix: true,
        ..*options
    };
    let lines = |table: &Table| Vec::from_iter(table.entries.iter().map(|entry| entry.line));
    assert_eq!(
        Table::parse(text, &without_posix).ok().as_ref().map(lines),
        Some(lines(&table))
    );
}

fn check_ldif(text: &str, options: &ReadOptions<'_>) {
    let Ok((table, _)) = entries::parse(text, None, options) else {
        return;
    };
    check_accounts(&table);
    let suffix = format!("@{OWN_DOMAIN}");
    for Entry { row, .. } in &table.entries {
        // The state of a login at another system never unlocks an account.
        assert_ne!(row.settings.is_locked, Some(false));
        assert!(row.aliases.iter().all(|alias| alias.ends_with(&suffix)));
    }
}

fn check_accounts(table: &Table) {
    assert!(table.entries.is_sorted_by_key(|entry| entry.line));
    let mut owners = HashMap::new();
    for Entry { line, row } in &table.entries {
        for address in row.aliases.iter().chain([&row.address]) {
            let first_line = *owners.entry(address_key(address)).or_insert(line);
            assert_eq!(first_line, line, "two accounts have one address");
        }
        if let Some(password) = &row.password {
            assert!(row.password_hash.is_none());
            assert!((1..=SASL_TEXT_BYTES_MAX).contains(&password.0.len()) && !password.0.contains(char::is_control));
        }
        let end_date = row.settings.end_date.as_deref().unwrap_or_default();
        assert!(end_date.is_empty() || end_date.parse::<Date>().is_ok());
    }
}

/// A repeated import finds each password that it has written.
fn check_generated_passwords(text: &str) {
    let Some(passwords) = generated::parse(text) else {
        return;
    };
    let rows = passwords
        .iter()
        .map(|(address, password)| vec![address.clone(), password.clone()]);
    let mut file = b"address,password\r\n".to_vec();
    sheet::write(&mut file, b',', Vec::from_iter(rows)).expect("memory is writable");
    assert_eq!(generated::parse(&String::from_utf8_lossy(&file)), Some(passwords));
}
