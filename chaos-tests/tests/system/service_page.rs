//! Tests the service page, the self-test and the mail client settings with curl, openssl and Python.
//!
//! A node caches its measurements for some seconds. Each fault is therefore checked through a node that has not measured yet.

use std::fs;
use std::process::Command;

use chaos_tests::process::{Cluster, PrivateNetwork, Shape};

const HOSTILE_TEXT: &str = "<script>alert(1)</script> & \"more\"";

/// Prints the values of a profile's accounts, and the types of its parts.
const READ_PROFILE: &str = "
import plistlib, sys
parts = plistlib.load(open(sys.argv[1], 'rb'))['PayloadContent']
mail, contacts, _calendars = parts[-3:]
print([part['PayloadType'] for part in parts], mail['EmailAddress'], mail['IncomingMailServerPortNumber'])
print(contacts['CardDAVUsername'], contacts['CardDAVPort'])
";

/// Runs a program that must succeed in the cluster's directory, and returns its output.
fn run(cluster: &Cluster, line: &str, extra_args: &[&str]) -> String {
    let mut words = line.split(' ');
    let mut command = Command::new(words.next().expect("a program"));
    let output = command
        .args(words)
        .args(extra_args)
        .current_dir(cluster.dir())
        .output()
        .expect("it is installed");
    assert!(
        output.status.success(),
        "{line}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// A browser that trusts the cluster's CA, follows redirects, and keeps cookies.
fn curl(cluster: &Cluster, arguments: &[&str]) -> String {
    run(
        cluster,
        "curl -sSL --noproxy * --cacert admin/ca.pem -b cookies -c cookies",
        arguments,
    )
}

fn url(cluster: &Cluster, node: u16, path: &str) -> String {
    format!("https://localhost:{}{path}", cluster.port(node, 443))
}

fn tool(cluster: &Cluster, arguments: &[&str], status: i32) -> String {
    let output = cluster.tool(arguments);
    let output_text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(status), "{output_text}");
    output_text
}

#[track_caller]
fn assert_contains_all(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no {part:?} in {text}");
    }
}

fn autoconfig_serves_settings_without_revealing_accounts(cluster: &Cluster) {
    tool(cluster, &["domain", "add", "second.test"], 0);
    cluster.wait_until_applied();
    let imaps = cluster.port(1, 993);
    let autoconfig = |address: &str| {
        let host = format!("Host: autoconfig.{}", address.split_once('@').expect("an address").1);
        let url = format!(
            "http://127.0.0.1:{}/mail/config-v1.1.xml?emailaddress={address}",
            cluster.port(1, 80)
        );
        curl(cluster, &["-H", &host, &url])
    };
    assert_contains_all(
        &autoconfig("a@Second.test."),
        &["<domain>second.test<", &format!("<port>{imaps}<"), "/dav/</serverURL>"],
    );
    assert!(
        !autoconfig("a@demo.test").contains("STARTTLS"),
        "Evolution would prefer it"
    );
    assert_eq!(autoconfig("user1@demo.test"), autoconfig("nobody@demo.test"));
    assert_contains_all(&autoconfig("a@other.test"), &["no mailboxes for other.test"]);

    let autodiscover = |local: &str, domain: &str| {
        let request =
            format!("<Autodiscover><Request><EMailAddress>{local}@{domain}</EMailAddress></Request></Autodiscover>");
        let url = format!("http://localhost:{}/Autodiscover/Autodiscover.xml", cluster.port(1, 80));
        curl(cluster, &["-d", &request, &url]).replace(local, "NAME")
    };
    assert_contains_all(
        &autodiscover("nobody", "second.test"),
        &["<LoginName>NAME@second.test<", &format!("<Port>{imaps}<")],
    );
    assert_eq!(autodiscover("user1", "demo.test"), autodiscover("nobody", "demo.test"));
    assert_contains_all(&autodiscover("nobody", "other.test"), &["<ErrorCode>500<"]);

    let profile = url(cluster, 1, "/mail.mobileconfig?emailaddress=%3Cr%26d@second.test");
    curl(
        cluster,
        &["-o", "signed", &profile, "-o", "ca.crt", &url(cluster, 1, "/ca.crt")],
    );
    run(
        cluster,
        "openssl cms -verify -inform DER -in signed -CAfile admin/ca.pem -purpose any -out profile",
        &[],
    );
    assert_eq!(
        run(cluster, "python3 -c", &[READ_PROFILE, "profile"]),
        format!(
            "['com.apple.security.root', 'com.apple.mail.managed', 'com.apple.carddav.account', 'com.apple.caldav.account'] \
             <r&d@second.test {imaps}\n\
             <r&d@second.test {}\n",
            cluster.port(1, 443)
        )
    );
}

fn the_page_shows_a_blocked_port_and_an_announcement_as_text(cluster: &Cluster, network: &PrivateNetwork) {
    assert_contains_all(&tool(cluster, &["selftest"], 0), &["on site only", "leads to TLS"]);
    let output = cluster.tool(&["selftest", "--json"]);
    let report: serde_json::Value = serde_json::from_slice(&output.stdout).expect("it is JSON");
    let checks = report["checks"].as_array().expect("a list");
    let is_served = |check: &serde_json::Value| check["service"] == "sharing" && check["state"] == "ok";
    assert!(checks.iter().any(is_served), "{report}");
    tool(cluster, &["announce", "\u{1b}[2J"], 1);
    tool(cluster, &["announce", HOSTILE_TEXT], 0);
    cluster.wait_until_applied();
    network.refuse(cluster.port(2, 993));
    let page = curl(cluster, &["-i", "--http2", &url(cluster, 1, "/")]);
    let finding = format!("Port {} of server n2: the connection is refused.", cluster.port(2, 993));
    assert_contains_all(
        &page,
        &[
            "HTTP/2 200",
            "cache-control: no-store",
            "closed at n2",
            &finding,
            "alert(1)",
            "Address book (LDAP): <span class=\"good\">works",
            "<code>dc=demo,dc=test</code>",
            "Contacts (CardDAV): <span class=\"good\">works",
            "Calendars (CalDAV): <span class=\"good\">works",
            &format!("<code>{}</code>", url(cluster, 1, "/dav/")),
        ],
    );
    assert!(!page.contains("<script"), "{page}");
    let sum = run(
        cluster,
        "openssl x509 -in ca.crt -inform DER -noout -fingerprint -sha256",
        &[],
    );
    assert_contains_all(&page, &[sum.trim().split_once('=').expect("a value").1]);
    assert_contains_all(&tool(cluster, &["selftest"], 3), &["closed at n2", &finding]);
    cluster.nodes().for_each(|node| network.refuse(cluster.port(node, 25)));
    assert_contains_all(&tool(cluster, &["selftest", "--json"], 4), &[r#""verdict": "down""#]);
    network.heal();
    tool(cluster, &["announce", "--withdraw", "1"], 0);
    tool(cluster, &["announce", "--withdraw", "1"], 1);
    cluster.wait_until_applied();
    assert!(!curl(cluster, &[&url(cluster, 1, "/")]).contains("alert(1)"));
}

fn other_servers_get_the_mta_sts_policy_and_the_selftest_compares_it(cluster: &mut Cluster) {
    let shown = cluster
        .line("MTA-STS policy: ")
        .replace("MTA-STS policy: curl", "curl -i --noproxy '*'");
    assert_contains_all(
        &run(cluster, "sh -c", &[&shown]),
        &[
            "content-type: text/plain",
            "\r\n\r\nversion: STSv1\r\nmode: enforce\r\nmx: mx.mail.demo.test\r\n",
        ],
    );
    let other_host = url(cluster, 1, "/.well-known/mta-sts.txt");
    assert_contains_all(&curl(cluster, &["-i", &other_host]), &[" 404", "no MTA-STS policy"]);
    let metrics = curl(cluster, &[&format!("http://127.0.0.1:{}/metrics", cluster.port(1, 91))]);
    assert_contains_all(&metrics, &["holdfast_mta_sts_requests_total{result=\"served\"} 1\n"]);
    assert_contains_all(&tool(cluster, &["selftest"], 0), &["TLS policy (MTA-STS)"]);
    let original_config = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    for (old, new, finding) in [
        (
            "\"enforce\"",
            "'testing'",
            "another MTA-STS policy than the cluster file",
        ),
        (
            "[\"demo.test\"]",
            "['demo.test', 'second.test']",
            "lacks a name that MTA-STS needs",
        ),
    ] {
        fs::write(cluster.file(), original_config.replace(old, new)).expect("it can be changed");
        assert_contains_all(&tool(cluster, &["selftest"], 3), &[finding]);
    }
    fs::write(cluster.file(), original_config).expect("it can be changed");
}

fn cluster_ca_certificate_is_a_fault_when_acme_is_configured(cluster: &Cluster) {
    let original_config = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    let acme_config = format!("{original_config}\n[acme]\ndirectory = 'https://ca.demo.test/directory'\n");
    fs::write(cluster.file(), acme_config).expect("it can be changed");
    assert_contains_all(
        &tool(cluster, &["selftest"], 4),
        &["the certificate is from an unknown authority"],
    );
    fs::write(cluster.file(), original_config).expect("it can be changed");
}

fn disabled_port_is_verified_closed(cluster: &Cluster, network: &PrivateNetwork) {
    let original_config = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    let disabled_config = original_config.replace("state_dir", "listeners.pop3.enabled = false\nstate_dir");
    fs::write(cluster.file(), disabled_config).expect("it can be changed");
    assert_contains_all(&tool(cluster, &["selftest"], 3), &["open by mistake"]);
    cluster.nodes().for_each(|node| network.refuse(cluster.port(node, 110)));
    assert_contains_all(&tool(cluster, &["selftest"], 0), &["closed on purpose"]);
    network.heal();
    fs::write(cluster.file(), original_config).expect("it can be changed");
}

fn webmail_works_or_lacks_only_its_files(cluster: &Cluster) {
    let output = cluster.tool(&["selftest"]);
    let table = String::from_utf8_lossy(&output.stdout);
    let lacks_files = table.contains("the files of webmail are not installed");
    assert_contains_all(&table, &["Webmail"]);
    assert_eq!(output.status.code(), Some(if lacks_files { 3 } else { 0 }), "{table}");
}

fn nodes_may_request_only_reports_from_each_other(cluster: &Cluster) {
    let status = |call: &str| {
        let url = format!("https://127.0.0.1:{}/v1/{call}", cluster.port(2, 90));
        let as_n1 = ["--cert", "n1/node.pem", "--key", "n1/node.key", "-o", "/dev/null"];
        curl(
            cluster,
            &[&as_n1[..], &["-d", "{}", "-w", "%{http_code}", &url]].concat(),
        )
    };
    assert_eq!([status("node"), status("account/list")], ["200", "404"]);
}

fn users_and_a_signed_in_administrator_see_a_node_that_is_down(cluster: &mut Cluster) {
    let status = |path: &str| {
        curl(
            cluster,
            &["-o", "/dev/null", "-w", "%{http_code}", &url(cluster, 2, path)],
        )
    };
    assert_eq!([status("/admin"), status("/admin/sign-in?pass=AAAA")], ["403", "403"]);
    let link = tool(cluster, &["sign-in"], 0);
    assert_contains_all(
        &curl(cluster, &[link.trim()]),
        &["n3/shelf2", "any one node", "No mail waits", "founder"],
    );
    cluster.stop_node(3);
    cluster.wait_for_leaders();
    let admin = curl(cluster, &[&url(cluster, 2, "/admin")]);
    assert_contains_all(&admin, &["n1/shelf1", "n3/shelf1 (down)", "no loss of a node"]);
    cluster.wait_for_events(&[], &["node-stops"]);
    let page = curl(cluster, &[&url(cluster, 2, "/")]);
    assert_contains_all(
        &page,
        &["Mail works", "Server n3 does not answer.", "Server n3 was shut down"],
    );
    assert!(!page.contains("shelf"), "{page}");
    let sign_out_response = curl(cluster, &["-i", "-d", "", &url(cluster, 2, "/admin/sign-out")]);
    assert_contains_all(&sign_out_response, &["set-cookie: __Host-pass=; Max-Age=0;"]);
}

fn an_owner_makes_an_app_password_that_the_administrator_revokes(cluster: &Cluster) {
    let form = "address=user2@demo.test&password=demo&action=make&name=phone";
    let page = curl(cluster, &["-d", form, &url(cluster, 1, "/account")]);
    let (_, rest) = page.split_once("\"secret\">").expect("the page shows it");
    let user = format!("user2@demo.test:{}", rest.split_once('<').expect("its end").0);
    let imaps = format!("imaps://localhost:{}/", cluster.port(2, 993));
    assert_contains_all(&curl(cluster, &["-u", &user, &imaps]), &["INBOX"]);
    let list = ["account", "app-password", "list", "user2@demo.test", "--json"];
    assert_contains_all(&tool(cluster, &list, 0), &["\"phone\"", "made_ms"]);
    let revoke = ["account", "app-password", "revoke", "user2@demo.test", "phone"];
    tool(cluster, &revoke, 0);
    assert_contains_all(&tool(cluster, &revoke, 1), &["has no app password"]);
    let without_scram = tool(cluster, &["account", "list", "--without-scram", "--json"], 0);
    assert_eq!(without_scram.trim(), "[]");
}

/// Starts a cluster in a private network, unless this machine has no namespaces. Each test has its own thread, and the network
/// ends with that thread.
fn start_in_private_network(start: fn(Shape) -> Cluster) -> Option<(Cluster, PrivateNetwork)> {
    let network = PrivateNetwork::enter_or_skip()?;
    Some((start(Shape::SMALL), network))
}

#[test]
fn i33_service_page_and_selftest_report_client_visible_state() {
    // The events of a copy would already say that n3 was shut down.
    let Some((mut cluster, network)) = start_in_private_network(Cluster::bootstrap) else {
        return;
    };
    let file_with_webmail = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    cluster.remove_webmail_from_file();
    autoconfig_serves_settings_without_revealing_accounts(&cluster);
    an_owner_makes_an_app_password_that_the_administrator_revokes(&cluster);
    the_page_shows_a_blocked_port_and_an_announcement_as_text(&cluster, &network);
    fs::write(cluster.file(), file_with_webmail).expect("it can be changed");
    nodes_may_request_only_reports_from_each_other(&cluster);
    users_and_a_signed_in_administrator_see_a_node_that_is_down(&mut cluster);
}

#[test]
fn selftest_compares_the_service_with_the_cluster_file() {
    let Some((mut cluster, network)) = start_in_private_network(Cluster::start) else {
        return;
    };
    let file_with_webmail = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    cluster.remove_webmail_from_file();
    tool(&cluster, &["domain", "add", "second.test"], 0);
    other_servers_get_the_mta_sts_policy_and_the_selftest_compares_it(&mut cluster);
    cluster_ca_certificate_is_a_fault_when_acme_is_configured(&cluster);
    disabled_port_is_verified_closed(&cluster, &network);
    fs::write(cluster.file(), file_with_webmail).expect("it can be changed");
    webmail_works_or_lacks_only_its_files(&cluster);
}
