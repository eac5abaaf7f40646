//! The core of JMAP (RFC 8620): requests, result references, errors, and the arguments and responses of the standard methods.
//!
//! Invariants
//! - No input causes a panic. What a request makes a node allocate stays within [`limits`].
//! - No I/O and no clock.
//!
//! Must not know: mail, or any other data type.

mod arguments;
mod budget;
mod date;
mod error;
mod get;
pub mod json;
pub mod limits;
mod patch;
mod query;
mod reference;
pub mod request;
mod set;
mod window;

pub use arguments::{Arguments, UnsignedInt};
pub use budget::{JsonBudget, Meter};
pub use date::UtcDate;
pub use error::{MethodError, Problem, SetError};
pub use get::{GetArguments, GetResponse};
pub use json::{into_object, parse_value, without_noncharacters};
pub use patch::{changed_properties, patch_paths};
pub use query::{COLLATION, Comparator, FilterTree, Operator};
pub use reference::resolve_references;
pub use request::{Invocation, Request};
pub use set::{SetArguments, SetResponse};
pub use window::{QueryChangesArguments, Window};

/// A JSON object.
pub type Object = serde_json::Map<String, serde_json::Value>;
