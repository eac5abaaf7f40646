//! Sieve scripts.
