//! The Request object (RFC 8620 3.3).

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::limits::{JMAP_CALLS_MAX, JMAP_REQUEST_BYTES_MAX};
use crate::{Arguments, Object, Problem, json};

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

impl From<Invocation> for Value {
    fn from(invocation: Invocation) -> Self {
        Self::Array(vec![
            json!(invocation.name),
            invocation.arguments,
            json!(invocation.call_id),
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
        let Value::Object(object) = json::parse(bytes)? else {
            return Err(not_request("the request is not an object".to_owned()));
        };
        let request = Self::from_object(object).map_err(not_request)?;
        if let Some(unknown) = request.using.iter().find(|name| !capabilities.contains(&name.as_str())) {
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
    fn from_object(object: Object) -> Result<Self, String> {
        let mut properties = Arguments::new(object);
        let calls: Vec<(String, Object, String)> = properties.required("methodCalls").map_err(|it| it.description)?;
        let invocation = |(name, arguments, call_id)| Invocation {
            name,
            arguments: Value::Object(arguments),
            call_id,
        };
        Ok(Self {
            using: properties.required("using").map_err(|it| it.description)?,
            calls: calls.into_iter().map(invocation).collect(),
            created_ids: properties.optional("createdIds").map_err(|it| it.description)?,
        })
    }
}
