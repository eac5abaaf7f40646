//! A small site, and helpers that search a tree.

use bytes::BytesMut;
use ldap_tree::{Application, Contents, Dn, Effort, EntryEncoder, Layout, Person, Team, Tree, Viewer};
use ldap_wire::testing::{self, Reply};
use ldap_wire::{Decoder, Operation, Request, ResponseControl, Scope, Search, response};

pub(crate) const BASE: &str = "dc=lab,dc=test";
pub(crate) const PEOPLE: &str = "ou=people,dc=lab,dc=test";

pub(crate) fn layout() -> Layout {
    Layout {
        base: Dn::parse(BASE).unwrap(),
        people_ou: "people".to_owned(),
        teams_ou: "teams".to_owned(),
        applications_ou: "applications".to_owned(),
    }
}

pub(crate) fn build(contents: &Contents) -> Tree {
    Tree::build(&layout(), contents)
}

pub(crate) fn person(account: u64, uid: &str, name: &str) -> Person {
    Person {
        account,
        uuid: u128::from(account).to_be_bytes(),
        created_ms: account * 1_000,
        uid: uid.to_owned(),
        name: name.to_owned(),
        addresses: vec![format!("{uid}@lab.test")],
        ..Person::default()
    }
}

pub(crate) fn team(name: &str, accounts: &[u64], teams: &[&str]) -> Team {
    Team {
        name: name.to_owned(),
        accounts: accounts.to_vec(),
        teams: teams.iter().map(|name| (*name).to_owned()).collect(),
        ..Team::default()
    }
}

/// Ann was `amiller` first, Bob has no name, and Eve is hidden.
pub(crate) fn small_site() -> Contents {
    let ann = Person {
        first_uid: Some("amiller".to_owned()),
        given_name: "Ann".to_owned(),
        surname: "M\u{fc}ller".to_owned(),
        phone: "+1 555-0100".to_owned(),
        room: "B 12".to_owned(),
        department: "Optics".to_owned(),
        addresses: vec!["ann@lab.test".to_owned(), "a.m@lab.test".to_owned()],
        ..person(1, "ann", "")
    };
    let eve = Person {
        is_hidden: true,
        ..person(3, "eve", "Eve Adams")
    };
    Contents {
        persons: vec![eve, person(2, "bob", ""), ann],
        teams: vec![
            team("staff", &[2, 99], &["R, D"]),
            team("R, D", &[1, 3], &[]),
            team("audit", &[3], &[]),
        ],
        applications: vec![Application {
            name: "Wiki".to_owned(),
            ..Application::default()
        }],
    }
}

pub(crate) fn request(base: &str, scope: Scope, filter: &str, attributes: &[&str]) -> Search {
    let mut decoder = Decoder::default();
    decoder.push(&testing::search(1, base, scope, filter, attributes, &[]));
    match decoder.next_message(usize::MAX).unwrap().unwrap().request {
        Request::Search(search) => *search,
        other => panic!("{other:?}"),
    }
}

pub(crate) fn run(tree: &Tree, search: &Search, viewer: Viewer) -> (Reply, Vec<ResponseControl>) {
    let found = tree.search(search, viewer, Effort::Full);
    let (mut encoder, mut out) = (EntryEncoder::new(tree, search, viewer, 1), BytesMut::new());
    found.entries.iter().for_each(|id| encoder.encode(*id, &mut out));
    response::done(&mut out, 1, Operation::Search, &found.outcome, &found.controls);
    let mut reply = Reply::default();
    assert!(reply.consume(&mut out));
    (reply, found.controls)
}

/// The values in the RDNs of the entries.
pub(crate) fn names(reply: &Reply) -> Vec<String> {
    let name = |dn: &str| Dn::parse(dn).unwrap().first().unwrap_or_default().1.to_owned();
    reply.entries.iter().map(|entry| name(&entry.dn)).collect()
}

pub(crate) fn find(tree: &Tree, filter: &str, viewer: Viewer) -> Vec<String> {
    names(&run(tree, &request(BASE, Scope::Subtree, filter, &["1.1"]), viewer).0)
}
