//! Who has which role.

use admin_api::{AssignRole, ListRoles, RevokeRole, Role, RoleHolder, Scope};

use super::Shown;
use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk};
use super::form::{Field, Input};
use super::view::{Button, Cell, Page, Part, Section};
use super::visit::{Fault, Visit};
use crate::wording::capitalized;

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&ASSIGN, &REVOKE];

/// The least powerful first, so that a form does not begin with the most.
const ROLES: &[(&str, &str)] = &[
    ("help-desk", "Help desk: finds people, resets passwords, looks for mail"),
    (
        "domain-administrator",
        "Domain administrator: accounts, aliases, shared mailboxes and lists",
    ),
    ("operator", "Operator: nodes, shelves, the queue and the backup"),
    ("auditor", "Auditor: reads the settings and the audit log"),
    (
        "compliance-officer",
        "Compliance officer: legal holds, retention and cases",
    ),
    (
        "administrator",
        "Administrator: everything, also roles and everybody's mail",
    ),
];
const DOMAINS: Field =
    Field::lines("domains", "Only in these domains").hint("One on each line. Empty for the whole cluster.");

pub(super) async fn list(visit: Visit) -> Shown {
    let roles = visit.call(&ListRoles { address: None }).await?;
    let rows = roles.iter().map(|row| {
        let who = row.holder.to_string();
        let label = ROLES.iter().find(|(name, _)| *name == row.role.name());
        let (title, tasks) = label.and_then(|(_, label)| label.split_once(": ")).unwrap_or_default();
        vec![
            who.as_str().into(),
            Cell::from(title).detail(tasks),
            capitalized(&row.scope.to_string()).into(),
            Cell::buttons([visit.button(&REVOKE, &[("who", &who), ("role", row.role.name())])]),
        ]
    });
    Ok(Page::new("Roles")
        .subtitle("Who may use the console, and for what.")
        .buttons([visit.button(&ASSIGN, &[]).map(Button::primary)])
        .with(Section::plain().with(Part::table(&["Who", "Role", "Where", ""], rows, "Nobody has a role."))))
}

fn holder(input: &Input) -> RoleHolder {
    let text = input.text("who");
    match text.strip_prefix("team ") {
        Some(name) => RoleHolder::Team(name.to_owned()),
        None if text.contains('@') => RoleHolder::Account(text.to_owned()),
        None => RoleHolder::Team(text.to_owned()),
    }
}

fn role(input: &Input) -> Result<Role, Fault> {
    input
        .text("role")
        .parse::<Role>()
        .map_err(|error| Fault::invalid(&error))
}

fn scope(input: &Input) -> Scope {
    if input.has("domains") {
        Scope::Domains(input.list("domains").into_iter().collect())
    } else {
        Scope::Cluster
    }
}

static ASSIGN: Action<AssignRole> = Action {
    dialog: Dialog {
        name: "give-role",
        button: "Give a role",
        title: "Give a role",
        effect: "It applies at once. If they have this role already, only its domains change.",
        keys: &[],
        fields: &[
            Field::text("who", "Who")
                .hint("An address, or the name of a team.")
                .required(),
            Field::choice("role", "Role", ROLES),
            DOMAINS,
        ],
        risk: Risk::Access,
        done: "",
        back: "/roles",
    },
    extra: Extra::None,
    call: |input| {
        Ok(AssignRole {
            holder: holder(input),
            role: role(input)?,
            scope: scope(input),
        })
    },
    outcome: |_, reply| Outcome::with_warnings("The role is given.", &reply.warnings),
};

static REVOKE: Action<RevokeRole> = Action {
    dialog: Dialog {
        name: "take-role",
        button: "Take away",
        title: "Take the role {role} from {who}",
        effect: "It ends at once, also for their API tokens.",
        keys: &["who", "role"],
        fields: &[],
        risk: Risk::Loss,
        done: "",
        back: "/roles",
    },
    extra: Extra::None,
    call: |input| {
        Ok(RevokeRole {
            holder: holder(input),
            role: role(input)?,
        })
    },
    outcome: |_, reply| Outcome::with_warnings("The role is taken away.", &reply.warnings),
};
