//! Where an export of cards or events goes: into a file for each account, or to standard output.

use std::fs::{self, File};
use std::io::{self, BufWriter, IsTerminal, Write, stdout};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;

use anyhow::ensure;
use mail_model::CollectionKind;

use super::files::directory_name;
use crate::command::transfer::accounts::{Person, ensure_distinct};

/// Returns the template for the path of each account, or `None` for standard output.
pub(in crate::command) fn template<'f>(
    file: Option<&'f str>,
    people: &[Person],
    kind: CollectionKind,
) -> anyhow::Result<Option<&'f str>> {
    let template = file.filter(|file| *file != "-");
    match template {
        Some(template) => ensure_distinct(people, |person| person.fill(template))?,
        None => ensure!(
            people.len() == 1,
            "each account needs a file of its own, as in '{}/{{address}}.{}'",
            directory_name(kind),
            kind.file_extension()
        ),
    }
    Ok(template)
}

/// Creates or empties a file that only its owner can read.
pub(in crate::command) fn create(path: &Path) -> io::Result<BufWriter<File>> {
    path.parent().map(fs::create_dir_all).transpose()?;
    let file = File::options()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(path)?;
    Ok(BufWriter::new(file))
}

pub(in crate::command) fn print(bytes: &[u8]) -> io::Result<()> {
    if stdout().is_terminal() {
        return stdout().write_all(for_terminal(bytes).as_bytes());
    }
    stdout().write_all(bytes)
}

/// Users write the items, so they may contain escape sequences.
fn for_terminal(bytes: &[u8]) -> String {
    crate::output::escaped(&String::from_utf8_lossy(bytes).replace("\r\n", "\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn card_cannot_control_the_terminal() {
        assert_eq!(for_terminal(b"FN:\x1b[2J\rA\r\n"), "FN:\\u{1b}[2J\\u{d}A\n");
    }
}
