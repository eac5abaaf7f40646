//! The headers, timeouts and rate limits of the HTTP server.

use std::sync::Arc;

use axum::routing::post;
use axum::{Extension, Router};
use cluster_config::Networks;
use mail_model::AccountId;
use net::admission::{Admission, AdmissionLimits};
use rustls::ServerConfig;
use rustls::server::ResolvesServerCertUsingSni;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::Instant;
use web::limits::{WEB_BODY_BYTES_MAX, WEB_HEADER_BYTES_MAX, WEB_HEADER_TIMEOUT, WEB_REQUEST_BURST_MAX};
use web::{RequestLimits, RouteKind, TooManyRequests, WebServer};

fn server() -> WebServer {
    // Admits the account that the query names, takes that many minutes, and answers with the size of the body.
    let upload = async |Extension(limits): Extension<RequestLimits>, request: axum::extract::Request| {
        let (account, minutes) = request.uri().query().unwrap().split_once(',').unwrap();
        if let Ok(account) = account.parse() {
            limits.admit(AccountId(account), RouteKind::Transfer)?;
        }
        tokio::time::sleep(std::time::Duration::from_secs(60) * minutes.parse::<u32>().unwrap()).await;
        let body = <String as axum::extract::FromRequest<()>>::from_request(request, &()).await;
        Ok::<_, TooManyRequests>(format!("{} bytes", body.unwrap().len()))
    };
    let routes = Router::new().route("/", post(async |body: String| body));
    let routes = routes.merge(RouteKind::Transfer.apply_to(Router::new().route("/upload", post(upload))));
    let tls = ServerConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth();
    let tls = tls.with_cert_resolver(Arc::new(ResolvesServerCertUsingSni::new()));
    WebServer::new(routes, Router::new(), tls, Networks::default())
}

/// Returns what a client reads if it sends `request` and then waits.
async fn response_to(server: &WebServer, request: &str) -> String {
    let (mut client_side, server_side) = tokio::io::duplex(1 << 20);
    client_side.write_all(request.as_bytes()).await.unwrap();
    let ticket = Admission::new(AdmissionLimits::total(1)).admit_unassigned().unwrap();
    server.serve(server_side, [192, 0, 2, 1].into(), ticket, false).await;
    let mut text = String::new();
    client_side.read_to_string(&mut text).await.unwrap();
    text
}

fn post_request(content_length: usize, body_bytes: usize) -> String {
    format!(
        "POST / HTTP/1.1\r\ncontent-length: {content_length}\r\n\r\n{}",
        "x".repeat(body_bytes)
    )
}

#[tokio::test(start_paused = true)]
async fn i16_every_response_forbids_caching() {
    let large = WEB_BODY_BYTES_MAX + 1;
    for (request, status) in [
        (post_request(1, 1), "200"),
        ("GET /other HTTP/1.1\r\n\r\n".to_owned(), "404"),
        (post_request(2, 1), "408"),
        (post_request(large, large), "413"),
    ] {
        let response = response_to(&server(), &request).await;
        assert_eq!(&response[9..12], status);
        assert!(response.contains("cache-control: no-store\r\n") && response.contains("default-src 'none'"));
    }
}

#[tokio::test(start_paused = true)]
async fn unauthenticated_client_is_limited_in_time_bytes_and_requests() {
    let (server, start) = (server(), Instant::now());
    response_to(&server, "GET / HT").await;
    assert_eq!(start.elapsed(), WEB_HEADER_TIMEOUT);
    let long = format!(
        "GET / HTTP/1.1\r\nx: {}\r\n\r\n",
        "x".repeat(4 * WEB_HEADER_BYTES_MAX as usize)
    );
    assert_eq!(&response_to(&server, &long).await[9..12], "431");
    let response = response_to(&server, &post_request(0, 0).repeat(WEB_REQUEST_BURST_MAX as usize + 5)).await;
    assert_eq!(response.matches("HTTP/1.1 429").count(), 5);
}

#[tokio::test(start_paused = true)]
async fn last_response_of_a_connection_announces_its_end() {
    let (mut client_side, server_side) = tokio::io::duplex(1 << 20);
    let ticket = Admission::new(AdmissionLimits::total(1)).admit_unassigned().unwrap();
    tokio::spawn(async move { server().serve(server_side, [192, 0, 2, 1].into(), ticket, false).await });
    loop {
        client_side.write_all(post_request(0, 0).as_bytes()).await.unwrap();
        let mut response = vec![0; 1 << 10];
        assert_ne!(client_side.read(&mut response).await.unwrap(), 0);
        if String::from_utf8_lossy(&response).contains("connection: close\r\n") {
            break;
        }
        tokio::time::sleep(WEB_HEADER_TIMEOUT / 5).await;
    }
}

fn upload_request(query: &str, bytes: usize) -> String {
    post_request(bytes, bytes).replacen('/', &format!("/upload?{query}"), 1)
}

#[tokio::test(start_paused = true)]
async fn only_an_account_gets_the_time_of_a_transfer() {
    let large = 4 * WEB_BODY_BYTES_MAX;
    let response = response_to(&server(), &upload_request("1,5", large)).await;
    assert!(response.ends_with(&format!("{large} bytes")), "{response}");
    assert_eq!(response.matches("content-security-policy").count(), 1);
    assert!(response.contains("; sandbox\r\n"), "{response}");
    let response = response_to(&server(), &upload_request("stranger,5", 1)).await;
    assert_eq!(&response[9..12], "408");
    let (server, start) = (server(), Instant::now());
    response_to(&server, &upload_request("1,999", 1)).await;
    assert_eq!(start.elapsed(), web::limits::WEB_TRANSFER_TIMEOUT);
}

#[tokio::test(start_paused = true)]
async fn requests_of_accounts_do_not_count_against_their_network() {
    let burst = WEB_REQUEST_BURST_MAX as usize;
    let requests = [("1,0", burst + 5), ("2,0", burst)].map(|(query, count)| upload_request(query, 0).repeat(count));
    let response = response_to(&server(), &requests.concat()).await;
    assert_eq!(response.matches("Your account has sent too many").count(), 5);
    assert_eq!(response.matches("HTTP/1.1 200").count(), 2 * burst);
}
