//! Checks the invariants of an import on arbitrary bytes. The fuzz target `vcard` includes this file.

use mail_model::ItemOrigin;
use vcard::{EntryOutcome, Import, Undo, VCard, read_cards, undo};

/// The vCards of an account, with their origins.
pub(crate) type Book = Vec<(String, Vec<ItemOrigin>)>;

/// Plans an import of files, and stores the first `stored_max` of its cards.
pub(crate) fn import(
    book: &mut Book,
    import_ms: u64,
    files: &[(&str, &[VCard])],
    stored_max: usize,
) -> Vec<EntryOutcome> {
    let mut import = Import::new(
        import_ms,
        book.iter().map(|(vcard, origins)| (&vcard[..], &origins[..])),
    );
    let mut outcomes = Vec::new();
    for (source, entries) in files {
        outcomes.extend(
            import
                .add_file(source, "file", &Vec::from_iter(*entries))
                .into_iter()
                .flatten(),
        );
    }
    for planned in import.finish().into_iter().take(stored_max) {
        let stored = (planned.card.to_string(), planned.origins);
        let uid = |vcard: &str| VCard::parse(vcard).and_then(|card| card.uid()).unwrap();
        assert_eq!(
            uid(&stored.0),
            uid(planned.replaces.map_or(&stored.0, |index| &book[index].0))
        );
        if planned.replaces.is_none() {
            assert_eq!(planned.card.faults(), [], "{}", stored.0);
        }
        match planned.replaces {
            Some(index) => book[index] = stored,
            None => book.push(stored),
        }
    }
    outcomes
}

/// Undoes an import whose cards are unchanged.
pub(crate) fn undone(book: &Book, import_ms: u64) -> Book {
    let former = |(vcard, origins): &(String, Vec<ItemOrigin>)| match undo(vcard, origins, import_ms) {
        Undo::Nothing => Some((vcard.clone(), origins.clone())),
        Undo::Restore(vcard, origins) => Some((vcard, origins)),
        Undo::Delete => None,
        other => panic!("{other:?}: {vcard}"),
    };
    book.iter().filter_map(former).collect()
}

/// Imports half of the cards in `input`, then the others. A second run must change nothing, and an undo must be exact.
pub(crate) fn check(input: &[u8]) -> Book {
    let cards = read_cards(input, Some(encoding_rs::WINDOWS_1252));
    let cards = Vec::from_iter(cards.into_iter().filter_map(|(_, card)| card.ok()));
    let (old, new) = cards.split_at(cards.len() / 2);
    let (mut book, (one, other)) = (Book::new(), new.split_at(new.len() / 2));
    import(&mut book, 1, &[("a", old)], usize::MAX);
    let (before, files) = (book.clone(), [("b", one), ("c", other)]);
    import(&mut book, 2, &files, usize::MAX);
    let after = book.clone();
    import(&mut book, 3, &files, usize::MAX);
    assert_eq!(book, after);
    assert_eq!(undone(&book, 2), before);
    assert_eq!(undone(&before, 1), []);
    book
}
