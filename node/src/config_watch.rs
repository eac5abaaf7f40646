//! Rereads the cluster file, so that `holdfast status` shows an invalid or differing file before the next restart does.

use std::collections::BTreeMap;
use std::path::PathBuf;

use async_trait::async_trait;
use cluster_config::ClusterConfig;
use cluster_config::admin::ConfigState;
use cluster_config::compare::table_digests;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::task::spawn_blocking;

use crate::config_syntax::SYNTAX;
use crate::limits::CONFIG_CHECK_INTERVAL;

/// The worker that rereads the file, and the handle to its result. Cheap to clone.
#[derive(Clone)]
pub(crate) struct ConfigWatch {
    file: PathBuf,
    state: watch::Sender<ConfigState>,
    /// The weights in the last valid file, by node and shelf. `holdfast shelf add` applies them without a restart.
    weights: watch::Sender<BTreeMap<(String, String), u32>>,
}

impl ConfigWatch {
    pub(crate) fn new(running: &ClusterConfig) -> Self {
        let digests = table_digests(&running.settings);
        let state = ConfigState {
            on_disk: Some(digests.clone()),
            running: digests,
            error: None,
        };
        Self {
            file: running.file.clone(),
            state: watch::Sender::new(state),
            weights: watch::Sender::new(written_weights(running)),
        }
    }

    pub(crate) fn state(&self) -> ConfigState {
        self.state.borrow().clone()
    }

    pub(crate) fn written_weight(&self, node: &str, shelf: &str) -> Option<u32> {
        self.weights.borrow().get(&(node.to_owned(), shelf.to_owned())).copied()
    }

    async fn refresh(&self) {
        let file = self.file.clone();
        if let Ok(loaded) = spawn_blocking(move || ClusterConfig::load(&file, SYNTAX)).await {
            if let Ok(config) = &loaded {
                self.weights.send_replace(written_weights(config));
            }
            self.state.send_modify(|state| {
                state.on_disk = loaded.as_ref().ok().map(|config| table_digests(&config.settings));
                state.error = loaded.err().map(|error| error.to_string());
            });
        }
    }
}

fn written_weights(config: &ClusterConfig) -> BTreeMap<(String, String), u32> {
    let weights = config.nodes.iter().flat_map(|node| {
        let shelves = node.shelves.iter().filter(|shelf| shelf.has_weight);
        shelves.map(|shelf| ((node.name.to_string(), shelf.name.to_string()), shelf.weight))
    });
    weights.collect()
}

#[async_trait]
impl Worker for ConfigWatch {
    const NAME: &'static str = "config-watch";

    async fn work(&self) {
        loop {
            next_poll(CONFIG_CHECK_INTERVAL).await;
            self.refresh().await;
        }
    }
}
