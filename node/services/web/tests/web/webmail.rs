//! Tests of webmail's routes, with made-up files.

use std::fs;
use std::sync::Arc;

use axum::Router;
use axum::body::Body;
use axum::http::Request;
use axum::http::request::Builder;
use axum::routing::get;
use cluster_config::SiteConfig;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use inspect::selftest::MISSING_FILE_HEADER;
use mail_model::Domain;
use node_testing::node_at_jmap_level;
use serde_json::{Value, json};
use tempfile::TempDir;
use web::branding::Branding;
use web::connection::ClientAddress;
use web::hosts::split_by_host;
use web::jmap::JmapRoutes;
use web::webmail::preload::prefetch_at_sign_in;
use web::webmail::routes;

use crate::site::{Answer, CLIENT, Site, web_context};

const HOST: &str = "webmail.a.org";

fn installed() -> TempDir {
    let directory = TempDir::new().unwrap();
    fs::create_dir_all(directory.path().join("assets/pdf-A1")).unwrap();
    for (name, text) in [
        ("index.html", "<head><!--site--></head>"),
        ("secret.js", "secret"),
        ("service-worker.js", "worker"),
        ("icon-192.png", "small"),
        ("icon-512.png", "large"),
        ("icon-maskable-512.png", "maskable"),
        ("assets/main-A1.js", "plain"),
        ("assets/main-A1.js.br", "brotli"),
        ("assets/main-A1.js.gz", "gzip"),
    ] {
        fs::write(directory.path().join(name), text).unwrap();
    }
    directory
}

fn request(path: &str) -> Builder {
    Request::get(path).header("host", format!("{HOST}:8443"))
}

fn branding() -> Arc<Branding> {
    let site = SiteConfig {
        name: Some("\"Lab\"".to_owned()),
        contact: None,
        logo: None,
    };
    Branding::load(&site, &Domain::new(HOST).unwrap())
}

async fn send(directory: &TempDir, request: Builder) -> Answer {
    let host = Domain::new(HOST).unwrap();
    let webmail = routes(Some(directory.path()), branding(), JmapRoutes::default());
    let routes = split_by_host(vec![host], webmail, Router::new().fallback(async || "site"));
    let request = request.extension(ClientAddress(CLIENT)).body(Body::empty()).unwrap();
    Answer::read(TowerToHyperService::new(routes).call(request).await.unwrap()).await
}

#[tokio::test]
async fn page_has_the_name_of_the_site_and_runs_only_its_assets() {
    let page = send(
        &installed(),
        request("/mail/M1/T2").header("cookie", "__Host-session=x"),
    )
    .await;
    assert_eq!(
        page.body,
        "<head><meta name=\"application-name\" content=\"&#34;Lab&#34;\"><meta name=\"language\" content=\"en\"></head>"
    );
    let policy = page.header("content-security-policy");
    assert!(
        policy.contains("script-src https://webmail.a.org:8443/assets/; "),
        "{policy}"
    );
}

/// A site with webmail and JMAP, and the cookie of `user1`.
async fn signed_in(directory: &TempDir) -> (Site, String) {
    let node = Box::pin(node_at_jmap_level(2)).await;
    let web = web_context(&node.services);
    let site = Site::new(node, web, |web| {
        let jmap = JmapRoutes::new(web);
        let api: Router = jmap.router();
        routes(Some(directory.path()), branding(), jmap).merge(api)
    });
    let (_, session) = site.sign_in(false).await;
    (site, format!("__Host-session={}", session.cookie.expose()))
}

fn browser_request(path: &str, cookie: &str, destination: &str, from: &str) -> Builder {
    let request = request(path).header("cookie", cookie);
    request
        .header("sec-fetch-dest", destination)
        .header("sec-fetch-site", from)
}

#[tokio::test]
async fn navigation_gets_the_own_jmap_session_escaped_and_not_for_caches_or_other_origins() {
    let directory = installed();
    let (site, cookie) = signed_in(&directory).await;
    let fetch = browser_request("/.well-known/jmap", &cookie, "empty", "same-origin");
    let expected = site.get(fetch.header("x-holdfast-request", "1")).await;
    let navigation = || browser_request("/", &cookie, "document", "none");
    let mut page = site.get(navigation()).await;
    // On a busy machine the session can be too late for a page.
    for _ in 0..20 {
        if String::from_utf8_lossy(&page.body).contains("jmap-session") {
            break;
        }
        page = site.get(navigation()).await;
    }
    let html = String::from_utf8_lossy(&page.body);
    let (_, rest) = html.split_once("<meta name=\"jmap-session\" content=\"").unwrap();
    let (content, end) = rest.split_once('"').unwrap();
    assert_eq!(end, "></head>");
    let found: Value = serde_json::from_str(&content.replace("&#34;", "\"").replace("&#38;", "&")).unwrap();
    assert_eq!(found["username"], "user1@demo.test");
    assert_eq!(found, serde_json::from_slice::<Value>(&expected.body).unwrap());
    assert_eq!(page.header("cache-control"), "no-store");
    assert_eq!(page.header("access-control-allow-origin"), "");
}

#[tokio::test]
async fn page_has_no_jmap_session_for_a_wrong_cookie_a_script_a_frame_or_another_site() {
    let directory = installed();
    let (site, cookie) = signed_in(&directory).await;
    for request in [
        browser_request("/", "__Host-session=x", "document", "none"),
        browser_request("/", &cookie, "empty", "same-origin"),
        browser_request("/", &cookie, "iframe", "same-origin"),
        browser_request("/", &cookie, "document", "same-site"),
        browser_request("/", &cookie, "document", "cross-site"),
    ] {
        let page = site.get(request).await;
        assert_eq!(page.status, 200);
        assert!(
            !String::from_utf8_lossy(&page.body).contains("jmap-session"),
            "{page:?}"
        );
    }
}

#[tokio::test]
async fn visitor_without_a_session_is_led_to_the_sign_in_and_back() {
    for (path, target) in [
        ("/", ""),
        ("/settings/security", "?next=%2Fsettings%2Fsecurity"),
        ("/compose", "?next=%2Fcompose"),
        // The sign-in would not lead back to a path with these characters.
        (
            "/compose/mailto%3Aa..!",
            "?next=%2Fcompose%2Fmailto%253Aa%252E%252E%2521",
        ),
    ] {
        let answer = send(&installed(), request(path)).await;
        assert_eq!(answer.status, 303);
        assert_eq!(answer.header("location"), format!("/account/sign-in{target}"));
    }
}

#[tokio::test]
async fn page_names_the_language_of_the_cookie_or_else_of_the_browser() {
    for (cookie, tag) in [("", "de"), ("; __Host-language=ja", "ja")] {
        let request = request("/").header("cookie", format!("__Host-session=x{cookie}"));
        let page = send(&installed(), request.header("accept-language", "de-AT, en;q=0.5")).await;
        let expected = format!("<meta name=\"language\" content=\"{tag}\">");
        assert!(String::from_utf8_lossy(&page.body).contains(&expected), "{page:?}");
    }
}

#[tokio::test]
async fn page_preloads_and_sign_in_form_prefetches_the_catalogue_of_the_request() {
    let directory = installed();
    let index = r#"<link rel="icon" href="/assets/icon.svg" /><link rel="stylesheet" href="/assets/a.css" />
        <script type="module" src="/assets/b.js"></script>
        <link data-catalogue="en" href="/assets/en.js" /><link data-catalogue="de" href="/assets/de.js" />"#;
    fs::write(directory.path().join("index.html"), index).unwrap();
    let german = |path: &str| request(path).header("accept-language", "de");
    let page = send(&directory, german("/").header("cookie", "__Host-session=x")).await;
    let expected = index.replace("data-catalogue=\"de\"", "rel=\"modulepreload\"");
    assert_eq!(String::from_utf8_lossy(&page.body), expected);

    let links = "</assets/a.css>; rel=prefetch, </assets/b.js>; rel=prefetch, </assets/de.js>; rel=prefetch";
    for (path, expected) in [("/account/sign-in", links), ("/account", "")] {
        let account: Router = Router::new().route(path, get(async || "form"));
        let service = TowerToHyperService::new(prefetch_at_sign_in(account, Some(directory.path())));
        let response = service.call(german(path).body(Body::empty()).unwrap()).await.unwrap();
        assert_eq!(Answer::read(response).await.header("link"), expected);
    }
}

#[tokio::test]
async fn other_names_do_not_serve_the_client() {
    for path in [
        "/",
        "/assets/main-A1.js",
        "/remote-frame",
        "/unsubscribe-frame",
        "/service-worker.js",
        "/manifest.webmanifest",
        "/icon-192.png",
    ] {
        let answer = send(&installed(), Request::get(path).header("host", "mail.a.org")).await;
        assert_eq!(answer.body, "site");
    }
}

#[tokio::test]
async fn node_without_the_files_says_how_to_get_them() {
    let answer = send(&TempDir::new().unwrap(), request("/")).await;
    assert_eq!(answer.status, 503);
    assert!(String::from_utf8_lossy(&answer.body).contains("make webmail"));
}

#[tokio::test]
async fn asset_comes_in_the_best_accepted_encoding() {
    for (accepted, body, encoding) in [
        ("gzip, deflate, br", "brotli", "br"),
        ("br;q=0, GZIP;q=0.5", "gzip", "gzip"),
        ("", "plain", ""),
    ] {
        let request = request("/assets/main-A1.js").header("accept-encoding", accepted);
        let answer = send(&installed(), request).await;
        assert_eq!(answer.body, body);
        assert_eq!(answer.header("content-encoding"), encoding);
    }
}

#[tokio::test]
async fn no_name_leads_out_of_the_assets() {
    for name in [
        "..%2Fsecret.js",
        "%2E%2E%2Fsecret.js",
        "../secret.js",
        "pdf-A1/../../secret.js",
        "pdf-A1/../main-A1.js",
        "%2Fmain-A1.js",
        "main-A1.js.br",
        "missing.js",
        "main-A1.js%00",
    ] {
        let answer = send(&installed(), request(&format!("/assets/{name}"))).await;
        assert_eq!(answer.status, 404, "{name}");
    }
}

#[tokio::test]
async fn frame_for_remote_images_runs_no_script() {
    let policy = send(&installed(), request("/remote-frame")).await;
    let policy = policy.header("content-security-policy");
    assert!(policy.starts_with("default-src 'none'") && policy.contains("; sandbox ") && !policy.contains("script"));
}

#[tokio::test]
async fn only_the_frame_for_unsubscribing_may_post_to_other_sites() {
    let frame = send(&installed(), request("/unsubscribe-frame")).await;
    let policy = frame.header("content-security-policy");
    assert!(policy.starts_with("default-src 'none'; connect-src https:; ") && !policy.contains("script"));
    let page = send(&installed(), request("/").header("cookie", "__Host-session=x")).await;
    let policy = page.header("content-security-policy");
    assert!(policy.contains("connect-src 'self'; ") && policy.contains("form-action 'self'; "));
}

/// The sources that a directive of the response's policy allows.
fn sources(answer: &Answer, directive: &str) -> String {
    let policy = answer.header("content-security-policy");
    let found = policy.split("; ").find_map(|it| it.strip_prefix(directive));
    let found = found.unwrap_or_else(|| panic!("{policy} lacks {directive}"));
    found.trim().replace("https://webmail.a.org:8443", "")
}

#[tokio::test]
async fn page_takes_workers_fonts_and_its_manifest_only_from_its_own_files() {
    let request = request("/compose/mailto%3Aann%40a.org").header("cookie", "__Host-session=x");
    let page = send(&installed(), request).await;
    for (directive, expected) in [
        ("default-src", "'none'"),
        ("script-src", "/assets/"),
        ("worker-src", "/assets/ /service-worker.js"),
        ("manifest-src", "/manifest.webmanifest"),
        ("font-src", "/assets/"),
    ] {
        assert_eq!(sources(&page, directive), expected);
    }
}

#[tokio::test]
async fn service_worker_is_always_checked_for_changes_and_stays_within_the_origin() {
    let worker = send(&installed(), request("/service-worker.js")).await;
    assert_eq!(worker.body, "worker");
    assert_eq!(worker.header("content-type"), "text/javascript; charset=utf-8");
    assert_eq!(worker.header("cache-control"), "no-cache");
    let allowed = ["default-src", "script-src", "connect-src"].map(|directive| sources(&worker, directive));
    assert_eq!(allowed, ["'none'", "/assets/", "'self'"]);
    let answer = send(&TempDir::new().unwrap(), request("/service-worker.js")).await;
    assert_eq!(answer.status, 404);
}

#[tokio::test]
async fn asset_that_runs_as_a_worker_reaches_only_other_assets() {
    let script = send(&installed(), request("/assets/main-A1.js")).await;
    let allowed = ["default-src", "script-src", "connect-src"].map(|directive| sources(&script, directive));
    assert_eq!(allowed, ["'none'", "/assets/ 'wasm-unsafe-eval'", "/assets/"]);
}

#[tokio::test]
async fn files_of_the_pdf_viewer_have_their_media_types() {
    let directory = installed();
    for (name, media_type) in [
        ("pdf.worker-A1.mjs", "text/javascript; charset=utf-8"),
        ("de-A1.json", "application/json"),
        ("badge-A1.png", "image/png"),
        ("pdf-A1/qcms_bg.wasm", "application/wasm"),
        ("pdf-A1/UniJIS-UTF16-H.bcmap", "application/octet-stream"),
        ("pdf-A1/FoxitSerif.pfb", "application/octet-stream"),
        ("pdf-A1/LiberationSans-Bold.ttf", "font/ttf"),
        ("pdf-A1/CGATS001Compat-v2-micro.icc", "application/vnd.iccprofile"),
    ] {
        fs::write(directory.path().join("assets").join(name), name).unwrap();
        let answer = send(&directory, request(&format!("/assets/{name}"))).await;
        assert_eq!(answer.body, name);
        assert_eq!(answer.header("content-type"), media_type);
    }
}

#[tokio::test]
async fn manifest_needs_no_session_and_names_the_site_its_icons_and_a_mailto_handler() {
    let directory = installed();
    let answer = send(&directory, request("/manifest.webmanifest")).await;
    assert_eq!(answer.header("content-type"), "application/manifest+json");
    let found: Value = serde_json::from_slice(&answer.body).unwrap();
    assert_eq!(
        json!([found["name"], found["start_url"], found["display"]]),
        json!(["\"Lab\"", "/", "standalone"])
    );
    let handlers = json!([{"protocol": "mailto", "url": "/compose/%s"}]);
    assert_eq!(found["protocol_handlers"], handlers);
    for (index, content) in ["small", "large", "maskable"].into_iter().enumerate() {
        let image = send(&directory, request(found["icons"][index]["src"].as_str().unwrap())).await;
        assert_eq!(image.body, content);
        assert_eq!(image.header("content-type"), "image/png");
    }
}

#[tokio::test]
async fn selftest_is_told_of_a_missing_file() {
    let directory = installed();
    let index = r#"<script type="module" src="/assets/main-A1.js"></script>"#;
    fs::write(directory.path().join("index.html"), index).unwrap();
    assert_eq!(send(&directory, request("/")).await.header(MISSING_FILE_HEADER), "");
    for name in ["assets/main-A1.js", "service-worker.js", "icon-512.png"] {
        fs::remove_file(directory.path().join(name)).unwrap();
        let answer = send(&directory, request("/")).await;
        assert_eq!(answer.status, 303);
        assert_eq!(answer.header(MISSING_FILE_HEADER), name);
    }
}
