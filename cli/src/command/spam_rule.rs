//! `holdfast spam-rule`: the rules that allow or deny incoming mail.

use std::process::ExitCode;

use admin_api::{Effect, ListRules, ListSubscriptions, RemoveRule, RuleRow, SetRule, SubscriptionRow};
use clap::{Args, Subcommand};
use inspect::amounts;
use jiff::{Span, Timestamp, tz::TimeZone};
use serde_json::json;

use super::{Global, note};
use crate::admin_client::AdminClient;
use crate::exit::NEEDS_ATTENTION;
use crate::limits::STATUS_TIMEOUT;
use crate::output::{self, Cell, Rows, Tone};

/// Allow or deny mail by its sender, its network or its header
///
/// An account's rules take precedence over the cluster's, and the cluster's over subscribed lists. Within each of these, the order
/// of precedence is address, domain, network, header field. A rule that matches everybody is refused.
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast spam-rule deny spam.example\n  holdfast spam-rule show")]
pub(super) enum SpamRule {
    /// Never treat matching mail as spam; virus checks still apply
    ///
    /// With [inbound] in the cluster file, an address or a domain matches only if SPF or DKIM confirms it.
    #[command(after_help = "Example:\n  holdfast spam-rule allow news@example.net --for ann@example.org")]
    Allow(Rule),
    /// Put matching mail into Junk
    #[command(after_help = "Example:\n  holdfast spam-rule junk 'Subject: you have won'")]
    Junk(Rule),
    /// Refuse matching mail; the mail goes to Junk if other recipients of the same SMTP transaction accept it
    #[command(after_help = "Example:\n  holdfast spam-rule deny 192.0.2.0/24 --expires 7d --comment 'ticket 1234'")]
    Deny(Rule),
    /// Remove a rule
    #[command(after_help = "Example:\n  holdfast spam-rule remove 192.0.2.0/24")]
    Remove(RuleSelector),
    /// Show the rules of the whole cluster, with their hit counts
    #[command(after_help = "Examples:\n  holdfast spam-rule show\n  holdfast spam-rule show --for ann@example.org")]
    Show {
        /// Show the rules of this account instead
        #[arg(long = "for", value_name = "ACCOUNT")]
        account: Option<String>,
        /// Also show the rules of all accounts
        #[arg(long, conflicts_with = "account")]
        all: bool,
    },
    /// Show the size and age of the subscribed lists on each node
    #[command(after_help = "Example:\n  holdfast spam-rule subscriptions\n\n\
        Exit status: 0 all are in order; 3 one is missing, empty or stale, or a node does not answer")]
    Subscriptions,
}

#[derive(Args)]
pub(super) struct RuleSelector {
    /// An address, a domain with its subdomains, a network, or 'Field: text' for a header field that contains the text
    pattern: String,
    /// Use the rules of this account [default: the rules of the whole cluster]
    #[arg(long = "for", value_name = "ACCOUNT")]
    account: Option<String>,
}

#[derive(Args)]
pub(super) struct Rule {
    #[command(flatten)]
    which: RuleSelector,
    /// The reason for the rule
    #[arg(long, value_name = "TEXT")]
    comment: Option<String>,
    /// How long until the rule expires, such as 12h, 7d or 6mo [default: never]
    #[arg(long, value_name = "TIME", value_parser = parse_seconds)]
    expires: Option<u64>,
}

fn parse_seconds(text: &str) -> Result<u64, &'static str> {
    let now = Timestamp::now().to_zoned_datetime(TimeZone::UTC);
    let span = text.parse::<Span>().and_then(|span| span.to_duration(&now));
    let seconds = span.ok().and_then(|span| u64::try_from(span.as_secs()).ok());
    seconds
        .filter(|seconds| *seconds > 0)
        .ok_or("write a time from now, such as 12h, 7d or 6mo")
}

pub(super) fn run(global: &Global, command: &SpamRule) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    match command {
        SpamRule::Allow(rule) => set_rule(global, &client, rule, Effect::Allow)?,
        SpamRule::Junk(rule) => set_rule(global, &client, rule, Effect::Junk)?,
        SpamRule::Deny(rule) => set_rule(global, &client, rule, Effect::Deny)?,
        SpamRule::Remove(selector) => remove(global, &client, selector)?,
        SpamRule::Show { all: true, .. } => show(global, &client, &ListRules::All)?,
        SpamRule::Show { account, .. } => {
            let call = account.clone().map_or(ListRules::OfSite, ListRules::OfAccount);
            show(global, &client, &call)?;
        }
        SpamRule::Subscriptions => return list_subscriptions(global, &client),
    }
    Ok(ExitCode::SUCCESS)
}

fn set_rule(global: &Global, client: &AdminClient, rule: &Rule, effect: Effect) -> anyhow::Result<()> {
    let call = SetRule {
        account: rule.which.account.clone(),
        pattern: rule.which.pattern.clone(),
        effect,
        comment: rule.comment.clone().unwrap_or_default(),
        lasts_s: rule.expires,
    };
    let pattern = global.block_on(client.call_any(&call))??;
    report_change(global, &rule.which, &pattern, &format!("set to {effect}"))
}

fn remove(global: &Global, client: &AdminClient, selector: &RuleSelector) -> anyhow::Result<()> {
    let call = RemoveRule {
        account: selector.account.clone(),
        pattern: selector.pattern.clone(),
    };
    let removed = global.block_on(client.call_any(&call))?;
    let pattern = removed.map_err(|error| error.with_advice("holdfast spam-rule show --all shows all rules"))?;
    report_change(global, selector, &pattern, "removed")
}

fn report_change(global: &Global, selector: &RuleSelector, pattern: &str, done: &str) -> anyhow::Result<()> {
    let text = format!(
        "{pattern} {done} for {}",
        selector.account.as_deref().unwrap_or("the site")
    );
    global.report_done(&output::escaped(&text), &json!({ "what": pattern, "done": done }))
}

fn show(global: &Global, client: &AdminClient, call: &ListRules) -> anyhow::Result<()> {
    let rules = global.block_on(client.call_any(call))??;
    if global.json {
        return output::json(&rules);
    }
    let time = |ms: Option<u64>| ms.map_or_else(|| "never".to_owned(), output::time);
    let cells = |rule: RuleRow| {
        vec![
            rule.account.as_deref().unwrap_or("site").into(),
            rule.effect.to_string().into(),
            rule.pattern.into(),
            rule.hits.to_string().into(),
            time(rule.last_hit_ms).into(),
            if rule.is_expired {
                Tone::Faint.cell("expired")
            } else {
                time(rule.expires_ms).into()
            },
            rule.author.into(),
            rule.comment.into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["FOR", "RULE", "PATTERN", "HITS", "LAST HIT", "EXPIRES", "BY", "COMMENT"],
        rows: &Vec::from_iter(rules.into_iter().map(cells)),
        empty_text: "there is no rule",
    })?)
}

fn list_subscriptions(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let (mut rows, mut all_answered) = (Vec::new(), true);
    for (_, answer) in global.block_on(client.call_all(&ListSubscriptions {}, STATUS_TIMEOUT))? {
        all_answered &= answer.is_ok();
        rows.extend(answer.inspect_err(|error| note(&error.to_string())).unwrap_or_default());
    }
    rows.sort_by(|left, right| left.name.cmp(&right.name));
    if global.json {
        output::json(&rows)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &["LIST", "NODE", "RULE", "ENTRIES", "AGE", "HITS", "NOTE"],
            rows: &Vec::from_iter(rows.iter().map(subscription_cells)),
            empty_text: "no node has a subscribed list",
        })?;
    }
    let is_healthy = all_answered && rows.iter().all(|row| row.warning.is_none());
    Ok(if is_healthy {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

fn subscription_cells(row: &SubscriptionRow) -> Vec<Cell> {
    vec![
        row.name.as_str().into(),
        row.node.as_str().into(),
        row.effect.to_string().into(),
        row.entries.to_string().into(),
        row.age_s.map(amounts::duration).unwrap_or_default().into(),
        row.hits.to_string().into(),
        match &row.warning {
            Some(warning) => Tone::Warning.cell(warning),
            None => row.skipped.as_deref().unwrap_or_default().into(),
        },
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expiry_must_be_a_positive_duration_with_a_unit() {
        assert_eq!(
            ["12h", "7 days", "1w"].map(parse_seconds),
            [Ok(43_200), Ok(604_800), Ok(604_800)]
        );
        assert!(
            ["7", "0d", "-1d", "2027-01-01"]
                .iter()
                .all(|text| parse_seconds(text).is_err())
        );
    }
}
