//! The calendars of user2 in the home of user1.

use mail_model::{Grantee, Rights};
use mailbox::Access;
use mailstore::command::{GrantChange, GrantUpdate};
use mailstore::record::{Collection, ItemRow};

use super::*;

struct Sharing {
    _world: World,
    reader: Client,
    owner: Client,
    /// The URL of the owner's default calendar in the reader's home.
    shared: String,
}

impl Sharing {
    async fn new() -> Self {
        let (world, reader) = start_with_calendars().await;
        let owner = Client::with_calendars(&world.node.services, "user2").await;
        Self {
            shared: format!(
                "{CALENDAR_HOME}shared-{}-{}/",
                owner.user.account,
                CollectionId::default()
            ),
            _world: world,
            reader,
            owner,
        }
    }

    async fn grant(&self, letters: &str) {
        let change = GrantChange::Replace(Rights::from_letters(letters).unwrap());
        let update = GrantUpdate::of(Grantee::Account(self.reader.user.account), change);
        let access = Access::new(self.owner.service.store.clone(), self.owner.service.directory.clone());
        let (account, calendar) = (self.owner.account(), Collection::Calendar(CollectionId::default()));
        access.change_grants(&account, calendar, update).await.unwrap();
    }

    /// The rows of the events of both accounts.
    async fn all_events(&self) -> Vec<ItemRow> {
        let mut all = self.owner.account().calendars().item_rows().await.unwrap();
        all.extend(self.reader.account().calendars().item_rows().await.unwrap());
        all
    }
}

/// A method, its path and its destination, the rights that it needs besides `lr`, and its status then. `~` stands for the shared
/// calendar, and `#` for a number. The owner has the event `a#`, and the reader `own#`.
const ROWS: [(&str, &str, &str, &str, u16); 11] = [
    ("GET", "~a#", "", "", 200),
    ("PROPFIND", "~", "", "", 207),
    ("REPORT", "~", "", "", 200),
    ("PUT", "~new#", "", "i", 201),
    ("PUT", "~a#", "", "w", 204),
    ("DELETE", "~a#", "", "te", 204),
    ("COPY", "~a#", "/dav/calendars/user1@demo.test/calendar/a#", "", 201),
    ("COPY", "calendar/own#", "~own#", "i", 201),
    ("MOVE", "~a#", "/dav/calendars/user1@demo.test/calendar/a#", "te", 201),
    ("MOVE", "calendar/own#", "~own#", "i", 201),
    ("MOVE", "~a#", "~renamed#", "w", 201),
];

#[tokio::test]
async fn every_method_needs_exactly_its_rights_on_a_calendar() {
    let (sharing, mut number, mut mismatches) = (Sharing::new().await, 0, Vec::new());
    let busy_query = document("cal:free-busy-query", &between("time-range", "20700301", "20700401"));
    for granted in ["l", "lr", "lri", "lrw", "lrte"] {
        sharing.grant(granted).await;
        for (method, path, destination, needs, status) in ROWS {
            number += 1;
            sharing.owner.put_event(&format!("a{number}"), MORNING).await;
            sharing.reader.put_event(&format!("own{number}"), MORNING).await;
            let [path, destination] =
                [path, destination].map(|it| it.replace('#', &format!("{number}")).replace('~', &sharing.shared));
            let body = match method {
                "PUT" => event(path.rsplit('/').next().unwrap(), &format!("{MORNING} SUMMARY:Changed")),
                "REPORT" => busy_query.clone(),
                _ => String::new(),
            };
            let (before, headers) = (
                sharing.all_events().await,
                [("depth", "1"), ("destination", destination.as_str())],
            );
            let answer = sharing.reader.send(method, &path, &headers, body).await;
            let is_unchanged = sharing.all_events().await == before;
            let is_as_expected = if granted == "l" {
                is_unchanged && matches!(answer.status, 404 | 409)
            } else if granted.ends_with(needs) {
                answer.status == status
            } else {
                is_unchanged && answer.status == 403 && answer.body.contains("need-privileges")
            };
            if !is_as_expected {
                mismatches.push(format!("{method} {path} with {granted}: {answer:?}"));
            }
        }
    }
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[tokio::test]
async fn reader_gets_no_alarm_and_only_the_times_of_a_private_event() {
    let sharing = Sharing::new().await;
    let Sharing {
        reader, owner, shared, ..
    } = &sharing;
    let alarm = "BEGIN:VALARM ACTION:DISPLAY DESCRIPTION:Secret TRIGGER:-PT5M END:VALARM";
    owner.put_event("open", &format!("{MORNING} SUMMARY:Tea {alarm}")).await;
    owner
        .put_event("private", &format!("{MORNING} SUMMARY:Secret CLASS:PRIVATE"))
        .await;
    sharing.grant("lrwite").await;
    let content = "<prop><cal:calendar-data/></prop><href>open</href><href>private</href>";
    for root in ["cal:calendar-multiget", "cal:calendar-query", "sync-collection"] {
        let texts = reader.report(shared, root, content).await.values("calendar-data");
        assert!(
            texts[0].contains("SUMMARY:Tea") && texts[1].contains("SUMMARY:Busy"),
            "{texts:?}"
        );
        assert!(!texts.concat().contains("Secret"), "{texts:?}");
    }
    let by_text = "<cal:prop-filter name='SUMMARY'><cal:text-match>secret</cal:text-match></cal:prop-filter>";
    for range in [String::new(), between("time-range", "20700301", "20700401")] {
        let found = reader
            .report(shared, "cal:calendar-query", &filter_of("VEVENT", &(range + by_text)))
            .await;
        assert_eq!(found.hrefs(), [""; 0]);
    }
    let private = format!("{shared}private");
    let (get, head) = (reader.get(&private).await, reader.send("HEAD", &private, &[], "").await);
    assert!(!get.body.contains("Secret") && head.header("content-length") == get.body.len().to_string());

    let (before, destination) = (sharing.all_events().await, format!("{CALENDAR}private"));
    for (method, body) in [("MOVE", ""), ("PUT", get.body.as_str()), ("DELETE", "")] {
        reader
            .send(method, &private, &[("destination", &destination)], body)
            .await
            .assert(403, "need-privileges");
    }
    assert_eq!(sharing.all_events().await, before);
}

#[tokio::test]
async fn times_of_a_private_event_cannot_replace_it_once_the_reader_may_see_it() {
    let sharing = Sharing::new().await;
    let (reader, path) = (&sharing.reader, format!("{}private", sharing.shared));
    let lines = format!("{MORNING} SUMMARY:Secret CLASS:PRIVATE");
    sharing.owner.put_event("private", &lines).await;
    sharing.grant("lrw").await;
    let seen = reader.get(&path).await;
    let listed = reader.propfind(&path, "0", "<getetag/>").await;
    assert_eq!(listed.values("getetag"), [seen.header("etag")]);
    for (letters, status) in [("lrw", 403), ("lrwa", 412)] {
        sharing.grant(letters).await;
        for (condition, tag) in [("if-match", "etag"), ("if-schedule-tag-match", "schedule-tag")] {
            let headers = [(condition, seen.header(tag))];
            let put = reader.send("PUT", &path, &headers, seen.body.clone()).await;
            put.assert(status, "");
        }
    }
    reader.get(&path).await.assert(200, "SUMMARY:Secret");
}

#[tokio::test]
async fn name_colour_and_deletion_of_a_shared_calendar_are_the_readers_alone() {
    let sharing = Sharing::new().await;
    let Sharing {
        reader, owner, shared, ..
    } = &sharing;
    sharing.grant("lr").await;
    let is_listed = async || reader.propfind(CALENDAR_HOME, "1", "").await.hrefs().contains(shared);
    assert!(is_listed().await);
    let own = "<displayname>Bob</displayname><ic:calendar-color>red</ic:calendar-color><ic:calendar-order>7</ic:calendar-order>";
    let zone = "<cal:calendar-timezone-id>Asia/Tokyo</cal:calendar-timezone-id>";
    for (properties, part) in [(zone, "403 Forbidden"), (own, "200 OK")] {
        reader
            .send("PROPPATCH", shared, &[], set("propertyupdate", properties))
            .await
            .assert(207, part);
    }
    assert_eq!(reader.propfind(shared, "0", own).await.values("prop"), ["Bob red 7"]);
    assert_eq!(
        owner.propfind("calendar/", "0", own).await.values("prop"),
        ["Calendar 0", "calendar-color"]
    );
    let privileges = reader
        .propfind(shared, "0", "<current-user-privilege-set/>")
        .await
        .values("prop");
    assert_eq!(privileges, ["read read-current-user-privilege-set read-free-busy"]);

    reader.delete(shared).await;
    assert!(!is_listed().await);
    reader.send("MKCALENDAR", shared, &[], "").await.assert(201, "");
    assert!(is_listed().await);
}
