//! Tests of the sign-in under the console's origin.

use admin::testing::AdminNode;
use node_testing::node_at_sign_in_level;

use super::*;

#[tokio::test]
async fn only_the_console_lets_nobody_stay_signed_in() {
    let node = node_at_sign_in_level(1).await;
    let AccountPageState { context, branding, .. } = page_state(&node.services);
    let (all, admin_node) = (routes(context, branding, true), AdminNode::new().await);
    let of_console = all.of_console(admin_node.dispatcher.clone());
    for (router, may_stay) in [(all.of_site, true), (of_console, false)] {
        let page = send_to(router.clone(), Request::get("/account/sign-in"), String::new()).await;
        assert_eq!(status_and_text(page).await.1.contains("Stay signed in"), may_stay);
        let form = format!("address=user1&password={PASSWORD}&stays_signed_in=on");
        let response = send_to(router, Request::post("/account/sign-in"), form).await;
        let cookie = response.headers()["set-cookie"].to_str().unwrap();
        assert_eq!(cookie.contains("Max-Age"), may_stay, "{cookie}");
    }
}
