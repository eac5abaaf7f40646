//! Calls over the admin port, whose connections share one set of routes.

use std::sync::Arc;

use admin::testing::AdminNode;
use admin_api::{AddDomain, Call, Failure, ListAudit};
use cluster_config::limits::CALL_BYTES_MAX;
use cluster_config::tls::{CertificateFiles, Credentials};
use cluster_config::{Listener, tls};
use inspect::call::UnknownCall;
use serde::Serialize;
use serde_json::Value;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

/// Makes a call at `n2` on a new connection, with the certificate of the administrator `name`.
async fn post(
    admin: &AdminNode,
    name: &str,
    path: &'static str,
    call: &impl Serialize,
) -> anyhow::Result<Result<Value, Failure>> {
    let node = &admin.config.nodes[1];
    let load = |files: CertificateFiles| Credentials::load(&files, &node.authority()).unwrap();
    let server_name = tls::server_name(load(node.node_certificate()).node().unwrap());
    let credentials = load(CertificateFiles::named(&admin.config.admin_dir, name));
    let connector = TlsConnector::from(Arc::new(tls::admin_client_config(&credentials).unwrap()));
    let port = node.listeners[&Listener::Admin].port;
    let stream = TcpStream::connect(("127.0.0.1", port)).await.unwrap();
    let stream = connector.connect(server_name, stream).await.unwrap();
    inspect::call::post("127.0.0.1", stream, path, call).await
}

fn add_domain(domain: String) -> AddDomain {
    AddDomain { domain, alias_of: None }
}

#[tokio::test]
async fn each_connection_has_its_own_caller() {
    let admin = AdminNode::with_other_nodes().await;
    for (name, domain) in [("ann", "a.org"), ("bob", "b.org"), ("ann", "c.org")] {
        let call = add_domain(domain.to_owned());
        post(&admin, name, AddDomain::PATH, &call).await.unwrap().unwrap();
    }
    let search = ListAudit {
        call: Some("domain/add".to_owned()),
        ..ListAudit::default()
    };
    let rows = admin.call(search).await.rows;
    let callers = Vec::from_iter(rows.iter().map(|row| (row.actor.as_str(), row.client.as_deref())));
    assert_eq!(callers, ["ann", "bob", "ann"].map(|name| (name, Some("127.0.0.1"))));
}

#[tokio::test]
async fn unknown_path_and_oversized_body_reach_no_handler() {
    let admin = AdminNode::with_other_nodes().await;
    let (short, long) = (add_domain("a b".to_owned()), add_domain("a".repeat(CALL_BYTES_MAX)));
    let error = post(&admin, "ann", "/v1/unknown", &short).await.unwrap_err();
    assert!(error.is::<UnknownCall>(), "{error:#}");
    // A handler refuses both names, with a failure that the client can parse.
    assert!(matches!(post(&admin, "ann", AddDomain::PATH, &short).await, Ok(Err(_))));
    assert!(post(&admin, "ann", AddDomain::PATH, &long).await.is_err());
}
