//! Checks whether a node could start, while another process still runs as that node.
//!
//! Invariant: the check changes nothing that the running node uses. It takes no lock and opens no shelf.

use std::net::{SocketAddr, UdpSocket};

use anyhow::Context;
use cluster_config::admin::{StartupCheck, StartupFindings};
use cluster_config::{ClusterConfig, Listener, NodeConfig, Transport};
use config_syntax::SYNTAX;
use ingress::floating::Kernel;
use mail_model::Level;
use net::unix::BoundUnix;

use super::levels;
use super::setup::{Setup, node_socket};
use crate::listener::Listeners;

/// Performs the steps of [`run`](super::run) that can fail because of the cluster file or the files that it names.
pub async fn check_startup(request: StartupCheck) -> StartupFindings {
    let setup = match load(&request) {
        Ok(setup) => setup,
        Err(error) => {
            return StartupFindings {
                fatal: vec![format!("{error:#}")],
                unusable_files: Vec::new(),
            };
        }
    };
    let steps = [
        levels::ensure_shelf_levels_supported(&setup).await,
        bind_new_ports(&setup.node, &request),
        Kernel::for_addresses(&setup.config.service.floating_addresses)
            .await
            .map(drop),
        setup.service_certificate().map(drop),
    ];
    let files = [
        setup.config.check_referenced_files(),
        setup.config.check_certificate(std::time::SystemTime::now()).map(drop),
    ];
    StartupFindings {
        fatal: steps
            .into_iter()
            .filter_map(Result::err)
            .map(|error| format!("{error:#}"))
            .collect(),
        unusable_files: files
            .into_iter()
            .filter_map(Result::err)
            .map(|error| error.to_string())
            .collect(),
    }
}

fn load(request: &StartupCheck) -> anyhow::Result<Setup> {
    let (file, name) = (&request.file, &request.node);
    match &request.text {
        Some(text) => Setup::new(
            ClusterConfig::parse(file, text, SYNTAX)?,
            text.clone(),
            name,
            Level::MAX_SUPPORTED,
        ),
        None => Setup::load(file, name, Level::MAX_SUPPORTED),
    }
}

/// Binds and releases the node's ports. For a port that the running node holds, only the addresses can be checked.
fn bind_new_ports(node: &NodeConfig, running: &StartupCheck) -> anyhow::Result<()> {
    let mut node = node.clone();
    for (listener, binding) in &mut node.listeners {
        let held = [
            (Transport::Tcp, &running.tcp_ports),
            (Transport::Udp, &running.udp_ports),
        ];
        if held
            .iter()
            .any(|(transport, ports)| listener.uses(*transport) && ports.contains(&binding.port))
        {
            binding.port = 0;
        }
    }
    if let Some(socket) = node.lmtp_socket.take() {
        // A socket beside the running one shows whether the directory is writable and the group exists. The short name
        // keeps the path within its length limit.
        let is_held = Some(&socket.path) == running.lmtp_socket.as_ref();
        let path = if is_held {
            socket.path.with_file_name("~")
        } else {
            socket.path.clone()
        };
        BoundUnix::bind(&cluster_config::LmtpSocket { path, ..socket })?;
    }
    if let Some(binding) = node.listeners.get(&Listener::Quic) {
        let address: SocketAddr = node_socket(binding);
        UdpSocket::bind(address).with_context(|| format!("take the quic port {address}"))?;
    }
    Listeners::bind(&node).map(drop)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;
    use std::path::Path;

    use super::*;

    #[tokio::test]
    async fn port_in_use_is_an_error_unless_the_running_node_holds_it() {
        let other = TcpListener::bind("127.0.0.1:0").unwrap();
        let port = other.local_addr().unwrap().port();
        let text = "[cluster]\nname = 'c'\n[service]\nnames = ['a.org']\n[[node]]\nname = 'n1'\nhost = 'h'\nstate_dir = 's'\n\
                    shelf = [{ name = 'a', path = 'a' }]";
        let mut node = ClusterConfig::parse(Path::new("/d/c"), text, SYNTAX)
            .unwrap()
            .nodes
            .remove(0);
        let mut check = |address: [u8; 4], tcp_ports| {
            let bind = vec![address.into()];
            node.listeners = [(Listener::Imap, cluster_config::ListenerBinding { bind, port })].into();
            let running = StartupCheck {
                file: "/d/c".into(),
                text: None,
                node: "n1".to_owned(),
                tcp_ports,
                udp_ports: vec![port],
                lmtp_socket: None,
            };
            bind_new_ports(&node, &running).map_err(|error| error.to_string())
        };
        assert_eq!(check([127, 0, 0, 1], vec![port]), Ok(()));
        assert!(
            check([127, 0, 0, 1], vec![])
                .unwrap_err()
                .contains("stop the program that has it")
        );
        assert!(
            check([192, 0, 2, 1], vec![port])
                .unwrap_err()
                .contains("no such address")
        );
    }
}
