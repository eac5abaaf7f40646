//! Encodes entries with the attributes that a search asks for (RFC 4511 section 4.5.1.8).

use bytes::BytesMut;
use ldap_wire::{Search, response};

use crate::schema::{ATTRIBUTES, AUXILIARY_CLASSES, Attribute, Description, Field, Source, Usage};
use crate::section::Kind;
use crate::{EntryId, Tree, Viewer};

/// Encodes the entries that one search has found.
pub struct EntryEncoder<'a> {
    tree: &'a Tree,
    viewer: Viewer,
    message_id: u32,
    types_only: bool,
    attributes: Vec<&'static Attribute>,
    /// Buffers for the DN of the entry, and for DNs in its values.
    buffers: [Vec<u8>; 2],
}

impl<'a> EntryEncoder<'a> {
    /// Prepares the responses to the message `message_id`. Unknown attribute names, such as `1.1`, select nothing.
    #[must_use]
    pub fn new(tree: &'a Tree, search: &Search, viewer: Viewer, message_id: u32) -> Self {
        let has = |special: &str| search.attributes.iter().any(|name| name == special);
        let (all_user, all_operational) = (search.attributes.is_empty() || has("*"), has("+"));
        let named = Vec::from_iter(search.attributes.iter().filter_map(|name| Description::parse(name)));
        let is_selected = |attribute: &&Attribute| {
            let all = match attribute.usage {
                Usage::User => all_user,
                Usage::UserByName => false,
                Usage::Directory | Usage::Server => all_operational,
            };
            all || named.iter().any(|description| description.covers(attribute))
        };
        Self {
            tree,
            viewer,
            message_id,
            types_only: search.types_only,
            attributes: ATTRIBUTES.iter().filter(is_selected).collect(),
            buffers: Default::default(),
        }
    }

    /// Appends the response with one entry to `out`.
    pub fn encode(&mut self, EntryId(id): EntryId, out: &mut BytesMut) {
        let (tree, viewer, [dn_buffer, buffer]) = (self.tree, self.viewer, &mut self.buffers);
        let (section, dn) = (tree.section_of(id), tree.spell_dn(id, dn_buffer));
        // For `typesOnly`, one value shows that the entry has the attribute.
        let values_max = if self.types_only { 1 } else { usize::MAX };
        response::entry(out, self.message_id, dn, |list| {
            for attribute in &self.attributes {
                let mut fixed = section.values_of(attribute).peekable();
                if attribute.source == Source::Fixed && fixed.peek().is_none() {
                    continue;
                }
                list.add(attribute.name(), self.types_only, |add| {
                    fixed.for_each(|value| add(value.written.as_bytes()));
                    match attribute.source {
                        Source::Fixed => {}
                        Source::Column(field) => tree.column(field).written(id).for_each(add),
                        Source::EntryDn => add(dn),
                        Source::Member => {
                            let members = tree.members.of(id).iter().filter(|id| tree.is_visible(**id, viewer));
                            members
                                .take(values_max)
                                .for_each(|member| add(tree.spell_dn(*member, buffer)));
                        }
                        Source::MemberUid => {
                            let persons = tree
                                .posix_members(id)
                                .into_iter()
                                .filter(|id| tree.is_visible(*id, viewer));
                            let names = persons.flat_map(|person| tree.column(Field::MemberName).written(person));
                            names.take(values_max).for_each(add);
                        }
                        Source::AuxiliaryClass => {
                            for (name, is_of_persons, field) in AUXILIARY_CLASSES {
                                let kind = if is_of_persons { Kind::Persons } else { Kind::Teams };
                                if section.kind == kind && tree.has_value(id, field) {
                                    add(name.as_bytes());
                                }
                            }
                        }
                        Source::MemberOf => {
                            let teams = tree.parents.reachable(id, tree.section(Kind::Teams).ids.start);
                            teams.into_iter().for_each(|team| add(tree.spell_dn(team, buffer)));
                        }
                    }
                });
            }
        });
    }
}
