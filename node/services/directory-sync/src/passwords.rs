//! Checks a password by a bind at the source.
//!
//! Invariants
//! - A password counts only for the entry with the account's id. The DN is looked up before the bind, because the stored one may
//!   be outdated or belong to somebody else by now, whose lockout counter a bind would raise.
//! - An answer that does not concern the person, such as `busy`, is no denial.

use std::sync::Arc;
use std::time::Duration;

use anyhow::anyhow;
use auth::{PasswordSource, SourceAnswer};
use cluster_config::SourceKind;
use cluster_directory::{SourceEntry, Unavailable};
use futures::future::BoxFuture;
use ldap3::Scope;
use mail_model::Secret;
use node_base::clock::now_ms;
use tokio::sync::Semaphore;
use user_files::ldap_person::LoginState;

use crate::connection::{Connection, Refusal, within};
use crate::entry::Entry;
use crate::limits::{SOURCE_BIND_TIMEOUT, SOURCE_CHECK_CONCURRENCY, SOURCE_CHECK_TIMEOUT};
use crate::schema::{bind_attributes, changed_ms, id_filter};
use crate::servers::{Server, Servers};
use crate::text::line;

pub(crate) const CHECKS_METRIC: &str = "holdfast_ldap_source_checks_total";

pub(crate) struct PasswordChecker {
    servers: Arc<Servers>,
    permits: Semaphore,
}

impl PasswordSource for PasswordChecker {
    fn check_password<'a>(
        &'a self,
        person: &'a SourceEntry,
        password: &'a Secret,
    ) -> BoxFuture<'a, Result<SourceAnswer, Unavailable>> {
        Box::pin(async move {
            // A server that ends the password at a NUL would see an empty one, and accept it as an anonymous bind.
            if password.expose().is_empty() || password.expose().contains('\0') {
                return Ok(SourceAnswer::Refused);
            }
            let result = within(SOURCE_CHECK_TIMEOUT, Box::pin(self.ask_any(person, password))).await;
            let label = match &result {
                Ok(SourceAnswer::Accepted { .. }) => "accepted",
                Ok(SourceAnswer::Refused | SourceAnswer::RefusedWithoutTime | SourceAnswer::LockedOut) => "denied",
                Ok(SourceAnswer::Unidentified) | Err(_) => "unavailable",
            };
            metrics::counter!(CHECKS_METRIC, "result" => label).increment(1);
            result.map_err(|error| Unavailable {
                reason: line(&format!("the directory server cannot check the password: {error:#}")),
            })
        })
    }

    fn accepts_previous_password(&self) -> bool {
        self.servers.config.kind == SourceKind::ActiveDirectory
    }

    fn offline_period(&self) -> Duration {
        Duration::from_secs(u64::from(self.servers.config.offline_days) * 86_400)
    }
}

impl PasswordChecker {
    pub(crate) fn new(servers: Arc<Servers>) -> Self {
        let permits = Semaphore::new(SOURCE_CHECK_CONCURRENCY);
        Self { servers, permits }
    }

    async fn ask_any(&self, person: &SourceEntry, password: &Secret) -> anyhow::Result<SourceAnswer> {
        let _permit = self.permits.acquire().await?;
        let mut result = Err(anyhow!("all its servers have failed"));
        for server in &self.servers.all {
            // Another server may find the entry.
            if matches!(result, Err(_) | Ok(SourceAnswer::Unidentified)) && server.is_up() {
                let answer = self.ask(server, person, password).await;
                result = answer.or_else(|error| result.map_err(|_| error));
            }
        }
        result
    }

    async fn ask(&self, server: &Server, person: &SourceEntry, password: &Secret) -> anyhow::Result<SourceAnswer> {
        let mut connection = self.servers.connect(server).await?;
        let result = within(SOURCE_BIND_TIMEOUT, self.bind(&mut connection, person, password)).await;
        if let Err(error) = &result
            && !error.is::<Refusal>()
        {
            server.set_error(Some(error));
        }
        result
    }

    async fn bind(
        &self,
        connection: &mut Connection,
        person: &SourceEntry,
        password: &Secret,
    ) -> anyhow::Result<SourceAnswer> {
        let config = &self.servers.config;
        let filter = id_filter(config.kind, person.id);
        let attributes = bind_attributes(config.kind);
        // The stored DN is nearly always right, and needs no index.
        let entry = match connection.find(&person.dn, Scope::Base, &filter, attributes).await {
            Ok(Some(entry)) => Some(entry),
            Err(error) if !error.is::<Refusal>() => return Err(error),
            _ => {
                connection
                    .find(&config.people_base, Scope::Subtree, &filter, attributes)
                    .await?
            }
        };
        // An entry that is not found may be deleted, or only hidden from the service account. Only a denial tells which.
        let dn = entry.as_ref().map_or(&person.dn, |entry| &entry.dn);
        let is_accepted = connection.bind(dn, password).await?;
        Ok(answer(entry.as_ref(), is_accepted, now_ms()))
    }
}

/// What the result of a bind means, given the entry as it was just before.
pub(crate) fn answer(entry: Option<&Entry>, is_accepted: bool, now_ms: u64) -> SourceAnswer {
    let Some(login) = entry.map(LoginState::read) else {
        return if is_accepted {
            SourceAnswer::Unidentified
        } else {
            SourceAnswer::Refused
        };
    };
    match changed_ms(login.password, now_ms) {
        changed_ms if is_accepted => SourceAnswer::Accepted { changed_ms },
        _ if login.has_lockout(now_ms) => SourceAnswer::LockedOut,
        Some(_) => SourceAnswer::Refused,
        None => SourceAnswer::RefusedWithoutTime,
    }
}
