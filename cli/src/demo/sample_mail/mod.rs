//! `holdfast demo --sample-mail`: imports sample messages, contacts and events into the first account, and adds a shared account
//! and a room, once.
//!
//! A file in the demo's directory records how far that has come:
//!
//! | contents | meaning |
//! |---|---|
//! | no file | Nothing was added. An account that has mail is left alone. |
//! | a time | A run began then. The next one renders the same messages from that time, so the import adds only the missing ones. |
//! | `done` | Nothing is ever added again. |

mod content;
mod render;
mod source;
mod week;

use std::fs;
use std::io::{ErrorKind, Write};
use std::path::Path;

use admin_api::{
    AccountSettings, AddSharedAccount, CardChange, CardChangeOutcome, CardLocation, ChangeAccount, ChangeCards,
    GranteeName, ListBooks,
};
use anyhow::{Context, bail};
use jiff::ZonedDateTime;
use jiff::tz::TimeZone;
use mail_model::Level;
use mail_transfer::protocol::{Reply, Request};
use mail_transfer::{CopyOptions, Endpoint, Progress};
use tempfile::NamedTempFile;

use self::source::SampleSource;
use super::accounts::{address, default_name};
use crate::admin_client::AdminClient;
use crate::command::{account, level};

/// The laboratory at which the sample mail is set.
pub(crate) const SITE_NAME: &str = "Larch Hill Optics";
/// The shared account.
pub(crate) const OFFICE: &str = "office@demo.test";
const STATE_FILE: &str = "sample-mail";
const DONE: &str = "done";

/// Fills the first account and [`OFFICE`], which the endpoints stand for, unless the demo in `dir` has done so before.
pub(crate) async fn fill(
    client: &AdminClient,
    endpoint: &dyn Endpoint,
    office: &dyn Endpoint,
    dir: &Path,
) -> anyhow::Result<()> {
    let file = dir.join(STATE_FILE);
    let start: ZonedDateTime = match fs::read_to_string(&file) {
        Ok(state) if state.trim() == DONE => return Ok(()),
        Ok(state) => state
            .trim()
            .parse()
            .with_context(|| format!("read {}", file.display()))?,
        Err(error) if error.kind() == ErrorKind::NotFound => {
            if has_mail(endpoint).await? {
                bail!("{} has mail of its own", address(1));
            }
            // A fixed offset means the same to the next run, whatever its time zone.
            let now = ZonedDateTime::now();
            let start = now.with_time_zone(TimeZone::fixed(now.offset()));
            write_state(dir, &start.to_string())?;
            start
        }
        Err(error) => return Err(error).with_context(|| format!("read {}", file.display())),
    };
    import(SampleSource::new(content::FOLDERS, content::SAMPLES, &start)?, endpoint).await?;
    if level::has_reached(client, Level::LDAP).await? {
        name_the_owner(client).await.context("name the account")?;
    }
    if level::has_reached(client, Level::CONTACTS).await? {
        add_contacts(client).await.context("add the contacts")?;
    }
    if level::has_reached(client, Level::SHARING).await? {
        Box::pin(add_office(client, office, &start))
            .await
            .context("add the shared account")?;
    }
    if level::has_reached(client, Level::CALENDARS).await? {
        Box::pin(week::add(client, &start)).await.context("add the calendar")?;
    }
    write_state(dir, DONE)
}

async fn import(mut source: SampleSource, endpoint: &dyn Endpoint) -> anyhow::Result<()> {
    let options = CopyOptions {
        // Only with this option do new folders get their special use.
        keeps_numbers: true,
        ..CopyOptions::default()
    };
    let report = mail_transfer::copy(&mut source, endpoint, &options, &Progress::default()).await?;
    if let Some(missing) = report.missing.first() {
        bail!("{missing}");
    }
    Ok(())
}

/// Shares the account with the first two persons. Leaves the address alone if a person or a list has it.
async fn add_office(client: &AdminClient, endpoint: &dyn Endpoint, start: &ZonedDateTime) -> anyhow::Result<()> {
    let accounts = account::fetch_accounts(client).await?;
    let find = |wanted: &str| {
        accounts
            .iter()
            .find(|row| row.addresses.iter().any(|own| own == wanted))
    };
    let existing = find(OFFICE).filter(|row| row.state != "creating");
    if existing.is_some_and(|row| !row.details.is_shared) {
        return Ok(());
    }
    if existing.is_none() {
        let members = [address(1), address(2)]
            .into_iter()
            .filter(|member| find(member).is_some());
        let call = AddSharedAccount {
            address: OFFICE.to_owned(),
            name: Some("Front office".to_owned()),
            quota_bytes: None,
            members: members.map(GranteeName::Account).collect(),
            rights: None,
            send: None,
        };
        client.call_any(&call).await?;
    }
    import(
        SampleSource::new(content::OFFICE_FOLDERS, content::OFFICE_SAMPLES, start)?,
        endpoint,
    )
    .await
}

async fn has_mail(endpoint: &dyn Endpoint) -> anyhow::Result<bool> {
    match endpoint.execute(Request::Describe).await? {
        Reply::Description(account) => Ok(account.folders.iter().any(|folder| folder.messages > 0)),
        _ => bail!("the node sent the reply to another request"),
    }
}

fn write_state(dir: &Path, state: &str) -> anyhow::Result<()> {
    let file = dir.join(STATE_FILE);
    let write = || -> std::io::Result<()> {
        let mut temporary = NamedTempFile::new_in(dir)?;
        writeln!(temporary, "{state}")?;
        temporary.as_file().sync_all()?;
        temporary.persist(&file)?;
        Ok(())
    };
    write().with_context(|| format!("write {}", file.display()))
}

/// Gives the account the name that the messages use, so that replies have it too. A name that the user has chosen stays.
async fn name_the_owner(client: &AdminClient) -> anyhow::Result<()> {
    let (address, accounts) = (address(1), account::fetch_people(client).await?);
    let row = accounts.into_iter().find(|row| row.addresses.contains(&address));
    if row
        .and_then(|row| row.details.name)
        .is_some_and(|name| name != default_name(1))
    {
        return Ok(());
    }
    let settings = AccountSettings {
        name: Some(content::OWNER.to_owned()),
        ..AccountSettings::default()
    };
    client.call_with_retries(&ChangeAccount { address, settings }).await?;
    Ok(())
}

async fn add_contacts(client: &AdminClient) -> anyhow::Result<()> {
    let books = client.call_with_retries(&ListBooks { account: address(1) }).await?;
    let book = books.first().context("the account has no address book")?;
    let card_changes = cards().zip(1..).map(|(vcard, number): (_, u32)| CardChange {
        location: CardLocation {
            book: book.id.clone(),
            name: format!("sample-{number}.vcf"),
        },
        tag: None,
        vcard: Some(vcard),
        origins: Vec::new(),
    });
    let call = ChangeCards {
        account: address(1),
        card_changes: card_changes.collect(),
    };
    for outcome in client.call_with_retries(&call).await? {
        // A conflict means that an interrupted run has stored the card.
        if let CardChangeOutcome::Refused(reason) = outcome {
            bail!("{reason}");
        }
    }
    Ok(())
}

fn cards() -> impl Iterator<Item = String> {
    content::CONTACTS.split_inclusive("END:VCARD\n").map(render::with_crlf)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_contact_is_a_card_with_its_own_uid() {
        let uids = cards().map(|card| vcard::VCard::parse(&card).unwrap().uid().unwrap());
        assert_eq!(BTreeSet::from_iter(uids).len(), 7);
    }
}
