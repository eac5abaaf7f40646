//! Rereads the cluster file, so that `holdfast status` shows an invalid or differing file before the next restart does.

use std::path::PathBuf;

use async_trait::async_trait;
use cluster_config::ClusterConfig;
use cluster_config::admin::ConfigState;
use cluster_config::compare::table_digests;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::limits::CONFIG_CHECK_INTERVAL;

/// The worker that rereads the file, and the handle to its result. Cheap to clone.
#[derive(Clone)]
pub(crate) struct ConfigWatch {
    file: PathBuf,
    state: watch::Sender<ConfigState>,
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
        }
    }

    pub(crate) fn state(&self) -> ConfigState {
        self.state.borrow().clone()
    }

    async fn refresh(&self) {
        let file = self.file.clone();
        if let Ok(loaded) = spawn_blocking(move || ClusterConfig::load(&file)).await {
            self.state.send_modify(|state| {
                state.on_disk = loaded.as_ref().ok().map(|config| table_digests(&config.settings));
                state.error = loaded.err().map(|error| error.to_string());
            });
        }
    }
}

#[async_trait]
impl Worker for ConfigWatch {
    const NAME: &'static str = "config-watch";

    async fn work(&self) {
        loop {
            sleep(CONFIG_CHECK_INTERVAL).await;
            self.refresh().await;
        }
    }
}
