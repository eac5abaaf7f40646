//! The policy: settings that apply to all accounts.

use admin_api::{ApplyDefaultQuota, GetPolicy, PolicyChange, SecondFactorRule, SetPolicy};
use inspect::amounts;

use super::Shown;
use super::action::{Action, AnyAction, Dialog, Extra, Risk, done};
use super::form::{Field, Input};
use super::view::{Cell, Page, Part, Section, abridged, counted};
use super::visit::{Fault, Visit};

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&DEFAULT_QUOTA, &TIME_ZONE, &SECOND_FACTOR, &RETENTION];

const PATH: &str = "/policy";
const SECOND_FACTOR_RULE: Field = Field::choice(
    "rule",
    "Second factor",
    &[
        ("optional", "Optional"),
        ("web", "Required for webmail and the account page"),
        ("required", "Required, and mail clients need app passwords"),
    ],
);

pub(super) async fn show(visit: Visit) -> Shown {
    let policy = visit.call(&GetPolicy {}).await?;
    let after = |days: Option<u32>| match days {
        None | Some(0) => "stays".to_owned(),
        Some(days) => format!("is deleted after {}", counted(days, "day")),
    };
    let row = |name: &str, value: String, action: &dyn AnyAction| {
        vec![name.into(), value.into(), Cell::buttons([visit.button(action, &[])])]
    };
    let quota = policy
        .default_quota_bytes
        .map_or_else(|| "no limit".to_owned(), amounts::bytes);
    let rule = SECOND_FACTOR_RULE.display(rule_name(policy.second_factor));
    let retention = format!(
        "Deleted mail can be brought back for {}. Mail in Junk {}, and mail in Trash {}.",
        counted(policy.undelete_days.unwrap_or(0), "day"),
        after(policy.junk_days),
        after(policy.trash_days)
    );
    let zone = policy.time_zone.unwrap_or_else(|| "UTC".to_owned());
    let rows = [
        row("Usual quota", quota, &DEFAULT_QUOTA),
        row("Second factor", rule.to_owned(), &SECOND_FACTOR),
        row("Time zone", zone, &TIME_ZONE),
        row("Retention", retention, &RETENTION),
    ];
    let section = Section::plain()
        .with(Part::table(&["Setting", "Value", ""], rows, ""))
        .with(Part::hint("The tool has further settings: holdfast policy show."));
    Ok(Page::new("Policy")
        .subtitle("These settings apply to all accounts.")
        .with(section))
}

fn rule_name(rule: SecondFactorRule) -> &'static str {
    match rule {
        SecondFactorRule::Optional => "optional",
        SecondFactorRule::Web => "web",
        SecondFactorRule::Required => "required",
    }
}

async fn load(visit: &mut Visit) -> Result<(), Fault> {
    let policy = visit.call(&GetPolicy {}).await?;
    let input = &mut visit.input;
    input.preset("zone", policy.time_zone.as_deref().unwrap_or("UTC"));
    input.preset("rule", rule_name(policy.second_factor));
    for (name, days) in [
        ("undelete", policy.undelete_days),
        ("junk", policy.junk_days),
        ("trash", policy.trash_days),
    ] {
        input.preset(name, &days.unwrap_or(0).to_string());
    }
    Ok(())
}

/// Groups store the quotas of their accounts, so each account without a quota of its own is updated.
async fn apply_default_quota(visit: &Visit) -> Result<(), Fault> {
    let (mut after, mut failures) = (None, Vec::new());
    loop {
        let progress = visit.call(&ApplyDefaultQuota { after }).await?;
        failures.extend(progress.failures);
        after = progress.next;
        if after.is_none() {
            break;
        }
    }
    if failures.is_empty() {
        return Ok(());
    }
    Err(Fault::invalid(&format!(
        "These accounts keep their old quota until you save it again: {}",
        abridged(&failures)
    )))
}

fn one(change: PolicyChange) -> SetPolicy {
    SetPolicy { changes: vec![change] }
}

static DEFAULT_QUOTA: Action<SetPolicy> = Action {
    dialog: Dialog {
        name: "default-quota",
        button: "Change quota",
        title: "The usual quota",
        effect: "It applies to all accounts without a quota of their own. A mailbox that is over its quota gets no new \
                 mail. Nothing is deleted.",
        keys: &[],
        fields: &[Field::text("quota", "Quota in GiB").hint("0 for no limit.").required()],
        risk: Risk::Access,
        done: "The quota is saved.",
        back: PATH,
    },
    extra: Extra::Finish(|visit| Box::pin(apply_default_quota(visit))),
    call: |input| Ok(one(PolicyChange::DefaultQuotaBytes(input.gibibytes("quota")?))),
    outcome: done,
};

static TIME_ZONE: Action<SetPolicy> = Action {
    dialog: Dialog {
        name: "time-zone",
        button: "Change time zone",
        title: "The time zone",
        effect: "New mail is dated in this zone, and the console shows its times in it.",
        keys: &[],
        fields: &[Field::text("zone", "Time zone")
            .hint("A name such as Europe/Berlin or UTC.")
            .required()],
        risk: Risk::Low,
        done: "The time zone is saved.",
        back: PATH,
    },
    extra: Extra::Edit(|visit| Box::pin(load(visit))),
    call: |input| Ok(one(PolicyChange::TimeZone(input.string("zone")))),
    outcome: done,
};

static SECOND_FACTOR: Action<SetPolicy> = Action {
    dialog: Dialog {
        name: "second-factor-rule",
        button: "Change rule",
        title: "Who needs a second factor",
        effect: "Where it is required, people must set one up at their next sign-in, and you too. With the last choice, \
                 mail clients that use the usual password stop working at once.",
        keys: &[],
        fields: &[SECOND_FACTOR_RULE],
        risk: Risk::Access,
        done: "The rule is saved.",
        back: PATH,
    },
    extra: Extra::Edit(|visit| Box::pin(load(visit))),
    call: |input| {
        let rules = [
            SecondFactorRule::Optional,
            SecondFactorRule::Web,
            SecondFactorRule::Required,
        ];
        let rule = rules.into_iter().find(|rule| rule_name(*rule) == input.text("rule"));
        let rule = rule.ok_or_else(|| Fault::invalid("Choose a rule."))?;
        Ok(one(PolicyChange::SecondFactor(rule)))
    },
    outcome: done,
};

fn set_retention(input: &Input) -> Result<SetPolicy, Fault> {
    let days = |name| input.number(name).map(Option::unwrap_or_default);
    let changes = vec![
        PolicyChange::UndeleteDays(days("undelete")?),
        PolicyChange::JunkDays(days("junk")?),
        PolicyChange::TrashDays(days("trash")?),
    ];
    Ok(SetPolicy { changes })
}

static RETENTION: Action<SetPolicy> = Action {
    dialog: Dialog {
        name: "retention",
        button: "Change retention",
        title: "How long mail is kept",
        effect: "A shorter time also applies to the mail that is there now, which is then deleted.",
        keys: &[],
        fields: &[
            Field::text("undelete", "Days for which deleted mail can be brought back").required(),
            Field::text("junk", "Days until mail in Junk is deleted")
                .hint("0 for never.")
                .required(),
            Field::text("trash", "Days until mail in Trash is deleted")
                .hint("0 for never.")
                .required(),
        ],
        risk: Risk::Loss,
        done: "The times are saved.",
        back: PATH,
    },
    extra: Extra::Edit(|visit| Box::pin(load(visit))),
    call: set_retention,
    outcome: done,
};
