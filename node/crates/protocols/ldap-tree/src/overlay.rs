//! Joins two layers into a tree, so that a change need not pack all persons again.
//!
//! The base has persons and their private groups. The overlay has the persons who have changed since, and all other entries.
//!
//! Invariants
//! - A tree has the same entries with the same ids, whether it was built or updated.
//! - No other person has a name of a person who is served from the base. So only the overlay can omit an entry.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::ops::Range;
use std::sync::Arc;

use crate::build::{Entries, Layer, arrange, memberships};
use crate::column::Column;
use crate::layered_column::LayeredColumn;
use crate::limits::OVERLAY_PERSONS_MAX;
use crate::links::Links;
use crate::numbering::{BASE, Numbering, OVERLAY};
use crate::schema::Field;
use crate::section::{Kind, Section};
use crate::{Contents, Layout, Person, Tree, fold};

/// How the persons of a tree differ from those of its base.
#[derive(Clone, Default)]
pub(crate) struct Difference {
    /// The ids in the base of the persons who have changed or left.
    outdated: BTreeSet<u32>,
    persons: Vec<Arc<Person>>,
}

impl Tree {
    /// Builds the tree of `contents`.
    ///
    /// # Panics
    /// When the values of one attribute take 4 GiB.
    #[must_use]
    pub fn build(layout: &Layout, contents: &Contents) -> Self {
        let mut uses = HashMap::<String, u32>::with_capacity(contents.persons.len());
        for name in contents.persons.iter().flat_map(folded_names) {
            *uses.entry(name).or_default() += 1;
        }
        let (mut unique, mut difference) = (Vec::new(), Difference::default());
        for person in &contents.persons {
            if folded_names(person).all(|name| !name.is_empty() && uses[&name] == 1) {
                unique.push(person);
            } else {
                difference.persons.push(Arc::new(person.clone()));
            }
        }
        drop(uses);
        unique.sort_by_cached_key(|person| fold::case_ignore(person.dn_uid()));
        let entries = Entries {
            persons: unique,
            teams: Vec::new(),
            applications: Vec::new(),
        };
        Self::join(layout, Arc::new(Layer::build(layout, &entries)), difference, contents)
    }

    /// The tree after a change of `accounts`. `contents` has the persons of those accounts, and all teams and applications.
    ///
    /// `None` if the tree must be built again: too many persons have changed since it was, or a new name matches an older one.
    #[must_use]
    pub fn updated(&self, layout: &Layout, accounts: &BTreeSet<u64>, contents: &Contents) -> Option<Self> {
        let (base, mut difference) = (&self.layers[BASE], self.difference.clone());
        let Difference { outdated, persons } = &mut difference;
        outdated.extend(accounts.iter().filter_map(|account| base.id_of(*account)));
        persons.retain(|person| !accounts.contains(&person.account));
        persons.extend(contents.persons.iter().cloned().map(Arc::new));
        let uids = &base.columns[Field::Uid as usize];
        let is_taken = |name: String| {
            let mut ids = uids.candidates(name.as_bytes()).into_iter().flatten();
            ids.any(|id| !outdated.contains(&id) && uids.folded(id).any(|uid| uid == name.as_bytes()))
        };
        if outdated.len().max(persons.len()) > OVERLAY_PERSONS_MAX
            || contents.persons.iter().flat_map(folded_names).any(is_taken)
        {
            return None;
        }
        Some(Self::join(layout, base.clone(), difference, contents))
    }

    /// Takes only the teams and applications from `contents`.
    fn join(layout: &Layout, base: Arc<Layer>, difference: Difference, contents: &Contents) -> Self {
        let mut omitted = Vec::new();
        let entries = Entries {
            persons: arrange(difference.persons.iter().map(|person| &**person), &mut omitted),
            teams: arrange(contents.teams.iter(), &mut omitted),
            applications: arrange(contents.applications.iter(), &mut omitted),
        };
        let overlay = Arc::new(Layer::build(layout, &entries));
        let mut absent = absent_groups(&base, &difference, &entries);
        absent.extend(&difference.outdated);
        let (mut numbering, mut counts) = (Numbering::default(), Vec::new());
        for section in &overlay.sections {
            let start = numbering.end();
            if matches!(section.kind, Kind::Persons | Kind::PrivateGroups) {
                let mut rest = base.ids(section.kind);
                for id in section.ids.clone() {
                    let next = base.first_from(section.kind, overlay.folded_name(id));
                    push_base(&mut numbering, rest.start..next, &absent);
                    numbering.push(OVERLAY, id..id + 1);
                    rest.start = next;
                }
                push_base(&mut numbering, rest, &absent);
            } else {
                numbering.push(OVERLAY, section.ids.clone());
            }
            counts.push((numbering.end() - start) as usize);
        }
        let numbering = Arc::new(numbering);
        let layered = |base: &Arc<Column>, overlay: &Arc<Column>| LayeredColumn {
            layers: [base.clone(), overlay.clone()],
            numbering: numbering.clone(),
        };
        let branches = Kind::BRANCHES.map(|(_, kind)| counts[kind as usize]);
        let sections = Section::all(layout, branches, counts[Kind::PrivateGroups as usize]);
        let names = layered(&base.names, &overlay.names);
        let pairs = base.columns.iter().zip(&overlay.columns);
        let columns = pairs.map(|(base, overlay)| layered(base, overlay)).collect();
        let layers = [base, overlay];
        let first_team = sections[Kind::Teams as usize].ids.start;
        let links = memberships(&entries.teams, first_team, |account| {
            Layer::id_in_tree(&layers, &numbering, account)
        });
        Self {
            sections,
            names,
            columns,
            parents: Links::new(links.iter().map(|&(team, member)| (member, team)).collect()),
            members: Links::new(links),
            layers,
            numbering,
            difference,
            omitted,
        }
    }
}

/// The different names of a person.
fn folded_names(person: &Person) -> impl Iterator<Item = String> {
    let uid = fold::case_ignore(&person.uid);
    let first = person.first_uid.as_deref().map(fold::case_ignore);
    first.filter(|first| *first != uid).into_iter().chain([uid])
}

/// The private groups of the base whose person is outdated, or whose name or number a team has.
fn absent_groups(base: &Layer, difference: &Difference, entries: &Entries<'_>) -> BTreeSet<u32> {
    let named = |name: &[u8]| {
        let id = base.first_from(Kind::PrivateGroups, name);
        (base.ids(Kind::PrivateGroups).contains(&id) && base.folded_name(id) == name).then_some(id)
    };
    let mut absent = BTreeSet::new();
    for id in &difference.outdated {
        absent.extend(named(base.folded_name(*id)));
    }
    for team in &entries.teams {
        absent.extend(named(fold::case_ignore(&team.name).as_bytes()));
    }
    let numbers: HashSet<u32> = entries.teams.iter().filter_map(|team| team.gid_number).collect();
    for number in numbers {
        let rest = &base.group_numbers[base.group_numbers.partition_point(|row| row.0 < number)..];
        absent.extend(rest.iter().take_while(|row| row.0 == number).map(|row| row.1));
    }
    absent
}

fn push_base(numbering: &mut Numbering, ids: Range<u32>, absent: &BTreeSet<u32>) {
    let mut start = ids.start;
    for id in absent.range(ids.clone()) {
        numbering.push(BASE, start..*id);
        start = id + 1;
    }
    numbering.push(BASE, start..ids.end);
}
