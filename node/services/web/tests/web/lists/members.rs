//! Parsing pasted addresses.

use web::lists::members::parse_members;

#[test]
fn pasted_addresses_may_have_names_and_any_separator() {
    let (members, invalid) = parse_members("a@x.org; b@x.org, \"Lee, Cy\" <c@x.org>, Di <d@x.org>\r\n\r\nnobody");
    let read = Vec::from_iter(
        members
            .iter()
            .map(|member| format!("{}:{}", member.address, member.name())),
    );
    assert_eq!(read, ["a@x.org:", "b@x.org:", "c@x.org:Lee, Cy", "d@x.org:Di"]);
    assert_eq!(invalid, ["nobody"]);
    let (members, invalid) = parse_members("e@x.org (Eve Low)\nmailto:f@x.org\n<Gus g@x.org>");
    assert_eq!(
        Vec::from_iter(members.iter().map(|member| member.address.to_string())),
        ["e@x.org"]
    );
    assert_eq!(invalid, ["mailto:f@x.org", "Gus g@x.org"]);
}
