//! The sample calendar: a week of events for the first account, and a room that people can invite.

use admin_api::{AddRoom, CardChangeOutcome, ChangeCalendarEvents, ItemChange, ItemLocation};
use anyhow::bail;
use calendar::Expander;
use jiff::ZonedDateTime;
use mail_model::CollectionId;

use super::{content, render};
use crate::admin_client::AdminClient;
use crate::command::account;
use crate::demo::accounts::address;

const ROOM: &str = "seminar-room@demo.test";

pub(super) async fn add(client: &AdminClient, start: &ZonedDateTime) -> anyhow::Result<()> {
    let event_changes = events(start)?
        .into_iter()
        .zip(1..)
        .map(|(text, number): (_, u32)| ItemChange {
            location: ItemLocation {
                collection: CollectionId::default().to_string(),
                name: format!("sample-{number}.ics"),
            },
            tag: None,
            text: Some(text),
            origins: Vec::new(),
        });
    let call = ChangeCalendarEvents {
        account: address(1),
        event_changes: event_changes.collect(),
    };
    for outcome in client.call_with_retries(&call).await? {
        // A conflict means that an interrupted run has stored the event.
        if let CardChangeOutcome::Refused(reason) = outcome {
            bail!("{reason}");
        }
    }
    add_room(client).await
}

/// Leaves the address alone if an account has it.
async fn add_room(client: &AdminClient) -> anyhow::Result<()> {
    let accounts = account::fetch_accounts(client).await?;
    let mut finished = accounts.iter().filter(|row| row.state != "creating");
    if !finished.any(|row| row.addresses.iter().any(|own| own == ROOM)) {
        let call = AddRoom {
            address: ROOM.to_owned(),
            name: Some("Seminar room 2".to_owned()),
            ..AddRoom::default()
        };
        client.call_any(&call).await?;
    }
    Ok(())
}

fn events(start: &ZonedDateTime) -> anyhow::Result<Vec<String>> {
    let text = render::filled(content::WEEK, start, start)?;
    let mut events = Vec::new();
    for entry in calendar::split(&text, &mut Expander::new(jiff::tz::db()))?.entries {
        events.push(entry.object?.text);
    }
    Ok(events)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_event_is_valid_and_the_week_begins_on_its_monday() {
        for start in ["2027-01-04T00:00:00+09:00[+09:00]", "2027-01-10T23:59:59+09:00[+09:00]"] {
            let events = events(&start.parse().unwrap()).unwrap();
            assert_eq!(events.len(), 11);
            let text = events.concat();
            assert!(
                text.contains("DTSTART:20270104T010000Z") && text.contains("DTSTART;VALUE=DATE:20270106"),
                "{text}"
            );
        }
    }
}
