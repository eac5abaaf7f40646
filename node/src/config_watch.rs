//! Rereads the cluster file, so that `holdfast status` shows an invalid or differing file before the next restart does.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_config::admin::ConfigState;
use cluster_config::compare::table_digests;
use cluster_config::text::read_file;
use cluster_config::{ClusterConfig, ConfigError};
use config_syntax::SYNTAX;
use futures::future::BoxFuture;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::sync::watch;
use tokio::task::spawn_blocking;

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

    /// `parsed_text` is the text that the state describes, if that is known.
    async fn refresh(&self, parsed_text: &mut Option<Arc<str>>) {
        let (file, known_text) = (self.file.clone(), parsed_text.clone());
        if let Ok(Some((text, loaded))) = spawn_blocking(move || load_if_changed(&file, known_text.as_deref())).await {
            *parsed_text = text;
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

/// The text of a file, if it can be read, and the configuration in it.
type Loaded = (Option<Arc<str>>, Result<ClusterConfig, ConfigError>);

/// Returns `None` if the file still has `known_text`. Parsing depends on nothing but the path and the text. Blocks.
fn load_if_changed(file: &Path, known_text: Option<&str>) -> Option<Loaded> {
    match read_file(file) {
        Ok(text) if known_text == Some(text.as_str()) => None,
        Ok(text) => Some((
            Some(Arc::from(text.as_str())),
            ClusterConfig::parse(file, &text, SYNTAX),
        )),
        // Loading describes the error.
        Err(_) => Some((None, ClusterConfig::load(file, SYNTAX))),
    }
}

fn written_weights(config: &ClusterConfig) -> BTreeMap<(String, String), u32> {
    let weights = config.nodes.iter().flat_map(|node| {
        let shelves = node.shelves.iter().filter(|shelf| shelf.has_weight);
        shelves.map(|shelf| ((node.name.to_string(), shelf.name.to_string()), shelf.weight))
    });
    weights.collect()
}

impl Worker for ConfigWatch {
    const NAME: &'static str = "config-watch";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut parsed_text = None;
            loop {
                next_poll(CONFIG_CHECK_INTERVAL).await;
                self.refresh(&mut parsed_text).await;
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_is_parsed_only_when_its_text_differs() {
        let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
        let (text, loaded) = load_if_changed(&file, Some("other text")).expect("the text differs");
        assert!(matches!(loaded, Err(ConfigError::Problems { .. })));
        assert!(load_if_changed(&file, text.as_deref()).is_none());
        let missing = load_if_changed(&file.with_file_name("missing.toml"), text.as_deref());
        assert!(matches!(missing, Some((None, Err(ConfigError::Read { .. })))));
    }
}
