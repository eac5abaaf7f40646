//! Checks the request for a case and resolves its names, and shows the stored terms in the same form.

use std::collections::{BTreeMap, BTreeSet};

use admin_api::OpenCase;
use cluster_directory::text::checked_text;
use cluster_directory::{CaseCriteria, CaseScope, CaseTerms, Directory, Read};
use mail_message::fold;
use mail_model::{AccountId, Address, Level};
use node_base::time_zone::ClusterZone;

use crate::failure::{ApiError, address, domain, new_address};
use crate::level::ensure_level;
use crate::limits::{CASE_ADDRESSES_MAX, CASE_NAME_BYTES_MAX, CASE_WORDS_MAX};
use crate::{CallContext, holds, teams};

pub(super) async fn parse(node: &CallContext, call: &OpenCase) -> Result<CaseTerms, ApiError> {
    let (name, directory) = (call.name.clone(), &node.directory);
    let is_plain = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    if name.is_empty() || name.len() > CASE_NAME_BYTES_MAX || !name.bytes().all(is_plain) {
        return Err(ApiError::invalid(format_args!(
            "the name of a case has 1 to {CASE_NAME_BYTES_MAX} lower-case letters, digits or hyphens"
        )));
    }
    let (reason, criteria) = (text("reason", &call.reason)?, criteria(&node.delivery.zone, call)?);
    let auditor_address = address(&call.auditor)?;
    let auditor = directory.account_of(&auditor_address, Read::Fresh).await?;
    let auditor = auditor.ok_or_else(|| no_account(&auditor_address))?;
    // The auditor may have been named under a domain alias, which cannot have accounts.
    let record = directory.account(auditor, Read::Local).await?;
    let primary = record.and_then(|record| record.addresses.into_iter().next());
    let primary = primary.ok_or_else(|| no_account(&auditor_address))?;
    if !call.holds.is_empty() {
        ensure_level(node, Level::ONE_ZERO).await?;
    }
    let scope = scope(directory, call).await?;
    let address = new_address(&format!("case-{name}@{}", primary.domain()))?;
    Ok(CaseTerms {
        name,
        reason,
        auditor: (auditor, primary),
        address,
        scope,
        criteria,
    })
}

fn no_account(address: &Address) -> ApiError {
    ApiError::not_found(format_args!("no account has the address {address}"))
}

fn text(what: &str, text: &str) -> Result<String, ApiError> {
    // The search ignores invisible characters.
    if fold(text).trim().is_empty() {
        return Err(ApiError::invalid(format_args!("the {what} is blank")));
    }
    Ok(checked_text(what, text.trim())?)
}

fn criteria(zone: &ClusterZone, call: &OpenCase) -> Result<CaseCriteria, ApiError> {
    if call.words.len() + call.any_words.len() > CASE_WORDS_MAX || call.addresses.len() > CASE_ADDRESSES_MAX {
        return Err(ApiError::invalid(format_args!(
            "a case searches for at most {CASE_WORDS_MAX} words and {CASE_ADDRESSES_MAX} addresses"
        )));
    }
    let words = |words: &[String]| {
        words
            .iter()
            .map(|word| text("word", word))
            .collect::<Result<Vec<_>, _>>()
    };
    let day = |date: &Option<String>, time_of: fn(&ClusterZone, &str) -> Option<u64>| {
        let invalid = |date: &str| ApiError::invalid(format_args!("{date:?} is not a date such as 2027-03-31"));
        date.as_deref()
            .map(|date| time_of(zone, date).ok_or_else(|| invalid(date)))
            .transpose()
    };
    let criteria = CaseCriteria {
        words: words(&call.words)?,
        any_words: words(&call.any_words)?,
        addresses: call
            .addresses
            .iter()
            .map(|term| address_term(term))
            .collect::<Result<_, _>>()?,
        since_ms: day(&call.since, ClusterZone::start_of_day_ms)?,
        before_ms: day(&call.until, ClusterZone::end_of_day_ms)?,
        has_items: call.with_items,
    };
    let has_text = call.words.len() + call.any_words.len() + call.addresses.len() > 0;
    match (criteria.since_ms, criteria.before_ms) {
        _ if call.with_items && !has_text => Err(ApiError::invalid(
            "a search of contacts and events needs a word or an address",
        )),
        (None, None) if !has_text => Err(ApiError::invalid(
            "a case needs a word, an address or a date to search for",
        )),
        (Some(since_ms), Some(before_ms)) if before_ms <= since_ms => {
            Err(ApiError::invalid("the last day is before the first"))
        }
        _ => Ok(criteria),
    }
}

/// An address or `@domain`, as it was typed: a message may have either form of an international domain.
fn address_term(term: &str) -> Result<String, ApiError> {
    let term = text("address", term)?;
    match term.strip_prefix('@') {
        Some(name) => drop(domain(name)?),
        None => drop(address(&term)?),
    }
    Ok(term)
}

async fn scope(directory: &Directory, call: &OpenCase) -> Result<CaseScope, ApiError> {
    let has_names = call.accounts.len() + call.teams.len() + call.domains.len() + call.holds.len() > 0;
    if call.all == has_names {
        return Err(ApiError::invalid(
            "a case searches either all accounts, or the accounts, teams, domains and holds that it names",
        ));
    }
    let mut team_names = Vec::new();
    for name in &call.teams {
        let found = teams::look_up(directory, name).await?;
        let found = found.ok_or_else(|| ApiError::not_found(format_args!("there is no team {name:?}")))?;
        team_names.push(found.team.name);
    }
    let mut hold_names = Vec::new();
    for name in &call.holds {
        hold_names.push(holds::find(directory, name).await?.name);
    }
    let accounts = accounts(directory, &call.accounts).await?;
    Ok(CaseScope {
        is_all: call.all,
        accounts,
        teams: team_names,
        holds: hold_names,
        domains: call.domains.iter().map(|name| domain(name)).collect::<Result<_, _>>()?,
    })
}

/// The accounts that have these addresses, and the removed ones that had them.
async fn accounts(directory: &Directory, names: &[String]) -> Result<BTreeMap<AccountId, Address>, ApiError> {
    let wanted: BTreeSet<Address> = names.iter().map(|name| address(name)).collect::<Result<_, _>>()?;
    let (mut accounts, mut found) = (BTreeMap::new(), BTreeSet::new());
    for address in &wanted {
        if let Some(account) = directory.account_of(address, Read::Local).await? {
            accounts.insert(account, address.clone());
            found.insert(address.clone());
        }
    }
    let (mut after, mut has_more) = (None, !wanted.is_empty());
    while has_more {
        let page = directory.removed_accounts(after, Read::Local).await?;
        for removed in page.rows.iter().filter(|removed| !removed.record.is_erased) {
            for address in removed.record.addresses().filter(|address| wanted.contains(*address)) {
                accounts.insert(removed.account, address.clone());
                found.insert(address.clone());
            }
        }
        (after, has_more) = (page.rows.last().map(|removed| removed.account), page.has_more);
    }
    if let Some(address) = wanted.difference(&found).next() {
        return Err(no_account(address));
    }
    let auditors = directory.case_auditors(Read::Local).await?;
    if let Some(address) = auditors.keys().find_map(|account| accounts.get(account)) {
        return Err(ApiError::refused(format_args!(
            "{address} holds the copies of a case, which are not searched"
        )));
    }
    Ok(accounts)
}

pub(super) fn show(zone: &ClusterZone, terms: CaseTerms) -> OpenCase {
    let (scope, criteria) = (terms.scope, terms.criteria);
    let accounts = BTreeSet::from_iter(scope.accounts.values().map(ToString::to_string));
    OpenCase {
        name: terms.name,
        reason: terms.reason,
        auditor: terms.auditor.1.to_string(),
        all: scope.is_all,
        accounts: Vec::from_iter(accounts),
        teams: scope.teams,
        holds: scope.holds,
        domains: scope.domains.iter().map(ToString::to_string).collect(),
        words: criteria.words,
        any_words: criteria.any_words,
        addresses: criteria.addresses,
        since: criteria
            .since_ms
            .map(|time_ms| zone.zoned_datetime(time_ms).date().to_string()),
        until: criteria.before_ms.map(|time_ms| zone.day_ending_at(time_ms)),
        with_items: criteria.has_items,
    }
}
