//! The capabilities (1.3, 1.4).

use jmap_server::Urls;

use super::*;
use crate::jmap_server::client::start;

#[tokio::test]
async fn s1_3_session_has_the_three_capabilities_with_their_limits() {
    let (_node, client) = start().await;
    let [api, download, upload, event_source] = ["a", "d", "u", "e"].map(str::to_owned);
    let urls = Urls {
        api,
        download,
        upload,
        event_source,
    };
    let session = client.jmap.session(&client.user, &urls).await.unwrap();
    let of_account = &session["accounts"][client.user.account_id()]["accountCapabilities"];
    let names = ["mail", "submission", "vacationresponse"].map(|name| format!("urn:ietf:params:jmap:{name}"));
    for name in &names {
        assert_eq!(session["capabilities"][name], json!({}));
    }
    let [mail, submission, vacation] = names.map(|name| &of_account[name]);
    let minima = [
        ("maxMailboxesPerEmail", 1),
        ("maxMailboxDepth", 1),
        ("maxSizeMailboxName", 100),
        ("maxSizeAttachmentsPerEmail", 1),
    ];
    for (name, minimum) in minima {
        assert!(mail[name].as_u64() >= Some(minimum), "{name}");
    }
    assert_eq!(mail["mayCreateTopLevelMailbox"], true);
    for property in strings(&mail["emailQuerySortOptions"]) {
        let sort = json!({"sort": [{"property": property, "keyword": "$seen"}]});
        assert_eq!(client.found("Email", sort).await, json!([]));
    }
    let delay = submission["maxDelayedSend"].as_u64().unwrap();
    assert_eq!(
        strings(&submission["submissionExtensions"]["FUTURERELEASE"])[0],
        delay.to_string()
    );
    assert_eq!(*vacation, json!({}));
}
