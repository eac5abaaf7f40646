//! What each endpoint answers to a client that has logged in.

use jmap_wire::limits::JMAP_REQUEST_BYTES_MAX;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::*;

#[tokio::test]
async fn s2_session_has_urls_at_the_requested_authority_and_is_not_cached() {
    let site = Site::start().await;
    let answer = site.get(as_owner(session_request())).await;
    assert_eq!(answer.header("content-type"), "application/json");
    assert_eq!(answer.header("cache-control"), "no-store");
    for (name, path) in [
        ("apiUrl", "api"),
        ("uploadUrl", "upload/{accountId}"),
        ("downloadUrl", "download/{accountId}/{blobId}/{name}?type={type}"),
        (
            "eventSourceUrl",
            "events?types={types}&closeafter={closeafter}&ping={ping}",
        ),
    ] {
        assert_eq!(answer.json()[name], format!("https://{HOST}/jmap/{path}"));
    }
    for host in ["127.0.0.1:21443", "[::1]", "[::1]:1", "a.org"] {
        let answer = site.get(as_owner(session_request()).header("host", host)).await;
        assert_eq!(answer.json()["apiUrl"], format!("https://{host}/jmap/api"));
    }
    for host in ["", ":1", "a@b.org", "a.org/x", "{a}", "a.org:x", "a.org:99999"] {
        let answer = site.get(as_owner(session_request()).header("host", host)).await;
        answer.assert_problem(400, "Host");
    }
}

#[tokio::test]
async fn s2_2_there_is_no_session_while_jmap_is_off() {
    let site = Site::start_with(|web| web.jmap = false).await;
    assert_eq!(site.get(as_owner(session_request())).await.status, 404);
}

#[tokio::test]
async fn s3_1_request_and_response_are_json() {
    let site = Site::start().await;
    let calls = json!([["Core/echo", {"a": 1}, "c"]]);
    let request = |media_type| as_owner(Request::post("/jmap/api")).header("content-type", media_type);
    let answer = site
        .send(request("Application/JSON; charset=utf-8"), batch(&calls))
        .await;
    assert_eq!(answer.header("content-type"), "application/json");
    assert_eq!(answer.json()["methodResponses"], calls);
    for wrong in [request("text/plain"), as_owner(Request::post("/jmap/api"))] {
        site.send(wrong, batch(&calls))
            .await
            .assert_problem(400, "error:notJSON");
    }
    let answer = site.send(request("application/json"), "[]").await;
    answer.assert_problem(400, "error:notRequest");
    let answer = site.get(as_owner(Request::get("/jmap/api"))).await;
    answer.assert_problem(405, "method");
}

/// A body that has `start`, and then never ends.
fn unfinished(start: Vec<u8>) -> Body {
    let start = futures::stream::iter([Ok::<_, std::io::Error>(start)]);
    Body::from_stream(start.chain(futures::stream::pending()))
}

#[tokio::test]
async fn s3_6_1_refusals_do_not_wait_for_the_body() {
    let site = Site::start().await;
    let upload = |account| Request::post(format!("/jmap/upload/{account}"));
    for (request, status, part) in [
        (api_request(), 401, "log in"),
        (upload("A1"), 401, "log in"),
        (as_owner(api_request()), 400, "maxSizeRequest"),
        (as_owner(upload("A1")), 413, "maxSizeUpload"),
        (as_owner(upload("A2")), 404, "account"),
    ] {
        let request = request.header("content-length", 1_u64 << 40);
        let answer = site.send(request, unfinished(vec![b' '])).await;
        answer.assert_problem(status, part);
    }
    let chunked = unfinished(vec![b' '; JMAP_REQUEST_BYTES_MAX + 1]);
    let answer = site.send(as_owner(api_request()), chunked).await;
    answer.assert_problem(400, "maxSizeRequest");
}

/// Sends a whole API request, and reads nothing.
async fn write_request(site: &Site, body: &str) -> tokio::io::DuplexStream {
    let request = format!(
        "POST /jmap/api HTTP/1.1\r\nauthorization: Basic {}\r\ncontent-type: application/json\r\n\
         connection: close\r\ncontent-length: {}\r\n\r\n{body}",
        encoded("user1", PASSWORD),
        body.len()
    );
    let mut stream = site.open().unwrap();
    stream.write_all(request.as_bytes()).await.unwrap();
    stream
}

#[tokio::test]
async fn s3_6_1_client_that_reads_only_after_sending_gets_its_refusal() {
    let (site, mut response) = (Site::start().await, String::new());
    let mut stream = write_request(&site, &" ".repeat(JMAP_REQUEST_BYTES_MAX + 1)).await;
    stream.read_to_string(&mut response).await.unwrap();
    assert!(response.contains("maxSizeRequest"), "{response}");
}

#[tokio::test]
async fn s3_10_request_finishes_after_its_client_has_hung_up() {
    let site = Site::start().await;
    let mut events = site.listen(as_owner(Request::get("/jmap/events"))).await;
    let body = batch(&Value::from_iter(
        (0..40).map(|number| create_mailbox(&format!("m{number}"))),
    ));
    let stream = write_request(&site, &body).await;
    events.next().await.unwrap();
    drop((stream, events));
    let sessions = &site.web.clients.sessions;
    sessions.close();
    sessions.wait().await;
    let query = json!(["Mailbox/query", {"accountId": "A1", "filter": {"name": "m39"}}, "c"]);
    assert_eq!(site.call(query).await["ids"].as_array().unwrap().len(), 1);
}

async fn upload(site: &Site, bytes: Vec<u8>) -> String {
    let answer = site.send(as_owner(Request::post("/jmap/upload/A1/")), bytes).await;
    assert_eq!(answer.json()["type"], "application/octet-stream");
    answer.json()["blobId"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn s6_1_upload_comes_back_as_it_was_and_only_to_its_account() {
    let site = Site::start().await;
    let bytes = Vec::from_iter((0..300_000_u32).flat_map(u32::to_le_bytes));
    let request = as_owner(Request::post("/jmap/upload/A1")).header("content-type", "image/png");
    let answer = site.send(request, bytes.clone()).await;
    let id = answer.json()["blobId"].as_str().unwrap().to_owned();
    let expected = json!({"accountId": "A1", "blobId": id, "type": "image/png", "size": bytes.len()});
    assert_eq!((answer.status, answer.json()), (201, expected));
    let download = |account| Request::get(format!("/jmap/download/{account}/{id}/a?type=image/png"));
    let answer = site.get(as_owner(download("A1"))).await;
    assert!(answer.body == bytes && answer.header("content-length") == bytes.len().to_string());
    for (account, part) in [("A1", "no such account"), ("A2", "no such blob")] {
        let answer = site.get(with_password(download(account), "user2", PASSWORD)).await;
        answer.assert_problem(404, part);
    }
    let empty = upload(&site, Vec::new()).await;
    let answer = site
        .get(as_owner(Request::get(format!("/jmap/download/A1/{empty}/"))))
        .await;
    assert_eq!((answer.status, answer.body.len()), (200, 0));
}

#[tokio::test]
async fn s6_2_download_has_the_requested_type_and_name_and_cannot_act_as_a_page() {
    let site = Site::start().await;
    let id = upload(&site, b"<script>".to_vec()).await;
    let download = async |rest: &str| {
        let request = Request::get(format!("/jmap/download/A1/{id}/{rest}"));
        site.get(as_owner(request)).await
    };
    let answer = download("gr%C3%BC%22%0D%0A%2F.html?type=text%2Fhtml%3B%20charset%3Dutf-8").await;
    for (name, value) in [
        ("content-type", "text/html; charset=utf-8"),
        (
            "content-disposition",
            "attachment; filename=\"gr_____.html\"; filename*=UTF-8''gr%C3%BC%22%0D%0A%2F.html",
        ),
        (
            "content-security-policy",
            "default-src 'none'; frame-ancestors 'none'; sandbox",
        ),
        ("x-content-type-options", "nosniff"),
        ("cache-control", "private, immutable, max-age=31536000"),
        ("vary", "Authorization, Cookie, Sec-Fetch-Dest"),
        ("cross-origin-resource-policy", "same-origin"),
    ] {
        assert_eq!(answer.header(name), value);
    }
    assert_eq!(
        download("a/b?type=image/svg+xml").await.header("content-type"),
        "image/svg+xml"
    );
    assert_eq!(
        download("a?type=").await.header("content-type"),
        "application/octet-stream"
    );
    for wrong in ["a?type=text", "a?type=a/b,c/d", "a?type=a/b;%0D%0Ac:d", "%FF"] {
        let answer = download(wrong).await;
        answer.assert_problem(400, "about:blank");
        assert_eq!(answer.header("cache-control"), "no-store");
    }
}

#[tokio::test]
async fn s7_3_event_source_pushes_a_change_and_resumes_from_its_last_event() {
    let site = Site::start().await;
    let request = || as_owner(Request::get("/jmap/events?types=Mailbox&closeafter=state&ping=0"));
    let mut events = site.listen(request()).await;
    let state = site.call(create_mailbox("a")).await["newState"].clone();
    let event = events.next().await.unwrap();
    assert!(
        event.starts_with("event: state\n") && event.contains(&format!("{{\"Mailbox\":{state}}}")),
        "{event}"
    );
    assert_eq!(events.next().await, None);
    let id = event.lines().find_map(|line| line.strip_prefix("id: ")).unwrap();
    let state = site.call(create_mailbox("b")).await["newState"].to_string();
    let mut events = site.listen(request().header("last-event-id", id)).await;
    assert!(events.next().await.unwrap().contains(&state));
    let answer = site.get(as_owner(Request::get("/jmap/events?ping=x"))).await;
    answer.assert_problem(400, "ping");
}

#[tokio::test]
async fn s7_3_event_source_ends_when_the_node_stops() {
    let site = Site::start().await;
    let mut events = site.listen(as_owner(Request::get("/jmap/events"))).await;
    site.node.stop.send_replace(true);
    assert_eq!(events.next().await, None);
    let answer = site.get(as_owner(session_request())).await;
    answer.assert_problem(503, "shutting down");
}
