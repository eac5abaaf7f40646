//! Runs all clients against arbitrary bytes from a server. The fuzz target `mail_client` shares this file.

use mail_client::{ClientError, ImapClient, Login, Pop3Client, SieveClient};
use mail_model::{Secret, Uid};
use tokio::io::{AsyncRead, AsyncWrite, AsyncWriteExt, duplex, join, sink};

/// Which client runs.
#[derive(Clone, Copy)]
pub(crate) enum Protocol {
    Imap,
    Pop3,
    Sieve,
}

/// Checks that the clients do not panic, and that their results do not depend on packet boundaries.
pub(crate) fn check(server_bytes: &[u8]) {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .build()
        .unwrap();
    for protocol in [Protocol::Imap, Protocol::Pop3, Protocol::Sieve] {
        let observe = |packet_bytes| runtime.block_on(observe(server_bytes, packet_bytes, protocol));
        assert_eq!(observe(3), observe(1 << 16));
    }
}

/// Returns the results of one session as text.
pub(crate) async fn observe(server_bytes: &[u8], packet_bytes: usize, protocol: Protocol) -> Vec<String> {
    let (mut server, client) = duplex(packet_bytes);
    let send = async move { server.write_all(server_bytes).await };
    let login = Login::Password {
        user: "ann".to_owned(),
        password: Secret::new("demo".to_owned()),
    };
    let mut results = Vec::new();
    let session = async {
        let stream = join(client, sink());
        match protocol {
            Protocol::Imap => imap_session(stream, &login, &mut results).await,
            Protocol::Pop3 => pop3_session(stream, &login, &mut results).await,
            Protocol::Sieve => sieve_session(stream, &login, &mut results).await,
        }
    };
    let (_, outcome) = tokio::join!(send, session);
    let end = outcome.map_or_else(|error| error.to_string(), |()| "complete".to_owned());
    assert!(!end.contains(char::is_control));
    results.push(end);
    results
}

async fn imap_session<S>(stream: S, login: &Login, results: &mut Vec<String>) -> Result<(), ClientError>
where
    S: AsyncRead + AsyncWrite + Unpin + Send,
{
    let mut client = ImapClient::login(stream, login).await?;
    let listing = client.folders(&[]).await?;
    let (state, list) = client.list_folder(&listing.folders[0]).await?;
    results.push(format!("{listing:?} {state:?} {list:?}"));
    let uids: Vec<Uid> = list.messages.iter().map(|message| message.uid).collect();
    assert!(uids.is_sorted_by(|earlier, later| earlier < later));
    client.start_fetch(&uids).await?;
    let mut bodies = Vec::new();
    while let Some(uid) = client.next_body(&mut bodies).await? {
        assert!(uids.contains(&uid));
        results.push(format!("{uid} {bodies:?}"));
    }
    results.push(format!("{:?}", client.fetch_headers(&uids).await?));
    results.push(format!("{:?}", client.acl(&listing.folders[0]).await?));
    results.push(format!("{:?}", client.my_rights(&listing.folders[0]).await?));
    results.push(format!("{:?}", client.public_folders().await?));
    results.push(format!("{:?}", client.quota_usage().await?));
    Ok(())
}

async fn pop3_session<S>(stream: S, login: &Login, results: &mut Vec<String>) -> Result<(), ClientError>
where
    S: AsyncRead + AsyncWrite + Unpin + Send,
{
    let mut client = Pop3Client::login(stream, login).await?;
    results.push(format!("{:?}", client.list().await?));
    results.push(format!("{:?}", client.header(1).await?));
    Ok(())
}

async fn sieve_session<S>(stream: S, login: &Login, results: &mut Vec<String>) -> Result<(), ClientError>
where
    S: AsyncRead + AsyncWrite + Unpin + Send,
{
    let mut client = SieveClient::login(stream, login).await?;
    for (name, is_active) in client.list().await? {
        results.push(format!("{name:?} {is_active} {:?}", client.get(&name).await?));
    }
    Ok(())
}
