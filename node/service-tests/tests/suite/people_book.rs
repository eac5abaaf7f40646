//! The book of a node in memory.

use std::sync::Arc;

use cluster_directory::{
    ActivateAccount, AddAddress, AddMailingList, ChangeReply, DirectoryCommand, DisableAccount, EnableAccount,
    LoginChange, PersonChange, Read, RemoveAccount, UpdateAccount,
};
use mail_model::{AccountId, Address, ItemId};
use node_testing::{TestNode, node_at_contacts_level, node_at_latest_level};
use people_book::*;
use vcard::VCard;

struct Site {
    book: PeopleBook,
    /// The accounts of Ann and Bob, and one that has no person.
    accounts: [AccountId; 3],
    node: TestNode,
}

impl Site {
    async fn new() -> Self {
        Box::pin(Self::of(node_at_contacts_level(3).await)).await
    }

    async fn of(node: TestNode) -> Self {
        let directory = node.services.directory.clone();
        let rows = directory.accounts(None, Read::Fresh).await.unwrap().rows;
        let site = Self {
            book: PeopleBook::new(directory, "Staff"),
            accounts: [0, 1, 2].map(|index| rows[index].account),
            node,
        };
        site.describe(0, |person| person.name = Some("Ann".to_owned())).await;
        site.describe(1, |person| person.name = Some("Bob".to_owned())).await;
        site
    }

    async fn change(&self, command: impl Into<DirectoryCommand>) -> ChangeReply {
        self.node.services.directory.change(command).await.unwrap()
    }

    async fn describe(&self, index: u8, fill: impl FnOnce(&mut PersonChange)) {
        let mut person = PersonChange {
            // Ids are ordered the other way round than accounts.
            uuid: [9 - index; 16],
            ..PersonChange::default()
        };
        fill(&mut person);
        self.update(self.accounts[usize::from(index)], Some(person), Vec::new())
            .await;
    }

    async fn update(&self, account: AccountId, person: Option<PersonChange>, login_changes: Vec<LoginChange>) {
        self.change(UpdateAccount {
            account,
            login_changes,
            person,
            first_password: None,
        })
        .await;
    }

    async fn names(&self) -> Vec<String> {
        let people = self.book.people().await.unwrap();
        let name = |card: &PersonCard| VCard::parse(&card.vcard).unwrap().display_name();
        people.cards.iter().map(name).collect()
    }

    async fn card_of_ann(&self) -> String {
        let people = self.book.people().await.unwrap();
        people.card(&ItemId([9; 16]).to_string()).unwrap().vcard.clone()
    }
}

#[tokio::test]
async fn hidden_disabled_and_removed_persons_have_no_card() {
    let site = Site::new().await;
    let account = site.accounts[0];
    assert_eq!(site.names().await, ["Bob", "Ann"]);
    site.describe(1, |person| person.is_hidden = Some(true)).await;
    assert_eq!(site.names().await, ["Ann"]);
    let hidden_id = ItemId([8; 16]).to_string();
    assert!(site.book.people().await.unwrap().card(&hidden_id).is_none());
    site.change(DisableAccount { account }).await;
    assert_eq!(site.names().await, [""; 0]);
    site.change(EnableAccount { account }).await;
    assert_eq!(site.names().await, ["Ann"]);
    site.change(RemoveAccount { account }).await;
    assert_eq!(site.names().await, [""; 0]);
}

#[tokio::test]
async fn locked_and_expired_persons_keep_their_cards_and_a_list_has_none() {
    let site = Site::new().await;
    let [ann, bob, _] = site.accounts;
    site.update(ann, None, vec![LoginChange::Locked(true)]).await;
    site.update(bob, None, vec![LoginChange::Expires(Some(1))]).await;
    let address = Address::new("news@demo.test").unwrap();
    let list = site
        .node
        .services
        .directory
        .add_account(AddMailingList { address })
        .await
        .unwrap();
    site.change(ActivateAccount { account: list.account }).await;
    assert_eq!(site.names().await, ["Bob", "Ann"]);
}

#[tokio::test]
async fn book_is_kept_until_a_person_changes_and_is_the_same_at_every_node() {
    let site = Site::new().await;
    let before = site.book.people().await.unwrap();
    assert!(Arc::ptr_eq(&before, &site.book.people().await.unwrap()));
    let (account, address) = (site.accounts[0], Address::new("ann@demo.test").unwrap());
    site.change(AddAddress { account, address }).await;
    let after = site.book.people().await.unwrap();
    assert_ne!(after.tag, before.tag);
    let is_same = [0, 1].map(|index| after.cards[index].tag == before.cards[index].tag);
    assert_eq!(is_same, [true, false]);
    let other = PeopleBook::new(site.node.services.directory.clone(), "Staff");
    assert_eq!(other.people().await.unwrap().tag, after.tag);
    let emails = "EMAIL;TYPE=WORK,PREF:user1@demo.test\r\nEMAIL;TYPE=WORK:ann@demo.test\r\n";
    assert!(site.card_of_ann().await.contains(emails));
}

#[tokio::test]
async fn text_stays_text() {
    let (site, text) = (Site::new().await, r"Zoë; <b>,\nEND:VCARD");
    site.describe(0, |person| {
        let PersonChange {
            name,
            given_name,
            surname,
            phone,
            room,
            department,
            ..
        } = person;
        for field in [name, given_name, surname, phone, room, department] {
            *field = Some(text.to_owned());
        }
    })
    .await;
    let card = VCard::parse(&site.card_of_ann().await).unwrap();
    let components = |name| card.first(name).unwrap().split(';');
    assert_eq!([components("FN"), components("TEL")], [[text]; 2]);
    assert_eq!(components("N"), [text, text, "", "", ""]);
    assert_eq!(components("ORG"), ["", text]);
    assert_eq!(components("ADR"), ["", text, "", "", "", "", ""]);
}

#[tokio::test]
async fn person_without_a_full_name_is_shown_by_the_parts_of_the_name_or_by_uid() {
    let site = Site::new().await;
    site.describe(2, |person| person.uid = Some("cat".to_owned())).await;
    assert_eq!(site.names().await[0], "cat");
    site.describe(2, |person| person.surname = Some("Lee".to_owned())).await;
    assert_eq!(site.names().await[0], "Lee");
}

#[tokio::test]
async fn books_follow_changes_without_reading_other_accounts() {
    let site = Box::pin(Site::of(node_at_latest_level(3).await)).await;
    let (directory, principals) = (&site.node.services.directory, PrincipalBook::default());
    // The first load starts the list of changes, and the second finds its place in it.
    for name in ["Ann A", "Ann B"] {
        site.describe(0, |person| person.name = Some(name.to_owned())).await;
        site.book.people().await.unwrap();
        principals.principals(directory).await.unwrap();
    }
    let place_of_bob = site.book.people().await.unwrap().cards[0].vcard.as_ptr().addr();
    let assert_as_loaded = async || {
        let loaded = PeopleBook::new(directory.clone(), "Staff").people().await.unwrap();
        assert_eq!(site.book.people().await.unwrap().tag, loaded.tag);
        let loaded = PrincipalBook::default().principals(directory).await.unwrap();
        let followed = principals.principals(directory).await.unwrap();
        assert_eq!((followed.tag, &followed.list), (loaded.tag, &loaded.list));
        assert!(
            loaded
                .list
                .iter()
                .all(|entry| followed.get(entry.grantee) == Some(entry))
        );
    };
    site.describe(0, |person| person.name = Some("Zoe".to_owned())).await;
    Box::pin(assert_as_loaded()).await;
    let cards = site.book.people().await.unwrap();
    assert_eq!(
        cards.cards[0].vcard.as_ptr().addr(),
        place_of_bob,
        "his card was made again"
    );
    drop(cards);
    let account = site.accounts[1];
    site.change(DisableAccount { account }).await;
    Box::pin(assert_as_loaded()).await;
    // More changes than the directory lists.
    site.change(EnableAccount { account }).await;
    for number in 0..cluster_directory::limits::PEOPLE_CHANGES_MAX {
        site.describe(0, |person| person.room = Some(number.to_string())).await;
    }
    Box::pin(assert_as_loaded()).await;
}
