//! `holdfast mailing-list member list`: the members as a table, or as CSV that `member add` reads again.

use std::io::Write;

use admin_api::mailing_lists::{DeliveryState, ListMembers, MemberRow};
use user_files::sheet;

use crate::admin_client::{AdminClient, CallError};
use crate::output::{self, Cell, Rows, Tone};

const CSV_HEADINGS: [&str; 9] = [
    "address",
    "name",
    "state",
    "digest",
    "moderated",
    "from team",
    "joined",
    "bounce days",
    "last bounce",
];

/// Fetches all pages of members, sorted by address.
pub(in crate::command) async fn fetch_sorted(client: &AdminClient, list: &str) -> Result<Vec<MemberRow>, CallError> {
    let first_page = ListMembers {
        list: list.to_owned(),
        after: None,
    };
    let mut members = client.fetch_all(first_page).await?;
    members.sort_by_cached_key(|row| row.member.address.to_lowercase());
    Ok(members)
}

fn state(row: &MemberRow) -> Cell {
    match row.member.state {
        DeliveryState::Active => Tone::Good.cell("active"),
        DeliveryState::Paused => Tone::Warning.cell("paused"),
        DeliveryState::Disabled => Tone::Bad.cell("disabled"),
    }
}

fn last_bounce(row: &MemberRow) -> String {
    let bounce = row.last_bounce_ms.zip(row.bounce_reason.as_deref());
    bounce.map_or_else(String::new, |(ms, reason)| format!("{} {reason}", output::time(ms)))
}

pub(super) fn show(members: &[MemberRow]) -> std::io::Result<()> {
    let cells = |row: &MemberRow| -> Vec<Cell> {
        let options = [
            ("digest", row.member.is_digest),
            ("moderated", row.member.is_moderated),
            ("team", row.is_from_team),
        ];
        let options = options.into_iter().filter(|(_, is_on)| *is_on).map(|(name, _)| name);
        vec![
            row.member.address.as_str().into(),
            row.member.name.as_str().into(),
            state(row),
            Vec::from_iter(options).join(" ").into(),
            row.bounce_days.to_string().into(),
            last_bounce(row).into(),
        ]
    };
    output::rows(&Rows {
        kind: None,
        header: &[
            "ADDRESS",
            "NAME",
            "STATE",
            "OPTIONS",
            "BOUNCE DAYS",
            "LAST BOUNCE (UTC)",
        ],
        rows: &Vec::from_iter(members.iter().map(cells)),
        empty_text: "the list has no members: holdfast mailing-list member add adds some",
    })
}

/// Members choose their own names, so a name may be a formula, or have control characters for a terminal.
pub(in crate::command) fn write_csv(file: impl Write, members: &[MemberRow]) -> anyhow::Result<()> {
    let word = |is_on: bool| if is_on { "yes" } else { "no" }.to_owned();
    let cells = |row: &MemberRow| {
        vec![
            output::escaped(&row.member.address),
            output::escaped(&row.member.name),
            state(row).text,
            word(row.member.is_digest),
            word(row.member.is_moderated),
            word(row.is_from_team),
            output::time(row.joined_ms),
            row.bounce_days.to_string(),
            output::escaped(&last_bounce(row)),
        ]
    };
    let headings = Vec::from(CSV_HEADINGS.map(str::to_owned));
    sheet::write(file, b',', [headings].into_iter().chain(members.iter().map(cells)))
}

#[cfg(test)]
mod tests {
    use admin_api::mailing_lists::NewMember;

    use super::*;
    use crate::command::mailing_list::member_file;

    #[test]
    fn the_csv_has_no_formula_and_is_read_again_with_its_options() {
        let member = NewMember {
            address: "Ann@a.org".to_owned(),
            name: "=1+1, \"Ann\"".to_owned(),
            state: DeliveryState::Disabled,
            is_digest: true,
            is_moderated: true,
        };
        let row = MemberRow {
            member: member.clone(),
            ..MemberRow::default()
        };
        let mut bytes = Vec::new();
        write_csv(&mut bytes, &[row]).unwrap();
        let text = sheet::decode(&bytes, None).unwrap();
        assert!(text.contains("'=1+1"), "{text}");
        let entries = user_files::members::parse("", &text).unwrap().into_iter();
        let read = Vec::from_iter(entries.map(|(_, entry)| entry.map(member_file::new_member)));
        assert_eq!(read, [Ok(member)]);
    }
}
