//! The ZIP archive of a workbook, and which of its files hold what.

use std::io::{self, BufRead, BufReader, Cursor, Read};

use zip::ZipArchive;

use super::number_format::Epoch;
use super::unreadable;
use super::xml::{Elements, attributes, is_true};

const MAX_SHEETS: usize = 20;
const MAX_RELATIONSHIPS: usize = 10_000;

#[derive(Clone)]
pub(super) struct Package<'a>(ZipArchive<Cursor<&'a [u8]>>);

pub(super) struct Manifest {
    pub(super) sheets: Vec<SheetEntry>,
    /// The path of the shared strings.
    pub(super) strings: String,
    /// The path of the styles.
    pub(super) styles: String,
    pub(super) epoch: Epoch,
    pub(super) recalculates_on_load: bool,
}

pub(super) struct SheetEntry {
    pub(super) name: String,
    pub(super) path: String,
    pub(super) is_hidden: bool,
}

struct Relationship {
    id: String,
    /// The last segment of the type's URL.
    kind: String,
    path: String,
}

impl<'a> Package<'a> {
    /// Unpacks every file once, because the sizes that an archive declares may be false.
    pub(super) fn open(file: &'a [u8], max_mib: u64) -> Result<Self, String> {
        let mut archive = ZipArchive::new(Cursor::new(file)).map_err(unreadable)?;
        let mut remaining_bytes = max_mib << 20;
        for index in 0..archive.len() {
            let mut file = archive.by_index(index).map_err(unreadable)?.take(remaining_bytes + 1);
            let bytes = io::copy(&mut file, &mut io::sink()).map_err(unreadable)?;
            remaining_bytes = remaining_bytes
                .checked_sub(bytes)
                .ok_or_else(|| format!("the workbook unpacks to more than {max_mib} MiB"))?;
        }
        Ok(Self(archive))
    }

    /// Some writers use backslashes, or another letter case than in their references.
    fn find(&self, path: &str) -> Option<usize> {
        let is_match = |name: &str| name.replace('\\', "/").eq_ignore_ascii_case(path);
        self.0.file_names().position(|name| name.is_ok_and(|name| is_match(&name)))
    }

    pub(super) fn stream(&mut self, path: &str) -> Result<impl BufRead + use<'_, 'a>, String> {
        let index = self.find(path).ok_or_else(missing)?;
        self.0.by_index(index).map(BufReader::new).map_err(unreadable)
    }

    /// A file that does not exist is empty.
    pub(super) fn load(&mut self, path: &str) -> Result<Vec<u8>, String> {
        let mut xml = Vec::new();
        if self.find(path).is_some() {
            self.stream(path)?.read_to_end(&mut xml).map_err(unreadable)?;
        }
        Ok(xml)
    }

    pub(super) fn manifest(&mut self) -> Result<Manifest, String> {
        let path = path_of(&self.relationships("")?, "officeDocument").ok_or_else(missing)?;
        let (workbook, links) = (self.load(&path)?, self.relationships(&path)?);
        let flag = |element, name| {
            let tag = Elements::new(&workbook, element).tags().next();
            tag.is_some_and(|tag| is_true(&attributes(&tag, [name])[0]))
        };
        let table = |kind| {
            path_of(&links, kind).unwrap_or_else(|| format!("{}{kind}.xml", split_path(&path).0))
        };
        Ok(Manifest {
            sheets: worksheets(&workbook, &links)?,
            strings: table("sharedStrings"),
            styles: table("styles"),
            epoch: if flag("workbookPr", "date1904") { Epoch::Year1904 } else { Epoch::Year1900 },
            recalculates_on_load: flag("calcPr", "fullCalcOnLoad"),
        })
    }

    /// Returns the files to which the file at `path` refers.
    fn relationships(&mut self, path: &str) -> Result<Vec<Relationship>, String> {
        let (folder, name) = split_path(path);
        let xml = self.load(&format!("{folder}_rels/{name}.rels"))?;
        let links = Elements::new(&xml, "Relationship").tags().take(MAX_RELATIONSHIPS).map(|tag| {
            let [id, kind, target] = attributes(&tag, ["Id", "Type", "Target"]);
            let path = match target.strip_prefix('/') {
                Some(absolute) => absolute.to_owned(),
                // The folder is cut short, because every link copies it.
                None => format!("{folder:.255}{}", target.trim_start_matches("./")),
            };
            Relationship { id: id.into_owned(), kind: split_path(&kind).1.to_owned(), path }
        });
        Ok(links.collect())
    }
}

fn worksheets(workbook: &[u8], links: &[Relationship]) -> Result<Vec<SheetEntry>, String> {
    let mut sheets: Vec<SheetEntry> = Vec::new();
    for (index, tag) in Elements::inside(workbook, "sheets", "sheet").tags().enumerate() {
        if index == MAX_SHEETS {
            return Err(format!("the workbook has more than {MAX_SHEETS} sheets"));
        }
        let [name, id, state] = attributes(&tag, ["name", "id", "state"]);
        let is_hidden = matches!(&*state, "hidden" | "veryHidden");
        let link = match links.iter().find(|link| link.id == id) {
            Some(link) => link,
            // Left behind by a macro module of an .xls file.
            None if is_hidden => continue,
            None => return Err(missing()),
        };
        let is_repeated = sheets.iter().any(|sheet| sheet.path.eq_ignore_ascii_case(&link.path));
        if link.kind == "worksheet" && !is_repeated {
            let name = format!("{name:.100}");
            sheets.push(SheetEntry { name, path: link.path.clone(), is_hidden });
        }
    }
    if sheets.is_empty() { Err(missing()) } else { Ok(sheets) }
}

fn missing() -> String {
    unreadable("a worksheet is missing")
}

fn path_of(links: &[Relationship], kind: &str) -> Option<String> {
    links.iter().find(|link| link.kind == kind).map(|link| link.path.clone())
}

/// Splits after the last slash.
fn split_path(path: &str) -> (&str, &str) {
    path.split_at(path.rfind('/').map_or(0, |slash| slash + 1))
}
