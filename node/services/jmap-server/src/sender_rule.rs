//! The SenderRule type, an extension: the user's allow and deny rules, which the account page shows too.
//!
//! The directory has the rules, and no log of them. So a state is a digest, and `ifInState` is checked only at the start.

use cluster_directory::limits::LIST_TEXT_BYTES_MAX;
use cluster_directory::{ChangeError, Read, Rejection, RuleEffect};
use jmap_wire::{Arguments, Object, SetArguments, SetError, SetResponse, changed_properties, into_object, patch_paths};
use mailstore::StoreError;
use screening::lists::{Pattern, PersonalList, SetRuleError};
use serde_json::{Value, json};

use crate::call::{Call, unknown_to_client};
use crate::error::{Failure, Refused, Result, for_object};
use crate::list_query::respond_to_get;
use crate::{LoginCredential, User, state};

/// The target of the same lines of the account page, which administrators search their logs for.
const LOG_TARGET: &str = "node::web::account::change";
const PROPERTIES: [&str; 4] = ["id", "pattern", "kind", "effect"];

struct Rule {
    id: String,
    pattern: String,
    effect: RuleEffect,
}

impl Rule {
    fn new(pattern: String, effect: RuleEffect) -> Self {
        let id = format!("R{}", state::digest(&pattern));
        Self { id, pattern, effect }
    }

    fn object(&self) -> Object {
        let kind = self.pattern.parse::<Pattern>().ok().map(|pattern| kind_of(&pattern));
        into_object(json!({"id": self.id, "pattern": self.pattern, "kind": kind, "effect": name_of(self.effect)}))
    }
}

fn kind_of(pattern: &Pattern) -> &'static str {
    match pattern {
        Pattern::Address(_) => "address",
        Pattern::Domain(_) => "domain",
        Pattern::Network(_) => "network",
        Pattern::Field { .. } => "field",
    }
}

fn name_of(effect: RuleEffect) -> &'static str {
    match effect {
        RuleEffect::Allow => "allow",
        RuleEffect::Junk => "junk",
        RuleEffect::Deny => "deny",
    }
}

fn take_effect(properties: &mut Arguments) -> Result<RuleEffect, SetError> {
    let name: String = properties.required_property("effect")?;
    let effects = [RuleEffect::Allow, RuleEffect::Junk, RuleEffect::Deny];
    let effect = effects.into_iter().find(|effect| name_of(*effect) == name);
    effect.ok_or_else(|| SetError::invalid(["effect"], "effect is allow, junk or deny"))
}

fn take_pattern(properties: &mut Arguments) -> Result<Pattern, SetError> {
    let invalid = |cause: String| SetError::invalid(["pattern"], cause);
    let text: String = properties.required_property("pattern")?;
    if text.len() > LIST_TEXT_BYTES_MAX {
        return Err(invalid(format!("a pattern has at most {LIST_TEXT_BYTES_MAX} octets")));
    }
    let pattern = text.parse::<Pattern>().map_err(|error| invalid(error.to_string()))?;
    // The sender of a message could choose the address `*@example.org` to have a whole domain blocked.
    match properties.property::<String>("kind")? {
        Some(kind) if kind != kind_of(&pattern) => Err(invalid(format!("the pattern is not of the kind {kind:.20}"))),
        _ => Ok(pattern),
    }
}

/// The user's list, with its rules as this call knows them.
struct Rules<'a> {
    list: PersonalList<'a>,
    user: &'a User,
    rules: Vec<Rule>,
}

impl<'a> Rules<'a> {
    async fn read(call: &Call<'a>) -> Result<Self> {
        call.require_own_account()?;
        let (jmap, user) = (call.jmap, call.user);
        let list = (jmap.mail.screening.lists()).personal(&jmap.delivery.directory, user.account);
        let stored = list.rules(Read::Fresh).await?.into_iter();
        let rules = stored.map(|(pattern, effect)| Rule::new(pattern, effect)).collect();
        Ok(Self { list, user, rules })
    }

    fn state(&self) -> String {
        let mut rules = Vec::from_iter(self.rules.iter().map(|rule| (&rule.id, name_of(rule.effect))));
        rules.sort_unstable();
        state::digest(json!(rules).to_string())
    }

    fn index_of(&self, id: &str) -> Result<usize, SetError> {
        let index = self.rules.iter().position(|rule| rule.id == id);
        index.ok_or_else(SetError::not_found)
    }

    async fn create(&mut self, sent: Object) -> Result<Value, Refused> {
        let mut properties = Arguments::new(sent.clone());
        let (pattern, effect) = (take_pattern(&mut properties)?, take_effect(&mut properties)?);
        properties.finish_properties()?;
        let rule = Rule::new(pattern.to_string(), effect);
        if self.index_of(&rule.id).is_ok() {
            let error = SetError::new("alreadyExists", "there is a rule with this pattern");
            return Err(error.with("existingId", rule.id).into());
        }
        self.store(&pattern, effect).await?;
        let created = unknown_to_client(rule.object(), &sent);
        self.rules.push(rule);
        Ok(created)
    }

    async fn update(&mut self, id: &str, patch: Object) -> Result<Value, Refused> {
        let index = self.index_of(id)?;
        let mut changed = Arguments::new(changed_properties(&self.rules[index].object(), patch_paths(patch)?)?);
        let effect = changed.has("effect").then(|| take_effect(&mut changed)).transpose()?;
        changed.finish_properties()?;
        if let Some(effect) = effect {
            let pattern = self.rules[index].pattern.parse::<Pattern>();
            let pattern = pattern.map_err(|error| SetError::invalid(["pattern"], error.to_string()))?;
            self.store(&pattern, effect).await?;
            self.rules[index].effect = effect;
        }
        Ok(Value::Null)
    }

    async fn destroy(&mut self, id: &str) -> Result<(), Refused> {
        let index = self.index_of(id)?;
        self.admit_change()?;
        let outcome = self.list.remove(&self.rules[index].pattern).await;
        self.conclude(outcome, "rule removed by its owner", &self.rules[index].pattern)?;
        self.rules.remove(index);
        Ok(())
    }

    async fn store(&self, pattern: &Pattern, effect: RuleEffect) -> Result<(), Refused> {
        self.admit_change()?;
        let outcome = match self.list.set(pattern, effect, &self.user.address).await {
            Ok(()) => Ok(()),
            Err(SetRuleError::Change(error)) => Err(error),
            Err(SetRuleError::Unavailable(error)) => return Err(error.into()),
            Err(error @ SetRuleError::Full(..)) => return Err(SetError::new("overQuota", error.to_string()).into()),
            Err(error @ SetRuleError::TooBroad(_)) => {
                return Err(SetError::invalid(["pattern"], error.to_string()).into());
            }
        };
        self.conclude(outcome, "rule set by its owner", &pattern.to_string())
    }

    fn admit_change(&self) -> Result<(), SetError> {
        let too_many = || SetError::new("rateLimit", "too many rules were changed, try again in a minute");
        self.list.admit_change().then_some(()).ok_or_else(too_many)
    }

    /// Logs a change unless it certainly had no effect, and words a failure.
    fn conclude(&self, outcome: Result<(), ChangeError>, description: &str, name: &str) -> Result<(), Refused> {
        let (account, client) = (&self.user.address, self.user.client);
        let rejection = match outcome {
            Ok(()) | Err(ChangeError::Unreadable(_)) => {
                tracing::info!(target: LOG_TARGET, %account, %client, name, "{description}");
                return Ok(());
            }
            Err(ChangeError::Proposal(error)) => {
                let error = StoreError::from(error);
                if matches!(error, StoreError::Uncertain(_)) {
                    tracing::info!(target: LOG_TARGET, %account, %client, name, "outcome unknown: {description}");
                }
                return Err(error.into());
            }
            Err(ChangeError::Rejected(rejection)) => rejection,
        };
        Err(match rejection {
            Rejection::NoSuchListRule { .. } => SetError::not_found().into(),
            Rejection::TooMany { .. } => SetError::new("overQuota", rejection.to_string()).into(),
            _ => Failure::new("serverUnavailable", rejection.to_string()).into(),
        })
    }
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let rules = Rules::read(call).await?;
    let objects = rules.rules.iter().map(Rule::object).collect();
    Ok(respond_to_get(call.get_arguments(arguments)?, &PROPERTIES, objects)?.into_json(&rules.state()))
}

pub(crate) async fn set(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let set = SetArguments::take(&mut arguments)?;
    arguments.finish()?;
    let (mut rules, mut response) = (Rules::read(call).await?, SetResponse::default());
    // An app password does not open the account page either. A rule can exempt a sender from the spam filters.
    if matches!(call.user.credential, LoginCredential::AppPassword(_)) {
        return Err(Failure::new("forbidden", "an app password cannot change sender rules"));
    }
    let old_state = rules.state();
    if set.if_in_state.is_some_and(|expected| expected != old_state) {
        return Err(Failure::state_mismatch());
    }
    for (creation_id, properties) in set.create {
        let created = for_object(rules.create(properties).await)?;
        call.has_changed |= created.is_ok();
        call.record_creation(&mut response, creation_id, created);
    }
    for (id, patch) in set.update {
        let id = call.resolve(id);
        let updated = for_object(rules.update(&id, patch).await)?;
        call.has_changed |= updated.is_ok();
        response.update(id, updated);
    }
    for id in set.destroy {
        let id = call.resolve(id);
        let destroyed = for_object(rules.destroy(&id).await)?;
        call.has_changed |= destroyed.is_ok();
        response.destroy(id, destroyed);
    }
    Ok(response.into_json(Some(&old_state), &rules.state()))
}
