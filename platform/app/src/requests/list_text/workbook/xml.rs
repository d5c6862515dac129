//! Finds elements without parsing the XML between them, and reads attributes and text.

use std::borrow::Cow;
use std::io::BufRead;

use memchr::memmem::{self, Finder};
use quick_xml::Reader;
use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};

use super::unreadable;

/// The elements of one name, indexed on demand by a byte search. A workbook can have millions of
/// strings or styles that no cell uses.
pub(super) struct Elements<'a> {
    xml: &'a [u8],
    name: Finder<'static>,
    /// The offsets of the elements found so far.
    starts: Vec<u32>,
    position: usize,
    /// The offset of the next comment or CDATA section, whose text may resemble a tag.
    next_verbatim: usize,
}

impl<'a> Elements<'a> {
    pub(super) fn new(xml: &'a [u8], name: &'static str) -> Self {
        let (name, next_verbatim) = (Finder::new(name), find(xml, 0, "<!"));
        Self { xml, name, starts: Vec::new(), position: 0, next_verbatim }
    }

    /// Returns the elements called `name` inside the first `parent`.
    pub(super) fn inside(xml: &'a [u8], parent: &'static str, name: &'static str) -> Self {
        let rest = Self::new(xml, parent).get(0).unwrap_or_default();
        let closing = first_tag(rest).map(|tag| format!("</{}", tag.name().into_inner()));
        let end = closing.and_then(|closing| memmem::find(rest, closing.as_bytes()));
        Self::new(&rest[..end.unwrap_or(0)], name)
    }

    /// Returns the XML from the start of an element to the start of the next.
    pub(super) fn get(&mut self, index: usize) -> Option<&'a [u8]> {
        let next = index.checked_add(1)?;
        while self.starts.len() <= next && self.position < self.xml.len() {
            self.advance();
        }
        let end = self.starts.get(next).map_or(self.xml.len(), |end| *end as usize);
        self.xml.get(*self.starts.get(index)? as usize..end)
    }

    pub(super) fn tags(mut self) -> impl Iterator<Item = BytesStart<'a>> {
        (0..).map_while(move |index| first_tag(self.get(index)?))
    }

    /// Moves past the next occurrence of the name, comment or CDATA section.
    fn advance(&mut self) {
        let xml = self.xml;
        if let Some(offset) = self.name.find(&xml[self.position..self.next_verbatim]) {
            let start = self.position + offset;
            self.position = start + self.name.needle().len();
            if matches!(xml[self.position..], [b'>' | b'/' | b' ' | b'\t' | b'\r' | b'\n', ..]) {
                self.starts.extend(tag_start(&xml[..start]).map(|start| start as u32));
            }
        } else {
            let closing = match xml[self.next_verbatim..] {
                [_, _, b'[', ..] => "]]>",
                [_, _, b'-', ..] => "-->",
                _ => ">",
            };
            self.position = find(xml, self.next_verbatim, closing);
            self.next_verbatim = find(xml, self.position, "<!");
        }
    }
}

/// Returns the offset of the `<` or `<prefix:` with which `xml` ends.
fn tag_start(xml: &[u8]) -> Option<usize> {
    match xml {
        [before @ .., b'<'] => Some(before.len()),
        [before @ .., b':'] => {
            let start = before.iter().rposition(|byte| b"<>/: ".contains(byte))?;
            (before[start] == b'<').then_some(start)
        }
        _ => None,
    }
}

/// Returns the offset of `text`, or else of the end.
fn find(xml: &[u8], from: usize, text: &str) -> usize {
    memmem::find(&xml[from..], text.as_bytes()).map_or(xml.len(), |offset| from + offset)
}

pub(super) fn first_tag(xml: &[u8]) -> Option<BytesStart<'_>> {
    let mut reader = Reader::from_reader(xml);
    loop {
        match reader.read_event().ok()? {
            Event::Start(tag) | Event::Empty(tag) => return Some(tag),
            Event::Eof => return None,
            _ => {}
        }
    }
}

/// Returns the attributes with these local names. A missing one is empty.
pub(super) fn attributes<'a, const N: usize>(
    tag: &'a BytesStart<'_>,
    names: [&str; N],
) -> [Cow<'a, str>; N] {
    let mut values = [const { Cow::Borrowed("") }; N];
    for attribute in tag.attributes().with_checks(false).map_while(Result::ok) {
        let key = attribute.key.local_name().into_inner();
        if let Some(index) = names.iter().position(|name| *name == key) {
            values[index] = match unescape(&attribute.value) {
                Ok(Cow::Owned(unescaped)) => Cow::Owned(unescaped),
                _ => attribute.value,
            };
        }
    }
    values
}

pub(super) fn is_true(value: &str) -> bool {
    matches!(value, "1" | "true")
}

/// What a cell or a shared string contains.
#[derive(Default)]
pub(super) struct Content {
    /// The value, or the joined runs of rich text.
    pub(super) text: Option<String>,
    pub(super) has_formula: bool,
}

/// Reads up to the end of the element called `name`.
pub(super) fn read_content(
    reader: &mut Reader<impl BufRead>,
    buffer: &mut Vec<u8>,
    name: &str,
) -> Result<Content, String> {
    let mut content = Content::default();
    let (mut is_text, mut is_phonetic_guide) = (false, false);
    loop {
        buffer.clear();
        let text = if is_text { Some(content.text.get_or_insert_default()) } else { None };
        match (reader.read_event_into(buffer).map_err(unreadable)?, text) {
            (Event::Start(tag), _) => match tag.local_name().into_inner() {
                "v" => is_text = content.text.is_none(),
                // An inline string overrides a value.
                "is" => content.text = None,
                "t" => is_text = !is_phonetic_guide,
                "rPh" => is_phonetic_guide = true,
                "f" => content.has_formula = true,
                _ => {}
            },
            (Event::End(tag), _) => match tag.local_name().into_inner() {
                "rPh" => is_phonetic_guide = false,
                closed if closed == name => return Ok(content),
                _ => is_text = false,
            },
            (Event::Text(more), Some(text)) => *text += &more.xml10_content(),
            (Event::CData(more), Some(text)) => *text += &more.xml10_content(),
            (Event::GeneralRef(entity), Some(text)) => {
                *text += &unescape(&format!("&{};", &*entity)).map_err(unreadable)?;
            }
            (Event::Eof, _) => return Err(incomplete()),
            _ => {}
        }
    }
}

/// Returns a reader that reports `<a/>` as `<a></a>`.
pub(super) fn reader<R: BufRead>(xml: R) -> Reader<R> {
    let mut reader = Reader::from_reader(xml);
    reader.config_mut().expand_empty_elements = true;
    reader.config_mut().check_end_names = false;
    reader
}

pub(super) fn incomplete() -> String {
    unreadable("its data is incomplete")
}
