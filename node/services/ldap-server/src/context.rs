//! What the LDAP sessions of a node share.

use std::net::IpAddr;
use std::sync::Arc;

use cluster_config::LdapConfig;
use cluster_directory::{Directory, Read};
use ldap_tree::{Contents, Dn, Layout, Tree};
use ldap_wire::{Code, Outcome};
use mail_session::SessionContext;
use mail_session::channel::now;
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;

use crate::limits::{CHANGES_WAIT_MAX, FIRST_LOAD_WAIT_MAX, HEAVY_SEARCHES_MAX};
use crate::websites::Websites;

/// What an LDAP session uses.
pub struct LdapContext {
    pub(crate) session: Arc<SessionContext>,
    pub(crate) directory: Directory,
    pub(crate) config: LdapConfig,
    pub(crate) layout: Layout,
    /// Only the follower changes it.
    pub(crate) state: watch::Sender<TreeState>,
    /// The directory's `people_version` from before the current tree was loaded. Only the follower changes it.
    pub(crate) loaded_version: watch::Sender<u64>,
    /// Has no persons, teams or applications. It serves the root DSE and the schema in every state.
    pub(crate) empty_tree: Arc<Tree>,
    pub(crate) heavy_searches: Arc<Semaphore>,
    pub(crate) websites: Websites,
}

/// Whether the node has a tree. Once it has one, it always has one.
pub(crate) enum TreeState {
    Loading,
    /// The cluster's level has no teams and applications yet.
    BelowLevel,
    Loaded(Arc<Tree>),
}

impl LdapContext {
    /// Creates the context without a tree. An [`LdapFollower`](crate::LdapFollower) loads it.
    ///
    /// # Panics
    /// When `config.base` is not a DN. The check of the cluster file excludes that.
    #[must_use]
    pub fn new(session: Arc<SessionContext>, directory: Directory, config: LdapConfig) -> Self {
        let layout = Layout {
            base: Dn::parse(&config.base).expect("the cluster file has a valid base"),
            people_ou: config.people_ou.clone(),
            teams_ou: config.teams_ou.clone(),
            applications_ou: config.applications_ou.clone(),
        };
        Self {
            empty_tree: Arc::new(Tree::build(&layout, &Contents::default())),
            state: watch::Sender::new(TreeState::Loading),
            loaded_version: watch::Sender::new(0),
            heavy_searches: Arc::new(Semaphore::new(HEAVY_SEARCHES_MAX)),
            websites: Websites::default(),
            session,
            directory,
            config,
            layout,
        }
    }

    /// Serves `contents` instead of the directory's entries. The follower must not be running.
    #[cfg(feature = "testing")]
    pub fn replace_tree(&self, contents: &Contents) {
        let tree = Arc::new(Tree::build(&self.layout, contents));
        self.state.send_replace(TreeState::Loaded(tree));
    }

    /// The current tree, if there is one.
    pub fn loaded_tree(&self) -> Result<Arc<Tree>, Outcome> {
        match &*self.state.borrow() {
            TreeState::Loaded(tree) => Ok(tree.clone()),
            TreeState::Loading => {
                Err(Code::Unavailable.because("this node is still loading its entries, try again later"))
            }
            TreeState::BelowLevel => {
                Err(Code::Unavailable.because("LDAP starts when the administrator runs holdfast upgrade finish"))
            }
        }
    }

    /// Like [`Self::loaded_tree`], but waits briefly for the first load.
    pub(crate) async fn tree(&self) -> Result<Arc<Tree>, Outcome> {
        if let Ok(tree) = self.loaded_tree() {
            return Ok(tree);
        }
        let mut state = self.state.subscribe();
        let _ = timeout(
            FIRST_LOAD_WAIT_MAX,
            state.wait_for(|state| !matches!(state, TreeState::Loading)),
        )
        .await;
        self.loaded_tree()
    }

    /// Waits briefly until the tree has all that the local replica has. A client that asks for the changes since its last search
    /// would never learn of one that the tree lacked then.
    pub(crate) async fn catch_up(&self) {
        if self.loaded_tree().is_ok()
            && let Ok(version) = self.directory.people_version(Read::Local).await
        {
            let mut loaded = self.loaded_version.subscribe();
            let _ = timeout(CHANGES_WAIT_MAX, loaded.wait_for(|loaded| *loaded >= version)).await;
        }
    }

    /// Whether `peer` binds on behalf of many users.
    pub fn is_website(&self, peer: IpAddr) -> bool {
        self.config.applications_from.contains(peer) || self.websites.contains(peer, now())
    }
}
