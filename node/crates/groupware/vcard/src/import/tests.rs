//! Imports into an account that is a list of cards.

use super::check::{Book, check, import, undone};
use super::*;
use crate::{Undo, read_cards, undo};

use EntryOutcome::{Created, Deleted, Merged, Skipped};

fn card(lines: &str) -> VCard {
    VCard::parse(&format!("BEGIN:VCARD\nVERSION:3.0\n{lines}\nEND:VCARD\n")).unwrap()
}

fn run(book: &mut Book, import_ms: u64, source: &str, entries: &[&str]) -> Vec<EntryOutcome> {
    let entries = Vec::from_iter(entries.iter().map(|lines| card(lines)));
    import(book, import_ms, &[(source, &entries)], usize::MAX)
}

#[test]
fn card_that_merges_with_nothing_only_gains_its_category() {
    let mut book = Book::new();
    run(&mut book, 1, "IMP", &["uid:u\nfn;x=1:A\n nn"]);
    assert_eq!(book[0].0, card("uid:u\nfn;x=1:A\n nn\nCATEGORIES:from IMP").to_string());
}

#[test]
fn entries_match_by_uid_then_by_address_and_never_by_name_or_list() {
    let mut book = Book::new();
    let list = "FN:Both\nEMAIL:a@x\nEMAIL:b@x\nCATEGORIES:distribution list";
    let first = [
        list,
        "UID:a\nFN:Ann\nEMAIL:a@x",
        "FN:Bob\nEMAIL:b@x",
        "UID:c\nFN:Al\nEMAIL:a@x",
    ];
    assert_eq!(run(&mut book, 1, "one", &first), [Created; 4]);
    let second = [
        "UID:a\nEMAIL:b@x\nTEL:1",
        "EMAIL:B@X\nTEL:2",
        "FN:Ann\nEMAIL:other@x",
        list,
        list,
    ];
    assert_eq!(
        run(&mut book, 2, "two", &second),
        [Merged, Merged, Created, Merged, Skipped]
    );
    assert!(book[1].0.contains("TEL:1") && book[2].0.contains("TEL:2"));
    let plan = Import::new(2, book.iter().map(|(vcard, origins)| (&vcard[..], &origins[..])));
    assert_eq!(Vec::from_iter(plan.namesakes()), ["Ann"]);
}

#[test]
fn entry_without_a_uid_matches_by_name_and_number() {
    let mut book = Book::new();
    run(&mut book, 1, "one", &["FN:Ann Lee\nTEL:+1 23"]);
    let second = [
        "FN:Lee Ann\nTEL:001-23\nTEL:4",
        "FN:Bob Lee\nTEL:+1 23",
        "UID:u\nFN:Ann Lee\nTEL:+1 23",
    ];
    assert_eq!(run(&mut book, 2, "one", &second), [Merged, Created, Created]);
}

#[test]
fn people_who_share_an_address_keep_their_own_cards() {
    let mut book = Book::new();
    run(&mut book, 1, "one", &["FN:Ann Lee\nEMAIL:lees@x"]);
    let couple = ["FN:Bob Lee\nEMAIL:bob@x\nEMAIL:lees@x", "FN:Lee\\, Ann\nEMAIL:lees@x"];
    assert_eq!(run(&mut book, 2, "two", &couple), [Created, Merged]);
    assert_eq!(
        run(&mut book, 3, "three", &["FN:Bob Lee\nEMAIL:lees@x\nTEL:1"]),
        [Merged]
    );
    assert!(!book[0].0.contains("Bob") && book[1].0.contains("TEL:1"), "{book:?}");
}

/// The values of the member lines of the card with this UID.
fn members(book: &Book, uid: &str) -> Vec<String> {
    let mut cards = book.iter().map(|(vcard, _)| VCard::parse(vcard).unwrap());
    let group = cards.find(|card| card.uid().unwrap() == uid).unwrap();
    let lines = group.all("MEMBER").chain(group.all("X-ADDRESSBOOKSERVER-MEMBER"));
    lines.map(Property::to_text).collect()
}

#[test]
fn group_keeps_a_merged_member_in_every_order_of_imports() {
    let (webmail, ann, bob) = (
        "UID:w\nFN:Ann\nEMAIL:a@x",
        "UID:A1\nFN:Ann\nEMAIL:a@x",
        "UID:B2\nFN:Bob",
    );
    for prefix in ["", "X-ADDRESSBOOKSERVER-"] {
        let group =
            &*format!("UID:g\nFN:Choir\n{prefix}KIND:group\n{prefix}MEMBER:urn:uuid:A1\n{prefix}MEMBER:URN:UUID:b2");
        let orders: [([&[&str]; 3], &str); 5] = [
            ([&[webmail], &[group, ann, bob], &[]], "w"),
            ([&[webmail], &[ann, bob], &[group]], "w"),
            ([&[group], &[webmail], &[ann, bob]], "w"),
            ([&[webmail, group, ann, bob], &[], &[]], "w"),
            ([&[ann, bob, group], &[webmail], &[]], "A1"),
        ];
        for (files, uid) in orders {
            let mut book = Book::new();
            for (entries, import_ms) in files.into_iter().zip(1..) {
                let before = book.clone();
                run(&mut book, import_ms, "one", entries);
                assert_eq!(undone(&book, import_ms), before);
            }
            assert_eq!(
                members(&book, "g"),
                [format!("urn:uuid:{uid}"), "urn:uuid:B2".to_owned()]
            );
            let before = book.clone();
            run(&mut book, 4, "one", &files.concat());
            assert_eq!(book, before);
        }
    }
}

#[test]
fn later_export_of_a_group_adds_each_member_once_and_a_namesake_stays_apart() {
    let mut book = Book::new();
    let apple = "UID:AB\nFN:Choir\nX-ADDRESSBOOKSERVER-KIND:group\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:old";
    run(
        &mut book,
        1,
        "one",
        &["UID:urn:uuid:w\nEMAIL:a@x", "UID:old\nEMAIL:a@x", apple],
    );
    let standard = "UID:urn:uuid:ab\nFN:Choir\nKIND:group\nMEMBER:urn:uuid:old\nMEMBER:urn:uuid:new\nMEMBER:mailto:c@x";
    let namesake = "UID:n\nFN:Choir\nKIND:group\nMEMBER:old";
    let before = book.clone();
    assert_eq!(run(&mut book, 2, "two", &[standard, namesake]), [Merged, Created]);
    assert_eq!(members(&book, "AB"), ["urn:uuid:w", "urn:uuid:new", "mailto:c@x"]);
    assert!(
        !book[1].0.contains("\nMEMBER") && !book[1].0.contains("\nKIND"),
        "{book:?}"
    );
    assert_eq!(members(&book, "n"), ["urn:uuid:w"]);
    assert_eq!(undone(&book, 2), before);
}

#[test]
fn group_whose_undo_would_be_too_large_gains_lines() {
    let (old, mut book) = ("o".repeat(MERGED_ORIGINS_BYTES_MAX / 4), Book::new());
    let lines = String::from_iter((0..5).map(|number| format!("\nMEMBER:{old}{number}")));
    book.push((card(&format!("UID:g\nFN:All{lines}")).to_string(), Vec::new()));
    let people = (0..10).map(|number| match number % 2 {
        0 => card(&format!("UID:n{}\nEMAIL:{}@x", number / 2, number / 2)),
        _ => card(&format!("UID:{old}{}\nEMAIL:{}@x", number / 2, number / 2)),
    });
    let (before, people) = (book.clone(), Vec::from_iter(people));
    import(&mut book, 1, &[("one", &people)], usize::MAX);
    assert_eq!(members(&book, "g")[5..], ["n0", "n1", "n2", "n3", "n4"]);
    assert_eq!(undone(&book, 1), before);
}

#[test]
fn entries_of_deleted_cards_are_left_out_even_if_a_later_export_has_changed_them() {
    let mut book = Book::new();
    let first = [
        "UID:a\nFN:Ann\nEMAIL:a@x",
        "FN:Ann\nEMAIL:a@x",
        "FN:Bob\nTEL:1",
        "FN:Cy",
    ];
    assert_eq!(run(&mut book, 1, "one", &first), [Created, Merged, Created, Created]);
    let origins = book.iter().flat_map(|(_, origins)| origins);
    let deleted = origins.flat_map(|origin| origin.entries.iter().chain(origin.identities.iter().flatten()));
    let deleted = Vec::from_iter(deleted.copied());
    let outcomes = |live: &[&str], source: &str, entries: &[&str]| {
        let live = Vec::from_iter(live.iter().map(|lines| card(lines).to_string()));
        let mut plan = Import::new(2, live.iter().map(|vcard| (vcard.as_str(), &[] as &[ItemOrigin])));
        plan.leave_out(deleted.iter().copied());
        let entries = Vec::from_iter(entries.iter().map(|lines| card(lines)));
        Vec::from_iter(
            plan.add_file(source, "file", &Vec::from_iter(&entries))
                .into_iter()
                .flatten(),
        )
    };
    assert_eq!(outcomes(&[], "one", &first), [Deleted; 4]);
    assert_eq!(outcomes(&[], "other", &first), [Deleted; 4]);
    let later = [
        "UID:a\nFN:A",
        "FN:ann\nEMAIL:n@x\nEMAIL:A@x",
        "FN:Bob\nEMAIL:b@x\nTEL:1",
        "FN:Dan\nTEL:1",
    ];
    assert_eq!(outcomes(&[], "one", &later), [Deleted, Deleted, Deleted, Created]);
    assert_eq!(
        outcomes(&["UID:a\nFN:Moved"], "one", &[first[0], later[0]]),
        [Skipped, Merged]
    );
}

#[test]
fn numbers_and_labels_of_outlook_and_android_become_those_that_all_clients_show() {
    let file = "BEGIN:VCARD\nVERSION:2.1\nFN:Ann\nX-MS-TEL;VOICE;ASSISTANT:1\nTEL;X-Boat:2\nTEL;X-EVOLUTION-RADIO:3\n\
        TEL;X-CUSTOM(CHARSET=UTF-8,ENCODING=QUOTED-PRINTABLE,=48=C3=BC=74=74=65):4\nEND:VCARD\n";
    let (mut book, entry) = (Book::new(), read_cards(file.as_bytes(), None).remove(0).1.unwrap());
    import(&mut book, 1, &[("one", &[entry])], usize::MAX);
    let expected = "item1.TEL;TYPE=VOICE:1|item2.TEL;TYPE=X-Boat:2|TEL;TYPE=X-EVOLUTION-RADIO:3|item3.TEL:4|\
        item1.X-ABLabel:Assistant|item2.X-ABLabel:Boat|item3.X-ABLabel:Hütte|";
    assert!(book[0].0.replace("\r\n", "|").contains(expected), "{book:?}");
}

#[test]
fn edit_by_the_owner_survives_a_second_run_and_an_undo() {
    let mut book = Book::new();
    run(&mut book, 1, "one", &["EMAIL:a@x\nTEL:1", "EMAIL:b@x"]);
    run(&mut book, 2, "two", &["EMAIL:b@x"]);
    book[0].0 = book[0].0.replace("a@x\nTEL:1", "new@x");
    let edited = book.clone();
    assert_eq!(run(&mut book, 3, "one", &["EMAIL:a@x\nTEL:1"]), [Skipped]);
    assert_eq!(book, edited);
    let undos = Vec::from_iter(book.iter().map(|(vcard, origins)| undo(vcard, origins, 1)));
    assert_eq!(undos, [Undo::Edited, Undo::ImportedAgain(2)]);
}

#[test]
fn plan_that_was_stored_in_part_is_finished_with_the_same_result() {
    let entries = ["EMAIL:a@x", "EMAIL:b@x", "EMAIL:a@x\nTEL:1", "FN:Eve"].map(card);
    let (mut whole, mut parts) = (Book::new(), Book::new());
    let outcomes = import(&mut whole, 1, &[("one", &entries)], usize::MAX);
    import(&mut parts, 1, &[("one", &entries)], 1);
    assert_eq!(import(&mut parts, 1, &[("one", &entries)], usize::MAX), outcomes);
    assert_eq!(parts, whole);
}

#[test]
fn merge_gives_no_card_more_parameters_than_can_be_read() {
    let values = Vec::from_iter((0..500).map(|number| number.to_string())).join(",");
    let entry = |prefix: &str| {
        let phones = (0..PARAMETERS_PER_CARD / 500 - 1).map(|number| format!("\nTEL;X={values}:{prefix}{number}"));
        format!("UID:u\nEMAIL:a@x{}", String::from_iter(phones))
    };
    let mut book = Book::new();
    let outcomes = run(&mut book, 1, "one", &[&entry("1000"), &entry("2000")]);
    assert!(outcomes[0] == Created && outcomes[1] != Merged, "{outcomes:?}");
    assert!(book.iter().all(|(vcard, _)| VCard::parse(vcard).is_ok()));
}

#[test]
fn full_card_is_continued_by_a_new_one() {
    let entries = (0..=2 * ENTRIES_PER_CARD).map(|number| card(&format!("UID:u\nEMAIL:a@x\nTEL:{number}")));
    let mut book = Book::new();
    import(&mut book, 1, &[("one", &Vec::from_iter(entries))], usize::MAX);
    let phones = book.iter().map(|(vcard, _)| vcard.matches("TEL:").count());
    assert_eq!(Vec::from_iter(phones), [ENTRIES_PER_CARD, ENTRIES_PER_CARD, 1]);
    assert_eq!(undone(&book, 1), []);
}

#[test]
fn random_imports_lose_no_value_repeat_as_nothing_and_are_undone_exactly() {
    let names = [
        "UID",
        "FN",
        "N",
        "NICKNAME",
        "EMAIL",
        "EMAIL",
        "a.TEL",
        "a.X-ABLabel",
        "BDAY",
        "ORG",
        "NOTE",
        "CATEGORIES",
        "MEMBER",
        "no",
    ];
    let endings = ["", ";é", ",é", "\\", "\\n", &"é".repeat(40), "\r\n é", "\r\n"];
    for seed in 0..60 {
        let mut count = 0;
        let mut random = |below: usize| {
            count += 1;
            checksum(&format!("{seed} {count}")) as usize % below
        };
        let (mut file, mut values) = (String::new(), Vec::new());
        for _ in 0..8 {
            file += [
                "BEGIN:VCARD\r\nVERSION:3.0\r\n",
                "BEGIN:VCARD\nVERSION:4.0\n",
                "BEGIN:VCARD\nVERSION:2.1\n",
            ][random(3)];
            for _ in 0..random(8) {
                let (name, value) = (names[random(names.len())], format!("v{}w", random(1_000)));
                file += &match name {
                    "EMAIL" => format!("EMAIL:{}@x\r\n", random(3)),
                    "UID" => format!("UID:{}\r\n", random(3)),
                    "MEMBER" => format!("MEMBER:urn:uuid:{}\r\n", random(3)),
                    "no" => format!("no colon {value}\r\n"),
                    _ => format!("{name}:{value}{}\r\n", endings[random(endings.len())]),
                };
                values.extend((!matches!(name, "EMAIL" | "UID" | "MEMBER")).then_some(value));
            }
            file += "END:VCARD\r\n";
        }
        let stored = String::from_iter(check(file.as_bytes()).into_iter().map(|(vcard, _)| vcard));
        let stored = stored.replace('\r', "").replace("\n ", "");
        values.retain(|value| !stored.contains(value));
        assert!(values.is_empty(), "seed {seed} has lost {values:?} of\n{file}");
        let mut damaged = file.into_bytes();
        for _ in 0..20 {
            let index = random(damaged.len());
            damaged[index] = b"\r\n :;=\\\"\xff"[random(9)];
        }
        check(&damaged);
    }
}
