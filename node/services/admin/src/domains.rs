//! Domains and domain aliases.

use admin_api::{AddDomain, DomainRow, Done, ListDomains, Page, RemoveDomain};
use cluster_directory::{
    AddDomain as AddToDirectory, AddDomainAlias, DomainKind, DomainSummary, Read, RemoveDomain as RemoveFromDirectory,
    RemoveDomainAlias,
};

use super::CallContext;
use super::aliases::format_target;
use super::failure::{ApiError, domain};
use super::view::View;

pub(super) async fn list(node: CallContext, call: ListDomains) -> Result<Page<DomainRow>, ApiError> {
    let after = call.after.as_deref().map(domain).transpose()?;
    let read = |after| node.directory.domains(after, Read::Fresh);
    let key = |row: &DomainSummary| row.domain.clone();
    let is_shown = |view: &View, row: &DomainSummary| view.has_domain(&row.domain);
    let page = node.view.filtered_page(after, read, key, is_shown).await?;
    let mut rows = Vec::with_capacity(page.rows.len());
    for summary in page.rows {
        let (mut alias_of, mut catch_all, mut detail) = (None, None, None);
        match summary.kind {
            DomainKind::AliasOf(main_domain) => alias_of = Some(main_domain.to_string()),
            DomainKind::Own {
                catch_all: target,
                detail: on,
            } => {
                if let Some(target) = target {
                    catch_all = Some(format_target(&node, &target).await?);
                }
                detail = Some(on);
            }
        }
        rows.push(DomainRow {
            domain: summary.domain.to_string(),
            alias_of,
            catch_all,
            detail,
        });
    }
    Ok(Page {
        rows,
        more: page.has_more,
    })
}

pub(super) async fn add(node: CallContext, call: AddDomain) -> Result<Done, ApiError> {
    let name = domain(&call.domain)?;
    let directory = &node.directory;
    match &call.alias_of {
        Some(of) => {
            directory
                .change(AddDomainAlias {
                    alias: name,
                    target_domain: domain(of)?,
                })
                .await?
        }
        None => directory.change(AddToDirectory { domain: name }).await?,
    };
    tracing::info!(domain = call.domain, alias_of = call.alias_of, "domain added");
    Ok(Done {})
}

pub(super) async fn remove(node: CallContext, call: RemoveDomain) -> Result<Done, ApiError> {
    let name = domain(&call.domain)?;
    let directory = &node.directory;
    if is_alias(&node, &call.domain).await? {
        directory.change(RemoveDomainAlias { alias: name }).await?;
    } else {
        directory.change(RemoveFromDirectory { domain: name }).await?;
    }
    tracing::info!(domain = call.domain, "domain removed");
    Ok(Done {})
}

async fn is_alias(node: &CallContext, text: &str) -> Result<bool, ApiError> {
    let name = domain(text)?;
    let mut after = None;
    loop {
        let page = node.directory.domains(after, Read::Fresh).await?;
        if let Some(found) = page.rows.iter().find(|row| row.domain == name) {
            return Ok(matches!(found.kind, DomainKind::AliasOf(_)));
        }
        match page.rows.last() {
            Some(last) if page.has_more => after = Some(last.domain.clone()),
            // The directory will report the error.
            _ => return Ok(false),
        }
    }
}
