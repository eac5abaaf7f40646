//! The bodies of requests. Unknown elements are ignored (RFC 4918 17).

use crate::limits::{DAV_HREF_BYTES_MAX, DAV_PROPERTIES_MAX};
use crate::{Element, Name, Refusal};

/// The properties that a client asks for. Each is listed once.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Selection {
    /// The usual ones (`allprop`), and these.
    Usual(Vec<Element>),
    /// The names of all (`propname`).
    Names,
    /// These.
    Listed(Vec<Element>),
    /// These. The children of each are the properties to read from the resource that it links to.
    Expanded(Vec<Element>),
}

impl Selection {
    /// Reads the body of a PROPFIND, which may be absent (RFC 4918 9.1).
    ///
    /// # Errors
    /// 400.
    pub fn of_propfind(body: Option<&Element>) -> Result<Self, Refusal> {
        let Some(body) = body else {
            return Ok(Self::Usual(Vec::new()));
        };
        body.ensure_is(Name::dav("propfind"))?;
        Self::find(body)?.ok_or_else(|| Refusal::bad_request("propfind needs prop, allprop or propname"))
    }

    /// Reads it from the body of a report.
    ///
    /// # Errors
    /// 400.
    pub fn of_report(body: &Element) -> Result<Self, Refusal> {
        Ok(Self::find(body)?.unwrap_or(Self::Usual(Vec::new())))
    }

    /// Reads the report `expand-property` (RFC 3253 3.8).
    ///
    /// # Errors
    /// 400.
    pub fn of_expand_property(body: &Element) -> Result<Self, Refusal> {
        expansions(body, &mut 0).map(Self::Expanded)
    }

    fn find(parent: &Element) -> Result<Option<Self>, Refusal> {
        let child = |name| parent.child(Name::dav(name));
        let listed = |list: &Element| {
            ensure_few(list.children.len())?;
            Ok::<_, Refusal>(distinct(list.children.iter().cloned()))
        };
        Ok(match (child("prop"), child("allprop"), child("propname")) {
            (None, None, None) => None,
            (Some(list), None, None) => Some(Self::Listed(listed(list)?)),
            (None, Some(_), None) => Some(Self::Usual(child("include").map_or(Ok(Vec::new()), listed)?)),
            (None, None, Some(_)) => Some(Self::Names),
            _ => return Err(Refusal::bad_request("prop, allprop and propname exclude each other")),
        })
    }
}

fn expansions(parent: &Element, count: &mut usize) -> Result<Vec<Element>, Refusal> {
    let mut properties = Vec::new();
    for element in parent.all(Name::dav("property")) {
        *count += 1;
        ensure_few(*count)?;
        let namespace = element.attribute("namespace").unwrap_or("DAV:");
        let mut property = Element::new(namespace.into(), element.attribute("name").unwrap_or_default())?;
        property.children = expansions(element, count)?;
        properties.push(property);
    }
    Ok(distinct(properties))
}

fn distinct(properties: impl IntoIterator<Item = Element>) -> Vec<Element> {
    let mut list = Vec::<Element>::new();
    for property in properties {
        if list.iter().all(|other| other.name() != property.name()) {
            list.push(property);
        }
    }
    list
}

fn ensure_few(properties: usize) -> Result<(), Refusal> {
    let too_many = || Refusal::bad_request(format!("the request names more than {DAV_PROPERTIES_MAX} properties"));
    (properties <= DAV_PROPERTIES_MAX).then_some(()).ok_or_else(too_many)
}

/// One instruction of a PROPPATCH, an extended MKCOL or a MKCALENDAR.
#[derive(Clone, Copy, Debug)]
pub struct PropertyUpdate<'b> {
    /// The property with its new value.
    pub property: &'b Element,
    /// Whether it is to be removed.
    pub is_removal: bool,
    /// The `xml:lang` of the elements around it.
    pub(crate) language: Option<&'b str>,
}

impl<'b> PropertyUpdate<'b> {
    /// Reads the body of a PROPPATCH (RFC 4918 9.2). Of several instructions for a property, the last one counts.
    ///
    /// # Errors
    /// 400.
    pub fn of_proppatch(body: &'b Element) -> Result<Vec<Self>, Refusal> {
        body.ensure_is(Name::dav("propertyupdate"))?;
        let updates = Some(Self::within(body)?).filter(|updates| !updates.is_empty());
        updates.ok_or_else(|| Refusal::bad_request("propertyupdate names no property"))
    }

    /// Reads the body of a MKCOL (RFC 5689 3).
    ///
    /// # Errors
    /// 415 for another document, and 400.
    pub fn of_mkcol(body: &'b Element) -> Result<Vec<Self>, Refusal> {
        Self::of_creation(body, Name::dav("mkcol"))
    }

    /// Reads the body of a MKCALENDAR (RFC 4791 5.3.1).
    ///
    /// # Errors
    /// 415 for another document, and 400.
    pub fn of_mkcalendar(body: &'b Element) -> Result<Vec<Self>, Refusal> {
        Self::of_creation(body, Name::caldav("mkcalendar"))
    }

    fn of_creation(body: &'b Element, root: Name<'_>) -> Result<Vec<Self>, Refusal> {
        let checked = body.ensure_is(root);
        checked.map_err(|refusal| Refusal::new(415, refusal.text))?;
        Self::within(body)
    }

    fn within(body: &'b Element) -> Result<Vec<Self>, Refusal> {
        let (mut updates, mut count) = (Vec::<Self>::new(), 0);
        for instruction in &body.children {
            let is_removal = instruction.name() == Name::dav("remove");
            if !is_removal && instruction.name() != Name::dav("set") {
                continue;
            }
            for list in instruction.all(Name::dav("prop")) {
                let language = [list, instruction, body]
                    .into_iter()
                    .find_map(|it| it.attribute("xml:lang"));
                for property in &list.children {
                    count += 1;
                    ensure_few(count)?;
                    updates.retain(|earlier| earlier.property.name() != property.name());
                    updates.push(Self {
                        property,
                        is_removal,
                        language,
                    });
                }
            }
        }
        Ok(updates)
    }
}

/// The reports `addressbook-multiget` (RFC 6352 8.7) and `calendar-multiget` (RFC 4791 7.9).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Multiget {
    /// The properties to return.
    pub selection: Selection,
    /// At least one, in the order of the request and still percent-encoded.
    pub hrefs: Vec<String>,
}

impl Multiget {
    /// Reads either report.
    ///
    /// # Errors
    /// 400.
    pub fn parse(body: Element) -> Result<Self, Refusal> {
        let selection = Selection::of_report(&body)?;
        if body.child(Name::dav("href")).is_none() {
            return Err(Refusal::bad_request(format!("{} needs an href", body.name().local)));
        }
        let mut hrefs = Vec::new();
        for href in body.children.into_iter().filter(|it| it.name() == Name::dav("href")) {
            // The response would repeat it, and escaping can make it five times as long.
            if href.text.len() > DAV_HREF_BYTES_MAX {
                let cause = format!("an href has more than {DAV_HREF_BYTES_MAX} bytes");
                return Err(Refusal::bad_request(cause));
            }
            hrefs.push(href.text.trim().to_owned());
        }
        Ok(Self { selection, hrefs })
    }
}

/// The report `sync-collection` (RFC 6578 3.2), for a collection that has no collections in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyncCollection {
    /// `None` for a first sync.
    pub token: Option<String>,
    /// The most members to report.
    pub limit: Option<usize>,
    /// Their properties.
    pub selection: Selection,
}

impl SyncCollection {
    /// Reads the report. Clients of its drafts send no `sync-level`.
    ///
    /// # Errors
    /// 400.
    pub fn parse(body: &Element) -> Result<Self, Refusal> {
        let text = |name| body.child(Name::dav(name)).map(|child| child.text.trim());
        if !matches!(text("sync-level"), None | Some("1" | "infinite")) {
            return Err(Refusal::bad_request("sync-level is neither 1 nor infinite"));
        }
        Ok(Self {
            token: text("sync-token").filter(|token| !token.is_empty()).map(str::to_owned),
            limit: result_limit(body, "DAV:")?,
            selection: Selection::of_report(body)?,
        })
    }
}

/// The number in `limit` and `nresults` of a report (RFC 5323 5.17). Other specifications repeat them in their own namespace.
///
/// # Errors
/// 400.
pub fn result_limit(body: &Element, namespace: &str) -> Result<Option<usize>, Refusal> {
    let name = |local| Name { namespace, local };
    let Some(limit) = body.child(name("limit")) else {
        return Ok(None);
    };
    let number = limit.child(name("nresults")).and_then(|it| it.text.trim().parse().ok());
    (number.map(Some)).ok_or_else(|| Refusal::bad_request("limit needs a number in nresults"))
}
