//! The ManageSieve client.

use mail_client::{ClientError, SieveClient};

use crate::mail_client::script::{master, server};

const LOGIN: &str = r#"S: "SASL" "PLAIN"
                       S: OK "ready"
                       C: AUTHENTICATE "PLAIN" "YW5uAGJvc3MAa2V5""#;

#[tokio::test]
async fn names_and_scripts_come_as_quoted_strings_or_as_literals() {
    let stream = server(&format!(
        r#"{LOGIN}
           S: OK (WARNINGS) "logged in"
           C: LISTSCRIPTS
           S: "a \"b\""
           S: {{2}}
           S: OK active
           S: OK
           C: GETSCRIPT {{5+}}
           C: a "b"
           S: {{9}}
           S: OK
           S: keep;
           S: OK
           C: GETSCRIPT "OK"
           S: NO (NONEXISTENT) {{4}}
           S: gone"#
    ));
    let mut client = SieveClient::login(stream, &master("ann")).await.unwrap();
    let listed = client.list().await.unwrap();
    assert_eq!(listed, [("a \"b\"".to_owned(), false), ("OK".to_owned(), true)]);
    assert_eq!(client.get(&listed[0].0).await.unwrap(), b"OK\r\nkeep;");
    let error = client.get("OK").await.unwrap_err();
    assert_eq!(error.to_string(), "the server refused GETSCRIPT: gone");
}

#[tokio::test]
async fn refused_login_and_missing_tls_are_errors() {
    let stream = server(&format!("{LOGIN}\nS: NO \"wrong\""));
    let outcome = SieveClient::login(stream, &master("ann")).await;
    assert!(matches!(outcome, Err(ClientError::LoginRefused(text)) if text == "wrong"));
    let stream = server(&format!("{LOGIN}\nS: NO (TRYLATER) \"busy\""));
    let outcome = SieveClient::login(stream, &master("ann")).await;
    assert!(matches!(outcome, Err(ClientError::Unavailable(_))));
    let outcome = SieveClient::start_tls(server("S: OK\nC: STARTTLS\nS: NO")).await;
    assert!(matches!(outcome, Err(ClientError::Refused { .. })));
}
