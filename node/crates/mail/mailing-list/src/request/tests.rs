//! Requests as people write them, and posts that only look like one.

use super::*;

fn read<T>(subject: &str, body: &str, ask: impl Fn(&RequestText<'_>) -> T) -> T {
    let list = Address::new("chess-club@a.org").unwrap();
    let message = format!("From: ann@b.org\n\n{body}\n").replace('\n', "\r\n");
    ask(&RequestText::read(&list, subject, message.as_bytes()))
}

#[test]
fn requests_are_administrivia() {
    for (subject, body) in [
        ("unsubscribe", ""),
        ("UNSUBSCRIBE!!!", "I have moved to another town.\nAnn"),
        ("AW: [chess-club] Re[2]: Unsubscribe", "> unsubscribe"),
        ("unsubscribe chess-club ann@b.org", ""),
        ("Re: unsubscribe", "Me too, please"),
        ("Re: Minutes", "UNSUBSCRIBE"),
        ("Re: Minutes", "Hello,\n\nplease remove me from this list. Thanks!\nAnn"),
        ("Re: Minutes", "Please take me off the mailing list"),
        (
            "Re: Minutes",
            "remove me\n\nThis mail is confidential.\nDo not print it.",
        ),
        ("How do I unsubscribe from this list?", "I get too much mail."),
        ("AW: Protokoll", "Bitte aus dem Verteiler austragen."),
        ("AW: Protokoll", "Bitte nehmen Sie mich aus dem Verteiler"),
        ("Re : Compte rendu", "Merci de me désinscrire de cette liste"),
        ("Re: Acta", "Quiero darme de baja de la lista"),
        ("Cancellatemi", ""),
        ("Uitschrijven", ""),
        ("Отписаться", ""),
        ("配信停止", ""),
        ("", "SIGNOFF chess-club"),
        ("", "subscribe chess-club Ann Smith"),
        ("confirm 0123456789abcdef0123456789abcdef01234567", ""),
        ("", "set delivery off"),
        ("help", ""),
        ("", "who"),
        ("remove", "remove\n-- \nAnn"),
    ] {
        assert!(read(subject, body, |text| text.is_administrivia()), "{subject}: {body}");
    }
}

#[test]
fn short_posts_are_not_administrivia() {
    for (subject, body) in [
        ("", ""),
        ("Hello", "Thanks!"),
        ("Help", "My clock has stopped. Who has a spare one?"),
        ("Leave", "I am away until Monday."),
        ("Info", "We start at eight."),
        ("Re: Keep the old rule?", "Remove."),
        ("Re: Spare board", "Please take this"),
        ("Re: Lift to the match", "Take me"),
        ("Re: Who plays on Sunday?", "Me"),
        ("Re: Somebody has won", "Who?"),
        ("Join us on Friday", ""),
        ("Subscribe to the newsletter", "The federation has a new one."),
        (
            "Fwd: Info",
            "---------- Forwarded message ----------\nWe start at eight.",
        ),
        ("Re: Prices", "Remove this from the list"),
        ("The unsubscribe link is broken", ""),
        ("How to unsubscribe", "My observer leaks memory."),
        ("Re: Leak", "unsubscribe()"),
        ("Re: unsubscribe", "Write to the address in the footer."),
        ("Re: Minutes", "Do not unsubscribe me"),
        ("Re: Minutes", "Agreed.\n\n> unsubscribe"),
        ("Re: Minutes", "Agreed.\n-- \nunsubscribe"),
        ("Minutes", "They are attached.\n\nUnsubscribe"),
    ] {
        assert!(
            !read(subject, body, |text| text.is_administrivia()),
            "{subject}: {body}"
        );
    }
}

#[test]
fn an_attachment_makes_an_ordinary_word_a_subject() {
    let list = Address::new("club@a.org").unwrap();
    let message = b"Content-Type: application/pdf\r\n\r\n%PDF\r\n";
    assert!(!RequestText::read(&list, "Info", message).is_administrivia());
}

#[test]
fn a_command_is_read_from_the_subject_or_the_text() {
    let author = Address::new("ann@b.org").unwrap();
    for (subject, body, expected) in [
        ("Leave the list for good, and soon", "", Request::Leave),
        ("Re: unsubscribe", "", Request::Leave),
        ("", "unsubscribe", Request::Leave),
        (
            "help",
            "Hello,\nunsubscribe secret address=Ann@b.org\nend",
            Request::Leave,
        ),
        ("Abmelden", "", Request::Leave),
        ("رد: إلغاء الاشتراك", "", Request::Leave),
        ("返信：退会", "", Request::Leave),
        ("", "订阅", Request::Join),
        ("Zapisz", "", Request::Join),
        ("", "subscribe digest", Request::Join),
        ("join", "unsubscribe", Request::Join),
        ("", "unsubscribe bob@b.org", Request::Other),
        ("Question", "Leave it as it is", Request::Other),
        ("Re: The list", "Thanks\n> unsubscribe", Request::Other),
        ("Re: The list", "Leave: chess-club-leave@a.org", Request::Other),
    ] {
        let found = read(subject, body, |text| text.command(&author));
        assert_eq!(found, expected, "{subject}: {body}");
    }
}
