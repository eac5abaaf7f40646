//! `--check-ready`: asks the running node for `/readyz`, so that a container's health check needs no HTTP client.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::Path;

use anyhow::{Context, ensure};
use cluster_config::{ClusterConfig, Listener, ListenerBinding};
use config_syntax::SYNTAX;
use tokio::time::timeout;

use crate::limits::{READY_CHECK_BYTES_MAX, READY_CHECK_TIMEOUT};

/// Checks that node `name` runs on this machine and is ready.
///
/// # Errors
/// The reason why the node is not ready, or could not be asked.
pub async fn check_ready(file: &Path, name: &str) -> anyhow::Result<()> {
    let config = ClusterConfig::load(file, SYNTAX)?;
    let node = config.node(name);
    let node = node.with_context(|| format!("{} has no node {name}", file.display()))?;
    let address = node.listeners.get(&Listener::Metrics).and_then(local_address);
    let address = address.with_context(|| format!("node {name} has no listener metrics, which serves /readyz"))?;
    ask(address).await.with_context(|| format!("node {name} is not ready"))
}

/// Returns the address at which this machine reaches a listener.
fn local_address(binding: &ListenerBinding) -> Option<SocketAddr> {
    let address: IpAddr = match *binding.bind.first()? {
        IpAddr::V4(address) if address.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(address) if address.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
        address => address,
    };
    Some(SocketAddr::new(address, binding.port))
}

async fn ask(address: SocketAddr) -> anyhow::Result<()> {
    let url = format!("http://{address}/readyz");
    let response = timeout(READY_CHECK_TIMEOUT, net::http::get_plain(&url, READY_CHECK_BYTES_MAX)).await;
    let response = response.with_context(|| format!("{url} does not answer"))?;
    let (status, body) = response.with_context(|| format!("get {url}"))?;
    ensure!(status.is_success(), "{}", String::from_utf8_lossy(&body).trim());
    Ok(())
}

#[cfg(test)]
mod tests {
    use axum::Router;
    use axum::http::StatusCode;
    use axum::routing::get;
    use tokio::net::TcpListener;

    use super::*;

    async fn ask_a_node_that_says(status: StatusCode, body: &'static str) -> Result<(), String> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let router: Router = Router::new().route("/readyz", get(move || async move { (status, body) }));
        tokio::spawn(async move {
            let (stream, _) = listener.accept().await.unwrap();
            net::http::serve(stream, router).await;
        });
        ask(address).await.map_err(|error| error.to_string())
    }

    #[tokio::test]
    async fn ready_check_reports_the_reason_of_the_node() {
        assert_eq!(ask_a_node_that_says(StatusCode::OK, "ok\n").await, Ok(()));
        let answer = ask_a_node_that_says(StatusCode::SERVICE_UNAVAILABLE, "drained\n").await;
        assert_eq!(answer, Err("drained".to_owned()));
    }

    #[test]
    fn ready_check_reaches_a_wildcard_by_loopback() {
        let address = |bind: &str| {
            let bind = vec![bind.parse().unwrap()];
            local_address(&ListenerBinding { bind, port: 91 }).unwrap().to_string()
        };
        assert_eq!(address("0.0.0.0"), "127.0.0.1:91");
        assert_eq!(address("::"), "[::1]:91");
        assert_eq!(address("192.0.2.1"), "192.0.2.1:91");
    }
}
