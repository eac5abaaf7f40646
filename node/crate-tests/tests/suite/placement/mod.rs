//! Rebalances that `placement` plans for simulated clusters.

mod bytes;
mod classes;
mod cluster;
mod rebalance;
mod sizes;
mod swaps;
