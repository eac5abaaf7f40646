//! Gives back the members that a mailing list has lost: as a CSV file, or by adding them to a list. The list applies its bans and
//! limits as for `mailing-list member add`, and sends no welcome.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::Path;

use admin_api::mailing_lists::{AddMembers, DeliveryState, MemberOutcome, MemberRow, NewMember};
use admin_api::{FormerMember, LeftOut, RestoredAccount};
use anyhow::{Context, ensure};
use mailing_list::limits::MEMBERS_PER_CALL;

use crate::admin_client::{AdminClient, CallError};
use crate::command::mailbox::deleted::counted;
use crate::command::mailing_list::{member_table, members::refusal};
use crate::command::{Global, note};
use crate::limits::IMPORT_ERRORS_SHOWN_MAX;

/// Writes `members` to `file`, and adds them to the receiving list if `adds` is set. Updates the report of the account.
pub(super) fn deliver(
    global: &Global,
    client: &AdminClient,
    (file, adds): (Option<&Path>, bool),
    account: &mut RestoredAccount,
    members: &[FormerMember],
) -> anyhow::Result<()> {
    let mut rows = Vec::from_iter(members.iter().map(member_row));
    if let Some(path) = file {
        ensure!(
            account.is_list.is_some(),
            "--members-csv needs release 0.23.0 on the node: upgrade it"
        );
        let written = File::create_new(path).map_err(anyhow::Error::from).and_then(|file| {
            member_table::write_csv(&file, &rows)?;
            Ok(file.sync_all()?)
        });
        written.with_context(|| format!("write {}", path.display()))?;
        account.left_out.retain(|row| row.kind != LeftOut::MEMBER);
        if !global.quiet {
            let (path, members) = (path.display(), counted(rows.len() as u64, "member"));
            note(&format!(
                "{path} has the {members} that the list lacks; holdfast mailing-list member add --file reads it"
            ));
        }
    }
    // The team decides on these. Added by hand, they would stay in the list after they have left it.
    let team_members = Vec::from_iter(
        rows.extract_if(.., |row| row.is_from_team)
            .map(|row| row.member.address),
    );
    if let Some(list) = account
        .to
        .clone()
        .filter(|_| adds && account.is_list == Some(true) && !rows.is_empty())
    {
        account.has_changed = true;
        let added = global.block_on(add_and_compare(client, &list, &rows))?;
        let (added, absent) = added.with_context(|| format!("add the members to {list}"))?;
        account.added_members = added;
        account.left_out.retain(|row| row.kind != LeftOut::MEMBER);
        account.left_out.extend((!absent.is_empty()).then(|| LeftOut {
            kind: LeftOut::MEMBER.to_owned(),
            count: absent.len() as u64,
            names: absent.into_iter().take(IMPORT_ERRORS_SHOWN_MAX).collect(),
            reason: format!("not in {list} after the restore"),
            needs_attention: true,
        }));
        account.left_out.extend((!team_members.is_empty()).then(|| LeftOut {
            kind: LeftOut::MEMBER.to_owned(),
            count: team_members.len() as u64,
            names: team_members.into_iter().take(IMPORT_ERRORS_SHOWN_MAX).collect(),
            reason: "no longer in the team that the list follows".to_owned(),
            needs_attention: false,
        }));
    }
    Ok(())
}

/// Returns how many were added, and describes those that the list does not have afterwards.
async fn add_and_compare(
    client: &AdminClient,
    list: &str,
    rows: &[MemberRow],
) -> Result<(u64, Vec<String>), CallError> {
    let (mut added, mut refusals) = (0, BTreeMap::new());
    for batch in rows.chunks(MEMBERS_PER_CALL) {
        let call = AddMembers {
            list: list.to_owned(),
            members: batch.iter().map(|row| row.member.clone()).collect(),
            sends_welcome: false,
        };
        for (row, outcome) in batch.iter().zip(client.call_with_retries(&call).await?) {
            added += u64::from(outcome == MemberOutcome::Done);
            refusals.extend(refusal(&row.member.address, outcome).map(|text| (&row.member.address, text)));
        }
    }
    let present = member_table::fetch_sorted(client, list).await?;
    let present = BTreeSet::from_iter(present.iter().map(|row| row.member.address.to_lowercase()));
    let addresses = rows.iter().map(|row| &row.member.address);
    let absent = addresses.filter(|address| !present.contains(&address.to_lowercase()));
    Ok((
        added,
        absent
            .map(|address| refusals.get(address).unwrap_or(address).clone())
            .collect(),
    ))
}

fn member_row(member: &FormerMember) -> MemberRow {
    let state = match (member.is_disabled, member.is_paused) {
        (true, _) => DeliveryState::Disabled,
        (false, true) => DeliveryState::Paused,
        (false, false) => DeliveryState::Active,
    };
    MemberRow {
        member: NewMember {
            address: member.address.clone(),
            name: member.name.clone(),
            state,
            is_digest: member.is_digest,
            is_moderated: member.is_moderated,
        },
        is_from_team: member.is_from_team,
        joined_ms: member.joined_ms,
        ..MemberRow::default()
    }
}
