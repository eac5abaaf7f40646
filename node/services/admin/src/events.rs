//! Lists the cluster's journal, which every node has, and the events that this node has not submitted to the journal yet.

use admin_api::{EventRow, ListEvents, ListPendingEvents, Page, Permission, Scope};
use cluster_directory::{Event, Read, Subject};
use node_base::events::EventKind;
use tokio::time::timeout;

use super::CallContext;
use super::failure::ApiError;
use super::limits::JOURNAL_CATCH_UP_TIMEOUT;

pub(super) async fn list(node: CallContext, call: ListEvents) -> Result<Page<EventRow>, ApiError> {
    // An event that has left its node's queue is committed, but this node's replica may lag. Without a quorum, that replica has to do.
    let _ = timeout(JOURNAL_CATCH_UP_TIMEOUT, node.directory.level(Read::Fresh)).await;
    let page = node.directory.events(call.after, call.limit, Read::Local).await?;
    let rows = page.rows.into_iter();
    let rows = rows.map(|entry| row(&node, Some(entry.number), entry.event));
    Ok(Page {
        rows: rows.collect(),
        more: page.has_more,
    })
}

pub(super) async fn list_pending(node: CallContext, _: ListPendingEvents) -> Result<Vec<EventRow>, ApiError> {
    node.local.journal.end_series();
    let events = node.local.journal.pending().into_iter();
    Ok(events.map(|event| row(&node, None, event)).collect())
}

fn row(node: &CallContext, number: Option<u64>, mut event: Event) -> EventRow {
    // What administrators have changed is the subject of the audit log, which has its own permission.
    if (event.kind == EventKind::AdminChange.as_str() || event.kind == EventKind::GroupRecovered.as_str())
        && node.privileges.scope(Permission::Audit) != Some(&Scope::Cluster)
    {
        event.evidence.clear();
    }
    let names = &node.local.names;
    let (about, subject) = match event.subject {
        Subject::Node(node) => ("node", names.node(node)),
        Subject::Shelf(shelf) => ("shelf", names.qualified_shelf(shelf)),
        Subject::Group(group) => ("group", group.to_string()),
        Subject::Replica(replica) => ("replica", replica.to_string()),
    };
    EventRow {
        number,
        time_ms: event.time_ms,
        node: names.node(event.node),
        kind: event.kind,
        about: about.to_owned(),
        subject,
        text: event.text,
        evidence: event.evidence,
    }
}
