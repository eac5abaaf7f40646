//! The owner's personal allow and deny rules.

use axum::http::StatusCode;
use cluster_config::InvalidNetwork;
use cluster_config::text::trimmed;
use cluster_directory::{Read, RuleEffect};
use mail_model::Level;
use screening::lists::{InvalidPattern, Pattern, PersonalList, SetRuleError};
use tokio::time::timeout;

use super::form::{Effect, Fields};
use super::notice::{Notice, Outcome};
use super::owner::Owner;
use crate::limits::ACCOUNT_CHANGE_TIMEOUT;
use crate::translation::Text;

/// One rule on the page.
pub(super) struct RuleRow {
    pub(super) pattern: String,
    /// The id of its text.
    pub(super) effect: &'static str,
}

fn describe(effect: RuleEffect) -> &'static str {
    match effect {
        RuleEffect::Allow => "account-rules-allow",
        RuleEffect::Junk => "account-rules-junk",
        RuleEffect::Deny => "account-rules-deny",
    }
}

fn refuse_pattern(typed: &str, error: &InvalidPattern) -> Notice {
    let text = match error {
        InvalidPattern::Everybody(_) | InvalidPattern::Network(InvalidNetwork::MatchesAll) => {
            Text::new("account-rules-everybody")
        }
        InvalidPattern::Lookalike(..) => Text::new("account-rules-lookalike"),
        InvalidPattern::Network(InvalidNetwork::HostBits(_, network)) => {
            Text::new("account-rules-host-bits").with("network", network)
        }
        InvalidPattern::Network(InvalidNetwork::Syntax(_)) | InvalidPattern::Other(_) => {
            Text::new("account-rules-invalid")
        }
    };
    Notice::refused(text.with("pattern", typed))
}

impl Owner {
    fn rule_list(&self) -> PersonalList<'_> {
        let context = &self.state.context;
        context
            .screening
            .lists()
            .personal(&context.directory, self.user.account)
    }

    /// Returns `None` if the directory does not answer, or has no rules yet.
    pub(super) async fn rule_rows(&self) -> Option<Vec<RuleRow>> {
        self.require_level(Level::SCREENING).ok()?;
        let rules = self.rule_list().rules(Read::Local).await.ok()?;
        Some(Vec::from_iter(rules.into_iter().map(|(pattern, effect)| RuleRow {
            pattern,
            effect: describe(effect),
        })))
    }

    fn admit_rule_change(&self) -> Result<(), Notice> {
        self.require_level(Level::SCREENING)?;
        if !self.rule_list().admit_change() {
            return Err(Notice::new(StatusCode::TOO_MANY_REQUESTS, "account-rules-too-fast"));
        }
        Ok(())
    }

    pub(super) async fn set_rule(&self, fields: &Fields) -> Outcome {
        self.admit_rule_change()?;
        let typed = trimmed(&fields.pattern);
        let pattern = typed
            .parse::<Pattern>()
            .map_err(|error| refuse_pattern(typed, &error))?;
        let effect = match fields.effect {
            Effect::Allow => RuleEffect::Allow,
            Effect::Junk => RuleEffect::Junk,
            Effect::Deny => RuleEffect::Deny,
        };
        let list = self.rule_list();
        let setting = list.set(&pattern, effect, &self.user.address);
        let outcome = match timeout(ACCOUNT_CHANGE_TIMEOUT, setting).await {
            Ok(Ok(())) => Some(Ok(())),
            Ok(Err(SetRuleError::Change(error))) => Some(Err(error)),
            Ok(Err(SetRuleError::Unavailable(_))) => return Err(Notice::busy()),
            Ok(Err(SetRuleError::TooBroad(_))) => {
                return Err(Notice::refused(
                    Text::new("account-rules-too-broad").with("pattern", &pattern),
                ));
            }
            Ok(Err(SetRuleError::Full(limit, _))) => {
                return Err(Notice::refused(Text::new("account-rules-full").count("limit", limit)));
            }
            Err(_) => None,
        };
        self.conclude(outcome, "rule set by its owner", Some(&pattern.to_string()))?;
        let id = match effect {
            RuleEffect::Allow => "account-rules-saved-allow",
            RuleEffect::Junk => "account-rules-saved-junk",
            RuleEffect::Deny => "account-rules-saved-deny",
        };
        Ok(Notice::done(Text::new(id).with("pattern", pattern)))
    }

    pub(super) async fn remove_rule(&self, pattern: &str) -> Outcome {
        self.admit_rule_change()?;
        let list = self.rule_list();
        let outcome = timeout(ACCOUNT_CHANGE_TIMEOUT, list.remove(pattern)).await.ok();
        self.conclude(outcome, "rule removed by its owner", Some(pattern))?;
        Ok(Notice::done(
            Text::new("account-rules-removed").with("pattern", pattern),
        ))
    }
}
