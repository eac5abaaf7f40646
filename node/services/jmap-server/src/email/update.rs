//! Reads the patch of an email (RFC 8621 4.6). Only its keywords, its mailboxes and its snooze can change.

use jmap_email::ProjectionArgs;
use jmap_wire::{Object, SetError, changed_properties, patch_paths};
use mail_model::EmailId;
use mailstore::command::EmailUpdate;
use serde_json::Value;

use super::keywords::{flag_set, mailbox_set, members};
use super::read_email;
use super::snooze::{self, SNOOZED};
use crate::call::Call;
use crate::error::{Refused, Result};

/// The patch of a set.
#[derive(Default)]
struct SetPatch {
    added: Vec<String>,
    removed: Vec<String>,
    replaces: bool,
}

impl SetPatch {
    fn add(&mut self, path: &[String], value: Value) -> Result<(), SetError> {
        match (path, value) {
            ([property], value) => (self.added, self.replaces) = (members(property, value)?, true),
            ([_, member], Value::Bool(true)) => self.added.push(member.clone()),
            ([_, member], Value::Null) => self.removed.push(member.clone()),
            ([property, _], _) => return Err(SetError::invalid([property.as_str()], "expected true or null")),
            _ => {
                return Err(SetError::invalid_patch(format!(
                    "{:.200} is not inside an object",
                    path.join("/")
                )));
            }
        }
        Ok(())
    }
}

pub(super) async fn parse(call: &Call<'_>, id: &str, patch: Object) -> Result<EmailUpdate, Refused> {
    let email = EmailId::parse(id).ok_or_else(SetError::not_found)?;
    let (mut keywords, mut mailboxes, mut others) = (SetPatch::default(), SetPatch::default(), Vec::new());
    let mut snooze_patch = Vec::new();
    for (path, value) in patch_paths(patch)? {
        match path[0].as_str() {
            "keywords" => keywords.add(&path, value)?,
            "mailboxIds" => mailboxes.add(&path, value)?,
            SNOOZED => snooze_patch.push((path, value)),
            _ => others.push((path, value)),
        }
    }
    if !others.is_empty() {
        check_unchanged(call, email, others).await?;
    }
    let mut update = EmailUpdate {
        email,
        added_flags: flag_set(&keywords.added)?,
        removed_flags: flag_set(&keywords.removed)?,
        replaces_flags: keywords.replaces,
        added_mailboxes: mailbox_set(call, &mailboxes.added)?,
        // An email is in no mailbox that does not exist.
        removed_mailboxes: mailboxes
            .removed
            .iter()
            .filter_map(|id| call.parse_mailbox_id(id))
            .collect(),
        replaces_mailboxes: mailboxes.replaces,
        snooze: None,
    };
    if !snooze_patch.is_empty() {
        update.snooze = snooze::parse(call, email, snooze_patch, &update.added_mailboxes).await?;
    }
    Ok(update)
}

/// A patch may repeat the immutable properties as they are.
async fn check_unchanged(call: &Call<'_>, email: EmailId, patch: Vec<(Vec<String>, Value)>) -> Result<(), Refused> {
    let mut names = Vec::from_iter(patch.iter().map(|(path, _)| path[0].clone()));
    names.dedup();
    let arguments = ProjectionArgs {
        properties: Some(names.clone()),
        ..ProjectionArgs::default()
    };
    let current = read_email(call, email, &arguments)
        .await?
        .map_err(|cause| SetError::invalid(names, cause))?;
    let changed = changed_properties(&current.ok_or_else(SetError::not_found)?, patch)?;
    if changed.is_empty() {
        Ok(())
    } else {
        Err(SetError::invalid(
            changed.keys().cloned(),
            "only keywords, mailboxIds and snoozed can change",
        )
        .into())
    }
}
