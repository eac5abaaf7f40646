//! Tests of bootstrap: the files that it writes, whom the certificates authenticate, and what bootstrap never does.

use std::fs;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use cli::bootstrap;
use cli::bootstrap::{BootstrapError, NodeLocations, PlannedCluster};
use cluster_config::keys::{KeyEntry, Lineage};
use cluster_config::{BootstrapPlan, ClusterConfig, MailRole, check_service_certificate, demo, tls};
use mail_model::NodeId;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, ClientConnection, HandshakeKind, ServerConfig, ServerConnection};

/// A cluster file in its own temporary directory.
struct Fixture {
    dir: tempfile::TempDir,
    config: ClusterConfig,
}

impl Fixture {
    fn new() -> Self {
        Self::with_size(3, 2)
    }

    fn with_size(nodes: u16, shelves: u16) -> Self {
        let shape = demo::DemoShape {
            nodes,
            shelves,
            groups: 4,
            base_port: 20_000,
        };
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("cluster.toml");
        fs::write(&file, demo::cluster_file(&shape).unwrap()).unwrap();
        let config = ClusterConfig::load(&file, cluster_config::SyntaxChecks::NONE).unwrap();
        Self { dir, config }
    }

    fn bootstrapped() -> (Self, BootstrapPlan) {
        let site = Self::new();
        let plan = site.prepare(&[]).unwrap().write().unwrap();
        (site, plan)
    }

    fn prepare(&self, local_nodes: &[String]) -> Result<PlannedCluster, BootstrapError> {
        let bundles = self.path("bundles");
        let locations = NodeLocations {
            local_nodes,
            is_bundles_only: false,
            bundles: &bundles,
        };
        bootstrap::prepare(&self.config, locations, None, SystemTime::now())
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn node_credentials(&self, node: &str) -> tls::Credentials {
        let node = self.config.node(node).unwrap();
        tls::Credentials::load(&node.node_certificate(), &node.authority()).unwrap()
    }

    fn admin_credentials(&self) -> tls::Credentials {
        tls::Credentials::load(&self.config.admin_certificate(), &self.config.admin_authority()).unwrap()
    }

    fn holdfast(&self, args: &[&str]) -> Output {
        let dir = self.dir.path().to_str().unwrap();
        let holdfast = env!("CARGO_BIN_EXE_holdfast");
        Command::new(holdfast).args(["--dir", dir]).args(args).output().unwrap()
    }

    /// Runs the tool with `input` on standard input.
    fn holdfast_with_stdin(&self, input: &str, args: &[&str]) -> Output {
        let mut tool = Command::new(env!("CARGO_BIN_EXE_holdfast"))
            .env("TZ", "Asia/Tokyo")
            .arg("--dir")
            .arg(self.dir.path())
            .args(args)
            .current_dir(self.dir.path())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        // A command that does not read standard input may have exited already.
        let _ = tool.stdin.take().unwrap().write_all(input.as_bytes());
        tool.wait_with_output().unwrap()
    }

    /// Every path below the directory, sorted.
    fn all_paths(&self) -> Vec<PathBuf> {
        let (mut paths, mut pending_dirs) = (Vec::new(), vec![self.dir.path().to_owned()]);
        while let Some(dir) = pending_dirs.pop() {
            for entry in fs::read_dir(dir).unwrap() {
                let path = entry.unwrap().path();
                if path.is_dir() {
                    pending_dirs.push(path.clone());
                }
                paths.push(path);
            }
        }
        paths.sort();
        paths
    }
}

/// Runs a TLS handshake in memory. Returns both ends if both accept the handshake.
fn handshake(
    client: ClientConfig,
    name: NodeId,
    server: ServerConfig,
) -> Result<(ClientConnection, ServerConnection), rustls::Error> {
    handshake_with(client, tls::server_name(name), server)
}

fn handshake_with(
    client: ClientConfig,
    name: ServerName<'static>,
    server: ServerConfig,
) -> Result<(ClientConnection, ServerConnection), rustls::Error> {
    let mut client = ClientConnection::new(Arc::new(client), name)?;
    let mut server = ServerConnection::new(Arc::new(server))?;
    while client.is_handshaking() || server.is_handshaking() || client.wants_write() || server.wants_write() {
        let mut bytes = Vec::new();
        while client.wants_write() {
            client.write_tls(&mut bytes).unwrap();
        }
        server.read_tls(&mut bytes.as_slice()).unwrap();
        server.process_new_packets()?;
        bytes.clear();
        while server.wants_write() {
            server.write_tls(&mut bytes).unwrap();
        }
        client.read_tls(&mut bytes.as_slice()).unwrap();
        client.process_new_packets()?;
    }
    Ok((client, server))
}

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn nodes_authenticate_each_other_by_certificate() {
    let (site, plan) = Fixture::bootstrapped();
    let (n1, n2) = (site.node_credentials("n1"), site.node_credentials("n2"));
    let ids = ["n1", "n2"].map(|name| plan.node(name).unwrap().id);
    let (client, server) = handshake(
        tls::node_client_config(&n1).unwrap(),
        ids[1],
        tls::node_server_config(&n2).unwrap(),
    )
    .unwrap();
    assert_eq!(tls::peer_node(server.peer_certificates().unwrap()).unwrap(), ids[0]);
    assert_eq!(tls::peer_node(client.peer_certificates().unwrap()).unwrap(), ids[1]);
    assert_eq!(server.alpn_protocol(), Some(tls::NODE_PROTOCOL));
    let suite = server.negotiated_cipher_suite().unwrap().suite();
    assert_eq!(suite, rustls::CipherSuite::TLS13_AES_128_GCM_SHA256);
    assert!(tls::peer_admin(server.peer_certificates().unwrap()).is_err());
    assert_eq!(n1.node().unwrap(), ids[0]);
}

#[test]
fn node_with_another_nodes_certificate_is_refused() {
    let (site, plan) = Fixture::bootstrapped();
    let result = handshake(
        tls::node_client_config(&site.node_credentials("n1")).unwrap(),
        plan.node("n3").unwrap().id,
        tls::node_server_config(&site.node_credentials("n2")).unwrap(),
    );
    let error = result.err().unwrap();
    assert!(matches!(error, rustls::Error::InvalidCertificate(_)), "{error:?}");
}

#[test]
fn members_of_another_cluster_are_refused_at_both_ends() {
    let ((ours, plan), (theirs, _)) = (Fixture::bootstrapped(), Fixture::bootstrapped());
    let server_id = plan.node("n2").unwrap().id;
    let client = |site: &Fixture| tls::node_client_config(&site.node_credentials("n1")).unwrap();
    let server = |site: &Fixture| tls::node_server_config(&site.node_credentials("n2")).unwrap();
    handshake(client(&ours), server_id, server(&ours)).unwrap();
    // Our client connects to the other cluster's server.
    assert!(handshake(client(&ours), server_id, server(&theirs)).is_err());
    // The other cluster's client, configured to trust our CA, connects to our server.
    let n1 = theirs.config.node("n1").unwrap();
    let foreign_credentials =
        tls::Credentials::load(&n1.node_certificate(), &ours.config.node("n1").unwrap().authority()).unwrap();
    let error = handshake(
        tls::node_client_config(&foreign_credentials).unwrap(),
        server_id,
        server(&ours),
    )
    .err()
    .unwrap();
    assert!(matches!(error, rustls::Error::InvalidCertificate(_)), "{error:?}");
}

#[test]
fn admin_certificate_is_not_accepted_as_a_node() {
    let (site, plan) = Fixture::bootstrapped();
    let id = plan.node("n1").unwrap().id;
    let (_, server) = handshake(
        tls::admin_client_config(&site.admin_credentials()).unwrap(),
        id,
        tls::admin_server_config(&site.node_credentials("n1")).unwrap(),
    )
    .unwrap();
    let chain = server.peer_certificates().unwrap();
    assert_eq!(tls::peer_admin(chain).unwrap(), "founder");
    assert!(tls::peer_node(chain).is_err());
    let impostor_config = tls::admin_server_config(&site.admin_credentials()).unwrap();
    assert!(
        handshake(
            tls::admin_client_config(&site.admin_credentials()).unwrap(),
            id,
            impostor_config
        )
        .is_err()
    );
}

#[test]
fn sign_in_pass_must_be_unexpired_and_from_this_clusters_admin() {
    let (site, other) = (Fixture::bootstrapped().0, Fixture::bootstrapped().0);
    let verifier = tls::SignInTokenVerifier::new(&site.node_credentials("n1")).unwrap();
    let now_s = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs();
    let token = site.admin_credentials().sign_in_token(now_s + 60).unwrap();
    let claims = verifier.check(&token, now_s).unwrap();
    assert_eq!((claims.administrator.as_str(), claims.remaining_s), ("founder", 60));
    assert_eq!(verifier.check(&token, now_s + 60), None);
    // The first ten characters encode the expiry time, except for its last four bits.
    let later_token = site.admin_credentials().sign_in_token(now_s + 600).unwrap();
    for (what, invalid_token) in [
        ("prolonged", format!("{}{}", &later_token[..10], &token[10..])),
        ("cut", token[..token.len() - 4].to_owned()),
        (
            "for days",
            site.admin_credentials().sign_in_token(now_s + 2 * 86_400).unwrap(),
        ),
        (
            "of a node",
            site.node_credentials("n2").sign_in_token(now_s + 60).unwrap(),
        ),
        (
            "of another cluster",
            other.admin_credentials().sign_in_token(now_s + 60).unwrap(),
        ),
    ] {
        assert_eq!(verifier.check(&invalid_token, now_s), None, "{what}");
    }
}

/// A client that trusts the cluster's CA and has no certificate.
fn anonymous_client(site: &Fixture) -> ClientConfig {
    let mut roots = rustls::RootCertStore::empty();
    roots
        .add(CertificateDer::from_pem_file(site.config.admin_authority()).unwrap())
        .unwrap();
    ClientConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth()
}

#[test]
fn tls_session_resumes_after_many_other_clients() {
    let (site, _) = Fixture::bootstrapped();
    let server = tls::service_config(&site.config.service_certificate(site.config.node("n1").unwrap())).unwrap();
    let name = ServerName::try_from(site.config.service.names[0].to_string()).unwrap();
    let connect = |client| {
        handshake_with(client, name.clone(), server.clone())
            .unwrap()
            .0
            .handshake_kind()
    };
    let phone = anonymous_client(&site);
    connect(phone.clone());
    // Open more sessions than rustls keeps in memory.
    (0..300).for_each(|_| assert_eq!(connect(anonymous_client(&site)), Some(HandshakeKind::Full)));
    assert_eq!(connect(phone), Some(HandshakeKind::Resumed));
}

#[test]
fn a_client_without_a_certificate_is_refused() {
    let (site, plan) = Fixture::bootstrapped();
    let config = anonymous_client(&site);
    let server = tls::node_server_config(&site.node_credentials("n2")).unwrap();
    let error = handshake(config, plan.node("n2").unwrap().id, server).err().unwrap();
    assert_eq!(error, rustls::Error::NoCertificatesPresented);
}

#[test]
fn service_certificate_covers_service_names_but_no_member_names() {
    let (site, plan) = Fixture::bootstrapped();
    let node = site.config.node("n1").unwrap();
    let files = site.config.service_certificate(node);
    let names = &site.config.service.names;
    let now = SystemTime::now();
    let validity_left = check_service_certificate(&files, names, now).unwrap();
    assert!(validity_left > Duration::from_secs(820 * 86_400) && validity_left < Duration::from_secs(826 * 86_400));
    tls::service_config(&files).unwrap();

    let uncovered_names = [
        names.clone(),
        vec![mail_model::Domain::new("mail.example.org").unwrap()],
    ]
    .concat();
    let errors =
        check_service_certificate(&files, &uncovered_names, now + Duration::from_secs(900 * 86_400)).unwrap_err();
    let messages: Vec<String> = errors.iter().map(ToString::to_string).collect();
    assert_eq!(messages.len(), 2, "{messages:?}");
    assert!(
        messages[0].ends_with("does not cover mail.example.org") && messages[1].ends_with("has expired"),
        "{messages:?}"
    );
    let not_yet_valid = check_service_certificate(&files, names, now - Duration::from_secs(3 * 86_400)).unwrap_err();
    assert!(not_yet_valid[0].to_string().ends_with("is not valid yet"));
    let mismatched_files = tls::CertificateFiles {
        key: node.node_certificate().key,
        ..files.clone()
    };
    let errors = check_service_certificate(&mismatched_files, names, now).unwrap_err();
    assert!(errors.len() == 1 && errors[0].to_string().contains("does not match the certificate"));

    let impostor = tls::Credentials::load(&files, &node.authority()).unwrap();
    assert!(impostor.node().is_err());
    let impostor = tls::node_server_config(&impostor).unwrap();
    let id = plan.node("n1").unwrap().id;
    assert!(
        handshake(
            tls::node_client_config(&site.node_credentials("n2")).unwrap(),
            id,
            impostor
        )
        .is_err()
    );
}

#[test]
fn i15_a_certificate_that_lacks_the_name_of_a_role_fails_the_check() {
    let with_imap_name = |site: &mut Fixture| {
        let names = vec![mail_model::Domain::new("imap.example.org").unwrap()];
        site.config.service.role_names.insert(MailRole::Imap, names);
    };
    let check_as_own = |site: &mut Fixture| {
        site.config.service.certificate = Some(site.config.service_certificate(&site.config.nodes[0]));
        site.config.check_certificate(SystemTime::now())
    };
    let (mut before, _) = Fixture::bootstrapped();
    with_imap_name(&mut before);
    let error_text = check_as_own(&mut before).unwrap_err().to_string();
    assert!(error_text.contains("does not cover imap.example.org"), "{error_text}");

    let mut after = Fixture::new();
    with_imap_name(&mut after);
    after.prepare(&[]).unwrap().write().unwrap();
    check_as_own(&mut after).unwrap();
}

#[test]
fn only_the_recovery_key_decrypts_the_ca_key() {
    let site = Fixture::new();
    let planned_cluster = site.prepare(&[]).unwrap();
    let key_text = planned_cluster.recovery_key().to_string();
    let plan = planned_cluster.write().unwrap();
    let key: bootstrap::RecoveryKey = key_text.parse().unwrap();
    let ca_key_der = key.open(plan.cluster, &plan.sealed_authority_key).unwrap();
    let signer = rcgen::KeyPair::try_from(ca_key_der.as_slice()).unwrap();
    let ca = fs::read_to_string(site.config.admin_authority()).unwrap();
    // A certificate signed with the decrypted key is accepted wherever the CA is trusted.
    let issuer = rcgen::Issuer::from_ca_cert_pem(&ca, signer).unwrap();
    let node_key = rcgen::KeyPair::generate().unwrap();
    let mut params = rcgen::CertificateParams::new(vec![tls::node_name(NodeId([5; 16]))]).unwrap();
    params.extended_key_usages = vec![rcgen::ExtendedKeyUsagePurpose::ServerAuth];
    let added = tls::CertificateFiles::named(site.dir.path(), "added");
    fs::write(&added.chain, params.signed_by(&node_key, &issuer).unwrap().pem()).unwrap();
    fs::write(&added.key, node_key.serialize_pem()).unwrap();
    let added = tls::Credentials::load(&added, &site.config.admin_authority()).unwrap();
    let server = tls::node_server_config(&added).unwrap();
    handshake(
        tls::node_client_config(&site.node_credentials("n1")).unwrap(),
        NodeId([5; 16]),
        server,
    )
    .unwrap();

    let other = bootstrap::RecoveryKey::generate().unwrap();
    let result = other.open(plan.cluster, &plan.sealed_authority_key);
    assert_eq!(result, Err(bootstrap::RecoveryError::WrongKey));
}

#[test]
fn every_node_has_the_plan_and_nobody_else_can_read_secrets() {
    let (site, plan) = Fixture::bootstrapped();
    assert_eq!((plan.nodes.len(), plan.groups.len()), (3, 5));
    for node in &site.config.nodes {
        assert_eq!(BootstrapPlan::load(&node.state_dir).unwrap(), plan);
        assert_eq!(mode(&node.state_dir), 0o700);
        for (file, expected_mode) in [
            ("founding.toml", 0o600),
            ("node.key", 0o600),
            ("service.key", 0o600),
            ("node.pem", 0o644),
            ("ca.pem", 0o644),
        ] {
            assert_eq!(mode(&node.state_dir.join(file)), expected_mode, "{file}");
        }
    }
    assert_eq!(
        (mode(&site.path("admin")), mode(&site.path("admin/admin.key"))),
        (0o700, 0o600)
    );
    // The CA key is never stored unencrypted: the only private keys are those in the named key files.
    for path in site.all_paths().iter().filter(|path| path.is_file()) {
        let has_private_key = fs::read_to_string(path).unwrap().contains("PRIVATE KEY");
        assert_eq!(
            has_private_key,
            path.extension().is_some_and(|end| end == "key"),
            "{}",
            path.display()
        );
        assert_ne!(path.file_name().unwrap(), "ca.key");
    }
}

#[test]
fn second_bootstrap_is_refused_and_changes_nothing() {
    let (site, _) = Fixture::bootstrapped();
    let before: Vec<_> = site
        .all_paths()
        .iter()
        .map(|path| (path.clone(), fs::read(path).ok()))
        .collect();
    match site.prepare(&[]) {
        Err(BootstrapError::Exists(there)) => {
            for expected in ["admin/ca.pem", "n1/founding.toml", "n3/node.key"] {
                assert!(there.contains(&site.path(expected)), "{expected} is not in {there:?}");
            }
        }
        Err(other) => panic!("{other}"),
        Ok(_) => panic!("founded twice"),
    }
    let after: Vec<_> = site
        .all_paths()
        .iter()
        .map(|path| (path.clone(), fs::read(path).ok()))
        .collect();
    assert_eq!(before, after);
}

#[test]
fn conflicting_files_are_reported_and_nothing_is_written() {
    for (path, expected_text) in [
        ("n2/node.key", "n2/node.key"),
        ("n2/node.key.new", "n2/node.key.new"),
        ("n3/shelf2/db", "n3/shelf2/db"),
    ] {
        let site = Fixture::new();
        let path = site.path(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(&path, "precious").unwrap();
        let before = site.all_paths();
        let error = site.prepare(&[]).err().unwrap().to_string();
        assert!(error.contains(expected_text), "{error}");
        assert_eq!(site.all_paths(), before);
        assert_eq!(fs::read_to_string(&path).unwrap(), "precious");
    }
}

#[test]
fn shared_state_dir_is_refused_and_an_empty_one_is_restricted() {
    let site = Fixture::new();
    fs::create_dir_all(site.path("n1/lost+found")).unwrap();
    fs::write(site.path("n1/note"), "").unwrap();
    fs::set_permissions(site.path("n1"), fs::Permissions::from_mode(0o755)).unwrap();
    let error = site.prepare(&[]).err().unwrap();
    assert!(
        matches!(&error, BootstrapError::InsecureDirectory(dir) if *dir == site.path("n1")),
        "{error}"
    );
    fs::remove_file(site.path("n1/note")).unwrap();
    site.prepare(&[]).unwrap().write().unwrap();
    assert_eq!(mode(&site.path("n1")), 0o700);
}

#[test]
fn failed_bootstrap_leaves_no_files() {
    let site = Fixture::new();
    let planned_cluster = site.prepare(&[]).unwrap();
    let before = site.all_paths();
    let obstacle = site.path("n3");
    std::os::unix::fs::symlink(site.path("nowhere"), &obstacle).unwrap();
    assert!(planned_cluster.write().is_err());
    fs::remove_file(&obstacle).unwrap();
    assert_eq!(site.all_paths(), before);
}

#[test]
fn files_of_remote_nodes_are_bundled() {
    let site = Fixture::new();
    let planned_cluster = site.prepare(&["n1".to_owned()]).unwrap();
    let bundled: Vec<String> = planned_cluster
        .bundles()
        .iter()
        .map(|(name, _)| name.to_string())
        .collect();
    assert_eq!(bundled, ["n2", "n3"]);
    let plan = planned_cluster.write().unwrap();
    assert!(site.path("n1/founding.toml").is_file() && !site.path("n2").exists());
    assert_eq!(BootstrapPlan::load(&site.path("bundles/n2")).unwrap(), plan);
    assert_eq!(mode(&site.path("bundles/n2")), 0o700);
    assert!(matches!(site.prepare(&["n9".to_owned()]), Err(BootstrapError::NoNode(name)) if name == "n9"));
}

#[test]
fn multi_host_bootstrap_requires_naming_the_local_nodes() {
    let mut site = Fixture::new();
    site.config.nodes[1].host = "elsewhere".to_owned();
    assert!(matches!(site.prepare(&[]), Err(BootstrapError::SeveralMachines)));
    assert!(site.prepare(&["n1".to_owned()]).is_ok());
}

#[test]
fn init_with_bundles_only_writes_no_state_directory() {
    let site = Fixture::new();
    let output = site.holdfast_with_stdin("", &["init", "--bundles-only"]);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    for node in ["n1", "n2", "n3"] {
        BootstrapPlan::load(&site.path("bundles").join(node)).unwrap();
        assert!(!site.path(node).exists());
    }
}

#[test]
fn init_shows_a_valid_recovery_key_and_config_check_passes() {
    let site = Fixture::new();
    let check_output = site.holdfast(&["config", "check"]);
    let stdout = String::from_utf8(check_output.stdout).unwrap();
    assert!(check_output.status.success(), "{stdout}");
    assert!(
        stdout.contains("3 nodes, 6 shelves, 4 mail groups with 3 replicas each"),
        "{stdout}"
    );

    let init_output = site.holdfast_with_stdin("", &["init"]);
    let stdout = String::from_utf8(init_output.stdout).unwrap();
    assert!(init_output.status.success(), "{stdout}");
    let has_warning = String::from_utf8_lossy(&init_output.stderr).contains("is a pre-release");
    assert_eq!(has_warning, mail_model::Level::MAX_SUPPORTED.is_draft());
    let plan = BootstrapPlan::load(&site.path("n1")).unwrap();
    assert!(stdout.contains(&plan.cluster.to_string()), "{stdout}");
    assert!(
        stdout.contains("default quota: 10.0 GiB; time zone: Asia/Tokyo;"),
        "{stdout}"
    );
    assert_eq!(plan.policy.unwrap().default_quota_bytes, Some(10 << 30));
    let keys: Vec<bootstrap::RecoveryKey> = stdout.lines().filter_map(|line| line.parse().ok()).collect();
    assert_eq!(keys.len(), 1, "{stdout}");
    keys[0].open(plan.cluster, &plan.sealed_authority_key).unwrap();

    let second_init = site.holdfast(&["init"]);
    let stderr = String::from_utf8(second_init.stderr).unwrap();
    assert!(
        !second_init.status.success() && second_init.stdout.is_empty(),
        "{stderr}"
    );
    assert!(
        stderr.starts_with("holdfast: the cluster was not created: these files exist already"),
        "{stderr}"
    );
}

#[test]
fn check_says_which_loss_would_not_be_survived() {
    let warnings = |nodes, shelves| {
        let site = Fixture::with_size(nodes, shelves);
        let stdout = String::from_utf8(site.holdfast(&["config", "check"]).stdout).unwrap();
        stdout
            .lines()
            .filter(|line| line.starts_with("warning: "))
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    let (one, two) = (warnings(1, 2), warnings(2, 2));
    assert!(
        one.len() == 1 && one[0].contains("cannot survive the loss of a shelf"),
        "{one:?}"
    );
    assert!(
        two.len() == 1 && two[0].contains("survives the loss of a shelf, but may not survive that of a machine"),
        "{two:?}"
    );
    assert!(warnings(3, 1).is_empty());
}

#[test]
fn check_says_how_to_certify_a_name_of_webmail_that_was_added_later() {
    let (site, _) = Fixture::bootstrapped();
    let text = fs::read_to_string(&site.config.file).unwrap();
    for (name, has_warning) in [("webmail.localhost", false), ("webmail.example.org", true)] {
        fs::write(&site.config.file, text.replace("webmail.localhost", name)).unwrap();
        let check_output = site.holdfast(&["config", "check"]);
        assert!(check_output.status.success());
        let stdout = String::from_utf8(check_output.stdout).unwrap();
        assert_eq!(stdout.contains("holdfast ca issue --service"), has_warning, "{stdout}");
    }
}

#[test]
fn check_and_init_warn_of_more_groups_than_the_nodes_should_run() {
    let site = Fixture::with_size(3, 1);
    let text = fs::read_to_string(&site.config.file).unwrap();
    let line = format!("groups = {}", site.config.groups);
    for (groups, has_warning) in [(1_024, false), (1_025, true)] {
        fs::write(
            &site.config.file,
            text.replacen(&line, &format!("groups = {groups}"), 1),
        )
        .unwrap();
        let stdout = String::from_utf8(site.holdfast(&["config", "check"]).stdout).unwrap();
        assert_eq!(stdout.contains("may overload it"), has_warning, "{stdout}");
    }
    let stderr = String::from_utf8(site.holdfast(&["init"]).stderr).unwrap();
    assert!(stderr.contains("runs 1025 replicas, which may overload it"), "{stderr}");
}

#[test]
fn check_warns_of_an_mta_sts_policy_without_a_public_certificate() {
    let site = Fixture::with_size(3, 1);
    let text = fs::read_to_string(&site.config.file).unwrap();
    for (domains, has_warning) in [("['demo.test']", false), ("['example.org']", true)] {
        fs::write(&site.config.file, text.replacen("[\"demo.test\"]", domains, 1)).unwrap();
        let check_output = site.holdfast(&["config", "check"]);
        assert!(check_output.status.success());
        let stdout = String::from_utf8(check_output.stdout).unwrap();
        assert_eq!(
            stdout.contains("warning: other servers cannot fetch the MTA-STS policy"),
            has_warning,
            "{stdout}"
        );
    }
}

#[test]
fn config_check_reports_all_errors_and_differences_from_the_plan() {
    let (site, _) = Fixture::bootstrapped();
    let text = fs::read_to_string(&site.config.file).unwrap();
    let renamed = text.replacen("name = \"shelf2\"", "name = \"shelf9\"", 1);
    fs::write(&site.config.file, renamed).unwrap();
    let stdout = String::from_utf8(site.holdfast(&["config", "check"]).stdout).unwrap();
    assert!(
        stdout.contains("warning: shelf n1/shelf9 is only in the file"),
        "{stdout}"
    );

    fs::write(&site.config.file, text.replacen("groups = 4", "groups = 32", 1)).unwrap();
    let stdout = String::from_utf8(site.holdfast(&["config", "check"]).stdout).unwrap();
    assert!(
        stdout.contains("the cluster was bootstrapped with 4 mail groups"),
        "{stdout}"
    );

    let with_certificate = text.replacen("[service]", "[service]\ncertificate = \"no.pem\"\nkey = \"no.key\"", 1);
    fs::write(&site.config.file, with_certificate).unwrap();
    let stderr = String::from_utf8(site.holdfast(&["config", "check"]).stderr).unwrap();
    assert!(
        stderr.contains("cluster.toml: service: certificate: read certificate from") && stderr.contains("no.pem"),
        "{stderr}"
    );

    fs::write(
        &site.config.file,
        text.replace("base_port = 22000", "base_port = 21000")
            .replace("\"demo\"", "\"De mo\""),
    )
    .unwrap();
    let checked = site.holdfast(&["config", "check"]);
    let stderr = String::from_utf8(checked.stderr).unwrap();
    assert!(!checked.status.success() && stderr.lines().count() > 2, "{stderr}");
    assert!(
        stderr.contains("cluster.toml:4: cluster: name: \"De mo\" is not a name"),
        "{stderr}"
    );
    assert!(
        stderr.contains("node n1 is on 127.0.0.1 too, and uses the same 17 ports"),
        "{stderr}"
    );
}

/// Runs a command on the state directory of n1, with a recovery key as a user would type it.
fn run_with_recovery_key(site: &Fixture, recovery_key: &str, args: &[&str]) -> Result<(), String> {
    let from = &site.config.node("n1").unwrap().state_dir;
    let args = [args, &["--from", from.to_str().unwrap()]].concat();
    let output = site.holdfast_with_stdin(&format!("{recovery_key}\n"), &args);
    if output.status.success() {
        Ok(())
    } else {
        Err(String::from_utf8(output.stderr).unwrap())
    }
}

fn issue(site: &Fixture, recovery_key: &str, args: &[&str]) -> Result<(), String> {
    run_with_recovery_key(site, recovery_key, &[&["ca", "issue"], args].concat())
}

#[test]
fn bare_directory_name_is_relative_to_the_current_directory() {
    let site = Fixture::new();
    let planned_cluster = site.prepare(&[]).unwrap();
    let key = planned_cluster.recovery_key().to_string();
    planned_cluster.write().unwrap();
    issue(&site, &key, &["--admin", "ann", "--out", "new-admin"]).unwrap();
    assert!(site.dir.path().join("new-admin/admin.pem").is_file());
}

#[test]
fn i04_restored_node_keeps_its_identity() {
    let site = Fixture::new();
    let planned_cluster = site.prepare(&[]).unwrap();
    let key = planned_cluster.recovery_key().to_string();
    let plan = planned_cluster.write().unwrap();
    let node = site.config.node("n2").unwrap();
    // The test has not reserved the ports in this cluster file, so the tool must not connect to them.
    let restore = ["node", "restore", "n2", "--new-shelf", "shelf2", "--accept-risk"];
    let conflict_error = run_with_recovery_key(&site, &key, &restore).unwrap_err();
    assert!(
        conflict_error.contains("has the files of n2 already"),
        "{conflict_error}"
    );

    fs::remove_dir_all(&node.state_dir).unwrap();
    let shelf_dir = &node.shelves[1].path;
    fs::create_dir_all(shelf_dir).unwrap();
    fs::set_permissions(&node.state_dir, fs::Permissions::from_mode(0o700)).unwrap();
    fs::write(shelf_dir.join("mail"), "somebody's").unwrap();
    let before = site.all_paths();
    let not_empty_error = run_with_recovery_key(&site, &key, &restore).unwrap_err();
    assert!(not_empty_error.contains("shelf2/mail"), "{not_empty_error}");
    let unknown_shelf_error =
        run_with_recovery_key(&site, &key, &["node", "restore", "n2", "--new-shelf", "shelf9"]).unwrap_err();
    assert!(
        unknown_shelf_error.contains("node n2 has no shelf shelf9"),
        "{unknown_shelf_error}"
    );
    assert_eq!(site.all_paths(), before);

    fs::remove_file(shelf_dir.join("mail")).unwrap();
    run_with_recovery_key(&site, &key, &restore).unwrap();
    assert_eq!(BootstrapPlan::load(&node.state_dir).unwrap(), plan);
    assert!(node.state_dir.join("shelves-made").exists() && !node.shelves[0].path.exists());
    let id = plan.node("n2").unwrap().id;
    let (client, _) = handshake(
        tls::node_client_config(&site.node_credentials("n1")).unwrap(),
        id,
        tls::node_server_config(&site.node_credentials("n2")).unwrap(),
    )
    .unwrap();
    assert_eq!(tls::peer_node(client.peer_certificates().unwrap()).unwrap(), id);
}

#[test]
fn reissued_certificates_identify_the_same_members() {
    let site = Fixture::new();
    let planned_cluster = site.prepare(&[]).unwrap();
    let recovery_key = planned_cluster.recovery_key().to_string();
    let plan = planned_cluster.write().unwrap();
    for (args, name) in [
        (&["--node", "n2"][..], "node"),
        (&["--admin", "ann"], "admin"),
        (&["--service"], "service"),
    ] {
        let out = site.path("new").join(name);
        let args = [args, &["--out", out.to_str().unwrap()]].concat();
        issue(&site, &recovery_key.to_lowercase(), &args).unwrap();
        assert_eq!(mode(&out.join(format!("{name}.key"))), 0o600);
        let second_issue_error = issue(&site, &recovery_key, &args).unwrap_err();
        assert!(
            second_issue_error.contains("exist already and are not overwritten"),
            "{second_issue_error}"
        );
    }
    let load_issued = |name: &str| {
        let files = tls::CertificateFiles::named(&site.path("new").join(name), name);
        tls::Credentials::load(&files, &site.path("new").join(name).join("ca.pem")).unwrap()
    };
    let id = plan.node("n2").unwrap().id;
    let (_, server) = handshake(
        tls::admin_client_config(&load_issued("admin")).unwrap(),
        id,
        tls::admin_server_config(&load_issued("node")).unwrap(),
    )
    .unwrap();
    assert_eq!(tls::peer_admin(server.peer_certificates().unwrap()).unwrap(), "ann");
    let (client, _) = handshake(
        tls::node_client_config(&site.node_credentials("n1")).unwrap(),
        id,
        tls::node_server_config(&load_issued("node")).unwrap(),
    )
    .unwrap();
    assert_eq!(tls::peer_node(client.peer_certificates().unwrap()).unwrap(), id);
    let service = tls::CertificateFiles::named(&site.path("new/service"), "service");
    check_service_certificate(&service, &site.config.service.names, SystemTime::now()).unwrap();
}

#[test]
fn wrong_recovery_key_is_reported_and_issues_nothing() {
    let (site, _) = Fixture::bootstrapped();
    let out = site.path("new");
    let args = ["--node", "n2", "--out", out.to_str().unwrap()];
    let other = bootstrap::RecoveryKey::generate().unwrap().to_string();
    let mistyped = other.replacen(|c| c != '-', if other.starts_with('X') { "Y" } else { "X" }, 1);
    let before = site.all_paths();
    for (key, expected_text) in [
        (
            other.as_str(),
            "the recovery key does not open the key of this cluster's CA",
        ),
        (&mistyped, "a character was mistyped"),
        (
            "ABCD",
            "a recovery key has 36 characters besides dashes and spaces, this has 4",
        ),
        ("", "no recovery key on standard input"),
    ] {
        let error = issue(&site, key, &args).unwrap_err();
        assert!(error.contains(expected_text), "{error}");
    }
    let unknown_node_error = issue(&site, &other, &["--node", "n9", "--out", "x"]).unwrap_err();
    assert!(unknown_node_error.contains("has no node n9"), "{unknown_node_error}");
    assert_eq!(site.all_paths(), before);
}

#[test]
fn expired_node_and_admin_certificates_are_rejected() {
    let (site, plan) = Fixture::bootstrapped();
    let id = plan.node("n1").unwrap().id;
    let name = &site.config.name;
    // The CA is valid for longer than the certificates that it issues.
    let long_ago = SystemTime::now() - Duration::from_secs(11 * 365 * 86_400);
    let authority = bootstrap::Authority::generate(name, long_ago).unwrap();
    let credentials = |file: &str, issued: bootstrap::IssuedCertificate| {
        let files = tls::CertificateFiles::named(site.dir.path(), file);
        fs::write(&files.chain, issued.certificate_pem).unwrap();
        fs::write(&files.key, issued.key_pem).unwrap();
        let root = site.path("expired-ca.pem");
        fs::write(&root, authority.certificate_pem()).unwrap();
        tls::Credentials::load(&files, &root).unwrap()
    };
    let now = SystemTime::now();
    let node = credentials("good-node", authority.node(id, "127.0.0.1", None, now).unwrap());
    let admin = |when| credentials("admin-then", authority.admin(name, when).unwrap());
    let connect = |admin: &tls::Credentials, node: &tls::Credentials| {
        let server = tls::admin_server_config(node).unwrap();
        handshake(tls::admin_client_config(admin).unwrap(), id, server).map(drop)
    };
    connect(&admin(now), &node).unwrap();
    let error = connect(&admin(long_ago), &node).unwrap_err();
    assert!(error.to_string().contains("expired"), "{error}");
    let old_node = credentials("old-node", authority.node(id, "127.0.0.1", None, long_ago).unwrap());
    let error = connect(&admin(now), &old_node).unwrap_err();
    assert!(error.to_string().contains("expired"), "{error}");
}

#[test]
fn new_certificate_supersedes_registered_key_despite_slow_clock() {
    let (site, plan) = Fixture::bootstrapped();
    let (id, now) = (plan.node("n1").unwrap().id, SystemTime::now());
    let authority = bootstrap::Authority::generate(&site.config.name, now).unwrap();
    let entry = |registered_key: Option<&KeyEntry>, when| {
        let issued = authority.node(id, "127.0.0.1", registered_key, when).unwrap();
        let chain = [PemObject::from_pem_slice(issued.certificate_pem.as_bytes()).unwrap()];
        Lineage::from_chain(&chain).unwrap().entry()
    };
    let first = entry(None, now);
    assert!(entry(None, now + Duration::from_millis(1)).rank() > first.rank());
    assert!(entry(Some(&first), now - Duration::from_secs(86_400)).rank() > first.rank());
}
