//! The limits of the sanitiser. HTML beyond one of them is refused, unless the limit says otherwise.

/// Bytes of the HTML.
pub const HTML_BYTES_MAX: usize = 8 << 20;
/// Elements within each other. Browsers flatten what is deeper than 512.
pub const HTML_DEPTH_MAX: usize = 1_024;
/// Elements, attributes, comments and syntax errors together. The parser keeps each in memory.
pub const HTML_NODES_MAX: usize = 100_000;
/// Memory that one of them takes in the tree, with the texts before and inside it.
pub const HTML_MEMORY_BYTES_PER_NODE: usize = 640;
/// Memory for each byte of the HTML: its copies in the tree and in the steps of the output.
pub const HTML_MEMORY_BYTES_PER_BYTE: usize = 8;
/// Memory for one document, as estimated by these two.
pub const HTML_MEMORY_BYTES_MAX: usize = 96 << 20;
/// Attributes of one tag. The tokenizer compares each with all before it.
pub const HTML_TAG_ATTRIBUTES_MAX: usize = 512;
/// Distinct names of tags and attributes. The parser interns them in a hash table whose collisions a sender can choose.
pub const HTML_NAMES_MAX: usize = 1_024;
/// Steps of the tree builder for each byte of the HTML. A step is one look at an open element.
pub const HTML_STEPS_PER_BYTE: usize = 64;
/// Bytes that the serialiser searches in the time of one step.
pub const HTML_SCAN_BYTES_PER_STEP: usize = 128;
/// Bytes of all tags in the tree for each byte of the HTML. The parser repeats unclosed formatting tags in each later block.
pub const HTML_TAG_BYTES_PER_BYTE: usize = 4;
/// Bytes that are added to the size of the HTML for the limits on steps and tags, so that a short message may be untidy.
pub const HTML_ALLOWANCE_BYTES: usize = 64 << 10;
/// Bytes that are parsed between two checks of the limits.
pub(crate) const HTML_CHUNK_BYTES: usize = 4 << 10;
/// Blocks and functions within each other in CSS. A deeper rule or declaration is dropped.
pub const CSS_DEPTH_MAX: u16 = 16;

const _: () = assert!(0 < CSS_DEPTH_MAX && CSS_DEPTH_MAX <= u8::MAX as u16);
const _: () = assert!(HTML_BYTES_MAX * HTML_MEMORY_BYTES_PER_BYTE < HTML_MEMORY_BYTES_MAX);
const _: () = assert!(HTML_NODES_MAX * HTML_MEMORY_BYTES_PER_NODE < HTML_MEMORY_BYTES_MAX);

mail_model::limits_table!("mail-html":
    HTML_BYTES_MAX, HTML_DEPTH_MAX, HTML_NODES_MAX, HTML_TAG_ATTRIBUTES_MAX, HTML_NAMES_MAX, HTML_STEPS_PER_BYTE,
    HTML_TAG_BYTES_PER_BYTE, HTML_ALLOWANCE_BYTES, HTML_CHUNK_BYTES, CSS_DEPTH_MAX, HTML_SCAN_BYTES_PER_STEP,
    HTML_MEMORY_BYTES_PER_NODE, HTML_MEMORY_BYTES_PER_BYTE, HTML_MEMORY_BYTES_MAX,
);
