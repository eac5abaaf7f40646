//! Collects changes of lines, and then applies them. Until then, indexes are those of the old card.

use std::collections::{BTreeMap, BTreeSet};

use vcard::{Property, VCard};

use crate::view::{Group, Item, Reading, Unit, list_values};

/// The changes so far.
pub(crate) struct Edits<'r> {
    reading: &'r Reading<'r>,
    /// `None` removes a line.
    replaced: BTreeMap<usize, Option<Property>>,
    added: Vec<Property>,
    /// The positions of the values that are removed from each list.
    removed_values: BTreeMap<usize, BTreeSet<usize>>,
    new_keywords: Vec<String>,
    last_group_number: usize,
}

impl<'r> Edits<'r> {
    pub(crate) fn new(reading: &'r Reading<'r>) -> Self {
        Self {
            reading,
            replaced: BTreeMap::new(),
            added: Vec::new(),
            removed_values: BTreeMap::new(),
            new_keywords: Vec::new(),
            last_group_number: 0,
        }
    }

    /// The group of a line, if no other line has a meaning in it.
    fn own_group(&self, line: &Property) -> Option<&'r Group> {
        self.reading.group_of(line).filter(|group| group.members == 1)
    }

    pub(crate) fn remove(&mut self, item: &Item) {
        if let Some(position) = item.position {
            self.removed_values.entry(item.line).or_default().insert(position);
            return;
        }
        let companions = self
            .own_group(&item.property)
            .map_or(&[][..], |group| &group.companions);
        let lines = companions.iter().chain([&item.line]);
        self.replaced.extend(lines.map(|index| (*index, None)));
    }

    /// Puts `line` in the place of `old`, or at the end.
    pub(crate) fn put(&mut self, old: Option<&Item>, line: Property) {
        match old {
            Some(old) if old.property == line => {}
            Some(old) if old.position.is_none() => drop(self.replaced.insert(old.line, Some(line))),
            _ => {
                old.into_iter().for_each(|old| self.remove(old));
                self.added.push(line);
            }
        }
    }

    /// Like [`Self::put`], and gives the line another label. For that, the line needs its own group.
    pub(crate) fn put_with_label(&mut self, old: Option<&Item>, mut line: Property, label: Option<&str>) {
        line.parameters.retain(|(name, _)| name != "LABEL");
        let group = self.own_group(&line);
        let has_shared_label = self.reading.group_of(&line).is_some_and(|it| it.label.is_some());
        if group.is_none() && (label.is_some() || has_shared_label) {
            line.group = label.map(|_| self.new_group());
        }
        let label = label.map(|label| Property {
            group: line.group.clone(),
            // Apple reads only this spelling.
            name: "X-ABLabel".to_owned(),
            ..Property::text("", label)
        });
        self.put(old, line);
        match group.and_then(|group| group.label) {
            Some(index) => drop(self.replaced.insert(index, label)),
            None => self.added.extend(label),
        }
    }

    fn new_group(&mut self) -> String {
        loop {
            self.last_group_number += 1;
            let name = format!("item{}", self.last_group_number);
            if !self.reading.groups.contains_key(&name) {
                return name;
            }
        }
    }

    pub(crate) fn add_keyword(&mut self, keyword: &str) {
        self.new_keywords.push(keyword.to_owned());
    }

    /// Makes `lines` the `JSPROP` lines of a unit.
    pub(crate) fn set_jsprops(&mut self, unit: &Unit, mut lines: Vec<Property>) {
        let key = |line: &Property| (line.parameters.clone(), line.value.clone());
        let mut lacking = BTreeSet::from_iter(lines.iter().map(key));
        for index in &unit.jsprops {
            if !lacking.remove(&key(self.reading.card.lines()[*index].property())) {
                self.replaced.insert(*index, None);
            }
        }
        lines.retain(|line| lacking.contains(&key(line)));
        self.added.extend(lines);
    }

    /// New keywords join the first list of them, since some clients read only one.
    fn rewrite_lists(&mut self) {
        let (lines, mut keywords) = (self.reading.card.lines(), std::mem::take(&mut self.new_keywords));
        let first = lines.iter().position(|line| line.property().name == "CATEGORIES");
        let list =
            |name: &str, values: &[String]| Property::list(name, &Vec::from_iter(values.iter().map(String::as_str)));
        match first {
            _ if keywords.is_empty() => {}
            Some(index) => _ = self.removed_values.entry(index).or_default(),
            None => self.added.push(list("CATEGORIES", &keywords)),
        }
        for (index, removed) in std::mem::take(&mut self.removed_values) {
            let mut line = lines[index].property().clone();
            let mut values = list_values(&line);
            removed.into_iter().for_each(|position| values[position].clear());
            // The id is that of the first value, and must not pass to the next one.
            if values[0].is_empty() {
                line.parameters.retain(|(name, _)| name != "PROP-ID");
            }
            values.retain(|value| !value.is_empty());
            if Some(index) == first {
                values.append(&mut keywords);
            }
            line.value = list("", &values).value;
            self.replaced.insert(index, (!values.is_empty()).then_some(line));
        }
    }

    pub(crate) fn apply(mut self) -> VCard {
        self.rewrite_lists();
        let (mut card, mut removed) = (self.reading.card.clone(), BTreeSet::new());
        for (index, line) in self.replaced {
            match line {
                Some(line) => card.replace(index, line),
                None => _ = removed.insert(index),
            }
        }
        let mut indexes = 0..;
        card.retain(|_| indexes.next().is_some_and(|index| !removed.contains(&index)));
        self.added.into_iter().for_each(|line| card.push(line));
        card
    }
}
