//! SetClass: gives shelves a class, binds groups to it, and makes it the default of domains. From level 20 on.
//!
//! Invariant: the default class of a domain has a group.

use std::collections::BTreeMap;

use mail_model::{Domain, GroupId, ShelfId};
use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, ensure_own_domain};
use crate::limits::{CLASS_NAME_BYTES_MAX, DOMAIN_CLASSES_MAX};
use crate::query::{self, Topology};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Sets or removes the class of several things at once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SetClass {
    /// The class; `None` removes it.
    #[n(0)]
    pub class: Option<String>,
    /// The shelves that have it.
    #[n(1)]
    pub shelves: Vec<ShelfId>,
    /// The open mail groups whose replicas belong on its shelves.
    #[n(2)]
    pub groups: Vec<GroupId>,
    /// The domains whose new accounts go to its groups.
    #[n(3)]
    pub domains: Vec<Domain>,
}

impl SetClass {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let topology = query::topology(txn)?.ok_or(Rejection::NotBootstrapped)?;
        self.check_class(&topology)?;
        if let Some(&shelf) = (self.shelves.iter()).find(|id| topology.shelves.iter().all(|info| info.id != **id)) {
            return Err(Rejection::NoSuchShelf { shelf }.into());
        }
        if let Some(&group) = (self.groups.iter()).find(|id| topology.open_mail_groups().all(|info| info.id != **id)) {
            return Err(Rejection::NotAnOpenMailGroup { group }.into());
        }
        for domain in &self.domains {
            ensure_own_domain(txn, domain)?;
        }
        let group_classes = self.applied_to(topology.capacity.group_classes, &self.groups);
        let domain_classes = self.applied_to(rows::domain_classes(txn)?, &self.domains);
        if domain_classes.len() > DOMAIN_CLASSES_MAX {
            return Err(Rejection::too_many("domains with a class", DOMAIN_CLASSES_MAX).into());
        }
        let has_no_group = |(_, class): &(Domain, String)| group_classes.values().all(|other| other != class);
        if let Some((domain, class)) = domain_classes.into_iter().find(has_no_group) {
            return Err(Rejection::ClassWithoutGroup { class, domain }.into());
        }

        let keys = (self.shelves.iter().copied().map(key::shelf_class))
            .chain(self.groups.iter().copied().map(key::group_class))
            .chain(self.domains.iter().map(key::domain_class));
        for key in keys {
            match &self.class {
                Some(class) => rows::write(txn, key, class),
                None => txn.delete(key),
            }
        }
        Ok(ChangeReply::Done)
    }

    fn check_class(&self, topology: &Topology) -> Result<(), Rejection> {
        let Some(class) = self.class.clone() else { return Ok(()) };
        let is_allowed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
        let starts_with_letter = class.starts_with(|letter: char| letter.is_ascii_lowercase());
        if !starts_with_letter || class.len() > CLASS_NAME_BYTES_MAX || !class.bytes().all(is_allowed) {
            let bytes_max = CLASS_NAME_BYTES_MAX as u64;
            return Err(Rejection::BadClassName { bytes_max });
        }
        // This catches a misspelt class. A class that loses its shelves later keeps its groups.
        if self.shelves.is_empty() && topology.capacity.shelf_classes.values().all(|other| *other != class) {
            return Err(Rejection::ClassWithoutShelf { class });
        }
        Ok(())
    }

    fn applied_to<K: Ord + Clone>(&self, mut classes: BTreeMap<K, String>, changed: &[K]) -> BTreeMap<K, String> {
        for key in changed {
            match self.class.clone() {
                Some(class) => classes.insert(key.clone(), class),
                None => classes.remove(key),
            };
        }
        classes
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::command::RemoveDomain;
    use crate::testing::{Replica, domain, rebootstrap_command};

    const SHELF: ShelfId = ShelfId([0x11; 16]);

    fn set(class: Option<&str>, shelves: &[ShelfId], groups: &[u32], domains: &[&str]) -> SetClass {
        SetClass {
            class: class.map(str::to_owned),
            shelves: shelves.to_vec(),
            groups: groups.iter().copied().map(GroupId).collect(),
            domains: domains.iter().map(|name| domain(name)).collect(),
        }
    }

    fn with_fast_group_2() -> Replica {
        let mut replica = Replica::with_domain("a.org").at_level(Level::CAPACITY);
        replica.add_domain("b.org");
        replica.apply_ok(set(Some("fast"), &[SHELF], &[2], &["b.org"]));
        replica
    }

    #[test]
    fn new_accounts_go_to_the_class_of_their_domain_and_others_stay_out_of_it() {
        let mut replica = with_fast_group_2();
        for (address, group) in [
            ("a@a.org", 1),
            ("b@a.org", 1),
            ("a@b.org", 2),
            ("b@b.org", 2),
            ("c@b.org", 2),
        ] {
            let account = replica.add_account(address);
            assert_eq!(replica.account(account).group, GroupId(group), "{address}");
        }
        let topology = replica.topology();
        assert_eq!(topology.best_group_of_class("fast"), Some(GroupId(2)));
        assert_eq!(topology.best_group_of_class("bulk"), None);
        assert_eq!(
            [1, 2].map(|id| topology.is_group_of_class(GroupId(id), "fast")),
            [false, true]
        );
    }

    #[test]
    fn accounts_that_move_to_a_class_spread_by_free_space() {
        let mut replica = with_fast_group_2();
        replica.apply_ok(set(Some("fast"), &[], &[1], &[]));
        let (mut topology, mut added) = (replica.topology(), [0; 3]);
        let group = |id, free_tenths| (GroupId(id), placement::GroupUsage { bytes: 0, free_tenths });
        topology.capacity.usage.groups = [group(1, 4), group(2, 8)].into();
        for _ in 0..120 {
            let index = topology.best_group_of_class("fast").unwrap().0 as usize;
            topology.groups[index].record.accounts += 1;
            added[index] += 1;
        }
        assert!((39..=41).contains(&added[1]), "{added:?}");
    }

    #[test]
    fn a_wrong_command_changes_nothing() {
        let mut replica = with_fast_group_2();
        let before = replica.rows();
        for (command, expected) in [
            (set(Some("Fast"), &[SHELF], &[], &[]), "lower-case"),
            (set(Some(""), &[SHELF], &[], &[]), "lower-case"),
            (set(Some("fats"), &[], &[1], &[]), "no shelf has"),
            (set(Some("bulk"), &[SHELF], &[1, 0], &[]), "group 0 is not"),
            (set(Some("bulk"), &[SHELF], &[3], &[]), "group 3 is not"),
            (set(Some("bulk"), &[SHELF], &[], &["a.org"]), "a.org"),
            (set(Some("fast"), &[], &[1], &["c.org"]), "c.org"),
            (set(None, &[], &[2], &[]), "b.org"),
        ] {
            let error = replica.apply_rejected(command).to_string();
            assert!(error.contains(expected), "{error}");
        }
        let state =
            |rows: BTreeMap<Vec<u8>, Vec<u8>>| Vec::from_iter(rows.into_iter().filter(|(key, _)| key[0] < 0xFF));
        assert_eq!(state(replica.rows()), state(before));
    }

    #[test]
    fn a_removed_domain_and_the_shelves_of_a_former_cluster_lose_their_class() {
        let mut replica = with_fast_group_2();
        replica.apply_ok(RemoveDomain {
            domain: domain("b.org"),
        });
        replica.apply_ok(rebootstrap_command());
        let tables = Vec::from_iter(
            replica
                .rows()
                .into_keys()
                .map(|key| key[0])
                .filter(|table| table >> 3 == 0x70 >> 3),
        );
        assert_eq!(tables, key::GROUP_CLASSES);
    }
}
