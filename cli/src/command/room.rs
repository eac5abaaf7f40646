//! `holdfast room`: rooms and instruments, which answer invitations by themselves.

use admin_api::{AddRoom, BookingRules, ChangeRoom, GetRoom, GranteeName, ListRooms, RoomRow};
use clap::{Subcommand, ValueEnum};

use super::size::{self, Size};
use super::{Global, account, domain, shared};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows, Tone};

/// Manage rooms and instruments that people book by inviting them
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast room add room4@example.org --name 'Room 4'\n  \
    holdfast room set microscope@example.org --answer manager --manager ann@example.org\n\n\
    A room is a shared account: holdfast shared revoke removes a manager, and holdfast shared remove the room.")]
pub(super) enum Room {
    Add(Add),
    /// List the rooms with their rules and managers
    #[command(after_help = "Example:\n  holdfast room list")]
    List,
    Set(Set),
}

/// Create a room or an instrument
///
/// It declines an invitation that conflicts with a booking or breaks a rule. It accepts the others, or leaves them to a manager.
/// Everybody who can log in sees when it is booked.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast room add room4@example.org --name 'Room 4' --max-days-ahead 365\n  \
    holdfast room add microscope@example.org --answer manager --team imaging --max-minutes 240"
)]
pub(super) struct Add {
    /// The address that people invite
    address: String,
    /// The name that address books and calendars show
    #[arg(long)]
    name: Option<String>,
    #[command(flatten)]
    rules: Rules,
    /// The account's quota, such as 500M or 5G; none for no limit [default: see holdfast policy show]
    #[arg(long, value_name = "SIZE")]
    quota: Option<Size>,
}

/// Change the rules of a room or add managers, or make a shared account a room
///
/// What you do not name stays as it is. New rules do not affect existing bookings.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast room set room4@example.org --max-minutes 120 --max-days-ahead 0\n  \
    holdfast room set room4@example.org --off"
)]
pub(super) struct Set {
    /// An address of the room
    address: String,
    #[command(flatten)]
    rules: Rules,
    /// Make it an ordinary shared account, which keeps its bookings and answers no invitation
    #[arg(long, conflicts_with_all = ["answer", "max_minutes", "max_days_ahead", "manager", "team"])]
    off: bool,
}

#[derive(clap::Args)]
struct Rules {
    /// Who answers an invitation that does not conflict [default for a new room: auto]
    #[arg(long, value_name = "WHO")]
    answer: Option<Answer>,
    /// The longest booking that it accepts; 0 for no limit
    #[arg(long, value_name = "MINUTES")]
    max_minutes: Option<u32>,
    /// How far ahead a booking may begin; 0 for no limit
    #[arg(long, value_name = "DAYS")]
    max_days_ahead: Option<u32>,
    /// A person who sees, answers and changes all bookings; can be repeated
    #[arg(long, value_name = "ADDRESS")]
    manager: Vec<String>,
    /// A team whose members are managers; can be repeated
    #[arg(long, value_name = "NAME")]
    team: Vec<String>,
}

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Answer {
    /// The room accepts it
    Auto,
    /// A manager accepts or declines it
    Manager,
}

impl Rules {
    fn needs_approval(&self) -> Option<bool> {
        self.answer.map(|answer| answer == Answer::Manager)
    }

    fn managers(&self) -> Vec<GranteeName> {
        let people = self.manager.iter().cloned().map(GranteeName::Account);
        people.chain(self.team.iter().cloned().map(GranteeName::Team)).collect()
    }
}

pub(super) fn run(global: &Global, command: &Room) -> anyhow::Result<()> {
    let client = global.client()?;
    match command {
        Room::Add(command) => add(global, &client, command),
        Room::List => list(global, &client),
        Room::Set(command) => set(global, &client, command),
    }
}

fn add(global: &Global, client: &AdminClient, add: &Add) -> anyhow::Result<()> {
    let address = add.address.as_str();
    global.block_on(domain::check_new_address(client, address))??;
    size::warn_if_no_unit(add.quota);
    let call = AddRoom {
        address: address.to_owned(),
        name: add.name.clone(),
        quota_bytes: add.quota.map(Size::bytes),
        managers: add.rules.managers(),
        rules: BookingRules {
            needs_approval: add.rules.needs_approval().unwrap_or_default(),
            minutes_max: add.rules.max_minutes,
            days_ahead_max: add.rules.max_days_ahead,
        },
    };
    let reply = global.block_on(client.call_any(&call))??;
    let text = format!("{address} is added; people book it by inviting it");
    shared::report(global, (address, "added"), &text, &reply)
}

fn set(global: &Global, client: &AdminClient, set: &Set) -> anyhow::Result<()> {
    let address = set.address.as_str();
    if set.off {
        // The node accepts this, so that the call can be repeated.
        let get = GetRoom {
            address: address.to_owned(),
        };
        let room = account::call_for_account(global, client, &get)?;
        anyhow::ensure!(room.is_some(), "{address} is not a room: see holdfast room list");
    }
    let call = ChangeRoom {
        address: address.to_owned(),
        ends_booking: set.off,
        needs_approval: set.rules.needs_approval(),
        minutes_max: set.rules.max_minutes,
        days_ahead_max: set.rules.max_days_ahead,
        managers: set.rules.managers(),
    };
    let reply = account::call_for_account(global, client, &call)?;
    let state = if set.off { "is no room any more" } else { "is set" };
    shared::report(global, (address, "set"), &format!("{address} {state}"), &reply)
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let mut rooms = global.block_on(client.fetch_all(ListRooms { after: None }))??;
    rooms.sort_by(|one, other| account::address_order(&one.address).cmp(&account::address_order(&other.address)));
    if global.json {
        return output::json(&rooms);
    }
    let row = |room: &RoomRow| -> Vec<Cell> {
        let tone = if room.state == "active" {
            Tone::Good
        } else {
            Tone::Warning
        };
        vec![
            room.address.as_str().into(),
            tone.cell(&room.state),
            room.name.clone().unwrap_or_default().into(),
            room.rules.describe().into(),
            shared::joined(&room.managers).into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["ADDRESS", "STATE", "NAME", "RULES", "MANAGERS"],
        rows: &rooms.iter().map(row).collect::<Vec<_>>(),
        empty_text: "there is no room yet: holdfast room add ADDRESS creates one",
    })?)
}
