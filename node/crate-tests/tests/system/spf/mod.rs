//! Compares `spf` with another implementation.

mod pyspf;
#[path = "../../suite/spf/zone.rs"]
mod zone;
