//! Finds the members that a mailing list has lost. The tool adds them to a list or writes them to a file, if it is asked to.

use cluster_config::admin::{FormerMember, LeftOut, RestoredAccount};
use mailing_list::{Member, MemberState};
use mailstore::StoreError;
use mailstore::front::Freshness;
use mailstore::record::{MEMBER_RECORDS, SETTINGS_RECORD};

use super::{Findings, Reason, Side};
use crate::limits::RESTORED_MEMBERS_PER_REPLY;
use crate::restore::former_holders::FormerHolders;

const NOT_ADDED: Reason =
    Reason::Note("they may have left on purpose; --members-csv FILE exports them, and --in-place --to LIST adds them");
const ACCOUNT_REMOVED: Reason =
    Reason::Note("their accounts are removed, and their addresses may belong to others now");

/// Names in `row` the members of `past` that `live` lacks, and returns them.
pub(in crate::restore) async fn compare_members(
    past: Side<'_>,
    live: Side<'_>,
    holders: &FormerHolders,
    row: &mut RestoredAccount,
) -> anyhow::Result<Vec<FormerMember>> {
    let has_level = |side: Side<'_>| side.store.supports_mailing_lists(side.account.group());
    row.is_list = Some(false);
    if !has_level(past) || past.account.list_state(Freshness::Latest).await?.0.members == 0 {
        return Ok(Vec::new());
    }
    let is_list = has_level(live) && live.account.list_records(&[SETTINGS_RECORD.to_owned()]).await?[0].is_some();
    row.is_list = Some(is_list);
    let (mut findings, mut members, mut after) = (Findings::default(), Vec::new(), None::<String>);
    loop {
        let page = (past.account).scan_list_records(MEMBER_RECORDS, after.as_deref(), RESTORED_MEMBERS_PER_REPLY);
        let (names, values): (Vec<_>, Vec<_>) = page.await?.into_iter().unzip();
        let Some(last) = names.last() else { break };
        after = Some(last.clone());
        let present = if is_list {
            live.account.list_records(&names).await?
        } else {
            vec![None; names.len()]
        };
        for (value, present) in values.iter().zip(present) {
            if present.is_some() {
                continue;
            }
            let member = minicbor::decode::<Member>(&value.0);
            let mut member =
                member.map_err(|error| StoreError::Inconsistent(format!("a member is invalid: {error}")))?;
            let Some(address) = holders.present_address(&member).await? else {
                findings.add(LeftOut::MEMBER, ACCOUNT_REMOVED, &member.address.to_string());
                continue;
            };
            if address != member.address {
                member = member.with_address(address);
                let name = [format!("{MEMBER_RECORDS}{}", member.key())];
                if is_list && live.account.list_records(&name).await?[0].is_some() {
                    continue;
                }
            }
            let member = former_member(&member);
            findings.add(LeftOut::MEMBER, NOT_ADDED, &member.address);
            members.push(member);
        }
    }
    row.left_out.extend(findings.0);
    Ok(members)
}

fn former_member(member: &Member) -> FormerMember {
    FormerMember {
        address: (member.mailbox()).map_or_else(|| member.address.quoted(), |mailbox| mailbox.to_string()),
        name: member.name().to_owned(),
        is_paused: member.state == MemberState::Paused,
        is_disabled: member.state == MemberState::Disabled,
        is_digest: member.is_digest,
        is_moderated: member.is_moderated,
        is_from_team: member.is_from_team,
        joined_ms: member.joined_ms,
    }
}
