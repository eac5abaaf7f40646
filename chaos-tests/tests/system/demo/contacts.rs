//! The address books of two old webmails become one.

use std::fs;

use chaos_tests::process::{Cluster, Shape};
use serde_json::{Value, json};

use super::daily::run;

const OWNER: &str = "user1@demo.test";
const SQUIRRELMAIL: &[u8] = b"jm|J\xfcrgen|M\xfcller|jm@example.net|room 12\nida|Ida|Noether|ida@example.net|\n";
const IMP: &[u8] = b"user\taddress\tnickname\tfullname\nuser1\tJM@example.net\tboss\tJ. M\xfcller\n\
    user1\tzoe@example.net\t\tZo\xeb\nuser2\tmax@example.net\t\tMax\n";

/// The name and the sources of each card.
fn cards(demo: &Cluster, address: &str) -> Value {
    let sources = |card: &Value| {
        Value::from_iter(
            card["origins"]
                .as_array()
                .unwrap()
                .iter()
                .map(|it| it["source"].clone()),
        )
    };
    let list = demo.tool_json(&["contacts", "list", address]);
    list[0]["cards"]
        .as_array()
        .unwrap()
        .iter()
        .map(|card| json!([card["name"], sources(card)]))
        .collect()
}

#[test]
fn i13_two_old_address_books_become_one_with_origins() {
    let demo = Cluster::start(Shape::SMALL);
    let path = |name: &str| demo.dir().join(name).to_str().unwrap().to_owned();
    let (books, table, exported) = (path("{user}.abook"), path("imp_addr.txt"), path("Maildir"));
    fs::write(path("user1.abook"), SQUIRRELMAIL).unwrap();
    fs::write(&table, IMP).unwrap();
    let import = |files: &[&str]| {
        let arguments = [&["contacts", "import", "*", "--encoding", "latin1"], files].concat();
        demo.tool_json(&arguments)["import_ms"].to_string()
    };
    let export = || run(&demo, &["contacts", "export", OWNER], 0);

    let refused = demo.tool(&["contacts", "import", "*", &books]);
    let message = String::from_utf8_lossy(&refused.stderr);
    assert!(
        refused.status.code() == Some(1) && message.contains("windows-1252  Jürgen"),
        "{message}"
    );
    let first = import(&[&books]);
    let before = export();
    let second = import(&[&books, &table]);
    let merged = json!([
        ["Ida Noether", ["SquirrelMail"]],
        ["Jürgen Müller", ["SquirrelMail", "IMP"]],
        ["Zoë", ["IMP"]]
    ]);
    assert_eq!(cards(&demo, OWNER), merged);
    assert_eq!(cards(&demo, "user2@demo.test"), json!([["Max", ["IMP"]]]));
    let after = export();
    for line in [
        "NICKNAME:jm,boss,J. Müller\r\n",
        "CATEGORIES:from SquirrelMail,from IMP\r\n",
    ] {
        assert!(after.contains(line), "{after}");
    }
    assert_eq!(import(&[&books, &table]), "null");
    fs::write(&table, [IMP, b"gone\teve@example.net\t\tEve\n"].concat()).unwrap();
    for (accounts, status) in [("*", 3), (OWNER, 0)] {
        run(
            &demo,
            &["contacts", "import", accounts, &table, "--encoding", "latin1"],
            status,
        );
    }
    run(&demo, &["export", OWNER, &exported], 0);
    assert_eq!(
        fs::read_to_string(path("Maildir/contacts/Contacts.vcf")).unwrap(),
        after
    );

    let archive = path("archive");
    run(&demo, &["backup", "run", "--to", &archive], 0);
    run(&demo, &["backup", "stop"], 0);
    run(&demo, &["contacts", "undo", OWNER, &first, "--dry-run"], 3);
    run(&demo, &["contacts", "undo", "*", &second], 0);
    assert_eq!(export(), before);
    run(&demo, &["contacts", "undelete", OWNER, "--name", "ZOË"], 0);
    assert_eq!(cards(&demo, OWNER)[2], merged[2]);
    run(&demo, &["contacts", "forget", "user2@demo.test", "--all"], 0);
    run(&demo, &["contacts", "undelete", "user2@demo.test", "--all"], 1);
    let restore = ["backup", "restore", &archive, "--account", "user2@demo.test"];
    run(&demo, &[&restore[..], &["--book", "Club"]].concat(), 1);
    let restored = demo.tool_json(&[&restore[..], &["--contacts"]].concat());
    assert_eq!(
        (&restored["folders"], &restored["accounts"][0]["is_compared"]),
        (&json!([]), &json!(true))
    );
    assert_eq!(cards(&demo, "user2@demo.test"), json!([["Max", ["IMP"]]]));
}
