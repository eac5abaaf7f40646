//! Tests of the module `mail_transfer::names`.

use mail_model::MailboxName;
use mail_transfer::source::SourceFolder;
use mail_transfer::{FolderMap, name_folders};

/// `|` separates the levels of a source's name.
fn names(folders: &[&str], map: &FolderMap) -> Vec<String> {
    let folder = |name: &&str| SourceFolder {
        name: name.split('|').map(str::to_owned).collect(),
        special_use: None,
        view: None,
    };
    let mut named = name_folders(&Vec::from_iter(folders.iter().map(folder)), map);
    named.sort_by_key(|folder| folder.index);
    named.iter().map(|folder| folder.name.to_string()).collect()
}

#[test]
fn invalid_and_colliding_names_are_changed_and_valid_ones_are_kept() {
    let folders = [
        "a/b", "a_b", "a_b (2)", "#news|x", "e\u{301}", "\u{e9}", "|\t", "inbox", "INBOX", "50% *",
    ];
    let expected = [
        "a_b (3)",
        "a_b",
        "a_b (2)",
        "_#news/x",
        "\u{e9} (2)",
        "\u{e9}",
        "_/_",
        "INBOX (2)",
        "INBOX",
        "50% *",
    ];
    assert_eq!(names(&folders, &FolderMap::default()), expected);
    let long = ["x".repeat(2_000) + "1", "x".repeat(2_000) + "2", ["d"; 40].join("|")];
    let shortened = names(&[&long[0], &long[1], &long[2]], &FolderMap::default());
    assert!(shortened[0] != shortened[1] && shortened[2].ends_with("/d_d_d_d_d_d_d_d_d"));
}

#[test]
fn map_renames_strips_and_excludes_whole_trees() {
    let pair = |old: &str, new: &str| (old.to_owned(), new.to_owned());
    let map = FolderMap {
        renamed: vec![pair("mail", ""), pair("mail/sent-mail", "Sent"), pair("INBOX/", "")],
        excluded: vec!["mail/tmp".to_owned()],
        into: None,
    };
    let folders = [
        "mail|a b",
        "mail|sent-mail|2020",
        "Sent",
        "mail|sent-mail",
        "mail|tmp|x",
        "mailing",
        "INBOX",
        "INBOX|x",
    ];
    assert_eq!(
        names(&folders, &map),
        ["a b", "Sent/2020", "Sent", "Sent", "mailing", "INBOX", "x"]
    );
    let into = MailboxName::new("Old/Dora").ok();
    assert_eq!(
        names(&["a/b", "a_b", "INBOX", "mail|x"], &FolderMap { into, ..map }),
        ["Old/Dora/a_b (2)", "Old/Dora/a_b", "Old/Dora/INBOX", "Old/Dora/x"]
    );
}
