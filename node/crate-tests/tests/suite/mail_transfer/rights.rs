//! Tests of the module `mail_transfer::rights`.

use mail_model::{AclEntry, AclGrantee, AclIdentifier, AclScope, Rights};
use mail_transfer::rights::{Grants, common_grants, grantee, grants_of, rank};
use mail_transfer::source::Acl;
use mail_transfer::{Findings, Report};

fn entry(identifier: AclIdentifier, letters: &str) -> AclEntry {
    AclEntry {
        scope: AclScope::Folder,
        identifier,
        is_negative: letters.starts_with('-'),
        rights: Rights::from_letters(letters.trim_start_matches('-')).unwrap(),
        unsupported: Vec::new(),
    }
}

fn user(name: &str) -> AclIdentifier {
    AclIdentifier::User(name.to_owned())
}

fn group(name: &str) -> AclIdentifier {
    AclIdentifier::Group(name.to_owned())
}

/// The grants, and how many lines say that something is missing.
fn mapped(entries: &[AclEntry], is_additive: bool) -> (Grants, u64) {
    let (mut findings, mut report) = (Findings::default(), Report::default());
    let acl = Acl {
        entries: entries.to_vec(),
        is_additive,
        ..Acl::default()
    };
    let grants = grants_of(&acl, "A", &mut findings);
    findings.record_in(&mut report);
    (grants, report.missing_count)
}

fn shown(entries: &[AclEntry], is_additive: bool) -> String {
    let (grants, missing) = mapped(entries, is_additive);
    let rights = Vec::from_iter(grants.values().map(Rights::to_string));
    format!("{}, missing {missing}", rights.join(" "))
}

#[test]
fn usual_lists_are_kept_and_exceptions_are_reported() {
    let anyone = entry(AclIdentifier::Anyone, "lr");
    let usual = [anyone.clone(), entry(group("a"), "lri"), entry(user("bob"), "lrwi")];
    assert_eq!(shown(&usual, false), "lr lri lrwi, missing 0");
    let narrower = [entry(group("a"), "lri"), entry(user("bob"), "lr")];
    assert_eq!(shown(&narrower, false), "lr lr, missing 1");
    assert_eq!(shown(&narrower, true), "lri lr, missing 0");
    assert_eq!(shown(&[anyone, entry(user("bob"), "-r")], true), "l, missing 1");
    let own = [
        entry(user("bob"), "lrw"),
        entry(user("bob"), "-w"),
        entry(user("cy"), "lrw"),
    ];
    assert_eq!(shown(&own, false), "lr lrw, missing 0");
}

#[test]
fn a_global_entry_that_only_the_owner_sees_gives_no_right() {
    let global = AclEntry {
        scope: AclScope::Global,
        ..entry(user("bob"), "lr")
    };
    let acl = Acl {
        entries: vec![global],
        is_owners_view: true,
        ..Acl::default()
    };
    let mut findings = Findings::default();
    assert_eq!(grants_of(&acl, "A", &mut findings), Grants::new());
    let mut report = Report::default();
    findings.record_in(&mut report);
    assert_eq!(report.missing.len() + report.notes.len(), 1);
}

/// Dovecot's rule: of the matching entries, the positive and the negative ones of the highest rank count.
fn in_dovecot(matching: &[&AclEntry]) -> Rights {
    let has_own = matching.iter().any(|entry| entry.scope != AclScope::Default);
    let highest = |is_negative: bool| {
        let counts =
            |entry: &&&AclEntry| entry.is_negative == is_negative && has_own != (entry.scope == AclScope::Default);
        let top = matching.iter().filter(counts).map(|entry| rank(entry)).max();
        let entries = matching.iter().filter(counts).filter(|entry| Some(rank(entry)) == top);
        entries.fold(Rights::NONE, |rights, entry| rights | entry.rights)
    };
    highest(false) - highest(true)
}

#[test]
fn nobody_gets_more_rights_than_dovecot_gave() {
    let identifiers = [
        AclIdentifier::Anyone,
        AclIdentifier::Authenticated,
        group("a"),
        user("bob"),
        AclIdentifier::GroupOverride("b".to_owned()),
    ];
    let mut all = Vec::new();
    for scope in [AclScope::Default, AclScope::Folder, AclScope::Global] {
        for identifier in &identifiers {
            all.extend(["", "r", "-", "-r"].map(|letters| AclEntry {
                scope,
                ..entry(identifier.clone(), letters)
            }));
        }
    }
    let triples = (0..all.len()).flat_map(|a| (0..=a).flat_map(move |b| (0..=b).map(move |c| [a, b, c])));
    for entries in triples.map(|indexes| indexes.map(|index| all[index].clone())) {
        let (grants, missing) = mapped(&entries, false);
        // The bits say whether the person is in a, is in b, and is bob.
        for person in 0..8 {
            let matches = |grantee: &AclGrantee| match grantee {
                AclGrantee::Everyone => true,
                AclGrantee::Group(name) => person & (if name == "a" { 1 } else { 2 }) != 0,
                AclGrantee::User(_) => person & 4 != 0,
            };
            let matching = Vec::from_iter(entries.iter().filter(|entry| matches(&grantee(entry).unwrap())));
            let before = in_dovecot(&matching);
            let own = grants.iter().filter(|(grantee, _)| matches(grantee));
            let here = own.fold(Rights::NONE, |all, (_, rights)| all | *rights);
            assert!(before.contains(here), "gained by {person}: {entries:?}");
            assert!(here == before || missing > 0, "lost by {person}: {entries:?}");
        }
    }
}

#[test]
fn joined_folders_keep_only_their_common_rights() {
    let grants = |letters| Some(mapped(&[entry(user("bob"), letters)], false).0);
    let common = |sources| common_grants(sources, "A", &mut Findings::default());
    assert_eq!(common(vec![grants("lrw"), grants("lri")]), grants("lr"));
    assert_eq!(common(vec![grants("lr"), None]), Some(Grants::new()));
    assert_eq!(common(vec![None]), None);
}
