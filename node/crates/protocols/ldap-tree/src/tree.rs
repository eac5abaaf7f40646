//! The tree: finding entries by name, and who may see them.

use std::ops::Range;
use std::sync::Arc;

use ldap_wire::{Code, Outcome};

use crate::build::Layer;
use crate::dn::{Part, Rdn, push_escaped};
use crate::layered_column::LayeredColumn;
use crate::links::Links;
use crate::numbering::Numbering;
use crate::overlay::Difference;
use crate::schema::Field;
use crate::section::{Kind, Section};
use crate::{Dn, fold};

/// All entries of a site, with the root DSE and the subschema entry.
pub struct Tree {
    /// Indexed by [`Kind`].
    pub(crate) sections: Vec<Section>,
    /// The values in the RDNs of persons, teams and applications. They ascend within each section.
    pub(crate) names: LayeredColumn,
    /// Indexed by [`Field`].
    pub(crate) columns: Vec<LayeredColumn>,
    /// From each team to its direct members.
    pub(crate) members: Links,
    /// From each entry to the teams that contain it directly.
    pub(crate) parents: Links,
    /// The base and the overlay.
    pub(crate) layers: [Arc<Layer>; 2],
    pub(crate) numbering: Arc<Numbering>,
    pub(crate) difference: Difference,
    pub(crate) omitted: Vec<String>,
}

/// An entry of the tree whose search has returned it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EntryId(pub(crate) u32);

/// Who reads the tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Viewer {
    /// Sees only the root DSE and the schema.
    Stranger,
    /// Also sees teams, and persons who are not hidden.
    Anonymous,
    /// The owner of this account also sees their own entry.
    Person(u64),
    /// Sees everything.
    Application,
}

/// What the name in a bind refers to. The entry need not exist.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BindName {
    /// The DN of the person with this uid.
    Person(String),
    /// The DN of the application with this name, spelled as in the tree if it is there.
    Application(String),
    /// Another DN in the tree.
    OtherDn,
    /// Not a DN in the tree: perhaps a uid or an address.
    Plain,
}

impl Tree {
    /// The numbers of persons, teams and applications.
    #[must_use]
    pub fn counts(&self) -> [usize; 3] {
        Kind::BRANCHES.map(|(_, kind)| self.section(kind).ids.len())
    }

    /// The names of the entries that were left out, because an older entry has a name that matches.
    #[must_use]
    pub fn omitted(&self) -> &[String] {
        &self.omitted
    }

    /// Whether `dn` names the root DSE or the subschema entry, which do not depend on the contents.
    #[must_use]
    pub fn describes_server(&self, dn: &str) -> bool {
        Dn::parse(dn).is_ok_and(|dn| self.server_entry(&dn).is_some())
    }

    /// Classifies the name in a bind.
    #[must_use]
    pub fn bind_name(&self, name: &str) -> BindName {
        let Some(dn) = Dn::parse(name)
            .ok()
            .filter(|dn| dn.below(&self.section(Kind::Base).dn).is_some())
        else {
            return BindName::Plain;
        };
        let part_in = |kind: Kind| match dn.below(&self.section(kind).dn)? {
            [rdn] => naming_part(kind, rdn),
            _ => None,
        };
        if let Some(part) = part_in(Kind::Persons) {
            return BindName::Person(part.value.clone());
        }
        let Some(part) = part_in(Kind::Applications) else {
            return BindName::OtherDn;
        };
        let spelling = self
            .child_named(Kind::Applications, &part.folded)
            .and_then(|id| self.names.written(id).next());
        BindName::Application(
            spelling.map_or_else(|| part.value.clone(), |name| String::from_utf8_lossy(name).into_owned()),
        )
    }

    /// The account of the person whose current or first uid matches `uid`.
    #[must_use]
    pub fn account_of(&self, uid: &str) -> Option<u64> {
        let (uid, column) = (fold::case_ignore(uid), self.column(Field::Uid));
        let id = column
            .candidates(uid.as_bytes())?
            .into_iter()
            .find(|id| column.folded(*id).any(|value| value == uid.as_bytes()))?;
        self.owner(id).map(|(account, _)| account)
    }

    /// The DN of the person who owns `account`.
    #[must_use]
    pub fn person_dn(&self, account: u64) -> Option<String> {
        Layer::id_in_tree(&self.layers, &self.numbering, account).map(|id| self.dn(id))
    }

    /// The DN that an application of this name has.
    #[must_use]
    pub fn application_dn(&self, name: &str) -> String {
        self.section(Kind::Applications).dn.child("cn", name).to_string()
    }

    pub(crate) fn section(&self, kind: Kind) -> &Section {
        &self.sections[kind as usize]
    }

    pub(crate) fn section_of(&self, id: u32) -> &Section {
        &self.sections[self.sections.partition_point(|section| section.ids.end <= id)]
    }

    pub(crate) fn ids(&self) -> Range<u32> {
        0..self.section(Kind::Applications).ids.end
    }

    pub(crate) fn column(&self, field: Field) -> &LayeredColumn {
        &self.columns[field as usize]
    }

    pub(crate) fn has_value(&self, id: u32, field: Field) -> bool {
        self.column(field).size(&(id..id + 1)) > 0
    }

    /// The persons in a team and in its nested teams, in ascending order. Empty unless the team is a POSIX group.
    pub(crate) fn posix_members(&self, id: u32) -> Vec<u32> {
        let teams = &self.section(Kind::Teams).ids;
        if !teams.contains(&id) || !self.has_value(id, Field::GidNumber) {
            return Vec::new();
        }
        let nested = self.members.reachable(id, teams.start).into_iter().chain([id]);
        let members = nested.flat_map(|team| self.members.of(team)).copied();
        let mut persons = Vec::from_iter(members.filter(|member| *member < teams.start));
        persons.sort();
        persons.dedup();
        persons
    }

    /// See [`Layer::owner`].
    fn owner(&self, id: u32) -> Option<(u64, bool)> {
        let (layer, source) = self.numbering.source(id);
        self.layers[layer].owner(source)
    }

    pub(crate) fn is_visible(&self, id: u32, viewer: Viewer) -> bool {
        match (viewer, self.owner(id)) {
            (Viewer::Application, _) => true,
            (Viewer::Stranger, _) => id < self.section(Kind::Base).ids.start,
            (_, Some((account, is_hidden))) => !is_hidden || viewer == Viewer::Person(account),
            (_, None) => id < self.section(Kind::Applications).ids.start,
        }
    }

    /// The folded value in the RDN; empty in a section that is a single entry.
    pub(crate) fn folded_name(&self, id: u32) -> &[u8] {
        self.names.folded(id).next().unwrap_or_default()
    }

    /// The first id in `section` whose folded name is greater than `name`, or the end of the section.
    pub(crate) fn first_after(&self, section: &Section, name: &[u8]) -> u32 {
        let Range { mut start, mut end } = section.ids;
        while start < end {
            let middle = start.midpoint(end);
            if self.folded_name(middle) <= name {
                start = middle + 1;
            } else {
                end = middle;
            }
        }
        start
    }

    fn child_named(&self, kind: Kind, folded: &str) -> Option<u32> {
        let section = self.section(kind);
        let id = self.first_after(section, folded.as_bytes()) - 1;
        (section.ids.contains(&id) && self.folded_name(id) == folded.as_bytes()).then_some(id)
    }

    fn server_entry(&self, dn: &Dn) -> Option<u32> {
        let mut sections = [Kind::Root, Kind::Schema].into_iter().map(|kind| self.section(kind));
        sections
            .find(|section| section.dn == *dn)
            .map(|section| section.ids.start)
    }

    /// The entry with this DN. If `viewer` sees none, the error has the nearest ancestor that it sees.
    pub(crate) fn locate(&self, dn: &Dn, viewer: Viewer) -> Result<u32, Option<u32>> {
        if let Some(id) = self.server_entry(dn) {
            return Ok(id);
        }
        let base = self.section(Kind::Base);
        let mut path = dn.below(&base.dn).filter(|_| viewer != Viewer::Stranger).ok_or(None)?;
        let mut id = base.ids.start;
        while let Some((rdn, rest)) = path.split_last() {
            let child = self.child(id, rdn).filter(|child| self.is_visible(*child, viewer));
            (id, path) = (child.ok_or(Some(id))?, rest);
        }
        Ok(id)
    }

    fn child(&self, parent: u32, rdn: &Rdn) -> Option<u32> {
        let parent = self.section_of(parent).kind;
        Kind::BRANCHES.into_iter().find_map(|(ou, children)| {
            let section = self.section(ou);
            match parent {
                Kind::Base => (section.dn.rdns.first() == Some(rdn)).then_some(section.ids.start),
                _ if parent == ou => {
                    let name = &naming_part(children, rdn)?.folded;
                    let private_group = || {
                        self.child_named(Kind::PrivateGroups, name)
                            .filter(|_| children == Kind::Teams)
                    };
                    self.child_named(children, name).or_else(private_group)
                }
                _ => None,
            }
        })
    }

    /// The entry that a search or a Compare names.
    pub(crate) fn target(&self, dn: &str, viewer: Viewer) -> Result<u32, Outcome> {
        let dn = Dn::parse(dn).map_err(|error| Code::InvalidDnSyntax.because(error.to_string()))?;
        self.locate(&dn, viewer).map_err(|ancestor| match viewer {
            Viewer::Stranger => bind_first(),
            _ => Outcome {
                matched_dn: ancestor.map(|id| self.dn(id)).unwrap_or_default(),
                ..Code::NoSuchObject.into()
            },
        })
    }

    fn dn(&self, id: u32) -> String {
        String::from_utf8_lossy(self.spell_dn(id, &mut Vec::new())).into_owned()
    }

    /// Replaces the content of `buffer` with the DN of an entry, and returns it.
    pub(crate) fn spell_dn<'a>(&self, id: u32, buffer: &'a mut Vec<u8>) -> &'a [u8] {
        let section = self.section_of(id);
        buffer.clear();
        if let Some(attribute) = section.kind.naming_attribute() {
            buffer.extend_from_slice(attribute.as_bytes());
            buffer.push(b'=');
            push_escaped(buffer, self.names.written(id).next().unwrap_or_default());
            buffer.push(b',');
        }
        buffer.extend_from_slice(section.written_dn.as_bytes());
        buffer
    }
}

/// The only part of `rdn`, if it has the naming attribute of `kind`.
fn naming_part(kind: Kind, rdn: &Rdn) -> Option<&Part> {
    match rdn.as_slice() {
        [part] if kind.naming_attribute() == Some(part.attribute.as_str()) => Some(part),
        _ => None,
    }
}

/// The answer to a stranger who asks for entries.
pub(crate) fn bind_first() -> Outcome {
    Code::InsufficientAccessRights.because("bind with a name and a password first")
}
