//! Push subscriptions (RFC 8620 7.2, RFC 9749). `net` tests the encryption and the rules for addresses.

mod logins;
mod methods;
mod mock;
mod sending;
mod shared_accounts;

use std::sync::Arc;

use cluster_config::Networks;
use jmap_server::{PushService, PushWorker};
use mailstore::record::PushStage;
use net::public_https::PublicClient;
use node_base::testing::wait_until;
use node_testing::{TestNode, TestServices, node_at_latest_level};
use serde_json::{Value, json};
use tokio::task::JoinHandle;

use self::mock::{Request, Services};
use crate::jmap_server::client::{Client, text};

const TYPE: &str = "PushSubscription";
const FIRST_SECRET: [u8; 32] = [1; 32];

/// A node with push, a client of its first account, and the push services.
struct Site {
    node: TestNode,
    client: Client,
    service: Arc<PushService>,
    services: Services,
    worker: JoinHandle<()>,
}

fn start_worker(services: &TestServices, service: Option<Arc<PushService>>) -> JoinHandle<()> {
    let delivery = services.delivery.clone();
    node_base::testing::spawn(PushWorker { delivery, service })
}

/// A subscription of new mail at the service `host`.
fn at(host: &str) -> Value {
    json!({"deviceClientId": host, "url": format!("https://{host}/device"), "types": ["EmailDelivery"]})
}

/// The `SetError` for a subscription that is not created.
async fn refusal(client: &Client, subscription: Value) -> Value {
    let response = client
        .call("PushSubscription/set", json!({"create": {"new": subscription}}))
        .await;
    response["notCreated"]["new"].clone()
}

impl Site {
    async fn start() -> Self {
        Self::on(node_at_latest_level(2).await).await
    }

    async fn on(node: TestNode) -> Self {
        let services = Services::default();
        let client = PublicClient::new(Arc::new(services.clone()), Networks::default());
        let service = Arc::new(PushService::new(client, "mailto:postmaster@demo.test".to_owned()));
        service.set_secrets(&[FIRST_SECRET]);
        let mut client = Client::new(&node.services, 1).await;
        client.jmap = client.jmap.with_push(Some(service.clone()));
        Self {
            worker: start_worker(&node.services, Some(service.clone())),
            node,
            client,
            service,
            services,
        }
    }

    /// The request with this index at the service `host`, once it has arrived.
    async fn request(&self, host: &str, index: usize) -> Request {
        wait_until(async || self.request_count(host) > index).await;
        self.services.with(host, |service| service.requests[index].clone())
    }

    fn request_count(&self, host: &str) -> usize {
        self.services.with(host, |service| service.requests.len())
    }

    /// Creates and verifies a subscription, whose device is named after its service. Returns its id.
    async fn subscribe(&self, client: &Client, subscription: Value) -> String {
        let host = text(&subscription["deviceClientId"]);
        let index = self.request_count(&host);
        let id = client.create(TYPE, subscription).await;
        let code = self.request(&host, index).await.json["verificationCode"].clone();
        client.update(TYPE, &id, json!({"verificationCode": code})).await;
        id
    }

    /// Adds a message, and returns its id.
    async fn new_mail(&self) -> String {
        self.client.import("Subject: news\n\ntext\n", json!({})).await
    }

    /// Waits until the stored subscriptions are those of these devices.
    async fn until_stored(&self, devices: &[&str]) {
        wait_until(async || {
            let stored = self.client.account.push_subscriptions().await.unwrap();
            let mut names = Vec::from_iter(stored.into_iter().map(|(_, it)| it.device_client_id));
            names.sort();
            names == devices
        })
        .await;
    }

    /// Waits until the group knows that the service `host` has accepted the current state of the emails.
    async fn until_recorded(&self, host: &str) {
        let state = self.client.state("Email").await;
        wait_until(async || {
            let stored = self.client.account.push_subscriptions().await.unwrap();
            let found = stored.into_iter().find(|(_, it)| it.device_client_id == host);
            found.is_some_and(|(_, it)| matches!(it.stage, PushStage::Verified(states) if states["Email"] == state))
        })
        .await;
    }

    async fn stop_worker(&mut self) {
        self.worker.abort();
        assert!((&mut self.worker).await.unwrap_err().is_cancelled());
    }
}
