//! The new addresses of people who have left.

use admin_api::{Done, ListMoved, MovedRow, Page, SetMoved};
use cluster_directory::Read;
use mail_model::Address;

use super::CallContext;
use super::failure::{ApiError, address, new_address};
use super::view::View;

pub(super) async fn set(node: CallContext, call: SetMoved) -> Result<Done, ApiError> {
    let address = address(&call.address)?;
    let moved_to = call.moved_to.as_deref().map(new_address).transpose()?;
    if moved_to.as_ref() == Some(&address) {
        return Err(ApiError::refused("the new address is the same as the old one"));
    }
    node.directory
        .change(cluster_directory::SetMoved { address, moved_to })
        .await?;
    tracing::info!(
        address = call.address,
        moved_to = call.moved_to,
        "moved address changed"
    );
    Ok(Done {})
}

pub(super) async fn list(node: CallContext, call: ListMoved) -> Result<Page<MovedRow>, ApiError> {
    let after = call.after.as_deref().map(address).transpose()?;
    let read = |after| node.directory.moved(after, Read::Fresh);
    let key = |(old, _): &(Address, Address)| old.clone();
    let is_shown = |view: &View, (old, _): &(Address, Address)| view.has_domain(old.domain());
    let page = node.view.filtered_page(after, read, key, is_shown).await?;
    let row = |(old, new): &(Address, Address)| MovedRow {
        address: old.to_string(),
        moved_to: new.to_string(),
    };
    Ok(Page {
        rows: page.rows.iter().map(row).collect(),
        more: page.has_more,
    })
}
