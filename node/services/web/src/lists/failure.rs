//! What a visitor is told about the outcome of a request. The text of an internal error goes only to the log.

use std::sync::{Arc, OnceLock};

use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use cluster_directory::Unavailable;
use list_server::{ListError, Missing, RefusalReason};
use localization::Language;
use mailing_list::{Setting, SettingError, ValueError};
use mailstore::StoreError;

use crate::translation::Text;
use crate::{ErrorPage, TooManyRequests};

pub(super) type Result<T = Response> = std::result::Result<T, Failure>;

/// A few lines at the top of a page, and the status of that page.
pub(super) struct Notice {
    pub(super) status: StatusCode,
    lines: Vec<Line>,
}

enum Line {
    Text(Text),
    /// The key of a setting, and what is wrong with its value.
    InvalidValue(&'static str, ValueError),
    Refused(RefusalReason),
}

impl Notice {
    pub(super) fn new(status: StatusCode, text: Text) -> Self {
        let lines = vec![Line::Text(text)];
        Self { status, lines }
    }

    pub(super) fn done(text: Text) -> Self {
        Self::new(StatusCode::OK, text)
    }

    pub(super) fn refused(text: Text) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, text)
    }

    pub(super) fn busy() -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, Text::new("lists-busy"))
    }

    pub(super) fn unreadable_form() -> Self {
        Self::refused(Text::new("common-error-unreadable-form"))
    }

    /// Appends the lines of `next`, and takes its status.
    pub(super) fn followed_by(mut self, next: Self) -> Self {
        self.lines.extend(next.lines);
        self.status = next.status;
        self
    }

    /// One text for each line.
    pub(super) fn texts(self, language: Language) -> Vec<Text> {
        let text = |line| match line {
            Line::Text(text) => text,
            Line::InvalidValue(key, error) => Text::new("lists-setting-refused")
                .with("setting", setting_title(key, language))
                .with("reason", error.text(language)),
            Line::Refused(reason) => Text::new("lists-refused").with("reason", reason.text(language)),
        };
        self.lines.into_iter().map(text).collect()
    }
}

impl From<ListError> for Notice {
    fn from(error: ListError) -> Self {
        let line = match error {
            ListError::NotFound(what) => return Self::new(StatusCode::NOT_FOUND, Text::new(missing_id(what))),
            ListError::Setting(SettingError::Invalid(key, error)) => Line::InvalidValue(key, error),
            ListError::Setting(SettingError::Unknown(_)) => return Self::unreadable_form(),
            ListError::Refused(reason) => Line::Refused(reason),
            error if error.is_temporary() => {
                tracing::debug!(%error, "a page of a mailing list is unavailable");
                return Self::busy();
            }
            error => {
                tracing::warn!(%error, "a page of a mailing list failed");
                return Self::new(StatusCode::INTERNAL_SERVER_ERROR, Text::new("common-error-internal"));
            }
        };
        Self {
            status: StatusCode::UNPROCESSABLE_ENTITY,
            lines: vec![line],
        }
    }
}

fn missing_id(what: Missing) -> &'static str {
    match what {
        Missing::List => "lists-no-such-list",
        Missing::Member => "lists-no-such-member",
        Missing::JoinRequest => "lists-no-such-request",
        Missing::Link => "lists-no-such-link",
        Missing::HeldPost => "lists-no-such-held-post",
        Missing::Post => "lists-no-such-post",
    }
}

/// The label of a setting on its form.
pub(super) fn setting_title(key: &str, language: Language) -> String {
    Setting::named(key).map_or_else(|| key.to_owned(), |setting| language.text(setting.title_id))
}

/// An extension of a request, in which a handler notes the language that the visitor's account has chosen.
#[derive(Clone, Default)]
pub(super) struct AccountLanguage(pub(super) Arc<OnceLock<Language>>);

/// Renders an error page in the [`AccountLanguage`]. Without one, the page gets the language of the request.
pub(super) async fn in_account_language(mut request: Request, next: Next) -> Response {
    let chosen = AccountLanguage::default();
    request.extensions_mut().insert(chosen.clone());
    let response = next.run(request).await;
    if let (Some(text), Some(language)) = (response.extensions().get::<Text>(), chosen.0.get()) {
        return ErrorPage::in_language(response.status(), text, *language).into_response();
    }
    response
}

/// The response to a request that goes no further.
pub(super) struct Failure(Box<Response>);

impl Failure {
    pub(super) fn new(response: impl IntoResponse) -> Self {
        Self(Box::new(response.into_response()))
    }

    /// `id` names the text that says what is missing.
    pub(super) fn not_found(id: &'static str) -> Self {
        Self::new(ErrorPage::translated(StatusCode::NOT_FOUND, Text::new(id)))
    }
}

impl IntoResponse for Failure {
    fn into_response(self) -> Response {
        *self.0
    }
}

impl From<Notice> for Failure {
    fn from(notice: Notice) -> Self {
        // Only the reason of a refusal needs its language here, and refusals are shown above their forms.
        let status = notice.status;
        let texts = notice.texts(Language::English).into_iter();
        let text = texts.reduce(|text, next| text.then(next)).expect("a notice has a line");
        Self::new(ErrorPage::translated(status, text))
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
