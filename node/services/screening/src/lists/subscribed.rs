//! A list that a third party maintains. Each node reads it independently, from a file or a web server.
//!
//! Invariants
//! - A failed read replaces nothing: the node's current entries stay in use, even when they are stale.
//! - A missing, empty or stale list causes a warning (incident i28).
//! - The last good download is cached in the state directory, so a node has the list after a restart even if the server is down.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::SystemTime;

use anyhow::{Context, ensure};
use bytes::Bytes;
use cluster_config::admin::SubscriptionRow;
use cluster_config::limits::FILE_BYTES_MAX;
use cluster_config::{ListKind, ListSource, Subscription};
use cluster_directory::RuleEffect;
use hyper::header::LAST_MODIFIED;
use inspect::amounts;
use jiff::fmt::rfc2822::DateTimeParser;
use net::http;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{sleep, timeout};

use super::limits::{
    LIST_DOWNLOAD_INTERVAL, LIST_DOWNLOAD_RETRY_DELAY, LIST_DOWNLOAD_TIMEOUT, LIST_FILE_POLL_INTERVAL,
};
use super::reading::{self, Entries};
use super::to_admin_effect;

/// One subscribed list and its refresh state.
pub(super) struct SubscribedList {
    pub(super) config: Subscription,
    /// The list file itself, or the local copy of a downloaded list.
    file: PathBuf,
    state: watch::Sender<State>,
    pub(super) hits: AtomicU64,
}

#[derive(Default)]
struct State {
    entries: Arc<Entries>,
    /// When the publisher last changed the entries; `None` before the first successful read.
    modified_at: Option<SystemTime>,
    /// The modification time and size of the file when it was last read, and the result of that read.
    last_read: Option<((SystemTime, u64), Result<(), String>)>,
    /// Why the last read or download failed.
    failure: Option<String>,
}

impl SubscribedList {
    /// Loads the local file or cached download, so that the list applies to the first message. Downloads go into `dir`. Blocks.
    pub(super) fn open(config: Subscription, dir: &Path) -> Self {
        let file = match &config.source {
            ListSource::File(file) => file.clone(),
            ListSource::Url { url, .. } => {
                dir.join(format!("{}-{:.16}", config.name, blake3::hash(url.as_bytes()).to_hex()))
            }
        };
        let list = Self {
            config,
            file,
            state: watch::Sender::default(),
            hits: AtomicU64::new(0),
        };
        let loaded = list.reload_file();
        if matches!(list.config.source, ListSource::File(_)) {
            list.record_result(loaded);
        }
        list
    }

    pub(super) fn entries(&self) -> Arc<Entries> {
        self.state.borrow().entries.clone()
    }

    fn effect(&self) -> RuleEffect {
        match self.config.kind {
            ListKind::Allow => RuleEffect::Allow,
            ListKind::Deny => RuleEffect::Deny,
        }
    }

    /// Keeps the list up to date. Runs forever.
    pub(super) async fn refresh_loop(self: Arc<Self>) {
        loop {
            self.refresh().await;
            let delay = match self.config.source {
                ListSource::File(_) => LIST_FILE_POLL_INTERVAL,
                ListSource::Url { .. } if self.state.borrow().failure.is_some() => LIST_DOWNLOAD_RETRY_DELAY,
                ListSource::Url { .. } => LIST_DOWNLOAD_INTERVAL,
            };
            sleep(delay).await;
        }
    }

    /// Reloads the list from its source.
    pub(super) async fn refresh(self: &Arc<Self>) {
        let list = self.clone();
        let outcome = async {
            let ListSource::Url { url, root } = &self.config.source else {
                return spawn_blocking(move || list.reload_file()).await?;
            };
            let download = timeout(LIST_DOWNLOAD_TIMEOUT, download(url, root.clone())).await;
            let (bytes, modified_at) = download.context("the download takes too long")??;
            spawn_blocking(move || list.apply_and_save(&bytes, modified_at)).await?
        };
        self.record_result(outcome.await);
    }

    fn record_result(&self, outcome: anyhow::Result<()>) {
        let failure = outcome
            .err()
            .map(|error| format!("{error:#}").replace(char::is_control, " "));
        self.state.send_modify(|state| state.failure = failure);
    }

    /// Reads the file, unless it is unchanged since the last read. Blocks.
    fn reload_file(&self) -> anyhow::Result<()> {
        let read_context = || format!("read {}", self.file.display());
        let metadata = fs::metadata(&self.file).with_context(read_context)?;
        ensure!(metadata.is_file(), "{} is no file", self.file.display());
        let fingerprint = (metadata.modified()?, metadata.len());
        if let Some((_, outcome)) = self
            .state
            .borrow()
            .last_read
            .clone()
            .filter(|(previous, _)| *previous == fingerprint)
        {
            return outcome.map_err(anyhow::Error::msg);
        }
        let mut bytes = Vec::new();
        let file = File::open(&self.file).with_context(read_context)?;
        file.take(FILE_BYTES_MAX + 1)
            .read_to_end(&mut bytes)
            .with_context(read_context)?;
        let outcome = self.apply(&bytes, fingerprint.0).map_err(|error| error.to_string());
        self.state
            .send_modify(|state| state.last_read = Some((fingerprint, outcome.clone())));
        outcome.map_err(anyhow::Error::msg)
    }

    fn apply(&self, bytes: &[u8], modified_at: SystemTime) -> anyhow::Result<()> {
        let entries = Arc::new(reading::read(bytes, self.effect())?);
        self.state
            .send_modify(|state| (state.entries, state.modified_at) = (entries, Some(modified_at)));
        Ok(())
    }

    /// Applies a downloaded list, and saves a copy. The copy is not synced, because the list is downloaded again at each startup.
    /// Blocks.
    fn apply_and_save(&self, bytes: &[u8], modified_at: SystemTime) -> anyhow::Result<()> {
        self.apply(bytes, modified_at)?;
        let save = || {
            let temp_path = self.file.with_extension("new");
            self.file.parent().map_or(Ok(()), fs::create_dir_all)?;
            let mut file = File::create(&temp_path)?;
            file.write_all(bytes)?;
            file.set_modified(modified_at)?;
            fs::rename(temp_path, &self.file)
        };
        save().with_context(|| format!("save it as {}", self.file.display()))
    }

    /// Returns the status of the list on the named node.
    pub(super) fn row(&self, node: &str, now: SystemTime) -> SubscriptionRow {
        let state = self.state.borrow();
        let age = state
            .modified_at
            .map(|changed| now.duration_since(changed).unwrap_or_default());
        let entries = state.entries.table.len() as u64;
        let problem = match age {
            None => Some("is missing".to_owned()),
            Some(_) if entries == 0 => Some("is empty".to_owned()),
            Some(age) if age > self.config.max_age => {
                Some(format!("is stale, {} old", amounts::duration(age.as_secs())))
            }
            Some(_) => None,
        };
        let warning = match (problem, &state.failure) {
            (Some(problem), Some(failure)) => Some(format!("{problem}: {failure}")),
            (None, Some(failure)) => Some(format!("keeps its former entries: {failure}")),
            (problem, None) => problem,
        };
        SubscriptionRow {
            node: node.to_owned(),
            name: self.config.name.to_string(),
            effect: to_admin_effect(self.effect()),
            entries,
            age_s: age.map(|age| age.as_secs()),
            hits: self.hits.load(Ordering::Relaxed),
            skipped: state.entries.skipped.clone(),
            warning,
        }
    }
}

/// Downloads the list at `url`. Also returns its modification time, which is the current time unless the server reports an
/// earlier one.
async fn download(url: &str, root: Option<PathBuf>) -> anyhow::Result<(Bytes, SystemTime)> {
    let (headers, body) = http::download(url, root, FILE_BYTES_MAX as usize).await?;
    let modified_at = headers.get(LAST_MODIFIED);
    let modified_at = modified_at.and_then(|date| DateTimeParser::new().parse_timestamp(date.as_bytes()).ok());
    let (modified_at, now) = (
        modified_at.and_then(|date| SystemTime::try_from(date).ok()),
        SystemTime::now(),
    );
    Ok((body, modified_at.unwrap_or(now).min(now)))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::net::TcpListener;

    use super::*;

    const DAY: Duration = Duration::from_hours(24);

    fn open(source: ListSource, dir: &Path) -> Arc<SubscribedList> {
        let config = Subscription {
            name: "central".parse().unwrap(),
            kind: ListKind::Allow,
            source,
            max_age: 3 * DAY,
        };
        Arc::new(SubscribedList::open(config, dir))
    }

    /// Returns the number of entries and the warning as they would be shown `days` days from now.
    fn status_after(list: &SubscribedList, days: u32) -> String {
        let row = list.row("n1", SystemTime::now() + days * DAY);
        format!("{} {}", row.entries, row.warning.unwrap_or_default())
    }

    #[tokio::test]
    async fn i28_missing_empty_or_stale_list_warns_every_day() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("list");
        let list = open(ListSource::File(file.clone()), dir.path());
        assert!(status_after(&list, 0).starts_with("0 is missing: read "));
        let save = async |text: &str| {
            fs::write(&file, text).unwrap();
            list.refresh().await;
        };
        save("# Put the partners here.\n").await;
        assert!((0..=7).all(|day| status_after(&list, day) == "0 is empty"));
        save("a.example\n192.0.2.0/24\n").await;
        assert_eq!(
            [2, 4, 7].map(|day| status_after(&list, day)),
            ["2 ", "2 is stale, 4 d old", "2 is stale, 7 d old"]
        );
        save("0.0.0.0/0\n").await;
        list.refresh().await;
        assert!(status_after(&list, 0).starts_with("2 keeps its former entries: the networks of the list would cover"));
        save("b.example\n").await;
        assert_eq!(status_after(&list, 0), "1 ");
    }

    #[tokio::test]
    async fn last_good_download_survives_a_restart_and_a_server_outage() {
        let (dir, server) = (
            tempfile::tempdir().unwrap(),
            TcpListener::bind("127.0.0.1:0").await.unwrap(),
        );
        let source = |path: &str| ListSource::Url {
            url: format!("https://{}/{path}", server.local_addr().unwrap()),
            root: None,
        };
        let list = open(source("a"), dir.path());
        list.apply_and_save(b"a.example", SystemTime::now() - 5 * DAY).unwrap();
        list.apply_and_save(b"<html>", SystemTime::now()).unwrap_err();
        assert_eq!(status_after(&open(source("b"), dir.path()), 0), "0 is missing");
        let list = open(source("a"), dir.path());
        assert_eq!(status_after(&list, 0), "1 is stale, 5 d old");
        tokio::select! {
            () = list.refresh() => {}
            () = async { while server.accept().await.is_ok() {} } => {}
        }
        assert!(status_after(&list, 0).starts_with("1 is stale, 5 d old: "));
    }
}
