//! Restores mail from an archive (DESIGN D31). Requests are validated as far as possible before a job starts.

use std::collections::BTreeMap;

use admin_api::{
    Call, Done, GetLabel, GetRestore, LabelRow, ListRestores, RestoreReport, RestoreRow, StartCalendarsRestore,
    StartContactsRestore, StartRestore, StopRestore, Subject,
};
use backup::{Authorize, Job, LiveArchive, Unattended};
use backup_archive::destination::{Address, Credential, connect};
use backup_archive::{Archive, ArchiveError, Reader};
use cluster_config::limits::RESTORED_DAYS_MAX;
use delivery::security_notice::SecurityChange;
use mail_model::MailboxName;
use mailstore::front::RestoreFilter;
use node_base::clock::now_ms;

use super::authorize::authorize;
use super::failure::{ApiError, address};
use super::owner_notice::tell_owner;
use super::{CallContext, Identity, accounts, job_access};

pub(super) async fn label(node: CallContext, call: GetLabel) -> Result<LabelRow, ApiError> {
    let label = open(&node, &call).await?.label().clone();
    Ok(LabelRow {
        cluster: label.cluster.0,
        key: label.key.0,
        sealed_key: label.sealed_key,
        sealed_authority_key: label.sealed_authority_key,
    })
}

pub(super) async fn start(node: CallContext, call: StartRestore) -> Result<u64, ApiError> {
    start_job(node, call, RestoreFilter::default()).await
}

pub(super) async fn start_contacts(node: CallContext, call: StartContactsRestore) -> Result<u64, ApiError> {
    let books = RestoreFilter {
        only_books: Some(call.books),
        ..RestoreFilter::default()
    };
    start_job(node, without_mail(call.restore, "contacts")?, books).await
}

pub(super) async fn start_calendars(node: CallContext, call: StartCalendarsRestore) -> Result<u64, ApiError> {
    let calendars = RestoreFilter {
        only_calendars: Some(call.calendars),
        ..RestoreFilter::default()
    };
    start_job(node, without_mail(call.restore, "calendars")?, calendars).await
}

fn without_mail(mut call: StartRestore, what: &str) -> Result<StartRestore, ApiError> {
    let order = &mut call.order;
    if !order.folders.is_empty() || order.from.is_some() || order.subject.is_some() || order.with_members {
        return Err(ApiError::refused(format_args!(
            "a restore of {what} selects no mail and no members"
        )));
    }
    order.in_place = true;
    Ok(call)
}

/// `collections` may select address books or calendars in place of mail.
async fn start_job(node: CallContext, call: StartRestore, collections: RestoreFilter) -> Result<u64, ApiError> {
    let access_ended = Box::pin(job_access::watch(&node)).await?;
    let order = call.order;
    if !(1..=RESTORED_DAYS_MAX).contains(&order.keep_days) {
        let text = format_args!("restored folders stay for 1 to {RESTORED_DAYS_MAX} days");
        return Err(ApiError::refused(text));
    }
    if let Some(to) = &order.to {
        if order.accounts.as_ref().is_none_or(|accounts| accounts.len() != 1) {
            return Err(ApiError::refused("--to takes the mail of one account"));
        }
        accounts::find(&node, to).await?;
    }
    if order.with_members && order.accounts.as_ref().is_none_or(|accounts| accounts.len() != 1) {
        return Err(ApiError::refused("a restore reports the members of one list"));
    }
    let name =
        |text: &String| MailboxName::new(text).map_err(|error| ApiError::refused(format_args!("{text:?}: {error}")));
    let addresses = |texts: &Vec<String>| texts.iter().map(|text| address(text)).collect::<Result<_, _>>();
    let key = call.key_password.0.parse().map_err(ApiError::refused)?;
    let snapshot = super::backup::current_state(&node).await?;
    let destination: Address = call.archive.place.parse().map_err(ApiError::refused)?;
    let is_own_archive = snapshot
        .state
        .backup
        .destination
        .as_ref()
        .map(|configured| &configured.address)
        == Some(&destination.without_versions().to_string());
    // A browser may be closed at any time. The results of one account are small enough to keep.
    let unattended = match (&node.caller.identity, order.accounts.as_deref()) {
        (Identity::Person { .. }, Some([address])) => Some(Unattended {
            address: address.clone(),
            started_by: node.caller.name.clone(),
            started_ms: now_ms(),
        }),
        _ => None,
    };
    let notifier = node.clone();
    let job = Job {
        authorize: (!node.caller.is_certificate()).then(|| authorizer(node.clone())),
        notify_owner: Box::new(move |owner, to| {
            let (node, change) = (notifier.clone(), SecurityChange::RestoredInto(to.to_string()));
            Box::pin(async move { tell_owner(&node, owner, change).await })
        }),
        stalled: if is_own_archive {
            snapshot.stalled_groups()
        } else {
            BTreeMap::new()
        },
        live: is_own_archive.then(|| LiveArchive {
            state: snapshot.state.clone(),
            replicator: node.local.replicator.clone(),
        }),
        accounts: order.accounts.as_ref().map(addresses).transpose()?,
        to: order.to.as_deref().map(address).transpose()?,
        filter: RestoreFilter {
            folders: order.folders.iter().map(name).collect::<Result<_, _>>()?,
            from: order.from.clone(),
            subject: order.subject.clone(),
            ..collections
        },
        reader: Reader::new(open(&node, &call.archive).await?, key).map_err(ApiError::refused)?,
        directory: node.directory.clone(),
        store: node.store.clone(),
        scheduling: node.scheduling(),
        spec: order,
    };
    let started = node.restores.start(job, unattended, access_ended);
    started.ok_or_else(|| ApiError::unavailable("too many restores are queued on this node"))
}

/// Repeats the check of the call for an account that the job has found in the archive.
fn authorizer(node: CallContext) -> Authorize {
    Box::new(move |account| {
        let (mut node, subjects) = (node.clone(), Subject::AccountId(account.0).into());
        Box::pin(async move {
            let outcome = authorize(&mut node, &StartRestore::INFO, &subjects).await;
            outcome.map_err(|error| anyhow::anyhow!("{error}"))
        })
    })
}

pub(super) async fn report(node: CallContext, call: GetRestore) -> Result<RestoreReport, ApiError> {
    let report = node.restores.report(call);
    report.ok_or_else(no_such_job)
}

pub(super) async fn list(node: CallContext, _: ListRestores) -> Result<Vec<RestoreRow>, ApiError> {
    let row = |(job, origin, is_over): (u64, Unattended, bool)| RestoreRow {
        job,
        address: origin.address,
        started_by: origin.started_by,
        started_ms: origin.started_ms,
        is_over,
    };
    Ok(node.restores.unattended().into_iter().map(row).collect())
}

pub(super) async fn stop(node: CallContext, call: StopRestore) -> Result<Done, ApiError> {
    node.restores.stop(call.job).then_some(Done {}).ok_or_else(no_such_job)
}

fn no_such_job() -> ApiError {
    ApiError::refused("the node has ended the restore, or was restarted")
}

/// Opens the archive. Another node may be able to reach a backup destination that this node cannot.
pub(super) async fn open(node: &CallContext, call: &GetLabel) -> Result<Archive, ApiError> {
    let destination: Address = call.place.parse().map_err(ApiError::refused)?;
    // Anybody else could make the node read its own files, connect anywhere, or restore from an archive that they have made.
    let is_free_to_choose = node.caller.is_certificate();
    // Older versions include what `prune` has deleted.
    if destination.reads_versions() && !is_free_to_choose {
        return Err(ApiError::forbidden(
            "reading the older versions in a bucket needs a certificate",
        ));
    }
    let credential = match (&call.place_password, &destination) {
        (Some(_), _) if !is_free_to_choose => {
            return Err(ApiError::forbidden(
                "another place than that of the cluster's backup needs a certificate",
            ));
        }
        (Some(text), _) => {
            serde_json::from_str(&text.0).map_err(|_| ApiError::refused("the credential cannot be read"))?
        }
        (None, Address::Dir(_)) if is_free_to_choose => Credential::default(),
        (None, _) => {
            let configured = backup::configured_destination(&node.local, &node.directory).await;
            let configured = configured
                .map_err(ApiError::unavailable)?
                .filter(|(configured_address, _)| *configured_address == destination.without_versions());
            let not_configured = || {
                ApiError::refused(format_args!(
                    "the cluster does not write to {destination}: give the options of the place"
                ))
            };
            configured.ok_or_else(not_configured)?.1
        }
    };
    let opened = Archive::open(connect(&destination, &credential).map_err(ApiError::refused)?).await;
    opened.map_err(|error| {
        let text = format!("node {} failed to open {destination}: {error}", node.local.name);
        match error {
            ArchiveError::Place(_) | ArchiveError::NoArchive => ApiError::unavailable(text),
            _ => ApiError::refused(text),
        }
    })
}
