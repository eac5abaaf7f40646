//! Tests of the routes of CardDAV and CalDAV against an in-memory node. `dav-server` tests the protocol.

use std::sync::Arc;

use axum::Router;
use axum::http::StatusCode;
use axum::http::request::Builder;
use axum::response::IntoResponse;
use axum::routing::get;
use cluster_config::{CALDAV_WELL_KNOWN_PATH, CARDDAV_WELL_KNOWN_PATH, CalendarLink, JMAP_SESSION_PATH};
use cluster_directory::{Read, Scope};
use dav_server::Method;
use futures::StreamExt;
use mail_model::limits::CARD_BYTES_MAX;
use mail_model::{AccountId, CollectionId};
use mailstore::command::CalendarOperation;
use mailstore::record::LinkHash;
use net::budget::limits::HEAVY_COMMANDS_PER_ACCOUNT_MAX;
use net::budget::{Client, RateLimiter};
use node_testing::faults::{Fault, with_faults};
use node_testing::{PASSWORD, node_at_contacts_level, node_at_latest_level};
use web::dav::{link_routes, make_thunderbird_retry, routes};
use web::limits::{WEB_REQUEST_BURST_MAX, WEB_REQUEST_DELAY_MAX};
use web::route_kind::{Deadline, OverRate};
use web::{RequestLimits, RouteKind, WebContext};

use crate::site::{Site, as_owner, web_context, with_password};

const BOOK: &str = "/dav/addressbooks/user1@demo.test/contacts/";
const CALENDAR: &str = "/dav/calendars/user1@demo.test/calendar/";
const FIND_PRINCIPAL: &str = "<propfind xmlns='DAV:'><prop><current-user-principal/></prop></propfind>";

fn with_service_page(web: &Arc<WebContext>) -> Router {
    let page = Router::new().route("/", get("service page"));
    page.merge(routes(web)).merge(link_routes(web))
}

async fn start(carddav: bool) -> Site {
    start_with(carddav, false).await
}

async fn start_with(carddav: bool, has_calendars: bool) -> Site {
    let node = Box::pin(node_at_latest_level(1)).await;
    let mut web = WebContext {
        carddav,
        ..web_context(&node.services)
    };
    web.settings.has_calendars = has_calendars;
    Site::new(node, web, with_service_page)
}

fn request(method: &str, path: &str) -> Builder {
    Builder::new().method(method).uri(path).header("depth", "0")
}

fn card(uid: usize, note_bytes: usize) -> String {
    let note = "x".repeat(note_bytes);
    format!("BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:A\r\nNOTE:{note}\r\nEND:VCARD\r\n")
}

#[tokio::test]
async fn rfc6764_s5_well_known_path_and_the_host_lead_to_the_principal() {
    let site = start(true).await;
    let mut connection = site.connect().await;
    for (method, path) in [
        ("PROPFIND", CARDDAV_WELL_KNOWN_PATH),
        ("GET", CARDDAV_WELL_KNOWN_PATH),
        ("GET", "/dav"),
    ] {
        let answer = connection.send(request(method, path), FIND_PRINCIPAL).await;
        assert_eq!((answer.status, &*answer.header("location")), (307, "/dav/"));
    }
    for path in ["/", "/dav", "/dav/"] {
        let request = with_password(request("PROPFIND", path), "user1", PASSWORD);
        let answer = connection.send(request, FIND_PRINCIPAL).await;
        let body = String::from_utf8_lossy(&answer.body);
        assert!(
            answer.status == 207 && body.contains(">/dav/principals/user1@demo.test/<"),
            "{answer:?}"
        );
    }
    assert_eq!(site.get(request("GET", "/")).await.body, "service page");
    assert_eq!(site.get(request("POST", "/dav/")).await.status, 405);
}

#[tokio::test]
async fn there_are_no_routes_while_carddav_is_off() {
    let site = start(false).await;
    for (path, status) in [("/", 405), ("/dav/", 404), (CARDDAV_WELL_KNOWN_PATH, 404)] {
        assert_eq!(site.get(as_owner(request("PROPFIND", path))).await.status, status);
    }
}

#[tokio::test]
async fn rfc6352_s13_even_a_browser_is_asked_for_a_password_and_gets_no_cors_headers() {
    let site = start(true).await;
    for request in [
        request("PROPFIND", "/"),
        request("OPTIONS", BOOK).header("origin", "https://other.test"),
        request("GET", "/dav/addressbooks/nobody/").header("sec-fetch-site", "same-origin"),
        request("PROPFIND", BOOK).header("cookie", "__Host-session=1.x"),
        with_password(request("PROPFIND", BOOK), "user1", "wrong"),
    ] {
        let answer = site.get(request).await;
        assert_eq!(answer.status, 401);
        assert_eq!(
            answer.header("www-authenticate"),
            "Basic realm=\"CardDAV\", charset=\"UTF-8\""
        );
        assert_eq!(answer.header("access-control-allow-origin"), "");
    }
}

#[tokio::test]
async fn rfc6352_s6_3_2_card_goes_through_http_unchanged_unless_it_is_too_large() {
    let (site, path) = (start(true).await, format!("{BOOK}a%20b.vcf"));
    let (mut connection, largest) = (site.connect().await, card(1, CARD_BYTES_MAX - card(1, 0).len()));
    let answer = site.send(as_owner(request("PUT", &path)), largest.clone() + "\n").await;
    assert!(answer.status == 413 && String::from_utf8_lossy(&answer.body).contains("max-resource-size"));
    let tag = connection
        .send(as_owner(request("PUT", &path)), largest.clone())
        .await
        .header("etag");
    for (method, body) in [("GET", &*largest), ("HEAD", "")] {
        let answer = connection.send(as_owner(request(method, &path)), "").await;
        assert!(
            answer.body == body && answer.header("etag") == tag,
            "{:?}",
            answer.headers
        );
        assert_eq!(answer.header("content-length"), CARD_BYTES_MAX.to_string());
        assert!(answer.header("content-security-policy").ends_with("sandbox"));
    }
    let two_lines = request("DELETE", &path)
        .header("if-match", "\"other\"")
        .header("if-match", tag);
    assert_eq!(connection.send(as_owner(two_lines), "").await.status, 204);
}

#[tokio::test]
async fn account_may_send_more_requests_than_its_network() {
    let site = start(true).await;
    let mut connection = site.connect().await;
    for _ in 0..2 * WEB_REQUEST_BURST_MAX {
        assert_eq!(
            connection.send(as_owner(request("OPTIONS", BOOK)), "").await.status,
            200
        );
    }
}

#[tokio::test(start_paused = true)]
async fn request_over_the_rate_waits_for_its_turn_up_to_a_limit() {
    let limiter = || parking_lot::Mutex::new(RateLimiter::new(1, WEB_REQUEST_DELAY_MAX));
    let (networks, accounts) = (Arc::new(limiter()), limiter());
    let limits = RequestLimits::charge(&networks, Client::Trusted, &Deadline::after(WEB_REQUEST_DELAY_MAX)).unwrap();
    let admit = |over_rate| {
        limits
            .admit_with_limiter(&accounts, AccountId(1), RouteKind::Transfer, over_rate)
            .ok()
    };
    assert!(admit(OverRate::Refuse).unwrap().is_zero());
    let later = [OverRate::Refuse, OverRate::Delay, OverRate::Delay].map(admit);
    assert_eq!(later, [None, Some(WEB_REQUEST_DELAY_MAX), None]);
}

#[tokio::test]
async fn failure_in_the_middle_of_a_list_breaks_the_response() {
    let faulty = with_faults(Box::pin(node_at_contacts_level(1)).await);
    let site = Site::new(faulty.node, web_context(&faulty.services), routes);
    let mut connection = site.connect().await;
    for uid in 0..4 {
        let put = as_owner(request("PUT", &format!("{BOOK}{uid}.vcf")));
        assert_eq!(connection.send(put, card(uid, 600 << 10)).await.status, 201);
    }
    let query = "<addressbook-query xmlns='urn:ietf:params:xml:ns:carddav'><prop xmlns='DAV:'>\
        <address-data xmlns='urn:ietf:params:xml:ns:carddav'/></prop></addressbook-query>";
    let response = connection.begin(as_owner(request("REPORT", BOOK)), query).await;
    assert_eq!(response.status(), 207);
    assert_ne!(site.web.mail.budgets.uploads.total_charge().memory_bytes, 0);
    faulty.groups.set_all(Fault::Unreadable);
    let mut chunks = response.into_body().into_data_stream();
    while chunks.next().await.expect("the response must not end in order").is_ok() {}
    let answer = site.get(as_owner(request("PROPFIND", BOOK))).await;
    assert_eq!((answer.status, &*answer.header("retry-after")), (503, "5"));
}

#[tokio::test]
async fn search_ends_when_its_client_hangs_up() {
    let site = start(true).await;
    let budgets = &site.web.mail.budgets;
    // Without a free permit, the search cannot finish.
    let permits = (0..HEAVY_COMMANDS_PER_ACCOUNT_MAX).map(|_| budgets.heavy_commands.acquire(AccountId(1)));
    let _permits = futures::future::join_all(permits).await;
    let list_bytes = dav_server::limits::CARDDAV_LIST_MEMORY_BYTES as u64;
    let wait_until_charged = async |is_charged: bool| {
        while (budgets.uploads.total_charge().memory_bytes >= list_bytes) != is_charged {
            tokio::task::yield_now().await;
        }
    };
    let query = "<addressbook-query xmlns='urn:ietf:params:xml:ns:carddav'>\
        <filter><prop-filter name='FN'/></filter></addressbook-query>";
    tokio::select! {
        answer = site.send(as_owner(request("REPORT", BOOK)), query) => panic!("{answer:?}"),
        () = wait_until_charged(true) => {}
    }
    let ended = tokio::time::timeout(web::limits::WEB_RESPONSE_TIMEOUT, wait_until_charged(false));
    ended.await.expect("the search still holds its memory");
}

#[tokio::test]
async fn app_password_opens_the_cards_of_either_protocol_only_with_the_scope_contacts() {
    let node = Box::pin(node_at_contacts_level(1)).await;
    let web = WebContext {
        carddav: true,
        jmap: true,
        ..web_context(&node.services)
    };
    let site = Site::new(node, web, |web| {
        routes(web).merge(web::jmap::JmapRoutes::new(web).router())
    });
    for (name, scopes, expected) in [
        ("mail", &[Scope::Mail][..], (200, false, 401)),
        ("contacts", &[Scope::Contacts], (401, false, 207)),
        ("both", &[Scope::Mail, Scope::Contacts], (200, true, 207)),
    ] {
        let (password, mut connection) = (site.app_password(name, scopes).await, site.connect().await);
        let request = |method, path| with_password(request(method, path), "user1", &password);
        // The second round finds the logins of the first on its connection.
        for _ in 0..2 {
            let session = connection.send(request("GET", JMAP_SESSION_PATH), "").await;
            let has_contacts = String::from_utf8_lossy(&session.body).contains("jmap:contacts");
            let dav = connection.send(request("PROPFIND", BOOK), "").await;
            assert_eq!((session.status, has_contacts, dav.status), expected, "{name}");
        }
    }
}

#[tokio::test]
async fn each_protocol_has_its_routes_only_while_it_is_on() {
    for (carddav, has_calendars) in [(true, false), (false, true)] {
        let site = start_with(carddav, has_calendars).await;
        for (is_on, well_known, collection) in [
            (carddav, CARDDAV_WELL_KNOWN_PATH, BOOK),
            (has_calendars, CALDAV_WELL_KNOWN_PATH, CALENDAR),
        ] {
            let redirected = site.get(request("PROPFIND", well_known)).await.status;
            let listed = site.get(as_owner(request("PROPFIND", collection))).await.status;
            assert_eq!((redirected, listed), if is_on { (307, 207) } else { (404, 404) });
        }
        // Only the URLs of calendars ask for a password after a POST.
        assert_eq!(site.get(request("POST", "/dav/")).await.status, 405);
        let posted = site
            .get(request("POST", "/dav/calendars/user1@demo.test/outbox/"))
            .await;
        assert_eq!(posted.status, if has_calendars { 401 } else { 405 });
    }
}

#[tokio::test]
async fn app_password_opens_calendars_only_with_their_scope() {
    let site = start_with(true, true).await;
    for (name, scopes, expected) in [
        ("old", &[Scope::Mail, Scope::Contacts, Scope::Ldap][..], [207, 403]),
        ("calendars", &[Scope::Calendars], [403, 207]),
    ] {
        let (password, mut connection) = (site.app_password(name, scopes).await, site.connect().await);
        for (path, status) in [BOOK, CALENDAR].into_iter().zip(expected) {
            let request = with_password(request("PROPFIND", path), "user1", &password);
            assert_eq!(connection.send(request, "").await.status, status, "{name} {path}");
        }
    }
}

#[test]
fn thunderbird_gets_a_server_error_where_its_calendar_would_give_up() {
    for (method, is_calendar, status) in [
        (Method::Put, true, 503),
        (Method::Propfind, true, 503),
        (Method::Report, true, 429),
        (Method::Propfind, false, 429),
    ] {
        let mut response = StatusCode::TOO_MANY_REQUESTS.into_response();
        make_thunderbird_retry(&mut response, method, is_calendar);
        assert_eq!(response.status().as_u16(), status);
    }
}

#[tokio::test]
async fn link_needs_no_login_and_cannot_act_as_a_page() {
    let site = start_with(false, true).await;
    let (account, secret) = (AccountId(1), [7; 24]);
    let record = site.web.directory.account(account, Read::Fresh).await.unwrap().unwrap();
    let operation = CalendarOperation::AddLink(CollectionId::default(), LinkHash::of(&secret), true);
    let owner = site.web.store.account(account, record.group);
    owner.calendars().run(operation.into()).await.unwrap();
    let answer = site.get(request("GET", &CalendarLink { account, secret }.path())).await;
    assert!(
        answer.status == 200 && answer.body.starts_with(b"BEGIN:VCALENDAR"),
        "{answer:?}"
    );
    assert!(answer.header("content-security-policy").ends_with("sandbox"));
    assert_eq!(site.get(request("GET", "/calendar/1/wrong.ics")).await.status, 404);
}
