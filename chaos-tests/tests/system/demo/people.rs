//! People come from a spreadsheet, are locked, and leave.

use std::fs;

use chaos_tests::process::client::{Imap, Smtp, SmtpProtocol};
use chaos_tests::process::{Cluster, Shape};
use serde_json::json;

use super::daily::run;

const PEOPLE: &str = "Guests of the spring term\r\n\r\n\
    Name;E-Mail;Password;Quota (MB);Aliases;Forward to;End date;Room\r\n\
    =Ida Noether;ida@demo.test;long secret of ida;512;noether@demo.test;max@demo.test;31.03.2099;12\r\n\
    Max Müller;max@demo.test;;;;;;\r\n\
    Old Guest;old@demo.test;long secret of old;;;;31.03.2001;\r\n";

/// Returns the refusal of a login, or an empty text.
fn login_error(demo: &Cluster, user: &str, password: &str) -> String {
    let result = Imap::log_in_once(demo.port(2, 143), user, &format!("\"{password}\""));
    result.err().map(|error| error.to_string()).unwrap_or_default()
}

/// Returns the refusal of a message, or an empty text.
fn delivery_error(demo: &Cluster, to: &str) -> String {
    let mut session = Smtp::connect(demo.port(1, 25), SmtpProtocol::Smtp).unwrap();
    let outcomes = session.deliver("zoe@example.net", &[to.to_owned()], b"Subject: hello\r\n\r\nHello.\r\n");
    outcomes
        .into_iter()
        .filter_map(Result::err)
        .map(|error| error.to_string())
        .collect()
}

#[test]
fn people_are_imported_exported_locked_and_referred_to_their_new_address() {
    let demo = Cluster::start(Shape::SMALL);
    let path = |name: &str| demo.dir().join(name).to_str().unwrap().to_owned();
    let (people, passwords, exported) = (path("people.csv"), path("passwords.csv"), path("all.tsv"));
    let import = |file: &str, options: &[&str]| {
        let report = demo.tool_json(&[&["account", "import", file], options].concat());
        json!([report["created"], report["updated"], report["unchanged"]])
    };

    // One wrong line stops the whole file.
    fs::write(&people, format!("{PEOPLE}Eve;eve@demo.test;;;user1@demo.test\r\n")).unwrap();
    let refused = demo.tool(&["account", "import", &people]);
    let message = String::from_utf8_lossy(&refused.stderr);
    assert!(
        refused.status.code() == Some(1) && message.contains("line 7: user1@demo.test belongs to"),
        "{message}"
    );
    fs::write(&people, PEOPLE).unwrap();
    assert_eq!(import(&people, &["--dry-run"]), json!([3, 0, 0]));
    assert_eq!(run(&demo, &["account", "list"], 0).lines().count(), 2);

    assert_eq!(import(&people, &[]), json!([3, 0, 0]));
    let options = ["--generate-passwords", &passwords, "--must-change-password"];
    assert_eq!(import(&people, &options), json!([0, 1, 2]));
    assert_eq!(import(&people, &options), json!([0, 0, 3]));
    demo.wait_until_applied();
    let generated = fs::read_to_string(&passwords).unwrap();
    let (_, max_password) = generated.trim_end().split_once("max@demo.test,").unwrap();
    assert_eq!(login_error(&demo, "noether@demo.test", "long secret of ida"), "");
    assert!(login_error(&demo, "max@demo.test", max_password).contains("[EXPIRED] change your password"));
    assert!(login_error(&demo, "old@demo.test", "long secret of old").contains("[CONTACTADMIN]"));
    assert_eq!(
        demo.tool_json(&["account", "show", "ida@demo.test"])["limit_bytes"],
        512 << 20
    );
    assert!(!run(&demo, &["--json", "events"], 0).contains("long secret"));

    run(&demo, &["account", "lock", "ida@demo.test"], 0);
    demo.wait_until_applied();
    assert!(login_error(&demo, "ida@demo.test", "long secret of ida").contains("[CONTACTADMIN]"));
    assert_eq!(delivery_error(&demo, "ida@demo.test"), "");

    run(&demo, &["account", "export", &exported], 0);
    let table = fs::read_to_string(&exported).unwrap();
    for part in [
        "ida@demo.test\t'=Ida Noether\t\t\tida\t",
        "\t512M\tnoether@demo.test\tmax@demo.test\tyes\t2099-03-31\tyes\tno\t",
    ] {
        assert!(table.contains(part), "{table}");
    }
    assert_eq!(import(&exported, &[]), json!([0, 0, 5]));

    // A password that cannot be used stops nothing, and is reported until the account has another.
    let hashes = "address,password hash\nbo@demo.test,{SASL}robert@LAB\n\
        cy@demo.test,{CRAM-MD5}5ee8c3a4cd9b0b05dbe7f56283036bb473990891cf4d1b8609b19128d995105d\n";
    fs::write(&people, hashes).unwrap();
    let partial = demo.tool(&["account", "import", &people]);
    let message = String::from_utf8_lossy(&partial.stderr);
    assert!(
        partial.status.code() == Some(3)
            && message.contains("line 2: bo@demo.test ({SASL}): the password hash cannot be used")
            && !message.contains("robert"),
        "{message}"
    );
    demo.wait_until_applied();
    assert_eq!(login_error(&demo, "cy@demo.test", "old secret of cy"), "");
    assert_ne!(login_error(&demo, "bo@demo.test", "{SASL}robert@LAB"), "");
    run(
        &demo,
        &["account", "import", &people, "--generate-passwords", &passwords],
        3,
    );
    assert_eq!(import(&people, &[]), json!([0, 0, 2]));

    run(&demo, &["account", "referral", "old@demo.test", "old@example.net"], 0);
    run(&demo, &["account", "remove", "old@demo.test"], 0);
    demo.wait_until_applied();
    let refusal = delivery_error(&demo, "old@demo.test");
    assert!(
        refusal.contains("551 5.1.6 the recipient has moved, please try <old@example.net>"),
        "{refusal}"
    );
}
