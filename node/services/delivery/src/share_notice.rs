//! Mails a person when a delegate shares their folders or address books. A shared account has no owner to tell.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::{Read, ShareSummary, Unavailable};
use futures::future::BoxFuture;
use mail_model::{AccountId, Grantee};
use node_base::share_reporter::ShareReporter;

use crate::DeliveryContext;
use crate::security_notice::{ChangedBy, NamedGrantee, SecurityChange, report_change};

impl ShareReporter for DeliveryContext {
    fn report(
        self: Arc<Self>,
        owner: AccountId,
        delegate: AccountId,
        grantees: BTreeSet<Grantee>,
    ) -> BoxFuture<'static, ()> {
        Box::pin(async move {
            if let Err(error) = mail_owner(&self, owner, delegate, &grantees).await {
                tracing::warn!(account = %owner, %error, "failed to tell the owner of an account about a new grant");
            }
        })
    }
}

async fn mail_owner(
    context: &Arc<DeliveryContext>,
    owner: AccountId,
    delegate: AccountId,
    grantees: &BTreeSet<Grantee>,
) -> Result<(), Unavailable> {
    let directory = &context.directory;
    let record = directory.account(owner, Read::Local).await?;
    if record.is_none_or(|record| !record.kind.is_person()) {
        return Ok(());
    }
    let record = directory.account(delegate, Read::Local).await?;
    let address = record.and_then(|record| record.primary().map(ToString::to_string));
    let mut shares = directory.given_shares(owner, Read::Fresh).await?;
    shares.retain(|summary| grantees.contains(&summary.grantee));
    let change = SecurityChange::Grants(shares.into_iter().map(named_grantee).collect());
    report_change(context, owner, change, ChangedBy::Delegate(address.unwrap_or_default())).await;
    Ok(())
}

fn named_grantee(summary: ShareSummary) -> NamedGrantee {
    match summary.grantee {
        Grantee::Account(_) => NamedGrantee::Person(summary.grantee_name),
        Grantee::Team(_) => NamedGrantee::Team(summary.grantee_name),
        Grantee::Everyone => NamedGrantee::Everyone,
    }
}
