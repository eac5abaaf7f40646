//! The servers that mail clients are told to use.

mod apple;
mod autoconfig;
mod autodiscover;

use std::path::Path;

use cluster_config::ClusterConfig;
use web::settings::{DavServer, Server, calendar_server, contacts_server, servers};

/// The servers of a node whose HTTPS port is 8443.
pub(super) fn servers_of_site(has_dav: bool) -> (Vec<Server>, [Option<DavServer>; 2]) {
    let file = format!(
        "cluster.name = 'c'\nservice = {{ names = ['mail.a.org'], web = true, carddav = {has_dav}, calendars = {has_dav} }}\n\
         [[node]]\nname = 'n1'\nhost = 'h'\nstate_dir = 's'\nshelf = [{{ name = 'a', path = 'a' }}]\n\
         listeners.https.port = 8443"
    );
    let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), &file, cluster_config::SyntaxChecks::NONE).unwrap();
    let node = &config.nodes[0];
    let of_dav = [contacts_server(&config, node), calendar_server(&config, node)];
    (servers(&config.service, node), of_dav)
}

#[test]
fn i21_clients_get_role_host_names_and_only_enabled_ports() {
    let file = r#"
        cluster = { name = "c" }
        service = { names = ["mail.a.org"], smtp_names = ["smtp.a.org"] }
        [[node]]
        name = "n1"
        host = "n1.a.org"
        state_dir = "s"
        shelf = [{ name = "a", path = "a" }]
        listeners = { pop3.enabled = false, pop3s.enabled = false, submissions.enabled = false, imaps.port = 1993 }
    "#;
    let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), file, cluster_config::SyntaxChecks::NONE).unwrap();
    let servers = servers(&config.service, &config.nodes[0]);
    let endpoints = servers
        .iter()
        .map(|server| (server.host.as_str(), server.port, server.is_tls));
    assert!(endpoints.eq([("mail.a.org", 1_993, true), ("smtp.a.org", 587, false)]));
}
