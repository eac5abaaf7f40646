//! The sender identities that an owner has changed or added: name, signature, Bcc and Reply-To.

use backup::one_line;
use delivery::identity::{IdentitySettings, id_of_address};
use futures::future::BoxFuture;
use mail_model::Address;

use super::kind::{Event, Item, ItemKind, Person, Step, shell_word};
use crate::CallContext;
use crate::failure::ApiError;
use crate::identities::{StoredIdentity, read, row, store};

pub(super) struct Identities;

impl ItemKind for Identities {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let identities = read(&person.mail(node)).await?;
            let item = |identity: &StoredIdentity| Item::new(&identity.settings.email, describe(&identity.settings));
            Ok(identities.iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            match event {
                Event::Rename { old, new } => rename(node, person, old, new).await,
                Event::Secure { .. } => {
                    let identities = read(&person.mail(node)).await?;
                    Ok(identities
                        .iter()
                        .map(|identity| review(person, &identity.settings))
                        .collect())
                }
                Event::Leave { .. } | Event::Remove | Event::Erase => Ok(Vec::new()),
            }
        })
    }
}

fn describe(settings: &IdentitySettings) -> String {
    let row = row(settings);
    // A long list is cut off, so its length has to show.
    let field = |name: &str, addresses: &[String]| match addresses {
        [] => None,
        [address] => Some(format!("{name} {}", one_line(address))),
        _ => Some(format!(
            "{name} {} addresses: {}",
            addresses.len(),
            one_line(&addresses.join(", "))
        )),
    };
    let signature = if settings.has_signature() {
        "a signature"
    } else {
        "no signature"
    };
    let parts = [
        field("Bcc", &row.bcc),
        field("Reply-To", &row.reply_to),
        (!row.name.is_empty()).then(|| format!("name {:?}", one_line(&row.name))),
        Some(signature.to_owned()),
    ];
    Vec::from_iter(parts.into_iter().flatten()).join("; ")
}

fn review<'a>(person: &Person, settings: &IdentitySettings) -> Step<'a> {
    let (facts, row) = (describe(settings), row(settings));
    let advice = if row.bcc.is_empty() && row.reply_to.is_empty() {
        "The owner can check it in the settings of webmail".to_owned()
    } else {
        format!(
            "holdfast account identity clear {} removes Bcc and Reply-To",
            shell_word(&person.address())
        )
    };
    Step::review(format!("the identity {} stays: {facts}. {advice}", row.sender))
}

/// Copies the identity of the old address to the new one. The old one stays, as its address does.
async fn rename<'a>(
    node: &CallContext,
    person: &Person,
    old: &Address,
    new: &Address,
) -> Result<Vec<Step<'a>>, ApiError> {
    let account = person.mail(node);
    let (identities, new_id) = (read(&account).await?, id_of_address(new));
    let find = |id: &str| identities.iter().find(|identity| identity.id == id);
    let Some(source) = find(&id_of_address(old)).map(|identity| &identity.settings) else {
        return Ok(Vec::new());
    };
    let existing = find(&new_id);
    let wanted = carried_over(source, existing.map(|identity| &identity.settings), new);
    if existing.is_some_and(|identity| identity.settings == wanted) {
        return Ok(Vec::new());
    }
    let signatures = format!("{} {}", wanted.text_signature, wanted.html_signature).to_lowercase();
    let (text, fingerprint) = (
        format!("copy the identity of {old} to {new}: {}", describe(&wanted)),
        existing.map(|identity| identity.fingerprint),
    );
    let copy = async move { store(&account, new_id, &wanted, fingerprint).await };
    let mut steps = vec![Step::change(text, copy)];
    if signatures.contains(&old.to_string()) {
        steps.push(Step::review(format!(
            "the signature names {old}: the owner can edit it in the settings of webmail"
        )));
    }
    Ok(steps)
}

/// The settings of the address `new`. What the owner has already set for it stays.
pub fn carried_over(source: &IdentitySettings, existing: Option<&IdentitySettings>, new: &Address) -> IdentitySettings {
    let Some(existing) = existing else {
        let email = new.quoted();
        return IdentitySettings {
            email,
            ..source.clone()
        };
    };
    let mut merged = existing.clone();
    if merged.name.is_empty() {
        merged.name.clone_from(&source.name);
    }
    if !merged.has_signature() {
        merged.text_signature.clone_from(&source.text_signature);
        merged.html_signature.clone_from(&source.html_signature);
    }
    merged
}
