//! The administrator's part of the service page: nodes, shelves, groups, tolerated failures, queues, and lists.
//!
//! The link from `holdfast sign-in` carries a sign-in token. The browser stores the token as a cookie, which every node accepts.
//!
//! Invariant: these pages change nothing in the cluster.

use std::cmp::Reverse;
use std::sync::Arc;

use admin::limits::QUEUE_ROWS_MAX;
use admin::{queue_depth, rule_rows};
use askama::Template;
use axum::Router;
use axum::extract::{Query, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{Html, IntoResponse, Redirect};
use axum::routing::{get, post};
use cluster_config::admin::{RuleRow, ShelfState, SubscriptionRow};
use cluster_config::tls::SignInToken;
use cluster_directory::{ListSelector, Read};
use futures::{StreamExt, stream};
use inspect::amounts;
use inspect::cluster_status::{ClusterStatus, NodeState, ReplicaState};
use mail_model::{Domain, GroupId, Level};
use node_base::clock::now_ms;
use screening::lists::limits::RULES_SHOWN_MAX;
use serde::Deserialize;
use tokio::time::{Instant, timeout_at};

use super::limits::{GROUP_QUERY_CONCURRENCY, GROUP_QUERY_TIMEOUT};
use super::{ErrorPage, Site, Time, render};

/// The name of the cookie. With the `__Host-` prefix, browsers accept the cookie from no other host of the domain.
const COOKIE: &str = "__Host-pass=";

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
    let token = verify_token(&site, &link.pass).ok_or_else(|| ErrorPage::new(StatusCode::FORBIDDEN, text))?;
    tracing::info!(administrator = token.administrator, "signed in to the service page");
    Ok(with_cookie(&link.pass, token.remaining_s, "/admin"))
}

fn with_cookie(token: &str, max_age_s: u64, next: &str) -> impl IntoResponse + use<> {
    let cookie = format!("{COOKIE}{token}; Max-Age={max_age_s}; Path=/; Secure; HttpOnly; SameSite=Lax");
    ([(header::SET_COOKIE, cookie)], Redirect::to(next))
}

fn verify_token(site: &Site, token: &str) -> Option<SignInToken> {
    let token = site.token_verifier.check(token, now_ms() / 1_000)?;
    (!site.node.config.refuses_admin(&token.administrator)).then_some(token)
}

fn signed_in(site: &Site, headers: &HeaderMap) -> Option<SignInToken> {
    let lines = headers
        .get_all(header::COOKIE)
        .iter()
        .filter_map(|line| line.to_str().ok());
    let mut cookies = lines.flat_map(|line| line.split(';'));
    verify_token(site, cookies.find_map(|cookie| cookie.trim().strip_prefix(COOKIE))?)
}

/// The queue of one group.
struct Queue {
    group: GroupId,
    /// The local and outbound queue depths as text, and the time of the oldest entry. `None` if the group does not answer.
    waiting: Option<(String, String, Time)>,
}

#[derive(Template)]
#[template(path = "admin.html")]
struct Page<'a> {
    name: &'a Domain,
    node: &'a str,
    pass: SignInToken,
    now: Time,
    status: ClusterStatus,
    queues: Vec<Queue>,
    /// `None` if the directory does not answer.
    rules: Option<Vec<RuleRow>>,
    subscriptions: Vec<SubscriptionRow>,
}

async fn page(State(site): State<Arc<Site>>, headers: HeaderMap) -> Result<Html<String>, ErrorPage> {
    let text = "This page is for administrators. Run holdfast sign-in, and open the link that it prints.";
    let pass = signed_in(&site, &headers).ok_or_else(|| ErrorPage::new(StatusCode::FORBIDDEN, text))?;
    let (cluster, deadline) = (site.node.cluster(), Instant::now() + GROUP_QUERY_TIMEOUT);
    let queues = stream::iter(site.mail_groups()).map(|group| queue(&site, group, deadline));
    let queues = queues.buffered(GROUP_QUERY_CONCURRENCY).collect::<Vec<_>>();
    let (status, queues, rules) = tokio::join!(site.reports.status(&cluster), queues, rules(&site, deadline));
    Ok(Html(render(&Page {
        name: site.name(),
        node: &site.node.name,
        pass,
        now: site.time(now_ms()),
        status,
        queues: queues.into_iter().flatten().collect(),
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

/// Returns `None` if the queue is empty.
async fn queue(site: &Site, group: GroupId, deadline: Instant) -> Option<Queue> {
    let Ok(Ok(depth)) = timeout_at(deadline, queue_depth(&site.context.store, group)).await else {
        return Some(Queue { group, waiting: None });
    };
    let oldest = site.time(depth.oldest_ms?);
    let local_depth = match depth.local_deliveries {
        0..=QUEUE_ROWS_MAX => depth.local_deliveries.to_string(),
        _ => format!("more than {QUEUE_ROWS_MAX}"),
    };
    let outbound = match depth.held {
        0 => depth.outbound.to_string(),
        held => format!("{}, of which {held} held", depth.outbound),
    };
    let waiting = Some((local_depth, outbound, oldest));
    Some(Queue { group, waiting })
}

impl Page<'_> {
    /// Returns the CSS class and text of the headline.
    fn headline(&self) -> (&'static str, &'static str) {
        match (
            self.status.is_healthy_without_warnings(),
            self.status.all_groups_have_leader(),
        ) {
            (true, _) => ("good", "All is in order"),
            (false, true) => ("warning", "Something needs a look, but every group has a leader"),
            (false, false) => ("bad", "A group has no leader"),
        }
    }
}

fn bytes(bytes: &Option<u64>) -> String {
    bytes.map_or_else(|| "?".to_owned(), amounts::bytes)
}

fn duration(seconds: &Option<u64>) -> String {
    seconds.map(amounts::duration).unwrap_or_default()
}
