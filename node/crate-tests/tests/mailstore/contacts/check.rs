//! The consistency check finds each kind of damage to the address books.

use mailstore::codec;
use mailstore::query::CheckAccount;
use mailstore::record::{CollectionsHead, ItemData};
use mailstore::tables::{self, AccountTable};
use mailstore::testing::{ANN, MailReplica};

use super::Group;
use super::builders::{BOOKS, DEFAULT, change, delete, place, put};

/// Has one row in each table, and the data of a retained card.
fn intact_group() -> Group {
    let mut group = Group::new();
    let work = group.create("work");
    group.run(change([put(work, "a", "one"), put(work, "b", "two")]));
    group.operate(delete(work, "b"));
    group.check();
    group
}

fn has_findings(group: &Group) -> bool {
    let report = group.replica.run_query(CheckAccount { account: ANN }).unwrap();
    !report.findings.is_empty()
}

#[test]
fn every_missing_row_is_found() {
    let group = intact_group();
    let mut rows = group.replica.rows();
    rows.retain(|(key, _)| (AccountTable::Book.prefix()..=tables::DELETED_CARD_AGE).contains(&key[0]));
    assert_eq!(rows.len(), 12);
    for (key, value) in rows {
        group.replica.damage(key.clone(), None);
        assert!(has_findings(&group), "{key:02x?}");
        group.replica.damage(key, Some(value));
    }
}

#[test]
fn surplus_and_wrong_rows_are_found() {
    let (card, other) = (intact_group().items().remove(0).row, mail_model::ItemId([7; 16]));
    let elsewhere = codec::encode(&place(DEFAULT, "a"));
    let data = codec::encode(&ItemData {
        text: "eno".to_owned(),
        origins: Vec::new(),
    });
    for (key, value) in [
        (BOOKS.item_data(card.id), &data),
        (BOOKS.item_data(other), &data),
        (BOOKS.item_place(card.id), &elsewhere),
        (BOOKS.item_place(other), &elsewhere),
        (BOOKS.item_uid("a", card.place.collection), &elsewhere),
        (BOOKS.item_uid("a", DEFAULT), &elsewhere),
    ] {
        let group = intact_group();
        group.replica.damage(key.clone(), Some(value.clone()));
        assert!(has_findings(&group), "{key:02x?}");
    }
}

#[test]
fn every_wrong_total_is_found() {
    let forgeries: [fn(&mut CollectionsHead); 5] = [
        |head| head.items += 1,
        |head| head.bytes += 1,
        |head| head.last.position -= 1,
        |head| head.deleted.bytes += 1,
        |head| head.deleted_from = head.last.position + 1,
    ];
    for (index, forge) in forgeries.into_iter().enumerate() {
        let group = intact_group();
        group.forge_head(forge);
        assert!(has_findings(&group), "{index}");
    }
}
