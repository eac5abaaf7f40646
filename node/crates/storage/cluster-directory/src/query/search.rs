//! Finds accounts and aliases by a part of an address or of a name, and finds the shared accounts. Each search is one scan, which
//! decodes as little as it can. From level 27 on it runs in steps, so that no query of a large directory times out.

use std::ops::ControlFlow::{Break, Continue};

use mail_model::{AccountId, Address, Domain};
use minicbor::{Decode, Decoder, Encode};
use replication::{KeyRange, ShelfError};

use super::listing::is_within;
use super::{AliasSummary, Page};
use crate::key;
use crate::limits::{PAGE_BYTES_MAX, SEARCH_ROWS_MAX};
use crate::record::{Account, AccountKind, AddressOwner, Alias};
use crate::rows::{self, Rows};

/// What to search for. Results are ordered by domain, and then by local part.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AddressSearch {
    /// A part of an address, or of a person's name or user name. Case does not matter. Empty for all.
    #[n(0)]
    pub text: String,
    /// Only aliases in these domains, and accounts that have no address in another. They must be sorted.
    #[n(1)]
    pub domains: Option<Vec<Domain>>,
    /// The last address of the previous page.
    #[n(2)]
    pub after: Option<Address>,
}

/// A page, and the last row that was examined if the scan has stopped there without filling the page.
pub(crate) type Step<T, Key> = (Page<T>, Option<Key>);

/// Lists each account once: under its primary address, or else under the first of its addresses that matches. It examines about
/// `rows_max` addresses at most.
pub(super) fn accounts(
    rows: &dyn Rows,
    search: &AddressSearch,
    rows_max: usize,
) -> Result<Step<(Address, AccountId), Address>, ShelfError> {
    let text = search.text.to_lowercase();
    // One scan of all persons is cheaper than a lookup for each address, but cannot be split into steps.
    let is_large = rows::cluster(rows)?.is_some_and(|cluster| cluster.next_account.0 > rows_max as u64);
    let looks_up_names = is_large && !text.is_empty();
    let named = if text.is_empty() || is_large {
        Vec::new()
    } else {
        persons_named(rows, &text)?
    };
    let rows_max = if is_large { rows_max } else { usize::MAX };
    scan(rows, key::ADDRESSES, search, rows_max, |row, value, has_text| {
        if !has_text && named.is_empty() && !looks_up_names {
            return Ok(None);
        }
        let id = rows::decode::<AddressOwner>(row, value)?.account;
        let is_named = if looks_up_names {
            rows::read::<NamesOnly>(rows, &key::person(id))?.is_some_and(|person| person.contains(&text))
        } else {
            named.binary_search(&id.0).is_ok()
        };
        if !has_text && !is_named {
            return Ok(None);
        }
        let addresses = rows::account(rows, id)?
            .map(|account| account.addresses)
            .unwrap_or_default();
        let is_in_scope = |address: &Address| {
            search
                .domains
                .as_ref()
                .is_none_or(|domains| domains.contains(address.domain()))
        };
        if !addresses.iter().all(is_in_scope) {
            return Ok(None);
        }
        let shown = addresses
            .into_iter()
            .find(|address| is_named || contains(&address.to_string(), &text));
        Ok(shown
            .filter(|address| key::address(address) == row)
            .map(|address| (address, id)))
    })
}

pub(super) fn aliases(rows: &dyn Rows, search: &AddressSearch) -> Result<Page<AliasSummary>, ShelfError> {
    let step = scan(rows, key::ALIASES, search, usize::MAX, |row, value, has_text| {
        let Some(address) = has_text.then(|| key::address_of(key::ALIASES, row)).flatten() else {
            return Ok(None);
        };
        let targets = rows::decode::<Alias>(row, value)?.targets;
        Ok(Some(AliasSummary { address, targets }))
    });
    Ok(step?.0)
}

/// The one field of an account that says what it is for. Decoding skips the others.
#[derive(Decode)]
struct KindOnly {
    #[n(14)]
    kind: Option<AccountKind>,
}

/// With `domains`, only those that have no address in another. It examines `rows_max` accounts at most.
pub(super) fn shared_accounts(
    rows: &dyn Rows,
    after: Option<AccountId>,
    domains: Option<&[Domain]>,
    rows_max: usize,
) -> Result<Step<AccountId, AccountId>, ShelfError> {
    let is_wanted = |row: &[u8], value: &[u8]| -> Result<bool, ShelfError> {
        let is_shared = rows::decode::<KindOnly>(row, value)?.kind == Some(AccountKind::Shared);
        Ok(match domains {
            Some(domains) if is_shared => is_within(&rows::decode::<Account>(row, value)?, domains),
            _ => is_shared,
        })
    };
    let mut range = KeyRange::prefix(key::ACCOUNTS);
    if let Some(after) = after {
        range.from = [key::account(after), vec![0]].concat();
    }
    let (mut found, mut has_more, mut failure) = (Vec::new(), false, None);
    let (mut examined, mut stopped_at) = (0, None);
    rows.scan_rows(&range, &mut |row, value| {
        match is_wanted(row, value) {
            Ok(false) => {}
            Ok(true) if found.len() == SEARCH_ROWS_MAX => has_more = true,
            Ok(true) => found.extend(key::last_u64(row).map(AccountId)),
            Err(error) => failure = Some(error),
        }
        examined += 1;
        if examined >= rows_max && !has_more {
            stopped_at = key::last_u64(row).map(AccountId);
        }
        if has_more || stopped_at.is_some() {
            Break(())
        } else {
            Continue(())
        }
    })?;
    failure.map_or(Ok((Page { rows: found, has_more }, stopped_at)), Err)
}

/// The fields of a person that a search compares, in lower case.
struct NamesOnly {
    uid: String,
    name: String,
}

impl NamesOnly {
    fn contains(&self, text: &str) -> bool {
        contains(&self.name, text) || contains(&self.uid, text)
    }
}

/// A derived decoder would also walk through all fields after the name.
impl<'b, C> Decode<'b, C> for NamesOnly {
    fn decode(decoder: &mut Decoder<'b>, _: &mut C) -> Result<Self, minicbor::decode::Error> {
        decoder.array()?;
        let _uuid = decoder.bytes()?;
        let uid = decoder.str()?.to_lowercase();
        let name = decoder.str()?.to_lowercase();
        Ok(Self { uid, name })
    }
}

/// Like `str::contains`, which takes a third of a search in the development build.
fn contains(text: &str, part: &str) -> bool {
    let (text, part) = (text.as_bytes(), part.as_bytes());
    let (mut start, mut matched) = (0, 0);
    while matched < part.len() && start + part.len() <= text.len() {
        if text[start + matched] == part[matched] {
            matched += 1;
        } else {
            start += 1;
            matched = 0;
        }
    }
    matched == part.len()
}

/// The ids of their accounts, in ascending order.
fn persons_named(rows: &dyn Rows, text: &str) -> Result<Vec<u64>, ShelfError> {
    let (mut found, mut failure) = (Vec::new(), None);
    rows.scan_rows(&KeyRange::prefix(key::PERSONS), &mut |row, value| {
        match rows::decode::<NamesOnly>(row, value) {
            Ok(person) if person.contains(text) => {
                found.extend(key::last_u64(row));
            }
            Ok(_) => {}
            Err(error) => failure = Some(error),
        }
        Continue(())
    })?;
    failure.map_or(Ok(found), Err)
}

/// One page of what `select` makes of the rows of `table`. It gets key, value, and whether the address contains the text.
fn scan<T>(
    rows: &dyn Rows,
    table: &[u8],
    search: &AddressSearch,
    rows_max: usize,
    select: impl Fn(&[u8], &[u8], bool) -> Result<Option<T>, ShelfError>,
) -> Result<Step<T, Address>, ShelfError> {
    let text = search.text.to_lowercase();
    let prefixes = match &search.domains {
        None => vec![table.to_vec()],
        Some(domains) => domains.iter().map(|domain| key::domain_prefix(table, domain)).collect(),
    };
    let start = search
        .after
        .as_ref()
        .map(|after| [key::address_key(table, after), vec![0]].concat());
    let (mut found, mut bytes, mut has_more) = (Vec::new(), 0, false);
    let (mut address, mut failure) = (String::new(), None);
    let (mut examined, mut stopped_at) = (0, None::<Address>);
    for prefix in prefixes {
        let mut range = KeyRange::prefix(&prefix);
        range.from = range.from.max(start.clone().unwrap_or_default());
        if has_more || stopped_at.is_some() || range.to.as_ref().is_some_and(|end| *end <= range.from) {
            continue;
        }
        rows.scan_rows(&range, &mut |row, value| {
            let parts = std::str::from_utf8(&row[table.len()..])
                .ok()
                .and_then(|key| key.split_once('\0'));
            let (domain, local) = parts.unwrap_or_default();
            address.clear();
            address.push_str(local);
            address.push('@');
            address.push_str(domain);
            match select(row, value, contains(&address, &text)) {
                Ok(None) => {}
                Ok(Some(_)) if found.len() == SEARCH_ROWS_MAX || bytes >= PAGE_BYTES_MAX => has_more = true,
                Ok(Some(item)) => {
                    bytes += row.len() + value.len();
                    found.push(item);
                }
                Err(error) => failure = Some(error),
            }
            examined += 1;
            if examined >= rows_max && !has_more {
                stopped_at = key::address_of(table, row);
            }
            if has_more || stopped_at.is_some() || failure.is_some() {
                Break(())
            } else {
                Continue(())
            }
        })?;
    }
    failure.map_or(Ok((Page { rows: found, has_more }, stopped_at)), Err)
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::{AddressSearch, NamesOnly, accounts, contains};
    use crate::command::PersonChange;
    use crate::record::{self, Person};
    use crate::testing::{Replica, update_account};

    #[test]
    fn search_in_steps_finds_what_one_scan_finds() {
        let mut replica = Replica::with_domain_at("a.org", Level::ACCOUNT_BATCHES);
        let ids =
            ["ann", "bob", "cem", "dan", "joanna"].map(|name| replica.add_active_account(&format!("{name}@a.org")));
        let mut update = update_account(ids[2], &[]);
        update.person = Some(PersonChange {
            name: Some("Cem Mann".to_owned()),
            ..PersonChange::default()
        });
        replica.apply_ok(update);
        let mut search = AddressSearch {
            text: "Ann".to_owned(),
            ..AddressSearch::default()
        };
        let (view, mut found, mut steps) = (replica.view(), Vec::new(), 0);
        let expected = accounts(&view, &search, usize::MAX).unwrap().0.rows;
        while steps == 0 || search.after.is_some() {
            let (page, stopped_at) = accounts(&view, &search, 2).unwrap();
            found.extend(page.rows);
            (search.after, steps) = (stopped_at, steps + 1);
        }
        assert_eq!((expected.len(), steps), (3, 3));
        assert_eq!(found, expected);
    }

    #[test]
    fn contains_agrees_with_the_standard_library() {
        let samples = [
            "",
            "a",
            "ab",
            "aab",
            "aaab",
            "aba",
            "b",
            "müller",
            "ü",
            "ll",
            "ann@example.org",
            "n@e",
        ];
        for text in samples {
            for part in samples {
                assert_eq!(contains(text, part), text.contains(part), "{part:?} in {text:?}");
            }
        }
    }

    #[test]
    fn names_are_read_from_the_row_of_a_person() {
        let person = Person {
            uid: "AMueller".to_owned(),
            name: "Änne Müller".to_owned(),
            room: "12".to_owned(),
            ..Person::default()
        };
        let names: NamesOnly = record::decode(&record::encode(&person)).unwrap();
        assert_eq!(names.uid, "amueller");
        assert_eq!(names.name, "änne müller");
    }
}
