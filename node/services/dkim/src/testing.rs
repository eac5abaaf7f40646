//! Keys for tests.

use std::sync::Arc;

use cluster_directory::testing::domain;
use cluster_directory::{DkimDomain, DkimKeys, DkimPair};
use membership::keys::WrappingKeys;
use tokio::sync::watch;

use crate::{Dkim, KeyState, key};

impl Dkim {
    /// With new keys that sign for these domains.
    pub fn signing_for(names: &[&str]) -> Self {
        let wrapping_keys = WrappingKeys::fresh();
        let pair = DkimPair {
            number: 1,
            created_ms: 0,
            keys: key::generate(&wrapping_keys).unwrap(),
            domain_counts: [names.len() as u64; 2],
            last_unused_ms: None,
        };
        let keys = DkimKeys {
            pairs: vec![pair],
            ..DkimKeys::default()
        };
        let (pairs, reason) = ([Some(1); 2], None);
        let record = DkimDomain {
            pairs,
            unused_key_reason: reason,
        };
        let domains = names.iter().map(|name| (domain(name), record.clone())).collect();
        Self(watch::Sender::new(Some(Arc::new(KeyState::open(
            keys,
            domains,
            Some(wrapping_keys),
        )))))
    }

    /// The oldest pair of keys.
    pub async fn first_pair(&self) -> DkimPair {
        self.wait_for_state().await.keys.pairs[0].clone()
    }
}
