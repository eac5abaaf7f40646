//! The Request object (RFC 8620 3.3).

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use crate::arguments::is_id;
use crate::limits::{JMAP_CALLS_MAX, JMAP_REQUEST_BYTES_MAX};
use crate::{Arguments, Object, Problem, json};

/// The library `jmap-client` names these in every request, whatever the server has. Together they are ignored. One of them
/// alone is refused, as any unknown capability is.
pub const ALWAYS_NAMED: [&str; 5] = [
    "urn:ietf:params:jmap:blob",
    "urn:ietf:params:jmap:calendars",
    "urn:ietf:params:jmap:contacts",
    "urn:ietf:params:jmap:principals",
    "urn:ietf:params:jmap:websocket",
];

/// A method call or its response (3.2).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Invocation {
    /// The name of the method.
    pub name: String,
    /// Its arguments, an object.
    pub arguments: Value,
    /// The id that the client has given the call.
    pub call_id: String,
}

impl Invocation {
    fn parse(call: Value) -> Option<Self> {
        let Value::Array(items) = call else { return None };
        match <[Value; 3]>::try_from(items).ok()? {
            [
                Value::String(name),
                arguments @ Value::Object(_),
                Value::String(call_id),
            ] => Some(Self {
                name,
                arguments,
                call_id,
            }),
            _ => None,
        }
    }
}

impl From<Invocation> for Value {
    fn from(invocation: Invocation) -> Self {
        Self::Array(vec![
            invocation.name.into(),
            invocation.arguments,
            invocation.call_id.into(),
        ])
    }
}

/// A batch of method calls.
#[derive(Debug)]
pub struct Request {
    /// The capabilities that the client uses.
    pub using: BTreeSet<String>,
    /// The calls, in order.
    pub calls: Vec<Invocation>,
    /// The ids of creation ids from earlier requests. If given, the response has them too.
    pub created_ids: Option<BTreeMap<String, String>>,
    /// The memory that all this takes, roughly.
    pub memory_bytes: usize,
}

impl Request {
    /// Reads a request to a server with these capabilities.
    ///
    /// # Errors
    /// Those of section 3.6.1.
    pub fn parse(bytes: &[u8], capabilities: &[&str]) -> Result<Self, Problem> {
        if bytes.len() > JMAP_REQUEST_BYTES_MAX {
            return Err(Self::too_large());
        }
        let not_request = |cause: String| Problem::of_kind("notRequest", cause);
        let (Value::Object(object), memory_bytes) = json::parse(bytes)? else {
            return Err(not_request("the request is not an object".to_owned()));
        };
        let request = Self::from_object(object, memory_bytes).map_err(not_request)?;
        let names_all = ALWAYS_NAMED.iter().all(|name| request.using.contains(*name));
        let is_accepted = |name: &str| capabilities.contains(&name) || names_all && ALWAYS_NAMED.contains(&name);
        if let Some(unknown) = request.using.iter().find(|name| !is_accepted(name)) {
            let detail = format!("this server does not have the capability {unknown:.200}");
            return Err(Problem::of_kind("unknownCapability", detail));
        }
        if request.calls.len() > JMAP_CALLS_MAX {
            let detail = format!("a request has at most {JMAP_CALLS_MAX} method calls");
            return Err(Problem::limit("maxCallsInRequest", detail));
        }
        Ok(request)
    }

    /// The refusal of a request with too many bytes.
    #[must_use]
    pub fn too_large() -> Problem {
        Problem::limit(
            "maxSizeRequest",
            format!("a request has at most {JMAP_REQUEST_BYTES_MAX} bytes"),
        )
    }

    /// Later versions of JMAP may add properties, so unknown ones are ignored.
    fn from_object(object: Object, memory_bytes: usize) -> Result<Self, String> {
        let mut properties = Arguments::new(object);
        let calls = match properties.value("methodCalls") {
            Value::Array(calls) => calls.into_iter().map(Invocation::parse).collect(),
            _ => None,
        };
        let created_ids: Option<BTreeMap<String, String>> =
            properties.optional("createdIds").map_err(|it| it.description)?;
        // Each use of a creation id copies its id, which therefore has to be short.
        if !created_ids.iter().flatten().all(|(_, id)| is_id(id)) {
            return Err("a value of createdIds is not an id".to_owned());
        }
        Ok(Self {
            using: properties.required("using").map_err(|it| it.description)?,
            calls: calls.ok_or("methodCalls has to be a list of [name, arguments, call id]")?,
            created_ids,
            memory_bytes,
        })
    }
}
