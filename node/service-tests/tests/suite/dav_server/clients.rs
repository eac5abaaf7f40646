//! Requests in the shapes that common clients send, and what each client needs from the answers.

use super::*;

#[tokio::test]
async fn thunderbird_finds_writable_books_and_recovers_from_an_old_token() {
    let (_node, client) = start().await;
    let properties = "<resourcetype/><displayname/><current-user-principal/><current-user-privilege-set/>";
    assert_eq!(
        client
            .propfind("/dav/", "0", properties)
            .await
            .values("current-user-principal"),
        [PRINCIPAL]
    );
    let book = client
        .propfind(BOOK, "0", &format!("<getetag/>{properties}<sync-token/>"))
        .await;
    assert_eq!(book.values("status")[0], "HTTP/1.1 200 OK");
    assert!(book.values("privilege").contains(&"write".to_owned()));
    // It sends no condition, writes version 4.0, and identifies the card by the href that the multiget returns.
    let (text, path) = (card("urn:a", "").replace("3.0", "4.0"), format!("{BOOK}urn:a.vcf"));
    client
        .send("PUT", &path, &[("content-type", "text/vcard")], text.clone())
        .await
        .assert(201, "");
    let properties = "<prop><getetag/><c:address-data/></prop>";
    let stored = client
        .report(
            BOOK,
            "c:addressbook-multiget",
            &format!("{properties}<href>{path}</href>"),
        )
        .await;
    let sync = async |token: &str| {
        let content = format!("<sync-token>{token}</sync-token><sync-level>1</sync-level>{properties}");
        let headers = [
            ("depth", "1"),
            ("user-agent", "Mozilla/5.0 Gecko/20100101 Thunderbird/140.0"),
        ];
        client
            .send("REPORT", BOOK, &headers, document("sync-collection", &content))
            .await
    };
    let changes = sync(&book.values("sync-token")[0]).await;
    assert_eq!(
        (changes.hrefs(), changes.values("address-data")),
        (stored.hrefs(), vec![text])
    );
    sync("data:,old").await.assert(400, "valid-sync-token");
}

#[tokio::test]
async fn davx5_learns_the_capabilities_and_writes_version_3() {
    let (_node, client) = start().await;
    let properties =
        "<c:max-resource-size/><c:supported-address-data/><supported-report-set/><cs:getctag/><sync-token/>";
    let book = client.propfind(BOOK, "0", properties).await;
    assert_eq!(book.values("status"), ["HTTP/1.1 200 OK"]);
    assert_eq!(
        book.values("report"),
        [
            "expand-property",
            "addressbook-multiget",
            "addressbook-query",
            "sync-collection"
        ]
    );
    assert!(book.body.contains("version=\"3.0\"") && !book.body.contains("version=\"4.0\""));
    let headers = [("content-type", "text/vcard;charset=utf-8"), ("if-none-match", "*")];
    let put = client.send("PUT", "contacts/a.vcf", &headers, card("a", "")).await;
    let body = document(
        "sync-collection",
        "<sync-token /><sync-level>1</sync-level><prop><getetag /></prop>",
    );
    let first_sync = client.send("REPORT", BOOK, &[("depth", "0")], body).await;
    assert_eq!(first_sync.values("getetag"), [put.header("etag")]);
}

#[tokio::test]
async fn evolution_checks_options_and_the_ctag_and_lists_uids() {
    let (_node, client) = start().await;
    let options = client.send("OPTIONS", BOOK, &[], "").await;
    assert!(options.header("dav").contains("addressbook") && options.header("allow").contains("PUT"));
    let ctag = async || client.propfind(BOOK, "0", "<cs:getctag/>").await.values("getctag");
    let before = ctag().await;
    client.put("a", "FN:Ann\r\n").await;
    assert_ne!(ctag().await, before);
    let content =
        "<prop><getetag/><c:address-data><c:prop name='VERSION'/><c:prop name='UID'/></c:address-data></prop>";
    let list = client
        .send(
            "REPORT",
            BOOK,
            &[("depth", "0")],
            document("c:addressbook-query", content),
        )
        .await;
    assert_eq!(list.values("address-data"), [card("a", "").replace("N:;;;;\r\n", "")]);
}

#[tokio::test]
async fn vdirsyncer_creates_a_book_and_tells_cards_by_their_type() {
    let (_node, client) = start().await;
    let mkcol = "<?xml version=\"1.0\" encoding=\"utf-8\" ?>\n  <mkcol xmlns=\"DAV:\"><set><prop><resourcetype>\n<collection/>\
        <ns0:addressbook xmlns:ns0=\"urn:ietf:params:xml:ns:carddav\" /></resourcetype></prop></set></mkcol>\n  ";
    client.send("MKCOL", "work", &[], mkcol).await.assert(201, "");
    client
        .send("PUT", "work/a.vcf", &[("if-none-match", "*")], card("a", ""))
        .await
        .assert(201, "");
    let body = format!(
        "\n  {}\n  ",
        document("propfind", "<prop><resourcetype/><getcontenttype/></prop>")
    );
    let list = client.send("PROPFIND", "work/", &[("depth", "1")], body).await;
    assert_eq!(list.values("resourcetype"), ["collection addressbook", ""]);
    assert_eq!(list.values("getcontenttype")[1], "text/vcard; charset=utf-8");
}

#[tokio::test]
async fn apple_starts_at_the_host_and_takes_the_first_book() {
    let (_node, client) = start().await;
    client.send("MKCOL", "aaa", &[], "").await.assert(201, "");
    let top = client
        .propfind("/", "0", "<current-user-principal/><principal-URL/><resourcetype/>")
        .await;
    assert_eq!(top.values("current-user-principal"), [PRINCIPAL]);
    let properties = "<c:addressbook-home-set/><c:directory-gateway/><displayname/><cs:email-address-set/>\
        <principal-collection-set/><principal-URL/><resource-id/><supported-report-set/>";
    let principal = client.propfind(PRINCIPAL, "0", properties).await;
    assert_eq!(
        principal.values("href"),
        [PRINCIPAL, HOME, "/dav/principals/", PRINCIPAL]
    );
    let properties = "<add-member/><E:bulk-requests xmlns:E='http://me.com/_namespace/'/><c:max-image-size/>\
        <c:max-resource-size/><cs:me-card/><owner/><cs:pushkey/><quota-used-bytes/><resourcetype/><sync-token/>";
    let home = client.propfind(HOME, "1", properties).await;
    assert_eq!(home.hrefs()[..2], [HOME, BOOK]);
    assert_eq!(
        home.values("max-image-size")[1],
        limits::CARDDAV_PHOTO_BYTES_MAX.to_string()
    );
}
