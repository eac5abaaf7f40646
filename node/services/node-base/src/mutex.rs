//! Locking that survives the panic of a worker.

use parking_lot::{Mutex, MutexGuard};

/// Locks a mutex whose data stays usable after a panic.
pub fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock()
}
