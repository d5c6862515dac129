//! Turns a stored cell into text. Shared strings and styles are parsed when a cell first uses them.

use std::collections::HashMap;
use std::rc::Rc;

use yunling_domain::csv::NO_RESULT;

use super::number_format::{CellText, Epoch, NumberFormat, built_in};
use super::worksheet::{Cell, CellType};
use super::xml::{self, Elements, attributes};
use super::{Precision, unreadable};

/// Format IDs have 16 bits.
const MAX_FORMATS: usize = 1 << 16;
/// What cells use is parsed and cached. Excel itself allows about 250 formats and 65,490 styles,
/// but some programs write a style for every cell.
const MAX_USED_FORMATS: usize = 1_000;
const MAX_USED_STYLES: usize = 1 << 20;

pub(super) struct CellDecoder<'a> {
    epoch: Epoch,
    precision: Precision,
    strings: Elements<'a>,
    used_strings: HashMap<usize, String>,
    styles: Elements<'a>,
    used_styles: HashMap<usize, Rc<NumberFormat>>,
    /// The workbook's own format codes, by ID.
    codes: HashMap<u16, String>,
    used_formats: HashMap<u16, Rc<NumberFormat>>,
}

impl<'a> CellDecoder<'a> {
    pub(super) fn new(
        strings: &'a [u8],
        styles: &'a [u8],
        epoch: Epoch,
        precision: Precision,
    ) -> Self {
        let formats = Elements::inside(styles, "numFmts", "numFmt").tags().take(MAX_FORMATS);
        let codes = formats.filter_map(|tag| {
            let [id, code] = attributes(&tag, ["numFmtId", "formatCode"]);
            Some((id.parse().ok()?, code.into_owned()))
        });
        Self {
            epoch,
            precision,
            strings: Elements::new(strings, "si"),
            used_strings: HashMap::new(),
            styles: Elements::inside(styles, "cellXfs", "xf"),
            used_styles: HashMap::new(),
            codes: codes.collect(),
            used_formats: HashMap::new(),
        }
    }

    /// Returns `None` for a blank cell.
    pub(super) fn decode(&mut self, cell: &Cell) -> Result<Option<CellText>, String> {
        let Some(value) = cell.value.as_deref() else {
            return Ok(cell.is_formula.then(|| CellText::unformatted(NO_RESULT)));
        };
        let (format, epoch, precision) = (self.format(cell.style), self.epoch, self.precision);
        if self.used_formats.len() > MAX_USED_FORMATS || self.used_styles.len() > MAX_USED_STYLES {
            return Err("the workbook uses too many cell formats: save it as CSV".to_owned());
        }
        let number = |number: Option<f64>| match number.filter(|number| number.is_finite()) {
            Some(number) => match precision {
                Precision::Displayed => format.number(number, epoch),
                Precision::Stored => format.unrounded(number, epoch),
            },
            None => CellText::unformatted(single_line(value)),
        };
        let text = match cell.kind {
            CellType::Number => number(value.trim().parse().ok()),
            CellType::IsoDate => number(epoch.parse_iso(value).filter(|_| format.is_date())),
            CellType::SharedString => format.text(self.shared_string(value)?),
            CellType::Text => format.text(single_line(value)),
            CellType::Boolean if xml::is_true(value.trim()) => CellText::unformatted("TRUE"),
            CellType::Boolean => CellText::unformatted("FALSE"),
            CellType::Error => CellText::unformatted(single_line(value)),
        };
        Ok((!text.plain.is_empty()).then_some(text))
    }

    fn shared_string(&mut self, index: &str) -> Result<String, String> {
        let index = index.trim().parse().map_err(unreadable)?;
        if let Some(text) = self.used_strings.get(&index) {
            return Ok(text.clone());
        }
        let element = self.strings.get(index).ok_or_else(xml::incomplete)?;
        let content = xml::read_content(&mut xml::reader(element), &mut Vec::new(), "si")?;
        let text = single_line(&content.text.unwrap_or_default());
        self.used_strings.insert(index, text.clone());
        Ok(text)
    }

    /// An unknown style or format is General.
    fn format(&mut self, style: usize) -> Rc<NumberFormat> {
        let format = self.used_styles.entry(style).or_insert_with(|| {
            let tag = self.styles.get(style).and_then(xml::first_tag);
            let id = tag.and_then(|tag| attributes(&tag, ["numFmtId"])[0].parse().ok());
            let id = id.unwrap_or(0);
            let code = self.codes.get(&id).map_or(built_in::code(id), String::as_str);
            let parse = || Rc::new(NumberFormat::parse(code));
            Rc::clone(self.used_formats.entry(id).or_insert_with(parse))
        });
        Rc::clone(format)
    }
}

/// Decodes escapes such as `_x000D_`, and replaces line breaks. A blank text becomes empty.
fn single_line(stored: &str) -> String {
    let escaped = |rest: &str| {
        let hex = rest.get(..5)?.strip_suffix('_')?;
        char::from_u32(u32::from_str_radix(hex, 16).ok()?)
    };
    let (mut text, mut rest) = (String::new(), stored);
    while let Some((before, after)) = rest.split_once("_x") {
        text += before;
        if let Some(character) = escaped(after) {
            text.push(character);
            rest = &after[5..];
        } else {
            text += "_x";
            rest = after;
        }
    }
    text += rest;
    if text.trim().is_empty() { String::new() } else { text.replace(['\r', '\n'], " ") }
}
