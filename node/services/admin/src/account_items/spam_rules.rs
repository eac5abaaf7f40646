//! An account's own rules that allow senders, deny them, or send their mail to Junk.

use cluster_directory::{ListSelector, Read, RuleEffect};
use futures::future::BoxFuture;
use mail_model::Level;

use super::kind::{Event, Item, ItemKind, Person, Step, has_level, shell_word};
use crate::CallContext;
use crate::failure::ApiError;

pub(super) struct SpamRules;

impl ItemKind for SpamRules {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            if !has_level(node, Level::SCREENING).await? {
                return Ok(Vec::new());
            }
            let selector = ListSelector::Owner(Some(person.id));
            let rules = node.directory.list_rules(selector, Read::Fresh).await?.rules;
            let items = rules.into_iter().map(|(name, rule)| {
                let effect = match rule.terms.effect {
                    RuleEffect::Allow => "is never spam",
                    RuleEffect::Junk => "goes to Junk",
                    RuleEffect::Deny => "is refused",
                };
                Item::new(name.pattern, effect)
            });
            Ok(items.collect())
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
                // The directory deletes them at the end of an erasure.
                Event::Rename { .. } | Event::Leave { .. } | Event::Remove | Event::Erase => Ok(Vec::new()),
                Event::Secure { .. } => {
                    let review = |Item { name, detail }| {
                        Step::review(format!(
                            "mail that matches {name} {detail}: holdfast spam-rule remove {} --for {}",
                            shell_word(&name),
                            shell_word(&person.address())
                        ))
                    };
                    Ok(self.list(node, person).await?.into_iter().map(review).collect())
                }
            }
        })
    }
}
