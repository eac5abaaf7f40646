//! The SSH keys that LDAP serves for a person.

use cluster_directory::{PosixChange, Read, SshKey};
use futures::future::BoxFuture;
use user_files::ssh_key::PublicKey;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::failure::ApiError;
use crate::{CallContext, posix};

pub(super) struct SshKeys;

impl ItemKind for SshKeys {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move { Ok(stored(node, person).await?.iter().map(item).collect()) })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let keys = match event {
                Event::Rename { .. } | Event::Erase => Vec::new(),
                Event::Leave { .. } | Event::Secure { .. } | Event::Remove => stored(node, person).await?,
            };
            if keys.is_empty() {
                return Ok(Vec::new());
            }
            let names = Vec::from_iter(keys.iter().map(|key| item(key).name)).join(", ");
            let text = format!("revoke all SSH keys: {names}");
            if matches!(event, Event::Remove) {
                return Ok(vec![Step::implied(text)]);
            }
            let returns = person.account.source.is_some() && keys.iter().any(|key| key.is_copied);
            let change = PosixChange {
                remove_keys: keys.into_iter().map(|key| key.line).collect(),
                ..PosixChange::default()
            };
            let mut steps = vec![Step::command(text, node, posix::update(person.id, change))];
            if returns && matches!(event, Event::Secure { .. }) {
                steps.push(Step::warning(
                    "the next copy from the LDAP source brings its SSH keys back, unless you remove them there"
                        .to_owned(),
                ));
            }
            Ok(steps)
        })
    }
}

async fn stored(node: &CallContext, person: &Person) -> Result<Vec<SshKey>, ApiError> {
    let summary = node.directory.account_summary(person.id, Read::Fresh).await?;
    let person = summary.and_then(|summary| summary.person);
    Ok(person.map(|person| person.ssh_keys).unwrap_or_default())
}

fn item(key: &SshKey) -> Item {
    let Ok(parsed) = PublicKey::parse(&key.line) else {
        return Item::new(&key.line, "");
    };
    let origin = if key.is_copied { "from the LDAP source" } else { "" };
    let parts = [parsed.algorithm, &parsed.comment, origin].into_iter();
    Item::new(
        &parsed.fingerprint,
        Vec::from_iter(parts.filter(|part| !part.is_empty())).join("; "),
    )
}
