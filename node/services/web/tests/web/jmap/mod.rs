//! Tests of the JMAP routes against an in-memory node.

mod endpoints;
mod limits;
mod login;

use axum::body::{Body, BodyDataStream};
use axum::http::Request;
use axum::http::request::Builder;
use cluster_config::JMAP_SESSION_PATH;
use futures::StreamExt;
use node_testing::{PASSWORD, node_at_jmap_level};
use serde_json::{Value, json};
use web::WebContext;
use web::jmap::JmapRoutes;

use crate::site::*;

impl Answer {
    fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_else(|_| panic!("{self:?}"))
    }

    #[track_caller]
    fn assert_problem(&self, status: u16, part: &str) {
        assert!(
            self.status == status && self.json().to_string().contains(part),
            "{self:?}"
        );
        assert_eq!(self.json()["status"], status);
        assert_eq!(self.header("content-type"), "application/problem+json");
        assert_eq!(self.header("access-control-allow-origin"), "*");
    }
}

struct Events(BodyDataStream);

impl Events {
    /// The next event; `None` at the end of the response.
    async fn next(&mut self) -> Option<String> {
        let chunk = self.0.next().await?.unwrap();
        Some(String::from_utf8(chunk.to_vec()).unwrap())
    }
}

fn session_request() -> Builder {
    Request::get(JMAP_SESSION_PATH)
}

fn api_request() -> Builder {
    Request::post("/jmap/api").header("content-type", "application/json")
}

fn batch(calls: &Value) -> String {
    json!({"using": ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"], "methodCalls": calls}).to_string()
}

fn create_mailbox(name: &str) -> Value {
    json!(["Mailbox/set", {"accountId": "A1", "create": {name: {"name": name}}}, name])
}

impl Site {
    async fn start() -> Self {
        Self::start_with(|_| {}).await
    }

    async fn start_with(change: impl FnOnce(&mut WebContext)) -> Self {
        let node = Box::pin(node_at_jmap_level(2)).await;
        let mut web = web_context(&node.services);
        change(&mut web);
        Self::new(node, web, |web| JmapRoutes::new(web).router())
    }

    /// Runs one call of `user1`, and returns the arguments of its response.
    async fn call(&self, call: Value) -> Value {
        let answer = self.send(as_owner(api_request()), batch(&json!([call]))).await;
        assert_eq!(answer.status, 200, "{answer:?}");
        answer.json()["methodResponses"][0][1].clone()
    }

    async fn listen(&self, request: Builder) -> Events {
        let response = self.connect().await.begin(request, Body::empty()).await;
        assert_eq!(response.status(), 200);
        assert_eq!(response.headers()["content-type"], "text/event-stream");
        Events(response.into_body().into_data_stream())
    }
}
