//! Names the members who had left a mailing list at the old site. Only the list server changes members, so they are not removed.

use anyhow::Context;
use cluster_config::admin::LeftOut;
use mailing_list::Member;
use mailstore::Account;
use mailstore::record::MEMBER_RECORDS;

use crate::limits::{LEFT_OUT_NAMES_MAX, RESTORED_MEMBERS_PER_REPLY};

/// Reports the members of the `live` list who had joined by `fork_ms`, and whom the `past` one lacks.
pub(in crate::restore) async fn departed_members(
    past: &Account,
    live: &Account,
    fork_ms: u64,
) -> anyhow::Result<Option<LeftOut>> {
    let (mut addresses, mut after) = (Vec::new(), None::<String>);
    loop {
        let page = live.scan_list_records(MEMBER_RECORDS, after.as_deref(), RESTORED_MEMBERS_PER_REPLY);
        let (names, values): (Vec<_>, Vec<_>) = page.await?.into_iter().unzip();
        let Some(last) = names.last() else { break };
        after = Some(last.clone());
        let kept = past.list_records(&names).await?;
        for (value, kept) in values.iter().zip(kept) {
            let member: Member = minicbor::decode(&value.0).ok().context("a member is invalid")?;
            // The members from a team follow that team.
            if kept.is_none() && member.joined_ms <= fork_ms && !member.is_from_team {
                addresses.push(member.address.to_string());
            }
        }
    }
    let count = addresses.len() as u64;
    addresses.truncate(LEFT_OUT_NAMES_MAX);
    Ok((count > 0).then(|| LeftOut {
        kind: "unsubscription".to_owned(),
        count,
        names: addresses,
        reason: "these members had left at the old site; remove them from the list again".to_owned(),
        needs_attention: true,
    }))
}
