//! A calendar is imported, exported, lost and restored.

use std::fs;

use chaos_tests::process::{Cluster, Shape};
use serde_json::{Value, json};

use super::daily::run;

const OWNER: &str = "user1@demo.test";

fn file(title: &str) -> String {
    format!(
        "BEGIN:VCALENDAR\nVERSION:2.0\nX-WR-CALNAME:Lab\nBEGIN:VEVENT\nUID:a\nDTSTART;TZID=Europe/Berlin:20900302T090000\n\
         RRULE:FREQ=WEEKLY\nSUMMARY:{title}\nORGANIZER:mailto:{OWNER}\nATTENDEE:mailto:user2@demo.test\nEND:VEVENT\nEND:VCALENDAR\n"
    )
}

#[test]
fn calendar_is_imported_undone_and_restored_from_a_backup() {
    let demo = Cluster::start(Shape::SMALL);
    let path = |name: &str| demo.dir().join(name).to_str().unwrap().to_owned();
    let (source, archive) = (path("lab.ics"), path("archive"));
    let import = |file: &str| demo.tool_json(&["calendar", "import", OWNER, file])["import_ms"].to_string();
    let titles = || {
        let list = demo.tool_json(&["calendar", "list", OWNER, "--events", "--calendar", "Lab"]);
        let events = list[0]["events"].as_array().unwrap();
        Value::from_iter(events.iter().map(|event| event["title"].clone()))
    };

    fs::write(&source, file("Seminar")).unwrap();
    let first = import(&source);
    run(&demo, &["export", OWNER, &path("Maildir")], 0);
    assert_eq!(import(&path("Maildir/calendars/Lab.ics")), "null");
    fs::write(&source, file("Colloquium")).unwrap();
    let second = import(&source);
    assert_eq!(titles(), json!(["Colloquium"]));
    run(&demo, &["calendar", "undo", OWNER, &second], 0);
    assert_eq!(titles(), json!(["Seminar"]));

    run(&demo, &["backup", "run", "--to", &archive], 0);
    run(&demo, &["backup", "stop"], 0);
    run(&demo, &["calendar", "undo", OWNER, &first], 0);
    assert_eq!(titles(), json!([]));
    let restored = demo.tool_json(&["backup", "restore", &archive, "--account", OWNER, "--calendar", "Lab"]);
    let account = &restored["accounts"][0];
    assert_eq!((&account["events"], &account["left_out"]), (&json!(1), &json!([])));
    assert_eq!(titles(), json!(["Seminar"]));
    run(&demo, &["check", OWNER], 0);
    let invited = demo.tool_json(&["calendar", "list", "user2@demo.test", "--events"]);
    assert_eq!(invited[0]["events"], json!([]));
}
