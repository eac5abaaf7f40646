//! Finds accounts and aliases by a part of an address or a name.

use admin_api::{AddressKind, FoundAddress, Page, SearchAddresses};
use cluster_directory::{AddressSearch, Read};

use super::failure::{ApiError, address};
use super::{CallContext, accounts, aliases};

pub(super) async fn addresses(node: CallContext, call: SearchAddresses) -> Result<Page<FoundAddress>, ApiError> {
    let search = AddressSearch {
        text: call.text,
        domains: node.view.domain_list(),
        after: call.after.as_deref().map(address).transpose()?,
    };
    let mut rows = Vec::new();
    let more = match call.kind {
        AddressKind::Account => {
            let page = node.directory.search_accounts(search, Read::Fresh).await?;
            for (address, id) in page.rows {
                let summary = node.directory.account_summary(id, Read::Local).await?;
                let summary = summary.filter(|summary| node.view.has_addresses(&summary.addresses));
                rows.extend(summary.map(|summary| FoundAddress {
                    address: address.to_string(),
                    account: Some(accounts::row(&node, &summary)),
                    targets: Vec::new(),
                }));
            }
            page.has_more
        }
        AddressKind::Alias => {
            let page = node.directory.search_aliases(search, Read::Fresh).await?;
            for summary in page.rows {
                let alias = aliases::row(&node, summary).await?;
                rows.push(FoundAddress {
                    address: alias.address,
                    account: None,
                    targets: alias.targets,
                });
            }
            page.has_more
        }
    };
    Ok(Page { rows, more })
}
