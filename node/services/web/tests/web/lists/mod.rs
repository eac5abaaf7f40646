//! Tests of the pages of mailing lists against an in-memory node.

mod changing;
mod languages;
mod mbox;
mod members;
mod reading;
mod search;
mod settings;
mod text;

use std::sync::Arc;

use axum::Router;
use axum::body::{Body, to_bytes};
use axum::http::{HeaderMap, Request};
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use list_server::{List, OldUrl};
use localization::Language;
use mail_model::{Address, FlagSet, InternalDate, Mailbox, MailboxName};
use mailing_list::Member;
use mailing_list::archive::post_id;
use mailstore::front::NewMessage;
use node_testing::{PASSWORD, TestNode, node_for_mailing_lists};
use web::branding::Branding;
use web::connection::ClientAddress;
use web::lists::routes;

use crate::site::web_context;

const BASE: &str = "/lists/news@demo.test";
const MEMBER: &str = "bob@far.example";
const POST: &str = "From: \"ann@far.example\" <ann@far.example>\r\nSubject: <i>Plans</i> of ann@far.example\r\n\
    Message-ID: <1@far.example>\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n\
    <script>x</script>\x01 Ask carol@far.example about kettles, or see https://a.example/x.\r\nFrom here\r\n--b\r\n\
    Content-Type: text/html\r\nContent-Disposition: attachment; filename=\"../a\\\"b.html\"\r\n\
    Content-Transfer-Encoding: base64\r\n\r\nPGI+\r\n--b--\r\n";

/// A list with one post of March 2026. `user1` is its owner, and `user2` its moderator.
struct Site {
    node: TestNode,
    routes: Router,
    list: List,
    id: String,
}

#[derive(Default)]
struct Browser {
    cookie: String,
    token: String,
}

struct Answer {
    status: u16,
    headers: HeaderMap,
    text: String,
}

impl Answer {
    #[track_caller]
    fn has(&self, status: u16, part: &str) {
        assert!(
            self.status == status && self.text.contains(part),
            "{}: {}",
            self.status,
            self.text
        );
    }

    fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().unwrap())
    }
}

fn address(text: &str) -> Address {
    Address::new(text).unwrap()
}

async fn site(archive: &str) -> Site {
    let node = Box::pin(node_for_mailing_lists("", Default::default(), 2)).await;
    let context = Arc::new(web_context(&node.services));
    let values = [
        ("archive", archive),
        ("owners", "user1@demo.test"),
        ("moderators", "user2@demo.test"),
    ];
    let values = values.map(|(key, value)| (key.to_owned(), value.to_owned()));
    let list = Box::pin(context.lists.create(&address("news@demo.test"), &values))
        .await
        .unwrap();
    let member = Member::new(&Mailbox::parse(MEMBER).unwrap(), "", 0).unwrap();
    Box::pin(list.add_members(&[member], false)).await.unwrap();
    let mailbox = match list.archive_mailbox().await.unwrap() {
        Some(existing) => existing.id,
        None => list.account.create(MailboxName::new("Archive").unwrap()).await.unwrap(),
    };
    let mut writer = node.services.store.body_writer([list.account.group()]);
    writer.push(POST.as_bytes()).await.unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: InternalDate {
            utc_seconds: 1_773_000_000,
            offset_minutes: 0,
        },
        pop3: None,
    };
    Box::pin(list.account.append(mailbox, message)).await.unwrap();
    Box::pin(context.lists.settle()).await;
    let id = post_id("1@far.example");
    let attachment = OldUrl::File("attachments/1/a.html".to_owned());
    let same_number = (OldUrl::File("2005-May/000007.html".to_owned()), "OTHER".to_owned());
    Box::pin(list.set_old_urls(&[(OldUrl::Page(7), id.clone()), same_number, (attachment, id.clone())]))
        .await
        .unwrap();
    let site = cluster_config::SiteConfig {
        name: None,
        contact: None,
        logo: None,
    };
    let branding = Branding::load(&site, &context.settings.host);
    let account = web::account::routes(context.clone(), branding.clone(), false).of_site;
    Site {
        node,
        routes: web::language::apply_to(routes::<()>(context, branding).merge(account), Language::English),
        list,
        id,
    }
}

impl Site {
    async fn send(&self, request: axum::http::request::Builder, body: &str) -> Answer {
        let request = request
            .extension(ClientAddress([192, 0, 2, 1].into()))
            .body(Body::from(body.to_owned()));
        let response = TowerToHyperService::new(self.routes.clone())
            .call(request.unwrap())
            .await
            .unwrap();
        let (status, headers) = (response.status().as_u16(), response.headers().clone());
        let bytes = to_bytes(response.into_body(), usize::MAX).await.unwrap();
        Answer {
            status,
            headers,
            text: String::from_utf8(bytes.to_vec()).unwrap(),
        }
    }

    async fn get(&self, browser: &Browser, rest: &str) -> Answer {
        self.send(
            Request::get(format!("{BASE}{rest}")).header("cookie", &browser.cookie),
            "",
        )
        .await
    }

    async fn post(&self, browser: &Browser, rest: &str, fields: &str) -> Answer {
        let request = form(&format!("{BASE}{rest}")).header("cookie", &browser.cookie);
        self.send(request, &format!("token={}&{fields}", browser.token)).await
    }

    async fn browser_after(&self, sign_in: &Answer) -> Browser {
        let cookie = sign_in.header("set-cookie").split(';').next().unwrap().to_owned();
        let mut browser = Browser {
            cookie,
            token: String::new(),
        };
        let page = self.get(&browser, "").await.text;
        browser.token = page
            .split_once("name=\"token\" value=\"")
            .unwrap()
            .1
            .split('"')
            .next()
            .unwrap()
            .to_owned();
        browser
    }

    async fn account(&self, name: &str) -> Browser {
        let request = form("/account/sign-in").header("cookie", format!("__Host-next={BASE}"));
        let answer = self.send(request, &format!("address={name}&password={PASSWORD}")).await;
        assert_eq!(answer.header("location"), BASE);
        self.browser_after(&answer).await
    }

    async fn member(&self) -> Browser {
        let link = format!("/sign-in/{}", self.list.sign_in_pass_for_tests(&address(MEMBER)));
        assert_eq!(self.get(&Browser::default(), &link).await.header("set-cookie"), "");
        self.browser_after(&self.post(&Browser::default(), &link, "").await)
            .await
    }

    async fn has_member(&self, text: &str) -> bool {
        self.list.member(&address(text)).await.unwrap().is_some()
    }

    /// The pages that show something of the post.
    fn pages(&self) -> Vec<String> {
        let pages = [
            "/archive",
            "/archive/2026-03",
            "/search?q=kettles",
            "/feed.atom",
            "/thread/ID",
            "/post/ID/text",
        ];
        pages.map(|page| page.replace("ID", &self.id)).to_vec()
    }
}

fn form(path: &str) -> axum::http::request::Builder {
    Request::post(path).header("content-type", "application/x-www-form-urlencoded")
}
