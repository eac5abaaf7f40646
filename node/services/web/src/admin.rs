//! The administrator's part of the service page: problems, space, backup, certificates, filters, queue, events, lists and groups.
//!
//! The link from `holdfast sign-in` carries a sign-in token. The browser stores the token as a cookie, which every node accepts.
//!
//! Invariant: these pages change nothing in the cluster.

pub mod capacity;
mod queue;

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use admin::rule_rows;
use admin_api::{RuleRow, ShelfState, SubscriptionRow};
use askama::Template;
use axum::Router;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{Html, IntoResponse, Redirect};
use axum::routing::{get, post};
use cluster_config::tls::SignInToken;
use cluster_directory::{ListSelector, Read};
use inspect::amounts;
use inspect::cluster_status::{ClusterStatus, NodeState, ReplicaState};
use inspect::failure_domains::Layout;
use mail_model::Level;
use node_base::clock::now_ms;
use node_base::events::EventKind;
use screening::lists::limits::RULES_SHOWN_MAX;
use serde::Deserialize;
use tokio::time::{Instant, timeout_at};

use self::capacity::CapacityPicture;
use self::queue::QueueSummary;
use super::branding::Branding;
use super::cookie::Cookie;
use super::limits::{GROUP_QUERY_TIMEOUT, RECENT_EVENTS_MAX};
use super::wording::capitalized;
use super::{ErrorPage, Site, Time, render};

const COOKIE: Cookie = Cookie("pass");

pub(super) fn routes() -> Router<Arc<Site>> {
    Router::new()
        .route("/admin", get(page))
        .route("/admin/sign-in", get(sign_in))
        .route("/admin/sign-out", post(async || with_cookie("", 0, "/")))
}

#[derive(Deserialize)]
struct SignInQuery {
    #[serde(default)]
    pass: String,
}

/// Moves the sign-in token from the URL into a cookie.
async fn sign_in(
    State(site): State<Arc<Site>>,
    Query(link): Query<SignInQuery>,
) -> Result<impl IntoResponse, ErrorPage> {
    let text = "This link is incomplete, or its time is over. Run holdfast sign-in for a new one.";
    let token = verify_token(&site, &link.pass).ok_or_else(|| sign_in_page(text))?;
    tracing::info!(administrator = token.administrator, "signed in to the service page");
    Ok(with_cookie(&link.pass, token.remaining_s, "/admin"))
}

fn sign_in_page(text: &str) -> ErrorPage {
    ErrorPage::new(StatusCode::FORBIDDEN, text).with_title("Sign in as an administrator")
}

fn with_cookie(token: &str, max_age_s: u64, next: &str) -> impl IntoResponse + use<> {
    let cookie = COOKIE.set(token, Some(Duration::from_secs(max_age_s)));
    ([cookie], Redirect::to(next))
}

fn verify_token(site: &Site, token: &str) -> Option<SignInToken> {
    let token = site.token_verifier.check(token, now_ms() / 1_000)?;
    (!site.node.config.refuses_admin(&token.administrator)).then_some(token)
}

fn signed_in(site: &Site, headers: &HeaderMap) -> Option<SignInToken> {
    verify_token(site, COOKIE.get(headers)?)
}

/// One event of the journal.
struct RecentEvent {
    time: Time,
    text: String,
    is_problem: bool,
}

#[derive(Template)]
#[template(path = "admin.html")]
struct Page<'a> {
    site: &'a Site,
    branding: &'a Branding,
    node: &'a str,
    pass: SignInToken,
    now: Time,
    status: ClusterStatus,
    /// When the first of this node's certificates for mail clients expires.
    certificate_expiry: Time,
    capacity: Option<CapacityPicture>,
    queue: QueueSummary,
    /// The newest first. `None` if the directory does not answer.
    events: Option<Vec<RecentEvent>>,
    /// `None` if the directory does not answer.
    rules: Option<Vec<RuleRow>>,
    subscriptions: Vec<SubscriptionRow>,
}

async fn page(State(site): State<Arc<Site>>, headers: HeaderMap) -> Result<Html<String>, ErrorPage> {
    let text =
        "Run holdfast sign-in on a machine with the administrator's certificate, and open the link that it prints.";
    let pass = signed_in(&site, &headers).ok_or_else(|| sign_in_page(text))?;
    let deadline = Instant::now() + GROUP_QUERY_TIMEOUT;
    let (status, capacity, queue, events, rules) = tokio::join!(
        site.reports.status(),
        CapacityPicture::read(&site, deadline),
        QueueSummary::read(&site, deadline),
        recent_events(&site, deadline),
        rules(&site, deadline)
    );
    let status = status.with_layout(&Layout::from_inventory(&site.node.machines.current()));
    let expiry = site.certificate.earliest_expiry().duration_since(UNIX_EPOCH);
    Ok(Html(render(&Page {
        site: &site,
        branding: &site.branding,
        node: &site.node.name,
        pass,
        now: site.time(now_ms()),
        status,
        certificate_expiry: site.time(expiry.unwrap_or_default().as_secs().saturating_mul(1_000)),
        capacity,
        queue,
        events,
        rules,
        subscriptions: site.context.screening.lists().subscriptions(&site.node.name),
    })))
}

/// Returns the rules with the most hits.
async fn rules(site: &Site, deadline: Instant) -> Option<Vec<RuleRow>> {
    if !site.node.machines.has_reached(Level::SCREENING) {
        return Some(Vec::new());
    }
    let rules = rule_rows(&site.context.directory, ListSelector::All, Read::Local);
    let mut rules = timeout_at(deadline, rules).await.ok()?.ok()?;
    rules.sort_by_key(|rule| Reverse(rule.hits));
    rules.truncate(RULES_SHOWN_MAX);
    Some(rules)
}

async fn recent_events(site: &Site, deadline: Instant) -> Option<Vec<RecentEvent>> {
    let mut events = timeout_at(deadline, site.events(RECENT_EVENTS_MAX)).await.ok()?.ok()?;
    events.sort_by_key(|event| Reverse(event.time_ms));
    let recent = events
        .into_iter()
        .take(RECENT_EVENTS_MAX as usize)
        .map(|event| RecentEvent {
            time: site.time(event.time_ms),
            is_problem: EventKind::from_name(&event.kind).is_some_and(EventKind::is_problem),
            text: event.text,
        });
    Some(recent.collect())
}

impl Page<'_> {
    /// Returns the CSS class and text of the headline.
    fn headline(&self) -> (&'static str, String) {
        match &self.status.problems[..] {
            [] => ("good", "No problems".to_owned()),
            [worst, ..] if worst.is_critical() => ("bad", "A group has no leader".to_owned()),
            [_] => ("warning", "1 problem".to_owned()),
            problems => ("warning", format!("{} problems", problems.len())),
        }
    }

    fn time(&self, time_ms: &u64) -> Time {
        self.site.time(*time_ms)
    }
}

fn bytes(bytes: &Option<u64>) -> String {
    bytes.map_or_else(|| "?".to_owned(), amounts::bytes)
}

fn duration(seconds: &Option<u64>) -> String {
    seconds.map(amounts::duration).unwrap_or_default()
}
