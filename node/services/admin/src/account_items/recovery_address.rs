//! The address at another site by which a forgotten password is reset.

use cluster_directory::{ChangeAccountRecovery, Read, RecoveryStep};
use futures::future::BoxFuture;
use inspect::amounts::time;
use mail_model::Level;

use super::kind::{Event, Item, ItemKind, Person, Step, has_level};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct RecoveryAddress;

impl ItemKind for RecoveryAddress {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            if !has_level(node, Level::PASSWORD_RESET).await? {
                return Ok(Vec::new());
            }
            let recovery = node.directory.account_recovery(person.id, Read::Fresh).await?;
            let verified =
                (recovery.verified).map(|(address, at_ms)| Item::new(address, format!("verified {} UTC", time(at_ms))));
            let proposed = recovery.proposed.map(|(address, _)| Item::new(address, "not verified"));
            Ok(verified.into_iter().chain(proposed).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let addresses = Vec::from_iter(self.list(node, person).await?.into_iter().map(|item| item.name));
            if addresses.is_empty() {
                return Ok(Vec::new());
            }
            let text = format!("remove the recovery address {}", addresses.join(" and "));
            let (account, step) = (person.id, RecoveryStep::Remove);
            Ok(match event {
                // It may be the thief's, who could reset the new password.
                Event::Secure { .. } | Event::Leave { .. } => {
                    vec![Step::command(text, node, ChangeAccountRecovery { account, step })]
                }
                Event::Remove => vec![Step::implied(text)],
                Event::Rename { .. } | Event::Erase => Vec::new(),
            })
        })
    }
}
