//! `SieveScript/test`, an extension: says what a script would do with stored emails, so that a client can apply a filter to them.
//!
//! Invariants
//! - It changes nothing, and sends nothing.
//! - The body of a large message is read only once the script has asked for it.
//! - A call tests at least one email, and returns those that exceed its budget.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use delivery::filtering::dry_run::{DryRun, Effect, Effects, StoredMail};
use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError};
use mail_model::{EmailId, FlagSet, SystemFlags};
use mailbox::emails::Email;
use mailstore::StoreError;
use mailstore::query::Details;
use screening::limits::IN_MEMORY_BYTES_MAX;
use serde_json::{Value, json};
use sieve::ActionKind;
use tokio::task::spawn_blocking;

use super::{checked_source, valid_source};
use crate::call::Call;
use crate::email::keywords_to_json;
use crate::error::{Failure, Result, for_object};
use crate::limits::{JMAP_READ_BATCH_MESSAGES, JMAP_SCRIPT_TEST_STEPS_MAX};

/// One call.
struct Test<'c, 'a> {
    call: &'c Call<'a>,
    script: Arc<DryRun>,
    /// The steps of the script and the bytes that were read.
    steps: u64,
}

pub(crate) async fn test(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let blob_id: Option<String> = arguments.optional("blobId")?;
    let text: Option<String> = arguments.optional("script")?;
    let ids: Vec<String> = arguments.required("emailIds")?;
    arguments.finish()?;
    MethodError::check_count(ids.len(), JMAP_SET_OBJECTS_MAX)?;
    let call = &*call;
    let source = match (blob_id, text) {
        (Some(blob_id), None) => Box::pin(valid_source(call, &blob_id)).await,
        (None, Some(text)) => checked_source(call, text.into_bytes()).await,
        _ => return Err(MethodError::invalid("give either blobId or script").into()),
    };
    let source = match for_object(source)? {
        Ok(source) => source,
        Err(error) => return Ok(json!({"error": Value::from(error), "list": [], "notFound": [], "notTested": []})),
    };
    let script = Box::pin(DryRun::new(&call.jmap.delivery, &call.account, source)).await?;
    let mut test = Test {
        call,
        script: Arc::new(script),
        steps: 0,
    };
    let (mut ids, mut seen) = (
        Vec::from_iter(ids.into_iter().map(|id| call.resolve(id))),
        BTreeSet::new(),
    );
    ids.retain(|id| seen.insert(id.clone()));
    Box::pin(test.respond(ids)).await
}

impl Test<'_, '_> {
    fn has_steps_left(&self) -> bool {
        self.steps < JMAP_SCRIPT_TEST_STEPS_MAX
    }

    async fn respond(&mut self, ids: Vec<String>) -> Result {
        let call = self.call;
        let (catalog, junk, mut budget) = (call.catalog().await?, self.script.junk_mailbox(), call.budget);
        let (mut emails, mut not_found) = (Vec::<&Email>::new(), Vec::new());
        for id in ids {
            match EmailId::parse(&id).and_then(|id| catalog.email(id)) {
                Some(email) => emails.push(email),
                None => not_found.push(id),
            }
        }
        let (mut list, mut done) = (Vec::new(), 0);
        for batch in emails.chunks(JMAP_READ_BATCH_MESSAGES) {
            if !self.has_steps_left() {
                break;
            }
            let details = call.details(batch).await?;
            let stored = Vec::from_iter(details.iter().flatten());
            let mut bodies = call.account.read_bodies(&stored).await.into_iter();
            for (email, details) in batch.iter().zip(&details) {
                if !self.has_steps_left() {
                    break;
                }
                done += 1;
                let is_junk = email.mailboxes().any(|id| Some(id) == junk);
                let effects = match details {
                    Some(details) => self.effects(details, bodies.next().flatten(), is_junk).await?,
                    None => None,
                };
                let Some(effects) = effects else {
                    not_found.push(email.id.to_string());
                    continue;
                };
                let result = result_of(call, email.id, &effects);
                budget.charge(&result)?;
                list.push(result);
            }
        }
        let not_tested = Vec::from_iter(emails[done..].iter().map(|email| email.id.to_string()));
        let mut response = json!({"error": null, "notFound": not_found, "notTested": not_tested});
        response["list"] = list.into();
        Ok(response)
    }

    /// `body` is all of the message but its prefix, if that was read already. `None` if the message is gone or damaged.
    async fn effects(&mut self, details: &Details, body: Option<Bytes>, is_junk: bool) -> Result<Option<Effects>> {
        let call = self.call;
        let start = match body {
            Some(body) => Some(body),
            None => if_readable(read_header(call, details).await)?,
        };
        let Some(start) = start else { return Ok(None) };
        if let Some(effects) = self.run(details, start, is_junk).await? {
            return Ok(Some(effects));
        }
        let _charge = call.charge_memory(details.summary.hot.size.into())?;
        let reader = call.account.read(details, details.cold.prefix.len() as u64..u64::MAX);
        let Some(whole) = if_readable(reader.read_head(usize::MAX).await)? else {
            return Ok(None);
        };
        self.run(details, whole.into(), is_junk).await
    }

    /// `None` if the script needs more of the message than `start`.
    async fn run(&mut self, details: &Details, start: Bytes, is_junk: bool) -> Result<Option<Effects>> {
        let (jmap, hot, prefix) = (self.call.jmap, &details.summary.hot, &details.cold.prefix);
        let arrival_ms = hot.date.utc_seconds.max(0).cast_unsigned().saturating_mul(1_000);
        self.steps += start.len() as u64;
        let mail = StoredMail {
            prefix: prefix.clone(),
            start,
            size: u64::from(hot.size).saturating_sub(prefix.len() as u64),
            date: jmap.delivery.zone.internal_date(arrival_ms),
            is_junk,
        };
        let (script, permit) = (self.script.clone(), jmap.script_tests.clone().acquire_owned().await);
        // The task holds the permit, because it goes on when its request is cancelled.
        let task = spawn_blocking(move || {
            let _permit = permit;
            script.run(&mail)
        });
        let result = task.await;
        let (steps, effects) = result.map_err(|_| Failure::new("serverFail", "failed to run the script"))?;
        self.steps += steps;
        Ok(effects)
    }
}

/// As much of the header as a delivery shows to scripts.
async fn read_header(call: &Call<'_>, details: &Details) -> Result<Bytes, StoreError> {
    let structure = call.stored_structure(details).await?;
    let header_bytes = structure.parts.first().map_or(0, |part| part.body_start);
    let start = details.cold.prefix.len() as u64;
    let end = start + header_bytes.min(IN_MEMORY_BYTES_MAX as u64);
    let header = call.account.read(details, start..end).read_head(usize::MAX).await?;
    Ok(header.into())
}

/// A message that is gone or damaged must not keep the others from being tested.
fn if_readable<T>(read: Result<T, StoreError>) -> Result<Option<T>> {
    match read {
        Ok(bytes) => Ok(Some(bytes)),
        Err(StoreError::Expunged) => Ok(None),
        Err(error) if error.is_unreadable() => {
            tracing::warn!(%error, "failed to read a message for a script");
            Ok(None)
        }
        Err(error) => Err(error.into()),
    }
}

fn result_of(call: &Call<'_>, email: EmailId, effects: &Effects) -> Value {
    let actions = effects.list.iter().filter_map(|effect| action_of(call, effect));
    let errors = effects.failures.iter().map(|failure| {
        let included = Some(&*failure.at.script).filter(|name| !name.is_empty());
        json!({"script": included, "line": failure.at.line, "description": failure.cause})
    });
    json!({"id": email.to_string(), "actions": Value::from_iter(actions), "errors": Value::from_iter(errors)})
}

/// `None` for a remark on what is not done.
fn action_of(call: &Call<'_>, effect: &Effect) -> Option<Value> {
    let with_flags = |mut action: Value, flags: &FlagSet| {
        action["keywords"] = keywords_to_json(flags);
        if flags.system.contains(SystemFlags::DELETED) {
            action["isDeleted"] = true.into();
        }
        action
    };
    Some(match effect {
        Effect::Keep(flags) => with_flags(json!({"type": "keep"}), flags),
        Effect::File(id, flags) => with_flags(json!({"type": "fileinto", "mailboxId": call.mailbox_id(*id)}), flags),
        Effect::Create(name, flags) => {
            let action = json!({"type": "fileinto", "mailboxId": null, "path": name.as_str()});
            with_flags(action, flags)
        }
        Effect::Other(ActionKind::Discard) => json!({"type": "discard"}),
        Effect::Other(ActionKind::Reject { .. }) => json!({"type": "reject"}),
        Effect::Other(ActionKind::Redirect(to)) => json!({"type": "redirect", "to": [to.to_string()]}),
        Effect::Other(ActionKind::Vacation(reply)) => json!({"type": "vacation", "to": [reply.to.to_string()]}),
        Effect::Other(ActionKind::Notify(notification)) => {
            let recipients = Vec::from_iter(notification.recipients.all().map(|to| to.to_string()));
            json!({"type": "notify", "to": recipients})
        }
        Effect::Other(_) => return None,
    })
}
