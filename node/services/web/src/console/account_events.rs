//! Renaming, leaving, securing and removing. Each shows its steps before it is confirmed, and again when it is done.

use admin_api::{
    Call, EventReport, LeaveAccount, Password, PreviewLeave, PreviewRemove, PreviewRename, PreviewSecure,
    RemoveAccount, RenameAccount, SecureAccount, StepEffect, StepRow,
};

use super::account::kind_title;
use super::account_actions::ACCOUNT_PAGE;
use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk, Step};
use super::form::{Field, Input};
use super::view::{Cell, Note, Part, Tone, sentence};
use super::visit::{Fault, Visit};

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&RENAME, &LEAVE, &SECURE, &REMOVE];

pub(super) static RENAME: Action<RenameAccount> = Action {
    dialog: Dialog {
        name: "rename",
        button: "Rename",
        title: "Rename {address}",
        effect: "The account gets another primary address. The old one keeps working, for mail and for logins.",
        keys: &["address"],
        fields: &[Field::text("new", "New address").required()],
        risk: Risk::Access,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::Preview(|visit| preview(visit, PreviewRename(rename(&visit.input)))),
    call: |input| Ok(rename(input)),
    outcome: |_, report| Outcome::Report(result(&report, "The account is renamed"), None),
};

fn rename(input: &Input) -> RenameAccount {
    RenameAccount {
        address: input.string("address"),
        new_address: input.string("new"),
    }
}

pub(super) static LEAVE: Action<LeaveAccount> = Action {
    dialog: Dialog {
        name: "leave",
        button: "Person leaves",
        title: "{address} leaves",
        effect: "The account is locked, and its forwarding, its memberships and its roles end. It keeps its mail, and \
                 new mail still arrives.",
        keys: &["address"],
        fields: &[
            Field::lines("reply", "Automatic reply").hint("Tells senders whom to write to instead. Empty for none."),
            Field::text("colleague", "Colleague who also gets the new mail"),
            Field::text("successor", "Successor who may open the mailbox")
                .hint("Only an administrator of the whole cluster can name one."),
            Field::date("until", "Last day of the successor's access"),
        ],
        risk: Risk::Loss,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::Preview(|visit| preview(visit, PreviewLeave(leave(&visit.input)))),
    call: |input| Ok(leave(input)),
    outcome: |_, report| Outcome::Report(result(&report, "The person has left"), None),
};

fn leave(input: &Input) -> LeaveAccount {
    LeaveAccount {
        address: input.string("address"),
        reply: input.optional("reply"),
        colleague: input.optional("colleague"),
        successor: input.optional("successor"),
        successor_end_date: input.optional("until"),
    }
}

pub(super) static SECURE: Action<SecureAccount> = Action {
    dialog: Dialog {
        name: "secure",
        button: "Secure after a theft",
        title: "Secure {address}",
        effect: "This stops everything that a thief may have set up with a stolen password. It deletes no mail.",
        keys: &["address"],
        fields: &[],
        risk: Risk::Loss,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::Preview(|visit| preview(visit, PreviewSecure(secure(&visit.input)))),
    call: |input| Ok(secure(input)),
    outcome: secured,
};

fn secure(input: &Input) -> SecureAccount {
    SecureAccount {
        address: input.string("address"),
        password: Some(Password(input.generated_password.clone())),
        must_change: true,
    }
}

fn secured(input: &Input, report: EventReport) -> Outcome {
    let mut parts = result(&report, "The account is secured");
    // The node sets no password if another server keeps it.
    let sets_password =
        |step: &StepRow| step.kind == "login" && step.effect == StepEffect::Change && step.error.is_none();
    if report.steps.iter().any(sets_password) {
        let text = Part::Text("Pass this password on to the owner. It is shown only now.".to_owned());
        parts.splice(1..1, [text, Part::Secret(input.generated_password.clone())]);
    }
    Outcome::Report(parts, None)
}

pub(super) static REMOVE: Action<RemoveAccount> = Action {
    dialog: Dialog {
        name: "remove-account",
        button: "Remove",
        title: "Remove {address}",
        effect: "Its addresses become free, and mail for them is refused. Its mail is kept for a while, during which \
                 you can bring the account back. Then the mail is erased.",
        keys: &["address"],
        fields: &[],
        risk: Risk::Loss,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::Preview(|visit| preview(visit, PreviewRemove(remove(&visit.input)))),
    call: |input| Ok(remove(input)),
    outcome: |_, report| {
        Outcome::Report(
            result(&report, "The account is removed"),
            Some("/accounts/removed".to_owned()),
        )
    },
};

fn remove(input: &Input) -> RemoveAccount {
    RemoveAccount {
        address: input.string("address"),
    }
}

fn preview<C: Call<Reply = EventReport>>(visit: &Visit, call: C) -> Step<'_, Vec<Part>> {
    Box::pin(async move {
        let report = visit.call(&call).await?;
        let blockers = report.steps.iter().filter(|step| step.effect == StepEffect::Blocker);
        let blockers = Vec::from_iter(blockers.map(|step| sentence(&step.text)));
        if !blockers.is_empty() {
            return Err(Fault::invalid(&blockers.join(" ")));
        }
        Ok(steps(&report, "Will be done"))
    })
}

/// A headline, and the steps.
pub(super) fn result(report: &EventReport, headline: &str) -> Vec<Part> {
    let note = if report.is_complete() {
        Note::new(Tone::Good, headline, "")
    } else {
        Note::new(Tone::Bad, "Not everything is done", "Repeat the change to do the rest.")
    };
    [note.into()].into_iter().chain(steps(report, "Done")).collect()
}

/// `change` is the state of a step that changes something.
fn steps(report: &EventReport, change: &str) -> Vec<Part> {
    let row = |step: &StepRow| {
        let state = match (&step.error, step.effect) {
            (Some(error), _) => Tone::Bad.cell("Failed").detail(error),
            (None, StepEffect::Change) => Cell::short(change),
            (None, StepEffect::Review) => Cell::short("Please check"),
            (None, StepEffect::Warning | StepEffect::Blocker) => Tone::Warning.cell("Note"),
        };
        vec![sentence(&step.text).into(), state]
    };
    let missing = report.missing_kinds.iter().map(|missing| {
        let headline = format!("Could not be read: {}", kind_title(&missing.kind));
        Part::from(Note::new(Tone::Warning, &headline, &sentence(&missing.error)))
    });
    let table = Part::table(
        &["Step", "State"],
        report.steps.iter().map(row),
        "Nothing else is affected.",
    );
    missing.chain([table]).collect()
}
