//! Where mail is stored: classes of shelves, and moving an account to another group.

use admin_api::{
    AccountMoveRow, AccountMoveState, Call, GetAccountMoves, ListClasses, MoveStart, MoveTarget, SetClass,
    StartAccountMoves,
};
use inspect::amounts;

use super::account_actions::ACCOUNT_PAGE;
use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk, done};
use super::form::{Field, Input};
use super::view::{Note, Part, Section, Tone, abridged, sentence};
use super::visit::{Fault, Visit};

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&MOVE, &SET_CLASS];

pub(super) async fn classes(visit: &Visit) -> Section {
    let section = Section::new("Classes").buttons([visit.button(&SET_CLASS, &[])]);
    let classes = match visit.call(&ListClasses {}).await {
        Ok(classes) => classes,
        Err(fault) => return section.with(fault.note()),
    };
    let rows = classes.iter().map(|row| {
        vec![
            row.class.as_str().into(),
            abridged(&row.shelves).into(),
            abridged(&row.groups).into(),
            abridged(&row.domains).into(),
        ]
    });
    let if_empty = "There are no classes, so any group may be on any shelf.";
    section.with(Part::table(&["Class", "Shelves", "Groups", "Domains"], rows, if_empty))
}

/// Describes the move of an account. `None` if there is none, or the person may not see moves.
pub(super) async fn move_note(visit: &Visit, address: &str) -> Option<Note> {
    if !visit.allows(&GetAccountMoves::INFO) {
        return None;
    }
    let addresses = vec![address.to_owned()];
    describe_move(&visit.call(&GetAccountMoves { addresses }).await.ok()?.pop()??)
}

fn describe_move(row: &AccountMoveRow) -> Option<Note> {
    use AccountMoveState::*;
    let (tone, headline) = match row.state {
        Settled | Unavailable | Stopping | Stopped => return None,
        Waiting | Copying | Switching => (Tone::Plain, format!("It is moving to group {}", row.to_group)),
        WaitingForBackup | DeletingOldCopy => (
            Tone::Plain,
            format!("It has moved, and group {} still has a copy", row.from_group),
        ),
        Failed => (Tone::Warning, format!("Its move to group {} has failed", row.to_group)),
    };
    let progress = row.progress.map(|progress| {
        let [copied, all] = [progress.copied_bytes, progress.bytes].map(amounts::bytes);
        format!("{copied} of about {all} are copied")
    });
    let text = row.error.clone().or(progress).unwrap_or_default();
    Some(Note::new(tone, &headline, &sentence(&text)))
}

fn start_move(input: &Input) -> Result<StartAccountMoves, Fault> {
    let target = match (input.number("group")?, input.optional("class")) {
        (Some(group), None) => MoveTarget::Group(group),
        (None, Some(class)) => MoveTarget::Class(class),
        _ => return Err(Fault::invalid("Fill in either a group or a class.")),
    };
    Ok(StartAccountMoves {
        target,
        discards_superseded: false,
        addresses: vec![input.string("address")],
    })
}

fn move_outcome(_: &Input, mut starts: Vec<MoveStart>) -> Outcome {
    let reason = match starts.pop() {
        Some(MoveStart::Accepted { from_group, to_group }) if from_group == to_group => {
            return Outcome::Notice(format!("The account is in group {to_group} already."));
        }
        Some(MoveStart::Accepted { to_group, .. }) => {
            return Outcome::Notice(format!("The account is moving to group {to_group}."));
        }
        Some(MoveStart::Refused(reason)) => sentence(&reason),
        Some(MoveStart::Busy) | None => "An earlier move has to end first.".to_owned(),
    };
    let note = Note::new(Tone::Bad, &reason, "Nothing was changed.").alert();
    Outcome::Report(vec![note.into()], None)
}

pub(super) static MOVE: Action<StartAccountMoves> = Action {
    dialog: Dialog {
        name: "move-account",
        button: "Move",
        title: "Move {address} to another group",
        effect: "Its mail is copied in the background, and the account keeps working meanwhile.",
        keys: &["address"],
        fields: &[
            Field::text("group", "Number of the group"),
            Field::text("class", "Class").hint("Instead of a number: any group of this class."),
        ],
        risk: Risk::Low,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::None,
    call: start_move,
    outcome: move_outcome,
};

fn set_class(input: &Input) -> Result<SetClass, Fault> {
    let group = |text: &String| {
        text.parse()
            .map_err(|_| Fault::invalid(&format!("{text:?} is not the number of a group")))
    };
    let call = SetClass {
        class: input.optional("class"),
        shelves: input.list("shelves"),
        groups: input.list("groups").iter().map(group).collect::<Result<_, _>>()?,
        domains: input.list("domains"),
    };
    if call.shelves.is_empty() && call.groups.is_empty() && call.domains.is_empty() {
        return Err(Fault::invalid("Fill in shelves, groups or domains."));
    }
    Ok(call)
}

static SET_CLASS: Action<SetClass> = Action {
    dialog: Dialog {
        name: "set-class",
        button: "Set a class",
        title: "Set a class",
        effect: "A class names a kind of storage. The replicas of its groups move to its shelves, and new accounts of its \
                 domains go to its groups. Separate several entries by commas.",
        keys: &[],
        fields: &[
            Field::text("class", "Class").hint("A name such as ssd. Leave this empty to remove their class."),
            Field::text("shelves", "Shelves").hint("Each as node/shelf."),
            Field::text("groups", "Numbers of groups"),
            Field::text("domains", "Domains"),
        ],
        risk: Risk::Low,
        done: "The class is saved.",
        back: "/space",
    },
    extra: Extra::None,
    call: set_class,
    outcome: done,
};
