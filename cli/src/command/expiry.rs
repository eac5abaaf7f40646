//! `holdfast expiry`: the rules that delete the old mail of a team or a domain.

use admin_api::{ExpiryRuleRow, ListExpiryRules, SetExpiryRule};
use clap::{Args, Subcommand};

use super::{Changed, Global};
use crate::output::{self, Cell, Rows};
use crate::prompt;

/// Delete the old mail of a team or a domain, in all folders
///
/// Age counts from the date of arrival. Of several rules for an account, the longest applies. Undelete and legal holds still keep the
/// deleted mail. For Junk and Trash alone, see holdfast policy.
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast expiry set 730 --domain example.org\n  holdfast expiry list")]
pub(super) enum Expiry {
    /// Set the age at which mail is deleted
    #[command(after_help = "Example:\n  holdfast expiry set 730 --domain example.org")]
    Set {
        /// The age in days
        days: u32,
        #[command(flatten)]
        scope: ExpiryScope,
        /// Do not ask for confirmation; implied without a terminal
        #[arg(long)]
        yes: bool,
    },
    /// Remove a rule
    #[command(after_help = "Example:\n  holdfast expiry remove --team sales")]
    Remove(ExpiryScope),
    /// List the rules
    #[command(after_help = "Example:\n  holdfast expiry list")]
    List,
}

#[derive(Args)]
#[group(required = true, multiple = false)]
pub(super) struct ExpiryScope {
    /// The present members of this team, and of the teams in it
    #[arg(long, value_name = "NAME")]
    team: Option<String>,
    /// The accounts whose primary address is in this domain
    #[arg(long)]
    domain: Option<String>,
}

fn describe(team: Option<&str>, domain: Option<&str>) -> String {
    team.map_or_else(|| domain.unwrap_or_default().to_owned(), |team| format!("team {team}"))
}

pub(super) fn run(global: &Global, command: &Expiry) -> anyhow::Result<()> {
    let client = global.client()?;
    let (scope, days, is_confirmed) = match command {
        Expiry::Set { days, scope, yes } => (scope, Some(*days), *yes),
        Expiry::Remove(scope) => (scope, None, true),
        Expiry::List => return list(global, &global.block_on(client.call_any(&ListExpiryRules {}))??),
    };
    let what = describe(scope.team.as_deref(), scope.domain.as_deref());
    let (text, done) = match days {
        Some(days) => (format!("the mail of {what} is deleted after {days} days"), "rule set"),
        None => (format!("the rule for {what} is removed"), "rule removed"),
    };
    if !is_confirmed {
        prompt::confirm(&format!("From now on {text}, in all folders. Continue?"))?;
    }
    let call = SetExpiryRule {
        team: scope.team.clone(),
        domain: scope.domain.clone(),
        days,
    };
    global.block_on(client.call_any(&call))??;
    global.report_done(&text, &Changed { what: &what, done })
}

fn list(global: &Global, rules: &[ExpiryRuleRow]) -> anyhow::Result<()> {
    if global.json {
        return output::json(rules);
    }
    let cells = |rule: &ExpiryRuleRow| -> Vec<Cell> {
        let scope = describe(rule.team.as_deref(), rule.domain.as_deref());
        vec![scope.into(), rule.days.to_string().into()]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["MAIL OF", "DELETED AFTER DAYS"],
        rows: &Vec::from_iter(rules.iter().map(cells)),
        empty_text: "no rule deletes old mail",
    })?)
}
