//! A client that calls the service without HTTP.

use std::sync::Arc;

use cluster_directory::Read;
use jmap_server::{Jmap, LoginCredential, User};
use mail_model::Address;
use mailbox::MailLayer;
use node_testing::{TestNode, TestServices, node_at_jmap_level};
use serde_json::{Value, json};

/// All capabilities at the level of JMAP.
pub(crate) fn using() -> Value {
    let names = [
        "core",
        "mail",
        "submission",
        "vacationresponse",
        "quota",
        "sieve",
        "mdn",
    ];
    let standard = names.map(|name| format!("urn:ietf:params:jmap:{name}"));
    let extensions = "https://holdfast.invalid/jmap/extensions".to_owned();
    standard.into_iter().chain([extensions]).collect()
}

/// One user at one node.
#[derive(Clone)]
pub(crate) struct Client {
    pub(crate) jmap: Jmap,
    pub(crate) user: User,
    /// The same account, for changes as IMAP makes them.
    pub(crate) account: mailstore::Account,
    /// The `accountId` of its calls, unless that is the own one.
    other_account: Option<String>,
}

/// A node with three accounts, and a client of the first.
pub(crate) async fn start() -> (TestNode, Client) {
    let node = node_at_jmap_level(3).await;
    let client = Client::new(&node.services, 1).await;
    (node, client)
}

impl Client {
    /// A client of `userN@demo.test`, with a service whose cache is empty.
    pub(crate) async fn new(services: &Arc<TestServices>, number: usize) -> Self {
        let address = Address::new(&format!("user{number}@demo.test")).unwrap();
        let accounts = services.directory.accounts(None, Read::Fresh).await.unwrap().rows;
        let found = accounts.into_iter().find(|it| it.addresses.contains(&address)).unwrap();
        let record = services.directory.account(found.account, Read::Fresh).await.unwrap();
        let mail = MailLayer {
            zone: services.delivery.zone.clone(),
            screening: services.screening.clone(),
            budgets: services.budgets.clone(),
            index: mailbox::Index::default(),
        };
        Self {
            jmap: Jmap::new(services.delivery.clone(), mail),
            account: services.store.account(found.account, found.group),
            other_account: None,
            user: User {
                may_use_contacts: true,
                may_use_calendars: true,
                may_add_forwarding: true,
                account: found.account,
                group: found.group,
                address,
                credential_version: record.unwrap().credential_version,
                credential: LoginCredential::Password,
                missing_ms: None,
                client: [192, 0, 2, 1].into(),
            },
        }
    }

    /// The same user, working in the account of `owner`.
    pub(crate) fn in_account_of(&self, owner: &Self) -> Self {
        let other_account = Some(owner.user.account_id());
        Self {
            other_account,
            ..self.clone()
        }
    }

    pub(crate) fn account_id(&self) -> String {
        self.other_account.clone().unwrap_or_else(|| self.user.account_id())
    }

    /// Sends calls of the form `[name, arguments, id]`, with `accountId` added where it is missing. Returns their responses.
    pub(crate) async fn batch(&self, mut calls: Value) -> Vec<Value> {
        for call in calls
            .as_array_mut()
            .unwrap()
            .iter_mut()
            .filter(|call| call[0] != "Core/echo")
        {
            let arguments = call[1].as_object_mut().unwrap();
            arguments.entry("accountId").or_insert(self.account_id().into());
        }
        let session = crate::jmap_server::raw::session(self).await;
        let using = Vec::from_iter(session["capabilities"].as_object().unwrap().keys());
        let request = json!({"using": using, "methodCalls": calls}).to_string();
        let response = self.jmap.process(&self.user, request.as_bytes()).await.unwrap();
        response["methodResponses"].as_array().unwrap().clone()
    }

    /// The arguments of the response to a call that succeeds.
    pub(crate) async fn call(&self, method: &str, arguments: Value) -> Value {
        let response = self.batch(json!([[method, arguments, "c"]])).await.remove(0);
        assert_eq!(response[0], method, "{response}");
        response[1].clone()
    }

    /// The type of the error of a call that fails.
    pub(crate) async fn error(&self, method: &str, arguments: Value) -> String {
        let response = self.batch(json!([[method, arguments, "c"]])).await.remove(0);
        assert_eq!(response[0], "error", "{response}");
        text(&response[1]["type"])
    }

    /// The current state of a type, such as `Email`.
    pub(crate) async fn state(&self, kind: &str) -> String {
        text(&self.call(&format!("{kind}/get"), json!({"ids": []})).await["state"])
    }

    /// One object with its default properties; `null` if it is not found.
    pub(crate) async fn get(&self, kind: &str, id: &str) -> Value {
        self.call(&format!("{kind}/get"), json!({"ids": [id]})).await["list"][0].clone()
    }

    /// Creates an object, and returns its id.
    pub(crate) async fn create(&self, kind: &str, object: Value) -> String {
        let response = self
            .call(&format!("{kind}/set"), json!({"create": {"new": object}}))
            .await;
        assert!(response["notCreated"].is_null(), "{response}");
        text(&response["created"]["new"]["id"])
    }

    /// Patches an object.
    pub(crate) async fn update(&self, kind: &str, id: &str, patch: Value) {
        let response = self.call(&format!("{kind}/set"), json!({"update": {id: patch}})).await;
        assert!(response["notUpdated"].is_null(), "{response}");
    }

    /// The id of the mailbox with a role.
    pub(crate) async fn mailbox(&self, role: &str) -> String {
        text(&self.call("Mailbox/query", json!({"filter": {"role": role}})).await["ids"][0])
    }

    /// Returns the blob id.
    pub(crate) async fn upload(&self, bytes: &[u8]) -> String {
        let mut upload = self
            .jmap
            .begin_upload(&self.user, &self.account_id(), None)
            .await
            .unwrap();
        upload.push(bytes).await.unwrap();
        text(&upload.finish("application/octet-stream").await.unwrap()["blobId"])
    }

    /// The bytes of a blob, or the HTTP status.
    pub(crate) async fn download(&self, blob_id: &str) -> Result<Vec<u8>, u16> {
        let download = self.jmap.download(&self.user, &self.account_id(), blob_id).await;
        let (mut download, mut bytes) = (download.map_err(|problem| problem.status)?, Vec::new());
        while let Some(chunk) = download.next().await.unwrap() {
            bytes.extend_from_slice(&chunk);
        }
        Ok(bytes)
    }

    /// Imports a message with LF line ends as CRLF, and returns its id. `properties` default to the inbox.
    pub(crate) async fn import(&self, message: &str, mut properties: Value) -> String {
        properties["blobId"] = self.upload(message.replace('\n', "\r\n").as_bytes()).await.into();
        if properties["mailboxIds"].is_null() {
            properties["mailboxIds"] = json!({self.mailbox("inbox").await: true});
        }
        let response = self.call("Email/import", json!({"emails": {"new": properties}})).await;
        assert!(response["notCreated"].is_null(), "{response}");
        text(&response["created"]["new"]["id"])
    }
}

/// The string that `value` has to be.
#[track_caller]
pub(crate) fn text(value: &Value) -> String {
    value
        .as_str()
        .unwrap_or_else(|| panic!("{value} is not a string"))
        .to_owned()
}
