//! The operator's calendar and mobile areas, combined with the node's settings.

use std::collections::BTreeMap;
use std::sync::Arc;

use yunling_assets::area;
use yunling_domain::numbers::mobile_areas::{AreaTable, MobilePrefix};
use yunling_domain::time::calendar::{Calendar, Years};
use yunling_domain::{Number, NumberClass};
use yunling_store::StoreError;
use yunling_store::config::reference_tables::{self, Revision};

use super::ConfigSnapshot;
use crate::App;
use crate::config::documents::Fields;

/// Contents that are stored as one row.
pub(crate) trait ReferenceTable: Default + PartialEq + Send + Sync + 'static {
    const NAME: &'static str;
    fn encode(&self) -> Vec<u8>;
    fn decode(bytes: &[u8]) -> Option<Self>;
    fn cached(tables: &ReferenceTables) -> &Stored<Self>;
}

impl ReferenceTable for Years {
    const NAME: &'static str = "national_calendar";

    fn encode(&self) -> Vec<u8> {
        serde_json::to_vec(self).expect("dates and names are valid JSON")
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        serde_json::from_slice(bytes).ok()
    }

    fn cached(tables: &ReferenceTables) -> &Stored<Self> {
        &tables.years
    }
}

impl ReferenceTable for AreaTable {
    const NAME: &'static str = "mobile_areas";

    fn encode(&self) -> Vec<u8> {
        self.to_bytes()
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        Self::from_bytes(bytes)
    }

    fn cached(tables: &ReferenceTables) -> &Stored<Self> {
        &tables.areas
    }
}

/// A table as the database has it.
#[derive(Debug, Default)]
pub struct Stored<T> {
    /// `None` if it was never saved.
    pub revision: Option<Revision>,
    pub table: Arc<T>,
}

impl<T> Stored<T> {
    /// Increases with each change, from 0.
    pub fn version(&self) -> i64 {
        self.revision.map_or(0, |revision| revision.version)
    }
}

/// Reads a table. Its contents come from the current snapshot unless they have changed.
pub(crate) async fn load<T: ReferenceTable>(app: &App) -> Result<Stored<T>, StoreError> {
    let (reader, config) = (app.store().reader(), app.config());
    let cached = T::cached(&config.tables);
    if reference_tables::revision(reader, T::NAME).await? == cached.revision {
        return Ok(Stored { revision: cached.revision, table: Arc::clone(&cached.table) });
    }
    let Some((revision, bytes)) = reference_tables::load(reader, T::NAME).await? else {
        return Ok(Stored::default());
    };
    let table = T::decode(&bytes).unwrap_or_else(|| {
        tracing::error!(table = T::NAME, "skipped an unreadable stored table: import it again");
        T::default()
    });
    Ok(Stored { revision: Some(revision), table: Arc::new(table) })
}

#[derive(Debug, Default)]
pub struct ReferenceTables {
    pub years: Stored<Years>,
    /// `calls.national_calendar`, with the stored years in place of its own.
    pub calendar: Arc<Calendar>,
    pub areas: Stored<AreaTable>,
    /// `calls.mobile_areas`.
    configured_areas: BTreeMap<String, String>,
}

/// The table that gave a number's area.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AreaSource {
    Stored,
    Settings,
    BuiltIn,
}

impl ReferenceTables {
    pub(super) async fn read(app: &App) -> Result<Self, StoreError> {
        let (years, settings) = (load::<Years>(app).await?, &app.settings().calls);
        let areas = load(app).await?;
        let configured = settings.mobile_areas.iter();
        let digits = |text: &str| {
            text.parse::<MobilePrefix>()
                .map_or_else(|_| text.to_owned(), |prefix| prefix.to_string())
        };
        Ok(Self {
            calendar: Arc::new(settings.national_calendar.with_years(&years.table)),
            years,
            areas,
            configured_areas: configured
                .map(|(prefix, code)| (digits(prefix), code.as_str().to_owned()))
                .collect(),
        })
    }

    /// Returns the three-digit mobile prefixes in use for which no table has any area.
    pub fn prefixes_without_areas(&self) -> Vec<&'static str> {
        let has_areas = |digits: &str| {
            digits.parse().is_ok_and(|prefix| !self.areas.table.under(prefix).is_empty())
                || self.configured_areas.keys().any(|prefix| prefix.starts_with(digits))
        };
        area::MISSING_PREFIXES.into_iter().filter(|digits| !has_areas(digits)).collect()
    }

    /// Returns the area code for a mobile number or its first digits. The longest stored or
    /// configured prefix wins, and the stored one on a tie. The built-in table is the fallback.
    pub fn mobile_area(&self, digits: &str) -> Option<(String, AreaSource)> {
        let stored = self.areas.table.longest_match(digits);
        let min_length = stored.map_or(0, |area| area.prefix().to_string().len() + 1);
        (min_length..=digits.len())
            .rev()
            .find_map(|length| self.configured_areas.get(digits.get(..length)?))
            .map(|code| (code.clone(), AreaSource::Settings))
            .or_else(|| Some((stored?.code(), AreaSource::Stored)))
            .or_else(|| Some((area::mobile_code(digits)?.to_owned(), AreaSource::BuiltIn)))
    }
}

impl ConfigSnapshot {
    pub fn tables(&self) -> &ReferenceTables {
        &self.tables
    }

    /// Returns a mobile or landline number's area code, such as `0571`.
    pub fn area_code(&self, number: &Number) -> Option<String> {
        match number.class() {
            NumberClass::Mobile => Some(self.tables.mobile_area(number.national())?.0),
            _ => area::code_of(number).map(str::to_owned),
        }
    }

    /// Returns the Chinese name of a mobile or landline number's place.
    pub fn area_name(&self, number: &Number) -> Option<&'static str> {
        area::place(number.national(), &self.area_code(number)?)
    }
}

/// Returns a warning if a schedule's fields follow a calendar that is missing or about to run out.
pub fn schedule_warning(app: &App, fields: &Fields) -> Option<String> {
    fields.get("national_calendar").filter(|follows| follows.as_bool() == Some(true))?;
    app.config().tables.calendar.warning(app.today(), None)
}
