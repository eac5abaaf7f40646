//! Reads how far the replicas of a former site are merged.

use std::collections::BTreeMap;

use mail_model::GroupId;
use minicbor::{Decode, Encode};
use placement::{SiteRole, SiteRoles};
use replication::{KeyRange, ShelfError};

use crate::key;
use crate::record::GroupMerge;
use crate::rows::{self, Rows};

/// The state of the merge since the last promotion.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SiteMerge {
    /// The groups that the promotion or a merge has recorded. Empty unless a site is former.
    #[n(0)]
    pub groups: BTreeMap<GroupId, GroupMerge>,
    /// The epoch of the roles.
    #[n(1)]
    pub epoch: u64,
    /// The former site, if there is one.
    #[n(2)]
    pub former: Option<String>,
}

impl SiteMerge {
    /// Whether the former site's replicas may be deleted. A merge finishes the system group last.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.groups.contains_key(&GroupId::SYSTEM) && self.groups.values().all(|group| group.is_merged)
    }
}

pub(crate) fn site_merge(rows: &dyn Rows) -> Result<SiteMerge, ShelfError> {
    let roles: SiteRoles = rows::read(rows, key::SITE_ROLES)?.unwrap_or_default();
    let stored = rows::list::<GroupMerge>(rows, &KeyRange::prefix(key::SITE_MERGES), usize::MAX)?;
    let current = stored.into_iter().filter(|(_, row)| row.epoch == roles.epoch);
    let groups = current.filter_map(|(row_key, row)| Some((GroupId(key::last_u32(&row_key)?), row)));
    Ok(SiteMerge {
        groups: groups.collect(),
        epoch: roles.epoch,
        former: roles.site_with(SiteRole::Former).map(str::to_owned),
    })
}
