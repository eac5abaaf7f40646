//! Fuzzes what an LDAP client sends: the decoder, DNs, and searches of a small tree. Checks for no panic, that messages do not
//! depend on packet boundaries, that a DN survives being written, and that no answer depends on a hidden person.

use std::sync::LazyLock;

use bytes::BytesMut;
use ldap_tree::{Contents, Dn, Effort, EntryEncoder, Layout, Person, Team, Tree, Viewer};
use ldap_wire::limits::MESSAGE_BYTES_MAX;
use ldap_wire::{Decoder, Message, Operation, Request, response};

/// The same site without and with a hidden person.
static TREES: LazyLock<[Tree; 2]> = LazyLock::new(|| [3, 4].map(tree));

pub(crate) fn run(input: &[u8]) {
    if let Ok(dn) = Dn::parse(&String::from_utf8_lossy(input))
        && dn.to_string().len() <= ldap_tree::limits::DN_BYTES_MAX
    {
        assert_eq!(Dn::parse(&dn.to_string()).as_ref(), Ok(&dn));
    }
    let messages = decode(input, input.len().max(1));
    assert_eq!(decode(input, 3), messages);
    for message in &messages {
        assert_eq!(answer(&TREES[0], message), answer(&TREES[1], message));
    }
}

fn decode(input: &[u8], packet_bytes: usize) -> Vec<Message> {
    let (mut decoder, mut messages) = (Decoder::default(), Vec::new());
    for packet in input.chunks(packet_bytes) {
        decoder.push(packet);
        std::hint::black_box(decoder.abandons(1));
        messages.extend(std::iter::from_fn(|| decoder.next_message(MESSAGE_BYTES_MAX).ok()?));
    }
    messages
}

fn answer(tree: &Tree, Message { id, request }: &Message) -> BytesMut {
    let (mut out, viewer) = (BytesMut::new(), Viewer::Person(0));
    match request {
        Request::Search(search) => {
            let found = tree.search(search, viewer, Effort::Full);
            let mut encoder = EntryEncoder::new(tree, search, viewer, *id);
            found.entries.iter().for_each(|entry| encoder.encode(*entry, &mut out));
            response::done(&mut out, *id, Operation::Search, &found.outcome, &found.controls);
        }
        Request::Compare(compare) => {
            response::done(
                &mut out,
                *id,
                Operation::Compare,
                &tree.compare(compare, viewer, Effort::Full),
                &[],
            );
        }
        Request::Bind(bind) => out.extend_from_slice(format!("{:?}", tree.bind_name(&bind.name)).as_bytes()),
        _ => {}
    }
    out
}

fn tree(person_count: usize) -> Tree {
    let layout = Layout {
        base: Dn::parse("o=x").unwrap(),
        people_ou: "p".to_owned(),
        teams_ou: "t".to_owned(),
        applications_ou: "a".to_owned(),
    };
    let person = |(account, uid): (u64, &&str)| Person {
        account,
        uid: (*uid).to_owned(),
        name: format!("Jo {uid}"),
        addresses: vec![format!("{uid}@x"), format!("{account}@x")],
        phone: "1-2".repeat(account as usize % 2),
        is_hidden: account == 3,
        ..Person::default()
    };
    let team = |name: &str, accounts: &[u64], teams| Team {
        name: name.to_owned(),
        accounts: accounts.to_vec(),
        teams,
        ..Team::default()
    };
    let contents = Contents {
        persons: (0..)
            .zip(&["a", "\u{c9}, b", "c", "b"][..person_count])
            .map(person)
            .collect(),
        teams: vec![team("a", &[0, 1], vec!["b".to_owned()]), team("b", &[3], Vec::new())],
        applications: Vec::new(),
    };
    Tree::build(&layout, &contents)
}
