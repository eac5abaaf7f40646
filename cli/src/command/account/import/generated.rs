//! Generates first passwords, and keeps them in a file for the administrator to hand out.
//!
//! Invariant: a password is on disk before any account gets it. A repeated import appends to the file and reuses its passwords, so
//! the file is right wherever an import was interrupted.

use std::collections::HashMap;
use std::fs::{File, OpenOptions, Permissions};
use std::io::{Read, Write};
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

use admin_api::{ImportRow, Password};
use anyhow::Context;
use cluster_config::{generate_password, is_generated_password};
use user_files::sheet::{self, unescape_formula};

use crate::limits::GENERATED_PASSWORD_GROUPS;

const HEADINGS: &str = "address,password\r\n";

/// Gives each row a password, and saves the new ones in `path`. Returns how many were there already.
pub(super) fn assign_passwords<'r>(
    path: &Path,
    rows: impl Iterator<Item = &'r mut ImportRow>,
) -> anyhow::Result<usize> {
    let mut file = OpenOptions::new()
        .read(true)
        .append(true)
        .create(true)
        .mode(0o600)
        .open(path)?;
    let mut saved = String::new();
    file.read_to_string(&mut saved)?;
    // A crash may have left half a line. No account has that password.
    let complete = &saved[..saved.rfind('\n').map_or(0, |end| end + 1)];
    let known = parse(complete).filter(|known| saved.is_empty() || !known.is_empty());
    let mut known = known.context("it exists, and is not a file of generated passwords; name another file")?;
    file.set_len(complete.len() as u64)?;
    file.set_permissions(Permissions::from_mode(0o600))?;
    let known_count = known.len();
    let mut new_lines = Vec::new();
    for row in rows {
        let password = known.remove(&row.address).unwrap_or_else(|| {
            let password = generate_password(GENERATED_PASSWORD_GROUPS, |end| rand::random_range(..end));
            new_lines.push(vec![row.address.clone(), password.clone()]);
            password
        });
        row.password = Some(Password(password));
    }
    if saved.is_empty() {
        file.write_all(HEADINGS.as_bytes())?;
    }
    sheet::write(&file, b',', new_lines)?;
    file.sync_all()?;
    let parent = std::path::absolute(path)?
        .parent()
        .map(Path::to_owned)
        .unwrap_or_default();
    File::open(parent)?.sync_all()?;
    Ok(known_count - known.len())
}

/// Returns the password of each address, or `None` if the text has anything else than generated passwords.
pub(super) fn parse(text: &str) -> Option<HashMap<String, String>> {
    let entry = |record: csv::Result<csv::StringRecord>| {
        let record = record.ok()?;
        let (address, password) = (record.get(0)?, record.get(1)?);
        let is_generated = is_generated_password(password, GENERATED_PASSWORD_GROUPS);
        is_generated.then(|| (unescape_formula(address), password.to_owned()))
    };
    csv::Reader::from_reader(text.as_bytes()).records().map(entry).collect()
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    fn assign(path: &Path, addresses: &[&str]) -> anyhow::Result<Vec<String>> {
        let row = |address: &&str| ImportRow {
            address: (*address).to_owned(),
            ..ImportRow::default()
        };
        let mut rows: Vec<_> = addresses.iter().map(row).collect();
        assign_passwords(path, rows.iter_mut())?;
        Ok(rows.into_iter().map(|row| row.password.unwrap().0).collect())
    }

    #[test]
    fn repeated_import_reuses_passwords_and_drops_a_torn_line() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("passwords.csv");
        let ann = assign(&path, &["ann@a.org"]).unwrap().remove(0);
        fs::write(&path, fs::read_to_string(&path).unwrap() + "bob@a.org,ab").unwrap();
        let both = assign(&path, &["ann@a.org", "bob@a.org"]).unwrap();
        assert!(both[0] == ann && both[1].len() == 19 && both[1] != ann);
        let expected = format!("{HEADINGS}ann@a.org,{ann}\r\nbob@a.org,{}\r\n", both[1]);
        assert_eq!(fs::read_to_string(&path).unwrap(), expected);
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    }

    #[test]
    fn another_file_is_left_alone() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("people.csv");
        for text in [
            "address,name",
            "address,password\r\nann@a.org,secret\r\nbob@a.org,secret",
        ] {
            fs::write(&path, text).unwrap();
            assert!(assign(&path, &["ann@a.org"]).is_err());
            assert_eq!(fs::read_to_string(&path).unwrap(), text);
        }
    }
}
