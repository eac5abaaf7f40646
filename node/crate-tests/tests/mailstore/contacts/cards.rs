//! The operations on cards: conditions, UIDs, moves, limits and the quota.

use mail_model::limits::CARD_BYTES_MAX;
use mailstore::Rejection;
use mailstore::command::CollectionOperation::DeleteItem;
use mailstore::command::CollectionRejection::{
    ConditionFailed, InvalidName, NoSuchCollection, NoSuchItem, OverQuota, TooLarge, TooMany, UidConflict,
};
use mailstore::command::{CollectionOutcome, ItemCondition, PutItem, Tags};
use mailstore::limits::{ITEM_BYTES_PER_ACCOUNT, ITEM_ORIGINS_BYTES_MAX, ITEM_UID_BYTES_MAX, ITEMS_PER_ACCOUNT};
use mailstore::query::{GetAccount, ItemRef};
use mailstore::state::INBOX;
use mailstore::testing::{ANN, MailReplica};

use super::Group;
use super::builders::{DEFAULT, UNKNOWN, change, delete, imported, move_card, place, put, with_uid};
use crate::golden::builders::{append, inline, item};

#[test]
fn a_card_keeps_its_bytes_its_id_and_its_origins() {
    let mut group = Group::new();
    let vcard = "BEGIN:VCARD\nfn:Zoë \r\n\tX\0";
    let outcome = group.operate(imported("old.csv", put(DEFAULT, "a", vcard)));
    let first = group.item(ItemRef::Place(place(DEFAULT, "a"))).unwrap();
    let (id, data) = (first.row.id, first.data.unwrap());
    assert_eq!(outcome, CollectionOutcome::Item(id, PutItem::tag_of(vcard), true));
    assert_eq!((data.text.as_str(), data.origins.len()), (vcard, 1));

    let (rows, unchanged) = (group.replica.rows(), CollectionOutcome::Item(id, first.row.tag, false));
    group.replica.now_ms += 5;
    assert_eq!(group.operate(put(DEFAULT, "a", vcard)), unchanged);
    assert!(group.replica.rows() == rows, "an equal card changes nothing");

    group.operate(put(DEFAULT, "a", "two"));
    let second = group.item(ItemRef::Id(id)).unwrap();
    assert_eq!(second.row.modified_ms, first.row.modified_ms + 5);
    assert_ne!(second.row.tag, first.row.tag);
    assert_eq!(second.data.unwrap().origins, data.origins);
    group.operate(imported("new.csv", put(DEFAULT, "a", "two")));
    assert_eq!(group.items()[0].data.as_ref().unwrap().origins[0].file, "new.csv");
    group.check();
}

#[test]
fn conditions_follow_the_headers_of_http() {
    let [current, other] = ["one", "other"].map(PutItem::tag_of);
    let one_of = |tags: &[_]| Some(Tags::OneOf(tags.to_vec()));
    // The condition, and whether it holds with and without a card.
    for (if_match, if_none_match, expected) in [
        (None, None, [true, true]),
        (Some(Tags::Any), None, [true, false]),
        (one_of(&[other, current]), None, [true, false]),
        (one_of(&[other]), None, [false, false]),
        (one_of(&[]), None, [false, false]),
        (None, Some(Tags::Any), [false, true]),
        (None, one_of(&[current]), [false, true]),
        (Some(Tags::Any), one_of(&[other]), [true, false]),
    ] {
        let mut group = Group::new();
        group.operate(put(DEFAULT, "a", "one"));
        let condition = ItemCondition {
            if_match,
            if_none_match,
            if_schedule_tag: None,
        };
        for (name, holds) in ["a", "b"].into_iter().zip(expected) {
            let conditional = PutItem {
                condition: condition.clone(),
                ..put(DEFAULT, name, "one")
            };
            if holds {
                drop(group.operate(conditional))
            } else {
                group.assert_rejected(ConditionFailed, conditional)
            }
        }
        let deletion = DeleteItem(place(DEFAULT, "a"), condition);
        if expected[0] {
            drop(group.operate(deletion))
        } else {
            group.assert_rejected(ConditionFailed, deletion)
        }
    }
}

#[test]
fn of_two_writers_with_one_tag_the_second_fails() {
    let mut group = Group::new();
    group.operate(put(DEFAULT, "a", "one"));
    let write = |vcard| PutItem {
        condition: ItemCondition::unchanged(PutItem::tag_of("one")),
        ..put(DEFAULT, "a", vcard)
    };
    group.operate(write("first"));
    group.assert_rejected(ConditionFailed, write("second"));
}

#[test]
fn a_uid_is_unique_in_its_book_and_never_changes() {
    let mut group = Group::new();
    let (work, holder) = (group.create("work"), UidConflict(place(DEFAULT, "a")));
    group.operate(put(DEFAULT, "a", "one"));
    group.assert_rejected(holder.clone(), with_uid("a", put(DEFAULT, "b", "two")));
    group.assert_rejected(holder.clone(), with_uid("b", put(DEFAULT, "a", "two")));
    let unique = |vcard| PutItem {
        needs_unique_uid: true,
        ..put(work, "a", vcard)
    };
    group.assert_rejected(holder, unique("two"));
    group.operate(put(work, "a", "two"));
    group.operate(unique("three"));
    group.operate(delete(DEFAULT, "a"));
    group.assert_rejected(NoSuchItem, delete(DEFAULT, "a"));
    group.operate(with_uid("a", put(DEFAULT, "b", "two")));
    group.check();
}

#[test]
fn a_move_keeps_the_id_and_needs_a_free_place_and_uid() {
    let mut group = Group::new();
    let work = group.create("work");
    group.run(change([
        put(DEFAULT, "a", "one"),
        with_uid("a", put(work, "taken", "two")),
    ]));
    let id = group.item(ItemRef::Place(place(DEFAULT, "a"))).unwrap().row.id;
    let to = |book, name| move_card(place(DEFAULT, "a"), place(book, name), "one");
    group.assert_rejected(NoSuchCollection, to(UNKNOWN, "b"));
    group.assert_rejected(ConditionFailed, to(work, "taken"));
    group.assert_rejected(UidConflict(place(work, "taken")), to(work, "b"));
    group.operate(delete(work, "taken"));
    group.operate(to(work, "b"));
    group.assert_rejected(NoSuchItem, to(work, "c"));
    assert_eq!(group.item(ItemRef::Id(id)).unwrap().row.place, place(work, "b"));
    assert_eq!(
        Vec::from_iter(group.list().collections.iter().map(|book| book.items)),
        [0, 1]
    );
    group.check();
}

#[test]
fn the_parts_of_a_card_have_limits() {
    let mut group = Group::new();
    let text = |bytes| "x".repeat(bytes);
    let small = || put(DEFAULT, "a", "one");
    group.assert_rejected(TooLarge, put(DEFAULT, "a", &text(CARD_BYTES_MAX + 1)));
    group.assert_rejected(TooLarge, imported(&text(ITEM_ORIGINS_BYTES_MAX), small()));
    group.assert_rejected(InvalidName, with_uid(&text(ITEM_UID_BYTES_MAX + 1), small()));
    group.assert_rejected(InvalidName, with_uid("", small()));
    group.assert_rejected(InvalidName, with_uid("a", put(DEFAULT, "", "one")));
    group.operate(with_uid(
        &text(ITEM_UID_BYTES_MAX),
        put(DEFAULT, "a", &text(CARD_BYTES_MAX)),
    ));
    group.check();
}

#[test]
fn an_account_at_its_limits_can_still_change_cards() {
    let mut group = Group::new();
    group.forge_head(|head| head.items = ITEMS_PER_ACCOUNT - 1);
    group.operate(put(DEFAULT, "a", "1"));
    group.assert_rejected(TooMany, put(DEFAULT, "b", "1"));
    group.forge_head(|head| head.bytes = ITEM_BYTES_PER_ACCOUNT - 1);
    group.operate(put(DEFAULT, "a", "12"));
    group.assert_rejected(TooMany, put(DEFAULT, "a", "123"));
    group.operate(put(DEFAULT, "a", "21"));
}

#[test]
fn cards_and_mail_share_the_quota() {
    let mut group = Group::new();
    let used_bytes = |group: &Group| group.replica.run_query(GetAccount { account: ANN }).unwrap().used_bytes;
    let append = |group: &mut Group| {
        let command = append(INBOX, group.replica.applied, vec![item(inline("text"))]);
        group.replica.apply(command, Some("blob".into())).map(drop)
    };
    group.set_quota(5);
    let puts = [
        put(DEFAULT, "a", "1234"),
        put(DEFAULT, "b", "1234"),
        put(DEFAULT, "c", "1"),
    ];
    let outcomes = group.run(change(puts)).outcomes;
    assert_eq!(
        (used_bytes(&group), &outcomes[2]),
        (8, &CollectionOutcome::Rejected(OverQuota))
    );
    assert_eq!(append(&mut group), Err(Rejection::OverQuota));
    group.assert_rejected(OverQuota, put(DEFAULT, "a", "12345"));
    group.operate(put(DEFAULT, "a", "4321"));
    group.operate(delete(DEFAULT, "b"));
    assert_eq!(used_bytes(&group), 4, "a retained card is free");

    assert_eq!(append(&mut group), Ok(()));
    group.assert_rejected(OverQuota, put(DEFAULT, "c", "1"));
    group.operate(PutItem {
        ignores_quota: true,
        ..put(DEFAULT, "c", "1")
    });
    assert_eq!(used_bytes(&group), mailstore::limits::CHARGED_BYTES_MIN + 5);
    group.check();
}
