//! A mock cluster for the tool: threads answer in place of the nodes.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::PathBuf;
use std::process::{Command, Output};
use std::sync::Arc;
use std::time::SystemTime;

use cli::bootstrap;
use cli::bootstrap::NodeLocations;
use cluster_config::{ClusterConfig, demo, tls};
use rustls::{ServerConfig, ServerConnection, StreamOwned};

/// A bootstrapped cluster of two nodes, with its admin listeners on reserved ports.
pub(super) struct Site {
    dir: tempfile::TempDir,
    config: ClusterConfig,
    /// The admin listeners that are bound, but not served yet.
    ports: Vec<Option<TcpListener>>,
}

impl Site {
    pub(super) fn new() -> Self {
        let ports: Vec<_> = (0..2).map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
        let shape = demo::DemoShape {
            nodes: 2,
            shelves: 2,
            groups: 2,
            base_port: 20_000,
        };
        let text = demo::cluster_file(&shape).unwrap();
        let (head, nodes) = text.split_once("\n[[node]]").unwrap();
        let nodes = nodes.split("\n[[node]]").zip(&ports).map(|(node, port)| {
            let port = port.local_addr().unwrap().port();
            let listeners = format!("[node.listeners]\nadmin = {{ port = {port} }}\n\n[[node.shelf]]");
            node.replacen("[[node.shelf]]", &listeners, 1)
        });
        let text = format!("{head}\n[[node]]{}", nodes.collect::<Vec<_>>().join("\n[[node]]"));
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("cluster.toml");
        fs::write(&file, text).unwrap();
        let config = ClusterConfig::load(&file, cluster_config::SyntaxChecks::NONE).unwrap();
        let bundles = dir.path().join("bundles");
        let locations = NodeLocations {
            local_nodes: &[],
            is_bundles_only: false,
            bundles: &bundles,
        };
        bootstrap::prepare(&config, locations, None, SystemTime::now())
            .unwrap()
            .write()
            .unwrap();
        let ports = ports.into_iter().map(Some).collect();
        Self { dir, config, ports }
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Starts a node that answers every call with this status and body. With `None`, the node closes the connection.
    pub(super) fn node(&mut self, number: usize, answer: Option<(u16, &str)>) {
        let answer = answer.map(|(status, body)| (status, body.to_owned()));
        self.mock_node(number, move |_| answer.clone());
    }

    /// Like `node`, but chooses the answer by the path of the call.
    pub(super) fn mock_node(
        &mut self,
        number: usize,
        mut answer: impl FnMut(&str) -> Option<(u16, String)> + Send + 'static,
    ) {
        let node = &self.config.nodes[number];
        let credentials = tls::Credentials::load(&node.node_certificate(), &node.authority()).unwrap();
        let config = Arc::new(tls::admin_server_config(&credentials).unwrap());
        let port = self.ports[number].take().expect("nobody answers there yet");
        std::thread::spawn(move || {
            for stream in port.incoming() {
                // A tool that does not trust the node has already disconnected.
                let _ = answer_one(stream.unwrap(), &config, &mut answer);
            }
        });
    }

    /// Closes the listener of a node, and returns its port.
    pub(super) fn close(&mut self, number: usize) -> u16 {
        self.ports[number].take().unwrap().local_addr().unwrap().port()
    }

    pub(super) fn run(&self, arguments: &[&str]) -> ToolOutput {
        ToolOutput::from_output(self.output(arguments))
    }

    pub(super) fn output(&self, arguments: &[&str]) -> Output {
        self.command(arguments).output().unwrap()
    }

    pub(super) fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(tool());
        command.arg("--dir").arg(self.dir.path()).args(arguments);
        command
    }
}

fn answer_one(
    stream: TcpStream,
    config: &Arc<ServerConfig>,
    answer: &mut impl FnMut(&str) -> Option<(u16, String)>,
) -> std::io::Result<()> {
    let connection = ServerConnection::new(config.clone()).map_err(std::io::Error::other)?;
    let mut stream = StreamOwned::new(connection, stream);
    let mut head = Vec::new();
    let mut byte = [0];
    while !head.ends_with(b"\r\n\r\n") {
        stream.read_exact(&mut byte)?;
        head.push(byte[0]);
    }
    let head = String::from_utf8_lossy(&head).to_lowercase();
    let (_, length) = head.split_once("content-length: ").expect("a length");
    let length: usize = length.split("\r\n").next().unwrap().parse().unwrap();
    stream.read_exact(&mut vec![0; length])?;
    let path = head.split(' ').nth(1).expect("a path");
    if let Some((status, body)) = answer(path) {
        let length = body.len();
        let answer = format!("HTTP/1.1 {status} x\r\ncontent-length: {length}\r\nconnection: close\r\n\r\n{body}");
        stream.write_all(answer.as_bytes())?;
        stream.conn.send_close_notify();
        stream.flush()?;
    }
    Ok(())
}

pub(super) fn tool() -> &'static str {
    env!("CARGO_BIN_EXE_holdfast")
}

/// The result of a run of the tool.
pub(super) struct ToolOutput {
    pub(super) status: i32,
    pub(super) said: String,
}

impl ToolOutput {
    pub(super) fn from_output(output: Output) -> Self {
        Self {
            status: output.status.code().expect("no signal"),
            said: String::from_utf8(output.stderr).unwrap(),
        }
    }

    #[track_caller]
    pub(super) fn assert_result(&self, status: i32, expected_texts: &[&str]) {
        let missing: Vec<_> = expected_texts
            .iter()
            .filter(|word| !self.said.contains(**word))
            .collect();
        assert!(missing.is_empty(), "{missing:?} is not in: {}", self.said);
        assert_eq!(self.status, status, "{}", self.said);
        assert!(
            self.said.starts_with("holdfast: ") || self.said.starts_with("error: "),
            "{}",
            self.said
        );
    }
}
