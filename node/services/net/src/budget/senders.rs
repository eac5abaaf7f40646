//! Rate limits on the mail that one network or account sends, and on its attempts at addresses that do not exist.

use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};

use super::limits::{
    REFUSED_BURST_MAX, REFUSED_PAUSE_MAX, REFUSED_REFILL_PERIOD, SENT_BYTES_MAX, SENT_MESSAGES_MAX, SENT_REFILL_PERIOD,
};
use super::{Client, RateLimiter, ReachedLimit};

/// The rate limits for messages, bytes and refused recipients.
pub struct SenderLimits(Mutex<Rates>);

struct Rates {
    messages: RateLimiter,
    bytes: RateLimiter,
    refused_recipients: RateLimiter,
}

impl Default for SenderLimits {
    fn default() -> Self {
        Self(Mutex::new(Rates {
            messages: RateLimiter::new(SENT_MESSAGES_MAX, SENT_REFILL_PERIOD),
            bytes: RateLimiter::new(SENT_BYTES_MAX, SENT_REFILL_PERIOD),
            refused_recipients: RateLimiter::new(REFUSED_BURST_MAX, REFUSED_REFILL_PERIOD),
        }))
    }
}

impl SenderLimits {
    /// Counts a new message, or refuses it. A refused message is not charged to the client.
    pub fn begin_message(&self, client: Client) -> Result<(), ReachedLimit> {
        let mut rates = self.rates();
        if !rates.messages.wait_time(client).is_zero() {
            return Err(ReachedLimit::Messages);
        }
        if !rates.bytes.wait_time(client).is_zero() {
            return Err(ReachedLimit::MessageBytes);
        }
        rates.messages.charge(client, 1);
        Ok(())
    }

    /// Counts bytes of a message. A message that has begun may exceed the limit.
    pub fn count_bytes(&self, client: Client, bytes: u64) {
        self.rates().bytes.charge(client, bytes);
    }

    /// Counts a refused recipient, and returns how long the session must pause. The pauses of a network add up, so opening more
    /// connections does not raise the network's rate.
    pub fn count_refused_recipient(&self, client: Client) -> Duration {
        let mut rates = self.rates();
        let pause = rates.refused_recipients.wait_time(client);
        if pause < REFUSED_PAUSE_MAX {
            rates.refused_recipients.charge(client, 1);
        }
        pause.min(REFUSED_PAUSE_MAX)
    }

    fn rates(&self) -> MutexGuard<'_, Rates> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;
    use tokio::time::advance;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn import_fits_the_burst_and_a_flood_is_throttled() {
        let (senders, client) = (SenderLimits::default(), Client::Account(AccountId(1)));
        senders.count_bytes(client, 200_000 * (100 << 10));
        let sent = (0..300_000).take_while(|_| senders.begin_message(client).is_ok());
        assert_eq!(sent.count(), 250_000);
        assert_eq!(senders.begin_message(client), Err(ReachedLimit::Messages));
        assert_eq!(senders.begin_message(Client::Account(AccountId(2))), Ok(()));
        advance(Duration::from_secs(1)).await;
        assert_eq!(senders.begin_message(client), Ok(()));
    }

    #[tokio::test(start_paused = true)]
    async fn untrusted_relay_can_sustain_two_gigabytes_per_hour() {
        let (senders, relay) = (SenderLimits::default(), Client::numbered(0, 0, 0));
        for _ in 0..7 * 24 * 6 {
            assert_eq!(senders.begin_message(relay), Ok(()));
            senders.count_bytes(relay, (2 << 30) / 6);
            assert!((0..20).all(|_| senders.count_refused_recipient(relay).is_zero()));
            advance(Duration::from_mins(10)).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn refused_recipient_limit_is_shared_and_refills_quickly() {
        let (senders, client) = (SenderLimits::default(), Client::numbered(0, 0, 0));
        let pauses: Vec<_> = (0..5_000)
            .map(|_| senders.count_refused_recipient(client).as_millis())
            .collect();
        assert_eq!([99, 100, 199, 4_999].map(|at| pauses[at]), [0, 100, 10_000, 30_000]);
        assert!(senders.count_refused_recipient(Client::numbered(0, 1, 0)).is_zero());
        advance(REFUSED_PAUSE_MAX).await;
        assert!(senders.count_refused_recipient(client).is_zero());
    }
}
