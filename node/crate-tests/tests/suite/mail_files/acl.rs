//! Tests of the module `mail_files::acl`.

use mail_files::GlobalAcl;
use mail_files::acl::{format, parse};
use mail_model::{AclEntry, AclGrantee, AclScope, NamedGrant, Rights};

fn shown(entries: &[AclEntry]) -> Vec<String> {
    let show = |entry: &AclEntry| {
        let sign = if entry.is_negative { "-" } else { "" };
        let others = entry.unsupported.join(",");
        format!("{sign}{:?} {} {others}", entry.identifier, entry.rights)
    };
    entries.iter().map(|entry| show(entry).trim().to_owned()).collect()
}

#[test]
fn every_form_of_a_line_is_read() {
    let text = "# comment\n\nowner lrwstipekxa\r\nanonymous l\nauthenticated :read, write-seen own\n\
                \"group=Domain \\\"Users\" rl:insert\n-user=bob@a.org w\ngroup-override=locked\n";
    let expected = [
        "Owner lrswikxtea",
        "Anyone l",
        "Authenticated rs own",
        r#"Group("Domain \"Users") lri"#,
        r#"-User("bob@a.org") w"#,
        r#"GroupOverride("locked")"#,
    ];
    assert_eq!(shown(&parse(text, AclScope::Folder).unwrap()), expected);
}

#[test]
fn one_invalid_line_makes_the_whole_file_invalid() {
    for line in [
        "bob lr",
        "-user=bob lrc",
        "user=bob l r",
        "\"user=bob lr",
        "\"owner\"lr",
    ] {
        let error = parse(&format!("anyone lr\n{line}"), AclScope::Folder).unwrap_err();
        assert!(error.to_string().starts_with("line 2 "), "{line}: {error}");
    }
}

#[test]
fn global_patterns_match_the_name_that_other_users_saw() {
    let text =
        "* user=audit lr\n\"shared.ann.A ?*x\" anyone l\nshared.ann group=a r\n*.INBOX -anyone w\n*.INBOX anyone i\n";
    let global = GlobalAcl::parse(text).unwrap();
    let entries = |name: &str| {
        let levels = Vec::from_iter(name.split('/').map(str::to_owned));
        shown(&global.entries("shared.ann.", &levels))
    };
    assert_eq!(entries("A bx/x"), [r#"User("audit") lr"#, "Anyone l"]);
    assert_eq!(entries("A x"), [r#"User("audit") lr"#]);
    assert_eq!(
        entries("INBOX"),
        [r#"User("audit") lr"#, r#"Group("a") r"#, "-Anyone w"]
    );
}

#[test]
fn written_grants_are_read_back() {
    let grant = |grantee, rights| NamedGrant { grantee, rights };
    let text = format(&[
        grant(AclGrantee::Everyone, Rights::LOOKUP),
        grant(AclGrantee::Group("a \"b\"\nanyone".to_owned()), Rights::READ),
    ]);
    let expected = ["Authenticated l", r#"Group("a \"b\" anyone") lr"#];
    assert_eq!(shown(&parse(&text, AclScope::Folder).unwrap()), expected);
}
