//! `holdfast demo --sample-mail` fills the first account once.

use chaos_tests::process::client::{Imap, Pop3};
use chaos_tests::process::{Cluster, Shape};

fn inbox(demo: &Cluster) -> Pop3 {
    Pop3::log_in(demo.port(1, 110), "user1@demo.test", "demo").expect("it lets in")
}

fn inbox_ids(demo: &Cluster) -> Vec<String> {
    let mut session = inbox(demo);
    let rows = session.uidl().expect("a list");
    session.quit().expect("an orderly end");
    rows.into_iter().map(|(_, id)| id).collect()
}

fn delete_oldest(demo: &Cluster) {
    let mut session = inbox(demo);
    session.delete(1).expect("it is there");
    session.quit().expect("an orderly end");
}

fn restart_with_sample_mail(demo: &mut Cluster) {
    assert!(demo.stop().iter().all(|status| status.success()));
    demo.start_demo_with(&["--sample-mail"]);
}

#[test]
fn sample_mail_is_added_once_and_only_to_an_empty_account() {
    let mut demo = Cluster::bootstrap(Shape {
        nodes: 1,
        ..Shape::SMALL
    });
    assert!(inbox_ids(&demo).is_empty());
    assert!(demo.line("webmail: ").starts_with("webmail: https://"));
    assert!(demo.line("console: ").starts_with("console: https://"));

    super::deliver(&demo, 1, "user1@demo.test", "Subject: mine\r\n\r\n");
    restart_with_sample_mail(&mut demo);
    assert!(
        demo.output_line_starting_with("sample mail")
            .ends_with("has mail of its own")
    );
    assert_eq!(inbox_ids(&demo).len(), 1);

    delete_oldest(&demo);
    restart_with_sample_mail(&mut demo);
    let filled = inbox_ids(&demo);
    assert_eq!(filled.len(), 16);
    let contacts = String::from_utf8(demo.tool(&["contacts", "list", "user1@demo.test"]).stdout).unwrap();
    assert!(contacts.contains("Maya Lindqvist"), "{contacts}");
    let events = String::from_utf8(demo.tool(&["calendar", "list", "user1@demo.test", "--events"]).stdout).unwrap();
    assert!(events.contains("Group meeting"), "{events}");
    let mut session = Imap::log_in(demo.port(1, 143), "user1@demo.test", "demo").expect("it lets in");
    let folders = session.untagged(r#"LIST "" "*""#).expect("a list");
    assert!(
        folders.contains(r"\Sent") && folders.contains("Projects/Telescope"),
        "{folders}"
    );
    session.log_out().expect("an orderly end");
    let mut office =
        Imap::log_in(demo.port(1, 143), "\"office@demo.test*user2@demo.test\"", "demo").expect("it lets in");
    let status = office.untagged("STATUS INBOX (MESSAGES)").expect("a status");
    assert!(status.contains("MESSAGES 3"), "{status}");
    office.log_out().expect("an orderly end");

    delete_oldest(&demo);
    restart_with_sample_mail(&mut demo);
    assert_eq!(inbox_ids(&demo), filled[1..]);
}
