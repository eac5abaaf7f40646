//! The address books of user2 in the home of user1.

use cluster_directory::testing::set_share;
use cluster_directory::{Read, RemoveShare};
use mail_model::{Grantee, Rights, SendRight};
use mailbox::{Access, GrantError};
use mailstore::command::{GrantChange, GrantUpdate};
use mailstore::front::Freshness;
use mailstore::record::{Collection, ReaderChoices};
use node_testing::faults::{Fault, with_faults};

use super::*;

const OWNERS_BOOK: &str = "/dav/addressbooks/user2@demo.test/contacts/";
const DEFAULT_BOOK: Collection = Collection::Book(CollectionId([0; 16]));

struct Sharing {
    reader: Client,
    owner: Client,
    access: Access,
    /// The URL of the owner's default book in the reader's home.
    shared: String,
}

fn rights(letters: &str) -> Rights {
    Rights::from_letters(letters).unwrap()
}

impl Sharing {
    async fn new(services: &TestServices) -> Self {
        let owner = Client::new(services, "user2").await;
        Self {
            reader: Client::new(services, "user1").await,
            shared: format!("{HOME}shared-{}-{}/", owner.user.account, CollectionId::default()),
            access: Access::new(services.store.clone(), services.directory.clone()),
            owner,
        }
    }

    fn grantee(&self) -> Grantee {
        Grantee::Account(self.reader.user.account)
    }

    async fn grant(&self, rights: Rights) {
        let update = GrantUpdate::of(self.grantee(), GrantChange::Replace(rights));
        let account = self.owner.account();
        let changed = self.access.change_grants(&account, DEFAULT_BOOK, update);
        changed.await.unwrap();
    }

    async fn owner_puts(&self, uid: &str) {
        let path = format!("{OWNERS_BOOK}{uid}");
        let answer = self.owner.send("PUT", &path, &[], card(uid, "")).await;
        assert_eq!(answer.status, 201, "{answer:?}");
    }

    /// The names and tags of the cards of both accounts.
    async fn all_cards(&self) -> Vec<String> {
        let mut all = Vec::new();
        for account in [self.owner.account(), self.reader.account()] {
            let rows = account.books().item_rows().await.unwrap().into_iter();
            all.extend(rows.map(|row| format!("{}/{} {}", account.id(), row.place.name, row.tag)));
        }
        all
    }

    /// Leaves the card `a` in the owner's book and `own` in the reader's, and the book in the reader's home.
    async fn reset(&self) {
        for (account, uid) in [(self.owner.account(), "a"), (self.reader.account(), "own")] {
            let rows = account.books().item_rows().await.unwrap().into_iter();
            let deletions = rows.map(|row| CollectionOperation::DeleteItem(row.place, ItemCondition::default()));
            let place = ItemPlace {
                collection: CollectionId::default(),
                name: uid.to_owned(),
            };
            let put = PutItem::new(place, ItemCondition::absent(), uid.to_owned(), card(uid, ""));
            let operations = deletions.chain([CollectionOperation::PutItem(Box::new(put))]);
            account.books().run_all(operations.collect()).await.unwrap();
        }
        let own = self.reader.account();
        let shared = self.access.open(&own, self.owner.user.account).await.unwrap().unwrap();
        let subscription = ReaderChoices::subscription(true);
        let chosen = shared.account.set_reader_choices(DEFAULT_BOOK, subscription);
        chosen.await.unwrap();
    }
}

/// A request, the rights that it needs besides `lr`, and its status then. `~` stands for the shared book.
struct Row {
    path: &'static str,
    destination: &'static str,
    body: String,
    needs: &'static str,
    status: u16,
}

/// The match has no wildcard, so a new method needs its rows.
fn rows_of(method: Method) -> Vec<Row> {
    let row = |path, body: &str, needs, status| Row {
        path,
        destination: "",
        body: body.to_owned(),
        needs,
        status,
    };
    let transfer = |path, destination, needs| Row {
        destination,
        ..row(path, "", needs, 201)
    };
    let own_copy = "/dav/addressbooks/user1@demo.test/contacts/copy";
    match method {
        Method::Options => vec![row("~", "", "", 200)],
        Method::Get | Method::Head => vec![row("~a", "", "", 200)],
        Method::Put => vec![
            row("~new", &card("new", ""), "i", 201),
            row("~a", &card("a", "NOTE:changed\r\n"), "w", 204),
        ],
        Method::Delete => vec![row("~a", "", "te", 204), row("~", "", "", 204)],
        Method::Copy => vec![transfer("~a", own_copy, ""), transfer("contacts/own", "~own", "i")],
        Method::Move => vec![
            transfer("~a", own_copy, "te"),
            transfer("contacts/own", "~own", "i"),
            transfer("~a", "~renamed", "w"),
        ],
        Method::Mkcol | Method::Mkcalendar | Method::Post => vec![row("~", "", "", 405)],
        Method::Propfind => vec![row("~", "", "", 207), row("~a", "", "", 207)],
        Method::Proppatch => vec![row("~", &set_title("Mine"), "", 207)],
        Method::Report => [
            document("c:addressbook-query", "<prop><getetag/></prop>"),
            document("c:addressbook-multiget", "<prop><getetag/></prop><href>a</href>"),
            sync_request(""),
            document("expand-property", "<property name='displayname'/>"),
        ]
        .map(|body| row("~", &body, "", 207))
        .into(),
    }
}

fn set_title(title: &str) -> String {
    let content = format!("<set><prop><displayname>{title}</displayname></prop></set>");
    document("propertyupdate", &content)
}

fn sync_request(token: &str) -> String {
    let content = format!("<sync-token>{token}</sync-token><sync-level>1</sync-level><prop><getetag/></prop>");
    document("sync-collection", &content)
}

impl Row {
    async fn send(&self, client: &Client, method: Method, book: &str) -> Answer {
        let destination = self.destination.replace('~', book);
        let headers = [("depth", "1"), ("destination", destination.as_str())];
        let path = self.path.replace('~', book);
        client.send(method.name(), &path, &headers, self.body.clone()).await
    }
}

#[tokio::test]
async fn every_method_needs_exactly_its_rights() {
    let node = node_at_latest_level(2).await;
    let sharing = Sharing::new(&node.services).await;
    let missing = format!("{HOME}shared-{}-{}/", sharing.owner.user.account, CollectionId([7; 16]));
    let all_but_one = Rights::LETTERS.map(|(_, right)| Rights::ALL - right);
    let just_enough = ["lr", "lri", "lrw", "lrte"].map(rights);
    let mut mismatches = Vec::new();
    for granted in all_but_one.into_iter().chain(just_enough) {
        sharing.grant(granted).await;
        sharing.reset().await;
        for method in Method::ALL {
            for row in rows_of(method) {
                let before = sharing.all_cards().await;
                let answer = row.send(&sharing.reader, method, &sharing.shared).await;
                let is_unchanged = sharing.all_cards().await == before;
                let is_as_expected = if !granted.contains(Rights::PRESET_READ) {
                    is_unchanged && answer == row.send(&sharing.reader, method, &missing).await
                } else if granted.contains(rights(row.needs)) {
                    answer.status == row.status && (is_unchanged || !row.needs.is_empty() || method == Method::Copy)
                } else {
                    is_unchanged && answer.status == 403 && answer.body.contains("need-privileges")
                };
                if !is_as_expected {
                    mismatches.push(format!("{} {} with {granted}: {answer:?}", method.name(), row.path));
                }
                if !is_unchanged || method == Method::Delete {
                    sharing.reset().await;
                }
            }
        }
    }
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[tokio::test]
async fn home_lists_a_shared_book_after_the_own_with_its_privileges() {
    let node = node_at_latest_level(2).await;
    let sharing = Sharing::new(&node.services).await;
    let Sharing { reader, shared, .. } = &sharing;
    let read = "read read-current-user-privilege-set";
    for (letters, changes) in [
        ("lr", ""),
        ("lri", " bind"),
        ("lrwite", " write write-properties write-content bind unbind"),
    ] {
        sharing.grant(rights(letters)).await;
        let home = reader
            .propfind(HOME, "1", "<displayname/><current-user-privilege-set/>")
            .await;
        assert_eq!(home.hrefs(), [HOME, BOOK, shared.as_str()]);
        assert_eq!(home.values("displayname")[2], "Contacts (user2@demo.test)");
        assert_eq!(home.values("current-user-privilege-set")[2], format!("{read}{changes}"));
    }
    reader
        .propfind(OWNERS_BOOK, "0", "<displayname/>")
        .await
        .assert(404, "");
    sharing.grant(Rights::NONE).await;
    assert_eq!(reader.propfind(HOME, "1", "<displayname/>").await.hrefs(), [HOME, BOOK]);
}

#[tokio::test]
async fn title_and_deletion_of_a_shared_book_are_the_readers_alone() {
    let node = node_at_latest_level(2).await;
    let sharing = Sharing::new(&node.services).await;
    let Sharing {
        reader, owner, shared, ..
    } = &sharing;
    sharing.owner_puts("a").await;
    sharing.grant(Rights::ALL).await;
    for (sent, shown) in [("", "Contacts (user2@demo.test)"), ("Suppliers", "Suppliers")] {
        reader
            .send("PROPPATCH", shared, &[], set_title(sent))
            .await
            .assert(207, "200 OK");
        assert_eq!(
            reader
                .propfind(shared, "0", "<displayname/>")
                .await
                .values("displayname"),
            [shown]
        );
    }
    reader.delete(shared).await;
    reader.get(&format!("{shared}a")).await.assert(404, "");
    assert_eq!(reader.propfind(HOME, "1", "<displayname/>").await.hrefs(), [HOME, BOOK]);
    let of_owner = owner.propfind(OWNERS_BOOK, "1", "<displayname/>").await;
    assert_eq!(
        (of_owner.hrefs().len(), of_owner.values("displayname")[0].as_str()),
        (2, "Contacts")
    );

    reader.send("MKCOL", shared, &[], "").await.assert(201, "");
    reader.get(&format!("{shared}a")).await.assert(200, "UID:a");
    assert_eq!(
        reader
            .propfind(shared, "0", "<displayname/>")
            .await
            .values("displayname"),
        ["Suppliers"]
    );
}

#[tokio::test]
async fn sync_token_of_a_shared_book_reports_only_its_changes() {
    let node = node_at_latest_level(2).await;
    let sharing = Sharing::new(&node.services).await;
    let Sharing {
        reader, owner, shared, ..
    } = &sharing;
    sharing.owner_puts("a").await;
    sharing.grant(Rights::PRESET_READ).await;
    let token = reader
        .send("REPORT", shared, &[], sync_request(""))
        .await
        .values("sync-token")
        .remove(0);

    let private = "/dav/addressbooks/user2@demo.test/private/";
    owner.send("MKCOL", private, &[], "").await.assert(201, "");
    owner
        .send("PUT", &format!("{private}secret"), &[], card("secret", ""))
        .await
        .assert(201, "");
    let destination = format!("{private}hidden");
    let moved = owner
        .send("MOVE", &format!("{OWNERS_BOOK}a"), &[("destination", &destination)], "")
        .await;
    moved.assert(201, "");
    sharing.owner_puts("b").await;
    let changes = reader.send("REPORT", shared, &[], sync_request(&token)).await;
    assert_eq!(changes.hrefs(), [format!("{shared}a 404"), format!("{shared}b")]);
}

#[tokio::test]
async fn home_fails_rather_than_omit_the_book_of_an_unreachable_owner() {
    let faulty = with_faults(node_at_latest_level(2).await);
    let sharing = Sharing::new(&faulty.services).await;
    sharing.grant(Rights::PRESET_READ).await;
    assert_ne!(sharing.owner.user.group, sharing.reader.user.group);
    faulty.groups.set(sharing.owner.user.group, Fault::Unreadable);
    sharing
        .reader
        .propfind(HOME, "1", "<displayname/>")
        .await
        .assert(503, "");
    sharing.reader.propfind(BOOK, "1", "<getetag/>").await.assert(207, "");
}

#[tokio::test]
async fn grants_count_only_with_their_share_and_never_come_back() {
    let node = node_at_latest_level(2).await;
    let (sharing, directory) = (Sharing::new(&node.services).await, &node.services.directory);
    let (account, owner, grantee) = (sharing.owner.account(), sharing.owner.user.account, sharing.grantee());
    let has_share = async || directory.share(owner, grantee, Read::Fresh).await.unwrap().is_some();
    sharing.grant(Rights::PRESET_READ).await;
    let own = sharing.reader.account();
    let handle = sharing.access.open(&own, owner).await.unwrap().unwrap().account;
    let book_count = async || handle.books().list(Freshness::Latest).await.unwrap().collections.len();
    assert_eq!(book_count().await, 1);

    let removal = RemoveShare {
        owner,
        grantee,
        keeps_rights: false,
    };
    directory.change(removal).await.unwrap();
    assert_eq!(book_count().await, 0);
    assert!(
        sharing
            .access
            .all_grants(&account, Freshness::Latest)
            .await
            .unwrap()
            .is_empty()
    );

    let inbox = mail_model::MailboxId(1).into();
    let change = |rights| GrantUpdate::of(grantee, GrantChange::Replace(rights));
    let by_reader = sharing.access.change_grants(&handle, inbox, change(Rights::READ)).await;
    assert!(matches!(by_reader, Err(GrantError::Store(_))) && !has_share().await);
    sharing
        .access
        .change_grants(&account, inbox, change(Rights::READ))
        .await
        .unwrap();
    assert!(has_share().await && book_count().await == 0);
    assert_eq!(
        sharing.access.grants(&account, inbox).await.unwrap()[0].name,
        "user1@demo.test"
    );
    sharing
        .access
        .change_grants(&account, inbox, change(Rights::NONE))
        .await
        .unwrap();
    assert!(!has_share().await);

    let whole = set_share(owner, grantee, Rights::PRESET_READ, SendRight::None);
    directory.change(whole).await.unwrap();
    for rights in [Rights::ALL, Rights::NONE] {
        sharing.grant(rights).await;
    }
    assert_eq!(book_count().await, 1);
}

#[tokio::test]
async fn book_that_a_person_shares_with_everyone_waits_for_a_subscription() {
    let node = node_at_latest_level(2).await;
    let sharing = Sharing::new(&node.services).await;
    let Sharing { reader, shared, .. } = &sharing;
    let account = sharing.owner.account();
    let update = GrantUpdate::of(Grantee::Everyone, GrantChange::Add(Rights::PRESET_READ));
    sharing
        .access
        .change_grants(&account, DEFAULT_BOOK, update)
        .await
        .unwrap();
    assert_eq!(reader.propfind(HOME, "1", "<displayname/>").await.hrefs(), [HOME, BOOK]);
    reader.send("MKCOL", shared, &[], "").await.assert(201, "");
    assert_eq!(
        reader.propfind(HOME, "1", "<displayname/>").await.hrefs(),
        [HOME, BOOK, shared.as_str()]
    );
}

#[tokio::test]
async fn what_a_delegate_shares_ends_with_the_delegation() {
    let node = node_at_latest_level(2).await;
    let (sharing, directory) = (Sharing::new(&node.services).await, &node.services.directory);
    let (owner, end_ms) = (sharing.owner.user.account, Some(u64::MAX / 2));
    let mut delegation = set_share(owner, sharing.grantee(), Rights::ALL, SendRight::None);
    delegation.share.expires_ms = end_ms;
    directory.change(delegation).await.unwrap();
    let own = sharing.reader.account();
    let handle = sharing.access.open(&own, owner).await.unwrap().unwrap().account;
    let update = GrantUpdate::of(Grantee::Everyone, GrantChange::Add(Rights::PRESET_READ));
    sharing
        .access
        .change_grants(&handle, DEFAULT_BOOK, update)
        .await
        .unwrap();
    let share = directory.share(owner, Grantee::Everyone, Read::Fresh).await.unwrap();
    assert_eq!(share.unwrap().expires_ms, end_ms);

    let permanent = set_share(owner, Grantee::Everyone, Rights::NONE, SendRight::None);
    directory.change(permanent).await.unwrap();
    let update = GrantUpdate::of(Grantee::Everyone, GrantChange::Add(Rights::WRITE));
    let changed = sharing.access.change_grants(&handle, DEFAULT_BOOK, update);
    assert!(matches!(changed.await, Err(GrantError::Grantee(_))));
}

#[tokio::test]
async fn sharing_needs_the_upgrade() {
    let (node, _) = start().await;
    let sharing = Sharing::new(&node.services).await;
    let (account, update) = (
        sharing.owner.account(),
        GrantUpdate::of(Grantee::Everyone, GrantChange::Add(Rights::READ)),
    );
    let changed = sharing.access.change_grants(&account, DEFAULT_BOOK, update).await;
    assert!(matches!(changed, Err(GrantError::NeedsUpgrade)));
    sharing
        .reader
        .propfind(&sharing.shared, "0", "<displayname/>")
        .await
        .assert(404, "");
}
