//! Packs entries into a layer of a tree.
//!
//! The directory compares names in ASCII case only, so two of its names may fold to the same DN. The older entry then wins, and
//! the other is left out.

use std::collections::{HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

use crate::column::Column;
use crate::numbering::{BASE, Numbering, OVERLAY};
use crate::schema::{Field, Syntax};
use crate::section::{Kind, Section};
use crate::{Application, Layout, Person, Team, fold};

/// Packed entries. They have ids of their own, as if they were a whole tree.
pub(crate) struct Layer {
    /// Indexed by [`Kind`].
    pub(crate) sections: Vec<Section>,
    pub(crate) names: Arc<Column>,
    /// Indexed by [`Field`].
    pub(crate) columns: Vec<Arc<Column>>,
    /// The account of each person, and whether the person is hidden.
    persons: Vec<(u64, bool)>,
    /// Each account with its entry, in ascending order.
    accounts: Vec<(u64, u32)>,
    /// The index in `persons` of the person of each private group.
    group_owners: Vec<u32>,
    /// The number of each private group with its entry, in ascending order.
    pub(crate) group_numbers: Vec<(u32, u32)>,
}

impl Layer {
    pub(crate) fn build(layout: &Layout, entries: &Entries<'_>) -> Self {
        let private_groups = private_groups(entries);
        let sections = Section::all(
            layout,
            [entries.persons.len(), entries.teams.len(), entries.applications.len()],
            private_groups.len(),
        );
        let ids = |kind: Kind| sections[kind as usize].ids.clone();
        let persons = || ids(Kind::Persons).zip(&entries.persons);
        let all = || {
            let teams = numbered(ids(Kind::Teams), &entries.teams);
            let applications = numbered(ids(Kind::Applications), &entries.applications);
            let groups = private_groups.iter().map(|(_, group)| group as &dyn Record);
            numbered(ids(Kind::Persons), &entries.persons)
                .chain(teams)
                .chain(ids(Kind::PrivateGroups).zip(groups))
                .chain(applications)
        };
        let column = |(field, syntax)| {
            let is_indexed = matches!(
                field,
                Field::Uid
                    | Field::Mail
                    | Field::CommonName
                    | Field::Uuid
                    | Field::UidNumber
                    | Field::GidNumber
                    | Field::MemberName
            );
            Column::build(syntax, is_indexed, |add| {
                all().for_each(|(id, entry)| entry.values(field, &mut |value| add(id, value)))
            })
        };
        let mut accounts = Vec::from_iter(persons().map(|(id, person)| (person.account, id)));
        accounts.sort_unstable();
        let numbers = private_groups.iter().filter_map(|(_, group)| group.gid_number);
        let mut group_numbers = Vec::from_iter(numbers.zip(ids(Kind::PrivateGroups)));
        group_numbers.sort_unstable();
        Self {
            names: Arc::new(Column::build(Syntax::Text, false, |add| {
                all().for_each(|(id, entry)| add(id, entry.name()))
            })),
            columns: Field::ALL.map(column).map(Arc::new).into(),
            persons: entries
                .persons
                .iter()
                .map(|person| (person.account, person.is_hidden))
                .collect(),
            accounts,
            group_owners: private_groups.iter().map(|(index, _)| *index).collect(),
            group_numbers,
            sections,
        }
    }

    pub(crate) fn ids(&self, kind: Kind) -> Range<u32> {
        self.sections[kind as usize].ids.clone()
    }

    pub(crate) fn folded_name(&self, id: u32) -> &[u8] {
        self.names.folded(id).next().unwrap_or_default()
    }

    /// The first id in a section whose folded name is not less than `name`, or the end of the section.
    pub(crate) fn first_from(&self, kind: Kind, name: &[u8]) -> u32 {
        let Range { mut start, mut end } = self.ids(kind);
        while start < end {
            let middle = start.midpoint(end);
            if self.folded_name(middle) < name {
                start = middle + 1;
            } else {
                end = middle;
            }
        }
        start
    }

    /// The account of a person or of a private group, and whether the person is hidden.
    pub(crate) fn owner(&self, id: u32) -> Option<(u64, bool)> {
        let groups = self.ids(Kind::PrivateGroups);
        let index = if groups.contains(&id) {
            self.group_owners[(id - groups.start) as usize]
        } else {
            id.checked_sub(self.ids(Kind::Persons).start)?
        };
        self.persons.get(index as usize).copied()
    }

    pub(crate) fn id_of(&self, account: u64) -> Option<u32> {
        let row = self.accounts.binary_search_by_key(&account, |row| row.0).ok()?;
        Some(self.accounts[row].1)
    }

    /// The id of the person of `account` in the tree of these layers.
    pub(crate) fn id_in_tree(layers: &[Arc<Self>; 2], numbering: &Numbering, account: u64) -> Option<u32> {
        [OVERLAY, BASE]
            .into_iter()
            .find_map(|layer| numbering.id(layer, layers[layer].id_of(account)?))
    }
}

/// The entries of each section, in the order of their ids.
pub(crate) struct Entries<'a> {
    pub(crate) persons: Vec<&'a Person>,
    pub(crate) teams: Vec<&'a Team>,
    pub(crate) applications: Vec<&'a Application>,
}

fn numbered<'a>(ids: Range<u32>, records: &'a [&impl Record]) -> impl Iterator<Item = (u32, &'a dyn Record)> {
    ids.zip(records.iter().map(|record| *record as &dyn Record))
}

/// Orders records by their folded names. Leaves out those with a name of an older record, and adds their names to `omitted`.
pub(crate) fn arrange<'a, R: Record>(records: impl Iterator<Item = &'a R>, omitted: &mut Vec<String>) -> Vec<&'a R> {
    let mut by_age = Vec::from_iter(records);
    by_age.sort_by_key(|record| record.age());
    let (mut taken, mut kept) = (HashSet::with_capacity(by_age.len()), Vec::with_capacity(by_age.len()));
    for record in by_age {
        let (name, other) = (
            fold::case_ignore(record.name()),
            record.other_name().map(fold::case_ignore),
        );
        if name.is_empty() || taken.contains(&name) || other.as_ref().is_some_and(|other| taken.contains(other)) {
            omitted.push(record.name().to_owned());
            continue;
        }
        taken.extend(other);
        taken.insert(name.clone());
        kept.push((name, record));
    }
    kept.sort_unstable_by(|a, b| a.0.cmp(&b.0));
    kept.iter().map(|(_, record)| *record).collect()
}

/// The private groups in the order of their names, each with the index of its person. A team has priority for a name or a number.
fn private_groups(entries: &Entries<'_>) -> Vec<(u32, Team)> {
    let numbers: HashSet<u32> = entries.teams.iter().filter_map(|team| team.gid_number).collect();
    let names: HashSet<String> = entries.teams.iter().map(|team| fold::case_ignore(&team.name)).collect();
    let group = |(index, person): (u32, &&Person)| {
        let posix = person
            .posix
            .as_ref()
            .filter(|posix| posix.gid_number == posix.uid_number)?;
        let is_free = !numbers.contains(&posix.gid_number) && !names.contains(&fold::case_ignore(person.dn_uid()));
        let group = Team {
            // The bytes of version and variant stay.
            uuid: (u128::from_be_bytes(person.uuid) ^ 0xffff_ffff_ffff).to_be_bytes(),
            created_ms: person.created_ms,
            name: person.dn_uid().to_owned(),
            modified_ms: person.modified_ms,
            gid_number: Some(posix.gid_number),
            ..Team::default()
        };
        is_free.then_some((index, group))
    };
    (0..).zip(&entries.persons).filter_map(group).collect()
}

/// The pairs of a team and a direct member.
pub(crate) fn memberships(teams: &[&Team], first_id: u32, person: impl Fn(u64) -> Option<u32>) -> Vec<(u32, u32)> {
    // Exact names: a team that was left out must not pass its memberships to the team that has its DN.
    let team_ids: HashMap<&str, u32> = teams.iter().map(|team| team.name.as_str()).zip(first_id..).collect();
    let mut pairs = Vec::new();
    for (team, id) in teams.iter().zip(first_id..) {
        let nested = team
            .teams
            .iter()
            .filter_map(|name| team_ids.get(name.as_str()).copied());
        pairs.extend(
            team.accounts
                .iter()
                .filter_map(|account| person(*account))
                .chain(nested)
                .map(|member| (id, member)),
        );
    }
    pairs
}

/// What an entry is built from.
pub(crate) trait Record {
    /// The value in the RDN.
    fn name(&self) -> &str;

    /// Another name that no other entry may have.
    fn other_name(&self) -> Option<&str> {
        None
    }

    /// Orders records from the oldest on, and in the same way at every node.
    fn age(&self) -> (u64, [u8; 16]);

    /// Passes each value of a field other than the UUID and the creation time to `add`.
    fn own_values(&self, field: Field, add: &mut dyn FnMut(&str));

    fn values(&self, field: Field, add: &mut dyn FnMut(&str)) {
        let (created_ms, uuid) = self.age();
        match field {
            Field::Uuid => add(&fold::spell_uuid(uuid)),
            Field::Created => add(&fold::spell_time(created_ms)),
            _ => self.own_values(field, add),
        }
    }
}

impl Record for Person {
    fn name(&self) -> &str {
        self.dn_uid()
    }

    fn other_name(&self) -> Option<&str> {
        self.first_uid.as_ref().map(|_| self.uid.as_str())
    }

    fn age(&self) -> (u64, [u8; 16]) {
        (self.created_ms, self.uuid)
    }

    fn own_values(&self, field: Field, add: &mut dyn FnMut(&str)) {
        match field {
            Field::Uid => {
                add(&self.uid);
                let differs = |first: &&String| fold::case_ignore(first) != fold::case_ignore(&self.uid);
                self.first_uid.iter().filter(differs).for_each(|first| add(first));
            }
            Field::CommonName | Field::DisplayName => add(&self.common_name()),
            Field::Surname => add(self.last_name()),
            Field::GivenName => add(&self.given_name),
            Field::Mail => self.addresses.iter().for_each(|address| add(address)),
            Field::Phone => add(&self.phone),
            Field::Room => add(&self.room),
            Field::Department => add(&self.department),
            Field::Modified => self
                .modified_ms
                .into_iter()
                .for_each(|time_ms| add(&fold::spell_time(time_ms))),
            Field::SshKey if !self.is_blocked => self.ssh_keys.iter().for_each(|key| add(key)),
            _ => posix_values(self, field, add),
        }
    }
}

fn posix_values(person: &Person, field: Field, add: &mut dyn FnMut(&str)) {
    let Some(posix) = &person.posix else { return };
    match field {
        Field::UidNumber => add(&posix.uid_number.to_string()),
        Field::GidNumber => add(&posix.gid_number.to_string()),
        // Clients differ in which of two uids they take for the name. A person without a number is left out, because a machine
        // would give the groups to its local user of that name.
        Field::MemberName => person.own_values(Field::Uid, add),
        Field::Home => add(&posix.home),
        Field::Shell => add(&posix.shell),
        // Without a gecos, clients put `cn` into the line of passwd.
        Field::Gecos if posix.gecos.is_empty() && person.common_name().contains(':') => {
            add(&person.common_name().replace(':', " "));
        }
        Field::Gecos => add(&posix.gecos),
        // The earliest day, as `usermod --expiredate 1` sets it. It also stops a login by a key in the home directory.
        Field::ShadowExpire if person.is_blocked => add("1"),
        _ => {}
    }
}

impl Record for Team {
    fn name(&self) -> &str {
        &self.name
    }

    fn age(&self) -> (u64, [u8; 16]) {
        (self.created_ms, self.uuid)
    }

    fn own_values(&self, field: Field, add: &mut dyn FnMut(&str)) {
        match field {
            Field::CommonName => add(&self.name),
            Field::Description => add(&self.description),
            Field::Modified => self
                .modified_ms
                .into_iter()
                .for_each(|time_ms| add(&fold::spell_time(time_ms))),
            Field::GidNumber => self.gid_number.into_iter().for_each(|number| add(&number.to_string())),
            Field::Mail => self.addresses.iter().for_each(|address| add(address)),
            _ => {}
        }
    }
}

impl Record for Application {
    fn name(&self) -> &str {
        &self.name
    }

    fn age(&self) -> (u64, [u8; 16]) {
        (self.created_ms, self.uuid)
    }

    fn own_values(&self, field: Field, add: &mut dyn FnMut(&str)) {
        if field == Field::CommonName {
            add(&self.name);
        }
    }
}
