//! Capacity: how full the shelves are, how fast they fill, and the rebalance.

use std::collections::BTreeSet;

use admin_api::{
    CapacityReport, ControlRebalance, GetCapacity, GetPlan, GetRecordedCapacity, Pace, Permission, PlanReport,
    RebalanceState, Scope,
};
use inspect::amounts;
use inspect::capacity::{describe_days, describe_growth, describe_loss, problem};
use inspect::cluster_status::ClusterStatus;

use super::action::{Action, AnyAction, Dialog, Extra, Risk, done};
use super::form::Field;
use super::view::{Button, Cell, Note, Page, Part, Section, Tone, counted, sentence};
use super::visit::Visit;
use super::{Shown, nodes, placement};
use crate::limits::{CAPACITY_DOMAINS_SHOWN_MAX, CONSOLE_LARGEST_ACCOUNTS_MAX, CONSOLE_ROWS_MAX};
use crate::wording::capitalized;

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&REBALANCE, &PAUSE, &RESUME, &STOP];

pub(super) async fn show(visit: Visit) -> Shown {
    let (recorded, plan, status) = tokio::try_join!(
        visit.call(&GetRecordedCapacity {}),
        visit.call(&GetPlan { is_dry_run: false }),
        nodes::status(&visit)
    )?;
    let (page, classes) = (Page::new("Capacity"), placement::classes(&visit).await);
    let Some(recorded) = recorded else {
        let note = Note::new(
            Tone::Plain,
            "The space has not been measured yet",
            "The cluster does that within its first minutes.",
        );
        let page = page.with(Section::plain().with(note));
        return Ok(page.with(classes).with(rebalance(&visit, &plan)));
    };
    let report = &recorded.report;
    let warnings = report.warnings.iter().map(problem);
    let warnings = warnings.map(|problem| {
        Note::new(
            Tone::Warning,
            &capitalized(&problem.description),
            &sentence(&problem.advice),
        )
    });
    let largest = largest_accounts(&visit).await;
    Ok(page
        .subtitle(&format!("As measured on {}.", visit.time(recorded.measured_ms)))
        .with(Section::plain().with_all(warnings))
        .with(shelves(report, &plan, &status))
        .with(largest)
        .with(domains(report))
        .with(losses(report))
        .with(classes)
        .with(rebalance(&visit, &plan)))
}

/// Measuring reads a row of every account, so the list is made only on request.
async fn largest_accounts(visit: &Visit) -> Option<Section> {
    if visit.privileges().scope(Permission::ViewAccounts) != Some(&Scope::Cluster) {
        return None;
    }
    let section = Section::new("Largest accounts");
    if !visit.input.has("accounts") {
        let measure = Button::new("Measure the accounts", "/space?accounts=yes");
        return Some(section.with(Part::buttons([Some(measure)])));
    }
    let call = GetCapacity {
        accounts: CONSOLE_LARGEST_ACCOUNTS_MAX,
    };
    let report = match visit.call(&call).await {
        Ok(report) => report,
        Err(fault) => return Some(section.with(fault.note())),
    };
    let rows = report.accounts.iter().map(|row| {
        vec![
            Cell::address(&row.address, "/accounts/show"),
            Cell::short(amounts::bytes(row.mail_bytes)),
            Cell::short(row.group),
        ]
    });
    let missing = (!report.unmeasured.is_empty()).then(|| {
        let text = format!("These did not answer: {}.", amounts::abridged(&report.unmeasured));
        Note::new(Tone::Warning, "Accounts may be missing", &text)
    });
    let table = Part::table(&["Account", "Size", "Group"], rows, "No account was measured.");
    Some(section.with_all(missing).with(table))
}

fn shelves(report: &CapacityReport, plan: &PlanReport, status: &ClusterStatus) -> Section {
    let in_use = BTreeSet::from_iter(status.nodes.iter().flat_map(|node| {
        let shelves = node.shelves.iter().filter(|shelf| shelf.state.is_in_use());
        shelves.map(|shelf| format!("{}/{}", node.name, shelf.name))
    }));
    let rows = report.shelves.iter().map(|row| {
        let (node, shelf) = row.shelf.split_once('/').unwrap_or_default();
        let full = row
            .space
            .days_until_full
            .map(|days| format!("full in {}", describe_days(days)));
        let share = plan.shelves.iter().find(|share| share.shelf == row.shelf);
        let replicas = share.map(|share| {
            if share.planned == share.replicas {
                share.replicas.to_string()
            } else {
                format!("{}, soon {}", share.replicas, share.planned)
            }
        });
        let mut disk = Cell::space(row.space.used_bytes, Some(row.space.size_bytes));
        if !in_use.contains(&row.shelf) {
            disk = Tone::Bad
                .cell("Not in use")
                .detail(&format!("last measured: {}", disk.text));
        }
        vec![
            Cell::link(&row.shelf, "/nodes/shelf", &[("node", node), ("shelf", shelf)])
                .detail(row.class.as_deref().unwrap_or_default()),
            disk,
            Cell::short(amounts::bytes(row.space.mail_bytes)),
            Cell::from(describe_growth(row.space.growth_bytes)).detail(&full.unwrap_or_default()),
            replicas.into(),
        ]
    });
    Section::new("Shelves").with(Part::table(
        &["Shelf", "Disk", "Mail", "Growth", "Replicas"],
        rows,
        "No shelf has been measured.",
    ))
}

fn domains(report: &CapacityReport) -> Section {
    let rows = report.domains.iter().take(CAPACITY_DOMAINS_SHOWN_MAX).map(|row| {
        vec![
            row.domain.as_str().into(),
            Cell::short(amounts::bytes(row.mail_bytes)),
            describe_growth(row.growth_bytes).into(),
        ]
    });
    Section::new("Largest domains").half().with(Part::table(
        &["Domain", "Mail", "Growth"],
        rows,
        "There is no mail yet.",
    ))
}

fn losses(report: &CapacityReport) -> Section {
    let rows = report
        .nodes
        .iter()
        .map(|row| vec![row.node.as_str().into(), sentence(describe_loss(row.loss)).into()]);
    Section::new("If a node is lost")
        .half()
        .with(Part::table(&["Node", "Consequence"], rows, "There are no nodes."))
}

fn rebalance(visit: &Visit, plan: &PlanReport) -> Section {
    let (state, buttons) = match plan.state {
        RebalanceState::Running => ("Running", [visit.button(&PAUSE, &[]), visit.button(&STOP, &[])]),
        RebalanceState::Paused => ("Paused", [visit.button(&RESUME, &[]), visit.button(&STOP, &[])]),
        RebalanceState::Idle | RebalanceState::Stopped => (
            "Not running",
            [visit.button(&REBALANCE, &[]).map(Button::primary), None],
        ),
    };
    let facts = Part::facts(vec![
        ("State", state.into()),
        ("Waiting, because", plan.waits.clone().into()),
        ("Done", (plan.moved > 0).then(|| counted(plan.moved, "move")).into()),
        (
            "Time left",
            plan.left_s
                .map(|seconds| format!("about {}", amounts::duration(seconds)))
                .into(),
        ),
    ]);
    let stuck = (!plan.stuck.is_empty()).then(|| {
        let headline = format!("No shelf can take {}", counted(plan.stuck.len(), "replica"));
        Note::new(Tone::Warning, &headline, "Add or replace a shelf, or end a drain.")
    });
    let rows = plan.moves.iter().take(CONSOLE_ROWS_MAX).map(|row| {
        vec![
            format!("Group {}", row.group).into(),
            row.from.as_deref().unwrap_or("a new copy").into(),
            row.to.as_str().into(),
            if row.under_way {
                "being copied".into()
            } else {
                row.reason.clone().into()
            },
        ]
    });
    let moves = Part::table(&["Replica of", "From", "To", "Why"], rows, "No replica has to move.");
    Section::new("Rebalance")
        .buttons(buttons)
        .with(facts)
        .with_all(stuck)
        .with(moves)
}

static REBALANCE: Action<ControlRebalance> = Action {
    dialog: Dialog {
        name: "rebalance",
        button: "Start rebalance",
        title: "Rebalance the shelves",
        effect: "Replicas are copied from fuller shelves to emptier ones. Mail keeps working meanwhile, and you can \
                 pause at any time.",
        keys: &[],
        fields: &[Field::choice(
            "pace",
            "Pace",
            &[
                ("normal", "Normal"),
                ("slow", "Slow, to disturb users least"),
                ("fast", "Fast"),
            ],
        )],
        risk: Risk::Low,
        done: "The rebalance has started.",
        back: "/space",
    },
    extra: Extra::None,
    call: |input| {
        let pace = match input.text("pace") {
            "slow" => Pace::Slow,
            "fast" => Pace::Fast,
            _ => Pace::Normal,
        };
        Ok(ControlRebalance::Start { pace: Some(pace) })
    },
    outcome: done,
};

static PAUSE: Action<ControlRebalance> = Action {
    dialog: Dialog {
        name: "pause-rebalance",
        button: "Pause",
        title: "Pause the rebalance",
        effect: "No further move starts. Lost replicas are still replaced.",
        keys: &[],
        fields: &[],
        risk: Risk::Low,
        done: "The rebalance is paused.",
        back: "/space",
    },
    extra: Extra::None,
    call: |_| Ok(ControlRebalance::Pause),
    outcome: done,
};

static RESUME: Action<ControlRebalance> = Action {
    dialog: Dialog {
        name: "resume-rebalance",
        button: "Resume",
        title: "Resume the rebalance",
        effect: "The remaining moves start again.",
        keys: &[],
        fields: &[],
        risk: Risk::Low,
        done: "The rebalance continues.",
        back: "/space",
    },
    extra: Extra::None,
    call: |_| Ok(ControlRebalance::Resume),
    outcome: done,
};

static STOP: Action<ControlRebalance> = Action {
    dialog: Dialog {
        name: "stop-rebalance",
        button: "Stop",
        title: "Stop the rebalance",
        effect: "Replicas that have moved stay where they are.",
        keys: &[],
        fields: &[],
        risk: Risk::Low,
        done: "The rebalance is stopped.",
        back: "/space",
    },
    extra: Extra::None,
    call: |_| Ok(ControlRebalance::Stop),
    outcome: done,
};
