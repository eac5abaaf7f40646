//! The errors of a request (RFC 8620 3.6.1), of a method (3.6.2), and of one object in a `/set` (5.3).

use serde_json::{Value, json};

use crate::Object;

/// The refusal of an HTTP request, as problem details (RFC 7807).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The HTTP status.
    pub status: u16,
    /// The JMAP type, such as `notJSON`. `None` if the status says it all.
    pub kind: Option<&'static str>,
    /// The limit that was exceeded, such as `maxSizeRequest`.
    pub limit: Option<&'static str>,
    /// The cause, for a person.
    pub detail: String,
}

impl Problem {
    /// A problem that has no JMAP type.
    pub fn status(status: u16, detail: impl Into<String>) -> Self {
        Self {
            status,
            kind: None,
            limit: None,
            detail: detail.into(),
        }
    }

    /// A bad request of this type.
    pub fn of_kind(kind: &'static str, detail: impl Into<String>) -> Self {
        Self {
            kind: Some(kind),
            ..Self::status(400, detail)
        }
    }

    /// The request exceeds a limit of the session.
    pub fn limit(limit: &'static str, detail: impl Into<String>) -> Self {
        Self {
            limit: Some(limit),
            ..Self::of_kind("limit", detail)
        }
    }

    /// The body of the response.
    #[must_use]
    pub fn to_json(&self) -> Value {
        let kind = (self.kind).map_or("about:blank".to_owned(), |kind| {
            format!("urn:ietf:params:jmap:error:{kind}")
        });
        let mut problem = json!({"type": kind, "status": self.status, "detail": self.detail});
        if let Some(limit) = self.limit {
            problem["limit"] = limit.into();
        }
        problem
    }
}

/// Why a method has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MethodError {
    /// The type, such as `stateMismatch`.
    pub kind: &'static str,
    /// The cause, for the developer of a client.
    pub description: String,
}

impl MethodError {
    /// An error of this type.
    pub fn new(kind: &'static str, description: impl Into<String>) -> Self {
        let description = description.into();
        Self { kind, description }
    }

    /// `invalidArguments`.
    pub fn invalid(description: impl Into<String>) -> Self {
        Self::new("invalidArguments", description)
    }

    /// `requestTooLarge`, if `count` exceeds `max`.
    ///
    /// # Errors
    /// If it does.
    pub fn check_count(count: usize, max: usize) -> Result<(), Self> {
        if count <= max {
            Ok(())
        } else {
            Err(Self::new(
                "requestTooLarge",
                format!("these are {count} objects, and the limit is {max}"),
            ))
        }
    }

    /// The arguments of the response `error`.
    #[must_use]
    pub fn to_json(&self) -> Value {
        json!({"type": self.kind, "description": self.description})
    }
}

/// Why one object was not created, updated or destroyed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SetError(Object);

impl SetError {
    /// An error of this type.
    pub fn new(kind: &str, description: impl Into<String>) -> Self {
        Self(Object::new())
            .with("type", kind)
            .with("description", description.into())
    }

    /// `notFound`.
    #[must_use]
    pub fn not_found() -> Self {
        Self::new("notFound", "there is no object with this id")
    }

    /// `invalidProperties`.
    pub fn invalid(properties: impl IntoIterator<Item: Into<Value>>, description: impl Into<String>) -> Self {
        Self::new("invalidProperties", description).with("properties", Value::from_iter(properties))
    }

    /// `invalidPatch`.
    pub fn invalid_patch(description: impl Into<String>) -> Self {
        Self::new("invalidPatch", description)
    }

    /// Adds a property that belongs to the type.
    #[must_use]
    pub fn with(mut self, property: &str, value: impl Into<Value>) -> Self {
        self.0.insert(property.to_owned(), value.into());
        self
    }
}

impl From<SetError> for Value {
    fn from(error: SetError) -> Self {
        Self::Object(error.0)
    }
}
