//! Lists of Mailman 2 from their pickles.

use mailman::List;
use mailman::testing::{Python, config, config_pck};
use mailman::v2::{read_config, read_requests};

fn changed(changes: Vec<(&str, Python)>) -> List {
    let mut items = config("lab", "example.org");
    items.extend(changes);
    read_config("lab", &Python::dict(items).pickle(1)).unwrap()
}

fn is_reported(list: &List, setting: &str, remark: &str) -> bool {
    list.dropped
        .iter()
        .any(|dropped| dropped.setting == setting && dropped.remark.contains(remark))
}

#[test]
fn each_protocol_gives_the_same_list() {
    let [zero, list, two] =
        [0, 1, 2].map(|protocol| read_config("lab", &config_pck("lab", "example.org", protocol)).unwrap());
    assert_eq!((&zero, &two), (&list, &list));
    assert_eq!(list.address.to_string(), "lab@example.org");
    for (key, value) in [
        ("description", "Caf\u{e9} \u{263a}"),
        ("who-may-post", "members"),
        ("archive", "public"),
        ("footer", ""),
        ("size-limit", "40960"),
        ("bounce-days", "5"),
        ("subject-prefix", "[lab]"),
        ("banned", "^.*@spam\\.example$"),
    ] {
        assert_eq!(list.setting(key), Some(value), "{key}");
    }
    let members: Vec<_> = (list.members.iter())
        .map(|m| {
            (
                &*m.address,
                &*m.name,
                [m.is_digest, m.is_paused, m.is_disabled_by_bounces, m.is_moderated].map(u8::from),
            )
        })
        .collect();
    assert_eq!(
        members,
        [
            ("Ann@example.net", "Ann \u{141}ada", [0, 0, 0, 0]),
            ("bob@example.net", "", [0, 1, 0, 1]),
            ("gone@example.net", "", [0, 0, 1, 0]),
            ("rene@example.net", "Ren\u{e9} M\u{fc}ller", [1, 0, 0, 0]),
        ]
    );
    let dropped: Vec<_> = list.dropped.iter().map(|dropped| dropped.setting.as_str()).collect();
    assert_eq!(
        dropped,
        [
            "member",
            "ban_list",
            "password",
            "passwords",
            "bounce_info",
            "max_num_recipients"
        ]
    );
    assert!(!format!("{list:?}").contains("secret"));
}

#[test]
fn a_pattern_for_nonmembers_never_bans_a_member() {
    let list = changed(vec![(
        "discard_these_nonmembers",
        Python::texts(&["^.*", "^(?!a)", "@other", "x@example.com"]),
    )]);
    assert_eq!(list.setting("banned"), Some("^.*@spam\\.example$\nx@example.com"));
    for remark in ["may post", "look-around", "another list", "now banned"] {
        assert!(is_reported(&list, "discard_these_nonmembers", remark), "{remark}");
    }
}

#[test]
fn a_pattern_for_nonmembers_never_frees_a_moderated_member() {
    let accepted = Python::texts(&["^.*@example\\.net$", "bob@example.net", "^.*@partner\\.org$"]);
    let list = changed(vec![("accept_these_nonmembers", accepted)]);
    assert_eq!(list.setting("accept-from"), Some("^.*@partner\\.org$"));
    assert!(is_reported(&list, "accept_these_nonmembers", "check: not accepted"));
    assert!(is_reported(&list, "ban_list", "check: now banned, even if"));
}

#[test]
fn a_copied_list_has_the_name_of_its_directory() {
    let list = changed(vec![("real_name", Python::text("Staff"))]);
    assert_eq!(list.address.to_string(), "lab@example.org");
}

#[test]
fn a_private_announcement_list_stays_one() {
    let names = [
        "default_member_moderation",
        "member_moderation_action",
        "archive_private",
        "anonymous_list",
    ];
    let list = changed(names.map(|name| (name, Python::Integer(1))).into());
    let values = ["who-may-post", "other-posts", "archive"].map(|key| list.setting(key).unwrap());
    assert_eq!(values, ["moderators", "reject", "members"]);
    assert!(
        list.setting("accept-from")
            .is_some_and(|from| from.contains("Ann@") && !from.contains("bob@"))
    );
    assert!(is_reported(&list, "anonymous_list", "check:"));
}

#[test]
fn texts_lose_their_placeholders_and_their_charset() {
    let list = changed(vec![
        (
            "msg_footer",
            Python::text("100%% %(list_name)s@%(host_name)s\nLeave: %(user_optionsurl)s"),
        ),
        ("subject_prefix", Python::text("[lab %05d] ")),
    ]);
    assert_eq!(
        (list.setting("footer"), list.setting("subject-prefix")),
        (Some("100% lab@example.org"), Some("[lab]"))
    );
    assert!(is_reported(&list, "msg_footer", "placeholder") && is_reported(&list, "subject_prefix", "number"));
    let list = changed(vec![
        ("preferred_language", Python::text("ru")),
        ("info", Python::Bytes(b"\xc4\xc1".into())),
    ]);
    assert_eq!(list.setting("info"), Some("\u{434}\u{430}"));
}

#[test]
fn the_preferred_language_is_taken_if_holdfast_has_it() {
    for (code, tag) in [("de", Some("de")), ("pt_BR", Some("pt")), ("en", None), ("ru", None)] {
        let list = changed(vec![("preferred_language", Python::text(code))]);
        assert_eq!(list.setting("language"), tag);
        assert_eq!(is_reported(&list, "preferred_language", "language"), code == "ru");
    }
}

#[test]
fn requests_are_counted() {
    let dropped = read_requests(b"}(U\x07version(K\0K\x01tK\x05(K\x01NtK\x06(K\x01Ntu.").unwrap();
    assert!(matches!(&dropped[..], [held] if held.setting == "held posts" && held.value == "2"));
}
