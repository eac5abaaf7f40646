//! Who can change a list, and by which requests.

use super::*;

#[tokio::test]
async fn joining_needs_the_post_of_the_mailed_link() {
    let (site, stranger, new) = (site("public").await, Browser::default(), "dan@far.example");
    let fields = format!("action=join&address={new}");
    site.send(form(BASE).header("sec-fetch-site", "cross-site"), &fields)
        .await
        .has(403, "another site");
    site.post(&stranger, "", &fields).await.has(200, "Look into your mail");
    let link = format!(
        "/confirm/{}",
        site.list.confirmation_token_for_tests(&address(new)).await.unwrap()
    );
    site.get(&stranger, &link).await.has(200, new);
    assert!(!site.has_member(new).await);
    site.post(&stranger, &link, "").await.has(200, "You are a member");
    assert!(site.has_member(new).await);
    site.post(&stranger, &link, "").await.has(404, "has been used");
    site.post(&stranger, "", &format!("action=leave&address={new}"))
        .await
        .has(403, "Sign in");
}

#[tokio::test]
async fn one_click_unsubscribes_from_any_site_and_get_does_not() {
    let site = site("public").await;
    let link = format!(
        "/unsubscribe/{}",
        site.list.unsubscribe_token_for_tests(&address(MEMBER))
    );
    site.get(&Browser::default(), &link).await.has(200, "Unsubscribe");
    site.send(form(&format!("{BASE}{link}x")), "List-Unsubscribe=One-Click")
        .await
        .has(404, "no such link");
    assert!(site.has_member(MEMBER).await);
    let multipart = "--b\r\nContent-Disposition: form-data; name=\"List-Unsubscribe\"\r\n\r\nOne-Click\r\n--b--\r\n";
    for body in [multipart, "List-Unsubscribe=One-Click"] {
        let request = Request::post(format!("{BASE}{link}")).header("origin", "https://webmail.example");
        site.send(request, body).await.has(200, "no more mail");
        assert!(!site.has_member(MEMBER).await);
    }
}

#[tokio::test]
async fn each_role_gets_only_its_pages() {
    let site = site("public").await;
    let browsers = [
        Browser::default(),
        site.member().await,
        site.account("user2").await,
        site.account("user1").await,
    ];
    let remove = format!("/post/{}/remove", site.id);
    for (page, first_allowed) in [
        ("/moderate", 2),
        ("/settings", 3),
        ("/members", 3),
        (remove.as_str(), 3),
    ] {
        for (rank, browser) in browsers.iter().enumerate() {
            let is_allowed = rank >= first_allowed;
            assert_eq!(site.get(browser, page).await.status == 200, is_allowed, "{page} {rank}");
            let forged = Browser {
                cookie: browser.cookie.clone(),
                token: "x".to_owned(),
            };
            assert_eq!(site.post(&forged, page, "").await.status, 403, "{page} {rank}");
            assert_eq!(
                site.post(browser, page, "").await.status != 403,
                is_allowed,
                "{page} {rank}"
            );
        }
    }
    site.get(&browsers[3], &format!("/post/{}", site.id))
        .await
        .has(404, "no such post");
}

#[tokio::test]
async fn owner_changes_settings_and_members_but_is_not_locked_out_by_accident() {
    let site = site("public").await;
    let owner = site.account("user1").await;
    let bans = String::from_iter((0..3_000).map(|number| format!("spam{number}@far.example%0D%0A")));
    for (page, fields, status, part) in [
        (
            "/settings",
            format!("banned={bans}").as_str(),
            200,
            "spam2999@far.example",
        ),
        (
            "/settings",
            "banned=&was-banned=stale",
            409,
            "has changed &#34;Banned senders&#34;",
        ),
        (
            "/settings",
            "bounce-days=x",
            422,
            "&#34;Days with bounces&#34; was refused",
        ),
        ("/settings", "team=staff", 403, "Only an administrator"),
        ("/settings", "owners=", 422, "needs an owner"),
        ("/settings", "owners=eve@far.example", 422, "no longer be an owner"),
        (
            "/members",
            "action=add&addresses=eve@far.example+spam1@far.example",
            200,
            "banned: spam1@far.example",
        ),
        (
            "/members?q=moderated",
            "action=moderate&member=eve@far.example",
            200,
            "eve@far.example",
        ),
        (
            "/settings",
            "owners=eve@far.example&steps-down=on",
            200,
            "no longer an owner",
        ),
    ] {
        site.post(&owner, page, fields).await.has(status, part);
    }
}

#[tokio::test]
async fn neither_link_nor_cookie_gives_the_role_of_an_account() {
    let site = site("members").await;
    let pass = site.list.sign_in_pass_for_tests(&address("user1@demo.test"));
    let answer = site.post(&Browser::default(), &format!("/sign-in/{pass}"), "").await;
    answer.has(403, "Sign in with that account");
    assert_eq!(answer.header("set-cookie"), "");
    // An older release has set such cookies.
    let (_, value) = site.list.redeem_sign_in_link(&pass).unwrap();
    let browser = Browser {
        cookie: format!("__Host-{}={value}", web::lists::state::cookie_name(&site.list)),
        token: String::new(),
    };
    assert_eq!(site.get(&browser, "/settings").await.status, 403);
    let own_name = browser.cookie.split('=').next().unwrap();
    assert!(site.member().await.cookie.starts_with(own_name));
}
