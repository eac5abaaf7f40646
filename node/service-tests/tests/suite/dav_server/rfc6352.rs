//! CardDAV.

use dav_server::limits::{CARDDAV_CHUNK_BYTES, CARDDAV_FILTER_TESTS_MAX};
use mail_model::limits::CARD_BYTES_MAX;

use super::*;

async fn query(client: &Client, content: &str) -> Answer {
    client.report(BOOK, "c:addressbook-query", content).await
}

#[tokio::test]
async fn s5_1_card_comes_back_byte_for_byte() {
    let (_node, client) = start().await;
    let odd = card("a", "fn:Zoë <&> ]]>\r\n\t😀\r\n\r\nX-A;b=\"c\":\\,\r\n");
    for text in [
        odd.replace("\r\n", "\n"),
        format!("\u{feff}{odd}\r\n"),
        odd.replace("3.0", "4.0"),
    ] {
        let put = client.send("PUT", "contacts/%c3%bc+%20@.vcf", &[], text.clone()).await;
        let (get, all) = (
            client.get("contacts/ü%2B @.vcf").await,
            query(&client, "<prop><c:address-data/></prop>").await,
        );
        assert_eq!((&get.body, get.header("etag")), (&text, put.header("etag")));
        assert_eq!(all.values("address-data"), [text]);
        assert_eq!(all.hrefs(), ["%C3%BC%2B%20@.vcf"]);
    }
}

/// The cards that PUT refuses, each with its UID.
fn faulty_cards() -> [(&'static str, String); 4] {
    [
        ("a", card("a", "NOTE:first\r\nsecond line\r\nTEL:1\r\n")),
        ("b", card("b", "NOTE:a\u{b}\0b\r\nTEL:1\r\n")),
        ("c", card("c", "TEL:1\r\n").replace("N:;;;;\r\n", "")),
        ("d\u{1}", card("d\u{1}", "TEL:1\r\n")),
    ]
}

/// The text of a card, which is the same in every way of reading it, and has the same tag.
async fn read_in_every_way(client: &Client, name: &str) -> String {
    let get = client.get(&format!("{BOOK}{name}")).await;
    assert_eq!(get.header("content-length"), get.body.len().to_string());
    let content = format!("<prop><getetag/><c:address-data/></prop><href>{name}</href>");
    for root in ["c:addressbook-multiget", "c:addressbook-query", "sync-collection"] {
        let answer = client.report(BOOK, root, &content).await;
        let index = answer.hrefs().iter().position(|href| href == name).unwrap();
        assert_eq!(answer.values("address-data")[index], get.body);
        assert_eq!(answer.values("getetag")[index], get.header("etag"));
    }
    get.body
}

#[tokio::test]
async fn s6_3_2_1_faulty_card_is_refused_and_an_odd_one_is_not() {
    let (_node, client) = start().await;
    client.put("a", "").await;
    for (uid, text) in faulty_cards() {
        let answer = client.send("PUT", &format!("{BOOK}{}", &uid[..1]), &[], text).await;
        answer.assert(403, "valid-address-data");
    }
    // XML cannot hold the last character, so the client has to read the card again.
    assert_eq!(client.put("a", "no name:\t\u{85}\u{ffff}\r\n").await, "");
    assert_eq!(
        read_in_every_way(&client, "a").await,
        card("a", "no name:\t\u{85}\u{fffd}\r\n")
    );
}

#[tokio::test]
async fn s6_3_2_1_stored_faulty_card_is_read_edited_copied_and_moved() {
    let (_node, client) = start().await;
    for book in ["copies", "moved", "stored"] {
        client.send("MKCOL", book, &[], "").await.assert(201, "");
    }
    for (uid, text) in faulty_cards() {
        let (name, path) = (&uid[..1], format!("{BOOK}{}", &uid[..1]));
        let place = ItemPlace {
            collection: CollectionId::default(),
            name: name.to_owned(),
        };
        let put = PutItem::new(place, ItemCondition::absent(), uid.to_owned(), text.clone());
        client
            .account()
            .books()
            .run(CollectionOperation::PutItem(put.into()))
            .await
            .unwrap();
        let served = read_in_every_way(&client, name).await;
        assert_eq!(served, text.replace(['\u{b}', '\0', '\u{1}'], " "));
        client
            .send("PUT", &format!("stored/{name}"), &[], text.clone())
            .await
            .assert(201, "");
        // One client still has the text that an earlier release has served.
        for edited in [text.replace("TEL:1", "TEL:2"), served.replace("TEL:1", "TEL:3")] {
            client.send("PUT", &path, &[], edited).await.assert(204, "");
        }
        assert_eq!(read_in_every_way(&client, name).await, served.replace("TEL:1", "TEL:3"));
        for (method, book) in [("COPY", "copies"), ("MOVE", "moved")] {
            let destination = format!("{HOME}{book}/{name}");
            client
                .send(method, &path, &[("destination", &destination)], "")
                .await
                .assert(201, "");
        }
    }
    let other_fault = card("a", "NOTE:\u{b}\r\n");
    client
        .send("PUT", "moved/a", &[], other_fault)
        .await
        .assert(403, "control character");
}

#[tokio::test]
async fn s6_3_2_of_two_writers_at_two_nodes_one_gets_412() {
    let (node, one) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let other = Client::new(&other_node.services, "user1").await;
    let mut condition = ("if-none-match", "*".to_owned());
    for (round, success) in [201, 204, 204].into_iter().enumerate() {
        let (headers, text) = ([(condition.0, &*condition.1)], |name| {
            card("a", &format!("FN:{name}{round}\r\n"))
        });
        let writes =
            [(&one, "one"), (&other, "other")].map(|(it, name)| it.send("PUT", "contacts/a", &headers, text(name)));
        let mut answers = futures::future::join_all(writes).await;
        answers.sort_by_key(|answer| answer.status);
        assert_eq!([answers[0].status, answers[1].status], [success, 412]);
        condition = ("if-match", answers[0].header("etag").to_owned());
        for client in [&one, &other] {
            assert_eq!(client.get("contacts/a").await.header("etag"), condition.1);
        }
    }
}

#[tokio::test]
async fn s6_3_2_1_put_names_the_precondition_that_fails() {
    let (_node, client) = start().await;
    client.put("a", "").await;
    let conflict = format!("<d:href>{BOOK}a</d:href></no-uid-conflict>");
    for (path, text, status, part) in [
        ("contacts/b", card("a", ""), 409, &*conflict),
        ("contacts/a", card("b", ""), 409, &conflict),
        ("contacts/b", card("", ""), 403, "valid-address-data"),
        (
            "contacts/b",
            card(&"b".repeat(CARD_BYTES_MAX - 100), ""),
            403,
            "the UID has more",
        ),
        ("contacts/b", card("b", "").repeat(2), 403, "valid-address-data"),
        (
            "contacts/b",
            card("b", "").replace("3.0", "2.1"),
            403,
            "supported-address-data",
        ),
        (
            "contacts/b",
            card("b", &"x".repeat(CARD_BYTES_MAX)),
            413,
            "max-resource-size",
        ),
        ("contacts/%0A", card("b", ""), 400, "control"),
        ("absent/b", card("b", ""), 409, "no such address book"),
        ("contacts/", card("b", ""), 405, ""),
    ] {
        client.send("PUT", path, &[], text).await.assert(status, part);
    }
    let put = async |headers, body: &[u8]| client.send("PUT", "contacts/b", headers, body).await;
    let valid = card("b", "").into_bytes();
    put(&[], b"\xff").await.assert(403, "UTF-8");
    put(&[("content-type", "text/calendar")], &valid)
        .await
        .assert(403, "supported-address-data");
    put(&[("if-match", "*")], &valid).await.assert(412, "");
    client.account().set_quota(Some(1)).await.unwrap();
    put(&[], &valid).await.assert(507, "quota-not-exceeded");
}

#[tokio::test]
async fn s8_6_2_query_is_truncated_at_its_limit() {
    let (_node, client) = start().await;
    client.fill(CollectionId::default(), 2, "").await;
    let limit = async |count| query(&client, &format!("<c:limit><c:nresults>{count}</c:nresults></c:limit>")).await;
    assert_eq!(limit("2").await.hrefs(), ["00000", "00001"]);
    assert_eq!(limit("1").await.hrefs(), ["00000", &format!("{BOOK} 507")]);
    limit("-1").await.assert(400, "nresults");
}

#[tokio::test]
async fn s8_7_multiget_answers_each_href_once() {
    let (_node, client) = start().await;
    client.put("a", "").await;
    client.put("b", "").await;
    let hrefs = [
        "/other",
        &format!("https://host{BOOK}%62"),
        "absent",
        &BOOK.replace('@', "%40"),
        " a\n",
        "b",
    ];
    let content = String::from_iter(hrefs.map(|href| format!("<href>{href}</href>")));
    let answer = client.report(BOOK, "c:addressbook-multiget", &content).await;
    assert_eq!(
        answer.hrefs(),
        ["/other 404", &format!("{} 404", hrefs[3]), "b", "absent 404", "a"]
    );
    client
        .report(BOOK, "c:addressbook-multiget", "")
        .await
        .assert(400, "href");
    let long = format!("<href>{}</href>", "a/".repeat(dav_wire::limits::DAV_HREF_BYTES_MAX));
    client
        .report(BOOK, "c:addressbook-multiget", &long)
        .await
        .assert(400, "an href has more");
}

#[tokio::test]
async fn s8_7_large_list_comes_in_bounded_chunks_and_is_complete() {
    let (_node, client) = start().await;
    let names = client
        .fill(
            CollectionId::default(),
            1_100,
            &format!("NOTE:{}\r\n", "x".repeat(1_000)),
        )
        .await;
    let hrefs = String::from_iter(names.iter().map(|name| format!("<href>{name}</href>")));
    for root in ["c:addressbook-multiget", "c:addressbook-query", "sync-collection"] {
        let body = document(root, &format!("<prop><c:address-data/></prop>{hrefs}"));
        let Body::Chunks(chunks) = client.begin("REPORT", BOOK, &[], body).await.body else {
            panic!("{root} is not streamed");
        };
        let chunks: Vec<_> = chunks.try_collect().await.unwrap();
        assert!(chunks.iter().all(|chunk| chunk.len() < CARDDAV_CHUNK_BYTES + 2_000));
        let (status, headers, body) = (207, Vec::new(), String::from_utf8(chunks.concat()).unwrap());
        assert_eq!(Answer { status, headers, body }.hrefs(), names);
    }
}

#[tokio::test]
async fn s10_4_address_data_has_only_the_listed_properties() {
    let (_node, client) = start().await;
    client
        .put("a", "FN:Ann\r\ng.TEL:1\r\nTEL:2\r\nh.EMAIL;TYPE=work:a@b\r\n")
        .await;
    let read = async |attributes: &str, parts: &str| {
        query(
            &client,
            &format!("<prop><c:address-data {attributes}>{parts}</c:address-data></prop>"),
        )
        .await
    };
    let parts = "<c:prop name='uid'/><c:prop name='G.TEL'/><c:prop name='EMAIL' novalue='yes'/>";
    let expected = "BEGIN:VCARD\r\nUID:a\r\ng.TEL:1\r\nh.EMAIL;TYPE=work:\r\nEND:VCARD\r\n";
    assert_eq!(read("", parts).await.values("address-data"), [expected]);
    read("version='4.0'", "<c:allprop/>").await.assert(207, "VERSION:3.0");
    for attributes in ["version='2.1'", "content-type='application/vcard+json'"] {
        read(attributes, "").await.assert(403, "supported-address-data");
    }
}

#[tokio::test]
async fn s10_4_other_tasks_run_between_cards_that_are_parsed() {
    let (_node, client) = start().await;
    let names = client.fill(CollectionId::default(), 100, "").await;
    let content = "<prop><c:address-data><c:prop name='UID'/></c:address-data></prop>";
    let (mut request, mut polls) = (Box::pin(query(&client, content)), 0);
    let answer = std::future::poll_fn(|context| {
        polls += 1;
        request.as_mut().poll(context)
    });
    assert_eq!(answer.await.hrefs(), names);
    assert!(polls > names.len(), "{polls}");
}

#[tokio::test]
async fn s10_5_filter_tests_properties_and_parameters() {
    let (_node, client) = start().await;
    client
        .put(
            "a",
            "FN:Änne\\, Dr\r\ng.EMAIL;TYPE=work,pref:anne@a.org\r\nEMAIL:x@b.org\r\n",
        )
        .await;
    client
        .put("b", "FN:Bob\r\nEMAIL;TYPE=home:bob@b.org\r\nX-PET:cat\r\n")
        .await;
    let text = |attributes: &str, text: &str| format!("<c:text-match {attributes}>{text}</c:text-match>");
    let property = |name: &str, content: &str| format!("<c:prop-filter name={name}>{content}</c:prop-filter>");
    let of_type = |content: &str| format!("<c:param-filter name='type'>{content}</c:param-filter>");
    let (work_at_b, absent) = (text("", "b.org") + &of_type(&text("", "WORK")), "<c:is-not-defined/>");
    let pet_and_anne = property("'X-PET'", "") + &property("'FN'", &text("", "nne"));
    for (test, content, expected) in [
        ("anyof", String::new(), "ab"),
        ("anyof", property("'x-pet'", ""), "b"),
        ("anyof", property("'X-PET'", absent), "a"),
        ("anyof", property("'g.EMAIL'", ""), "a"),
        ("anyof", property("'FN'", &text("match-type='equals'", "äNNE, dr")), "a"),
        ("anyof", property("'FN'", &text("match-type='equals'", "Bo")), ""),
        (
            "anyof",
            property("'FN'", &text("collation='i;ascii-casemap'", "änne")),
            "",
        ),
        (
            "anyof",
            property("'FN'", &text("collation='i;ascii-casemap'", "BOB")),
            "b",
        ),
        ("anyof", property("'FN'", &text("collation='i;octet'", "BOB")), ""),
        ("anyof", property("'FN'", &text("negate-condition='yes'", "bob")), "a"),
        (
            "anyof",
            property("'EMAIL'", &text("match-type='starts-with'", "b")),
            "b",
        ),
        (
            "anyof",
            property("'EMAIL'", &text("match-type='ends-with'", "a.org")),
            "a",
        ),
        ("anyof", property("'EMAIL'", &of_type(absent)), "a"),
        ("anyof", property("'FN'", &of_type("")), ""),
        (
            "anyof",
            property("'EMAIL'", &of_type(&text("negate-condition='yes'", "pref"))),
            "b",
        ),
        ("anyof", property("'EMAIL'", &work_at_b), "ab"),
        ("anyof", property("'EMAIL' test='allof'", &work_at_b), ""),
        ("anyof", pet_and_anne.clone(), "ab"),
        ("allof", pet_and_anne, ""),
    ] {
        let answer = query(&client, &format!("<c:filter test='{test}'>{content}</c:filter>")).await;
        assert_eq!(answer.hrefs().concat(), expected, "{test} {content}");
    }
    for (content, status, part) in [
        (
            property("'FN'", &text("collation='i;other'", "")),
            403,
            "supported-collation",
        ),
        (property("'FN'", &text("match-type='like'", "")), 400, "match-type"),
        (
            property("'FN'", "").repeat(CARDDAV_FILTER_TESTS_MAX + 1),
            403,
            "supported-filter",
        ),
    ] {
        query(&client, &format!("<c:filter>{content}</c:filter>"))
            .await
            .assert(status, part);
    }
    assert_eq!(
        client.report("contacts/b", "c:addressbook-query", "").await.hrefs(),
        ["b"]
    );
}
