//! What an account has sent to other sites. Each call needs [`Account::counts_sending`].

use mail_model::Level;

use super::{Account, Freshness, StoreError};
use crate::command::{Detection, Observation, RecordSending};
use crate::query::{GetSending, Sending};
use crate::record::{RecipientHash, SendingReset};

impl Account {
    /// Whether its group is known to be at [`Level::THEFT_DETECTION`].
    #[must_use]
    pub fn counts_sending(&self) -> bool {
        self.store().client().level(self.group()) >= Level::THEFT_DETECTION
    }

    /// Runs [`GetSending`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn sending(&self, recipients: Vec<RecipientHash>, freshness: Freshness) -> Result<Sending, StoreError> {
        let account = self.id();
        self.query(freshness, GetSending { account, recipients }).await
    }

    /// Runs [`RecordSending`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn record_sending(
        &self,
        reset: SendingReset,
        observation: Observation,
        recipients: Vec<RecipientHash>,
    ) -> Result<Option<Detection>, StoreError> {
        let command = RecordSending {
            account: self.id(),
            reset,
            observation,
            recipients,
        };
        self.run(command, None).await
    }
}
