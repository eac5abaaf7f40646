//! The roles of an account as an administrator, also those that it has through a team.

use cluster_directory::{ChangeRoles, Read, RoleHolder};
use futures::future::BoxFuture;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;
use crate::privileges::role_and_scope;

pub(super) struct Roles;

impl ItemKind for Roles {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let mut items = Vec::new();
            for assignment in node.directory.roles_of(person.id, Read::Fresh).await? {
                let (role, scope) = role_and_scope(&assignment);
                items.push(match &assignment.holder {
                    RoleHolder::Account(_) => Item::new(role, format!("in {scope}")),
                    RoleHolder::Team(team) => Item::new(role, format!("in {scope}; through the team {team}")),
                });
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
            let mut steps = Vec::new();
            for assignment in node.directory.roles_of(person.id, Read::Fresh).await? {
                let (role, scope) = role_and_scope(&assignment);
                let text = format!("revoke the role {role}");
                // The roles of a team end with the membership.
                let is_own = matches!(assignment.holder, RoleHolder::Account(_));
                steps.extend(match event {
                    Event::Leave { .. } => is_own
                        .then(|| Step::command(text, node, ChangeRoles::Revoke(assignment.holder, assignment.role))),
                    Event::Remove => is_own.then(|| Step::implied(text)),
                    Event::Secure { .. } => Some(Step::review(format!(
                        "the account is {role} in {scope}: look in the audit log for what the thief has done with that"
                    ))),
                    Event::Rename { .. } | Event::Erase => None,
                });
            }
            Ok(steps)
        })
    }
}
