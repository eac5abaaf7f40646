//! Tests of the cluster file: the meaning of valid files, and the errors for invalid ones.

use std::path::Path;

use cluster_config::limits::{
    DELIVERY_LOG_DAYS_DEFAULT, GROUPS_DEFAULT, MESSAGE_BYTES_DEFAULT, MESSAGE_SIZE_LIMIT_MIN_BYTES,
};
use cluster_config::{ClusterConfig, ConfigError, Listener, LmtpSocket, MailRole, Problem, SyntaxChecks};
use mail_model::limits::MESSAGE_BYTES_MAX;

const SYNTAX: SyntaxChecks = SyntaxChecks {
    dn: |text| ldap_tree::Dn::parse(text).map(drop).map_err(|error| error.to_string()),
    ..SyntaxChecks::NONE
};

/// Two machines; line numbers below count from `[cluster]` as 1.
pub(crate) const TWO_NODES: &str = r#"[cluster]
name = "example"

[service]
names = ["mail.example.org", "imap.example.org"]

[[node]]
name = "n1"
host = "n1.example.org"
state_dir = "/var/lib/holdfast"

[[node.shelf]]
name = "sun0"
path = "/srv/sun0"
labels = { enclosure = "sun", rack = "r1" }

[[node.shelf]]
name = "sun1"
path = "/srv/sun1"

[[node]]
name = "n2"
host = "192.0.2.2"
state_dir = "state"
lmtp_socket = "run/lmtp"
lmtp_socket_group = "postfix"

[node.listeners]
pop3 = { enabled = false }
smtp = { port = 2525 }
imap = { bind = ["192.0.2.2", "2001:db8::2"] }

[[node.shelf]]
name = "sun0"
path = "../shelves/./a"
"#;

pub(crate) fn parse(text: &str) -> Result<ClusterConfig, ConfigError> {
    ClusterConfig::parse(Path::new("/etc/holdfast/cluster.toml"), text, SYNTAX)
}

pub(crate) fn problems(text: &str) -> Vec<Problem> {
    match parse(text) {
        Err(ConfigError::Problems { problems, .. }) => problems,
        other => panic!("{other:?} for\n{text}"),
    }
}

#[test]
fn valid_file_is_parsed_with_expected_values() {
    let config = parse(TWO_NODES).unwrap();
    assert_eq!((config.groups, config.replication), (GROUPS_DEFAULT, 3));
    assert_eq!(config.limits.message_bytes_max, MESSAGE_BYTES_DEFAULT);
    assert_eq!(config.limits.delivery_log_days, DELIVERY_LOG_DAYS_DEFAULT);
    assert_eq!(config.limits.removed_mail_days, 30);
    assert_eq!(config.limits.shelf_full_percent, 95);
    assert_eq!(config.limits.shelf_probation_s, 60);
    assert_eq!(config.limits.connections_per_client_max, 256);
    assert_eq!(config.service.names[0].as_str(), "mail.example.org");
    assert_eq!(config.admin_dir, Path::new("/etc/holdfast/admin"));
    assert!(config.service.lmtp_from.contains("127.0.0.1".parse().unwrap()));
    assert!(
        !config
            .service
            .plaintext_passwords_from
            .contains("192.0.2.1".parse().unwrap())
    );

    assert_eq!(config.service.proxy_from.iter().count(), 0, "nobody is believed");

    let n1 = config.node("n1").unwrap();
    assert_eq!(n1.shelves[0].labels.enclosure.as_deref(), Some("sun"));
    let disabled = Listener::ALL
        .into_iter()
        .filter(|listener| !n1.listeners.contains_key(listener));
    assert!(
        disabled.eq([
            Listener::ManageSieve,
            Listener::Ldap,
            Listener::Ldaps,
            Listener::Http,
            Listener::Https,
            Listener::Dns
        ]),
        "an old file opens no new port"
    );
    let lmtp = &n1.listeners[&Listener::Lmtp];
    assert!(lmtp.port == 24 && lmtp.bind.iter().all(std::net::IpAddr::is_loopback));
    assert_eq!(
        n1.listeners[&Listener::Smtp].bind,
        ["0.0.0.0".parse::<std::net::IpAddr>().unwrap()]
    );

    let n2 = config.node("n2").unwrap();
    assert_eq!(n2.state_dir, Path::new("/etc/holdfast/state"));
    assert_eq!(n2.shelves[0].path, Path::new("/etc/shelves/a"));
    let socket = LmtpSocket {
        path: "/etc/holdfast/run/lmtp".into(),
        group: Some("postfix".to_owned()),
    };
    assert_eq!(n2.lmtp_socket, Some(socket));
    assert!(!n2.listeners.contains_key(&Listener::Pop3));
    assert_eq!(n2.listeners[&Listener::Smtp].port, 2525);
    assert_eq!(n2.listeners[&Listener::Imap].bind.len(), 2);

    let peers: Vec<_> = config.peers_of(&n1.name).collect();
    assert_eq!(
        (peers.len(), peers[0].host.as_str(), peers[0].port),
        (1, "192.0.2.2", 900)
    );
}

#[test]
fn bind_address_that_another_one_includes_is_bound_once() {
    for (written, expected) in [
        (r#""0.0.0.0", "127.0.0.1""#, "[0.0.0.0]"),
        (r#""127.0.0.1", "::1", "0.0.0.0""#, "[::1, 0.0.0.0]"),
        (r#""::", "192.0.2.2", "::1", "192.0.2.2""#, "[::, 192.0.2.2]"),
    ] {
        let config = parse(&TWO_NODES.replace(r#""192.0.2.2", "2001:db8::2""#, written)).unwrap();
        let bind = &config.node("n2").unwrap().listeners[&Listener::Imap].bind;
        assert_eq!(format!("{bind:?}"), expected);
    }
}

#[test]
fn role_name_falls_back_to_the_first_service_name() {
    let file_with = |lines: &str| TWO_NODES.replacen("[service]", &format!("[service]\n{lines}"), 1);
    let roles = "smtp_names = [\"SMTP.example.org.\", \"old.example.org\"]\npop_names = [\"old.example.org\"]";
    let service = parse(&file_with(roles)).unwrap().service;
    let announced = MailRole::ALL.map(|role| service.name_for(role).as_str());
    assert_eq!(
        announced,
        [
            "smtp.example.org",
            "mail.example.org",
            "old.example.org",
            "mail.example.org"
        ]
    );
    let all = Vec::from_iter(service.all_names().iter().map(ToString::to_string));
    assert_eq!(
        all,
        ["mail", "imap", "smtp", "old"].map(|name| format!("{name}.example.org"))
    );

    let errors = problems(&file_with(
        "imap_names = [\"Imap.example.org\"]\npop_names = [\"p op\"]",
    ));
    let errors = Vec::from_iter(
        errors
            .iter()
            .map(|problem| format!("{}: {}", problem.key, problem.description)),
    );
    let expected = [
        "service: imap_names: imap.example.org is listed twice",
        "service: pop_names: \"p op\" is not a host name",
    ];
    assert_eq!(errors, expected);
}

#[test]
fn fast_disk_has_a_directory_for_each_shelf_outside_all_shelves() {
    let file_with =
        |line: &str| TWO_NODES.replacen("path = \"/srv/sun1\"", &format!("path = \"/srv/sun1\"\n{line}"), 1);
    let shelves = parse(&file_with("fast_disk = \"/ssd/\""))
        .unwrap()
        .nodes
        .remove(0)
        .shelves;
    assert_eq!(
        [shelves[0].fast_dir(), shelves[1].fast_dir()],
        [None, Some("/ssd/sun1".into())]
    );
    for (line, expected) in [
        ("fast_disk = \"/srv/sun0\"", "lies inside"),
        ("fast_disk = \"/srv\"", "is also used by"),
        ("fast_disk = \"\"", "empty or too long"),
        ("labels = { fast_disk = \"/ssd\" }", "is not a label"),
    ] {
        let found = format!("{:?}", problems(&file_with(line)));
        assert!(found.contains(expected), "{found}");
    }
}

#[test]
fn dns_listener_requires_a_zone() {
    let port = |text: &str| {
        parse(text).unwrap().nodes[0]
            .listeners
            .get(&Listener::Dns)
            .map(|at| at.port)
    };
    assert_eq!(port(TWO_NODES), None);
    assert_eq!(
        port(&TWO_NODES.replacen("[service]", "[service]\nzone = \"mail.example.org\"", 1)),
        Some(53)
    );
}

#[test]
fn invalid_zones_and_public_addresses_are_rejected() {
    let cases = [
        ("[service]", "zone = \"org\"", "org cannot be delegated"),
        (
            "[service]",
            "zone = \"Example.org.\"",
            "it is inside the zone example.org",
        ),
        ("[node.listeners]", "dns = { port = 5353 }", "there is no zone"),
        ("[service]", "dnsbl_from = ['::1']", "there is no zone"),
        ("[service]", "dnsbl_from = []", "nobody could query the lists"),
        ("[service]", "dnsbl_from = ['0.0.0.0/0']", "match everyone"),
        (
            "[service]",
            "zone = 'z.example.org'\ndnsbl_from = ['::1']\npop_names = ['wl.z.example.org']",
            "would hide the name wl.z.example.org",
        ),
        (
            "[service]",
            "floating_addresses = [\"192.0.2.2\"]",
            "192.0.2.2 is an address of node n2",
        ),
        (
            "[service]",
            "floating_addresses = [\"192.0.2.9\"]",
            "imap would not listen at the floating address",
        ),
        (
            "[service]",
            "floating_addresses = [\"2001:db8::9\"]",
            "smtp would not listen at the floating address",
        ),
        (
            "[service]",
            "floating_addresses = [\"192.0.2.9/24\"]",
            "invalid IP address",
        ),
        (
            "[[node]]",
            "public_addresses = [\"::\"]",
            "clients cannot connect to ::",
        ),
        (
            "[[node]]",
            "public_addresses = [\"192.0.2.1\", \"::ffff:192.0.2.1\"]",
            "192.0.2.1 is listed twice",
        ),
    ];
    for (table, line, expected) in cases {
        let errors = problems(&TWO_NODES.replacen(table, &format!("{table}\n{line}"), 1));
        assert!(
            errors.iter().any(|problem| problem.description.contains(expected)),
            "{line}: {errors:?}"
        );
    }
}

#[test]
fn message_size_limit_is_capped_at_the_storage_maximum() {
    let allow = |bytes: u64| parse(&format!("{TWO_NODES}\n[limits]\nmessage_bytes_max = {bytes}\n"));
    let config = allow(MESSAGE_BYTES_MAX).unwrap();
    assert_eq!(config.limits.message_bytes_max, MESSAGE_BYTES_MAX);
    assert!(allow(MESSAGE_BYTES_MAX + 1).is_err());
    let page = include_str!("../../../docs/admin/cluster-file.md");
    let (low, high) = (MESSAGE_SIZE_LIMIT_MIN_BYTES >> 20, MESSAGE_BYTES_MAX >> 20);
    assert!(page.contains(&format!("largest message, in bytes, {low} MiB to {high} MiB")));
}

#[test]
fn each_error_is_reported_at_its_line() {
    // (original text, replacement, line, part of the message)
    let cases: &[(&str, &str, usize, &str)] = &[
        (
            "name = \"example\"",
            "name = \"Ex ample\"",
            2,
            "cluster: name: \"Ex ample\" is not a name; use 1 to 32",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\nid = \"7\"",
            3,
            "cluster: id: \"7\" is not an id",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\ngroups = 0",
            3,
            "cluster: groups: 0 is out of bounds; choose a number",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\nreplication = 2",
            3,
            "two replicas survive no loss",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\nreplication = 5",
            3,
            "5 replicas are not supported; choose 1 or 3",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\ngruops = 3",
            3,
            "unknown field `gruops`",
        ),
        ("name = \"example\"", "name = 7", 2, "invalid type"),
        ("name = \"example\"\n", "", 1, "missing field `name`"),
        (
            "[cluster]",
            "[cluster",
            1,
            "docs/admin/cluster-file.md in Holdfast's repository has every key",
        ),
        (
            "\"mail.example.org\", ",
            "\"mail example\", ",
            5,
            "\"mail example\" is not a host name",
        ),
        (
            "\"mail.example.org\", ",
            "\"x.node.holdfast\", ",
            5,
            "names that end with .holdfast are reserved for nodes",
        ),
        (
            "\"mail.example.org\", ",
            "\"imap.example.org\", ",
            5,
            "imap.example.org is listed twice",
        ),
        (
            "[\"mail.example.org\", \"imap.example.org\"]",
            "[]",
            5,
            "service: names: there is none",
        ),
        (
            "names =",
            "certificate = \"a.pem\"\nnames =",
            5,
            "there is a certificate but no key; add service.key",
        ),
        (
            "names =",
            "key = \"a.key\"\nnames =",
            5,
            "there is a key but no certificate",
        ),
        (
            "names =",
            "lmtp_from = [\"0.0.0.0/0\"]\nnames =",
            5,
            "match everyone; list only the networks that need access",
        ),
        (
            "names =",
            "proxy_from = [\"0.0.0.0/0\"]\nnames =",
            5,
            "match everyone; list only the networks that need access",
        ),
        (
            "names =",
            "plaintext_passwords_from = [\"::/1\", \"8000::/1\"]\nnames =",
            5,
            "match everyone",
        ),
        (
            "names =",
            "lmtp_from = [\"10.0.0.1/8\"]\nnames =",
            5,
            "the network is 10.0.0.0/8",
        ),
        (
            "names =",
            "lmtp_from = [\"lan\"]\nnames =",
            5,
            "\"lan\" is not a network; write networks as",
        ),
        (
            "[[node]]\nname = \"n1\"",
            "[limits]\nmessage_bytes_max = 10\n[[node]]\nname = \"n1\"",
            8,
            "10 is out of bounds",
        ),
        (
            "[[node]]\nname = \"n1\"",
            "[limits]\ndelivery_log_days = 0\n[[node]]\nname = \"n1\"",
            8,
            "0 is out of bounds",
        ),
        (
            "[[node]]\nname = \"n1\"",
            "[limits]\nremoved_mail_days = 0\n[[node]]\nname = \"n1\"",
            8,
            "0 is out of bounds",
        ),
        (
            "[[node]]\nname = \"n1\"",
            "[limits]\nconnections_per_client_max = 0\n[[node]]\nname = \"n1\"",
            8,
            "0 is out of bounds",
        ),
        (
            "[[node]]\nname = \"n1\"",
            "[limits]\nshelf_full_percent = 100\n[[node]]\nname = \"n1\"",
            8,
            "100 is out of bounds; choose a number from 50 to 99",
        ),
        (
            "[[node]]\nname = \"n1\"",
            "[limits]\npurge_days = 0\n[[node]]\nname = \"n1\"",
            8,
            "0 is out of bounds; choose a number from 1 to 365",
        ),
        ("name = \"n1\"", "name = \"-n1\"", 8, "node -n1: name"),
        ("name = \"n1\"", "name = \"n2\"", 22, "two nodes are called n2"),
        (
            "name = \"n1\"",
            "name = \"n1\"\nid = \"x\"",
            9,
            "node n1: id: \"x\" is not an id",
        ),
        (
            "host = \"n1.example.org\"",
            "host = \"0.0.0.0\"",
            9,
            "0.0.0.0 is not a reachable address",
        ),
        (
            "host = \"n1.example.org\"",
            "host = \"n1 a\"",
            9,
            "\"n1 a\" is neither a host name nor an address",
        ),
        (
            "host = \"n1.example.org\"",
            "host = \"n1\"\nbase_port = 65000",
            10,
            "base_port 65000 leaves no port",
        ),
        (
            "host = \"n1.example.org\"",
            "host = \"n1\"\nbase_port = 66000",
            10,
            "invalid value",
        ),
        (
            "host = \"n1.example.org\"",
            "host = \"n1\"\nbind = [\"eth0\"]",
            10,
            "node n1: bind",
        ),
        (
            "host = \"n1.example.org\"",
            "host = \"n1\"\nbind = []",
            10,
            "there is no address",
        ),
        (
            "pop3 =",
            "pop4 =",
            29,
            "there is no listener pop4; valid listeners are smtp, lmtp",
        ),
        (
            "{ port = 2525 }",
            "{ port = 0 }",
            30,
            "node n2: listeners: smtp: port 0",
        ),
        (
            "{ port = 2525 }",
            "{ port = 587 }",
            22,
            "port 587 is also used by smtp on node n2",
        ),
        ("{ port = 2525 }", "{ prot = 587 }", 30, "unknown field `prot`"),
        (
            "pop3 = { enabled",
            "quic = { enabled",
            22,
            "a node without its QUIC listener",
        ),
        (
            "lmtp_socket = \"run/lmtp\"",
            &long_socket(),
            25,
            "is too long for a socket",
        ),
        ("lmtp_socket = \"run/lmtp\"\n", "", 25, "there is no lmtp_socket"),
        (
            "group = \"postfix\"",
            "group = \"post fix\"",
            26,
            "\"post fix\" is not the name of a group",
        ),
        ("name = \"sun1\"", "name = \"sun0\"", 18, "two shelves are called sun0"),
        ("name = \"sun1\"", "name = \"Sun\"", 18, "\"Sun\" is not a name"),
        (
            "path = \"/srv/sun1\"",
            "path = \"/srv/sun0\"",
            19,
            "/srv/sun0 is also used by node n1: shelf sun0: path",
        ),
        (
            "path = \"/srv/sun1\"",
            "path = \"/srv/sun0/x\"",
            19,
            "/srv/sun0/x lies inside node n1: shelf sun0: path",
        ),
        (
            "path = \"/srv/sun1\"",
            "path = \"/srv\"",
            19,
            "/srv contains node n1: shelf sun0: path",
        ),
        (
            "path = \"/srv/sun1\"",
            "path = \"/var/lib\"",
            19,
            "/var/lib contains node n1: state_dir",
        ),
        (
            "path = \"/srv/sun1\"",
            "path = \"/\"",
            19,
            "it is the root of the file system",
        ),
        (
            "lmtp_socket = \"run/lmtp\"",
            "lmtp_socket = \"../shelves/a/s\"",
            25,
            "/etc/shelves/a/s lies inside node n2: shelf sun0: path",
        ),
        ("rack = \"r1\"", "rak = \"r1\"", 15, "unknown field `rak`"),
        (
            "host = \"n1.example.org\"",
            "host = \"a.node.holdfast\"",
            9,
            "are reserved for certificates",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\nadmin_dir = \"/srv/sun0/a\"",
            3,
            "/srv/sun0/a belongs to sun0",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\nrefused_admins = [\"Ann Smith\"]",
            3,
            "cluster: refused_admins: \"Ann Smith\" is not a name",
        ),
        (
            "name = \"example\"",
            "name = \"a\"\nadmin_dir = \"state\"",
            3,
            "/etc/holdfast/state belongs to n2",
        ),
    ];
    for (original, replacement, line, message) in cases {
        assert!(TWO_NODES.contains(original), "{original:?} is not in the file");
        let text = TWO_NODES.replacen(original, replacement, 1);
        let errors = problems(&text);
        let shown = errors
            .iter()
            .map(|problem| format!("{:?} {problem}", problem.line))
            .collect::<Vec<_>>();
        assert!(
            errors
                .iter()
                .any(|problem| problem.line == Some(*line) && problem.to_string().contains(message)),
            "{replacement:?} should give line {line}, {message:?}, but gives {shown:#?}"
        );
    }
}

fn long_socket() -> String {
    format!("lmtp_socket = \"/{}\"", "x".repeat(200))
}

#[test]
fn shelf_in_state_dir_and_same_layout_on_other_hosts_are_valid() {
    let inside = TWO_NODES
        .replace("../shelves/./a", "state/shelf1")
        .replace("state_dir = \"state\"", "state_dir = \"/var/lib/holdfast\"");
    parse(&inside).unwrap();
}

#[test]
fn nodes_on_one_host_must_not_share_ports_paths_or_ids() {
    let id = "id = \"00112233-4455-6677-8899-aabbccddeeff\"\nhost = \"192.0.2.2\"";
    let same = TWO_NODES.replace("host = \"n1.example.org\"", id).replace(
        "host = \"192.0.2.2\"\nstate_dir = \"state\"",
        &format!("{id}\nstate_dir = \"/var/lib/holdfast\""),
    );
    let errors: Vec<String> = problems(&same).iter().map(ToString::to_string).collect();
    assert_eq!(errors.len(), 2, "{errors:#?}");
    assert!(
        errors[0].starts_with("node n2: id: node n1 has the same id"),
        "{errors:#?}"
    );
    let one_cause = "node n2: host: node n1 is on 192.0.2.2 too, and uses the same 9 ports, /var/lib/holdfast; ";
    assert!(errors[1].starts_with(one_cause), "{errors:#?}");
    let apart = same.replacen("host = \"192.0.2.2\"\n", "host = \"192.0.2.2\"\nbase_port = 2500\n", 1);
    let errors: Vec<String> = problems(&apart)
        .into_iter()
        .map(|problem| problem.description)
        .collect();
    assert_eq!(
        errors[1..],
        [
            "/var/lib/holdfast is also used by node n1: state_dir",
            "port 2525 is also used by smtp on node n1"
        ]
    );
}

#[test]
fn all_invalid_keys_are_reported_once_in_one_run() {
    let text = TWO_NODES
        .replace("name = \"example\"", "name = 7")
        .replace("host =", "hots =")
        .replace("rack", "rak")
        .replace("path = \"/srv/sun1\"", "")
        .replace("port =", "prot =");
    let errors = problems(&format!("{text}[limit]\na = 1\n"));
    let lines: Vec<usize> = errors.iter().filter_map(|problem| problem.line).collect();
    assert_eq!(lines, [2, 9, 15, 17, 23, 30, 36], "{errors:#?}");
}

#[test]
fn syntax_errors_identify_typographic_characters() {
    for (plain, pasted, line, name) in [
        ("\"n1\"", "\u{201c}n1\u{201d}", 8, "a curly quotation mark (U+201C)"),
        ("host = ", "host\u{a0}= ", 9, "a no-break space (U+00A0)"),
    ] {
        let errors = problems(&TWO_NODES.replace(plain, pasted));
        let errors: Vec<_> = errors
            .into_iter()
            .map(|problem| (problem.line, problem.description))
            .collect();
        assert_eq!(errors, [(Some(line), format!("this line has {name}"))]);
    }
    parse(&format!("# \u{201c}ours\u{201d}\n{TWO_NODES}")).unwrap();
}

#[test]
fn all_problems_are_reported_in_file_order() {
    let text = TWO_NODES
        .replace("\"example\"", "\"\"")
        .replace("n1.example.org", "")
        .replace("/srv/sun1", "/srv/sun0")
        .replace("2525", "0");
    let lines: Vec<Option<usize>> = problems(&text).iter().map(|problem| problem.line).collect();
    // The host is invalid, so its node is not compared with other nodes. The other problems are still reported.
    assert_eq!(lines, [Some(2), Some(9), Some(30)]);
    let shown = parse(&text).unwrap_err().to_string();
    assert_eq!(shown.lines().count(), 4);
    assert!(shown.starts_with("3 problems in the cluster file:\n"), "{shown}");
    assert!(
        shown
            .lines()
            .skip(1)
            .all(|line| line.starts_with("/etc/holdfast/cluster.toml:")),
        "{shown}"
    );
}

#[test]
fn cluster_without_nodes_or_shelves_is_rejected() {
    let (head, _) = TWO_NODES.split_once("[[node]]").unwrap();
    assert!(
        problems(head)[0]
            .to_string()
            .contains("node: the cluster has 0 nodes; write one [[node]] table")
    );
    let (without_shelves, _) = TWO_NODES.split_once("[[node.shelf]]").unwrap();
    assert!(
        problems(without_shelves)[0]
            .to_string()
            .contains("the node has 0 shelves; write one [[node.shelf]] table")
    );
    let (one_shelf, _) = TWO_NODES.split_once("[[node.shelf]]\nname = \"sun1\"").unwrap();
    assert_eq!(parse(one_shelf).unwrap().replication, 1);
    let three_replicas = one_shelf.replace("name = \"example\"", "name = \"example\"\nreplication = 3");
    assert!(
        problems(&three_replicas)[0]
            .to_string()
            .contains("3 replicas need 3 shelves, there are 1")
    );
}

#[test]
fn read_error_names_the_file() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("cluster.toml");
    let error = ClusterConfig::load(&file, SYNTAX).unwrap_err();
    assert!(
        matches!(&error, ConfigError::Read { .. }) && error.to_string().contains("cluster.toml"),
        "{error}"
    );
    std::fs::write(&file, TWO_NODES).unwrap();
    assert_eq!(ClusterConfig::load(&file, SYNTAX).unwrap().file, file);
    std::fs::write(&file, [0xff]).unwrap();
    assert!(matches!(
        ClusterConfig::load(&file, SYNTAX),
        Err(ConfigError::Read { .. })
    ));
}
