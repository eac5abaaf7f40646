//! The careless administrator of a campaign finds the commands in advice.

use chaos_tests::campaign::careless::advice::commands_in;

#[test]
fn advice_is_followed_without_accepting_a_loss() {
    let text = "holdfast shelf replace makes a new shelf. Run holdfast group recover --accept-data-loss, or holdfast node \
                drain n2 --cancel first; holdfast events has the details";
    let expected = ["shelf replace n1/shelf2", "group recover", "node drain n2 --cancel"];
    assert_eq!(commands_in(text, "n1/shelf2"), expected);
}
