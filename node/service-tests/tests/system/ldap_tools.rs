//! OpenLDAP's command line tools as clients.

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
    for (control, expected_code, expected) in [
        ("!pr=2/noprompt", 0, &["eve", "cat", "ann"][..]),
        // After its window, ldapsearch asks for those at the offsets 1, 2, 3 and 4. The last is out of range.
        ("!vlv=0/1:cat", 76, &["cat", "ann", "eve", "cat", "cat", "ann", "ann"]),
    ] {
        let (code, text) = run(
            &site,
            "ldapsearch",
            &format!("-b {BASE} -E !sss=-uid -E {control} (uid=*) uid"),
        )
        .await;
        let uids = Vec::from_iter(text.split(" uid: ").skip(1).filter_map(|rest| rest.split(' ').next()));
        assert_eq!((code, uids.as_slice()), (expected_code, expected), "{text}");
    }
    let (code, text) = run(&site, "ldapdelete", ANN).await;
    assert!(code == 53 && text.contains("holdfast account"), "{text}");
}
