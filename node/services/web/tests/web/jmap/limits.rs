//! The limits on connections and requests (RFC 8620 8.5).

use jmap_server::limits::{JMAP_CONCURRENT_PUSHES_MAX, JMAP_CONCURRENT_REQUESTS_MAX};
use web::limits::WEB_REQUEST_BURST_MAX;

use super::*;

#[tokio::test]
async fn s8_5_connections_of_accounts_count_as_mail_clients_and_leave_strangers_their_limit() {
    let site = Site::start().await;
    let mut listeners = Vec::new();
    for number in 0..MAIL_CLIENTS_MAX {
        let name = format!("user{}", 1 + number / JMAP_CONCURRENT_PUSHES_MAX);
        listeners.push(
            site.listen(with_password(Request::get("/jmap/events"), &name, PASSWORD))
                .await,
        );
    }
    let strangers = Vec::from_iter(std::iter::from_fn(|| site.open()));
    assert_eq!(strangers.len(), STRANGERS_MAX);
    drop(strangers);
    let answer = site.get(as_owner(session_request())).await;
    answer.assert_problem(429, "too many connections");
}

#[tokio::test]
async fn s8_5_account_may_send_more_requests_than_its_network() {
    let site = Site::start().await;
    let mut connection = site.connect().await;
    for _ in 0..2 * WEB_REQUEST_BURST_MAX {
        assert_eq!(
            connection.send(as_owner(session_request()), Body::empty()).await.status,
            200
        );
    }
    for sent in 0.. {
        let answer = connection.send(session_request(), Body::empty()).await;
        if answer.status != 401 {
            assert!(sent >= WEB_REQUEST_BURST_MAX);
            return answer.assert_problem(429, "network");
        }
    }
}

#[tokio::test]
async fn s8_5_request_counts_until_its_response_has_been_sent() {
    let site = Site::start().await;
    let large = batch(&json!([["Core/echo", {"a": "x".repeat(1 << 20)}, "c"]]));
    let mut unread = Vec::new();
    for _ in 0..JMAP_CONCURRENT_REQUESTS_MAX {
        unread.push(site.connect().await.begin(as_owner(api_request()), large.clone()).await);
    }
    let send = async || site.send(as_owner(api_request()), batch(&json!([]))).await;
    send().await.assert_problem(400, "maxConcurrentRequests");
    assert_eq!(Answer::read(unread.pop().unwrap()).await.status, 200);
    assert_eq!(send().await.status, 200);
}
