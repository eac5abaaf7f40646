//! The cluster orders its certificates from `pebble` in a private network, while nodes die, join and are refused.

use std::collections::BTreeSet;
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Child, Command};
use std::sync::Arc;
use std::thread;

use chaos_tests::machines::check_host_support;
use chaos_tests::pebble::Pebble;
use chaos_tests::process::client::retry_while_temporary;
use chaos_tests::process::limits::WAIT_TIMEOUT;
use chaos_tests::process::{Cluster, PrivateNetwork, Shape, wait_until};
use cluster_config::tls;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use parking_lot::Mutex;
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, ClientConnection, StreamOwned};

use super::{eventually, expect, join};

/// Set this environment variable to skip the test on a machine that cannot create namespaces.
const SKIP_ENV: &str = "HOLDFAST_WITHOUT_NAMESPACES";
/// A name in the cluster's own zone, which the CA therefore validates by DNS.
const IN_ZONE_NAME: &str = "mail.demo.test";
/// A name outside the cluster's zone, which the CA therefore validates by HTTP.
const OUT_OF_ZONE_NAME: &str = "old.demo.test";
const AUTOCONFIG: &str = "autoconfig.demo.test";
const WEBMAIL: &str = "webmail.demo.test";
const HOSTS: &str = "127.0.0.1 localhost old.demo.test autoconfig.demo.test mta-sts.demo.test webmail.demo.test\n\
     127.0.0.99 autodiscover.demo.test\n";
const RESOLVERS: &str = "nameserver 127.0.0.11\nnameserver 127.0.0.12\nnameserver 127.0.0.13\n";

#[test]
fn certificates_survive_refusal_failover_node_join_and_quorum_loss() {
    if let Err(reason) = check_host_support() {
        assert!(std::env::var_os(SKIP_ENV).is_some(), "{reason}: set {SKIP_ENV}=1");
        return;
    }
    let mut fixture = Fixture::start();
    let first = refused_name_does_not_block_other_names(&fixture);
    let renewed = the_next_leader_finishes_a_renewal(&mut fixture, &first);
    let renewed = renewal_covers_a_name_as_soon_as_it_resolves(&fixture, &renewed);
    a_new_node_gets_the_key_and_its_refusal_replaces_it(&mut fixture, &renewed);
    node_serves_its_certificate_without_the_directory(&mut fixture);
}

fn refused_name_does_not_block_other_names(fixture: &Fixture) -> CertificateDer<'static> {
    let (first, settings) = (
        fixture.wait_for_certificate(&[1, 2, 3], IN_ZONE_NAME, None),
        fixture.wait_for_certificate(&[1, 2, 3], AUTOCONFIG, None),
    );
    assert_ne!(first, settings);
    // The names that MTA-STS needs.
    assert_eq!(
        fixture.wait_for_certificate(&[1, 2, 3], "mx.mail.demo.test", None),
        first
    );
    assert_ne!(
        fixture.wait_for_certificate(&[1, 2, 3], "mta-sts.demo.test", None),
        first
    );
    assert_ne!(fixture.wait_for_certificate(&[1, 2, 3], WEBMAIL, None), first);
    assert!(fixture.connect(1, OUT_OF_ZONE_NAME).is_err());
    let line = "certificate: old.demo.test has none, and gets no new one: the CA reported unauthorized";
    eventually(&fixture.cluster, "status", 3, line);
    fixture
        .cluster
        .wait_for_events(&[], &["certificate-failed", "certificate-issued"]);
    expect(
        &fixture.cluster,
        "certificate renew www.demo.test",
        1,
        "is not a name of the service",
    );
    first
}

fn the_next_leader_finishes_a_renewal(
    fixture: &mut Fixture,
    first: &CertificateDer<'static>,
) -> CertificateDer<'static> {
    let leader = fixture.cluster.wait_for_status(3)["groups"][0]["leader"]
        .as_str()
        .expect("it is led")[1..2]
        .parse();
    let leader: u16 = leader.expect("the number of a node");
    let others = Vec::from_iter((1..=3).filter(|node| *node != leader));
    let mut sessions = Vec::from_iter(
        others
            .iter()
            .map(|node| fixture.connect(*node, IN_ZONE_NAME).expect("it is trusted")),
    );
    let issued_count = fixture.pebble.issued_count();
    *fixture.door.lock() = ChallengeProxy {
        ports: others.iter().map(|node| fixture.cluster.port(*node, 80)).collect(),
        blocked_name: None,
        victim: Some(fixture.cluster.pid(leader)),
    };
    expect(
        &fixture.cluster,
        "certificate renew Old.Demo.Test.",
        0,
        "old.demo.test\tvalid",
    );
    assert!(!fixture.cluster.is_running(leader), "it was killed while the CA waited");
    let renewed = fixture.wait_for_certificate(&others, IN_ZONE_NAME, Some(first));
    assert_eq!(fixture.wait_for_certificate(&others, OUT_OF_ZONE_NAME, None), renewed);
    assert_eq!(fixture.pebble.issued_count(), issued_count + 1);
    for session in &mut sessions {
        session.get_mut().write_all(b"a NOOP\r\n").expect("it is open");
        assert!(line(session).starts_with("a OK"));
    }
    fixture.cluster.start_node(leader);
    assert_eq!(
        fixture.wait_for_certificate(&[leader], IN_ZONE_NAME, Some(first)),
        renewed
    );
    eventually(&fixture.cluster, "status", 0, "survives now");
    renewed
}

fn renewal_covers_a_name_as_soon_as_it_resolves(
    fixture: &Fixture,
    former: &CertificateDer<'static>,
) -> CertificateDer<'static> {
    let waiting = "autodiscover.demo.test\twaiting\t-\t-\tdoes not resolve to the cluster";
    expect(&fixture.cluster, "certificate list", 0, waiting);
    let former_webmail = fixture.wait_for_certificate(&[1], WEBMAIL, None);
    // This is the private file that `Fixture::start` has mounted.
    fs::write("/etc/hosts", HOSTS.replace("127.0.0.99", "127.0.0.1")).expect("it can be written");
    expect(
        &fixture.cluster,
        "certificate renew",
        0,
        "autodiscover.demo.test\tvalid",
    );
    fixture.wait_for_certificate(&[1], WEBMAIL, Some(&former_webmail));
    fixture.wait_for_certificate(&[1, 2, 3], IN_ZONE_NAME, Some(former))
}

fn a_new_node_gets_the_key_and_its_refusal_replaces_it(
    fixture: &mut Fixture,
    old_certificate: &CertificateDer<'static>,
) {
    let (cluster, issued) = (&mut fixture.cluster, fixture.pebble.issued_count());
    let old = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    let new = format!(
        "{old}\n[[node]]\nname = 'n4'\nhost = '127.0.0.1'\nbind = ['127.0.0.1']\nbase_port = {}\nstate_dir = 'n4'\n\
         shelf = [{{ name = 'a', path = 'n4/a' }}]\n",
        cluster.port(4, 0)
    );
    fs::write(cluster.file(), new).expect("it can be written");
    join(cluster, "add", 4);
    assert_eq!(fixture.wait_for_certificate(&[4], IN_ZONE_NAME, None), *old_certificate);
    assert_eq!(fixture.pebble.issued_count(), issued);

    let stolen_keys = fixture.keys_of(4);
    eventually(&fixture.cluster, "node refuse n4 --accept-risk", 0, "is refused");
    fixture.wait_for_certificate(&[1, 2, 3], IN_ZONE_NAME, Some(old_certificate));
    wait_until("n1 has no key that n4 had", || {
        fixture.keys_of(1).is_disjoint(&stolen_keys)
    });
}

fn node_serves_its_certificate_without_the_directory(fixture: &mut Fixture) {
    let certificate = fixture.wait_for_certificate(&[1], IN_ZONE_NAME, None);
    fixture.cluster.kill_all(&[1, 2, 3]);
    fs::remove_dir_all(fixture.cluster.node_dir(1).join("shelf1")).expect("it was there");
    fixture.cluster.start_node(1);
    fixture.cluster.wait_until_up(1);
    assert_eq!(
        leaf(&fixture.connect(1, IN_ZONE_NAME).expect("it is trusted at once")),
        certificate
    );
}

type Session = BufReader<StreamOwned<ClientConnection, TcpStream>>;

/// A cluster, its CA, and the proxy between them.
struct Fixture {
    cluster: Cluster,
    pebble: Pebble,
    process: Child,
    door: Arc<Mutex<ChallengeProxy>>,
}

impl Fixture {
    fn start() -> Self {
        PrivateNetwork::enter().set_resolver_files(HOSTS, RESOLVERS);
        let shape = Shape {
            nodes: 3,
            shelves: 1,
            groups: 1,
            accounts: 1,
        };
        let mut cluster = Cluster::start_with_spare_ports(shape, 1);
        expect(&cluster, "certificate list", 1, "without [acme]");
        let pebble = Pebble::new("127.0.0.1");
        let binding = pebble.require_account_binding();
        let door = ChallengeProxy::open(ChallengeProxy {
            ports: cluster.nodes().map(|node| cluster.port(node, 80)).collect(),
            blocked_name: Some(OUT_OF_ZONE_NAME),
            victim: None,
        });
        let process = shell(&pebble.run());
        cluster.nodes().for_each(|node| cluster.stop_node(node));
        let mut site = Self {
            cluster,
            pebble,
            process,
            door,
        };
        assert!(shell(&site.pebble.fetch_issuer()).wait().expect("it ends").success());
        site.configure(&site.cluster.file(), &binding);
        site.cluster.nodes().for_each(|node| site.cluster.start_node(node));
        site
    }

    /// Adds the CA and a second name to the cluster file, and makes each node serve DNS at the address that resolvers query.
    fn configure(&self, file: &Path, binding: &str) {
        let text = fs::read_to_string(file).expect("the demo wrote it");
        let text = text.replace(cluster_config::demo::CONSOLE_LINE, "");
        let mut text = text.replace("webmail.localhost", WEBMAIL);
        for node in self.cluster.nodes() {
            let base_port = format!("base_port = {}\n", self.cluster.port(node, 0));
            let dns = format!("listeners.dns = {{ bind = ['127.0.0.1{node}'], port = 53 }}\n");
            text = text.replace(&base_port, &(base_port.clone() + &dns));
        }
        let (directory, root) = (self.pebble.directory(), self.pebble.root());
        let acme = format!(
            "[acme]\ndirectory = '{directory}'\nroot = {root:?}\ncontact = 'ann@demo.test'\n{binding}\n[limits]"
        );
        let names = |line: &str| {
            if line.starts_with("names = ") {
                format!("names = ['{IN_ZONE_NAME}', '{OUT_OF_ZONE_NAME}']\n")
            } else {
                format!("{line}\n")
            }
        };
        let text: String = text.replace("[limits]", &acme).lines().map(names).collect();
        fs::write(file, text).expect("it can be written");
    }

    /// Connects over IMAPS, trusting only certificates from `pebble`, and reads the greeting.
    fn connect(&self, node: u16, name: &'static str) -> std::io::Result<Session> {
        let roots = tls::roots(&self.pebble.issuer()).expect("it was fetched");
        let config = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(roots)
            .with_no_client_auth();
        let connection = ClientConnection::new(Arc::new(config), name.try_into().expect("a name"));
        let socket = TcpStream::connect(("127.0.0.1", self.cluster.port(node, 993)))?;
        socket.set_read_timeout(Some(WAIT_TIMEOUT))?;
        let mut session = BufReader::new(StreamOwned::new(connection.expect("it is set up"), socket));
        session.read_line(&mut String::new())?;
        Ok(session)
    }

    /// Waits until these nodes present the same trusted certificate for the name, other than `former`.
    #[track_caller]
    fn wait_for_certificate(
        &self,
        nodes: &[u16],
        name: &'static str,
        former: Option<&CertificateDer<'static>>,
    ) -> CertificateDer<'static> {
        let poll = || {
            let certificates = nodes
                .iter()
                .map(|node| self.connect(*node, name).map(|session| leaf(&session)));
            let mut certificates = certificates
                .collect::<Result<Vec<_>, _>>()
                .map_err(|error| error.to_string())?;
            certificates.dedup();
            let only = certificates
                .pop()
                .filter(|only| certificates.is_empty() && Some(only) != former);
            only.ok_or_else(|| "not all show a new one".to_owned())
        };
        retry_while_temporary(|_| true, poll).expect(name)
    }

    /// Waits until a node has stored private keys, and returns them.
    fn keys_of(&self, node: u16) -> BTreeSet<String> {
        let file = self.cluster.node_dir(node).join("certificates.json");
        let text = retry_while_temporary(|_| true, || fs::read(&file)).expect("it stores them");
        let names: serde_json::Map<_, _> = serde_json::from_slice(&text).expect("it is JSON");
        names.values().map(|entry| entry["key"].to_string()).collect()
    }
}

impl Drop for Fixture {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// A proxy on port 80 for the CA. It forwards each request to all these nodes, and answers only if they all agree.
struct ChallengeProxy {
    ports: Vec<u16>,
    /// Requests for this name are not forwarded.
    blocked_name: Option<&'static str>,
    /// The process to kill at the next request.
    victim: Option<Pid>,
}

impl ChallengeProxy {
    fn open(self) -> Arc<Mutex<Self>> {
        // The CA may have cached the former address of a name.
        let listener = TcpListener::bind("0.0.0.0:80").expect("the network is new");
        let proxy = Arc::new(Mutex::new(self));
        let shared = proxy.clone();
        thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let lines = BufReader::new(&stream).lines().map_while(Result::ok);
                let head: String = lines
                    .take_while(|line| !line.is_empty())
                    .map(|line| line + "\r\n")
                    .collect();
                let body = shared.lock().answer(&head);
                let _ = write!(stream, "HTTP/1.0 200 OK\r\n\r\n{body}");
            }
        });
        proxy
    }

    fn answer(&mut self, head: &str) -> String {
        if let Some(victim) = self.victim.take() {
            kill(victim, Signal::SIGKILL).expect("it runs");
        }
        let fetch_response = |port: &u16| {
            let (mut stream, mut response) = (TcpStream::connect(("127.0.0.1", *port)).ok()?, String::new());
            write!(stream, "{head}Connection: close\r\n\r\n").ok()?;
            stream.read_to_string(&mut response).ok()?;
            Some(response.split_once("\r\n\r\n")?.1.to_owned())
        };
        // A node that has not started yet does not block an order.
        let mut bodies: BTreeSet<String> = self.ports.iter().filter_map(fetch_response).collect();
        let is_forwarded = bodies.len() == 1 && self.blocked_name.is_none_or(|name| !head.contains(name));
        bodies.pop_first().filter(|_| is_forwarded).unwrap_or_default()
    }
}

fn shell(commands: &str) -> Child {
    Command::new("sh").args(["-c", commands]).spawn().expect("sh runs")
}

fn leaf(session: &Session) -> CertificateDer<'static> {
    session
        .get_ref()
        .conn
        .peer_certificates()
        .expect("the handshake is over")[0]
        .clone()
}

fn line(session: &mut Session) -> String {
    let mut line = String::new();
    session.read_line(&mut line).expect("it answers");
    line
}
