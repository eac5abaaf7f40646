//! The members of a mailing list.

use admin_api::Page;
use admin_api::mailing_lists::{
    AddMembers, ChangeMember, DeliveryState, ListMembers, MemberOutcome, MemberRow, NewMember, RemoveMembers,
};
use list_server::AddOutcome;
use mail_model::{Address, TypedAddress};
use mailing_list::limits::MEMBERS_PER_CALL;
use mailing_list::{Member, MemberState};
use node_base::clock::now_ms;

use super::find;
use crate::CallContext;
use crate::failure::{ApiError, address};
use crate::limits::LIST_MEMBER_ROWS_MAX;

pub(super) fn row(member: &Member) -> MemberRow {
    let (mailbox, bounces) = (member.mailbox(), member.bounces.as_ref());
    MemberRow {
        member: NewMember {
            address: mailbox.map_or_else(|| member.address.quoted(), |mailbox| mailbox.to_string()),
            name: member.name().to_owned(),
            state: match member.state {
                MemberState::Active => DeliveryState::Active,
                MemberState::Paused => DeliveryState::Paused,
                MemberState::Disabled => DeliveryState::Disabled,
            },
            is_digest: member.is_digest,
            is_moderated: member.is_moderated,
        },
        is_from_team: member.is_from_team,
        joined_ms: member.joined_ms,
        bounce_days: bounces.map_or(0, |bounces| bounces.days),
        last_bounce_ms: bounces.map(|bounces| bounces.last_ms),
        bounce_reason: bounces.map(|bounces| bounces.reason.clone()),
    }
}

/// `None` if the address is invalid.
fn to_member(new: &NewMember) -> Option<Member> {
    let typed = TypedAddress::parse(&new.address).ok()?;
    let mut member = Member::new(&typed.mailbox, &new.name, now_ms())?;
    member.state = match new.state {
        DeliveryState::Active => MemberState::Active,
        DeliveryState::Paused => MemberState::Paused,
        DeliveryState::Disabled => MemberState::Disabled,
    };
    (member.is_digest, member.is_moderated) = (new.is_digest, new.is_moderated);
    Some(member)
}

fn ensure_batch(count: usize) -> Result<(), ApiError> {
    if count <= MEMBERS_PER_CALL {
        Ok(())
    } else {
        Err(ApiError::refused(format_args!(
            "one call changes at most {MEMBERS_PER_CALL} members"
        )))
    }
}

pub(crate) async fn list(node: CallContext, call: ListMembers) -> Result<Page<MemberRow>, ApiError> {
    let list = find(&node, &call.list).await?;
    let after = call.after.as_deref().map(address).transpose()?;
    let members = list.members(after.as_ref(), LIST_MEMBER_ROWS_MAX).await?;
    Ok(Page {
        more: members.len() >= LIST_MEMBER_ROWS_MAX,
        rows: members.iter().map(row).collect(),
    })
}

pub(crate) async fn add(node: CallContext, call: AddMembers) -> Result<Vec<MemberOutcome>, ApiError> {
    ensure_batch(call.members.len())?;
    let list = find(&node, &call.list).await?;
    let parsed = Vec::from_iter(call.members.iter().map(to_member));
    let valid = Vec::from_iter(parsed.iter().flatten().cloned());
    let mut outcomes = Box::pin(list.add_members(&valid, call.sends_welcome))
        .await?
        .into_iter();
    let outcome = |member: &Option<Member>| match member.as_ref().and_then(|_| outcomes.next()) {
        Some(AddOutcome::Added) => MemberOutcome::Done,
        Some(AddOutcome::Existing) => MemberOutcome::Existing,
        Some(AddOutcome::Banned) => MemberOutcome::Banned,
        Some(AddOutcome::OwnAddress) => MemberOutcome::OwnAddress,
        None => MemberOutcome::Invalid,
    };
    Ok(parsed.iter().map(outcome).collect())
}

pub(crate) async fn remove(node: CallContext, call: RemoveMembers) -> Result<Vec<MemberOutcome>, ApiError> {
    ensure_batch(call.members.len())?;
    let list = find(&node, &call.list).await?;
    let addresses: Vec<Address> = call
        .members
        .iter()
        .map(|member| address(&member.address))
        .collect::<Result<_, _>>()?;
    let were_members = Box::pin(list.remove_members(&addresses)).await?;
    let has_team = !list.settings.get("team").is_empty();
    let mut outcomes = Vec::new();
    for (address, was_member) in addresses.iter().zip(were_members) {
        let stays = was_member && has_team && list.member(address).await.map_err(ApiError::uncertain)?.is_some();
        outcomes.push(match (was_member, stays) {
            (false, _) => MemberOutcome::Absent,
            (true, true) => MemberOutcome::Paused,
            (true, false) => MemberOutcome::Done,
        });
    }
    Ok(outcomes)
}

pub(crate) async fn change(node: CallContext, call: ChangeMember) -> Result<MemberRow, ApiError> {
    let list = find(&node, &call.list).await?;
    let (address, change) = (address(&call.address)?, call.change);
    let apply = move |member: &mut Member| {
        if let Some(name) = &change.name {
            member.set_name(name);
        }
        if let Some(is_paused) = change.is_paused {
            member.set_paused(is_paused);
        }
        member.is_digest = change.is_digest.unwrap_or(member.is_digest);
        member.is_moderated = change.is_moderated.unwrap_or(member.is_moderated);
    };
    let member = Box::pin(list.change_member(&address, apply)).await?;
    Ok(row(&member))
}
