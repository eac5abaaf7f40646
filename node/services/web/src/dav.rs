//! CardDAV and CalDAV over HTTPS (RFC 6764), and the links to published calendars. `dav-server` has the protocols; here are
//! their routes and their login.
//!
//! Invariants
//! - Only `Authorization` logs in. No cookie counts and no response has a CORS header, so no other site's page can use it.
//! - No large body is read before the client has logged in and is within its limits.
//! - The request for a link has the limits of a stranger, so it cannot use up those of the calendar's owner.

use std::sync::Arc;

use auth::Purpose;
use axum::Router;
use axum::body::{Body, Bytes, to_bytes};
use axum::extract::State;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{any, get};
use cluster_config::{CALDAV_WELL_KNOWN_PATH, CALENDAR_LINKS_PATH, CARDDAV_WELL_KNOWN_PATH, DAV_PATH};
use dav_server::{Dav, Headers, Method, Publisher, Refusal, Request, User, kind_at};
use futures::TryStreamExt;
use mail_model::CollectionKind;
use net::budget::Upload;
use people_book::{PrincipalBook, RoomCache};
use scheduling::Scheduling;

use crate::limits::{CARDDAV_REQUEST_BURST_MAX, WEB_BODY_BYTES_MAX};
use crate::mail_client::{Denial, MailClients, RequestBody, client_of, in_memory};
use crate::route_kind::OverRate;
use crate::{RouteKind, WebContext};

/// The state of the routes.
struct Service {
    dav: Dav,
    web: Arc<WebContext>,
    clients: MailClients,
}

/// The routes of both protocols; none if they are off.
pub fn routes<S: Clone + Send + Sync + 'static>(web: &Arc<WebContext>) -> Router<S> {
    let has_calendars = web.settings.has_calendars;
    if !web.carddav && !has_calendars {
        return Router::new();
    }
    let service = Service {
        dav: Dav {
            store: web.store.clone(),
            directory: web.directory.clone(),
            has_contacts: web.carddav,
            scheduling: has_calendars.then(|| Scheduling::new(web.delivery.clone(), web.mail.budgets.clone())),
            people: web.people_book.clone(),
            principals: PrincipalBook::default(),
            rooms: RoomCache::default(),
            budgets: web.mail.budgets.clone(),
        },
        web: web.clone(),
        // Clients write thousands of items one by one, and repeat no request that was refused.
        clients: MailClients::new(
            web,
            (if web.carddav { "carddav" } else { "caldav" }, Purpose::Dav),
            CARDDAV_REQUEST_BURST_MAX,
            OverRate::Delay,
        ),
    };
    let mut routes: Router<S> = Router::new();
    for (path, is_on) in [
        (CARDDAV_WELL_KNOWN_PATH, web.carddav),
        (CALDAV_WELL_KNOWN_PATH, has_calendars),
    ] {
        if is_on {
            routes = routes
                .route(path, any(redirect))
                .route(&format!("{path}/"), any(redirect));
        }
    }
    let with_login: Router<S> = Router::new()
        // The service page has GET. Clients that know only the host send PROPFIND.
        .route("/", any(handle))
        // A browser that was asked for a password here would send it to every path of the host.
        .route(DAV_PATH.trim_end_matches('/'), get(redirect).fallback(handle))
        .route(DAV_PATH, any(handle))
        .route(&format!("{DAV_PATH}{{*path}}"), any(handle))
        .with_state(Arc::new(service));
    with_login.merge(routes)
}

/// The route of the links; none if calendars are off. Webmail shows links under its own name, so it has this route too.
pub fn link_routes(web: &WebContext) -> Router {
    if !web.settings.has_calendars {
        return Router::new();
    }
    let scheduling = Scheduling::new(web.delivery.clone(), web.mail.budgets.clone());
    let busy_title = web.delivery.languages.site.text("common-calendar-busy");
    let publisher = Publisher::new(web.store.clone(), web.directory.clone(), scheduling, busy_title);
    Router::new()
        .route(&format!("{CALENDAR_LINKS_PATH}{{*link}}"), get(serve_link))
        .with_state(Arc::new(publisher))
}

/// RFC 6764 section 5. Only after 307 does every client repeat its method and its body.
async fn redirect(body: Body) -> Redirect {
    skip(body).await;
    Redirect::temporary(DAV_PATH)
}

/// Reads and discards the small body of a client that has not logged in.
/// Otherwise the connection would close while the client sends its next request on it.
async fn skip(body: Body) {
    let _ = to_bytes(body, WEB_BODY_BYTES_MAX).await;
}

async fn serve_link(State(publisher): State<Arc<Publisher>>, request: Parts) -> Response {
    let headers = Headers::read(|name| joined(&request.headers, name));
    let mut response = to_http(publisher.handle(request.uri.path(), &headers).await, None);
    let not_for_search_engines = HeaderValue::from_static("noindex");
    response.headers_mut().insert("x-robots-tag", not_for_search_engines);
    let status = response.status().as_str().to_owned();
    metrics::counter!("holdfast_calendar_link_requests_total", "status" => status).increment(1);
    RouteKind::Transfer.with_headers(response)
}

async fn handle(State(service): State<Arc<Service>>, request: Parts, body: Body) -> Response {
    let is_calendar_url =
        service.dav.scheduling.is_some() && kind_at(request.uri.path()) == Some(CollectionKind::Calendars);
    // A form can POST to any other URL, and must not make the browser ask for a password there.
    let method = Method::parse(request.method.as_str()).filter(|method| is_calendar_url || !method.needs_calendars());
    let answer = match method {
        Some(method) => Box::pin(service.serve(method, &request, body)).await,
        None => Err(Refusal::new(405, "the server does not support this method")),
    };
    let mut response = answer.unwrap_or_else(|refusal| to_http(refusal.into(), None));
    let status = response.status();
    let extra = match status.as_u16() {
        // Clients store the password under the realm, so it is the same for both protocols, and must not change.
        401 => Some((header::WWW_AUTHENTICATE, "Basic realm=\"CardDAV\", charset=\"UTF-8\"")),
        405 => Some((header::ALLOW, "OPTIONS, PROPFIND, PROPPATCH, REPORT")),
        429 | 503 => Some((header::RETRY_AFTER, "5")),
        _ => None,
    };
    if let Some((name, value)) = extra {
        let entry = response.headers_mut().entry(name);
        entry.or_insert(HeaderValue::from_static(value));
    }
    if let (Some(method), 429 | 503) = (method, status.as_u16())
        && Headers::read(|name| joined(&request.headers, name)).is_thunderbird
    {
        make_thunderbird_retry(&mut response, method, is_calendar_url);
    }
    let (method, status) = (method.map_or("other", Method::name), status.as_str().to_owned());
    // The URLs that both protocols share count as CardDAV's while that is on.
    if is_calendar_url || !service.dav.has_contacts {
        metrics::counter!("holdfast_caldav_requests_total", "method" => method, "status" => status).increment(1);
    } else {
        metrics::counter!("holdfast_carddav_requests_total", "method" => method, "status" => status).increment(1);
    }
    RouteKind::Transfer.with_headers(response)
}

/// Thunderbird's calendar repeats a change only after a server error, and its address book only after a broken connection. After a
/// client error for PROPFIND, it disables the calendar.
pub fn make_thunderbird_retry(response: &mut Response, method: Method, is_calendar: bool) {
    let is_change = matches!(method, Method::Put | Method::Delete);
    if is_calendar && (is_change || method == Method::Propfind) {
        *response.status_mut() = StatusCode::SERVICE_UNAVAILABLE;
    } else if is_change {
        let failure = Err::<Bytes, _>(Refusal::new(503, "try again later"));
        *response.body_mut() = Body::from_stream(futures::stream::iter([failure]));
    }
}

impl Service {
    async fn serve(&self, method: Method, head: &Parts, body: Body) -> Result<Response, Refusal> {
        let (user, client) = match self.admit(head).await {
            Ok(user) => (user, client_of(head)),
            Err(denial) => {
                skip(body).await;
                return Err(denial.into());
            }
        };
        let (bytes_max, too_large) = Request::body_limit(method, kind_at(head.uri.path()));
        let body = RequestBody::new(body).read_whole(&self.clients, (user.account, client), bytes_max);
        let (body, mut charge) = body.await?.ok_or(too_large)?;
        let request = Request {
            method,
            path: head.uri.path().to_owned(),
            headers: Headers::read(|name| joined(&head.headers, name)),
            body,
        };
        let charged = charge.charge(in_memory(request.memory_bytes()));
        charged.map_err(|limit| self.clients.over_budget(limit, client))?;
        let (dav, session) = (self.dav.clone(), self.web.clients.sessions.token());
        let handling = async move {
            let _session = session;
            to_http(dav.handle(&user, request).await, Some(charge))
        };
        // A search may take long, so it has to end when its client hangs up.
        if method.is_safe() {
            return Ok(handling.await);
        }
        // In a task of its own, a change is not cut short between two steps.
        let failed = |_| Refusal::new(500, "the request has failed, but it may have taken effect");
        tokio::spawn(handling).await.map_err(failed)
    }

    async fn admit(&self, request: &Parts) -> Result<User, Denial> {
        self.clients.ensure_running()?;
        let authorization = request.headers.get(header::AUTHORIZATION);
        let authorization = authorization.ok_or_else(Denial::anonymous)?;
        let login = self.clients.log_in(request, authorization).await?;
        self.clients.admit(request, &login, RouteKind::Transfer).await?;
        Ok(User {
            account: login.account,
            group: login.group,
            may_use_contacts: login.may_use_contacts,
            may_use_calendars: login.may_use_calendars,
            address: login.address,
        })
    }
}

impl From<Denial> for Refusal {
    fn from(denial: Denial) -> Self {
        Self::new(denial.status, denial.text)
    }
}

/// All lines of a header as one (RFC 9110 5.3).
fn joined(headers: &HeaderMap, name: &str) -> Option<String> {
    let lines = headers.get_all(name).iter();
    let lines = Vec::from_iter(lines.map(|line| String::from_utf8_lossy(line.as_bytes())));
    (!lines.is_empty()).then(|| lines.join(", "))
}

/// A part of a response. Its request stays charged until all parts have been sent.
struct Unsent {
    bytes: Bytes,
    _charge: Arc<Option<Upload>>,
}

impl AsRef<[u8]> for Unsent {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

fn to_http(response: dav_server::Response, charge: Option<Upload>) -> Response {
    let charge = Arc::new(charge);
    let charged = move |bytes| {
        let _charge = charge.clone();
        Bytes::from_owner(Unsent { bytes, _charge })
    };
    let body = match response.body {
        dav_server::Body::Whole(bytes) => Body::from(charged(bytes)),
        // At an error, hyper closes the connection without the last chunk, or resets the stream.
        dav_server::Body::Chunks(chunks) => Body::from_stream(chunks.map_ok(charged)),
    };
    let mut builder = Response::builder().status(response.status);
    for (name, value) in response.headers {
        builder = builder.header(name, value);
    }
    (builder.body(body)).unwrap_or_else(|_| StatusCode::INTERNAL_SERVER_ERROR.into_response())
}
