//! Plans the accounts.

use std::collections::HashMap;

use cluster_directory::limits::ACCOUNT_ADDRESSES_MAX;
use cluster_directory::{AccountState, AccountSummary, Person, PersonChange, SourceEntry, SourceStatus};
use mail_model::{AccountId, Address, Level};

use super::addresses::Claim;
use super::posix::changed_posix;
use super::resets::reset_ms;
use super::{PersonStep, Planner, change, signed, without};
use crate::schema::SourcePerson;

/// A person at the source and their account. At least one of the two exists.
pub(super) struct PersonPair<'a> {
    pub(super) person: Option<&'a SourcePerson>,
    pub(super) account: Option<&'a AccountSummary>,
    pub(super) claim: Claim<'a>,
}

/// The uids in use, in lower case. The owner is `None` for a removed account or a new one.
type Uids = HashMap<String, Option<AccountId>>;

fn link_of(account: &AccountSummary) -> Option<&SourceEntry> {
    account.source.as_ref().map(|link| &link.entry)
}

fn name_of(addresses: &[Address]) -> String {
    addresses.first().map(Address::to_string).unwrap_or_default()
}

impl PersonPair<'_> {
    /// A person who is removed, or who has no usable address, keeps the old addresses that nobody else wants.
    pub(super) fn may_lose_addresses(&self) -> bool {
        self.person.is_some() && !self.claim.wanted.is_empty()
    }
}

impl<'a> Planner<'a> {
    /// Finds each person's account: by its link, by the UUID that an import has given it, or by its primary address.
    pub(super) fn pair_people(&mut self) -> Vec<PersonPair<'a>> {
        let (snapshot, state) = (self.snapshot, self.state);
        let (mut by_id, mut by_address) = (HashMap::new(), HashMap::<&Address, &AccountSummary>::new());
        for account in &state.accounts {
            let uuid = account.person.as_ref().map(|person| person.uuid);
            if let Some(link) = link_of(account) {
                by_id.insert(link.id, account);
            } else if let Some(uuid) = uuid.filter(|uuid| snapshot.person_ids.contains(uuid)) {
                by_id.entry(uuid).or_insert(account);
            } else {
                by_address.extend(account.addresses.first().map(|primary| (primary, account)));
            }
        }
        let mut pairs = self.pair_removed_people();
        let mut newcomers = HashMap::<Address, usize>::new();
        for person in snapshot
            .people
            .iter()
            .filter(|person| !by_id.contains_key(&person.entry.id))
        {
            if let Some(primary) = self.addresses.own(&person.entry.addresses).into_iter().next() {
                *newcomers.entry(primary).or_default() += 1;
            }
        }
        for person in &snapshot.people {
            let wanted = self.addresses.own(&person.entry.addresses);
            if let Some(primary) = wanted.first().filter(|_| !by_id.contains_key(&person.entry.id)) {
                let is_local = by_address
                    .get(primary)
                    .map(|account| account.state != AccountState::Creating);
                if let Some(reason) = self.doubt_about(primary, newcomers[primary], is_local) {
                    self.skip(&person.entry.dn, &reason);
                    continue;
                }
            }
            let account = by_id
                .remove(&person.entry.id)
                .or_else(|| by_address.remove(wanted.first()?));
            if account.is_none() && wanted.is_empty() && !person.entry.addresses.is_empty() {
                self.plan.ignored += 1;
            } else {
                pairs.push(self.pair_person(Some(person), account, wanted));
            }
        }
        pairs.sort_by_key(|pair| pair.account.is_none());
        pairs
    }

    /// Why an administrator has to decide whether a new entry gets this primary address, which `claimants` new entries have.
    /// `is_local` is `None` if no unlinked account has it, and false for the account of an interrupted copy.
    fn doubt_about(&self, primary: &Address, claimants: usize, is_local: Option<bool>) -> Option<String> {
        if claimants > 1 {
            Some(format!("another new entry has the primary address {primary}, too"))
        } else if is_local == Some(true) && !self.adopts {
            Some(format!("only holdfast ldap sync adopts the local account {primary}"))
        } else {
            let is_restorable = is_local.is_none() && self.state.removed_addresses.contains(primary);
            is_restorable.then(|| format!("the account {primary} was removed here: restore or erase that"))
        }
    }

    /// The linked accounts whose person was not found, except those whose removal is held.
    fn pair_removed_people(&mut self) -> Vec<PersonPair<'a>> {
        let (snapshot, state) = (self.snapshot, self.state);
        let (mut present, mut leaving, mut removed) = (0, Vec::new(), Vec::new());
        for account in &state.accounts {
            let Some(link) = link_of(account) else { continue };
            let is_found = snapshot.person_ids.contains(&link.id) || snapshot.unidentified.contains(&link.dn);
            match (is_found, link.status == SourceStatus::Removed) {
                (true, _) => present += 1,
                (false, false) => leaving.push(account),
                (false, true) => removed.push(account),
            }
        }
        // In a small organisation, one person is more than 5 %.
        if leaving.len() > 1 && self.holds(leaving.len(), present + leaving.len()) {
            leaving.drain(..).for_each(|account| self.hold_removal(account));
        }
        // The primary address stays, so that a newcomer with the same name does not get the mail that is meant for this person.
        let pair = |account: &'a AccountSummary| {
            let primary = Vec::from_iter(account.addresses.first().cloned());
            self.pair_person(None, Some(account), primary)
        };
        leaving.into_iter().chain(removed).map(pair).collect()
    }

    /// Suspends the sessions and app passwords of the account. It keeps its addresses and teams, and gets mail.
    fn hold_removal(&mut self, account: &AccountSummary) {
        let name = name_of(&account.addresses);
        self.plan.held.push(change("remove", "account", &name, &[]));
        let link = link_of(account).filter(|link| !link.is_missing && self.state.level >= Level::SOURCE_STOPS);
        let Some(mut entry) = link.cloned() else { return };
        entry.is_missing = true;
        // A copied address that an administrator has taken away stays away.
        entry.addresses.retain(|address| account.addresses.contains(address));
        self.plan.people.push(PersonStep {
            change: change("change", "account", &name, &["suspended".to_owned()]),
            account: Some(Box::new(account.clone())),
            release: None,
            entry,
            names: None,
        });
    }

    fn pair_person(
        &mut self,
        person: Option<&'a SourcePerson>,
        account: Option<&'a AccountSummary>,
        wanted: Vec<Address>,
    ) -> PersonPair<'a> {
        let current = account.map(|account| account.addresses.as_slice()).unwrap_or_default();
        let link = account.and_then(link_of).map(|link| link.addresses.as_slice());
        let claim = self.addresses.claim(wanted, current, link.unwrap_or_default());
        PersonPair { person, account, claim }
    }

    /// Gives out the addresses, and drops the people who cannot get an account.
    pub(super) fn grant_to_people(&mut self, pairs: &mut Vec<PersonPair<'a>>) {
        pairs.retain_mut(|pair| {
            let Some(person) = pair.person else { return true };
            let (mut reasons, obstacle) = (person.flaws.clone(), self.obstacle(person, pair));
            if obstacle.is_none() {
                reasons.extend(self.addresses.grant(&mut pair.claim, ACCOUNT_ADDRESSES_MAX));
                let has_none = pair.claim.wanted.is_empty();
                reasons
                    .extend(has_none.then(|| "it has no usable address, so the account keeps its old ones".to_owned()));
            }
            for reason in reasons.iter().chain(&obstacle) {
                self.skip(&person.entry.dn, reason);
            }
            obstacle.is_none()
        });
    }

    /// Why the person cannot be copied at all.
    fn obstacle(&self, person: &SourcePerson, pair: &PersonPair<'_>) -> Option<String> {
        let needs_uuid = pair.account.is_none_or(|account| account.person.is_none());
        if needs_uuid && self.state.reserved_uuids.contains(&person.entry.id) {
            return Some("its account was removed here: restore or erase that".to_owned());
        }
        let has_uuid = |other: &AccountSummary| other.person.as_ref().is_some_and(|it| it.uuid == person.entry.id);
        if needs_uuid && self.state.other_accounts.iter().any(has_uuid) {
            return Some("its account was converted to a shared account here".to_owned());
        }
        match (pair.account, pair.claim.wanted.first()) {
            (None, None) => Some("it has no usable address".to_owned()),
            (None, Some(primary)) if self.addresses.is_taken(primary) => Some(format!(
                "it gets no account, because {primary} belongs to another account, alias or team"
            )),
            _ => None,
        }
    }

    pub(super) fn plan_people(&mut self, pairs: &[PersonPair<'a>]) {
        let mut uids = Uids::from_iter(self.state.reserved_uids.iter().map(|uid| (uid.clone(), None)));
        for account in self.state.accounts.iter().chain(&self.state.other_accounts) {
            let own = account
                .person
                .iter()
                .flat_map(|person| [person.uid.as_str(), person.dn_uid()]);
            uids.extend(own.map(|uid| (uid.to_ascii_lowercase(), Some(account.account))));
        }
        for pair in pairs {
            let step = self.plan_person(pair, &mut uids);
            self.plan.people.extend(step);
        }
    }

    /// Returns `None` if the account is up to date.
    fn plan_person(&mut self, pair: &PersonPair<'a>, uids: &mut Uids) -> Option<PersonStep> {
        let (link, release) = (pair.account.and_then(link_of), self.release(pair));
        let entry = self.wanted_entry(pair, release.as_ref())?;
        let mut details = Vec::new();
        let names = pair
            .person
            .and_then(|person| self.changed_names(person, pair.account, uids, &mut details));
        let is_removed = entry.status == SourceStatus::Removed;
        let is_new = !is_removed
            && pair
                .account
                .is_none_or(|account| account.state == AccountState::Creating);
        if !is_new && names.is_none() && link == Some(&entry) && pair.claim.current.starts_with(&entry.addresses) {
            return None;
        }
        details.extend(describe(link, &entry, &pair.claim));
        let change = match link {
            _ if is_new => change("add", "account", &name_of(&entry.addresses), &[]),
            None => change("adopt", "account", &name_of(pair.claim.current), &details),
            Some(link) if is_removed && link.status != entry.status => {
                change("remove", "account", &name_of(pair.claim.current), &details)
            }
            Some(_) => change("change", "account", &name_of(pair.claim.current), &details),
        };
        Some(PersonStep {
            change,
            account: pair.account.cloned().map(Box::new),
            release: release.map(Box::new),
            entry,
            names,
        })
    }

    /// The link without the addresses that others take, if there are any.
    fn release(&self, pair: &PersonPair<'_>) -> Option<SourceEntry> {
        let (account, moving) = (pair.account?, self.addresses.moving(&pair.claim));
        let domain = moving.first()?.domain().clone();
        let mut entry = link_of(account)?.clone();
        entry.addresses = without(&pair.claim.copied, &moving);
        if entry.addresses.is_empty() {
            // An account always has an address, also while two people swap theirs.
            entry
                .addresses
                .extend(Address::of(&format!("account-{}", account.account), domain).ok());
        }
        Some(entry)
    }

    fn wanted_entry(&mut self, pair: &PersonPair<'_>, release: Option<&SourceEntry>) -> Option<SourceEntry> {
        let (link, claim) = (pair.account.and_then(link_of), &pair.claim);
        let mut entry = match pair.person {
            Some(person) => person.entry.clone(),
            None => SourceEntry {
                status: SourceStatus::Removed,
                is_missing: false,
                ..link?.clone()
            },
        };
        if let Some(person) = pair.person.filter(|_| self.state.level >= Level::SOURCE_STOPS) {
            let stored = pair.account.and_then(|account| account.source.as_deref());
            entry.reset_ms = reset_ms(person, stored, self.snapshot.started_ms);
        }
        // The directory keeps the later time, too.
        entry.password_changed_ms = entry
            .password_changed_ms
            .max(link.and_then(|link| link.password_changed_ms));
        entry.addresses = if pair.may_lose_addresses() {
            self.final_addresses("account", &name_of(claim.current), claim)
        } else {
            [claim.wanted.clone(), self.addresses.dropped(claim)].concat()
        };
        if let Some(release) = release.filter(|_| entry.addresses.is_empty()) {
            entry.addresses.clone_from(&release.addresses);
        }
        Some(entry)
    }

    /// Returns the names that differ from the stored ones, and adds what they are to `details`.
    fn changed_names(
        &mut self,
        person: &SourcePerson,
        account: Option<&AccountSummary>,
        uids: &mut Uids,
        details: &mut Vec<String>,
    ) -> Option<PersonChange> {
        let (mut names, owner) = (person.names.clone(), account.map(|account| account.account));
        if let Some(uid) = names.uid.take_if(|uid| !reserve(uids, uid, owner)) {
            self.skip(&person.entry.dn, &format!("the uid {uid} belongs to another account"));
        }
        let (stored, nobody) = (account.and_then(|account| account.person.as_ref()), Person::default());
        let current = stored.unwrap_or(&nobody);
        for (what, wanted, current) in [
            ("uid", &mut names.uid, &current.uid),
            ("name", &mut names.name, &current.name),
            ("given name", &mut names.given_name, &current.given_name),
            ("surname", &mut names.surname, &current.surname),
            ("phone", &mut names.phone, &current.phone),
            ("room", &mut names.room, &current.room),
            ("department", &mut names.department, &current.department),
        ] {
            *wanted = wanted.take().filter(|text| text != current);
            details.extend(wanted.is_some().then(|| what.to_owned()));
        }
        names.is_hidden = names.is_hidden.filter(|is_hidden| *is_hidden != current.is_hidden);
        details.extend(names.is_hidden.map(|_| "hidden".to_owned()));
        names.posix = changed_posix(person, current, details);
        (stored.is_none() || !details.is_empty()).then_some(names)
    }
}

/// Whether `owner` has the uid, or gets it now.
fn reserve(uids: &mut Uids, uid: &str, owner: Option<AccountId>) -> bool {
    let key = uid.to_ascii_lowercase();
    match uids.get(&key) {
        Some(current) => owner.is_some() && *current == owner,
        None => uids.insert(key, owner).is_none(),
    }
}

/// Says how the link and the addresses change.
fn describe(link: Option<&SourceEntry>, entry: &SourceEntry, claim: &Claim<'_>) -> Vec<String> {
    let was = link.map_or(SourceStatus::Active, |link| link.status);
    let status = match entry.status {
        SourceStatus::Active => "active",
        SourceStatus::Blocked => "blocked",
        SourceStatus::Removed => "disabled",
    };
    let words = [
        (status, entry.status != was),
        (
            "no longer suspended",
            entry.status != SourceStatus::Removed && link.is_some_and(|link| link.is_missing),
        ),
        ("DN", link.is_some_and(|link| link.dn != entry.dn)),
        (
            "password",
            link.is_some_and(|link| {
                link.password_changed_ms != entry.password_changed_ms || link.reset_ms < entry.reset_ms
            }),
        ),
        (
            "primary address",
            !entry.addresses.is_empty() && entry.addresses.first() != claim.current.first(),
        ),
    ];
    let changed = words.into_iter().filter(|(_, is_changed)| *is_changed);
    let mut details = Vec::from_iter(changed.map(|(word, _)| word.to_owned()));
    details.extend(signed('+', &without(&entry.addresses, claim.current)));
    details.extend(signed('-', &without(&claim.copied, &entry.addresses)));
    details
}
