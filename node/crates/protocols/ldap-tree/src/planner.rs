//! Turns a filter into a plan (RFC 4511 section 4.5.1.7).
//!
//! A filter is true, false or Undefined for an entry. The planner plans either the entries for which it is true, or those for
//! which it is false. NOT swaps the two, and an Undefined item selects nothing in both.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

use ldap_wire::{Assertion, Comparison, ExtensibleMatch, Filter, Substrings};

use crate::budget::{Budget, Exhausted, Work};
use crate::fold::{self, Place};
use crate::id_set::IdSet;
use crate::limits::LISTED_MEMBERS_MAX;
use crate::matching::{Test, operand};
use crate::plan::Plan;
use crate::schema::{ATTRIBUTES, AUXILIARY_CLASSES, Attribute, Description, Field, Rule, RuleKind, Source, Syntax};
use crate::section::Kind;
use crate::{Dn, Tree, Viewer};

/// Active Directory's rule for nested groups. `memberOf` includes them anyway, and `member` only with this rule.
const IN_CHAIN_RULE: &str = "1.2.840.113556.1.4.1941";

/// A filter item that is not Undefined for all entries.
pub(crate) struct Item<'f> {
    /// The attributes to test; `None` for all of the syntax.
    description: Option<Description>,
    syntax: Syntax,
    test: Rc<Test>,
    /// The asserted value as it was sent.
    value: &'f [u8],
    /// Whether the syntax allows the asserted value. If not, the item is Undefined for entries that do not match.
    is_allowed: bool,
    includes_dn: bool,
    /// Whether the item has [`IN_CHAIN_RULE`].
    is_in_chain: bool,
}

impl<'f> Item<'f> {
    fn new(description: Option<Description>, syntax: Syntax, test: Test, value: &'f [u8]) -> Self {
        let (test, is_allowed) = (Rc::new(test), syntax.allows(value));
        Self {
            description,
            syntax,
            test,
            value,
            is_allowed,
            includes_dn: false,
            is_in_chain: false,
        }
    }

    pub(crate) fn present(attribute: &str) -> Option<Self> {
        let description = Description::parse(attribute)?;
        Some(Self::new(
            Some(description),
            description.attribute.syntax,
            Test::Present,
            &[],
        ))
    }

    pub(crate) fn comparison(comparison: Comparison, assertion: &'f Assertion) -> Option<Self> {
        let description = Description::parse(&assertion.attribute)?;
        let syntax = description.attribute.syntax;
        let folded = operand(syntax, &assertion.value, Place::Whole)?;
        let test = match comparison {
            Comparison::Approximate if matches!(syntax, Syntax::Text | Syntax::Ia5) => {
                let words = fold::rough_words(&folded);
                Test::Approximate(folded, words)
            }
            Comparison::Equal | Comparison::Approximate => Test::Equal(folded),
            Comparison::AtLeast => syntax.rule(RuleKind::Ordering).and(Some(Test::AtLeast(folded)))?,
            Comparison::AtMost => syntax.rule(RuleKind::Ordering).and(Some(Test::AtMost(folded)))?,
        };
        Some(Self::new(Some(description), syntax, test, &assertion.value))
    }

    fn substrings(filter: &Substrings) -> Option<Self> {
        let description = Description::parse(&filter.attribute)?;
        let syntax = description.attribute.syntax.rule(RuleKind::Substrings)?.syntax;
        let item = Self::new(Some(description), syntax, Test::substrings(syntax, filter)?, &[]);
        let is_allowed =
            !matches!(syntax, Syntax::Ia5 | Syntax::ExactIa5) || parts(filter).all(|part| syntax.allows(part));
        Some(Self { is_allowed, ..item })
    }

    fn extensible(filter: &'f ExtensibleMatch) -> Option<Self> {
        let description = match &filter.attribute {
            Some(attribute) => Some(Description::parse(attribute)?),
            None => None,
        };
        let attribute = description.map(|description| description.attribute);
        let rule = match filter.rule.as_deref() {
            Some(IN_CHAIN_RULE) => attribute
                .filter(|attribute| matches!(attribute.source, Source::Member | Source::MemberOf))?
                .syntax
                .rule(RuleKind::Equality),
            Some(name) => Rule::named(name, attribute.map(|attribute| attribute.syntax)),
            None => attribute?.syntax.rule(RuleKind::Equality),
        }?;
        let folded = operand(rule.syntax, &filter.value, Place::Whole)?;
        let test = match rule.kind {
            RuleKind::Equality => Test::Equal(folded),
            RuleKind::Exact => Test::Exact(folded, fold::case_exact(&String::from_utf8_lossy(&filter.value))),
            RuleKind::Ordering => Test::Less(folded),
            RuleKind::Substrings => return None,
        };
        Some(Self {
            includes_dn: filter.includes_dn,
            is_in_chain: filter.rule.as_deref() == Some(IN_CHAIN_RULE),
            ..Self::new(description, rule.syntax, test, &filter.value)
        })
    }

    fn covers(&self, attribute: &Attribute) -> bool {
        attribute.syntax == self.syntax && self.description.is_none_or(|description| description.covers(attribute))
    }

    fn covers_name(&self, name: &str) -> bool {
        Attribute::named(name).is_some_and(|attribute| self.covers(attribute))
    }
}

fn parts(filter: &Substrings) -> impl Iterator<Item = &Vec<u8>> {
    filter.initial.iter().chain(&filter.any).chain(&filter.last)
}

/// Plans filters for one viewer.
pub(crate) struct Planner<'a, 'b> {
    pub(crate) tree: &'a Tree,
    pub(crate) viewer: Viewer,
    pub(crate) budget: &'b mut Budget,
}

impl<'a> Planner<'a, '_> {
    /// Plans the entries for which `filter` has the value `wanted`.
    pub(crate) fn plan(&mut self, filter: &Filter, wanted: bool) -> Result<Plan<'a>, Exhausted> {
        self.budget.spend(Work::FoldByte, asserted_bytes(filter))?;
        let item = match filter {
            Filter::And(filters) | Filter::Or(filters) => {
                let plans = filters
                    .iter()
                    .map(|filter| self.plan(filter, wanted))
                    .collect::<Result<_, _>>()?;
                let needs_all = matches!(filter, Filter::And(_)) == wanted;
                return Ok(if needs_all { Plan::all(plans) } else { Plan::any(plans) });
            }
            Filter::Not(filter) => return self.plan(filter, !wanted),
            Filter::Compare(comparison, assertion) => Item::comparison(*comparison, assertion),
            Filter::Substrings(substrings) => Item::substrings(substrings),
            Filter::Present(attribute) => Item::present(attribute),
            Filter::Extensible(extensible) => Item::extensible(extensible),
            Filter::Unknown => None,
        };
        Ok(match item {
            Some(item) if wanted => self.matches(&item)?,
            Some(item) if item.is_allowed => Plan::Except(Box::new(self.matches(&item)?)),
            _ => Plan::NOTHING,
        })
    }

    /// Plans the entries for which `item` is true.
    pub(crate) fn matches(&mut self, item: &Item<'_>) -> Result<Plan<'a>, Exhausted> {
        let (tree, mut plans) = (self.tree, Vec::new());
        for attribute in ATTRIBUTES.iter().filter(|attribute| item.covers(attribute)) {
            self.budget.spend(Work::PlanItem, 1)?;
            for section in &tree.sections {
                let mut values = section.values_of(attribute);
                if values.any(|value| item.test.passes(value.folded.as_bytes(), value.written.as_bytes())) {
                    add_range(&mut plans, section.ids.clone());
                }
            }
            match attribute.source {
                Source::Fixed => {}
                Source::Column(field) => plans.push(Plan::values(tree.column(field), item.test.clone(), self.budget)?),
                Source::AuxiliaryClass => self.add_auxiliary_classes(&item.test, &mut plans)?,
                Source::MemberUid => plans.push(self.has_member_uid(item)?),
                source if matches!(*item.test, Test::Present) => plans.push(self.has_reference(source)?),
                source => plans.push(self.refers_to(source, item)?),
            }
        }
        if item.includes_dn {
            self.add_dn_matches(item, &mut plans)?;
        }
        Ok(Plan::any(plans))
    }

    fn add_auxiliary_classes(&mut self, test: &Test, plans: &mut Vec<Plan<'a>>) -> Result<(), Exhausted> {
        // Every entry has a class of its section.
        if matches!(test, Test::Present) {
            return Ok(());
        }
        for (name, is_of_persons, field) in AUXILIARY_CLASSES {
            let oid = Syntax::Oid.fold(name, Place::Whole).unwrap_or_default();
            if test.passes(oid.as_bytes(), name.as_bytes()) {
                let section = self
                    .tree
                    .section(if is_of_persons { Kind::Persons } else { Kind::Teams });
                let has_value = Plan::values(self.tree.column(field), Rc::new(Test::Present), self.budget)?;
                plans.push(Plan::all(vec![
                    Plan::Among(IdSet::Range(section.ids.clone())),
                    has_value,
                ]));
            }
        }
        Ok(())
    }

    /// Finds the persons whose names match, and then the POSIX groups above them.
    fn has_member_uid(&mut self, item: &Item<'_>) -> Result<Plan<'a>, Exhausted> {
        let (tree, viewer) = (self.tree, self.viewer);
        let names = Plan::values(tree.column(Field::MemberName), item.test.clone(), self.budget)?;
        let persons = names.select(&IdSet::Range(tree.section(Kind::Persons).ids.clone()), self.budget)?;
        let persons = Vec::from_iter(persons.iter().filter(|id| tree.is_visible(*id, viewer)));
        let links: usize = persons.iter().map(|id| 1 + tree.parents.of(*id).len()).sum();
        self.budget.spend(Work::TestEntry, links)?;
        let mut teams = tree
            .parents
            .reachable_from(persons, tree.section(Kind::Teams).ids.start);
        self.budget.spend(Work::Visit, teams.len())?;
        teams.retain(|team| tree.has_value(*team, Field::GidNumber));
        Ok(Plan::Among(IdSet::List(teams.into_iter().collect())))
    }

    fn has_reference(&mut self, source: Source) -> Result<Plan<'a>, Exhausted> {
        let tree = self.tree;
        Ok(match source {
            Source::Member => {
                let mut teams = Vec::new();
                for team in tree.section(Kind::Teams).ids.clone() {
                    let members = tree.members.of(team);
                    let visible = members.iter().position(|id| tree.is_visible(*id, self.viewer));
                    self.budget.spend(Work::MoveId, 4 + visible.unwrap_or(members.len()))?;
                    teams.extend(visible.map(|_| team));
                }
                Plan::Among(IdSet::List(teams))
            }
            Source::MemberOf => Plan::Linked(&tree.parents, None),
            _ => Plan::Among(IdSet::Range(tree.ids())),
        })
    }

    fn refers_to(&mut self, source: Source, item: &Item<'_>) -> Result<Plan<'a>, Exhausted> {
        let (tree, dn) = (self.tree, item.value);
        self.budget.spend(Work::FoldByte, dn.len())?;
        let dn = Dn::parse(&String::from_utf8_lossy(dn)).ok();
        let Some(id) = dn.and_then(|dn| tree.locate(&dn, self.viewer).ok()) else {
            return Ok(Plan::NOTHING);
        };
        Ok(match source {
            Source::Member if item.is_in_chain => {
                let teams = tree.parents.reachable(id, tree.section(Kind::Teams).ids.start);
                self.budget.spend(Work::Visit, teams.len())?;
                Plan::Among(IdSet::List(teams.into_iter().collect()))
            }
            Source::Member => {
                self.budget.spend(Work::MoveId, tree.parents.of(id).len())?;
                Plan::Among(IdSet::List(tree.parents.of(id).to_vec()))
            }
            Source::MemberOf => {
                let mut teams = tree.members.reachable(id, tree.section(Kind::Teams).ids.start);
                teams.insert(id);
                self.budget.spend(Work::Visit, teams.len())?;
                self.members_of(teams)?
            }
            _ => Plan::Among(IdSet::List(vec![id])),
        })
    }

    /// Lists the members of small teams. For large ones, it is cheaper to test the entries that other items leave.
    fn members_of(&mut self, teams: BTreeSet<u32>) -> Result<Plan<'a>, Exhausted> {
        let members = || teams.iter().map(|team| self.tree.members.of(*team));
        let count: usize = members().map(<[u32]>::len).sum();
        if count > LISTED_MEMBERS_MAX {
            return Ok(Plan::Linked(&self.tree.parents, Some(teams)));
        }
        let ids = members().flatten().copied().collect();
        self.budget.spend(Work::TestEntry, count)?;
        Ok(Plan::Among(IdSet::from_runs(ids)))
    }

    fn add_dn_matches(&mut self, item: &Item<'_>, plans: &mut Vec<Plan<'a>>) -> Result<(), Exhausted> {
        let tree = self.tree;
        for section in &tree.sections {
            self.budget.spend(Work::PlanItem, 1)?;
            let mut parts = section
                .dn
                .rdns
                .iter()
                .flatten()
                .filter(|part| item.covers_name(&part.attribute));
            if parts.any(|part| item.test.passes(part.folded.as_bytes(), part.value.as_bytes())) {
                add_range(plans, section.ids.clone());
            } else if section
                .kind
                .naming_attribute()
                .is_some_and(|name| item.covers_name(name))
            {
                let names = Plan::values(&tree.names, item.test.clone(), self.budget)?;
                plans.push(Plan::all(vec![Plan::Among(IdSet::Range(section.ids.clone())), names]));
            }
        }
        Ok(())
    }
}

/// Adds a range to a union, and joins it to the previous one if they touch.
fn add_range(plans: &mut Vec<Plan<'_>>, ids: Range<u32>) {
    match plans.last_mut() {
        Some(Plan::Among(IdSet::Range(last))) if last.end == ids.start => last.end = ids.end,
        _ => plans.push(Plan::Among(IdSet::Range(ids))),
    }
}

/// The size of the values of a filter item.
fn asserted_bytes(filter: &Filter) -> usize {
    match filter {
        Filter::Compare(_, assertion) => assertion.value.len(),
        Filter::Substrings(substrings) => parts(substrings).map(Vec::len).sum(),
        Filter::Extensible(extensible) => extensible.value.len(),
        _ => 0,
    }
}
