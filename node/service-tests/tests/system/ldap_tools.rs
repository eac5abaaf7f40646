//! OpenLDAP's command line tools as clients.

use std::process::Stdio;

use ldap_server::serve;
use net::connection::Connection;
use net::peer::Peer;
use tokio::net::TcpListener;
use tokio::process::Command;

use crate::ldap_site::{ANN, BASE, CAMPUS, Site, WIKI};

/// Runs a tool as the application, over StartTLS. Returns its exit code, and its output with single spaces.
async fn run(site: &Site, tool: &str, arguments: &str) -> (i32, String) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("ldap://{}", listener.local_addr().unwrap());
    let (context, tls) = (site.context.clone(), site.tls.server.clone());
    tokio::spawn(async move {
        let (stream, _) = listener.accept().await.unwrap();
        serve(Connection::plain(stream, Peer::Ip(CAMPUS.into()), Some(tls)), context).await;
    });
    let mut command = Command::new(tool);
    command
        .stdin(Stdio::null())
        .env("LDAPTLS_REQCERT", "never")
        .args(["-x", "-ZZ", "-H", &url, "-D", WIKI, "-w", "secret"]);
    let output = command.args(arguments.split_whitespace()).output().await;
    let output = output.expect("run ldap-utils; `.ci/packages test` installs them");
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (
        output.status.code().unwrap(),
        Vec::from_iter(text.split_whitespace()).join(" "),
    )
}

#[tokio::test]
async fn openldap_tools_bind_search_page_sort_and_compare() {
    let site = Site::new().await;
    assert_eq!(run(&site, "ldapwhoami", "").await, (0, format!("dn:{WIKI}")));
    let team = "cn=staff,ou=teams,dc=demo,dc=test";
    assert_eq!(
        run(&site, "ldapcompare", &format!("{team} member:{ANN}")).await,
        (6, "TRUE".to_owned())
    );
    let found = run(
        &site,
        "ldapsearch",
        &format!("-LLL -b {BASE} (mail=*ER1@*) mail memberOf"),
    )
    .await;
    assert_eq!(found, (0, format!("dn: {ANN} mail: user1@demo.test memberOf: {team}")));
    for (control, expected_result, expected) in [
        ("!pr=2/noprompt", 0, &["eve", "cat", "ann"][..]),
        ("!vlv=0/1:cat", 0, &["cat", "ann"]),
        ("!vlv=0/1/1/3", 0, &["eve", "cat"]),
        ("!vlv=0/1/3/3", 0, &["ann"]),
        // The offset is out of range.
        ("!vlv=0/1/4/3", 76, &[]),
    ] {
        let (_, text) = run(
            &site,
            "ldapsearch",
            &format!("-b {BASE} -E !sss=-uid -E {control} (uid=*) uid"),
        )
        .await;
        // After a window, ldapsearch prompts for the next one. Without input, some releases go on and others quit.
        let text = text.split("Press [").next().unwrap();
        let words_after = |label| text.split(label).skip(1).filter_map(|rest| rest.split(' ').next());
        let result = words_after(" result: ").last().and_then(|code| code.parse().ok());
        let uids = Vec::from_iter(words_after(" uid: "));
        assert_eq!((result, uids.as_slice()), (Some(expected_result), expected), "{text}");
    }
    let (code, text) = run(&site, "ldapdelete", ANN).await;
    assert!(code == 53 && text.contains("holdfast account"), "{text}");
}
