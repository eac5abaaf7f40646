//! Tests of webmail's routes, with made-up files.

use std::fs;

use axum::body::Body;
use axum::http::Request;
use axum::http::request::Builder;
use cluster_config::SiteConfig;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use tempfile::TempDir;

use super::*;
use crate::connection::ClientAddress;
use crate::hosts::split_by_host;
use crate::testing::{Answer, CLIENT};

const HOST: &str = "webmail.a.org";

fn installed() -> TempDir {
    let directory = TempDir::new().unwrap();
    fs::create_dir(directory.path().join("assets")).unwrap();
    for (name, text) in [
        ("index.html", "<head><!--site--></head>"),
        ("secret.js", "secret"),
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

async fn send(directory: &TempDir, request: Builder) -> Answer {
    let site = SiteConfig {
        name: Some("\"Lab\"".to_owned()),
        contact: None,
        logo: None,
    };
    let host = Domain::new(HOST).unwrap();
    let webmail = routes(Some(directory.path()), Branding::load(&site, &host));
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
        "<head><meta name=\"application-name\" content=\"&#34;Lab&#34;\"></head>"
    );
    let policy = page.header("content-security-policy");
    assert!(
        policy.contains("script-src https://webmail.a.org:8443/assets/; "),
        "{policy}"
    );
}

#[tokio::test]
async fn visitor_without_a_session_is_led_to_the_sign_in_and_back() {
    for (path, target) in [("/", ""), ("/settings/security", "?next=%2Fsettings%2Fsecurity")] {
        let answer = send(&installed(), request(path)).await;
        assert_eq!(answer.status, 303);
        assert_eq!(answer.header("location"), format!("/account/sign-in{target}"));
    }
}

#[tokio::test]
async fn other_names_do_not_serve_the_client() {
    for path in ["/", "/assets/main-A1.js", "/remote-frame", "/unsubscribe-frame"] {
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
