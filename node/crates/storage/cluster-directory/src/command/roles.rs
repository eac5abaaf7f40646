//! ChangeRoles: assigns and revokes roles, and sets the limits of a domain.

use mail_model::{Domain, Level};
use minicbor::{Decode, Encode};
use replication::{KeyRange, StateTxn};

use super::{ChangeReply, DirectoryCommand, ensure_own_domain, existing_account, require_cluster};
use crate::key;
use crate::limits::{ROLE_DOMAINS_MAX, TEAM_ROLES_MAX};
use crate::record::{DomainLimits, Role, RoleAssignment, RoleHolder};
use crate::rejection::{CommandError, Rejection};
use crate::rows::{self, Rows};

/// A change of roles or limits.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ChangeRoles {
    /// Adds an assignment, or replaces its domains.
    #[n(0)]
    Assign(#[n(0)] RoleAssignment),
    /// Deletes an assignment, if it exists.
    #[n(1)]
    Revoke(#[n(0)] RoleHolder, #[n(1)] Role),
    /// Replaces the limits of a domain.
    #[n(2)]
    SetLimits(#[n(0)] Domain, #[n(1)] DomainLimits),
}

impl From<ChangeRoles> for DirectoryCommand {
    fn from(command: ChangeRoles) -> Self {
        Self::ChangeRoles(command)
    }
}

impl ChangeRoles {
    pub(super) fn level(&self) -> Level {
        match self {
            Self::Assign(RoleAssignment { role, .. }) | Self::Revoke(_, role) if *role == Role::ComplianceOfficer => {
                Level::HOLDS
            }
            _ => Level::ADMIN_ROLES,
        }
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        match self {
            Self::Assign(assignment) => {
                let assignment = checked(txn, assignment)?;
                rows::write(txn, key::role(&assignment.holder, assignment.role), &assignment);
            }
            Self::Revoke(holder, role) => txn.delete(key::role(holder, *role)),
            Self::SetLimits(domain, limits) => {
                ensure_own_domain(txn, domain)?;
                if *limits == DomainLimits::default() {
                    txn.delete(key::domain_limits(domain));
                } else {
                    rows::write(txn, key::domain_limits(domain), limits);
                }
            }
        }
        Ok(ChangeReply::Done)
    }
}

/// Returns the assignment as it is stored: with the team's own spelling of its name.
fn checked(rows: &dyn Rows, assignment: &RoleAssignment) -> Result<RoleAssignment, CommandError> {
    if let Some(domains) = &assignment.domains {
        if domains.len() > ROLE_DOMAINS_MAX {
            return Err(Rejection::too_many("domains of a role", ROLE_DOMAINS_MAX).into());
        }
        for domain in domains {
            ensure_own_domain(rows, domain)?;
        }
    }
    let mut stored = assignment.clone();
    match &assignment.holder {
        RoleHolder::Account(account) => drop(existing_account(rows, *account)?),
        RoleHolder::Team(name) => {
            let team = rows::team(rows, name)?.ok_or_else(|| Rejection::NoSuchTeam { name: name.clone() })?;
            let is_new = rows.row(&key::role(&assignment.holder, assignment.role))?.is_none();
            if is_new && rows::roles(rows, &key::team_roles())?.len() >= TEAM_ROLES_MAX {
                return Err(Rejection::too_many("roles of teams", TEAM_ROLES_MAX).into());
            }
            stored.holder = RoleHolder::Team(team.name);
        }
    }
    Ok(stored)
}

/// Deletes the roles of an account or a team that is being removed.
pub(super) fn delete_roles(txn: &mut StateTxn<'_>, holder: &RoleHolder) -> Result<(), CommandError> {
    for assignment in rows::roles(txn, &key::roles_of(holder))? {
        txn.delete(key::role(holder, assignment.role));
    }
    Ok(())
}

/// Deletes the limits of a domain that is being removed, and takes it out of all roles.
pub(super) fn forget_domain(txn: &mut StateTxn<'_>, domain: &Domain) -> Result<(), CommandError> {
    for (row, mut assignment) in rows::list::<RoleAssignment>(txn, &KeyRange::prefix(key::ROLES), usize::MAX)? {
        let Some(domains) = assignment.domains.as_mut().filter(|domains| domains.contains(domain)) else {
            continue;
        };
        domains.remove(domain);
        if domains.is_empty() {
            txn.delete(row);
        } else {
            rows::write(txn, row, &assignment);
        }
    }
    if txn.row(&key::domain_limits(domain))?.is_some() {
        txn.delete(key::domain_limits(domain));
    }
    Ok(())
}
