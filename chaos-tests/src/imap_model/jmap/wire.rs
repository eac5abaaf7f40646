//! Writes an operation as a method call, and translates between flags and keywords (RFC 8621, section 4.1.1).

use serde_json::{Map, Value, json};

use super::EmailIds;
use crate::imap_model::account::jmap::{Operation, PlaceChange};
use crate::imap_model::command::{COMPOSER, Change, Content, Flags};

/// The creation id of every new object.
pub(super) const NEW: &str = "new";

fn keywords(flags: Flags) -> impl Iterator<Item = String> {
    flags.names().map(|name| name.replace('\\', "$").to_ascii_lowercase())
}

/// `None` if there is a keyword that no client sets.
pub(super) fn parse_keywords(object: &Value) -> Option<Flags> {
    let known = Vec::from_iter(keywords(Flags(u8::MAX)));
    object.as_object()?.keys().try_fold(Flags::default(), |flags, name| {
        Some(Flags(flags.0 | (1 << known.iter().position(|it| it == name)?)))
    })
}

fn set_of(members: impl IntoIterator<Item = String>) -> Value {
    members.into_iter().map(|member| (member, true)).collect()
}

/// Returns the method and its arguments. A new email is imported if there is a blob, and else made from its properties.
pub(super) fn method_call(operation: &Operation, blob_id: Option<Value>, ids: &EmailIds) -> (&'static str, Value) {
    let update = |id: &str, patch: Value| json!({"update": {id: patch}});
    match operation {
        Operation::AddEmail(content, flags, places) => {
            let is_import = blob_id.is_some();
            let mut email = blob_id.map_or_else(|| draft(*content), |id| json!({"blobId": id}));
            email["keywords"] = set_of(keywords(*flags));
            email["mailboxIds"] = set_of(places.clone());
            if is_import {
                ("Email/import", json!({"emails": {NEW: email}}))
            } else {
                ("Email/set", json!({"create": {NEW: email}}))
            }
        }
        Operation::UpdateEmail(content, change, places) => {
            ("Email/set", update(ids.id_of(*content), patch(*change, places)))
        }
        Operation::DestroyEmail(content) => ("Email/set", json!({"destroy": [ids.id_of(*content)]})),
        Operation::CreateMailbox(parent, leaf) => {
            let mailbox = json!({"name": leaf, "parentId": parent});
            ("Mailbox/set", json!({"create": {NEW: mailbox}}))
        }
        Operation::RenameMailbox(id, leaf) => ("Mailbox/set", update(id, json!({"name": leaf}))),
        Operation::MoveMailbox(id, parent) => ("Mailbox/set", update(id, json!({"parentId": parent}))),
        Operation::DestroyMailbox(id, removes_emails) => (
            "Mailbox/set",
            json!({"destroy": [id], "onDestroyRemoveEmails": removes_emails}),
        ),
    }
}

fn draft(content: Content) -> Value {
    json!({
        "subject": content.subject(),
        "references": [content.reference()],
        "header:X-Mailer:asText": COMPOSER,
        "textBody": [{"partId": "text", "type": "text/plain"}],
        "bodyValues": {"text": {"value": content.subject()}},
    })
}

fn patch(change: Change, places: &PlaceChange) -> Value {
    let mut patch = Map::new();
    match change {
        Change::Add(flags) => patch.extend(keywords(flags).map(|it| (format!("keywords/{it}"), json!(true)))),
        Change::Remove(flags) => patch.extend(keywords(flags).map(|it| (format!("keywords/{it}"), Value::Null))),
        Change::Replace(flags) => patch.extend([("keywords".to_owned(), set_of(keywords(flags)))]),
    }
    if places.replaces {
        patch.insert("mailboxIds".to_owned(), set_of(places.added.clone()));
    } else {
        patch.extend(places.added.iter().map(|id| (format!("mailboxIds/{id}"), json!(true))));
        patch.extend(
            places
                .removed
                .iter()
                .map(|id| (format!("mailboxIds/{id}"), Value::Null)),
        );
    }
    patch.into()
}
