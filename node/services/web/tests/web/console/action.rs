//! The note about a failed action.

use web::console::action::failure_note;
use web::console::visit::Fault;

#[test]
fn failure_names_the_check_box_and_not_the_option_of_the_tool() {
    let text = "is its disk mounted? Nothing was changed. To make it there anyway, add --accept-risk";
    let note = failure_note(&Fault::invalid(text));
    assert_eq!(
        note.headline,
        "Is its disk mounted? To make it there anyway, check the box below."
    );
    assert_eq!(note.text, "Nothing was changed.");
}
