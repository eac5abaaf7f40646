//! The vCard of a person.

use cluster_directory::{AccountState, AccountSummary};
use mail_model::{AccountId, ItemId, ItemTag};
use mailstore::command::PutItem;
use vcard::{Property, VCard};

/// A person of the site.
#[derive(Clone, Debug)]
pub struct PersonCard {
    pub(crate) account: AccountId,
    /// The person's UUID.
    pub id: ItemId,
    /// In version 3.0.
    pub vcard: String,
    /// The hash of the vCard.
    pub tag: ItemTag,
}

impl PersonCard {
    /// `None` for an account that others must not see, or that is no person.
    pub(crate) fn new(account: &AccountSummary) -> Option<Self> {
        let person = account.person.as_ref();
        let person = person.filter(|person| account.state == AccountState::Active && !person.is_hidden)?;
        let joined_name = format!("{} {}", person.given_name, person.surname);
        let names = [&person.name[..], joined_name.trim(), &person.uid];
        let mut card = VCard::new(&vcard::uuid_text(person.uuid));
        card.push(Property::text("FN", names.into_iter().find(|name| !name.is_empty())?));
        card.push(Property::structured(
            "N",
            &[&person.surname, &person.given_name, "", "", ""],
        ));
        for (index, address) in account.addresses.iter().enumerate() {
            let email = Property::text("EMAIL", &address.to_string()).with("TYPE", "WORK");
            card.push(if index == 0 { email.with("TYPE", "PREF") } else { email });
        }
        if !person.phone.is_empty() {
            card.push(Property::text("TEL", &person.phone).with("TYPE", "WORK"));
        }
        if !person.department.is_empty() {
            card.push(Property::structured("ORG", &["", &person.department]));
        }
        if !person.room.is_empty() {
            card.push(Property::structured("ADR", &["", &person.room, "", "", "", "", ""]).with("TYPE", "WORK"));
        }
        let vcard = card.to_string();
        Some(Self {
            account: account.account,
            id: ItemId(person.uuid),
            tag: PutItem::tag_of(&vcard),
            vcard,
        })
    }
}
