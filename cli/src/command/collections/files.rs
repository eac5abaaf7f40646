//! Address books and calendars beside exported mail: for each kind a directory, with a file for each collection.

use std::fs::{DirBuilder, File};
use std::io::{self, BufWriter, ErrorKind};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use anyhow::ensure;
use mail_model::CollectionKind;
use mail_transfer::Error;

use super::calls::Contents;
use super::{Collection, command_of};
use crate::admin_client::AdminClient;
use crate::command::transfer::accounts::Person;
use crate::command::transfer::endpoint::from_call_error;
use crate::shell;

/// The name of the directory of a kind. An export as mbox puts a dot before it.
pub(in crate::command) fn directory_name(kind: CollectionKind) -> &'static str {
    match kind {
        CollectionKind::Books => "contacts",
        CollectionKind::Calendars => "calendars",
    }
}

/// Writes the collections of an account into the new directory `dir`, if it has items. Returns a note for the report.
pub(in crate::command) async fn export<C: Collection>(
    client: &AdminClient,
    person: &Person,
    dir: &Path,
) -> Result<Option<String>, Error> {
    // Neither a mailing list nor a cluster below the level of this kind has any.
    let listed = C::list(client, person.address.to_string()).await;
    if listed.is_err_and(|error| error.is_refusal() || error.is_unknown_call()) {
        return Ok(None);
    }
    let contents = Contents::<C>::fetch(client, person).await;
    let contents = contents.map_err(|error| from_call_error(&error))?;
    if contents.items.is_empty() {
        return Ok(None);
    }
    let (noun, path) = (C::KIND.collection_noun(), dir.display());
    write_directory(&contents, dir)
        .map_err(|error| Error::Permanent(format!("write the {noun}s to {path}: {error:#}")))?;
    let what = if C::KIND.is_books() { "contacts" } else { "events" };
    Ok(Some(format!("{what} in {path}: {}", contents.items.len())))
}

/// Creates `dir`, with a file for each collection that has items.
pub(in crate::command) fn write_directory<C: Collection>(contents: &Contents<C>, dir: &Path) -> anyhow::Result<()> {
    ensure!(!dir.exists(), "it exists already; name a new directory");
    DirBuilder::new().mode(0o700).create(dir)?;
    for collection in &contents.collections {
        let items = Vec::from_iter((contents.items.iter()).filter(|item| item.location.collection == collection.id()));
        if !items.is_empty() {
            let file = create_file(dir, collection.title(), C::KIND.file_extension())?;
            collection.write(&items, BufWriter::new(&file))?;
            file.sync_all()?;
        }
    }
    Ok(File::open(dir)?.sync_all()?)
}

/// Creates a file in `dir` that a pattern such as `*.vcf` matches, and whose name an import does not take as a template.
fn create_file(dir: &Path, title: &str, extension: &str) -> io::Result<File> {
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
    let (mut name, mut number) = (format!("{stem}.{extension}"), 1);
    loop {
        match File::create_new(dir.join(&name)) {
            Err(error) if error.kind() == ErrorKind::AlreadyExists => number += 1,
            created => return created,
        }
        name = format!("{stem} {number}.{extension}");
    }
}

/// A note for the import of mail, if `source` has collections of this kind from an export.
pub(in crate::command) fn advice(kind: CollectionKind, address: &str, source: &Path) -> Option<String> {
    let (name, extension) = (directory_name(kind), kind.file_extension());
    let is_of_kind = |entry: std::fs::DirEntry| entry.path().extension().is_some_and(|other| other == extension);
    let mut dirs = [source.join(name), source.join(format!(".{name}"))].into_iter();
    let dir = dirs.find(|dir| dir.read_dir().is_ok_and(|entries| entries.flatten().any(is_of_kind)))?;
    Some(format!(
        "its {}s need a command of their own: holdfast {} import {} {}/*.{extension}",
        kind.collection_noun(),
        command_of(kind),
        shell::quote(address),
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
            create_file(dir.path(), title, "vcf").unwrap();
        }
        for name in ["_.vcf", "___a.vcf", "_user}.vcf"] {
            assert!(dir.path().join(name).is_file(), "{name}");
        }
        assert_eq!(dir.path().read_dir().unwrap().count(), 123);
    }
}
