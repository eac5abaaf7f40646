//! The rights of an account to send as others, and the rights of other accounts to send as this one.

use std::collections::BTreeSet;

use cluster_directory::{Identifier, Read, SendAs, SetSendAs, Target};
use futures::future::BoxFuture;
use mail_model::{AccountId, Address, Level};

use super::kind::{Event, Item, ItemKind, Person, Step, has_level, page_read, shell_word};
use crate::CallContext;
use crate::aliases::format_target;
use crate::failure::ApiError;

pub(super) struct SendAsRights;

impl ItemKind for SendAsRights {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let own = own_rights(node, person).await?;
            let mut items = Vec::from_iter(own.iter().map(|right| Item::new(right, "this account may send as it")));
            for delegation in delegations(node, person).await? {
                let detail = format!("may send as {}", delegation.address);
                items.push(Item::new(delegation.sender_name, detail));
            }
            Ok(items)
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
                Event::Rename { old, new } => plan_rename(node, person, old, new).await,
                Event::Leave { .. } => plan_leave(node, person).await,
                Event::Secure { .. } => {
                    let review = |right| Step::review(format!("the thief could also send as {right}"));
                    Ok(own_rights(node, person).await?.into_iter().map(review).collect())
                }
                Event::Remove => plan_removal(node, person).await,
                Event::Erase => plan_erasure(node, person).await,
            }
        })
    }
}

async fn plan_rename<'a>(
    node: &'a CallContext,
    person: &Person,
    old: &Address,
    new: &Address,
) -> Result<Vec<Step<'a>>, ApiError> {
    let rights = rights_of_others(node, person, &[old.clone(), new.clone()]).await?;
    let has_new = BTreeSet::from_iter(
        rights
            .iter()
            .filter(|right| right.address == *new)
            .map(|right| right.sender),
    );
    let mut steps = Vec::new();
    for right in &rights {
        if right.address == *old && !has_new.contains(&right.sender) {
            let command = SetSendAs {
                account: right.sender,
                right: SendAs::Address(new.clone()),
                allowed: true,
            };
            let text = format!("let {} send as {new}, too", right.sender_name);
            steps.push(Step::command(text, node, command));
        }
    }
    Ok(steps)
}

async fn plan_leave<'a>(node: &'a CallContext, person: &Person) -> Result<Vec<Step<'a>>, ApiError> {
    let mut steps = Vec::new();
    for right in own_rights(node, person).await? {
        let text = format!("end the right to send as {right}");
        steps.push(Step::command(text, node, revocation(person.id, right)));
    }
    for delegation in delegations(node, person).await? {
        // An alias may stand for a function, which a successor takes over.
        steps.push(if delegation.is_for_alias(node).await? {
            Step::review(delegation.advice())
        } else {
            delegation.revoke(node)
        });
    }
    Ok(steps)
}

async fn plan_removal(node: &CallContext, person: &Person) -> Result<Vec<Step<'static>>, ApiError> {
    let end = |right| Step::implied(format!("end the right to send as {right}"));
    let mut steps = Vec::from_iter(own_rights(node, person).await?.into_iter().map(end));
    let ends_delegations = has_level(node, Level::ACCOUNT_ITEMS).await?;
    for delegation in delegations(node, person).await? {
        steps.push(match ends_delegations {
            // The alias blocks the removal too. Once it is deleted, nothing would tie the right to this account.
            _ if delegation.is_for_alias(node).await? => Step::blocker(delegation.advice()),
            true => Step::implied(delegation.revocation_text()),
            false => Step::warning(delegation.advice()),
        });
    }
    Ok(steps)
}

/// Ends the rights that a removal below level 23 has left, unless their address has a new owner.
async fn plan_erasure<'a>(node: &'a CallContext, person: &Person) -> Result<Vec<Step<'a>>, ApiError> {
    let (addresses, mut steps) = (&person.account.addresses, Vec::new());
    if !has_level(node, Level::ACCOUNT_ITEMS).await? {
        return Ok(steps);
    }
    for right in rights_of_others(node, person, addresses).await? {
        let name = if addresses.contains(&right.address) {
            right.address.clone()
        } else {
            without_detail(&right.address)
        };
        if addresses.contains(&name)
            && node.directory.holder_of(&right.address, Read::Fresh).await?.is_none()
            && node
                .directory
                .owner(Identifier::Address(name), Read::Fresh)
                .await?
                .is_none()
        {
            steps.push(right.revoke(node));
        }
    }
    Ok(steps)
}

/// The right of another account to send as one address.
struct Delegation {
    sender: AccountId,
    sender_name: String,
    address: Address,
}

impl Delegation {
    /// Whether the person holds the address through an alias.
    async fn is_for_alias(&self, node: &CallContext) -> Result<bool, ApiError> {
        for name in [self.address.clone(), without_detail(&self.address)] {
            if node.directory.account_of(&name, Read::Local).await?.is_some() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn revocation_text(&self) -> String {
        format!("end the right of {} to send as {}", self.sender_name, self.address)
    }

    fn revoke(self, node: &CallContext) -> Step<'_> {
        let text = self.revocation_text();
        Step::command(text, node, revocation(self.sender, SendAs::Address(self.address)))
    }

    fn advice(&self) -> String {
        format!(
            "{} may still send as {}: holdfast account send-as remove {} {}",
            self.sender_name,
            self.address,
            shell_word(&self.sender_name),
            shell_word(&self.address)
        )
    }
}

fn revocation(account: AccountId, right: SendAs) -> SetSendAs {
    SetSendAs {
        account,
        right,
        allowed: false,
    }
}

async fn own_rights(node: &CallContext, person: &Person) -> Result<Vec<SendAs>, ApiError> {
    if has_level(node, Level::ACCOUNT_RULES).await? {
        Ok(node.directory.send_as_state(person.id, Read::Fresh).await?.rights)
    } else {
        Ok(Vec::new())
    }
}

/// The rights of other accounts to an address that this account holds.
async fn delegations(node: &CallContext, person: &Person) -> Result<Vec<Delegation>, ApiError> {
    let mut names = node.directory.identities(person.id, Read::Local).await?;
    names.extend_from_slice(&person.account.addresses);
    let mut delegations = Vec::new();
    for right in rights_of_others(node, person, &names).await? {
        if node.directory.holder_of(&right.address, Read::Local).await? == Some(person.id) {
            delegations.push(right);
        }
    }
    Ok(delegations)
}

/// The rights of other accounts to an address with the local part of one of `names`, in any domain and with any detail. Reads only
/// the accounts that have rights.
async fn rights_of_others(node: &CallContext, person: &Person, names: &[Address]) -> Result<Vec<Delegation>, ApiError> {
    let local_parts = BTreeSet::from_iter(names.iter().map(|name| without_detail(name).local().to_owned()));
    let mut rights = Vec::new();
    let (mut after, mut has_more) = (None, has_level(node, Level::ACCOUNT_RULES).await?);
    while has_more {
        let page = node.directory.send_as_states(after, page_read(after.as_ref())).await?;
        (after, has_more) = (page.rows.last().map(|(account, _)| *account), page.has_more);
        for (sender, state) in page.rows {
            for right in state.rights {
                if let SendAs::Address(address) = right
                    && sender != person.id
                    && local_parts.contains(without_detail(&address).local())
                {
                    rights.push(Delegation {
                        sender,
                        sender_name: format_target(node, &Target::Account(sender)).await?,
                        address,
                    });
                }
            }
        }
    }
    Ok(rights)
}

fn without_detail(address: &Address) -> Address {
    address.split_detail().map_or_else(|| address.clone(), |(base, _)| base)
}
