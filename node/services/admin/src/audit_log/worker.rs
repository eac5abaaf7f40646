//! Sends the queue, copies each new entry of the audit log to the node's log, and has old entries deleted.

use cluster_directory::{AuditBody, AuditEntry, Unavailable};
use futures::future::BoxFuture;
use node_base::clock::now_ms;
use node_base::lock;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{AuditLog, api_kind};
use crate::failure::ApiError;
use crate::limits::{AUDIT_LOGGED_AT_START_MAX, AUDIT_POLL_INTERVAL, AUDIT_TRIM_INTERVAL};

impl Worker for AuditLog {
    const NAME: &'static str = "audit-log";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            tokio::join!(self.keep_sending(), self.keep_logging(), self.keep_trimming());
        })
    }
}

impl AuditLog {
    async fn keep_sending(&self) {
        loop {
            match self.flush().await {
                Ok(()) => {
                    self.save().await;
                    self.0.has_items.notified().await;
                }
                Err(error) => {
                    tracing::debug!(%error, "failed to send audit records, will retry");
                    self.stall().await;
                    next_poll(AUDIT_POLL_INTERVAL).await;
                }
            }
        }
    }

    async fn keep_logging(&self) {
        let mut logged = None;
        loop {
            if let Err(error) = self.log_new_entries(&mut logged).await {
                tracing::debug!(%error, "failed to read the audit log, will retry");
            }
            next_poll(AUDIT_POLL_INTERVAL).await;
        }
    }

    /// `logged` is the number of the last entry in the node's log. After a start it repeats a few, which a crash may have cut off.
    async fn log_new_entries(&self, logged: &mut Option<u64>) -> Result<(), Unavailable> {
        let head = self.0.directory.audit_head().await?;
        *lock(&self.0.head) = head;
        let Some(head) = head else {
            return Ok(());
        };
        // A recovery of the directory can shorten the chain.
        let start = head.last.saturating_sub(AUDIT_LOGGED_AT_START_MAX);
        let after = logged.insert(logged.filter(|number| *number <= head.last).unwrap_or(start));
        while *after < head.last {
            let entries = self.0.directory.audit_entries(*after).await?;
            *after = entries.last().map_or(head.last, |entry| entry.number);
            for entry in entries {
                tracing::info!("audit {}", log_line(entry));
            }
        }
        Ok(())
    }

    async fn keep_trimming(&self) {
        loop {
            sleep(AUDIT_TRIM_INTERVAL).await;
            if let Err(error) = self.trim().await {
                tracing::debug!(%error, "failed to delete old audit records, will retry");
            }
        }
    }

    /// Ends when a command has deleted nothing, because the log's clock may be behind this node's.
    async fn trim(&self) -> Result<(), ApiError> {
        let mut deleted = None;
        while let Some(head) = self.0.directory.audit_head().await?
            && head.needs_trimming(now_ms())
            && deleted.replace(head.deleted) != Some(head.deleted)
        {
            self.commit(Vec::new()).await?;
        }
        Ok(())
    }
}

fn log_line(entry: AuditEntry) -> Value {
    let mut line = match entry.body {
        AuditBody::Record(record) => json!({
            "id": format!("{:032x}", u128::from_be_bytes(*record.id)),
            "time_ms": record.time_ms,
            "node": record.node,
            "kind": api_kind(record.kind),
            "actor": record.actor,
            "via": record.via,
            "client": record.client,
            "call": record.call,
            "accounts": Vec::from_iter(record.accounts.iter().map(|account| account.0)),
            "arguments": entry.arguments.map(|arguments| arguments.json),
            "outcome": record.outcome,
        }),
        AuditBody::Outcome(outcome) => json!({
            "id": format!("{:032x}", u128::from_be_bytes(*outcome.id)),
            "kind": "outcome",
            "accounts": Vec::from_iter(outcome.created.iter().map(|account| account.0)),
            "outcome": outcome.code,
        }),
    };
    line["number"] = entry.number.into();
    line["hash"] = hex::encode(*entry.hash).into();
    line
}
