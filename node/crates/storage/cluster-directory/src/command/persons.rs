//! Creates, changes and deletes the row of a person, together with its two indexes.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};
use replication::{ShelfError, StateTxn};

use crate::limits::PERSON_TEXT_BYTES_MAX;
use crate::posix::{Claims, PosixChange};
use crate::record::{Account, AddressOwner, Person};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Creates or changes a [`Person`]. A field that is `None` leaves its value unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct PersonChange {
    /// The UUID of a new person. An existing person keeps theirs.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub uuid: [u8; 16],
    /// Whether to reject the change if the person exists with another UUID.
    #[n(1)]
    pub requires_uuid: bool,
    /// The uid. A new person without one gets the local part of the account's address, or a longer form if that is taken.
    #[n(2)]
    pub uid: Option<String>,
    /// See [`Person::name`].
    #[n(3)]
    pub name: Option<String>,
    /// See [`Person::given_name`].
    #[n(4)]
    pub given_name: Option<String>,
    /// See [`Person::surname`].
    #[n(5)]
    pub surname: Option<String>,
    /// See [`Person::phone`]. This and the following fields need level 15.
    #[n(6)]
    pub phone: Option<String>,
    /// See [`Person::room`].
    #[n(7)]
    pub room: Option<String>,
    /// See [`Person::department`].
    #[n(8)]
    pub department: Option<String>,
    /// See [`Person::is_hidden`].
    #[n(9)]
    pub is_hidden: Option<bool>,
    /// The change of the POSIX attributes and SSH keys. Needs level 24.
    #[n(10)]
    pub posix: Option<Box<PosixChange>>,
}

impl PersonChange {
    /// The lowest level that can store the change.
    #[must_use]
    pub fn level(&self) -> Level {
        match (&self.phone, &self.room, &self.department, self.is_hidden) {
            _ if self.posix.is_some() => Level::POSIX_ACCOUNTS,
            (None, None, None, None) => Level::PERSONS,
            _ => Level::LDAP,
        }
    }

    /// Writes nothing if the change is rejected.
    pub(super) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        level: Level,
        id: AccountId,
        account: &Account,
    ) -> Result<(), CommandError> {
        let before = rows::person(txn, id)?;
        let mut person = match &before {
            Some(person) if self.requires_uuid && person.uuid != self.uuid => {
                return Err(Rejection::UuidChanged.into());
            }
            Some(person) => person.clone(),
            None => Person {
                uuid: self.uuid,
                uid: default_uid(txn, id, account)?,
                ..Person::default()
            },
        };
        for (field, value) in [
            (&mut person.uid, &self.uid),
            (&mut person.name, &self.name),
            (&mut person.given_name, &self.given_name),
            (&mut person.surname, &self.surname),
            (&mut person.phone, &self.phone),
            (&mut person.room, &self.room),
            (&mut person.department, &self.department),
        ] {
            if let Some(value) = value {
                if value.len() > PERSON_TEXT_BYTES_MAX {
                    return Err(Rejection::too_many("octets of a name or a uid", PERSON_TEXT_BYTES_MAX).into());
                }
                field.clone_from(value);
            }
        }
        person.is_hidden = self.is_hidden.unwrap_or(person.is_hidden);
        if let Some(before) = before.as_ref().filter(|_| level >= Level::LDAP) {
            let is_renamed = |first: &&str| !first.eq_ignore_ascii_case(&person.uid);
            person.first_uid = Some(before.dn_uid()).filter(is_renamed).map(str::to_owned);
        }
        let indexes = [("uid", key::uid(&person.uid)), ("UUID", key::uuid(&person.uuid))];
        for (what, index) in &indexes {
            if let Some(account) = rows::indexed_account(txn, index)?.filter(|other| *other != id) {
                let what = (*what).to_owned();
                return Err(Rejection::PersonIdTaken { what, account }.into());
            }
        }
        let (unchanged, mut claims) = (PosixChange::default(), Claims::default());
        if level >= Level::POSIX_ACCOUNTS && account.kind.is_person() {
            let change = self.posix.as_deref().unwrap_or(&unchanged);
            claims = change.plan(txn, id, &mut person, before.as_ref().map(|before| before.uid.as_str()))?;
        }
        claims.write(txn);
        if let Some(before) = before.filter(|before| Some(&before.uid) != person.first_uid.as_ref()) {
            txn.delete(key::uid(&before.uid));
        }
        for (_, index) in indexes {
            rows::write(txn, index, &AddressOwner { account: id });
        }
        rows::write(txn, key::person(id), &person);
        Ok(())
    }
}

fn default_uid(txn: &StateTxn<'_>, id: AccountId, account: &Account) -> Result<String, ShelfError> {
    let Some(address) = account.primary() else {
        return Ok(id.to_string());
    };
    for uid in [address.local().to_owned(), address.to_string()] {
        if rows::indexed_account(txn, &key::uid(&uid))?.is_none() {
            return Ok(uid);
        }
    }
    Ok(format!("{}-{id}", address.local()))
}

/// Deletes the SSH keys of a removed account. Like its passwords, they do not return with a restore.
pub(super) fn delete_ssh_keys(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    if let Some(mut person) = rows::person(txn, account)?.filter(|person| !person.ssh_keys.is_empty()) {
        person.ssh_keys.clear();
        rows::write(txn, key::person(account), &person);
    }
    Ok(())
}

/// Deletes the person of an erased account, which frees the uid and the UUID.
pub(super) fn delete_person(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    if let Some(person) = rows::person(txn, account)? {
        txn.delete(key::uid(&person.uid));
        txn.delete(key::uid(person.dn_uid()));
        txn.delete(key::uuid(&person.uuid));
        txn.delete(key::person(account));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{BeginErasure, EndErasure, LoginChange, RemoveAccount, RestoreAccount, UpdateAccount};
    use crate::testing::{Replica, update_account};

    fn set(account: AccountId, uuid: u8, uid: Option<&str>) -> UpdateAccount {
        UpdateAccount {
            person: Some(PersonChange {
                uuid: [uuid; 16],
                uid: uid.map(str::to_owned),
                ..PersonChange::default()
            }),
            ..update_account(account, &[LoginChange::Locked(true)])
        }
    }

    fn ids(replica: &Replica, account: AccountId) -> (u8, String) {
        let person = rows::person(&replica.view(), account).unwrap().unwrap();
        (person.uuid[0], person.uid)
    }

    #[test]
    fn uid_and_uuid_are_unique_and_the_uuid_never_changes() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::PERSONS);
        replica.add_domain("b.org");
        let [ann, other] = ["ann@a.org", "ann@b.org"].map(|name| replica.add_active_account(name));
        replica.apply_ok(set(ann, 1, None));
        for (what, command) in [("UUID", set(other, 1, None)), ("uid", set(other, 2, Some("ANN")))] {
            let (what, account) = (what.to_owned(), ann);
            assert_eq!(
                replica.apply_rejected(command),
                Rejection::PersonIdTaken { what, account }
            );
        }
        replica.apply_ok(set(other, 2, None));
        assert_eq!(ids(&replica, other), (2, "ann@b.org".to_owned()));

        let mut rename = set(ann, 3, Some("asmith"));
        replica.apply_ok(rename.clone());
        assert_eq!(ids(&replica, ann), (1, "asmith".to_owned()));
        replica.apply_ok(set(other, 2, Some("ann")));
        rename.person.as_mut().unwrap().requires_uuid = true;
        assert_eq!(replica.apply_rejected(rename), Rejection::UuidChanged);
    }

    #[test]
    fn the_uid_of_the_dn_survives_renames_and_stays_reserved() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::LDAP);
        let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|name| replica.add_active_account(name));
        let person = |replica: &Replica| rows::person(&replica.view(), ann).unwrap().unwrap();
        for uid in ["ann", "asmith", "ajones"] {
            replica.apply_ok(set(ann, 1, Some(uid)));
            assert_eq!((person(&replica).dn_uid(), &*person(&replica).uid), ("ann", uid));
        }
        let rejection = replica.apply_rejected(set(bob, 2, Some("Ann")));
        assert!(matches!(rejection, Rejection::PersonIdTaken { .. }));
        replica.apply_ok(set(bob, 2, Some("asmith")));
        replica.apply_ok(set(ann, 1, Some("ann")));
        assert_eq!(person(&replica).first_uid, None);
    }

    #[test]
    fn person_survives_removal_and_is_deleted_by_erasure() {
        let mut replica = Replica::with_domain("a.org").at_level(Level::LDAP);
        let account = replica.add_active_account("ann@a.org");
        replica.apply_ok(set(account, 1, Some("first")));
        replica.apply_ok(set(account, 1, Some("ann")));
        replica.apply_ok(RemoveAccount { account });
        let credentials = Vec::new();
        replica.apply_ok(RestoreAccount { account, credentials });
        assert_eq!(ids(&replica, account), (1, "ann".to_owned()));
        replica.apply_ok(RemoveAccount { account });
        let retention_ms = 0;
        replica.apply_ok(BeginErasure { account, retention_ms });
        replica.apply_ok(EndErasure { account });
        let tables = [key::PERSONS, key::UIDS, key::UUIDS];
        assert!(replica.rows().keys().all(|row| !tables.contains(&&row[..1])));
    }
}
