//! Groups: their replicas, and the accounts that depend on them.

use admin_api::{AccountRow, Call, ListAccounts};
use inspect::amounts;
use inspect::cluster_status::{ClusterStatus, GroupFailure, GroupStatus, NodeState, ReplicaState, ReplicaStatus};

use super::view::{Cell, Note, Page, Part, Section, Tone};
use super::visit::{Fault, Visit};
use super::{Shown, events, nodes};
use crate::limits::{CONSOLE_GROUP_SCAN_CALLS_MAX, CONSOLE_ROWS_MAX};

pub(super) async fn list(visit: Visit) -> Shown {
    let status = nodes::status(&visit).await?;
    let skipped = visit.input.number("after")?.unwrap_or(0_usize);
    let mut groups = Vec::from_iter(&status.groups);
    groups.sort_by_key(|group| match state(&status, group).0 {
        Tone::Bad => 0,
        Tone::Warning => 1,
        Tone::Good | Tone::Plain => 2,
    });
    let end = skipped.saturating_add(CONSOLE_ROWS_MAX);
    let next = (groups.len() > end).then(|| end.to_string());
    let shown = groups.into_iter().take(end).skip(skipped);
    let section = Section::plain()
        .with(table(&status, shown, "There are no further groups."))
        .with(Part::next_page("/groups", &[], next));
    Ok(Page::new("Groups")
        .subtitle("Each group stores a share of the accounts on several shelves. Groups with a problem come first.")
        .with(section))
}

pub(super) fn table<'a>(status: &ClusterStatus, groups: impl Iterator<Item = &'a GroupStatus>, if_empty: &str) -> Part {
    let row = |group: &GroupStatus| {
        let (tone, text) = state(status, group);
        let place = |replica: &ReplicaStatus| match replica.state {
            ReplicaState::Down => format!("{}/{} (down)", replica.node, replica.shelf),
            _ => format!("{}/{}", replica.node, replica.shelf),
        };
        vec![
            link(group.group).detail(if group.group == 0 { "the directory" } else { "" }),
            tone.cell(text),
            group.leader.as_deref().unwrap_or("none").into(),
            Vec::from_iter(group.replicas.iter().map(place)).join(", ").into(),
        ]
    };
    Part::table(&["Group", "State", "Leader", "Replicas"], groups.map(row), if_empty)
}

fn link(group: u32) -> Cell {
    Cell::link(
        &format!("Group {group}"),
        "/groups/show",
        &[("group", &group.to_string())],
    )
}

fn state(status: &ClusterStatus, group: &GroupStatus) -> (Tone, &'static str) {
    let is_building = group.is_changing || group.replicas.iter().any(|replica| replica.is_catching_up);
    match status.failure_of(group) {
        Some(GroupFailure::Down) => (Tone::Bad, "Down"),
        Some(GroupFailure::CatchingUp) => (Tone::Bad, "Accepts no changes"),
        Some(GroupFailure::Full) => (Tone::Bad, "Full"),
        None if group.has_replica_down() => (Tone::Warning, "Lacks a replica"),
        None if is_building || group.is_under_replicated() => (Tone::Warning, "Building a replica"),
        None => (Tone::Good, "Healthy"),
    }
}

pub(super) async fn show(visit: Visit) -> Shown {
    let number = visit.input.id("group")?;
    let status = nodes::status(&visit).await?;
    let group = status.groups.iter().find(|group| u64::from(group.group) == number);
    let group = group.ok_or_else(|| Fault::not_found("There is no such group."))?;
    let (tone, text) = state(&status, group);
    let effect = match (group.group, status.failure_of(group)) {
        (0, _) => "This group stores the accounts and the settings, but no mail.".to_owned(),
        (_, Some(failure)) => format!("Its accounts {}.", failure.effect()),
        (_, None) => "Its accounts can read and receive mail.".to_owned(),
    };
    let replicas = group.replicas.iter().map(|replica| replica_row(&status, replica));
    let replicas = Part::table(&["Shelf", "Role"], replicas, "No node that answers has a replica.");
    let subject = number.to_string();
    let (accounts, history) = tokio::join!(
        accounts(&visit, group.group),
        events::history(&visit, "group", &subject)
    );
    Ok(Page::new(&format!("Group {number}"))
        .with(Section::plain().with(Note::new(tone, text, &effect)))
        .with(Section::new("Replicas").with(replicas))
        .with(accounts)
        .with(history))
}

fn replica_row(status: &ClusterStatus, replica: &ReplicaStatus) -> Vec<Cell> {
    let role = match replica.state {
        ReplicaState::Down => Tone::Bad.cell("Down"),
        _ if replica.is_catching_up => Tone::Warning.cell("Catching up"),
        ReplicaState::Leader => "Leader".into(),
        ReplicaState::Follower => "Follower".into(),
        ReplicaState::Learner => "Follower without a vote".into(),
    };
    let rest = replica.bytes_left.zip(replica.seconds_left).map(|(bytes, seconds)| {
        let (bytes, time) = (amounts::bytes(bytes), amounts::duration(seconds));
        format!("about {bytes} left, ends in about {time}")
    });
    let mut shelf = Cell::from(format!("{}/{}", replica.node, replica.shelf));
    // Only its own node can show a shelf.
    if (status.nodes.iter()).any(|node| node.name == replica.node && node.state != NodeState::Down) {
        shelf = shelf.leading_to("/nodes/shelf", &[("node", &replica.node), ("shelf", &replica.shelf)]);
    }
    vec![shelf, role.detail(&rest.unwrap_or_default())]
}

/// `None` for the directory, and for people who may not see accounts.
async fn accounts(visit: &Visit, group: u32) -> Option<Section> {
    if group == 0 || !visit.allows(&ListAccounts::INFO) {
        return None;
    }
    let section = Section::new("Accounts");
    let (accounts, last) = match find_accounts(visit, group).await {
        Ok(found) => found,
        Err(fault) => return Some(section.with(fault.note())),
    };
    let rows = accounts.iter().map(|account| {
        let address = account.addresses.first().map_or("", String::as_str);
        vec![
            Cell::address(address, "/accounts/show"),
            account.details.name.clone().into(),
        ]
    });
    let if_empty = match last {
        Some(_) => "None of the accounts that were searched so far is in this group.",
        None => "It has no further accounts.",
    };
    let next = Part::next_page(
        "/groups/show",
        &[("group", &group.to_string())],
        last.map(|id| id.to_string()),
    );
    Some(
        section
            .with(Part::table(&["Address", "Name"], rows, if_empty))
            .with(next),
    )
}

/// Returns some accounts of a group, and the id after which the search continues. The directory has no index by group.
async fn find_accounts(visit: &Visit, group: u32) -> Result<(Vec<AccountRow>, Option<u64>), Fault> {
    let (mut found, mut after) = (Vec::new(), visit.input.number("after")?);
    for _ in 0..CONSOLE_GROUP_SCAN_CALLS_MAX {
        let page = visit.call(&ListAccounts { after }).await?;
        after = page.rows.last().filter(|_| page.more).map(|row| row.account);
        found.extend(page.rows.into_iter().filter(|row| row.group == group));
        if after.is_none() || found.len() >= CONSOLE_ROWS_MAX {
            break;
        }
    }
    Ok((found, after))
}
