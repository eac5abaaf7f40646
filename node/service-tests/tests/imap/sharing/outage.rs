//! LIST while the group of an owner is down.

use std::sync::Arc;

use cluster_directory::{Read, RemoveShare};
use imap_server::ImapContext;
use mail_model::{Address, Grantee, GroupId};
use node_testing::faults::{Fault, FaultyNode, with_faults};
use node_testing::node_at_latest_level;

use super::{log_in, log_in_to};
use crate::harness::{Client, context};

const ACCOUNTS: usize = 6;

/// An owner shares INBOX with everyone. Two readers are in another group.
struct Outage {
    faulty: FaultyNode,
    context: Arc<ImapContext>,
    group: GroupId,
    owner: String,
    readers: [String; 2],
}

impl Outage {
    async fn new() -> Self {
        let faulty = with_faults(node_at_latest_level(ACCOUNTS).await);
        let (directory, mut accounts) = (&faulty.node.services.directory, Vec::new());
        for name in (1..=ACCOUNTS).map(|number| format!("user{number}@demo.test")) {
            let id = directory.account_of(&Address::new(&name).unwrap(), Read::Fresh).await;
            let record = directory.account(id.unwrap().unwrap(), Read::Fresh).await;
            accounts.push((record.unwrap().unwrap().group, name));
        }
        let (group, owner) = accounts[0].clone();
        let mut others = accounts.into_iter().filter(|(other, _)| *other != group);
        let readers = [(); 2].map(|()| others.next().expect("the accounts are spread over the groups").1);
        let outage = Self {
            context: context(&faulty.services),
            faulty,
            group,
            owner,
            readers,
        };
        outage.prepare("SETACL INBOX anyone lr").await;
        outage
    }

    /// Runs a command of the owner.
    async fn prepare(&self, command: &str) {
        let mut owner = log_in(&self.faulty.node.services, &self.owner).await;
        owner.command(command).await;
    }

    async fn reader(&self, index: usize) -> Client {
        log_in_to(&self.context, &self.readers[index]).await
    }

    fn begin(&self, fault: Fault) {
        self.faulty.groups.set(self.group, fault);
    }

    /// Runs a transcript in a new session of a reader. `~` stands for the owner's level.
    async fn run(&self, index: usize, script: &str) {
        let script = script.replace('~', &format!("#shared/{}", self.owner));
        self.reader(index).await.run(&script).await;
    }
}

const LISTS_INBOX: &str = r#"C: a LIST "" #shared/%/*
    S: * LIST (\HasNoChildren) "/" ~/INBOX
    S: a OK …"#;

#[tokio::test]
async fn replica_without_a_leader_lists_the_names_and_gives_no_counts() {
    let outage = Outage::new().await;
    outage.begin(Fault::NoLeader);
    let script = r#"C: a LIST "" *INBOX RETURN (STATUS (MESSAGES) MYRIGHTS)
        S: * LIST (\HasNoChildren) "/" INBOX
        S: * STATUS INBOX (MESSAGES 0)
        S: * MYRIGHTS INBOX …
        S: * LIST (\HasNoChildren) "/" ~/INBOX
        S: * MYRIGHTS ~/INBOX lr
        S: a OK …
        C: b STATUS ~/INBOX (MESSAGES)
        S: b NO [UNAVAILABLE] …
        C: c ESEARCH IN (subtree #shared) ALL
        S: c NO [UNAVAILABLE] …"#;
    outage.run(0, script).await;
}

#[tokio::test]
async fn last_list_of_one_reader_serves_another_with_the_own_subscriptions() {
    let outage = Outage::new().await;
    outage.run(0, "C: a SUBSCRIBE ~/INBOX\nS: a OK …").await;
    outage.run(0, LISTS_INBOX).await;
    outage.begin(Fault::Unreadable);
    let script = r#"C: a LIST "" ~/* RETURN (SUBSCRIBED)
        S: * LIST (\HasNoChildren) "/" ~/INBOX
        S: a OK …"#;
    outage.run(1, script).await;
    let script = r#"C: a LSUB "" ~/*
        S: * LSUB (\HasNoChildren) "/" ~/INBOX
        S: a OK …"#;
    outage.run(0, script).await;
}

#[tokio::test]
async fn last_list_is_not_shown_to_a_reader_with_other_rights() {
    let outage = Outage::new().await;
    outage.prepare(&format!("SETACL Sent {} lr", outage.readers[0])).await;
    outage.run(1, LISTS_INBOX).await;
    let names = outage.reader(0).await.command("LIST \"\" #shared/*").await;
    assert!(names.concat().contains("/Sent"), "{names:?}");
    outage.begin(Fault::Unreadable);
    outage.run(1, LISTS_INBOX).await;

    let (directory, mut ids) = (&outage.faulty.node.services.directory, Vec::new());
    for name in [&outage.owner, &outage.readers[0]] {
        let id = directory.account_of(&Address::new(name).unwrap(), Read::Fresh).await;
        ids.push(id.unwrap().unwrap());
    }
    let end_share = RemoveShare {
        owner: ids[0],
        grantee: Grantee::Account(ids[1]),
        keeps_rights: false,
    };
    directory.change(end_share).await.unwrap();
    outage.run(0, LISTS_INBOX).await;
}

#[tokio::test]
async fn last_list_is_not_used_if_it_lacks_a_folder_that_a_reader_has_created() {
    let outage = Outage::new().await;
    outage.prepare("SETACL INBOX anyone +k").await;
    outage.run(0, LISTS_INBOX).await;
    outage.run(0, "C: a CREATE ~/INBOX/New\nS: a OK …").await;
    outage.begin(Fault::Unreadable);
    outage.run(0, "C: a LIST \"\" *\nS: a NO [UNAVAILABLE] …").await;
}
