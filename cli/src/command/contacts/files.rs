//! Address books beside exported mail: a directory with a `.vcf` file for each book.

use std::fs::{DirBuilder, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use admin_api::{ListBooks, StoredCard};
use mail_transfer::Error;

use super::calls::Books;
use crate::admin_client::AdminClient;
use crate::command::transfer::accounts::Person;
use crate::command::transfer::endpoint::from_call_error;
use crate::shell;

pub(super) fn write_vcards<'c>(
    mut output: impl Write,
    cards: impl IntoIterator<Item = &'c StoredCard>,
) -> io::Result<()> {
    for card in cards {
        let [text, line_end] = vcard::file_parts(&card.vcard);
        write!(output, "{text}{line_end}")?;
    }
    output.flush()
}

/// Writes the books of an account into the new directory `dir`, if it has cards. Returns a note for the report.
pub(in crate::command) async fn export(
    client: &AdminClient,
    person: &Person,
    dir: &Path,
) -> Result<Option<String>, Error> {
    let account = person.address.to_string();
    // Neither a mailing list nor a cluster below level 19 has address books.
    if client
        .call_any(&ListBooks { account })
        .await
        .is_err_and(|error| error.is_refusal() || error.is_unknown_call())
    {
        return Ok(None);
    }
    let books = Books::fetch(client, person)
        .await
        .map_err(|error| from_call_error(&error))?;
    if books.cards.is_empty() {
        return Ok(None);
    }
    write_books(&books, dir)
        .map_err(|error| Error::Permanent(format!("write the address books to {}: {error}", dir.display())))?;
    Ok(Some(format!("contacts in {}: {}", dir.display(), books.cards.len())))
}

fn write_books(books: &Books, dir: &Path) -> io::Result<()> {
    DirBuilder::new().mode(0o700).create(dir)?;
    for book in &books.books {
        let mut cards = books
            .cards
            .iter()
            .filter(|card| card.location.book == book.id)
            .peekable();
        if cards.peek().is_none() {
            continue;
        }
        let file = create_file(dir, &book.title)?;
        write_vcards(BufWriter::new(&file), cards)?;
        file.sync_all()?;
    }
    File::open(dir)?.sync_all()
}

/// Creates a file in `dir` that `*.vcf` matches, and whose name `contacts import` does not take as a template.
fn create_file(dir: &Path, title: &str) -> io::Result<File> {
    // Room for the suffix, within the 255 bytes of a file name.
    let title = if title.is_empty() {
        "_"
    } else {
        &title[..title.floor_char_boundary(150)]
    };
    let stem = title.replace(
        |letter: char| matches!(letter, '/' | '.' | '{') || letter.is_control(),
        "_",
    );
    let (mut name, mut number) = (format!("{stem}.vcf"), 1);
    loop {
        match File::create_new(dir.join(&name)) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            created => return created,
        }
        name = format!("{stem} {number}.vcf");
    }
}

/// A note for the import of mail, if `source` has address books from an export.
pub(in crate::command) fn advice(address: &str, source: &Path) -> Option<String> {
    let is_vcard = |entry: std::fs::DirEntry| entry.path().extension().is_some_and(|extension| extension == "vcf");
    let mut dirs = ["contacts", ".contacts"].map(|name| source.join(name)).into_iter();
    let dir = dirs.find(|dir| dir.read_dir().is_ok_and(|entries| entries.flatten().any(is_vcard)))?;
    let address = shell::quote(address);
    Some(format!(
        "its address books need a command of their own: holdfast contacts import {address} {}/*.vcf",
        shell::quote(&dir)
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_title_gives_a_visible_file_of_its_own() {
        let (dir, long) = (tempfile::tempdir().unwrap(), "é".repeat(200));
        for title in ["", "../a", "{user}"].into_iter().chain([&long[..]; 120]) {
            create_file(dir.path(), title).unwrap();
        }
        for name in ["_.vcf", "___a.vcf", "_user}.vcf"] {
            assert!(dir.path().join(name).is_file(), "{name}");
        }
        assert_eq!(dir.path().read_dir().unwrap().count(), 123);
    }
}
