//! Cases: searches of many accounts that a second person approves.

use admin_api::{
    ApproveCase, Call, CallInfo, CaseRow, CaseState, CloseCase, GetCase, ListCases, ListUnreadAccounts, OpenCase,
    RejectCase, RetryCase, SwitchCases,
};

use super::Shown;
use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk, Step, done};
use super::form::{Field, Input};
use super::view::{Button, Cell, Note, Page, Part, Section, Tone, url};
use super::visit::{Fault, Visit};
use crate::limits::CONSOLE_PROGRESS_REFRESH_INTERVAL;

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&ENABLE, &DISABLE, &OPEN, &APPROVE, &REJECT, &RETRY, &CLOSE];

pub(super) const LISTING: CallInfo = ListCases::INFO;

const FIELDS: &[Field] = &[
    Field::text("name", "Name")
        .hint("Lower-case letters, digits and hyphens.")
        .required(),
    Field::text("reason", "Reason").required(),
    Field::text("auditor", "Auditor")
        .hint("The address of the only person who can read the copies.")
        .required(),
    Field::check("all", "Search all accounts"),
    Field::lines("accounts", "Or these accounts").hint("One address on each line. Removed accounts count too."),
    Field::lines("teams", "And these teams"),
    Field::lines("domains", "And these domains"),
    Field::lines("holds", "And the accounts of these holds").hint("A hold on a team also covers its former members."),
    Field::lines("words", "All of these words").hint(
        "One word or phrase on each line, without quotes or wildcards. A phrase that spans quoted lines is missed. \
         PDF and office files are not read.",
    ),
    Field::lines("any_words", "At least one of these words"),
    Field::lines("addresses", "From or to one of these").hint("Addresses, or domains such as @example.net."),
    Field::date("since", "First day"),
    Field::date("until", "Last day"),
    Field::check("with_items", "Also search contacts and events, whatever their dates"),
];

pub(super) async fn list(visit: Visit) -> Shown {
    let after = visit.input.optional("after");
    let page = visit.call(&ListCases { after }).await?;
    let rows = page.rows.iter().map(|case| {
        let name = case.terms.name.as_str();
        vec![
            Cell::link(name, "/cases/show", &[("name", name)]).detail(&case.terms.reason),
            tone(case.state).cell(case.state.name()),
            Cell::from(case.terms.auditor.as_str()),
            Cell::short(visit.time(case.opened_ms)).detail(&case.opened_by),
            Cell::short(case.copies),
        ]
    });
    let table = Part::table(
        &["Case", "State", "Auditor", "Opened", "Copies"],
        rows,
        "There are no cases.",
    );
    let last = page
        .rows
        .last()
        .filter(|_| page.more)
        .map(|case| case.terms.name.clone());
    let (buttons, note) = if page.enabled {
        (
            [
                visit.button(&OPEN, &[]).map(Button::primary),
                visit.button(&DISABLE, &[]),
            ],
            None,
        )
    } else {
        let note = Note::new(
            Tone::Plain,
            "Cases are switched off",
            "An administrator can switch them on.",
        );
        ([visit.button(&ENABLE, &[]), None], Some(note))
    };
    let section = Section::plain()
        .with_all(note)
        .with(table)
        .with(Part::next_page("/cases", &[], last));
    Ok(Page::new("Cases")
        .subtitle("Searches of many accounts for an auditor. Each needs the approval of a second person.")
        .buttons(buttons)
        .with(section))
}

pub(super) async fn show(visit: Visit) -> Shown {
    let (name, after) = (visit.input.string("name"), visit.input.number("after")?);
    let case = visit.call(&GetCase { name: name.clone() }).await?;
    let unread = visit
        .call(&ListUnreadAccounts {
            name: name.clone(),
            after,
        })
        .await?;
    let keys = [("name", name.as_str())];
    let buttons = match case.state {
        CaseState::Requested => [
            visit.button(&APPROVE, &keys).map(Button::primary),
            visit.button(&REJECT, &keys),
        ],
        CaseState::Incomplete if case.unread > 0 => [visit.button(&RETRY, &keys), visit.button(&CLOSE, &keys)],
        CaseState::Searching | CaseState::Incomplete | CaseState::Complete => [None, visit.button(&CLOSE, &keys)],
        CaseState::Rejected | CaseState::Closed => [None, None],
    };
    let unread_section = (!unread.rows.is_empty()).then(|| {
        let rows = unread
            .rows
            .iter()
            .map(|row| vec![Cell::from(row.address.as_str()), Cell::from(row.error.as_str())]);
        let last = unread
            .rows
            .last()
            .filter(|_| unread.more)
            .map(|row| row.account.to_string());
        Section::new("Accounts that could not be read")
            .with(Part::table(&["Account", "Error"], rows, ""))
            .with(Part::next_page("/cases/show", &keys, last))
    });
    let mut page = Page::new(&format!("Case {name}"))
        .buttons(buttons)
        .with(Section::plain().with(facts(&visit, &case)))
        .with(unread_section);
    page.refresh = (case.state == CaseState::Searching).then_some(CONSOLE_PROGRESS_REFRESH_INTERVAL);
    Ok(page)
}

fn tone(state: CaseState) -> Tone {
    match state {
        CaseState::Requested => Tone::Warning,
        CaseState::Incomplete => Tone::Bad,
        CaseState::Complete => Tone::Good,
        CaseState::Searching | CaseState::Rejected | CaseState::Closed => Tone::Plain,
    }
}

fn facts(visit: &Visit, case: &CaseRow) -> Part {
    let facts = case.facts(&|time_ms| visit.time(time_ms)).into_iter();
    Part::facts(facts.map(|(label, value)| (label, Cell::from(value))).collect())
}

/// Shows the approver exactly what will be searched.
fn preview(visit: &Visit) -> Step<'_, Vec<Part>> {
    Box::pin(async move {
        let name = visit.input.string("name");
        let case = visit.call(&GetCase { name }).await?;
        Ok(vec![facts(visit, &case)])
    })
}

fn open(input: &Input) -> Result<OpenCase, Fault> {
    // A phrase may contain commas.
    let lines = |name: &str| {
        let lines = input.text(name).lines().map(str::trim);
        Vec::from_iter(lines.filter(|line| !line.is_empty()).map(str::to_owned))
    };
    Ok(OpenCase {
        name: input.string("name"),
        reason: input.string("reason"),
        auditor: input.string("auditor"),
        all: input.has("all"),
        accounts: input.list("accounts"),
        teams: lines("teams"),
        holds: lines("holds"),
        domains: input.list("domains"),
        words: lines("words"),
        any_words: lines("any_words"),
        addresses: input.list("addresses"),
        since: input.optional("since"),
        until: input.optional("until"),
        with_items: input.has("with_items"),
    })
}

static ENABLE: Action<SwitchCases> = Action {
    dialog: Dialog {
        name: "enable-cases",
        button: "Switch on",
        title: "Switch cases on",
        effect: "Two administrators or compliance officers can then search everybody's mail together.",
        keys: &[],
        fields: &[],
        risk: Risk::Access,
        done: "Cases are switched on.",
        back: "/cases",
    },
    extra: Extra::None,
    call: |_| Ok(SwitchCases { enabled: true }),
    outcome: done,
};

static DISABLE: Action<SwitchCases> = Action {
    dialog: Dialog {
        name: "disable-cases",
        button: "Switch off",
        title: "Switch cases off",
        effect: "No case can be opened or approved, and all searches pause. Auditors keep their copies.",
        keys: &[],
        fields: &[],
        risk: Risk::Low,
        done: "Cases are switched off.",
        back: "/cases",
    },
    extra: Extra::None,
    call: |_| Ok(SwitchCases { enabled: false }),
    outcome: done,
};

static OPEN: Action<OpenCase> = Action {
    dialog: Dialog {
        name: "open-case",
        button: "Open case",
        title: "Open a case",
        effect: "Nothing is searched until a second person approves the case. It cannot be edited.",
        keys: &[],
        fields: FIELDS,
        risk: Risk::Access,
        done: "The case waits for approval.",
        back: "/cases",
    },
    extra: Extra::None,
    call: open,
    outcome: |_, case| Outcome::Elsewhere(url("/cases/show", &[("name", case.terms.name.as_str())])),
};

static APPROVE: Action<ApproveCase> = Action {
    dialog: Dialog {
        name: "approve-case",
        button: "Approve",
        title: "Approve the case {name}",
        effect: "These accounts are searched, with their deleted mail. The auditor can read every hit.",
        keys: &["name"],
        fields: &[],
        risk: Risk::Access,
        done: "The case is approved.",
        back: "/cases/show?name={name}",
    },
    extra: Extra::Preview(preview),
    call: |input| {
        Ok(ApproveCase {
            name: input.string("name"),
        })
    },
    outcome: done,
};

static REJECT: Action<RejectCase> = Action {
    dialog: Dialog {
        name: "reject-case",
        button: "Reject",
        title: "Reject the case {name}",
        effect: "It can never be approved. If it has copies from an earlier approval, they are erased.",
        keys: &["name"],
        fields: &[],
        risk: Risk::Loss,
        done: "The case is rejected.",
        back: "/cases/show?name={name}",
    },
    extra: Extra::None,
    call: |input| {
        Ok(RejectCase {
            name: input.string("name"),
        })
    },
    outcome: done,
};

static RETRY: Action<RetryCase> = Action {
    dialog: Dialog {
        name: "retry-case",
        button: "Retry",
        title: "Retry the case {name}",
        effect: "The accounts that could not be read are searched again. No hit is copied twice.",
        keys: &["name"],
        fields: &[],
        risk: Risk::Low,
        done: "The search runs again.",
        back: "/cases/show?name={name}",
    },
    extra: Extra::None,
    call: |input| {
        Ok(RetryCase {
            name: input.string("name"),
        })
    },
    outcome: done,
};

static CLOSE: Action<CloseCase> = Action {
    dialog: Dialog {
        name: "close-case",
        button: "Close case",
        title: "Close the case {name}",
        effect: "The auditor loses access, and all copies are erased. This cannot be undone.",
        keys: &["name"],
        fields: &[],
        risk: Risk::Loss,
        done: "The case is closed.",
        back: "/cases/show?name={name}",
    },
    extra: Extra::None,
    call: |input| {
        Ok(CloseCase {
            name: input.string("name"),
        })
    },
    outcome: done,
};
