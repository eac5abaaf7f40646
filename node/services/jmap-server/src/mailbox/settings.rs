//! Reads the properties that a client sets on a mailbox, and words the store's rejections of them.

use std::collections::BTreeSet;

use jmap_wire::{Arguments, Object, SetError};
use mail_model::{MailboxId, Rights, SEPARATOR, SpecialUse};
use mailstore::command::MailboxSettings;
use mailstore::{LimitKind, Rejection};

use super::{COUNTS, my_rights, role_name};
use crate::call::Call;
use crate::error::set_error;
use crate::limits::JMAP_MAILBOX_NAME_BYTES_MAX;

/// The parent of the top-level mailboxes.
pub(super) const TOP: MailboxId = MailboxId(0);

/// Reads the properties of a new mailbox, or the changed ones of an existing one. `null` stands for the default.
pub(super) fn parse(call: &Call<'_>, mut properties: Object, is_new: bool) -> Result<MailboxSettings, SetError> {
    if is_new {
        // Some client libraries send whole objects.
        properties.retain(|name, value| match name.as_str() {
            "myRights" => [false, true].iter().all(|it| *value != my_rights(Rights::ALL, *it)),
            name => !COUNTS.contains(&name) || *value != 0,
        });
    }
    let (mut properties, mut settings) = (Arguments::new(properties), MailboxSettings::default());
    if is_new || properties.has("name") {
        settings.leaf = Some(checked_name(properties.required_property("name")?)?);
    }
    if properties.has("parentId") {
        let parent = properties
            .property::<String>("parentId")?
            .map_or(Some(TOP), |id| call.parse_mailbox_id(&id));
        settings.parent = Some(parent.ok_or_else(|| rejected(Rejection::NoSuchMailbox))?);
    }
    if properties.has("role") {
        let role = properties
            .property::<String>("role")?
            .map(|role| special_use(call, &role));
        // A new mailbox may get a role by its name, which the response then reports.
        settings.uses = Some(BTreeSet::from_iter(role.transpose()?)).filter(|uses| !is_new || !uses.is_empty());
    }
    if properties.has("sortOrder") {
        let order = properties.property::<i32>("sortOrder")?.unwrap_or(0);
        settings.sort_order =
            Some(u32::try_from(order).map_err(|_| SetError::invalid(["sortOrder"], "it is negative"))?);
    }
    if is_new || properties.has("isSubscribed") {
        settings.is_subscribed = Some(properties.property("isSubscribed")?.unwrap_or(true));
    }
    properties.finish_properties()?;
    Ok(settings)
}

fn checked_name(name: String) -> Result<String, SetError> {
    let cause = if name.is_empty() || name.len() > JMAP_MAILBOX_NAME_BYTES_MAX {
        format!("a name has 1 to {JMAP_MAILBOX_NAME_BYTES_MAX} bytes")
    } else if name.contains(|character: char| character == SEPARATOR || character.is_control()) {
        format!("a name cannot contain {SEPARATOR} or a control character")
    } else {
        return Ok(name);
    };
    Err(SetError::invalid(["name"], cause))
}

fn special_use(call: &Call<'_>, role: &str) -> Result<SpecialUse, SetError> {
    let uses: &[SpecialUse] = if call.account.supports_snooze() {
        &SpecialUse::ALL
    } else {
        &SpecialUse::DEFAULTS
    };
    let special = uses.iter().copied().find(|special| role_name(*special) == role);
    let names = || Vec::from_iter(uses.iter().copied().map(role_name)).join(", ");
    special.ok_or_else(|| {
        SetError::invalid(
            ["role"],
            format!("the roles that a mailbox can be given are {}", names()),
        )
    })
}

pub(super) fn rejected(rejection: Rejection) -> SetError {
    let description = rejection.to_string();
    match rejection {
        Rejection::MailboxExists => SetError::invalid(["name"], description),
        Rejection::NoSuchMailbox | Rejection::BelowItself => SetError::invalid(["parentId"], description),
        Rejection::Limit(LimitKind::NameLength) => {
            SetError::invalid(["name", "parentId"], "the path is too long or too deep")
        }
        Rejection::UseTaken | Rejection::UnfitForUse | Rejection::UseByName | Rejection::NotSelectable => {
            SetError::invalid(["role"], description)
        }
        Rejection::HasChildren => SetError::new("mailboxHasChild", description),
        Rejection::MailboxNotEmpty => SetError::new("mailboxHasEmail", description),
        Rejection::InboxStays => SetError::new("forbidden", "the inbox cannot be renamed, moved or destroyed"),
        other => set_error(other),
    }
}
