//! Rooms and instruments: shared accounts that answer invitations by themselves.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::GranteeName;

/// How a room answers invitations. It always declines one that conflicts with a booking.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct BookingRules {
    /// Whether a manager answers the other invitations.
    pub needs_approval: bool,
    /// The longest booking that it accepts; absent or 0 for no limit.
    pub minutes_max: Option<u32>,
    /// How far ahead a booking may begin; absent or 0 for no limit.
    pub days_ahead_max: Option<u32>,
}

impl BookingRules {
    /// The rules in a few words, such as `accepts by itself, up to 120 minutes`.
    #[must_use]
    pub fn describe(&self) -> String {
        let answer = if self.needs_approval {
            "a manager approves"
        } else {
            "accepts by itself"
        };
        let mut parts = vec![answer.to_owned()];
        parts.extend(self.minutes_max.map(|minutes| format!("up to {minutes} minutes")));
        parts.extend(self.days_ahead_max.map(|days| format!("up to {days} days ahead")));
        parts.join(", ")
    }
}

/// Creates a room or an instrument. A repeated call finishes an interrupted one. `shared/remove` removes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct AddRoom {
    /// The address that people invite.
    pub address: String,
    /// The name that address books and calendars show.
    #[serde(default)]
    pub name: Option<String>,
    /// Its quota in bytes, 0 for unlimited; absent for the quota of the policy.
    #[serde(default)]
    pub quota_bytes: Option<u64>,
    /// Who gets all rights on it, and may send as it.
    #[serde(default)]
    pub managers: Vec<GranteeName>,
    /// How it answers.
    #[serde(default)]
    pub rules: BookingRules,
}

/// Changes a room, or makes a shared account one. An absent field keeps its value.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ChangeRoom {
    /// Any address of the shared account.
    pub address: String,
    /// Makes it an ordinary shared account, which keeps its bookings. The rules must be absent then.
    #[serde(default)]
    pub ends_booking: bool,
    /// Whether a manager answers the invitations that do not conflict.
    #[serde(default)]
    pub needs_approval: Option<bool>,
    /// The longest booking that it accepts; 0 for no limit.
    #[serde(default)]
    pub minutes_max: Option<u32>,
    /// How far ahead a booking may begin; 0 for no limit.
    #[serde(default)]
    pub days_ahead_max: Option<u32>,
    /// Further managers. `shared/revoke` removes one.
    #[serde(default)]
    pub managers: Vec<GranteeName>,
}

/// Shows a room. The reply is null for any other account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetRoom {
    /// Any address of the account.
    pub address: String,
}

/// Lists a page of rooms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListRooms {
    /// Lists only accounts with higher ids.
    #[serde(default)]
    pub after: Option<u64>,
}

/// One room or instrument.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RoomRow {
    /// The account's id.
    pub account: u64,
    /// Its primary address.
    pub address: String,
    /// The name that address books and calendars show.
    pub name: Option<String>,
    /// `active` or `disabled`.
    pub state: String,
    /// How it answers.
    pub rules: BookingRules,
    /// Who may change all its bookings, and answer for it.
    pub managers: Vec<GranteeName>,
}
