//! WebDAV, with extended MKCOL (RFC 5689), principals (RFC 5397, 3744) and `expand-property` (RFC 3253).

use cluster_directory::AddAddress;
use mailstore::front::Freshness;

use super::*;

const BOOK_TYPE: &str = "<resourcetype><collection/><c:addressbook/></resourcetype>";

#[tokio::test]
async fn s9_1_depth_is_zero_or_one() {
    let (_node, client) = start().await;
    client.put("a", "").await;
    for (path, members) in [
        ("/", &["/dav/"][..]),
        ("/dav/", &["/dav/principals/", "/dav/addressbooks/"]),
        ("/dav/principals/", &[PRINCIPAL]),
        ("/dav/addressbooks/", &[HOME]),
        (HOME, &[BOOK]),
        (BOOK, &["a"]),
    ] {
        assert_eq!(client.propfind(path, "0", "").await.hrefs(), [path]);
        assert_eq!(client.propfind(path, "1", "").await.hrefs()[1..], *members);
        client
            .send("PROPFIND", path, &[], "")
            .await
            .assert(403, "propfind-finite-depth");
    }
    assert_eq!(client.propfind("contacts/a", "infinity", "").await.hrefs(), ["a"]);
    client.propfind(BOOK, "2", "").await.assert(400, "Depth");
    for path in ["other/", "contacts/b", "contacts/a/b", "/dav/other", "contacts/%ff"] {
        client.propfind(path, "0", "").await.assert(404, "");
    }
}

#[tokio::test]
async fn s9_1_properties_are_listed_usual_or_only_named() {
    let (_node, client) = start().await;
    let tag = client.put("a", "").await;
    let listed = client
        .propfind("contacts/a", "0", "<x xmlns=''/><displayname/><getetag/>")
        .await;
    assert_eq!(listed.statuses(), ["getetag 200", "x 404", "displayname 404"]);
    let usual = client.send("PROPFIND", "contacts/a", &[], "").await;
    assert_eq!((usual.statuses().len(), usual.values("getetag")), (5, vec![tag]));
    assert_eq!(usual.values("getcontentlength"), [card("a", "").len().to_string()]);
    let find = async |content| {
        client
            .send("PROPFIND", BOOK, &[("depth", "0")], document("propfind", content))
            .await
    };
    let included = find("<allprop/><include><owner/><displayname/></include>").await;
    assert_eq!(
        included.statuses(),
        ["resourcetype 200", "owner 200", "displayname 200"]
    );
    assert_eq!(find("<propname/>").await.values("getctag"), [""]);
    find(&"<a>".repeat(100_000)).await.assert(400, "levels");
}

#[tokio::test]
async fn s9_2_proppatch_changes_everything_or_nothing() {
    let (_node, client) = start().await;
    let patch = async |path, body| client.send("PROPPATCH", path, &[], body).await;
    let names = "<displayname>A &amp; B</displayname><c:addressbook-description>x</c:addressbook-description>";
    let read = async || client.propfind(BOOK, "0", names).await.values("prop");
    let refused = patch(BOOK, set("propertyupdate", &format!("{names}<getetag/><color/>"))).await;
    assert_eq!(
        refused.statuses(),
        [
            "getetag 403",
            "color 403",
            "displayname 424",
            "addressbook-description 424"
        ]
    );
    refused.assert(207, "cannot-modify-protected-property");
    let long = patch(BOOK, set("propertyupdate", &names.replace('A', &"A".repeat(300)))).await;
    assert_eq!(long.statuses(), ["displayname 409", "addressbook-description 424"]);
    assert_eq!(read().await, ["Contacts", "addressbook-description"]);
    assert_eq!(
        patch(BOOK, set("propertyupdate", names)).await.values("status"),
        ["HTTP/1.1 200 OK"]
    );
    assert_eq!(read().await, ["A & B x"]);
    let set_and_remove = format!("<set><prop>{names}</prop></set><remove><prop>{names}<color/></prop></remove>");
    patch(BOOK, document("propertyupdate", &set_and_remove))
        .await
        .assert(207, "200 OK");
    assert_eq!(read().await, ["contacts", "addressbook-description"]);
    assert_eq!(
        patch(HOME, set("propertyupdate", "<cs:pushkey/>")).await.statuses(),
        ["pushkey 403"]
    );
    for (content, expected) in [("<href>/a&amp;b.vcf</href>", &[HOME, "/a&b.vcf"][..]), ("", &[HOME])] {
        let update = set("propertyupdate", &format!("<cs:me-card>{content}</cs:me-card>"));
        assert_eq!(patch(HOME, update).await.statuses(), ["me-card 200"]);
        assert_eq!(
            client.propfind(HOME, "0", "<cs:me-card/>").await.values("href"),
            expected
        );
    }
}

#[tokio::test]
async fn s9_2_names_of_caldav_are_protected_only_where_it_is_served() {
    let (world, both) = start_with_calendars().await;
    let contacts_only = Client::new(&world.node.services, "user1").await;
    both.put("a", "").await;
    let card = format!("{BOOK}a");
    for (client, path, expected) in [
        (&both, card.as_str(), "calendar-home-set 200"),
        (&both, BOOK, "calendar-home-set 200"),
        (&both, HOME, "calendar-home-set 200"),
        (&contacts_only, PRINCIPAL, "calendar-home-set 200"),
        (&both, PRINCIPAL, "calendar-home-set 403"),
        (&both, CALENDAR_HOME, "calendar-home-set 403"),
    ] {
        let removal = document(
            "propertyupdate",
            "<remove><prop><cal:calendar-home-set/></prop></remove>",
        );
        let answer = client.send("PROPPATCH", path, &[], removal).await;
        assert_eq!(answer.statuses(), [expected], "{path}");
    }
}

#[tokio::test]
async fn s9_2_book_stores_dead_properties_within_a_limit() {
    let node = node_at_latest_level(1).await;
    let client = Client::new(&node.services, "user1").await;
    let color = "<x:color xmlns:x=\"urn:x\" a=\"1\">r<x:b></x:b>ed</x:color>";
    let created = client.send("MKCOL", "work/", &[], set("mkcol", &format!("{BOOK_TYPE}{color}")));
    created.await.assert(201, "");
    let find = async |content: &str| {
        let body = document("propfind", content);
        client.send("PROPFIND", "work/", &[("depth", "0")], body).await
    };
    let (listed, included) = (
        format!("<prop>{color}</prop>"),
        format!("<allprop/><include>{color}</include>"),
    );
    for content in ["<allprop/>", listed.as_str(), included.as_str()] {
        assert_eq!(find(content).await.body.matches(color).count(), 1, "{content}");
    }
    assert_eq!(find("<propname/>").await.values("color"), [""]);
    assert_eq!(client.propfind(BOOK, "0", color).await.statuses(), ["color 404"]);

    let patch = async |body: String| client.send("PROPPATCH", "work/", &[], body).await.statuses();
    let half = "x".repeat(mailstore::limits::COLLECTION_PROPERTIES_BYTES_MAX / 2);
    let (a, b) = (format!("<a>{half}</a>"), format!("<b>{half}</b>"));
    let too_much = patch(set("propertyupdate", &format!("{a}{b}<quota-used-bytes/>"))).await;
    assert_eq!(too_much, ["quota-used-bytes 403", "a 424", "b 507"]);
    assert_eq!(find("<prop><a/></prop>").await.statuses(), ["a 404"]);
    assert_eq!(patch(set("propertyupdate", &a)).await, ["a 200"]);
    let exchange = format!("<set><prop>{b}</prop></set><remove><prop><a/></prop></remove>");
    assert_eq!(patch(document("propertyupdate", &exchange)).await, ["b 200", "a 200"]);
    let found = find(&format!("<prop><a/><b/>{color}</prop>")).await;
    assert_eq!(found.statuses(), ["b 200", "color 200", "a 404"]);
}

#[tokio::test]
async fn s9_3_mkcol_creates_a_book_with_all_its_properties_or_not_at_all() {
    let (_node, client) = start().await;
    let mkcol = async |path, body: String| client.send("MKCOL", path, &[], body).await;
    let titled = format!("{BOOK_TYPE}<displayname>Work</displayname>");
    let refused = mkcol("work/", set("mkcol", &format!("{titled}<color/>"))).await;
    assert_eq!(refused.statuses(), ["color 403", "resourcetype 424", "displayname 424"]);
    for (path, body, status, part) in [
        (
            "work/",
            set("mkcol", "<resourcetype><collection/></resourcetype>"),
            403,
            "valid-resourcetype",
        ),
        ("work/", "text".to_owned(), 415, ""),
        (
            "work/",
            "x".repeat(dav_wire::limits::DAV_XML_BYTES_MAX + 1),
            413,
            "bytes",
        ),
        ("work/", set("mkcol", &titled), 201, ""),
        ("work", String::new(), 405, ""),
        ("a%20b", String::new(), 201, ""),
        ("a%2Fb", String::new(), 400, "slash"),
        ("work/inner/", String::new(), 403, "addressbook-collection-location-ok"),
        ("absent/inner/", String::new(), 409, ""),
        ("site-people/", String::new(), 403, "reserved"),
    ] {
        mkcol(path, body).await.assert(status, part);
    }
    let mut titles = client.propfind(HOME, "1", "<displayname/>").await.values("displayname");
    titles[2..].sort();
    assert_eq!(titles, ["", "Contacts", "Work", "a b"]);
}

#[tokio::test]
async fn s9_4_get_and_head_are_conditional() {
    let (_node, client) = start().await;
    let tag = client.put("a", "").await;
    for (header, status) in [
        (("if-none-match", &*format!("\"x\", W/{tag}")), 304),
        (("if-none-match", "\"x\""), 200),
        (("if-match", &tag), 200),
        (("if-match", "\"x\""), 412),
    ] {
        for method in ["GET", "HEAD"] {
            let answer = client.send(method, "contacts/a", &[header], "").await;
            assert_eq!(answer.status, status);
            assert_eq!(answer.body.contains("VCARD"), (method, status) == ("GET", 200));
        }
    }
    let answer = client.get(BOOK).await;
    assert!(answer.status == 405 && !answer.header("allow").contains("GET"));
}

#[tokio::test]
async fn s9_6_delete_removes_a_card_or_a_book_of_any_size() {
    let (_node, client) = start().await;
    let tag = client.put("a", "").await;
    client.send("MKCOL", "work", &[], "").await.assert(201, "");
    let work = client
        .account()
        .books()
        .list(Freshness::Latest)
        .await
        .unwrap()
        .collections[1]
        .id;
    client
        .fill(work, mailstore::limits::OPERATIONS_PER_COMMAND + 1, "")
        .await;
    for (path, tag, status) in [
        ("contacts/a", "\"x\"", 412),
        ("contacts/a", &tag, 204),
        ("contacts/a", &tag, 404),
        (BOOK, "*", 403),
        (HOME, "*", 405),
        ("work/", &tag, 412),
        ("work/", "*", 204),
        ("work/", "*", 404),
    ] {
        client
            .send("DELETE", path, &[("if-match", tag)], "")
            .await
            .assert(status, "");
    }
}

#[tokio::test]
async fn s9_8_s9_9_card_is_copied_and_moved_unless_its_uid_is_in_the_way() {
    let (_node, client) = start().await;
    client.put("a", "").await;
    client.put("b", "").await;
    client.send("MKCOL", "work", &[], "").await.assert(201, "");
    for (method, from, to, overwrite, status) in [
        ("COPY", "contacts/a", "contacts/c", "T", 409),
        ("MOVE", "contacts/a", "contacts/b", "T", 409),
        ("MOVE", "contacts/a", "contacts/a", "T", 403),
        ("MOVE", "contacts/a", "absent/a", "T", 409),
        ("COPY", "contacts/a", "work/a", "F", 201),
        ("MOVE", "contacts/a", "work/a", "F", 412),
        ("MOVE", "contacts/a", "work/a", "T", 204),
        ("MOVE", "work/a", "work/c", "F", 201),
        ("MOVE", "work/a", "work/d", "F", 404),
        ("MOVE", "work/", "other/", "T", 405),
    ] {
        let headers = [
            ("destination", &*format!("https://host{HOME}{to}")),
            ("overwrite", overwrite),
        ];
        assert_eq!(
            client.send(method, from, &headers, "").await.status,
            status,
            "{method} {from} {to}"
        );
    }
    assert_eq!(client.get("work/c").await.body, card("a", ""));
    assert_eq!(client.propfind(BOOK, "1", "").await.hrefs(), [BOOK, "b"]);
}

#[tokio::test]
async fn rfc3253_s3_8_expand_property_follows_links() {
    let (_node, client) = start().await;
    let properties = "<property name='current-user-principal'><property name='displayname'/>\
        <property name='addressbook-home-set' namespace='urn:ietf:params:xml:ns:carddav'/></property>";
    let answer = client.report("/dav/", "expand-property", properties).await;
    assert_eq!(answer.values("href"), ["/dav/", PRINCIPAL, HOME]);
    assert_eq!(answer.values("displayname"), ["user1@demo.test"]);
    client
        .report(HOME, "expand-property", "<property name='a>'/>")
        .await
        .assert(400, "name");
    for (path, report) in [
        (BOOK, "other"),
        (HOME, "sync-collection"),
        (PRINCIPAL, "c:addressbook-query"),
    ] {
        client.report(path, report, "").await.assert(403, "supported-report");
    }
}

#[tokio::test]
async fn rfc3744_s12_url_of_another_account_is_like_one_that_does_not_exist() {
    let (node, owner) = start().await;
    let other = Client::new(&node.services, "user2").await;
    owner.put("a", "").await;
    for method in Method::ALL.map(Method::name) {
        for path in [PRINCIPAL, HOME, BOOK, &format!("{BOOK}a")] {
            let answer = other.send(method, path, &[], "").await;
            answer.assert(404, "");
            assert_eq!(
                answer,
                other.send(method, &path.replace("user1", "nobody"), &[], "").await
            );
        }
    }
    let (own, href) = (BOOK.replace("user1", "user2") + "a", format!("{BOOK}a"));
    other.send("PUT", &own, &[], card("b", "")).await.assert(201, "");
    let content = format!("<prop><c:address-data/></prop><href>{href}</href>");
    assert_eq!(
        other.report(&own, "c:addressbook-multiget", &content).await.hrefs(),
        ["a 404"]
    );
    other
        .send("COPY", &own, &[("destination", &href)], "")
        .await
        .assert(403, "");
    assert_eq!(owner.get(&href).await.body, card("a", ""));
}

#[tokio::test]
async fn rfc5397_s3_any_name_of_the_account_works_in_a_url() {
    let (node, client) = start().await;
    let (account, address) = (client.user.account, Address::new("ann@demo.test").unwrap());
    node.services
        .directory
        .change(AddAddress { account, address })
        .await
        .unwrap();
    client.put("a", "").await;
    for name in ["ann@demo.test", "user1", "USER1%40demo.test"] {
        let book = BOOK.replace("user1@demo.test", name);
        let hrefs = client.propfind(&book, "1", "").await.hrefs();
        assert_eq!(hrefs[1], book.replace("%40", "@") + "a");
    }
}
