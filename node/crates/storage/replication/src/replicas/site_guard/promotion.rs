//! What an administrator does to the guard: fences a site for its promotion, or clears a site that waits.
//!
//! Invariant: the directory is recovered only after a majority of the site is fenced, and the other site was silent afterwards.

use std::collections::BTreeSet;
use std::io;
use std::time::Duration;

use futures::future::join;
use mail_model::NodeId;
use openraft::type_config::TypeConfigExt;
use placement::SiteRole;

use super::{SiteGuard, lock};
use crate::limits::{SITE_CLEARANCE_MEMORY_MS, SITE_LISTEN_MS};
use crate::replicas::Replicas;
use crate::site_layout::Fence;
use crate::types::GroupTypes;

/// Why the guard refuses an administrator's request.
#[derive(Debug, thiserror::Error)]
pub enum SiteGuardError {
    /// The cluster has no standby, as far as this node knows.
    #[error("this node knows of no standby site")]
    NoStandby,
    /// This node's site is the former primary.
    #[error("the other site was promoted, so the replicas of this site never run again")]
    OtherSitePromoted,
    /// A node may have recovered the directory.
    #[error("a promotion has begun: switch off the old site, and repeat holdfast site promote")]
    PromotionBegun,
    /// These nodes of the other site answer, or have just been cleared.
    #[error("a node of the other site answers, or has just started")]
    OtherSiteAnswers(BTreeSet<NodeId>),
    /// No majority of this node's site has confirmed its fence.
    #[error("a promotion needs more than half of the site's nodes, and fewer have confirmed it")]
    NotFenced,
    /// The record cannot be written.
    #[error(transparent)]
    Save(#[from] io::Error),
}

/// Announces a recovery while the last check runs. It is not stored, so a check that is interrupted leaves a fence that can be lifted.
struct Announcement<'g>(&'g SiteGuard);

impl<'g> Announcement<'g> {
    fn begin(guard: &'g SiteGuard) -> Self {
        let mut state = lock(&guard.state);
        state.promotion_checks += 1;
        state.is_lifting = false;
        Self(guard)
    }
}

impl Drop for Announcement<'_> {
    fn drop(&mut self) {
        lock(&self.0.state).promotion_checks -= 1;
    }
}

impl<C: GroupTypes> Replicas<C> {
    /// Fails unless this node belongs to a standby or to its primary.
    fn ensure_guarded(&self) -> Result<(), SiteGuardError> {
        let (layout, node) = (self.site_guard.layout(), self.peers.node());
        if layout.role_of(node) == Some(SiteRole::Former) {
            return Err(SiteGuardError::OtherSitePromoted);
        }
        if !layout.is_guarded(node) {
            return Err(SiteGuardError::NoStandby);
        }
        Ok(())
    }

    /// Sets the fence to `to` if it is `from`. Returns what it was.
    fn change_fence(&self, from: Fence, to: Fence) -> Fence {
        let mut state = lock(&self.site_guard.state);
        let previous = state.record.fence;
        state.is_lifting = false;
        if previous == from {
            state.record.fence = to;
        }
        previous
    }

    /// See [`crate::Replicator::fence_site`].
    pub(crate) async fn fence_site(&self) -> Result<(), SiteGuardError> {
        if self.site_guard.layout().is_promoted(self.peers.node()) {
            return Ok(());
        }
        self.ensure_guarded()?;
        self.change_fence(Fence::Open, Fence::Closed);
        Ok(self.site_guard.save().await?)
    }

    /// See [`crate::Replicator::probe_other_site`].
    pub(crate) async fn probe_other_site(&self) -> BTreeSet<NodeId> {
        let started_at = self.peers.timeline().uptime();
        let others = self.site_guard.layout().other_site_nodes(self.peers.node());
        // A node that can only send shows itself by its own questions during this time.
        let listen = C::sleep(Duration::from_millis(SITE_LISTEN_MS));
        let ((_, mut heard), ()) = join(self.ask_guards(others.clone()), listen).await;
        let memory = Duration::from_millis(SITE_CLEARANCE_MEMORY_MS);
        for (node, contact) in lock(&self.site_guard.contacts).iter() {
            let was_just_cleared = contact.cleared_at.is_some_and(|at| at + memory > started_at);
            if others.contains(node) && (contact.asked_at >= started_at || was_just_cleared) {
                heard.insert(*node);
            }
        }
        heard
    }

    /// Returns once this node may recover the directory to promote its site. From then on, no fence of the site is lifted.
    pub(crate) async fn begin_promotion(&self) -> Result<(), SiteGuardError> {
        self.ensure_guarded()?;
        let _announcement = Announcement::begin(&self.site_guard);
        if self.site_guard.fence() == Fence::Open {
            return Err(SiteGuardError::NotFenced);
        }
        self.check_promotion().await?;
        let previous = self.change_fence(Fence::Closed, Fence::Recovering);
        if previous == Fence::Open {
            return Err(SiteGuardError::NotFenced);
        }
        let outcome = self.site_guard.save().await;
        if outcome.is_err() && previous == Fence::Closed {
            self.change_fence(Fence::Recovering, Fence::Closed);
        }
        Ok(outcome?)
    }

    async fn check_promotion(&self) -> Result<(), SiteGuardError> {
        let own_site = self.site_guard.layout().own_site_nodes(self.peers.node());
        let (answers, _) = self.ask_guards(own_site).await;
        let is_fenced = lock(&self.site_guard.state).is_site_fenced(&answers);
        if !is_fenced {
            return Err(SiteGuardError::NotFenced);
        }
        let heard = self.probe_other_site().await;
        if !heard.is_empty() {
            return Err(SiteGuardError::OtherSiteAnswers(heard));
        }
        self.ensure_guarded()
    }

    /// See [`crate::Replicator::clear_site`].
    pub(crate) async fn clear_site(&self) -> Result<(), SiteGuardError> {
        self.ensure_guarded()?;
        let answers = self.ask_all_guards().await;
        self.ensure_guarded()?;
        if answers.values().any(|answer| answer.fence == Fence::Recovering) {
            return Err(SiteGuardError::PromotionBegun);
        }
        lock(&self.site_guard.state).is_cleared = true;
        Ok(())
    }
}
