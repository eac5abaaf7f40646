//! Mailboxes of other accounts. `user1` is the owner, and `user2` the reader. In commands and transcripts, `~` stands for the
//! owner's level in the shared namespace.

mod acl;
mod hidden;
mod lists;
mod managers;
mod messages;
mod notify;
mod outage;
mod revocation;
mod root;
mod table;

use std::sync::Arc;

use cluster_directory::testing::set_share;
use cluster_directory::{ChangeTeam, Members, Read, RemoveShare};
use imap_server::ImapContext;
use mail_model::{AccountId, Address, Grantee, Rights, Secret, SendRight};
use mailstore::Account;
use node_testing::{PASSWORD, TestNode, TestServices, node_at_latest_level};

use super::harness::{Client, context, run};

const OWNER: &str = "user1@demo.test";
const READER: &str = "user2@demo.test";
const THIRD: &str = "user3@demo.test";

fn expand(text: &str) -> String {
    text.replace('~', "#shared/user1@demo.test")
}

async fn log_in(services: &TestServices, name: &str) -> Client {
    log_in_to(&context(services), name).await
}

async fn log_in_to(context: &Arc<ImapContext>, name: &str) -> Client {
    let mut client = Client::connect_to(context);
    client.line().await.expect("a greeting");
    client.command(&format!("LOGIN \"{name}\" {PASSWORD}")).await;
    client
}

/// A node with three accounts, and a client each of the owner and of the reader.
struct Fixture {
    node: TestNode,
    owner: Client,
    reader: Client,
}

impl Fixture {
    async fn new() -> Self {
        let node = node_at_latest_level(3).await;
        let owner = log_in(&node.services, OWNER).await;
        let reader = log_in(&node.services, READER).await;
        Self { node, owner, reader }
    }

    /// A fixture in which the whole account is shared.
    async fn sharing(rights: Rights) -> Self {
        let fixture = Self::new().await;
        fixture.share(rights).await;
        fixture
    }

    /// Runs a transcript in which the reader is the first client, and the owner the second.
    async fn run(&mut self, script: &str) {
        run(&mut [&mut self.reader, &mut self.owner], &expand(script)).await;
    }

    /// Runs commands of the owner, which must succeed.
    async fn prepare(&mut self, commands: &[&str]) {
        for command in commands {
            self.owner.command(command).await;
        }
    }

    /// Runs a command of the reader, which must succeed. Returns its untagged lines.
    async fn read(&mut self, command: &str) -> Vec<String> {
        let mut lines = self.reader.command(&expand(command)).await;
        lines.pop();
        lines
    }

    async fn id(&self, address: &str) -> AccountId {
        let (directory, address) = (&self.node.services.directory, Address::new(address).unwrap());
        directory.account_of(&address, Read::Fresh).await.unwrap().unwrap()
    }

    async fn account(&self, address: &str) -> Account {
        let (services, password) = (&self.node.services, Secret::new(PASSWORD.to_owned()));
        let user = services
            .auth
            .log_in(address, &password, [127, 0, 0, 1].into())
            .await
            .unwrap();
        services.store.account(user.account, user.group)
    }

    /// Shares the owner's whole account with the reader.
    async fn share(&self, rights: Rights) {
        let (owner, reader) = (self.id(OWNER).await, self.id(READER).await);
        let command = set_share(owner, Grantee::Account(reader), rights, SendRight::None);
        self.node.services.directory.change(command).await.unwrap();
    }

    async fn end_share(&self) {
        let command = RemoveShare {
            owner: self.id(OWNER).await,
            grantee: Grantee::Account(self.id(READER).await),
            keeps_rights: false,
        };
        self.node.services.directory.change(command).await.unwrap();
    }

    /// Adds the reader to the team `office`, or removes them.
    async fn set_membership(&self, is_member: bool) {
        let reader = Members {
            accounts: [self.id(READER).await].into(),
            ..Members::default()
        };
        let (add, remove) = if is_member {
            (reader, Members::default())
        } else {
            (Members::default(), reader)
        };
        let command = ChangeTeam {
            name: "office".to_owned(),
            new_uuid: Some([1; 16]),
            description: None,
            remove,
            add,
            source: None,
            gid_number: None,
        };
        self.node.services.directory.change(command).await.unwrap();
    }
}
