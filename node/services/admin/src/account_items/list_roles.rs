//! The roles of an account in mailing lists: owner, moderator, accepted sender and member.

use cluster_directory::{Identifier, Read};
use futures::future::BoxFuture;
use list_server::{FoundRoles, PersonRoles, Principal};
use mail_model::{Address, GroupId, Level};
use mailing_list::{Member, MemberState};

use super::kind::{Event, Item, ItemKind, Person, Step, has_level, shell_word};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct ListRoles;

impl ItemKind for ListRoles {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let principal = Principal::of_account(&node.directory, person.id, &person.account).await?;
            let found = Box::pin(node.lists.roles_of(&principal)).await?;
            if let Some(group) = found.unavailable.first() {
                return Err(unavailable(*group));
            }
            let item = |roles: &PersonRoles| Item::new(roles.list.address(), describe(roles, person));
            Ok(found.lists.iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            if !has_level(node, Level::MAILING_LISTS).await? {
                return Ok(Vec::new());
            }
            let principal = principal_for(node, person, event).await?;
            let FoundRoles {
                lists,
                outdated,
                unavailable: groups,
            } = Box::pin(node.lists.roles_of(&principal)).await?;
            let mut steps = Vec::new();
            for roles in lists {
                let (list, text) = (roles.list.address().clone(), describe(&roles, person));
                match event {
                    Event::Rename { old, new } if has_address(&roles, old) => {
                        let principal = principal.clone();
                        steps.push(Step::change(
                            format!("use {new} in the mailing list {list}"),
                            async move { Ok(roles.list.move_roles(&principal, old, new).await?) },
                        ));
                    }
                    Event::Rename { .. } => {}
                    Event::Secure { .. } => steps.push(Step::review(review_text(&roles, &text))),
                    Event::Leave { .. } | Event::Remove | Event::Erase => {
                        let (principal, is_only_owner) = (principal.clone(), roles.is_only_owner);
                        steps.push(Step::change(
                            format!("remove from the mailing list {list} ({text})"),
                            async move { Ok(roles.list.end_roles(&principal).await?) },
                        ));
                        if is_only_owner {
                            steps.push(Step::warning(format!(
                            "the mailing list {list} is left without an owner: holdfast mailing-list set {} owners+=ADDRESS",
                            shell_word(&list)
                        )));
                        }
                    }
                }
            }
            // Once the account is erased, nothing would show that the alias had passed on before.
            if matches!(event, Event::Remove | Event::Erase) {
                for list in outdated {
                    let text = format!(
                        "leave an alias's roles in the mailing list {} to its new targets",
                        list.address()
                    );
                    let principal = principal.clone();
                    steps.push(Step::change(text, async move { Ok(list.end_roles(&principal).await?) }));
                }
            }
            steps.extend(groups.into_iter().map(unavailable).map(Step::missing));
            Ok(steps)
        })
    }
}

async fn principal_for(node: &CallContext, person: &Person, event: &Event) -> Result<Principal, ApiError> {
    if !matches!(event, Event::Erase) {
        return Ok(Principal::of_account(&node.directory, person.id, &person.account).await?);
    }
    // An address that is in use again may have been given new roles.
    let mut addresses = Vec::new();
    for address in &person.account.addresses {
        let identifier = Identifier::Address(address.clone());
        if node.directory.owner(identifier, Read::Fresh).await?.is_none() {
            addresses.push(address.clone());
        }
    }
    Ok(Principal {
        account: Some(person.id),
        addresses,
    })
}

fn unavailable(group: GroupId) -> ApiError {
    ApiError::unavailable(format_args!("the mailing lists of group {group} cannot be read"))
}

/// Whether one of the roles has this address, with or without a `+detail`.
fn has_address(roles: &PersonRoles, wanted: &Address) -> bool {
    let named = roles.named.iter().map(|(_, address)| address);
    let mut addresses = named.chain(roles.memberships.iter().map(|member| &member.address));
    addresses.any(|address| address == wanted || address.split_detail().is_some_and(|(base, _)| base == *wanted))
}

/// Such as `owner as chair@example.org, member`.
fn describe(roles: &PersonRoles, person: &Person) -> String {
    let with_address = |role: &str, address: &Address| {
        if person.account.primary() == Some(address) {
            role.to_owned()
        } else {
            format!("{role} as {address}")
        }
    };
    let named = roles.named.iter().map(|(key, address)| {
        let role = match *key {
            "owners" => "owner",
            "moderators" => "moderator",
            _ => "accepted sender",
        };
        with_address(role, address)
    });
    let memberships = roles
        .memberships
        .iter()
        .map(|member| with_address(&membership(member), &member.address));
    let request = roles.has_request.then(|| "has asked to join".to_owned());
    Vec::from_iter(named.chain(memberships).chain(request)).join(", ")
}

fn membership(member: &Member) -> String {
    let origin = if member.is_from_team { " through the team" } else { "" };
    match member.state {
        MemberState::Active => format!("member{origin}"),
        MemberState::Paused | MemberState::Disabled => format!("{} member{origin}", member.state.name()),
    }
}

fn review_text(roles: &PersonRoles, description: &str) -> String {
    let list = roles.list.address();
    let mut text = format!("the mailing list {list} ({description})");
    if roles.named.iter().any(|(key, _)| *key != "accept-from") {
        let word = shell_word(list);
        text += &format!(
            ": a thief may have changed who can join, post or read; see holdfast mailing-list show {word} and holdfast \
             mailing-list member list {word}"
        );
    }
    text
}
