//! A search runs in passes. Each reads more data for fewer messages: the view, the index, hot rows, structure rows, and
//! finally the messages themselves, piece by piece.
//!
//! A search has a timeout, bounds the memory of each pass, and yields to other tasks.

mod criteria;
mod facts;
mod lookup;
mod text;

use mail_message::StructureRow;
use mailstore::StoreError;
use mailstore::front::MailboxView;
use mailstore::query::Details;
use tokio::task::yield_now;

use self::criteria::Criteria;
use self::facts::MessageData;
pub(crate) use self::text::part_in;
use crate::limits::MESSAGES_PER_YIELD;
use crate::operation::Operation;
use crate::rows::Pages;
use crate::{Error, Filter, MailLayer, Observer, Progress};

impl MailLayer {
    /// Returns the positions of the messages in `view` that match `filter`, ascending.
    ///
    /// # Errors
    /// Fails if the mailbox cannot be read, a limit is exceeded, or `observer` cancels. An unreadable message is only reported.
    pub async fn search(
        &self,
        view: &MailboxView,
        filter: &Filter,
        observer: &mut dyn Observer,
    ) -> Result<Vec<usize>, Error> {
        find(view, filter, &mut Operation::start(self, observer)).await
    }
}

/// Searches as part of a larger operation.
pub(crate) async fn find(
    view: &MailboxView,
    filter: &Filter,
    operation: &mut Operation<'_>,
) -> Result<Vec<usize>, Error> {
    let mut search = Search {
        view,
        criteria: Criteria::new(filter, view)?,
        matches: Vec::new(),
    };
    let mut undecided = search.view_pass(0..view.entries().len(), operation).await?;
    let (uses_index, account) = (
        !undecided.is_empty() && !search.criteria.lookups.is_empty(),
        view.account().own_account().id(),
    );
    let _permit = operation.permit_if(uses_index, account).await?;
    if uses_index {
        lookup::look_up(&mut search.criteria.lookups, view, &undecided, operation).await?;
        undecided = search.view_pass(undecided, operation).await?;
    }
    if search.criteria.needs_rows() {
        undecided = search.row_pass(&undecided, operation).await?;
    }
    let _permit = operation
        .permit_if(!uses_index && !undecided.is_empty(), account)
        .await?;
    search.message_pass(&undecided, operation).await?;
    search.matches.sort_unstable();
    Ok(search.matches)
}

/// Each pass adds to `matches`, and returns the positions that it could not decide.
struct Search<'a> {
    view: &'a MailboxView,
    criteria: Criteria,
    matches: Vec<usize>,
}

impl<'a> Search<'a> {
    /// The data that the view has about a message.
    fn view_data(&self, position: usize) -> Option<MessageData<'a>> {
        let entry = self.view.entries().get(position)?;
        Some(MessageData::from_view(position, entry, self.view.is_recent(entry.uid)))
    }

    fn decide(&mut self, position: usize, data: &MessageData<'_>, undecided: &mut Vec<usize>) {
        match self.criteria.evaluate(data) {
            Some(true) => self.matches.push(position),
            Some(false) => {}
            None => undecided.push(position),
        }
    }

    async fn view_pass(
        &mut self,
        positions: impl IntoIterator<Item = usize, IntoIter: Send>,
        operation: &mut Operation<'_>,
    ) -> Result<Vec<usize>, Error> {
        let (mut positions, mut undecided) = (positions.into_iter().peekable(), Vec::new());
        while positions.peek().is_some() {
            operation.check().await?;
            for position in positions.by_ref().take(MESSAGES_PER_YIELD) {
                let Some(data) = self.view_data(position) else { break };
                self.decide(position, &data, &mut undecided);
            }
            if positions.peek().is_some() {
                yield_now().await;
            }
        }
        Ok(undecided)
    }

    async fn row_pass(&mut self, positions: &[usize], operation: &mut Operation<'_>) -> Result<Vec<usize>, Error> {
        let mut undecided = Vec::new();
        for batch in positions.chunks(MESSAGES_PER_YIELD) {
            operation.check().await?;
            let mut pages = Pages::new(self.view, batch);
            while !pages.is_done() {
                for (position, summary) in pages.summaries(false).await? {
                    if let (Some(summary), Some(data)) = (summary, self.view_data(position)) {
                        self.decide(position, &data.with_row(&summary.hot), &mut undecided);
                    }
                }
            }
        }
        Ok(undecided)
    }

    async fn message_pass(&mut self, positions: &[usize], operation: &mut Operation<'_>) -> Result<(), Error> {
        let mut pages = Pages::new(self.view, positions);
        while !pages.is_done() {
            for (position, details) in pages.details(true).await? {
                operation.check().await?;
                // A filter may have hundreds of conditions.
                yield_now().await;
                let Some(details) = details else { continue };
                match self.is_match(position, &details, operation).await {
                    Ok(true) => self.matches.push(position),
                    // A message that was expunged during the search does not match.
                    Ok(false) | Err(Error::Store(StoreError::Expunged)) => {}
                    Err(Error::Store(error)) if error.is_unreadable() => {
                        operation.observer.report(Progress::Unreadable(position, error)).await?;
                    }
                    Err(error) => return Err(error),
                }
            }
        }
        Ok(())
    }

    /// Decides by the structure of a message if possible, else by its content.
    async fn is_match(&self, position: usize, details: &Details, operation: &mut Operation<'_>) -> Result<bool, Error> {
        let Some(data) = self.view_data(position) else {
            return Ok(false);
        };
        let account = self.view.account();
        let row = account.structure(&details.summary).await?;
        let structure = StructureRow::decode(&row).map_err(StoreError::from)?.structure;
        let data = data
            .with_row(&details.summary.hot)
            .with_cold_row(&details.cold, &operation.layer.zone)
            .with_structure(&structure);
        if let Some(is_match) = self.criteria.evaluate(&data) {
            return Ok(is_match);
        }
        let strings = text::scan(&self.criteria, account, details, &structure, operation).await?;
        Ok(self.criteria.evaluate(&data.with_strings(&strings)).unwrap_or(false))
    }
}
