//! The language of the pages.

use cluster_directory::Read;
use mailing_list::archive::first_day;

use super::*;

const GERMAN: Language = Language::German;
const GERMAN_ROOT: &str = "<html lang=\"de\" dir=\"ltr\">";

impl Browser {
    fn with_language(&self, tag: &str) -> Self {
        Self {
            cookie: format!("{}; __Host-language={tag}", self.cookie),
            token: self.token.clone(),
        }
    }
}

#[tokio::test]
async fn every_page_is_in_the_language_of_the_browser() {
    let site = site("public").await;
    let owner = site.account("user1").await;
    for (path, status, id) in [
        ("/lists", 200, "lists-index-own"),
        (BASE, 200, "lists-reading-public"),
        ("BASE/archive", 200, "lists-latest-threads"),
        ("BASE/archive/2026-03", 200, "lists-all-months"),
        ("BASE/search?q=nothing", 200, "lists-search-empty"),
        ("BASE/thread/ID", 200, "lists-attachments"),
        ("BASE/post/ID/remove", 200, "lists-remove-post"),
        ("BASE/moderate", 200, "lists-nothing-held"),
        ("BASE/members", 200, "lists-add-warning"),
        ("BASE/settings", 200, "lists-setting-bounce-days"),
        ("BASE/sign-in", 200, "lists-mail-me-a-link"),
        ("BASE/confirm/x", 404, "lists-confirmation-expired"),
        ("BASE/post/X", 404, "lists-no-such-post"),
        ("/pipermail/nothing/", 404, "lists-no-such-list"),
    ] {
        let request = Request::get(path.replace("BASE", BASE).replace("ID", &site.id));
        let request = request
            .header("cookie", &owner.cookie)
            .header("accept-language", "de-AT");
        let answer = site.send(request, "").await;
        answer.has(status, GERMAN_ROOT);
        answer.has(status, &GERMAN.text(id));
        assert!(
            !answer.text.contains("{$") && !answer.text.contains(">lists-"),
            "{}",
            answer.text
        );
    }
}

#[tokio::test]
async fn months_times_and_hidden_addresses_are_local() {
    let (site, stranger) = (site("public").await, Browser::default().with_language("de"));
    let march = first_day("2026-03").unwrap();
    let archive = site.get(&stranger, "/archive").await;
    archive.has(200, &format!(">{} <span", GERMAN.month_name(march)));
    let time = site.node.services.delivery.zone.zoned_datetime(1_773_000_000_000);
    archive.has(200, &GERMAN.date_time(&time));
    archive.has(200, &format!("[{}]", GERMAN.text("lists-address-hidden")));
    let month = site.get(&stranger, "/archive/2026-03").await;
    month.has(200, &format!(">{}</h1>", GERMAN.month(march)));
    let arabic = site.get(&Browser::default().with_language("ar"), "/archive").await;
    arabic.has(200, "<html lang=\"ar\" dir=\"rtl\">");
}

#[tokio::test]
async fn forms_take_the_same_values_and_answer_in_the_language_of_their_page() {
    let site = site("public").await;
    let owner = site.account("user1").await.with_language("de");
    let saved = site.post(&owner, "/settings", "join=closed").await;
    saved.has(200, &GERMAN.text("lists-settings-saved"));
    let label = GERMAN.text("lists-choice-closed");
    saved.has(200, &format!("<option value=\"closed\" selected>{label}</option>"));
    saved.has(200, "<option value=\"ja\">日本語</option>");
    let refused = site.post(&owner, "/settings", "description=a%01b").await;
    refused.has(422, &GERMAN.text("lists-value-control-character"));

    let paused = GERMAN.text("lists-member-paused");
    let search = format!("/members?q={}", web::lists::form::query_value(&paused));
    let found = site
        .post(&owner, &search, &format!("action=pause&member={MEMBER}"))
        .await;
    found.has(200, &format!("<small>{paused}</small>"));
}

#[tokio::test]
async fn the_language_of_the_account_goes_first_also_on_error_pages() {
    let site = site("public").await;
    let (services, owner) = (&site.node.services, site.account("user1").await.with_language("fr"));
    let user = services.directory.login_record("user1@demo.test", Read::Fresh).await;
    let user = user.unwrap().unwrap();
    let account = services.store.account(user.account, user.group);
    account.set_language(Some("de")).await.unwrap();
    site.get(&owner, "").await.has(200, GERMAN_ROOT);
    site.get(&owner, "/post/X").await.has(404, GERMAN_ROOT);
    let token = site.list.unsubscribe_token_for_tests(&address(MEMBER));
    let link = format!("/unsubscribe/{token}");
    let left = site.post(&owner, &link, "List-Unsubscribe=One-Click").await;
    left.has(200, GERMAN_ROOT);
}

#[tokio::test]
async fn the_picker_changes_the_language_and_leads_back_to_its_page() {
    let site = site("public").await;
    let (stranger, owner, back) = (
        Browser::default(),
        site.account("user1").await,
        format!("{BASE}/archive"),
    );
    for (browser, target, fields) in [
        (&stranger, "/account/language", String::new()),
        (
            &owner,
            "/account",
            format!("action=set-language&token={}&", owner.token),
        ),
    ] {
        let page = site.get(browser, "/archive").await;
        page.has(200, &format!("name=\"back\" value=\"{back}\""));
        let request = form(target).header("cookie", &browser.cookie);
        let answer = site.send(request, &format!("{fields}language=de&back={back}")).await;
        assert_eq!(answer.header("location"), back);
        assert!(answer.header("set-cookie").starts_with("__Host-language=de;"));
    }
    site.get(&owner, "/archive").await.has(200, GERMAN_ROOT);
}
