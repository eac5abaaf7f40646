//! The site's rules that allow or refuse incoming mail.

use admin_api::{Call, CallInfo, Effect, ListRules, RemoveRule, RuleRow, SetRule};

use super::Shown;
use super::action::{Action, AnyAction, Dialog, Extra, Risk, done};
use super::form::{Field, Form, Input};
use super::view::{Button, Cell, Page, Part, Section, Tone};
use super::visit::{Fault, Visit};
use crate::limits::CONSOLE_ROWS_MAX;

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&ADD, &REMOVE];

/// The site's rules need the permission in the whole cluster, like a call without subjects.
pub(super) const LISTING: CallInfo = CallInfo {
    subject_kinds: &[],
    ..ListRules::INFO
};
const PATH: &str = "/rules";
const DAY_S: u64 = 86_400;

pub(super) async fn list(mut visit: Visit) -> Shown {
    let mut rules = visit.call(&ListRules::OfSite).await?;
    let removal = RemoveRule {
        account: None,
        pattern: String::new(),
    };
    visit.narrow(&removal).await;
    let (text, skipped) = (
        visit.input.text("q").to_lowercase(),
        visit.input.number("after")?.unwrap_or(0_usize),
    );
    rules.retain(|rule| rule.pattern.to_lowercase().contains(&text));
    let end = skipped.saturating_add(CONSOLE_ROWS_MAX);
    let next = (rules.len() > end).then(|| end.to_string());
    let rows = rules.iter().take(end).skip(skipped).map(|rule| row(&visit, rule));
    let columns = ["Mail from", "Effect", "Ends", "Messages", ""];
    let filter = Form::filter(PATH, &visit.input, &[], &[Field::text("q", "Rule contains")]);
    let section = Section::plain()
        .with(filter)
        .with(Part::table(&columns, rows, "There is no such rule."))
        .with(Part::next_page(PATH, &[("q", &text)], next));
    Ok(Page::new("Spam rules")
        .subtitle("These rules apply to the incoming mail of all accounts.")
        .buttons([visit.button(&ADD, &[]).map(Button::primary)])
        .with(section))
}

fn row(visit: &Visit, rule: &RuleRow) -> Vec<Cell> {
    let effect = match rule.effect {
        Effect::Allow => Tone::Good.cell("Allowed"),
        Effect::Junk => Tone::Warning.cell("Put into Junk"),
        Effect::Deny => Tone::Bad.cell("Refused"),
    };
    let end = match rule.expires_ms {
        Some(_) if rule.is_expired => "has ended".to_owned(),
        Some(time_ms) => visit.time(time_ms),
        None => "never".to_owned(),
    };
    vec![
        Cell::from(rule.pattern.as_str()).detail(&rule.comment),
        effect.detail(&format!("set by {}", rule.author)),
        end.into(),
        Cell::short(rule.hits),
        Cell::buttons([visit.button(&REMOVE, &[("pattern", &rule.pattern)])]),
    ]
}

fn set_rule(input: &Input) -> Result<SetRule, Fault> {
    let effect = match input.text("effect") {
        "deny" => Effect::Deny,
        "junk" => Effect::Junk,
        "allow" => Effect::Allow,
        _ => return Err(Fault::invalid("Choose what happens to the mail.")),
    };
    let days: Option<u64> = input.number("days")?;
    if days == Some(0) {
        return Err(Fault::invalid("A rule lasts at least one day."));
    }
    Ok(SetRule {
        account: None,
        pattern: input.string("pattern"),
        effect,
        comment: input.string("comment"),
        lasts_s: days.map(|days| days.saturating_mul(DAY_S)),
    })
}

static ADD: Action<SetRule> = Action {
    dialog: Dialog {
        name: "add-spam-rule",
        button: "Add rule",
        title: "Add a spam rule",
        effect: "The rule applies to new mail for all accounts. It replaces an earlier rule for the same senders.",
        keys: &[],
        fields: &[
            Field::text("pattern", "Mail from")
                .hint("An address, a domain, a network such as 192.0.2.0/24, or a header such as Subject: you have won")
                .required(),
            Field::choice(
                "effect",
                "What happens to it",
                &[
                    ("deny", "Refuse it"),
                    ("junk", "Put it into Junk"),
                    ("allow", "Do not treat it as spam"),
                ],
            )
            .hint("If senders are checked, an allowed address or domain must pass SPF or DKIM."),
            Field::text("days", "Days until the rule ends").hint("Leave this empty for a permanent rule."),
            Field::text("comment", "Reason"),
        ],
        risk: Risk::Access,
        done: "The rule is saved.",
        back: PATH,
    },
    extra: Extra::None,
    call: set_rule,
    outcome: done,
};

static REMOVE: Action<RemoveRule> = Action {
    dialog: Dialog {
        name: "remove-spam-rule",
        button: "Remove",
        title: "Remove the rule for {pattern}",
        effect: "The other rules and the filters then decide about this mail.",
        keys: &["pattern"],
        fields: &[],
        risk: Risk::Loss,
        done: "The rule is removed.",
        back: PATH,
    },
    extra: Extra::None,
    call: |input| {
        Ok(RemoveRule {
            account: None,
            pattern: input.string("pattern"),
        })
    },
    outcome: done,
};
