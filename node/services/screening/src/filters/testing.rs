//! A fake spamd on its own port. The message text sets the score: `SPAM` has 7 points, `WORST` has 20.

use std::fmt::Write;
use std::path::Path;
use std::sync::Arc;

use cluster_config::{ClusterConfig, InboundConfig};
use parking_lot::Mutex;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// How the fake behaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behavior {
    /// Responds to pings, and gives verdicts that depend on keywords in the request.
    Healthy,
    /// Closes each connection at once.
    Dead,
    /// Keeps the connection open and never gives a verdict.
    Hung,
    /// Responds to pings correctly, but gives invalid verdicts.
    Garbled,
}

/// A fake spamd server.
#[derive(Clone)]
pub struct FakeSpamd {
    port: u16,
    pub(crate) behavior: Arc<Mutex<Behavior>>,
    /// Every request, with its message.
    pub requests: Arc<Mutex<Vec<String>>>,
}

impl FakeSpamd {
    /// Listens on a free port of 127.0.0.1 and serves in a background task.
    pub async fn start(behavior: Behavior) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("binds");
        let fake = Self {
            port: listener.local_addr().expect("is bound").port(),
            behavior: Arc::new(behavior.into()),
            requests: Arc::default(),
        };
        let server = fake.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(server.clone().serve(BufReader::new(stream)));
            }
        });
        fake
    }

    async fn serve(self, mut stream: BufReader<TcpStream>) -> std::io::Result<()> {
        let mut request = String::new();
        while !request.ends_with("\r\n\r\n") && stream.read_line(&mut request).await? > 0 {}
        let length = request
            .lines()
            .find_map(|line| line.strip_prefix("Content-length: ")?.parse().ok());
        (&mut stream)
            .take(length.unwrap_or(0))
            .read_to_string(&mut request)
            .await?;
        self.requests.lock().push(request.clone());
        let behavior = *self.behavior.lock();
        let verdict = match behavior {
            Behavior::Dead => return Ok(()),
            Behavior::Hung => std::future::pending().await,
            Behavior::Garbled => "Perhaps",
            Behavior::Healthy if request.contains("WORST") => "True ; 20 / 5",
            Behavior::Healthy if request.contains("\nSPAM") => "True ; 7 / 5",
            Behavior::Healthy => "False ; 0 / 5",
        };
        let answer = format!("SPAMD/1.1 0 EX_OK\r\nSpam: {verdict}\r\n\r\nA_RULE");
        stream.write_all(answer.as_bytes()).await
    }

    /// Returns the server's address in the syntax of the cluster file.
    pub fn host(&self) -> String {
        format!("'127.0.0.1:{}'", self.port)
    }
}

/// Returns an `[inbound]` section with one filter at these hosts, which refuses messages with 15 points or more. `lines` are
/// further keys of that filter.
pub fn inbound_with(hosts: &[&FakeSpamd], lines: &str) -> InboundConfig {
    let mut text = "[cluster]\nname = 'c'\n[service]\nnames = ['mail.demo.test']\n[[node]]\nname = 'n1'\nhost = 'h'\n\
                    state_dir = 's'\n[[node.shelf]]\nname = 'a'\npath = 'a'\n[inbound]\nresolvers = ['127.0.0.1:9']\n\
                    trusted_relays = ['192.0.2.0/24']\n[[inbound.filter]]\nkind = 'spamd'\nrefuse_score = 15\n"
        .to_owned();
    let hosts = Vec::from_iter(hosts.iter().map(|host| host.host())).join(", ");
    write!(text, "hosts = [{hosts}]\n{lines}").expect("writes");
    let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, cluster_config::SyntaxChecks::NONE);
    config
        .expect("the cluster file is valid")
        .inbound
        .expect("the cluster file has an inbound section")
}
