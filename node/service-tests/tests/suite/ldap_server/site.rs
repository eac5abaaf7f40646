//! The LDAP server on a node in memory, and a client for it.

use std::sync::Arc;

use bytes::BytesMut;
use cluster_config::{LdapConfig, Networks};
use cluster_directory::{
    ChangeTeam, DirectoryCommand, LoginChange, Members, PersonChange, Read, SetApplication, UpdateAccount,
};
use ldap_server::{LdapContext, LdapFollower, serve};
use ldap_wire::testing::Reply;
use ldap_wire::{Scope, oid, testing};
use mail_model::AccountId;
use net::connection::Connection;
use net::peer::Peer;
use node_base::testing::wait_until;
use node_testing::transcript::{Stream, TestTls};
use node_testing::{TestNode, node_at_ldap_level};
use sha2::{Digest, Sha256};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::JoinHandle;

pub(crate) const BASE: &str = "dc=demo,dc=test";
pub(crate) const ANN: &str = "uid=ann,ou=people,dc=demo,dc=test";
pub(crate) const WIKI: &str = "cn=wiki,ou=applications,dc=demo,dc=test";
/// May send passwords in cleartext, and may not search anonymously.
pub(crate) const LOOPBACK: [u8; 4] = [127, 0, 0, 1];
/// The opposite.
pub(crate) const CAMPUS: [u8; 4] = [10, 2, 0, 1];

pub(crate) struct Site {
    pub(crate) node: TestNode,
    pub(crate) context: Arc<LdapContext>,
    pub(crate) tls: TestTls,
    pub(crate) follower: JoinHandle<()>,
}

impl Site {
    pub(crate) fn on(node: TestNode) -> Self {
        let config = LdapConfig {
            base: BASE.to_owned(),
            people_ou: "people".to_owned(),
            teams_ou: "teams".to_owned(),
            applications_ou: "applications".to_owned(),
            anonymous_from: Networks::new(vec!["10.2.0.0/16".parse().unwrap()]).unwrap(),
            applications_from: Networks::default(),
        };
        let context = Arc::new(LdapContext::new(
            node.services.session.clone(),
            node.services.directory.clone(),
            config,
        ));
        let follower = node_base::testing::spawn(LdapFollower(context.clone()));
        Self {
            node,
            context,
            tls: TestTls::self_signed(),
            follower,
        }
    }

    /// `user1` is `ann`, `user2` is the hidden `eve`, and `user3` is `cat`. Ann and Eve are in the team `staff`.
    pub(crate) async fn new() -> Self {
        let site = Self::on(node_at_ldap_level(3).await);
        for (number, uid) in [(1, "ann"), (2, "eve"), (3, "cat")] {
            site.set_uid(number, uid).await;
        }
        let accounts = [site.account(1).await, site.account(2).await].into();
        let add = Members {
            accounts,
            ..Members::default()
        };
        site.change(ChangeTeam {
            name: "staff".to_owned(),
            new_uuid: Some([8; 16]),
            add,
            ..ChangeTeam::default()
        })
        .await;
        site.set_wiki_password(Some([9; 16]), "secret").await;
        wait_until(async || site.context.loaded_tree().is_ok_and(|tree| tree.counts() == [3, 1, 1])).await;
        site
    }

    pub(crate) async fn change(&self, command: impl Into<DirectoryCommand>) {
        self.node.services.directory.change(command).await.unwrap();
    }

    pub(crate) async fn account(&self, number: u8) -> AccountId {
        let address = format!("user{number}@demo.test");
        self.node
            .services
            .directory
            .login_record(&address, Read::Fresh)
            .await
            .unwrap()
            .unwrap()
            .account
    }

    pub(crate) async fn update(&self, number: u8, person: Option<PersonChange>, login_changes: Vec<LoginChange>) {
        let account = self.account(number).await;
        self.change(UpdateAccount {
            account,
            login_changes,
            person,
            first_password: None,
        })
        .await;
    }

    pub(crate) async fn set_uid(&self, number: u8, uid: &str) {
        let person = PersonChange {
            uuid: [number; 16],
            uid: Some(uid.to_owned()),
            is_hidden: Some(number == 2),
            ..PersonChange::default()
        };
        self.update(number, Some(person), Vec::new()).await;
    }

    pub(crate) async fn set_wiki_password(&self, new_uuid: Option<[u8; 16]>, password: &str) {
        let (name, password_sha256) = ("wiki".to_owned(), Sha256::digest(password).into());
        self.change(SetApplication {
            name,
            new_uuid,
            password_sha256,
        })
        .await;
    }

    pub(crate) fn connect(&self, from: [u8; 4]) -> Client {
        let (ours, theirs) = tokio::io::duplex(4 << 10);
        let connection = Connection::plain(theirs, Peer::Ip(from.into()), Some(self.tls.server.clone()));
        tokio::spawn(serve(connection, self.context.clone()));
        Client {
            stream: Box::new(ours),
            input: BytesMut::new(),
        }
    }

    pub(crate) async fn bound_as(&self, name: &str, password: &str) -> Client {
        let mut client = self.connect(LOOPBACK);
        assert_eq!(client.bind(name, password).await, 0, "{name}");
        client
    }
}

pub(crate) struct Client {
    pub(crate) stream: Box<dyn Stream>,
    pub(crate) input: BytesMut,
}

impl Client {
    /// The next reply, or `None` if the server has closed the connection.
    pub(crate) async fn reply(&mut self) -> Option<Reply> {
        let mut reply = Reply::default();
        while !reply.consume(&mut self.input) {
            self.stream
                .read_buf(&mut self.input)
                .await
                .ok()
                .filter(|length| *length > 0)?;
        }
        Some(reply)
    }

    pub(crate) async fn ask(&mut self, request: &[u8]) -> Reply {
        self.stream.write_all(request).await.unwrap();
        self.stream.flush().await.unwrap();
        self.reply().await.unwrap()
    }

    pub(crate) async fn bind(&mut self, name: &str, password: &str) -> u32 {
        self.ask(&testing::bind(1, name, password)).await.code
    }

    pub(crate) async fn who_am_i(&mut self) -> String {
        self.ask(&testing::extended(2, oid::WHO_AM_I)).await.extension
    }

    pub(crate) async fn modify_password(&mut self, user: &str, old: &str, new: &str) -> u32 {
        self.ask(&testing::password_modify(3, user, old, new)).await.code
    }

    /// The result code, and the current uids of the persons whom the client sees.
    pub(crate) async fn persons(&mut self) -> (u32, String) {
        let reply = self
            .ask(&testing::search(4, BASE, Scope::Subtree, "(uid=*)", &["uid"], &[]))
            .await;
        let uids = reply.entries.iter().map(|entry| entry.attributes["uid"][0].as_str());
        (reply.code, Vec::from_iter(uids).join(" "))
    }
}
