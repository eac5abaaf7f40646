//! Whatever happens in hidden folders and books, a reader's answers stay the same, apart from state strings.

use mail_model::{
    CollectionId, FlagSet, Keyword, MailboxId, MailboxName, MailboxObjectId, SpecialUse, SystemFlags, Uid,
};
use mailstore::command::StoreMode;
use mailstore::front::Freshness;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::*;

const TOPICS: [&str; 3] = ["apples", "pears", "plums"];
const KINDS_OF_CHANGES: u32 = 13;
/// Only this message connects [`REPLY`] with the thread about apples.
const LINK: &str = "Message-ID: <link@a.test>\nReferences: <apples@a.test>\nSubject: apples\n\nlink\n";
const REPLY: &str = "Message-ID: <reply@a.test>\nIn-Reply-To: <link@a.test>\nSubject: reply\n\nreply\n";

struct World {
    office: Office,
    random: StdRng,
    visible_folders: [String; 2],
    visible_emails: Vec<String>,
    visible_card: String,
    hidden_folders: Vec<String>,
    hidden_parent: String,
    /// All that were ever only in hidden folders, each with its thread.
    hidden_emails: Vec<(String, String)>,
    hidden_cards: Vec<String>,
    /// The reader's states from before the hidden changes, by type.
    states: Vec<(&'static str, String)>,
}

impl World {
    /// The reader sees two folders, one of them below a hidden one. Their threads continue in hidden folders.
    async fn new(office: Office, seed: u64) -> Self {
        let (owner, person) = (&office.owner, &office.person);
        let mut hidden_folders = Vec::new();
        for role in ["inbox", "trash", "junk"] {
            hidden_folders.push(owner.mailbox(role).await);
        }
        let parent = json!({"name": "Parent", "parentId": hidden_folders[0]});
        let hidden_parent = owner.create("Mailbox", parent).await;
        let below = owner
            .create("Mailbox", json!({"name": "Below", "parentId": hidden_parent}))
            .await;
        grant(owner, "Mailbox", &below, person, json!({"mayReadItems": true})).await;
        let (visible_folders, mut visible_emails) = ([office.readable_folder("Top").await, below], Vec::new());
        post_to(owner, &hidden_folders[0], TOPICS[0]).await;
        for folder in &visible_folders {
            for topic in &TOPICS[..2] {
                visible_emails.push(post_to(owner, folder, topic).await);
            }
        }
        for email in &visible_emails[..3] {
            owner.update("Email", email, json!({"keywords/$seen": true})).await;
        }
        let book = owner.create("AddressBook", json!({"name": "Customers"})).await;
        grant(owner, "AddressBook", &book, person, json!({"mayRead": true})).await;
        let (visible_card, mut states) = (add_card(owner, &book, "Visible apples").await, Vec::new());
        for kind in ["Mailbox", "Thread", "Email", "AddressBook", "ContactCard"] {
            states.push((kind, office.reader.state(kind).await));
        }
        Self {
            office,
            random: StdRng::seed_from_u64(seed),
            visible_folders,
            visible_emails,
            visible_card,
            hidden_folders,
            hidden_parent,
            hidden_emails: Vec::new(),
            hidden_cards: Vec::new(),
            states,
        }
    }

    fn id_of(&self, folder: &str) -> MailboxId {
        MailboxObjectId::parse(self.office.owner.user.account, folder).unwrap()
    }

    /// One change, by JMAP or as IMAP makes it. Returns its kind. The first steps take each kind once.
    async fn change_something_hidden(&mut self, step: u32) -> u32 {
        let (owner, random_kind) = (self.office.owner.clone(), self.random.random_range(0..KINDS_OF_CHANGES));
        let kind = if step < KINDS_OF_CHANGES { step } else { random_kind };
        let folder = self.hidden_folders.choose(&mut self.random).unwrap().clone();
        let (id, topic) = (self.id_of(&folder), *TOPICS.choose(&mut self.random).unwrap());
        let uid = [Uid::new(self.random.random_range(1..=2)).unwrap()];
        match kind {
            0 | 1 => {
                let email = post_to(&owner, &folder, topic).await;
                let thread = text(&owner.get("Email", &email).await["threadId"]);
                self.hidden_emails.push((email, thread));
            }
            2 | 3 => {
                let from = self.visible_folders.choose(&mut self.random).unwrap().clone();
                owner.account.copy(self.id_of(&from), &uid, id).await.unwrap();
            }
            4..=6 => Box::pin(self.change_flags(id, kind)).await,
            7 => self
                .hidden_folders
                .push(new_folder(&owner, &format!("Hidden {step}")).await),
            8 if self.hidden_folders.len() > 3 => {
                let arguments = json!({"destroy": [self.hidden_folders.pop()], "onDestroyRemoveEmails": true});
                assert!(owner.call("Mailbox/set", arguments).await["notDestroyed"].is_null());
            }
            8 => {
                grant(
                    &owner,
                    "Mailbox",
                    &folder,
                    &self.office.third,
                    json!({"mayReadItems": true}),
                )
                .await
            }
            9 => {
                owner.import(LINK, json!({"mailboxIds": {&folder: true}})).await;
            }
            // The log lists visible folders for these two.
            10 => {
                let patch = json!({"name": format!("Parent {step}")});
                owner.update("Mailbox", &self.hidden_parent, patch).await;
            }
            11 => {
                let (name, uses) = (MailboxName::new(&format!("Bin {step}")).unwrap(), [SpecialUse::Trash]);
                owner.account.create_with_uses(name, uses.into()).await.unwrap();
            }
            _ => {
                let card = add_card(&owner, &CollectionId::default().to_string(), topic).await;
                self.hidden_cards.push(card);
                owner
                    .create("AddressBook", json!({"name": format!("Hidden {step}")}))
                    .await;
            }
        }
        kind
    }

    /// Changes the last message of a hidden folder, which may be a copy of a visible one.
    async fn change_flags(&self, folder: MailboxId, kind: u32) {
        let account = &self.office.owner.account;
        let next = account.mailbox(folder, Freshness::Latest).await.unwrap().info.uid_next;
        let Some(uid) = Uid::new(next as u32 - 1) else { return };
        let mut flags = FlagSet::from(if kind == 6 {
            SystemFlags::DELETED
        } else {
            SystemFlags::FLAGGED
        });
        if kind == 5 {
            flags.add_keyword(Keyword::new("private").unwrap());
        }
        account
            .store_flags(folder, &[uid], StoreMode::Replace, &flags)
            .await
            .unwrap();
        account.expunge(folder, &[uid]).await.unwrap();
    }

    /// Adds a visible email that refers only to [`LINK`]. Returns the thread in which the reader finds it.
    async fn thread_of_new_reply(&self) -> String {
        let properties = json!({"mailboxIds": {&self.visible_folders[0]: true}});
        let email = self.office.owner.import(REPLY, properties).await;
        text(&self.office.reader.get("Email", &email).await["threadId"])
    }

    /// The answers of `reader` without their state strings.
    async fn answers(&self, reader: &Client) -> Vec<Value> {
        let emails = &self.visible_emails;
        let mut calls = vec![
            json!(["Mailbox/get", {}]),
            json!(["Mailbox/query", {"sortAsTree": true, "sort": [{"property": "name"}]}]),
            json!(["Email/get", {"fetchAllBodyValues": true}]),
            json!(["Thread/get", {"#ids": {"resultOf": "2", "name": "Email/get", "path": "/list/*/threadId"}}]),
            json!(["Email/query", {"collapseThreads": true, "calculateTotal": true}]),
            json!(["Email/query", {"filter": {"text": "apples"}, "sort": [{"property": "subject"}]}]),
            json!(["Email/query", {"filter": {"body": "plums"}, "calculateTotal": true}]),
            json!(["Email/query", {"filter": {"someInThreadHaveKeyword": "$flagged"}}]),
            json!(["Email/query", {"filter": {"allInThreadHaveKeyword": "$seen"}}]),
            json!(["Email/query", {"filter": {"inMailboxOtherThan": self.visible_folders}}]),
            json!(["Email/query", {"filter": {"inMailbox": self.hidden_folders[0]}, "calculateTotal": true}]),
            json!(["Email/queryChanges", {"collapseThreads": true, "sinceQueryState": self.states[2].1}]),
            json!(["SearchSnippet/get", {"filter": {"text": "apples"}, "emailIds": emails}]),
            json!(["AddressBook/get", {}]),
            json!(["ContactCard/get", {}]),
            json!(["ContactCard/query", {"filter": {"text": "apples"}, "calculateTotal": true}]),
        ];
        let changes = self.states.iter();
        calls.extend(changes.map(|(kind, state)| json!([format!("{kind}/changes"), {"sinceState": state}])));
        let calls = (0..)
            .zip(calls)
            .map(|(id, call): (u32, Value)| json!([call[0], call[1], id.to_string()]));
        let mut answers = reader.batch(calls.collect()).await;
        for answer in &mut answers {
            assert_ne!(answer[0], "error", "{answer}");
            let arguments = answer[1].as_object_mut().unwrap();
            arguments.retain(|name, _| !name.to_lowercase().ends_with("state"));
        }
        answers.push(json!(reader.download(&format!("B{}", emails[0])).await.unwrap()));
        answers
    }

    /// Knowing the id of something hidden does not help.
    async fn assert_hidden_ids_are_not_found(&self, visible_threads: &Value) {
        let reader = &self.office.reader;
        for (email, thread) in &self.hidden_emails {
            assert_eq!(reader.get("Email", email).await, Value::Null);
            assert_eq!(reader.download(&format!("B{email}")).await, Err(404));
            assert_eq!(reader.download(&format!("B{email}-1")).await, Err(404));
            let visible = visible_threads
                .as_array()
                .unwrap()
                .iter()
                .find(|it| it["id"] == **thread);
            assert_eq!(&reader.get("Thread", thread).await, visible.unwrap_or(&Value::Null));
        }
        for (kind, ids) in [("Mailbox", &self.hidden_folders), ("ContactCard", &self.hidden_cards)] {
            let response = reader.call(&format!("{kind}/get"), json!({"ids": ids})).await;
            assert_eq!(response["list"], json!([]));
        }
    }
}

async fn run_seed(seed: u64) {
    let (node, office) = start().await;
    let mut world = Box::pin(World::new(office, seed)).await;
    let (owner, reader) = (world.office.owner.clone(), world.office.reader.clone());
    let thread_of_reply = Box::pin(world.thread_of_new_reply()).await;
    let mut source = listen(&world.office.person, ["*", "no", ""], None).await;
    let last_event_id = Box::pin(cause_event(&owner, &world.visible_emails[3], &mut source)).await;
    let expected = world.answers(&reader).await;
    for step in 0..30 {
        let kind = Box::pin(world.change_something_hidden(step)).await;
        assert_eq!(
            world.answers(&reader).await,
            expected,
            "seed {seed}, step {step} of kind {kind}"
        );
    }
    let without_cache = Client::new(&node.services, 2).await.in_account_of(&owner);
    assert_eq!(world.answers(&without_cache).await, expected, "seed {seed}");
    world.assert_hidden_ids_are_not_found(&expected[3][1]["list"]).await;

    // An earlier push would come first, or add its types to this one.
    let mut reconnected = listen(&world.office.person, ["*", "no", ""], Some(&last_event_id)).await;
    let visible_type = ["Email", "ContactCard"][seed as usize % 2];
    let (id, patch) = match visible_type {
        "Email" => (&world.visible_emails[0], json!({"keywords/urgent": true})),
        _ => (&world.visible_card, json!({"name": {"full": "Changed"}})),
    };
    owner.update(visible_type, id, patch).await;
    let pushed = json!({owner.account_id(): {visible_type: reader.state(visible_type).await}});
    assert_eq!(next_change(&mut source).await, pushed, "seed {seed}");
    assert_eq!(next_change(&mut reconnected).await, pushed, "seed {seed}");
    assert_eq!(
        Box::pin(world.thread_of_new_reply()).await,
        thread_of_reply,
        "seed {seed}"
    );
}

/// Changes a visible email, and returns the id of the event that follows.
async fn cause_event(owner: &Client, email: &str, source: &mut EventSource) -> String {
    owner.update("Email", email, json!({"keywords/early": true})).await;
    next_event(source).await.id.unwrap()
}

/// `HOLDFAST_SHARING_SEEDS` sets the number of seeds for a longer run.
#[tokio::test]
async fn changes_in_hidden_collections_change_no_answer_and_cause_no_push() {
    let seeds = std::env::var("HOLDFAST_SHARING_SEEDS").map_or(4, |count| count.parse().unwrap());
    for seed in 0..seeds {
        Box::pin(run_seed(seed)).await;
    }
}

#[tokio::test]
async fn changes_of_a_reader_leave_the_hidden_copies_of_an_email_alone() {
    let (_node, office) = start().await;
    let (owner, reader) = (&office.owner, &office.reader);
    let (inbox, folder) = (owner.mailbox("inbox").await, new_folder(owner, "Shared").await);
    let rights = json!({"mayReadItems": true, "mayRemoveItems": true, "maySetSeen": true});
    grant(owner, "Mailbox", &folder, &office.person, rights).await;
    let email = post_to(owner, &inbox, "apples").await;
    owner
        .update("Email", &email, json!({format!("mailboxIds/{folder}"): true}))
        .await;
    reader
        .update(
            "Email",
            &email,
            json!({"keywords/$seen": true, "mailboxIds": {&folder: true}}),
        )
        .await;
    assert_eq!(reader.get("Mailbox", &folder).await["unreadEmails"], 0);
    assert_eq!(
        reader.call("Email/set", json!({"destroy": [email]})).await["destroyed"],
        json!([email])
    );
    let kept = owner.get("Email", &email).await;
    assert_eq!(
        [&kept["mailboxIds"], &kept["keywords"]],
        [&json!({inbox: true}), &json!({})]
    );
}

#[tokio::test]
async fn gap_in_the_log_causes_no_push_and_a_visible_change_does_after_a_reconnect() {
    let (_node, office) = start().await;
    let (owner, person) = (&office.owner, &office.person);
    let (folder, large) = (office.readable_folder("Shared").await, new_folder(owner, "Large").await);
    let email = post_to(owner, &folder, "apples").await;
    post_to(owner, &large, "pears").await;
    let id = MailboxObjectId::parse(owner.user.account, &large).unwrap();
    for doubling in 0..10 {
        let all = Vec::from_iter((1..=1_u32 << doubling).map(|uid| Uid::new(uid).unwrap()));
        owner.account.copy(id, &all, id).await.unwrap();
    }
    let mut source = listen(person, ["*", "no", ""], None).await;
    let last_event_id = Box::pin(cause_event(owner, &email, &mut source)).await;
    owner.account.delete(MailboxName::new("Large").unwrap()).await.unwrap();
    let mut reconnected = listen(person, ["*", "no", ""], Some(&last_event_id)).await;
    post_to(person, &person.mailbox("inbox").await, "own").await;
    for source in [&mut source, &mut reconnected] {
        assert_eq!(keys(&next_change(source).await), [person.account_id()]);
    }

    let mut source = listen(person, ["Email", "no", ""], None).await;
    owner.update("Email", &email, json!({"keywords/second": true})).await;
    let last_event_id = next_event(&mut source).await.id;
    owner.update("Email", &email, json!({"keywords/third": true})).await;
    let mut reconnected = listen(person, ["Email", "no", ""], last_event_id.as_deref()).await;
    assert_eq!(
        next_change(&mut reconnected).await[owner.account_id()]["Email"],
        office.reader.state("Email").await
    );
}

#[tokio::test]
async fn reader_has_one_thread_id_from_the_import_of_an_email_to_its_end() {
    let (_node, office) = start().await;
    let (owner, reader, folder) = (&office.owner, &office.reader, new_folder(&office.owner, "Shared").await);
    let rights = json!({"mayReadItems": true, "mayAddItems": true});
    grant(owner, "Mailbox", &folder, &office.person, rights).await;
    let first = post_to(owner, &folder, "apples").await;
    owner.import(LINK, json!({})).await;
    let blob = reader.upload(REPLY.replace('\n', "\r\n").as_bytes()).await;
    let arguments = json!({"emails": {"new": {"blobId": blob, "mailboxIds": {&folder: true}}}});
    let created = reader.call("Email/import", arguments).await["created"]["new"].clone();
    let (reply, thread) = (text(&created["id"]), text(&created["threadId"]));
    assert_eq!(reader.get("Thread", &thread).await["emailIds"], json!([reply]));
    let of_owner = owner.get("Email", &reply).await["threadId"].clone();
    assert_eq!(reader.get("Email", &first).await["threadId"], of_owner);

    let state = reader.state("Thread").await;
    owner.call("Email/set", json!({"destroy": [reply]})).await;
    let changes = reader.call("Thread/changes", json!({"sinceState": state})).await;
    assert_eq!(json!([changes["updated"], changes["destroyed"]]), json!([[], [thread]]));
}

#[tokio::test]
async fn hidden_child_does_not_keep_a_reader_from_renaming_and_destroying_its_parent() {
    let (_node, office) = start().await;
    let (owner, reader) = (&office.owner, &office.reader);
    let (other, parent) = (office.readable_folder("Other").await, new_folder(owner, "Team").await);
    let child = owner
        .create("Mailbox", json!({"name": "Secret", "parentId": parent}))
        .await;
    let secret = post_to(owner, &child, "apples").await;
    post_to(owner, &parent, "pears").await;
    let rights = json!({"mayReadItems": true, "mayRename": true, "mayDelete": true});
    grant(owner, "Mailbox", &parent, &office.person, rights).await;

    let state = reader.state("Mailbox").await;
    reader.update("Mailbox", &parent, json!({"name": "Project"})).await;
    let changes = reader.call("Mailbox/changes", json!({"sinceState": state})).await;
    assert!(changes["updated"].as_array().unwrap().contains(&json!(parent)));
    assert!(changes["updatedProperties"].is_null());
    let refused = reader.call("Mailbox/set", json!({"destroy": [parent]})).await;
    assert_eq!(refused["notDestroyed"][&parent]["type"], "mailboxHasEmail");
    let arguments = json!({"destroy": [parent], "onDestroyRemoveEmails": true});
    assert_eq!(
        reader.call("Mailbox/set", arguments).await["destroyed"],
        json!([parent])
    );
    assert_eq!(reader.call("Mailbox/query", json!({})).await["ids"], json!([other]));
    assert_eq!(owner.get("Email", &secret).await["mailboxIds"], json!({child: true}));
}
