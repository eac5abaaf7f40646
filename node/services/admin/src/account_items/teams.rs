//! The teams of which an account is a member.

use std::collections::BTreeMap;

use cluster_directory::{ChangeTeam, Members, Memberships, Read};
use futures::future::BoxFuture;
use mail_model::Level;

use super::kind::{Event, Item, ItemKind, Person, Step, has_level};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct Teams;

impl ItemKind for Teams {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let Memberships { direct, parents } = memberships(node, person).await?;
            let mut details = BTreeMap::new();
            for membership in direct {
                let detail = if membership.is_copied {
                    "from the LDAP source"
                } else {
                    ""
                };
                details.insert(membership.team, detail.to_owned());
            }
            let mut pending = Vec::from_iter(details.keys().cloned());
            while let Some(team) = pending.pop() {
                for parent in parents.get(&team).into_iter().flatten() {
                    if !details.contains_key(parent) {
                        details.insert(parent.clone(), format!("through the team {team}"));
                        pending.push(parent.clone());
                    }
                }
            }
            Ok(Vec::from_iter(
                details.iter().map(|(team, detail)| Item::new(team, detail)),
            ))
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let is_removal = match event {
                Event::Rename { .. } | Event::Secure { .. } => return Ok(Vec::new()),
                Event::Leave { .. } | Event::Erase => false,
                Event::Remove => true,
            };
            let (is_erasure, mut steps) = (matches!(event, Event::Erase), Vec::new());
            for membership in memberships(node, person).await?.direct {
                let team = &membership.team;
                let text = format!("remove from the team {team}");
                if is_removal {
                    // Readers skip a removed account. Its id stays in the team until the erasure.
                    steps.push(Step::implied(format!("{text}, unless the account is restored")));
                } else {
                    let command = ChangeTeam {
                        name: team.clone(),
                        remove: Members {
                            accounts: [person.id].into(),
                            ..Members::default()
                        },
                        ..ChangeTeam::default()
                    };
                    steps.push(Step::command(text, node, command));
                }
                if membership.is_copied && person.account.source.is_some() && !is_removal {
                    steps.push(Step::warning(format!(
                    "the next copy from the LDAP source adds the account to {team} again, unless it leaves the group there"
                )));
                }
                if membership.is_last_recipient && !is_erasure {
                    steps.push(Step::warning(format!(
                        "the team {team} has no other member, so mail for it is refused"
                    )));
                }
            }
            Ok(steps)
        })
    }
}

async fn memberships(node: &CallContext, person: &Person) -> Result<Memberships, ApiError> {
    if !has_level(node, Level::LDAP).await? {
        return Ok(Memberships::default());
    }
    Ok(node.directory.memberships(person.id, Read::Fresh).await?)
}
