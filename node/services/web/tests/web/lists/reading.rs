//! What visitors can read of an archive.

use super::*;

#[tokio::test]
async fn private_archive_is_closed_on_every_route() {
    let site = site("members").await;
    let member = site.member().await;
    let others = [
        "/post/ID",
        "/post/ID/attachment/2",
        "/archive/2026-03/mbox",
        "/old/2026-March/000007.html",
    ];
    for page in site
        .pages()
        .into_iter()
        .chain(others.map(|page| page.replace("ID", &site.id)))
    {
        let answer = site.get(&Browser::default(), &page).await;
        assert!(answer.status == 403 && !answer.text.contains("Plans"), "{page}");
        assert!(site.get(&member, &page).await.status < 400, "{page}");
    }
    let old = site
        .send(Request::get("/pipermail/news/2026-March/000007.html"), "")
        .await;
    assert_eq!(old.header("location"), format!("{BASE}/old/2026-March/000007.html"));
    site.post(&member, "", &format!("action=leave&address={MEMBER}"))
        .await
        .has(200, "no more mail");
    site.get(&member, "/archive").await.has(403, "for the members");
}

#[tokio::test]
async fn strangers_neither_see_nor_find_addresses() {
    let (site, stranger) = (site("public").await, Browser::default());
    for page in site.pages() {
        let answer = site.get(&stranger, &page).await;
        answer.has(200, "Plans");
        assert!(!answer.text.contains("far.example"), "{page}");
    }
    site.get(&stranger, "/search?q=carol@far")
        .await
        .has(422, "Sign in to search");
    site.get(&stranger, "/search?q=carol").await.has(200, "No post");
    site.get(&stranger, "/archive/2026-03/mbox").await.has(403, "addresses");
    let member = site.member().await;
    site.get(&member, "/search?q=carol").await.has(200, "ann@far.example");
    site.get(&member, "/archive/2026-03/mbox")
        .await
        .has(200, "\n>From here\n");
}

#[tokio::test]
async fn search_ignores_accents_for_members_and_strangers() {
    let site = site("public").await;
    for browser in [site.member().await, Browser::default()] {
        site.get(&browser, "/search?q=p%C5%82%C3%A0ns").await.has(200, "Plans");
    }
}

#[tokio::test]
async fn markup_stays_text_and_attachments_are_only_saved() {
    let (site, stranger) = (site("public").await, Browser::default());
    for page in site.pages() {
        let text = site.get(&stranger, &page).await.text;
        assert!(
            !text.contains("<script") && !text.contains("<i>") && !text.contains('\x01'),
            "{page}"
        );
    }
    let link = "<a href=\"https://a.example/x\" rel=\"nofollow noopener ugc\">";
    site.get(&stranger, &format!("/thread/{}", site.id))
        .await
        .has(200, link);
    let file = site.get(&stranger, &format!("/post/{}/attachment/2", site.id)).await;
    assert_eq!(
        (file.text.as_str(), file.header("content-type")),
        ("<b>", "application/octet-stream")
    );
    assert!(
        file.header("content-disposition")
            .starts_with("attachment; filename=\"a_b.html\"")
    );
    assert!(file.header("content-security-policy").ends_with("sandbox"));
    site.get(&stranger, &format!("/post/{}/attachment/1", site.id))
        .await
        .has(404, "no such attachment");
}

#[tokio::test]
async fn old_urls_lead_to_their_pages() {
    let site = site("public").await;
    for (old, new) in [
        ("/pipermail/news/2026-March/000007.html", "/post/ID"),
        ("/cgi-bin/mailman/private/news/attachments/1/a.html", "/post/ID"),
        ("/pipermail/news/2026-March/thread.html", "/archive/2026-03"),
        ("/pipermail/news/2005-May/000007.html", "/post/OTHER"),
        ("/pipermail/news.mbox/news.mbox", "/archive"),
        ("/pipermail/news/", "/archive"),
        ("/mailman/listinfo/news", ""),
        ("/mailman3/hyperkitty/list/news@demo.test/message/ID/", "/post/ID"),
        ("/archives/list/news%40demo.test/2026/3/", "/archive/2026-03"),
        ("/postorius/lists/news.demo.test/", ""),
    ] {
        let answer = site.send(Request::get(old.replace("ID", &site.id)), "").await;
        let expected = format!("{BASE}{}", new.replace("ID", &site.id));
        assert_eq!(
            (answer.status, answer.header("location")),
            (301, expected.as_str()),
            "{old}"
        );
    }
    site.send(Request::get("/pipermail/news/2026-March/000008.html"), "")
        .await
        .has(404, "no such post");
}
