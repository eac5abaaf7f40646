//! The part of the public handle for a standby site: the guard against two primaries, and the steps of a promotion.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use mail_model::NodeId;
use openraft::type_config::TypeConfigExt;

use super::Replicator;
use crate::members::{Candidate, RecoveryError};
use crate::replicas::{SiteGuardError, SiteGuardStatus, SiteGuardStore};
use crate::runtimes::Runtime;
use crate::site_layout::SiteLayout;

impl<C: Runtime> Replicator<C> {
    /// Gives the guard its store, the record that it last `saved` there, and a `layout` from other files of this node. Call it
    /// before [`Replicator::connect`].
    ///
    /// # Errors
    /// The record is unreadable.
    pub fn restore_site_guard(
        &self,
        store: Arc<dyn SiteGuardStore>,
        saved: Option<Vec<u8>>,
        layout: SiteLayout,
    ) -> Result<(), String> {
        self.node.replicas.site_guard.restore(store, saved, layout)
    }

    pub(super) fn spawn_site_guard(&self) {
        drop(C::spawn(C::watch_site_guard(&self.node)));
    }

    /// Records the layout of the directory. Call it before anything else acts on that copy of the directory.
    pub fn set_site_layout(&self, layout: SiteLayout) {
        self.node.replicas.site_guard.set_layout(layout);
    }

    /// The newest layout that this node has heard of.
    #[must_use]
    pub fn site_layout(&self) -> SiteLayout {
        self.node.replicas.site_guard.layout()
    }

    /// The state of this node's guard.
    #[must_use]
    pub fn site_guard(&self) -> SiteGuardStatus {
        self.node.replicas.site_guard.status()
    }

    /// Makes the guard's record durable now. That also happens every second.
    ///
    /// # Errors
    /// The store fails.
    pub async fn save_site_guard(&self) -> io::Result<()> {
        self.node.replicas.site_guard.save().await
    }

    /// Clears this node, because an administrator confirms that the other site was not promoted. Its replicas start soon after.
    ///
    /// # Errors
    /// There is no standby, or a node reports a promotion.
    pub async fn clear_site(&self) -> Result<(), SiteGuardError> {
        self.node.replicas.clear_site().await
    }

    /// Durably stops this node from clearing others, until its site is promoted or the other site answers again.
    ///
    /// # Errors
    /// There is no standby, the other site was promoted, or the store fails.
    pub async fn fence_site(&self) -> Result<(), SiteGuardError> {
        self.node.replicas.fence_site().await
    }

    /// The nodes of the other site that answer, that ask, or that this node has just cleared. Takes
    /// [`crate::limits::SITE_LISTEN_MS`].
    pub async fn probe_other_site(&self) -> BTreeSet<NodeId> {
        self.node.replicas.probe_other_site().await
    }

    /// The complete local replicas, whether or not they run.
    pub async fn promotion_candidates(&self) -> Vec<Candidate> {
        self.node.groups.promotion_candidates().await
    }

    /// Whether the group of a candidate has voters at the other site, and no majority at this one.
    pub async fn needs_promotion(&self, candidate: &Candidate) -> bool {
        self.node.groups.needs_promotion(candidate).await
    }

    /// Makes a candidate the only member and the leader of its group, which applies `first_command` before all others. A mail
    /// group then applies the command of any recovery. Does nothing for the directory of a site that is promoted already.
    ///
    /// # Errors
    /// For the directory: no majority of the site is fenced, or the other site answers. For another group: the layout does not
    /// show the promotion yet. For both: the replica's shelf fails.
    pub async fn promote_replica(&self, candidate: &Candidate, first_command: Bytes) -> Result<(), RecoveryError> {
        C::promote_replica(&self.node, candidate, first_command).await
    }
}
