//! Shows who has access to an account, and what a person has access to.

use accounts::shares::{ListedShare, NamedGrant, unavailable_owners, with_grants};
use admin_api::{AccessRow, CollectionName, GetShares, GranteeName, SharesReport};
use cluster_directory::{Read, ShareSummary};
use mail_model::{AccountId, Grantee, SendRight};
use mailstore::record::Collection;
use node_base::clock::now_ms;

use crate::CallContext;
use crate::accounts::find_person;
use crate::failure::ApiError;

pub(crate) async fn show(node: CallContext, call: GetShares) -> Result<SharesReport, ApiError> {
    let (id, account) = find_person(&node, &call.address).await?;
    let given = given(&node, id).await?;
    let received = if account.kind.is_person() {
        let shares = node
            .directory
            .received_shares(Grantee::Account(id), Read::Fresh)
            .await?;
        with_visible_grants(&node, shares).await?
    } else {
        Vec::new()
    };
    let unavailable = &unavailable_owners(&given) | &unavailable_owners(&received);
    let mut report = SharesReport {
        address: account.primary().map(ToString::to_string).unwrap_or_default(),
        is_shared: account.kind.is_shared(),
        given: given.iter().flat_map(|listed| of_share(&node, listed)).collect(),
        received: received.iter().flat_map(|listed| of_share(&node, listed)).collect(),
        unavailable: unavailable.into_iter().map(ToString::to_string).collect(),
    };
    // Older tools fail on a kind of collection that they do not know.
    if !call.knows_calendars {
        for row in report.given.iter_mut().chain(&mut report.received) {
            if let Some(CollectionName::Calendar(title)) = &row.collection {
                row.collection = Some(CollectionName::Book(format!("{title} (calendar)")));
            }
        }
    }
    Ok(report)
}

pub(crate) async fn given(node: &CallContext, owner: AccountId) -> Result<Vec<ListedShare>, ApiError> {
    let shares = node.directory.given_shares(owner, Read::Fresh).await?;
    Ok(with_grants(&node.directory, &node.store, shares).await)
}

/// The folders of an account outside the caller's domains are not shown.
pub(crate) async fn with_visible_grants(
    node: &CallContext,
    shares: Vec<ShareSummary>,
) -> Result<Vec<ListedShare>, ApiError> {
    let (mut visible, mut others) = (Vec::new(), Vec::new());
    for summary in shares {
        if node.view.has_account(&node.directory, summary.owner).await? {
            visible.push(summary)
        } else {
            others.push(summary)
        }
    }
    let mut listed = with_grants(&node.directory, &node.store, visible).await;
    listed.extend(others.into_iter().map(|summary| ListedShare {
        summary,
        grants: Some(Vec::new()),
    }));
    Ok(listed)
}

pub(crate) fn grantee_name(summary: &ShareSummary) -> GranteeName {
    let name = summary.grantee_name.clone();
    match summary.grantee {
        Grantee::Account(_) => GranteeName::Account(name),
        Grantee::Team(_) => GranteeName::Team(name),
        Grantee::Everyone => GranteeName::Everyone,
    }
}

/// The row of a share, and one for each of its grants.
pub(crate) fn of_share(node: &CallContext, listed: &ListedShare) -> Vec<AccessRow> {
    let (summary, share) = (&listed.summary, listed.summary.share);
    let whole = AccessRow {
        owner: summary.owner_address.to_string(),
        grantee: grantee_name(summary),
        collection: None,
        rights: share.rights,
        send: share.send,
        end_date: share.expires_ms.map(|end_ms| node.delivery.zone.day_ending_at(end_ms)),
        is_expired: share.is_expired(now_ms()),
    };
    let part = |grant: &NamedGrant| AccessRow {
        collection: Some(match grant.collection {
            Collection::Mailbox(_) => CollectionName::Folder(grant.name.clone()),
            Collection::Book(_) => CollectionName::Book(grant.name.clone()),
            Collection::Calendar(_) => CollectionName::Calendar(grant.name.clone()),
        }),
        rights: grant.rights,
        send: SendRight::None,
        ..whole.clone()
    };
    let own_line = listed.has_own_line().then(|| whole.clone());
    own_line
        .into_iter()
        .chain(listed.grants.iter().flatten().map(part))
        .collect()
}
