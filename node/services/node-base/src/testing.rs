//! Helpers for the tests of services.

use std::time::Duration;

use cluster_config::Networks;
use mail_model::Domain;

use crate::settings::Settings;
use crate::worker::Worker;

/// The settings of a test node.
pub fn settings() -> Settings {
    Settings {
        node: "n1".to_owned(),
        host: Domain::new("mail.demo.test").expect("a domain"),
        sign_in_names: ["mail.demo.test", "webmail.demo.test"]
            .map(|name| Domain::new(name).expect("a domain"))
            .into(),
        message_bytes_max: 64 << 20,
        plaintext_passwords_from: Networks::loopback(),
        lmtp_from: Networks::loopback(),
        proxy_from: Networks::default(),
        trusted_from: Networks::default(),
        refuses_weak_passwords: false,
        has_calendars: true,
        has_calendar_subscriptions: true,
        journal: None,
    }
}

/// Runs a worker without a supervisor.
pub fn spawn(worker: impl Worker) -> tokio::task::JoinHandle<()> {
    tokio::spawn(async move { worker.work().await })
}

/// Polls `condition` until it is true. The timeout only ends a test that hangs.
pub async fn wait_until(mut condition: impl AsyncFnMut() -> bool) {
    let polling = async {
        while !condition().await {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    let outcome = tokio::time::timeout(Duration::from_mins(2), Box::pin(polling)).await;
    outcome.expect("the condition becomes true");
}
