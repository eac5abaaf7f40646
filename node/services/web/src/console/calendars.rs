//! Rooms and instruments, and the secret links to the calendars of an account.

use admin_api::{AccountItems, AddRoom, BookingRules, ChangeRoom, GetRoom, RevokeCalendarLinks};

use super::account_actions::ACCOUNT_PAGE;
use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk};
use super::form::{Field, Input};
use super::shared::grantee;
use super::view::{Button, Part, Section, abridged, counted};
use super::visit::{Fault, Visit};
use crate::wording::capitalized;

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&ADD_ROOM, &EDIT_RULES, &REVOKE_LINKS];

const APPROVAL: Field = Field::check("approval", "A manager approves each booking");
const MINUTES: Field = Field::text("minutes", "Longest booking in minutes").hint("Empty for no limit.");
const DAYS: Field = Field::text("days", "Days ahead that it can be booked").hint("Empty for no limit.");

/// The section of a room's page. `None` for any other account, and if its group does not answer.
pub(super) async fn bookings(visit: &Visit, address: &str) -> Option<Section> {
    let call = GetRoom {
        address: address.to_owned(),
    };
    let room = visit.call(&call).await.ok()??;
    let managers = if room.managers.is_empty() {
        "Nobody".to_owned()
    } else {
        abridged(&room.managers)
    };
    let facts = Part::facts(vec![
        ("Rules", capitalized(&room.rules.describe()).into()),
        ("Managers", managers.into()),
    ]);
    let edit = visit.button(&EDIT_RULES, &[("address", address)]);
    Some(Section::new("Bookings").buttons([edit]).with(facts))
}

/// `None` if the account has no link.
pub(super) fn revoke_button(visit: &Visit, address: &str, items: &AccountItems) -> Option<Button> {
    let has_links = items.items.iter().any(|item| item.kind == "calendar_link");
    visit
        .button(&REVOKE_LINKS, &[("address", address)])
        .filter(|_| has_links)
}

fn rules(input: &Input) -> Result<BookingRules, Fault> {
    Ok(BookingRules {
        needs_approval: input.has("approval"),
        minutes_max: input.number("minutes")?,
        days_ahead_max: input.number("days")?,
    })
}

pub(super) static ADD_ROOM: Action<AddRoom> = Action {
    dialog: Dialog {
        name: "add-room",
        button: "Add room",
        title: "Add a room or an instrument",
        effect: "People book it by inviting its address. It declines what conflicts with a booking or breaks a rule.",
        keys: &[],
        fields: &[
            Field::text("address", "Address").required(),
            Field::text("name", "Name"),
            Field::lines("managers", "Managers").hint("On each line an address, or the name of a team."),
            APPROVAL,
            MINUTES,
            DAYS,
        ],
        risk: Risk::Access,
        done: "",
        back: "/shared",
    },
    extra: Extra::None,
    call: |input| {
        Ok(AddRoom {
            address: input.string("address"),
            name: input.optional("name"),
            quota_bytes: None,
            managers: input.list("managers").iter().map(|text| grantee(text)).collect(),
            rules: rules(input)?,
        })
    },
    outcome: |_, reply| Outcome::with_warnings("The room is added.", &reply.warnings),
};

static EDIT_RULES: Action<ChangeRoom> = Action {
    dialog: Dialog {
        name: "booking-rules",
        button: "Edit",
        title: "Booking rules of {address}",
        effect: "They apply to new invitations. Existing bookings stay.",
        keys: &["address"],
        fields: &[APPROVAL, MINUTES, DAYS],
        risk: Risk::Low,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::Edit(|visit| Box::pin(load_rules(visit))),
    call: |input| {
        let rules = rules(input)?;
        Ok(ChangeRoom {
            address: input.string("address"),
            needs_approval: Some(rules.needs_approval),
            minutes_max: Some(rules.minutes_max.unwrap_or(0)),
            days_ahead_max: Some(rules.days_ahead_max.unwrap_or(0)),
            ..ChangeRoom::default()
        })
    },
    outcome: |_, reply| Outcome::with_warnings("The rules are saved.", &reply.warnings),
};

async fn load_rules(visit: &mut Visit) -> Result<(), Fault> {
    let address = visit.input.string("address");
    let room = visit.call(&GetRoom { address }).await?;
    let rules = room.map(|room| room.rules).unwrap_or_default();
    visit.input.preset_check("approval", rules.needs_approval);
    for (name, limit) in [("minutes", rules.minutes_max), ("days", rules.days_ahead_max)] {
        let text = limit.map(|limit| limit.to_string());
        visit.input.preset(name, &text.unwrap_or_default());
    }
    Ok(())
}

static REVOKE_LINKS: Action<RevokeCalendarLinks> = Action {
    dialog: Dialog {
        name: "revoke-calendar-links",
        button: "Revoke calendar links",
        title: "Revoke the links to the calendars of {address}",
        effect: "Nobody can read its calendars by a secret link any more. Whoever needs one has to get a new link.",
        keys: &["address"],
        fields: &[],
        risk: Risk::Loss,
        done: "",
        back: ACCOUNT_PAGE,
    },
    extra: Extra::None,
    call: |input| {
        Ok(RevokeCalendarLinks {
            account: input.string("address"),
            calendar: None,
            link: None,
        })
    },
    outcome: |_, links| Outcome::Notice(format!("Revoked: {}.", counted(links, "link"))),
};
