//! A CardDAV and CalDAV client that sends Thunderbird's requests, over HTTP/1.1 with TLS and Basic authentication.
//!
//! It searches the XML of a response as text, so that it costs little compared with the server. It asks for no compression.

use std::net::SocketAddr;

use anyhow::{Context, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::Request;
use hyper::client::conn::http1::{self, SendRequest};
use hyper::header::{AUTHORIZATION, CONTENT_TYPE, HOST};
use hyper_util::rt::TokioIo;
use tokio::time::timeout;

use super::format::Format;
use crate::imap::{self, ConnectMode, Stream};
use crate::limits::{ITEMS_PER_MULTIGET, SCAN_TIMEOUT};
use crate::server::Server;

/// A client of the default collection of one account. It connects again if the server has closed the connection.
pub(super) struct Client {
    address: SocketAddr,
    tls: ConnectMode,
    authorization: String,
    format: &'static Format,
    collection: String,
    connection: Option<SendRequest<Full<Bytes>>>,
}

impl Client {
    /// Accounts are numbered from 1.
    pub(super) fn new(server: &Server, format: &'static Format, account: usize) -> anyhow::Result<Self> {
        let user = super::user(account);
        let homes = if server.is_holdfast() { format.homes } else { "" };
        Ok(Self {
            address: server.http[0],
            tls: imap::tls(&server.trust_anchor)?,
            authorization: format!("Basic {}", BASE64_STANDARD.encode(format!("{user}:demo"))),
            format,
            collection: format!("{homes}/{user}/{}/", format.collection),
            connection: None,
        })
    }

    /// Lists the collection, fetches its items in batches, and asks for a sync token. Returns the responses with items, and the token.
    pub(super) async fn first_sync(&mut self) -> anyhow::Result<(Vec<String>, String)> {
        let listing = self.find_properties("1", "<resourcetype/><getetag/>").await?;
        let hrefs = Vec::from_iter(texts(&listing, "href").filter(|href| !href.ends_with('/')));
        let mut responses = Vec::new();
        for batch in hrefs.chunks(ITEMS_PER_MULTIGET) {
            let (root, hrefs) = (format!("c:{}", self.format.multiget), batch.join("</href><href>"));
            responses.push(self.report(&root, &format!("<href>{hrefs}</href>")).await?);
        }
        Ok((responses, self.sync_token().await?))
    }

    pub(super) async fn sync_token(&mut self) -> anyhow::Result<String> {
        let response = self.find_properties("0", "<displayname/><sync-token/>").await?;
        let token = texts(&response, "sync-token").next();
        Ok(token.context("the collection has no sync token")?.to_owned())
    }

    /// Fails if the server reports a change.
    pub(super) async fn sync_unchanged(&mut self, token: &str) -> anyhow::Result<()> {
        let content = format!("<sync-token>{token}</sync-token><sync-level>1</sync-level>");
        let response = self.report("sync-collection", &content).await?;
        ensure!(texts(&response, "href").next().is_none(), "got changes: {response}");
        Ok(())
    }

    pub(super) async fn events_between(&mut self, [start, end]: [String; 2]) -> anyhow::Result<String> {
        let filter = format!(
            "<c:filter><c:comp-filter name='VCALENDAR'><c:comp-filter name='VEVENT'>\
             <c:time-range start='{start}' end='{end}'/></c:comp-filter></c:comp-filter></c:filter>"
        );
        self.report("c:calendar-query", &filter).await
    }

    pub(super) async fn create(&mut self, number: usize) -> anyhow::Result<()> {
        let (name, text) = (self.format.name(number), (self.format.text)(number));
        self.send("PUT", &name, ("if-none-match", "*"), text).await.map(drop)
    }

    /// Asks for the tag and the text of each item.
    async fn report(&mut self, root: &str, content: &str) -> anyhow::Result<String> {
        let content = format!("<prop><getetag/><c:{}/></prop>{content}", self.format.data);
        let body = self.document(root, &content);
        self.send("REPORT", "", ("depth", "1"), body).await
    }

    fn document(&self, root: &str, content: &str) -> String {
        let own = format!("urn:ietf:params:xml:ns:{}", self.format.protocol);
        format!("<{root} xmlns='DAV:' xmlns:c='{own}' xmlns:cs='http://calendarserver.org/ns/'>{content}</{root}>")
    }

    async fn find_properties(&mut self, depth: &str, properties: &str) -> anyhow::Result<String> {
        let body = self.document("propfind", &format!("<prop>{properties}<cs:getctag/></prop>"));
        self.send("PROPFIND", "", ("depth", depth), body).await
    }

    async fn send(&mut self, method: &str, name: &str, header: (&str, &str), body: String) -> anyhow::Result<String> {
        let request = Request::builder()
            .method(method)
            .uri(format!("{}{name}", self.collection))
            .header(HOST, format!("localhost:{}", self.address.port()))
            .header(AUTHORIZATION, &self.authorization)
            .header(
                CONTENT_TYPE,
                if method == "PUT" {
                    self.format.media_type
                } else {
                    "text/xml"
                },
            )
            .header(header.0, header.1)
            .body(body.into())?;
        let exchange = async {
            let response = self.connect().await?.send_request(request).await?;
            let (status, body) = (response.status(), response.into_body().collect().await?);
            let body = String::from_utf8(body.to_bytes().into())?;
            ensure!(status.is_success(), "got {status}: {body}");
            Ok(body)
        };
        let response = timeout(SCAN_TIMEOUT, exchange).await.context("wait for a response")?;
        response.with_context(|| format!("{method} {}{name}", self.collection))
    }

    async fn connect(&mut self) -> anyhow::Result<&mut SendRequest<Full<Bytes>>> {
        if let Some(mut connection) = self.connection.take()
            && connection.ready().await.is_ok()
        {
            return Ok(self.connection.insert(connection));
        }
        let stream = Stream::connect(None, self.address, &self.tls).await?;
        let (sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
        // Its errors also reach the request that they concern.
        tokio::spawn(connection);
        Ok(self.connection.insert(sender))
    }
}

/// The text of each element with this local name and no attributes. It stays escaped.
fn texts<'x>(xml: &'x str, name: &'x str) -> impl Iterator<Item = &'x str> {
    let tags = xml.split('<').filter_map(|rest| rest.split_once('>'));
    tags.filter(move |(tag, _)| !tag.starts_with('/') && tag.rsplit(':').next() == Some(name))
        .map(|(_, text)| text)
}
