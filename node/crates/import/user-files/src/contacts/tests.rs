//! Files as each program writes them, and as people save them again.

use encoding_rs::WINDOWS_1252;

use super::*;

const LATIN_1: ReadOptions = ReadOptions {
    encoding: Some(WINDOWS_1252),
    date_order: None,
    memory_bytes_max: None,
};

fn lines(card: &VCard) -> String {
    Vec::from_iter(card.lines()[1..].iter().map(|line| line.property().to_string())).join(" | ")
}

/// The source, then a text for each entry.
pub(super) fn cards(bytes: impl AsRef<[u8]>) -> Vec<String> {
    let file = read(bytes.as_ref(), LATIN_1).unwrap();
    let cards = file
        .entries
        .into_iter()
        .map(|entry| entry.card.map_or_else(|error| error, |card| lines(&card)));
    [file.source.to_owned()].into_iter().chain(cards).collect()
}

fn error(bytes: &[u8]) -> String {
    read(bytes, ReadOptions::default()).err().unwrap().to_string()
}

#[test]
fn squirrelmail_book_has_quotes_lists_and_lines_in_two_charsets() {
    let file = b"#jm|J\xfcrgen|M\xfcller|JM@a.org|a|b\nzoe|Zo\xc3\xab||\"Zo\xc3\xab <z@a.org>\"|\"say \"\"hi\"\"\"\nall|||a@x, b@x|\nroot|||root";
    let expected = [
        "SquirrelMail",
        "FN:Jürgen Müller | N:Müller;Jürgen;;; | NICKNAME:#jm | EMAIL:JM@a.org | NOTE:a|b",
        "FN:Zoë | N:;Zoë;;; | NICKNAME:zoe | EMAIL:z@a.org | NOTE:say \"hi\"",
        "FN:all | N:;;;; | NICKNAME:all | EMAIL:a@x | EMAIL:b@x | CATEGORIES:distribution list",
        "FN:root | N:;;;; | NICKNAME:root | NOTE:email: root",
    ];
    assert_eq!(cards(file), expected);
}

#[test]
fn tables_of_each_program_are_understood() {
    for (file, source, card) in [
        (
            "user\taddress\tnickname\tfullname\nann\tb@x\tNULL\tBob",
            "IMP",
            "FN:Bob | N:;;;; | EMAIL:b@x",
        ),
        (
            "object_id,owner_id,object_type,object_members,object_name,object_email,object_homeAddress\n\
             k2,ann,Group,\"a:1:{i:0;s:2:\"\"k1\"\";}\",All,,Here\nk1,ann,Object,,Bob,b@x,",
            "Turba",
            "FN:All | N:;;;; | EMAIL:b@x | ADR;TYPE=HOME:;;Here;;;; | CATEGORIES:distribution list",
        ),
        (
            "Title,First Name,Job Title,Business Street,Business Street 2,Business Fax,Birthday,E-mail Address,E-mail Type,\
             E-mail Display Name,Priority,User 1\nDr.,Bob,Chef,A,B,1,0/0/00,b@x,SMTP,Bob (b@x),Normal,golf",
            "Outlook",
            "FN:Dr. Bob | N:;Bob;;Dr.; | TEL;TYPE=WORK,FAX:1 | EMAIL:b@x | ADR;TYPE=WORK:;;A\\nB;;;; | TITLE:Chef | NOTE:User 1: golf",
        ),
        (
            "Weitere Vornamen;Telefon geschäftlich;Weiterer Ort;E-Mail 2: Adresse;Geburtstag;Kategorien\nBob;1;Ulm;b@x;4.3.1970;a,b",
            "Outlook",
            "FN:Bob | N:;;Bob;; | TEL;TYPE=WORK:1 | EMAIL:b@x | ADR;TYPE=OTHER:;;;Ulm;;; | BDAY:1970-03-04 | CATEGORIES:a,b",
        ),
        (
            "Name,Birthday,Group Membership,E-mail 1 - Type,E-mail 1 - Value,Phone 1 - Label,Phone 1 - Value,Address 1 - Formatted,\
             Address 1 - Street,Address 1 - City\nBob,--03-04,* myContacts ::: Lab,* Home,b@x ::: c@x,Boat,1,A Ulm,A,Ulm",
            "Google",
            "FN:Bob | N:;;;; | EMAIL;TYPE=HOME,PREF:b@x | EMAIL;TYPE=HOME:c@x | item1.TEL:1 | item1.X-ABLABEL:Boat | \
             ADR:;;A;Ulm;;; | BDAY:--03-04 | CATEGORIES:Lab",
        ),
        (
            "Display Name,Primary Email,Home Address,Home Address 2,Birth Year,Birth Month,Birth Day,\nBob,b@x,A,B,1970,3,4,",
            "Thunderbird",
            "FN:Bob | N:;;;; | EMAIL:b@x | ADR;TYPE=HOME:;;A\\nB;;;; | BDAY:1970-03-04",
        ),
    ] {
        assert_eq!(cards(file)[..2], [source, card]);
    }
}

#[test]
fn ldif_has_people_lists_and_old_charsets() {
    let file = "dn: cn=Bob,mail=b@x\nobjectclass: person\ncn: Bob\nsn:: Tfxs\nmail: b@x\nmozillaHomeLocalityName: Ulm\nuid: bob\n\
        userPassword: secret\n\ndn: cn=All\ncn: All\nmember: cn=Bob,mail=b@x\n";
    let expected = [
        "Thunderbird",
        "FN:Bob | N:Mül;;;; | EMAIL:b@x | ADR;TYPE=HOME:;;;Ulm;;; | NOTE:uid: bob",
        "FN:All | N:;;;; | EMAIL:b@x | NOTE:member: cn=Bob\\,mail=b@x | CATEGORIES:distribution list",
    ];
    assert_eq!(cards(file), expected);
}

#[test]
fn ldif_of_a_directory_gives_no_hash_and_reports_a_link() {
    let file =
        "dn: cn=Bob\ncn: Bob\nsambaNTPassword: 1\nuserPassword;binary: 2\npwdHistory: 3\njpegPhoto:< file:///b.jpg\n";
    assert_eq!(cards(file)[1], "FN:Bob | N:;;;;");
    let remarks = &read(file.as_bytes(), LATIN_1).unwrap().entries[0].remarks;
    assert!(remarks.last().unwrap().text.contains("only links to"), "{remarks:?}");
}

#[test]
fn database_dump_keeps_its_line_breaks_and_its_users_apart() {
    let file =
        "owner_id\tobject_name\tobject_notes\tobject_fax\tobject_members\nann\tBob\tone\r\\nC:\\\\new\tNULL\t0x61\n";
    let card = "FN:Bob | N:;;;; | NOTE:one\\nC:\\\\new\\nobject_members: 0x61";
    assert_eq!(cards(file), ["CSV", card]);
    let file = b"user\taddress\tfullname\nann\tb@x\t\"Bob\nmax\tc@x\tCy 6'2\"\n";
    assert_eq!(error(file), "line 2 has a quotation mark that is not closed");
    assert!(error(b"ann|b@x|bob|Bob\nmax|c@x|cy|Cy").contains("a table needs a first line"));
}

#[test]
fn title_above_cards_does_not_make_them_a_table() {
    let card = "BEGIN:VCARD\nVERSION:2.1\nFN:Bob\nTEL;CELL:1\nEND:VCARD\n";
    let titled = cards(format!("My phone\n\n{card}"));
    assert_eq!([&titled[0], &titled[2]], ["vCard", "FN:Bob | TEL;TYPE=CELL:1"]);
    assert_eq!(cards(format!("name,notes\nAnn,\"see\n{card}\""))[0], "CSV");
}

#[test]
fn postal_address_and_second_organization_find_their_places() {
    let card = "FN:Bob | N:;;;; | EMAIL:b@x | ADR:;;Here;;;; | ORG:A | NOTE:Company: B";
    assert_eq!(
        cards("Full Name,Address,Email,Company\nBob,Here,b@x,A ::: B"),
        ["CSV", card]
    );
}

#[test]
fn other_spellings_of_a_file_give_the_same_cards() {
    let table = "Name,Email,Birthday,Notes\n#1 Zoë,z@x,1970-03-14,\"ask\nb@x, c@x, d@x, e@x\"\n# Pizza,,,\n";
    let card = "BEGIN:VCARD\nVERSION:3.0\nFN:Zoë\nEND:VCARD\n";
    assert_eq!(cards(table).len(), 3);
    for text in [table, card] {
        let utf16 = Vec::from_iter(format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes));
        let texts = [
            text.replace('\n', "\r\n"),
            text.replace('\n', "\r"),
            format!("\u{feff}\n{text}\n\n"),
        ];
        for bytes in texts
            .map(String::into_bytes)
            .into_iter()
            .chain([utf16, WINDOWS_1252.encode(text).0.into()])
        {
            assert_eq!(cards(&bytes), cards(text), "{bytes:?}");
        }
    }
    for separator in [";", "\t", "|"] {
        let text = table.replace(", ", "~").replace(',', separator).replace('~', ", ");
        let text = text.replace("Email", " E-MAIL ").replace("1970-03-14", "3/14/1970");
        assert_eq!(cards(format!("```\nMy contacts\n\n{text}```")), cards(table), "{text}");
    }
}

#[test]
fn what_is_not_clear_is_reported_with_its_cause() {
    let sample = |bytes: &[u8], index: usize| match read(bytes, ReadOptions::default()) {
        Err(ReadError::UnknownCharset(unknown)) => unknown.samples().remove(index),
        _ => panic!("the charset is known"),
    };
    assert_eq!(
        sample(b"name,email\nJ\xfcrgen,j@x", 0),
        ("windows-1252", "Jürgen".to_owned())
    );
    let card = b"BEGIN:VCARD\nFN;QUOTED-PRINTABLE:Wa=B3=EAsa\nEND:VCARD";
    assert_eq!(sample(card, 1), ("iso-8859-2", "Wałęsa".to_owned()));
    assert!(error(b"ann,b@x,bob,Bob").contains("a table needs a first line"));
    for rest in ["Bob,b@x,", "\"Bob\",b@x,"] {
        let file = format!("name,email,notes\nAnn,a@x,\"see\n{rest}\n");
        assert_eq!(error(file.as_bytes()), "line 2 has a quotation mark that is not closed");
    }
    assert!(cards("name,email\nLee, Ann,a@x")[1].contains("more cells than there are headings"));
    let file = b"name,birthday\nAnn,03/04/1970";
    assert!(read(file, LATIN_1).unwrap().entries[0].remarks[0].needs_date_order);
    assert!(cards(file)[1].ends_with("NOTE:Birthday: 03/04/1970"));
}

#[test]
fn small_file_that_gives_large_cards_exceeds_the_memory_limit() {
    let options = ReadOptions {
        memory_bytes_max: Some(1 << 20),
        ..LATIN_1
    };
    let table = |heading: &str, rows: usize| format!("name,email,{heading}\n{}", "a,a@x,1\n".repeat(rows));
    assert_eq!(read(table("x", 200).as_bytes(), options).unwrap().entries.len(), 200);
    for file in [table(&"x".repeat(10_000), 200), table("x", 10_000)] {
        assert!(matches!(read(file.as_bytes(), options), Err(ReadError::TooLarge)));
    }
}
