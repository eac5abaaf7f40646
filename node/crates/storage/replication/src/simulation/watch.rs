//! openraft's watch channel on top of [`Watched`], because tokio's channel wakes its receivers in random order.

use std::sync::Arc;

use openraft::async_runtime::watch::{RecvError, SendError, Watch, WatchReceiver, WatchSender};
use openraft::{OptionalSend, OptionalSync};
use parking_lot::{RwLock, RwLockReadGuard};

use crate::watched::Watched;

/// The watch channel of a simulation.
pub struct SimWatch;

struct Channel<T> {
    value: RwLock<T>,
    counts: Watched<Counts>,
}

struct Counts {
    changes: u64,
    senders: usize,
}

/// The sending end of a [`SimWatch`].
pub struct Sender<T>(Arc<Channel<T>>);

/// The receiving end of a [`SimWatch`].
pub struct Receiver<T> {
    channel: Arc<Channel<T>>,
    seen_changes: u64,
}

impl Watch for SimWatch {
    type Sender<T: OptionalSend + OptionalSync> = Sender<T>;
    type Receiver<T: OptionalSend + OptionalSync> = Receiver<T>;
    type Ref<'a, T: OptionalSend + 'a> = RwLockReadGuard<'a, T>;

    fn channel<T: OptionalSend + OptionalSync>(value: T) -> (Sender<T>, Receiver<T>) {
        let sender = Sender(Arc::new(Channel {
            value: RwLock::new(value),
            counts: Watched::new(Counts { changes: 0, senders: 1 }),
        }));
        let receiver = sender.subscribe();
        (sender, receiver)
    }
}

impl<T: Send + Sync> WatchSender<SimWatch, T> for Sender<T> {
    fn send(&self, value: T) -> Result<(), SendError<T>> {
        let receivers = Arc::strong_count(&self.0) - self.0.counts.borrow().senders;
        if receivers == 0 {
            return Err(SendError(value));
        }
        self.send_if_modified(|current| {
            *current = value;
            true
        });
        Ok(())
    }

    fn send_if_modified<F: FnOnce(&mut T) -> bool>(&self, modify: F) -> bool {
        let has_changed = modify(&mut self.0.value.write());
        self.0.counts.modify(|counts| {
            counts.changes += u64::from(has_changed);
            has_changed
        })
    }

    fn borrow_watched(&self) -> RwLockReadGuard<'_, T> {
        self.0.value.read()
    }

    fn subscribe(&self) -> Receiver<T> {
        Receiver {
            channel: self.0.clone(),
            seen_changes: self.0.counts.borrow().changes,
        }
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Self {
        self.0.counts.borrow().senders += 1;
        Self(self.0.clone())
    }
}

impl<T> Drop for Sender<T> {
    fn drop(&mut self) {
        self.0.counts.modify(|counts| {
            counts.senders -= 1;
            counts.senders == 0
        });
    }
}

impl<T: Send + Sync> WatchReceiver<SimWatch, T> for Receiver<T> {
    async fn changed(&mut self) -> Result<(), RecvError> {
        let seen = self.seen_changes;
        let counts = &self.channel.counts;
        counts
            .wait_for(|counts| counts.changes > seen || counts.senders == 0)
            .await;
        self.seen_changes = counts.borrow().changes;
        if self.seen_changes > seen {
            Ok(())
        } else {
            Err(RecvError(()))
        }
    }

    fn borrow_watched(&self) -> RwLockReadGuard<'_, T> {
        self.channel.value.read()
    }

    fn borrow_and_update(&mut self) -> RwLockReadGuard<'_, T> {
        self.seen_changes = self.channel.counts.borrow().changes;
        self.channel.value.read()
    }
}

impl<T> Clone for Receiver<T> {
    fn clone(&self) -> Self {
        Self {
            channel: self.channel.clone(),
            seen_changes: self.seen_changes,
        }
    }
}
