//! Names the restrictions of shared folders, calendars and mailing lists that only the old site may have. Their owners repeat them.

use cluster_config::admin::LeftOut;
use cluster_directory::{Directory, Read};
use mailing_list::{Member, MemberState};
use mailstore::front::{Freshness, LostCommands};
use mailstore::record::{CollectionRow, MEMBER_RECORDS, ObjectValue, SETTINGS_RECORD};
use mailstore::{Account, StoreError};

use crate::limits::LEFT_OUT_NAMES_MAX;
use crate::one_line;

/// Reports where `live` may show or allow more than `past`. It compares only the settings that `commands` may have changed.
pub(in crate::restore) async fn lost_restrictions(
    directory: &Directory,
    (past, live): (&Account, &Account),
    fork_ms: u64,
    commands: &LostCommands,
    is_list: bool,
) -> anyhow::Result<Option<LeftOut>> {
    let mut names = Vec::new();
    if past.id() == live.id() {
        let shares = directory.given_shares(live.id(), Read::Fresh).await?;
        let shares_all = shares.iter().any(|given| !given.share.rights.is_empty());
        for name in Box::pin(live.shared_with_removed(past, fork_ms, shares_all)).await? {
            names.push(format!("a removal or an edit in {}, which is shared", one_line(&name)));
        }
    }
    if commands.sets_scheduling {
        names.extend(Box::pin(of_calendars(past, live)).await?);
    }
    if is_list {
        names.extend(Box::pin(of_list(past, live, commands)).await?);
    }
    let count = names.len() as u64;
    names.truncate(LEFT_OUT_NAMES_MAX);
    Ok((count > 0).then(|| LeftOut {
        kind: "access change".to_owned(),
        count,
        names,
        reason: "the old site may have shown or allowed less; ask the owner to check this".to_owned(),
        needs_attention: true,
    }))
}

async fn of_calendars(past: &Account, live: &Account) -> Result<Vec<String>, StoreError> {
    let then = past.calendars().list(Freshness::Seen).await?;
    let now = live.calendars().list(Freshness::Latest).await?;
    let mut names = Vec::new();
    if then.scheduling.booking != now.scheduling.booking {
        names.push("the rules for bookings".to_owned());
    }
    let is_transparent = |row: &CollectionRow| row.settings.calendar.as_ref().is_some_and(|it| it.is_transparent);
    for row in &now.collections {
        if !is_transparent(row) && then.get(row.id).is_some_and(is_transparent) {
            names.push(format!(
                "the busy times of the calendar {}",
                one_line(&row.settings.title)
            ));
        }
    }
    Ok(names)
}

async fn of_list(past: &Account, live: &Account, commands: &LostCommands) -> Result<Vec<String>, StoreError> {
    let mut records = Vec::from_iter(commands.list_records.iter().cloned());
    records.retain(|record| record == SETTINGS_RECORD || record.starts_with(MEMBER_RECORDS));
    let (then, now) = (past.list_records(&records).await?, live.list_records(&records).await?);
    let member = |value: Option<ObjectValue>| minicbor::decode::<Member>(&value?.0).ok();
    let is_paused = |member: &Member| member.state == MemberState::Paused;
    let mut names = Vec::new();
    for ((record, then), now) in records.iter().zip(then).zip(now) {
        if record == SETTINGS_RECORD {
            names.extend((then != now).then(|| "the settings, owners and moderators of the list".to_owned()));
        } else if let Some((then, now)) = member(then).zip(member(now))
            && ((then.is_moderated && !now.is_moderated) || (is_paused(&then) && !is_paused(&now)))
        {
            names.push(format!("the moderation or pause of the member {}", now.address));
        }
    }
    Ok(names)
}
