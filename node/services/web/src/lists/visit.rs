//! One request for a page of a list: the list, who is asking, and what they may do and see.

use std::collections::HashMap;

use axum::extract::{FromRequestParts, Path, Request};
use axum::http::StatusCode;
use axum::http::request::Parts;
use list_server::{List, Role};
use localization::Language;

use super::failure::{AccountLanguage, Failure, Notice, Result};
use super::form::Fields;
use super::frame::Frame;
use super::state::{Identity, ListsState};
use super::text;
use crate::translation::Text;
use crate::visitor::Visitor;
use crate::{RouteKind, Time};

pub(super) struct Visit {
    pub(super) state: ListsState,
    pub(super) visitor: Visitor,
    pub(super) list: List,
    pub(super) identity: Identity,
    pub(super) role: Role,
    pub(super) language: Language,
    pub(super) query: Fields,
    params: HashMap<String, String>,
    path_and_query: String,
}

impl FromRequestParts<ListsState> for Visit {
    type Rejection = Failure;

    async fn from_request_parts(parts: &mut Parts, state: &ListsState) -> Result<Self> {
        let visitor = Visitor::from_request_parts(parts, state).await.map_err(Failure::new)?;
        let params = Path::<HashMap<String, String>>::from_request_parts(parts, state).await;
        let Path(params) = params.map_err(|_| Failure::not_found("common-error-not-found"))?;
        let identity = state.identify(&visitor).await?;
        if let (Some(noted), Some(language)) = (parts.extensions.get::<AccountLanguage>(), identity.chosen_language) {
            noted.0.get_or_init(|| language);
        }
        let list = state.find(params.get("list").map_or("", String::as_str)).await?;
        let identity = identity.at(&list, &visitor).await?;
        let role = Box::pin(list.role_of(&identity.person)).await?;
        let kind = parts.extensions.get::<RouteKind>().copied().unwrap_or(RouteKind::Page);
        // A member from elsewhere has no account, and gets the time for a download from that of the list.
        let is_members_download = kind == RouteKind::Transfer && role >= Role::Member;
        let payer = identity
            .person
            .account
            .or(is_members_download.then_some(list.account.id()));
        if let (Some(limits), Some(payer)) = (&visitor.limits, payer) {
            limits.admit(payer, kind)?;
        }
        Ok(Self {
            state: state.clone(),
            language: identity.language(&visitor),
            visitor,
            list,
            identity,
            role,
            query: Fields::of_query(&parts.uri),
            params,
            path_and_query: parts.uri.path_and_query().map(ToString::to_string).unwrap_or_default(),
        })
    }
}

impl Visit {
    /// A part of the path, by its name in the route.
    pub(super) fn param(&self, name: &str) -> &str {
        self.params.get(name).map_or("", String::as_str)
    }

    /// The frame of a page whose title is the text `title_id`.
    pub(super) fn frame(&self, title_id: &str) -> Frame {
        self.frame_with_title(self.language.text(title_id))
    }

    pub(super) fn frame_with_title(&self, title: String) -> Frame {
        Frame::new(
            &self.state,
            &self.list,
            (&self.identity, self.role),
            self.language,
            title,
        )
        .at(&self.path_and_query)
    }

    pub(super) fn require(&self, role: Role) -> Result<()> {
        match role {
            _ if self.role >= role => Ok(()),
            Role::Owner => Err(self.deny("lists-for-owners")),
            Role::Moderator => Err(self.deny("lists-for-moderators")),
            Role::Member | Role::Stranger => Err(self.deny("lists-for-members")),
        }
    }

    pub(super) fn require_archive(&self) -> Result<()> {
        match (
            self.list.may_read_archive(self.role),
            self.list.may_read_archive(Role::Member),
        ) {
            (true, _) => Ok(()),
            (false, true) => Err(self.deny("lists-archive-for-members")),
            (false, false) => Err(self.deny("lists-archive-for-moderators")),
        }
    }

    /// For raw mail, in which addresses cannot be hidden.
    pub(super) fn require_addresses(&self) -> Result<()> {
        if self.sees_addresses() {
            Ok(())
        } else {
            Err(self.deny("lists-file-has-addresses"))
        }
    }

    fn deny(&self, reason_id: &'static str) -> Failure {
        let frame = self
            .frame("lists-sign-in-title")
            .with(Some(Notice::new(StatusCode::FORBIDDEN, Text::new(reason_id))));
        Failure::new(frame.offer_sign_in(&self.identity.sign_in_url(&self.path_and_query)))
    }

    /// Reads a form that needs `role`. The form of a visitor who is signed in has to carry their token.
    pub(super) async fn form(&self, role: Role, request: Request) -> Result<Fields> {
        self.require(role)?;
        let fields = Fields::of_body(request).await?;
        // Hashes of BLAKE3 compare in constant time.
        let sent = blake3::hash(fields.get("token").as_bytes());
        match &self.identity.form_token {
            Some(token) if blake3::hash(token.as_bytes()) != sent => {
                let text = Text::new("lists-form-outdated");
                Err(Failure::new(
                    self.frame("lists-try-again")
                        .tell(Notice::new(StatusCode::FORBIDDEN, text)),
                ))
            }
            _ => Ok(fields),
        }
    }

    pub(super) fn sees_addresses(&self) -> bool {
        self.role >= Role::Member || self.identity.person.account.is_some()
    }

    /// What this visitor gets to see of a text from a post.
    pub(super) fn show(&self, written: &str) -> String {
        // This comes first, because a control character could split an address.
        let cleaned = text::clean(written);
        if self.sees_addresses() {
            cleaned
        } else {
            text::hide_addresses(&cleaned, &self.language.text("lists-address-hidden"))
        }
    }

    pub(super) fn subject(&self, written: &str) -> String {
        let subject = self.show(written);
        if subject.trim().is_empty() {
            self.language.text("lists-no-subject")
        } else {
            subject
        }
    }

    pub(super) fn time(&self, time_ms: u64) -> Time {
        Time::local(&self.state.context.zone, time_ms, self.language)
    }

    /// Logs what an owner or a moderator has done.
    pub(super) fn log(&self, change: &str) {
        let (list, client) = (self.list.address(), self.visitor.client);
        let by = self
            .identity
            .person
            .addresses
            .first()
            .map(ToString::to_string)
            .unwrap_or_default();
        tracing::info!(%list, %by, %client, change, "mailing list changed on the web");
    }
}
