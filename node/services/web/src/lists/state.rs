//! What the handlers of the lists share, and how they learn which addresses a visitor has proved.

use std::sync::Arc;

use accounts::web_sessions::{Duty, WebSessions};
use axum::http::StatusCode;
use cluster_directory::Read;
use list_server::{List, Principal};
use localization::Language;
use mail_model::{Address, Secret};
use mailing_list::MemberKey;
use net::budget::{Client, RateLimiter};
use node_base::lock;
use parking_lot::Mutex;
use tokio::sync::Semaphore;

use super::failure::{Failure, Notice, Result};
use super::form::query_value;
use crate::WebContext;
use crate::branding::Branding;
use crate::cookie::{Cookie, SESSION_COOKIE};
use crate::language::{self, Picker};
use crate::limits::{LIST_MAIL_FORM_BURST_MAX, LIST_MAIL_FORM_REFILL_PERIOD, LIST_SEARCH_CONCURRENCY};
use crate::translation::Text;
use crate::visitor::Visitor;

#[derive(Clone)]
pub(super) struct ListsState {
    pub(super) context: Arc<WebContext>,
    pub(super) branding: Arc<Branding>,
    /// Strangers have their own permits, so that a crawler cannot keep members from searching.
    pub(super) stranger_searches: Arc<Semaphore>,
    pub(super) member_searches: Arc<Semaphore>,
    sessions: WebSessions,
    mail_forms: Arc<Mutex<RateLimiter>>,
}

/// What a visitor has proved, by the session of an account, by the cookie of a list, or by both.
#[derive(Clone, Default)]
pub(super) struct Identity {
    pub(super) person: Principal,
    pub(super) form_token: Option<String>,
    pub(super) has_list_cookie: bool,
    /// The language that the visitor's account has chosen.
    pub(super) chosen_language: Option<Language>,
    /// Whether a session awaits its code or has an open duty. It proves nothing.
    is_unfinished: bool,
}

impl Identity {
    /// Adds what the cookie of `list` proves.
    pub(super) async fn at(mut self, list: &List, visitor: &Visitor) -> Result<Self> {
        let name = cookie_name(list);
        let proof = Cookie(&name)
            .get(&visitor.headers)
            .and_then(|cookie| list.read_cookie(cookie));
        if let Some((address, form_token)) = proof
            && Box::pin(list.accepts_link(&address, self.person.account)).await?
        {
            if !self.person.addresses.contains(&address) {
                self.person.addresses.push(address);
            }
            self.form_token.get_or_insert(form_token);
            self.has_list_cookie = true;
        }
        Ok(self)
    }

    /// The language of the visitor's pages.
    pub(super) fn language(&self, visitor: &Visitor) -> Language {
        self.chosen_language.unwrap_or(visitor.language)
    }

    /// The picker of a page in `language`, which leads back to the path `back`.
    pub(super) fn picker(&self, language: Language, back: &str) -> Picker {
        match self.form_token.clone().filter(|_| self.person.account.is_some()) {
            Some(token) => Picker::for_session(language, token).returning_to(back),
            None => Picker::for_visitor(language, back),
        }
    }

    /// Where the visitor signs in with an account, to come back to the path `next`.
    pub(super) fn sign_in_url(&self, next: &str) -> String {
        if self.is_unfinished {
            "/account".to_owned()
        } else {
            format!("/account/sign-in?next={}", query_value(next))
        }
    }
}

/// The name of the cookie for this list, without its prefix.
pub fn cookie_name(list: &List) -> String {
    format!("list-{}", MemberKey::of(list.address()))
}

impl ListsState {
    pub(super) fn new(context: Arc<WebContext>, branding: Arc<Branding>) -> Self {
        let mail_forms = RateLimiter::new(LIST_MAIL_FORM_BURST_MAX, LIST_MAIL_FORM_REFILL_PERIOD);
        Self {
            sessions: WebSessions {
                auth: context.auth.clone(),
                directory: context.directory.clone(),
                store: context.store.clone(),
            },
            context,
            branding,
            stranger_searches: Arc::new(Semaphore::new(LIST_SEARCH_CONCURRENCY)),
            member_searches: Arc::new(Semaphore::new(LIST_SEARCH_CONCURRENCY)),
            mail_forms: Arc::new(Mutex::new(mail_forms)),
        }
    }

    pub(super) async fn find(&self, address: &str) -> Result<List> {
        let address = Address::new(address).map_err(|_| Failure::not_found("lists-no-such-list"))?;
        let list = Box::pin(self.context.lists.find(&address, Read::Local)).await?;
        list.ok_or_else(|| Failure::not_found("lists-no-such-list"))
    }

    /// What the session of an account proves.
    pub(super) async fn identify(&self, visitor: &Visitor) -> Result<Identity> {
        let Some(cookie) = SESSION_COOKIE.get(&visitor.headers) else {
            return Ok(Identity::default());
        };
        let resuming = self.sessions.resume(Secret::new(cookie.to_owned()), visitor.client);
        let Some((session, user, account)) = Box::pin(resuming).await? else {
            return Ok(Identity::default());
        };
        let policy = self.context.directory.policy(Read::Local).await?;
        let has_duty = !session.record.is_by_openid && Duty::of(&account, &policy).is_some();
        if session.record.awaits_code || has_duty {
            return Ok(Identity {
                is_unfinished: true,
                ..Identity::default()
            });
        }
        let mail = self.context.store.account(user.account, account.group);
        Ok(Identity {
            person: Principal::of_account(&self.context.directory, user.account, &account).await?,
            form_token: Some(session.form_token()),
            chosen_language: Box::pin(language::chosen_by(&mail)).await,
            ..Identity::default()
        })
    }

    /// Counts a form that makes a list send mail.
    pub(super) fn charge_mail_form(&self, visitor: &Visitor) -> std::result::Result<(), Notice> {
        let client = Client::from_address(visitor.client, &self.context.settings.trusted_from);
        let mut limiter = lock(&self.mail_forms);
        if !limiter.wait_time(client).is_zero() {
            let text = Text::new("lists-too-many-mails");
            return Err(Notice::new(StatusCode::TOO_MANY_REQUESTS, text));
        }
        limiter.charge(client, 1);
        Ok(())
    }
}
