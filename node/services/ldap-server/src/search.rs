//! Search and Compare: runs them on the right thread, and streams entries to the client.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt;
use ldap_tree::{Effort, EntryEncoder, Found, Tree, Viewer, asks_for_changes};
use ldap_wire::limits::ANONYMOUS_MESSAGE_BYTES_MAX;
use ldap_wire::{Code, Compare, Operation, Outcome, Scope, Search};
use mail_session::channel::{ChannelEvent, now};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::LdapContext;
use crate::limits::{HEAVY_SEARCH_WAIT_MAX, SEARCH_SEND_TIMEOUT};
use crate::session::{End, Session};

/// A search that has run, with what its entries are encoded from.
struct Results {
    tree: Arc<Tree>,
    viewer: Viewer,
    found: Found,
}

/// Why the remaining entries of a search are not sent.
enum Interruption {
    Abandoned,
    Failed(Outcome),
}

impl Session {
    pub(crate) async fn search(&mut self, id: u32, search: Arc<Search>) -> Result<(), End> {
        let start = now();
        let results = match self.run_search(&search).await {
            Ok(results) => results,
            Err(outcome) => {
                self.finish(id, Operation::Search, &outcome, &[]);
                return Ok(());
            }
        };
        let deadline = start
            + match search.time_limit_seconds {
                0 => SEARCH_SEND_TIMEOUT,
                seconds => SEARCH_SEND_TIMEOUT.min(Duration::from_secs(seconds.into())),
            };
        let Found { outcome, controls, .. } = &results.found;
        match self.send_entries(id, &search, &results, deadline).await? {
            None => self.finish(id, Operation::Search, outcome, controls),
            Some(Interruption::Failed(outcome)) => self.finish(id, Operation::Search, &outcome, &[]),
            Some(Interruption::Abandoned) => {}
        }
        metrics::histogram!("holdfast_ldap_search_seconds").record(now() - start);
        Ok(())
    }

    pub(crate) async fn compare(&mut self, compare: Compare) -> Result<Outcome, Outcome> {
        let (tree, viewer) = self.view(&compare.entry, Scope::Base).await?;
        let outcome = tree.compare(&compare, viewer, Effort::Quick);
        if needs_more_effort(&outcome, viewer) {
            self.context
                .run_heavy(move || tree.compare(&compare, viewer, Effort::Full))
                .await
        } else {
            Ok(outcome)
        }
    }

    /// The tree in which to look for `dn`, and the rights to do so. Everybody may always read the root DSE and the schema.
    async fn view(&mut self, dn: &str, scope: Scope) -> Result<(Arc<Tree>, Viewer), Outcome> {
        let (viewer, empty_tree) = (self.viewer().await, self.context.empty_tree.clone());
        match (self.context.loaded_tree(), viewer) {
            (_, Ok(Viewer::Stranger)) => Ok((empty_tree, Viewer::Stranger)),
            (Ok(tree), Ok(viewer)) => Ok((tree, viewer)),
            _ if scope == Scope::Base && empty_tree.describes_server(dn) => Ok((empty_tree, Viewer::Stranger)),
            (_, Ok(viewer)) => Ok((self.context.tree().await?, viewer)),
            (_, Err(outcome)) => Err(outcome),
        }
    }

    async fn run_search(&mut self, search: &Arc<Search>) -> Result<Results, Outcome> {
        if asks_for_changes(&search.filter) && self.viewer().await? != Viewer::Stranger {
            self.context.catch_up().await;
        }
        let (tree, viewer) = self.view(&search.base, search.scope).await?;
        let mut found = tree.search(search, viewer, Effort::Quick);
        if needs_more_effort(&found.outcome, viewer) {
            let (tree, search) = (tree.clone(), search.clone());
            found = self
                .context
                .run_heavy(move || tree.search(&search, viewer, Effort::Full))
                .await?;
        }
        Ok(Results { tree, viewer, found })
    }

    async fn send_entries(
        &mut self,
        id: u32,
        search: &Search,
        results: &Results,
        deadline: Instant,
    ) -> Result<Option<Interruption>, End> {
        let mut encoder = EntryEncoder::new(&results.tree, search, results.viewer, id);
        for entry in &results.found.entries {
            let bytes_sent = self.channel.bytes_sent();
            self.channel.flush_if_full().await?;
            if self.channel.bytes_sent() > bytes_sent
                && let Some(interruption) = self.interruption(id, results.viewer, deadline).await?
            {
                return Ok(Some(interruption));
            }
            encoder.encode(*entry, &mut self.channel.out);
        }
        Ok(None)
    }

    /// Lets other connections run, and checks whether the search `id` has to end.
    async fn interruption(&mut self, id: u32, viewer: Viewer, deadline: Instant) -> Result<Option<Interruption>, End> {
        tokio::task::yield_now().await;
        self.channel.check()?;
        if self.decoder.buffered_bytes() < ANONYMOUS_MESSAGE_BYTES_MAX {
            match self.channel.next_input(ANONYMOUS_MESSAGE_BYTES_MAX).now_or_never() {
                Some(Ok(ChannelEvent::Client(bytes))) => self.decoder.push(&bytes),
                Some(Ok(ChannelEvent::Halt(halt))) => return Err(halt.into()),
                // A client that has closed only its sending side still reads.
                Some(Err(_)) | None => {}
            }
        }
        Ok(if self.decoder.abandons(id) {
            Some(Interruption::Abandoned)
        } else if now() >= deadline {
            Some(Interruption::Failed(Code::TimeLimitExceeded.into()))
        } else if viewer == Viewer::Stranger {
            None
        } else {
            match self.viewer().await {
                Ok(current) if current == viewer => None,
                Ok(_) => Some(Interruption::Failed(
                    Code::InsufficientAccessRights.because("the bind is no longer valid"),
                )),
                Err(outcome) => Some(Interruption::Failed(outcome)),
            }
        })
    }
}

/// Strangers get no blocking thread, so they cannot delay the searches of others.
fn needs_more_effort(quick: &Outcome, viewer: Viewer) -> bool {
    quick.code == Code::AdminLimitExceeded && viewer != Viewer::Stranger
}

impl LdapContext {
    async fn run_heavy<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Outcome> {
        let Ok(Ok(permit)) = timeout(HEAVY_SEARCH_WAIT_MAX, self.heavy_searches.clone().acquire_owned()).await else {
            return Err(Code::Busy.because("too many searches are running, try again later"));
        };
        let running = spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        running.await.map_err(|_| Code::Other.because("the search failed"))
    }
}
