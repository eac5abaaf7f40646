//! What a visitor is told about the outcome of a request. The text of an internal error goes only to the log.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use cluster_directory::Unavailable;
use list_server::ListError;
use mailing_list::{Setting, SettingError};
use mailstore::StoreError;

use crate::{ErrorPage, TooManyRequests};

pub(super) type Result<T = Response> = std::result::Result<T, Failure>;

/// A sentence at the top of a page, and the status of that page.
pub(super) struct Notice {
    pub(super) status: StatusCode,
    pub(super) text: String,
}

impl Notice {
    pub(super) fn new(status: StatusCode, text: impl Into<String>) -> Self {
        let text = text.into();
        Self { status, text }
    }

    pub(super) fn done(text: impl Into<String>) -> Self {
        Self::new(StatusCode::OK, text)
    }

    pub(super) fn refused(text: impl Into<String>) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, text)
    }

    pub(super) fn busy() -> Self {
        let text = "This cannot be done at the moment. Try again in a minute.";
        Self::new(StatusCode::SERVICE_UNAVAILABLE, text)
    }
}

impl From<ListError> for Notice {
    fn from(error: ListError) -> Self {
        match error {
            ListError::NotFound(what) => Self::new(StatusCode::NOT_FOUND, format!("There is no such {what}.")),
            ListError::Setting(SettingError::Invalid(key, reason)) => {
                Self::refused(format!("The setting \"{}\" was refused: {reason}.", setting_title(key)))
            }
            ListError::Refused(_) | ListError::Setting(_) => Self::refused(format!("This was refused: {error}.")),
            _ if error.is_temporary() => {
                tracing::debug!(%error, "a page of a mailing list is unavailable");
                Self::busy()
            }
            _ => {
                tracing::warn!(%error, "a page of a mailing list failed");
                Self::new(
                    StatusCode::INTERNAL_SERVER_ERROR,
                    "Something went wrong on this server.",
                )
            }
        }
    }
}

/// The label of a setting on its form.
pub(super) fn setting_title(key: &str) -> &str {
    Setting::named(key).map_or(key, |setting| setting.title)
}

/// The response to a request that goes no further.
pub(super) struct Failure(Box<Response>);

impl Failure {
    pub(super) fn new(response: impl IntoResponse) -> Self {
        Self(Box::new(response.into_response()))
    }

    pub(super) fn not_found(what: &'static str) -> Self {
        ListError::NotFound(what).into()
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        *self.0
    }
}

impl From<Notice> for Failure {
    fn from(notice: Notice) -> Self {
        Self::new(ErrorPage::new(notice.status, notice.text))
    }
}

impl From<ListError> for Failure {
    fn from(error: ListError) -> Self {
        Notice::from(error).into()
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        ListError::from(error).into()
    }
}

impl From<Unavailable> for Failure {
    fn from(error: Unavailable) -> Self {
        ListError::from(error).into()
    }
}

impl From<TooManyRequests> for Failure {
    fn from(refusal: TooManyRequests) -> Self {
        Self::new(refusal)
    }
}
