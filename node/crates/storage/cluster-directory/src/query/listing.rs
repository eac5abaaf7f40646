//! Pages of accounts, domains, aliases and removed accounts, in the order of their keys.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Address, Domain, GroupId, Level};
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError};

use super::search::Step;
use crate::key;
use crate::limits::{PAGE_BYTES_MAX, PAGE_ROWS_MAX};
use crate::record::{
    self, Account, AccountKind, AccountState, AddressOwner, Alias, Application, DomainKind, DomainRecord, LoginRules,
    OutboundSettings, Person, RemovedAccount, SendAsState, SourceLink, Target,
};
use crate::rows::{self, Rows};

/// One page of a listing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Page<T> {
    /// The rows, in ascending order.
    #[n(0)]
    pub rows: Vec<T>,
    /// Whether more rows follow the last one.
    #[n(1)]
    pub has_more: bool,
}

/// One line of a list of accounts. Carries no credentials.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AccountSummary {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mail group that holds the account.
    #[n(1)]
    pub group: GroupId,
    /// The account's lifecycle state.
    #[n(2)]
    pub state: AccountState,
    /// The account's addresses; the first is the primary one.
    #[n(3)]
    pub addresses: Vec<Address>,
    /// The account's quota in bytes, 0 for unlimited; `None` uses the quota of the policy.
    #[n(4)]
    pub quota_bytes: Option<u64>,
    /// Creation time, in milliseconds since 1970.
    #[n(5)]
    pub created_ms: u64,
    /// Restrictions on logging in.
    #[cbor(n(6), skip_if = "LoginRules::is_default")]
    pub login_rules: LoginRules,
    /// See [`Account::last_login_ms`].
    #[n(7)]
    pub last_login_ms: Option<u64>,
    /// The owner, if the account has a name or a uid.
    #[n(8)]
    pub person: Option<Person>,
    /// Whether the account has no password. From level 12 on.
    #[cbor(n(9), skip_if = "std::ops::Not::not")]
    pub lacks_password: bool,
    /// Whether the account has a second factor.
    #[cbor(n(10), skip_if = "std::ops::Not::not")]
    pub has_second_factor: bool,
    /// See [`Account::source`].
    #[n(11)]
    pub source: Option<Box<SourceLink>>,
    /// See [`Account::kind`].
    #[cbor(n(12), skip_if = "AccountKind::is_default")]
    pub kind: AccountKind,
}

/// One line of a list of domains.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DomainSummary {
    /// The domain name.
    #[n(0)]
    pub domain: Domain,
    /// Whether the domain is real or an alias.
    #[n(1)]
    pub kind: DomainKind,
}

/// One line of a list of aliases.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AliasSummary {
    /// The alias address.
    #[n(0)]
    pub address: Address,
    /// The targets of the alias.
    #[n(1)]
    pub targets: Vec<Target>,
}

/// One line of a list of removed accounts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemovedSummary {
    /// The former account.
    #[n(0)]
    pub account: AccountId,
    /// The account's tombstone.
    #[n(1)]
    pub record: RemovedAccount,
}

pub(super) fn accounts(
    rows: &dyn Rows,
    level: Level,
    after: Option<AccountId>,
    limit: u32,
) -> Result<Page<AccountSummary>, ShelfError> {
    let summarize = |row: &[u8], account: Account| Some(summary(level, AccountId(key::last_u64(row)?), account));
    let accounts = page(rows, key::ACCOUNTS, after.map(key::account), limit, summarize)?;
    let [first, .., last] = accounts.rows.as_slice() else {
        return with_persons(accounts, |id| rows::person(rows, id));
    };
    // A scan is several times faster than lookups, and does not evict the cached rows that logins and deliveries need. It is bounded,
    // because the range may also have the persons of removed accounts, or large SSH keys.
    let range = KeyRange::new(
        key::person(first.account),
        [key::person(last.account), vec![0]].concat(),
    );
    let (mut scanned, mut bytes) = (BTreeMap::<u64, Vec<u8>>::new(), 0);
    rows.scan_rows(&range, &mut |row, value| {
        scanned.extend(key::last_u64(row).map(|id| (id, value.to_vec())));
        bytes += row.len() + value.len();
        if bytes < PAGE_BYTES_MAX {
            std::ops::ControlFlow::Continue(())
        } else {
            std::ops::ControlFlow::Break(())
        }
    })?;
    let last_scanned = scanned.keys().next_back().copied();
    with_persons(accounts, |id| match scanned.get(&id.0) {
        Some(value) => rows::decode::<Person>(&key::person(id), value).map(Some),
        None if bytes < PAGE_BYTES_MAX || Some(id.0) < last_scanned => Ok(None),
        None => rows::person(rows, id),
    })
}

/// Whole accounts, with their credentials.
pub(super) fn account_records(
    rows: &dyn Rows,
    after: Option<AccountId>,
) -> Result<Page<(AccountId, Account)>, ShelfError> {
    page(
        rows,
        key::ACCOUNTS,
        after.map(key::account),
        u32::MAX,
        |row, account| Some((AccountId(key::last_u64(row)?), account)),
    )
}

/// Those of `ids` that exist and fit into a page, in their order.
pub(super) fn summaries(rows: &dyn Rows, level: Level, ids: &[AccountId]) -> Result<Page<AccountSummary>, ShelfError> {
    page_of_ids(rows, level, ids.iter().copied(), |_| true)
}

/// The accounts that have no address outside `domains`. It reads the addresses of these domains, and no other account.
pub(super) fn accounts_in(
    rows: &dyn Rows,
    level: Level,
    after: Option<AccountId>,
    domains: &[Domain],
) -> Result<Page<AccountSummary>, ShelfError> {
    let mut ids = BTreeSet::new();
    for domain in domains {
        let range = KeyRange::prefix(&key::domain_prefix(key::ADDRESSES, domain));
        let owners = rows::list::<AddressOwner>(rows, &range, usize::MAX)?.into_iter();
        ids.extend(owners.map(|(_, owner)| owner.account).filter(|id| Some(*id) > after));
    }
    page_of_ids(rows, level, ids.into_iter(), |account| is_within(account, domains))
}

/// Like [`accounts_in`], with bounded work. If the domains have over `addresses_max` addresses, it examines up to `rows_max`
/// accounts instead.
pub(super) fn accounts_in_step(
    rows: &dyn Rows,
    level: Level,
    after: Option<AccountId>,
    domains: &[Domain],
    (addresses_max, rows_max): (usize, usize),
) -> Result<Step<AccountSummary, AccountId>, ShelfError> {
    if !has_more_addresses(rows, domains, addresses_max)? {
        return Ok((accounts_in(rows, level, after, domains)?, None));
    }
    let (mut ids, mut last, mut examined, mut has_more) = (Vec::new(), after, 0, true);
    while has_more && ids.len() < PAGE_ROWS_MAX && examined < rows_max {
        let page = account_records(rows, last)?;
        let wanted = page.rows.iter().filter(|(_, account)| is_within(account, domains));
        ids.extend(wanted.map(|(id, _)| *id));
        last = page.rows.last().map(|(id, _)| *id);
        examined += page.rows.len();
        has_more = page.has_more;
    }
    let mut found = summaries(rows, level, &ids)?;
    found.has_more |= has_more;
    // A caller continues after the last row, so only an empty page needs the position.
    let stopped_at = last.filter(|_| has_more && ids.is_empty());
    Ok((found, stopped_at))
}

fn has_more_addresses(rows: &dyn Rows, domains: &[Domain], limit: usize) -> Result<bool, ShelfError> {
    use std::ops::ControlFlow::{Break, Continue};
    let mut count = 0_usize;
    for domain in domains {
        let range = KeyRange::prefix(&key::domain_prefix(key::ADDRESSES, domain));
        rows.scan_rows(&range, &mut |_, _| {
            count += 1;
            if count > limit { Break(()) } else { Continue(()) }
        })?;
    }
    Ok(count > limit)
}

fn page_of_ids(
    rows: &dyn Rows,
    level: Level,
    ids: impl Iterator<Item = AccountId>,
    is_wanted: impl Fn(&Account) -> bool,
) -> Result<Page<AccountSummary>, ShelfError> {
    let (mut found, mut bytes, mut has_more) = (Vec::new(), 0, false);
    for id in ids {
        let Some(account) = rows::account(rows, id)?.filter(&is_wanted) else {
            continue;
        };
        if found.len() == PAGE_ROWS_MAX || bytes >= PAGE_BYTES_MAX {
            has_more = true;
            break;
        }
        bytes += record::encode(&account).len();
        found.push(summary(level, id, account));
    }
    with_persons(Page { rows: found, has_more }, |id| rows::person(rows, id))
}

/// Whether all addresses of `account` are in `domains`.
pub(super) fn is_within(account: &Account, domains: &[Domain]) -> bool {
    account
        .addresses
        .iter()
        .all(|address| domains.contains(address.domain()))
}

/// Leaves out the accounts that do not exist.
pub(super) fn primary_addresses(rows: &dyn Rows, ids: &[AccountId]) -> Result<Vec<(AccountId, Address)>, ShelfError> {
    let mut found = Vec::new();
    for id in ids.iter().take(PAGE_ROWS_MAX) {
        let primary = rows::account(rows, *id)?.and_then(|account| account.addresses.into_iter().next());
        found.extend(primary.map(|address| (*id, address)));
    }
    Ok(found)
}

fn summary(level: Level, id: AccountId, account: Account) -> AccountSummary {
    AccountSummary {
        account: id,
        group: account.group,
        state: account.state,
        addresses: account.addresses,
        quota_bytes: account.quota_bytes,
        created_ms: account.created_ms,
        login_rules: account.login_rules,
        last_login_ms: account.last_login_ms,
        person: None,
        lacks_password: level >= Level::PERSONS && account.credentials.is_empty() && account.source.is_none(),
        has_second_factor: account.second_factor.is_some(),
        source: account.source,
        kind: account.kind,
    }
}

/// Adds the persons, and ends the page early if their SSH keys are large.
fn with_persons(
    mut accounts: Page<AccountSummary>,
    person_of: impl Fn(AccountId) -> Result<Option<Person>, ShelfError>,
) -> Result<Page<AccountSummary>, ShelfError> {
    let (mut key_bytes, mut count) = (0, 0);
    for summary in &mut accounts.rows {
        if key_bytes >= PAGE_BYTES_MAX {
            accounts.has_more = true;
            break;
        }
        summary.person = person_of(summary.account)?;
        let keys = summary.person.iter().flat_map(|person| &person.ssh_keys);
        key_bytes += keys.map(|key| key.line.len()).sum::<usize>();
        count += 1;
    }
    accounts.rows.truncate(count);
    Ok(accounts)
}

/// Pairs of an old address and the new one.
pub(super) fn moved(rows: &dyn Rows, after: Option<&Address>) -> Result<Page<(Address, Address)>, ShelfError> {
    page(rows, key::MOVED, after.map(key::moved), u32::MAX, |row, moved_to| {
        Some((key::address_of(key::MOVED, row)?, moved_to))
    })
}

pub(super) fn applications(rows: &dyn Rows, after: Option<&str>) -> Result<Page<Application>, ShelfError> {
    page(
        rows,
        key::APPLICATIONS,
        after.map(key::application),
        u32::MAX,
        |_, row| Some(row),
    )
}

pub(super) fn domains(rows: &dyn Rows, after: Option<&Domain>, limit: u32) -> Result<Page<DomainSummary>, ShelfError> {
    page(
        rows,
        key::DOMAINS,
        after.map(key::domain),
        limit,
        |row, record: DomainRecord| {
            let domain = key::domain_of(row)?;
            Some(DomainSummary {
                domain,
                kind: record.kind,
            })
        },
    )
}

pub(super) fn aliases(rows: &dyn Rows, after: Option<&Address>, limit: u32) -> Result<Page<AliasSummary>, ShelfError> {
    page(rows, key::ALIASES, after.map(key::alias), limit, |row, alias: Alias| {
        let address = key::address_of(key::ALIASES, row)?;
        Some(AliasSummary {
            address,
            targets: alias.targets,
        })
    })
}

pub(super) fn removed(
    rows: &dyn Rows,
    after: Option<AccountId>,
    limit: u32,
) -> Result<Page<RemovedSummary>, ShelfError> {
    page(
        rows,
        key::REMOVED,
        after.map(key::removed),
        limit,
        |row, record: RemovedAccount| {
            let account = AccountId(key::last_u64(row)?);
            Some(RemovedSummary { account, record })
        },
    )
}

pub(super) fn send_as_states(
    rows: &dyn Rows,
    after: Option<AccountId>,
    limit: u32,
) -> Result<Page<(AccountId, SendAsState)>, ShelfError> {
    page(
        rows,
        key::SEND_AS_STATES,
        after.map(key::send_as_state),
        limit,
        |row, state| Some((AccountId(key::last_u64(row)?), state)),
    )
}

pub(super) fn statistics(rows: &dyn Rows) -> Result<Vec<(u64, record::HourStatistics)>, ShelfError> {
    let hours = rows::list(rows, &KeyRange::prefix(key::STATISTICS), usize::MAX)?.into_iter();
    Ok(hours
        .filter_map(|(row, hour)| Some((key::last_u64(&row)?, hour)))
        .collect())
}

pub(super) fn suspicions(
    rows: &dyn Rows,
    after: Option<AccountId>,
) -> Result<Page<(AccountId, record::SuspicionState)>, ShelfError> {
    page(
        rows,
        key::SUSPICIONS,
        after.map(key::suspicion),
        u32::MAX,
        |row, state| Some((AccountId(key::last_u64(row)?), state)),
    )
}

pub(super) fn outbound_settings(
    rows: &dyn Rows,
    after: Option<AccountId>,
) -> Result<Page<(AccountId, OutboundSettings)>, ShelfError> {
    page(
        rows,
        key::OUTBOUND_SETTINGS,
        after.map(key::outbound_settings),
        u32::MAX,
        |row, settings| Some((AccountId(key::last_u64(row)?), settings)),
    )
}

/// The rows of `table` that follow the key `after`. Returns at least one row if any remains.
pub(super) fn mailing_lists(
    rows: &dyn Rows,
    after: Option<AccountId>,
) -> Result<Page<(AccountId, Account)>, ShelfError> {
    let after = after.map(key::mailing_list);
    let ids = page(rows, key::MAILING_LISTS, after, u32::MAX, |_, id: AccountId| Some(id))?;
    let mut lists = Vec::new();
    for id in ids.rows {
        lists.extend(rows::account(rows, id)?.map(|account| (id, account)));
    }
    Ok(Page {
        rows: lists,
        has_more: ids.has_more,
    })
}

pub(super) fn page<T, S>(
    rows: &dyn Rows,
    table: &[u8],
    after: Option<Vec<u8>>,
    limit: u32,
    summarize: impl Fn(&[u8], T) -> Option<S>,
) -> Result<Page<S>, ShelfError>
where
    T: for<'b> Decode<'b, ()>,
{
    use std::ops::ControlFlow::{Break, Continue};
    let limit = usize::try_from(limit).unwrap_or(PAGE_ROWS_MAX).clamp(1, PAGE_ROWS_MAX);
    let mut range = KeyRange::prefix(table);
    if let Some(mut after) = after {
        after.push(0);
        range.from = after;
    }
    let (mut summaries, mut bytes, mut more) = (Vec::new(), 0, false);
    let mut decode_error = None;
    rows.scan_rows(&range, &mut |row, value| {
        if summaries.len() == limit || bytes >= PAGE_BYTES_MAX {
            more = true;
            return Break(());
        }
        bytes += row.len() + value.len();
        let decoded = rows::decode(row, value).and_then(|record| {
            summarize(row, record).ok_or_else(|| record::damaged_row_error(row, "key of another shape"))
        });
        match decoded {
            Ok(line) => {
                summaries.push(line);
                Continue(())
            }
            Err(error) => {
                decode_error = Some(error);
                Break(())
            }
        }
    })?;
    match decode_error {
        Some(error) => Err(error),
        None => Ok(Page {
            rows: summaries,
            has_more: more,
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Reply, Request};
    use crate::command::RemoveAccount;
    use crate::testing::{Replica, address_targets};

    #[test]
    fn pages_have_no_gaps_or_overlaps() {
        let mut replica = Replica::with_domain("a.org");
        let ids: Vec<_> = (0..7).map(|n| replica.add_account(&format!("u{n}@a.org"))).collect();
        let (mut listed_ids, mut after) = (Vec::new(), None);
        loop {
            let Reply::Accounts(page) = replica.query(&Request::Accounts { after, limit: 3 }) else {
                panic!("other")
            };
            listed_ids.extend(page.rows.iter().map(|row| row.account));
            after = listed_ids.last().copied();
            if !page.has_more {
                break;
            }
        }
        assert_eq!(listed_ids, ids);
    }

    #[test]
    fn page_has_the_persons_within_and_beyond_its_scan() {
        let level = mail_model::Level::ACCOUNT_BATCHES;
        let mut replica = Replica::with_domain_at("a.org", level);
        let text = "n".repeat(crate::limits::PERSON_TEXT_BYTES_MAX);
        let mut ids = Vec::new();
        for number in 0..250_u8 {
            let id = replica.add_account(&format!("u{number}@a.org"));
            let mut update = crate::testing::update_account(id, &[]);
            update.person = (number % 5 != 2).then(|| crate::command::PersonChange {
                uuid: [number; 16],
                name: Some(text.clone()),
                given_name: Some(text.clone()),
                surname: Some(text.clone()),
                ..crate::command::PersonChange::default()
            });
            replica.apply_ok(update);
            ids.push(id);
        }
        let view = replica.view();
        let listed = super::accounts(&view, level, None, u32::MAX).unwrap();
        assert_eq!(listed, super::summaries(&view, level, &ids).unwrap());
        assert_eq!(listed.rows.iter().filter(|row| row.person.is_some()).count(), 200);
    }

    #[test]
    fn large_domain_is_listed_in_bounded_steps() {
        let level = mail_model::Level::ACCOUNT_BATCHES;
        let mut replica = Replica::with_domain_at("a.org", level);
        let domains = [crate::testing::domain("b.org")];
        let domain = domains[0].clone();
        replica.apply_ok(crate::AddDomain { domain });
        let first = replica.add_account("first@b.org");
        for number in 0..crate::limits::PAGE_ROWS_MAX {
            replica.add_account(&format!("u{number}@a.org"));
        }
        let last = replica.add_account("last@b.org");
        let view = replica.view();
        let step = |after, addresses_max| {
            let (page, stopped_at) =
                super::accounts_in_step(&view, level, after, &domains, (addresses_max, 1)).unwrap();
            let ids = Vec::from_iter(page.rows.iter().map(|row| row.account));
            (ids, page.has_more, stopped_at)
        };
        assert_eq!(step(None, 2), (vec![first, last], false, None));
        assert_eq!(step(None, 1), (vec![first], true, None));
        let (ids, _, stopped_at) = step(Some(first), 1);
        assert!(ids.is_empty() && stopped_at.is_some());
        assert_eq!(step(stopped_at, 1), (vec![last], false, None));
    }

    #[test]
    fn alias_pages_are_also_limited_by_bytes() {
        let mut replica = Replica::with_domain("a.org");
        let addresses: Vec<_> = (0..900).map(|n| format!("u{n:0>60}@a.org")).collect();
        for name in &addresses {
            replica.add_account(name);
        }
        let addresses: Vec<_> = addresses.iter().map(String::as_str).collect();
        for n in 0..5 {
            replica.add_alias(&format!("all{n}@a.org"), &addresses);
        }
        let after = None;
        let Reply::Aliases(page) = replica.query(&Request::Aliases { after, limit: 100 }) else {
            panic!("other")
        };
        assert!(
            page.has_more && (1..5).contains(&page.rows.len()),
            "{} rows",
            page.rows.len()
        );
        assert_eq!(page.rows[0].targets, address_targets(&addresses));
    }

    #[test]
    fn removed_accounts_are_listed_separately() {
        let mut replica = Replica::with_domain("a.org");
        let account = replica.add_account("ann@a.org");
        let group = replica.account(account).group;
        replica.apply_ok(RemoveAccount { account });
        let (after, limit) = (None, 0);
        let Reply::Removed(page) = replica.query(&Request::Removed { after, limit }) else {
            panic!("other")
        };
        assert_eq!((page.rows[0].account, page.rows[0].record.group), (account, group));
        let Reply::Accounts(page) = replica.query(&Request::Accounts { after, limit }) else {
            panic!("other")
        };
        assert!(page.rows.is_empty() && !page.has_more);
    }
}
