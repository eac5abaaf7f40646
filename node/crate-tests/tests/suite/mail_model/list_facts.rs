//! Tests of the module `mail_model::list_facts`.

use mail_model::{Address, ListFacts};

#[test]
fn only_leading_fields_are_facts() {
    let facts = ListFacts {
        transaction: Some([7; 16]),
        recipients: vec![Address::new("news+x@example.org").unwrap()],
        confirmed_author: Address::new("ann@example.com").ok(),
        relay_author: Address::new("root@host").ok(),
        parent_list: Address::new("all@example.org").ok(),
        has_lenient_policy: true,
        has_lasting_signature: true,
        submitter: None,
    };
    let rest = "Return-Path: <>\r\nHoldfast-List: submitter 1\r\n";
    assert_eq!(
        ListFacts::split((facts.fields() + rest).as_bytes()),
        (facts, rest.as_bytes())
    );
}
