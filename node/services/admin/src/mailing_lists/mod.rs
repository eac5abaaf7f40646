//! Mailing lists: their settings, held posts and archives. `list-server` does the work.

pub(super) mod import;
pub(super) mod members;

use admin_api::Done;
use admin_api::mailing_lists::{
    ChangeList, CreateList, GetList, HeldPostRow, HeldReport, ListHeld, ListLists, ListRow, ListSummary, Moderate,
    Moderation, PostName, RemovePost, SendDigest, SettleRestored,
};
use cluster_directory::{Account, AccountState, Read};
use list_server::{Decision, HeldPost, List, ListError, Missing, OldUrl};
use mail_model::{AccountId, GroupId};
use mailing_list::SETTINGS;

use super::failure::{ApiError, address, new_address};
use super::{CallContext, domain_limits};

impl From<ListError> for ApiError {
    fn from(error: ListError) -> Self {
        match error {
            ListError::Store(error) => error.into(),
            ListError::Create(error) => error.into(),
            error if error.is_temporary() => Self::unavailable(error),
            error => Self::refused(error),
        }
    }
}

/// `None` if the address is free for a list. Refuses an address that belongs to a person, or to a disabled list.
async fn try_find(node: &CallContext, text: &str) -> Result<Option<List>, ApiError> {
    let address = address(text)?;
    if let Some(list) = Box::pin(node.lists.find(&address, Read::Fresh)).await? {
        node.checked.confirm(list.account.id())?;
        return Ok(Some(list));
    }
    let Some(id) = node.directory.account_of(&address, Read::Local).await? else {
        return Ok(None);
    };
    match node.directory.account(id, Read::Local).await? {
        Some(account) if !account.kind.is_list() => Err(ApiError::refused(format_args!(
            "{address} is the account of a person, not a mailing list"
        ))),
        Some(account) if account.state == AccountState::Disabled => Err(ApiError::refused(format_args!(
            "the mailing list {address} is disabled: holdfast account enable {address} enables it"
        ))),
        _ => Ok(None),
    }
}

async fn find(node: &CallContext, text: &str) -> Result<List, ApiError> {
    try_find(node, text).await?.ok_or_else(|| {
        ApiError::not_found(format_args!(
            "there is no mailing list {text}: holdfast mailing-list list shows all"
        ))
    })
}

/// Has the worker look at a list that is active again. If that fails, the next change of the list does it.
pub(super) async fn wake(node: &CallContext, account: AccountId, group: GroupId) {
    let handle = node.store.account(account, group);
    if let Err(error) = Box::pin(handle.change_list(Default::default(), None)).await {
        tracing::warn!(%account, %error, "failed to resume the work of a mailing list");
    }
}

async fn row(list: &List) -> Result<ListRow, ApiError> {
    let status = list.status().await?;
    let keys = SETTINGS.iter().map(|setting| setting.key);
    Ok(ListRow {
        address: list.address().to_string(),
        addresses: list.addresses.iter().map(ToString::to_string).collect(),
        url: list.links.url(""),
        members: list.member_count,
        settings: keys
            .map(|key| (key.to_owned(), list.settings.get(key).to_owned()))
            .collect(),
        incoming: status.incoming,
        held: status.held,
        requests: status.requests,
        outgoing: status.outgoing,
        digest: status.digest,
        restored: status.restored,
    })
}

pub(super) async fn list(node: CallContext, call: ListLists) -> Result<Vec<ListSummary>, ApiError> {
    let (view, after) = (&*node.view, call.after.as_deref());
    let is_wanted = |address: &str, account: &Account| Some(address) > after && view.has_addresses(&account.addresses);
    let count = call.limit.unwrap_or(usize::MAX);
    let lists = Box::pin(node.lists.first(count, &is_wanted, Read::Fresh)).await?;
    let summary = |(address, list): (String, Option<List>)| {
        let list = list.as_ref();
        ListSummary {
            address,
            members: list.map(|list| list.member_count),
            description: list.map(|list| list.settings.get("description").to_owned()),
            archive: list.map(|list| list.settings.get("archive").to_owned()),
            is_paused: list.map(|list| list.settings.is_on("paused")),
        }
    };
    Ok(lists.into_iter().map(summary).collect())
}

pub(super) async fn get(node: CallContext, call: GetList) -> Result<Option<ListRow>, ApiError> {
    match try_find(&node, &call.list).await? {
        Some(list) => Ok(Some(row(&list).await?)),
        None => Ok(None),
    }
}

pub(super) async fn create(node: CallContext, call: CreateList) -> Result<ListRow, ApiError> {
    let address = new_address(&call.address)?;
    if try_find(&node, &call.address).await?.is_some() {
        return Err(ApiError::refused(format_args!(
            "the mailing list {address} exists already: holdfast mailing-list set changes it"
        )));
    }
    let _reservation = domain_limits::reserve(&node, &[], std::slice::from_ref(&address)).await?;
    let list = Box::pin(node.lists.create(&address, &call.settings)).await?;
    tracing::info!(account = %list.account.id(), "mailing list created");
    row(&list).await.map_err(ApiError::uncertain)
}

pub(super) async fn change(node: CallContext, call: ChangeList) -> Result<Done, ApiError> {
    let mut list = find(&node, &call.list).await?;
    Box::pin(list.change_settings(&call.settings)).await?;
    Ok(Done {})
}

pub(super) async fn held(node: CallContext, call: ListHeld) -> Result<HeldReport, ApiError> {
    let list = find(&node, &call.list).await?;
    let posts = list.held().await?;
    let requests = list.requests().await?;
    let row = |post: HeldPost| HeldPostRow {
        number: post.number.get(),
        held_ms: post.held_ms,
        reason: post.reason,
        author: post.author.as_ref().map(ToString::to_string),
        is_proven: post.is_proven,
        subject: post.subject,
        bytes: post.bytes,
        is_for_owners: post.is_for_owners,
    };
    Ok(HeldReport {
        posts: posts.into_iter().map(row).collect(),
        requests: requests.iter().map(members::row).collect(),
    })
}

pub(super) async fn moderate(node: CallContext, call: Moderate) -> Result<Done, ApiError> {
    let list = find(&node, &call.list).await?;
    let Ok(number) = call.item.parse::<u32>() else {
        if call.decision == Moderation::Discard {
            return Err(ApiError::refused(
                "name a held post by its number; a request to join is approved or rejected",
            ));
        }
        let address = address(&call.item)?;
        Box::pin(list.decide_request(&address, call.decision == Moderation::Approve)).await?;
        return Ok(Done {});
    };
    let posts = list.held().await?;
    let post = posts.into_iter().find(|post| post.number.get() == number);
    let post = post.ok_or(ListError::NotFound(Missing::HeldPost))?;
    let decision = match call.decision {
        Moderation::Approve => Decision::Approve,
        Moderation::Reject(reason) => Decision::Reject(reason),
        Moderation::Discard => Decision::Discard,
    };
    Box::pin(list.moderate(&post, &decision)).await?;
    Ok(Done {})
}

pub(super) async fn send_digest(node: CallContext, call: SendDigest) -> Result<usize, ApiError> {
    let list = find(&node, &call.list).await?;
    Ok(Box::pin(list.send_digest()).await?)
}

pub(super) async fn remove_post(node: CallContext, call: RemovePost) -> Result<Done, ApiError> {
    let list = find(&node, &call.list).await?;
    let id = match call.post {
        PostName::Id(id) => Some(id),
        PostName::OldPage(number) => list.old_url(&OldUrl::Page(number)).await?,
    };
    let id = id.ok_or(ListError::NotFound(Missing::Post))?;
    Box::pin(list.remove_post(&id)).await?;
    Ok(Done {})
}

pub(super) async fn settle_restored(node: CallContext, call: SettleRestored) -> Result<usize, ApiError> {
    let list = find(&node, &call.list).await?;
    Ok(Box::pin(list.settle_restored(call.sends)).await?)
}
