//! A server that follows a transcript. It sends each `S:` line, and expects each `C:` line.

use mail_client::{ImapClient, Login, Pop3Client};
use mail_model::{Secret, Uid};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, DuplexStream, duplex};

/// Starts the server, and returns the client's end. On a wrong command, or one after the transcript, the server panics and the
/// client sees the connection end.
pub(crate) fn server(transcript: &str) -> DuplexStream {
    let (client, server) = duplex(1 << 16);
    let transcript = transcript.to_owned();
    tokio::spawn(async move {
        let mut server = BufReader::new(server);
        for line in transcript.lines().map(str::trim_start).filter(|line| !line.is_empty()) {
            let text = format!("{}\r\n", line.get(3..).unwrap_or_default());
            if line.starts_with("S:") {
                let _ = server.write_all(text.as_bytes()).await;
            } else {
                assert_eq!(receive(&mut server).await, text);
            }
        }
        assert_eq!(receive(&mut server).await, "");
    });
    client
}

async fn receive(server: &mut BufReader<DuplexStream>) -> String {
    let mut line = String::new();
    server.read_line(&mut line).await.unwrap();
    line
}

/// Logs in to an IMAP server. The transcript continues with the tag `h2`.
pub(crate) async fn imap(capabilities: &str, transcript: &str) -> ImapClient<DuplexStream> {
    let stream = server(&format!(
        r#"S: * OK [CAPABILITY IMAP4rev1] ready
           C: h1 LOGIN "ann" "demo"
           S: h1 OK [CAPABILITY IMAP4rev1 {capabilities}] done
           {transcript}"#
    ));
    ImapClient::login(stream, &password("demo")).await.unwrap()
}

/// Logs in to a POP3 server that has no CAPA.
pub(crate) async fn pop3(transcript: &str) -> Pop3Client<DuplexStream> {
    let login = "S: +OK\nC: CAPA\nS: -ERR\nC: USER ann\nS: +OK\nC: PASS demo\nS: +OK";
    Pop3Client::login(server(&format!("{login}\n{transcript}")), &password("demo"))
        .await
        .unwrap()
}

pub(crate) fn password(password: &str) -> Login {
    Login::Password {
        user: "ann".to_owned(),
        password: Secret::new(password.to_owned()),
    }
}

pub(crate) fn master(user: &str) -> Login {
    Login::Master {
        user: user.to_owned(),
        master: "boss".to_owned(),
        password: Secret::new("key".to_owned()),
    }
}

pub(crate) fn uid(number: u32) -> Uid {
    Uid::new(number).unwrap()
}
