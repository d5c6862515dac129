//! The platform operator's pages.

pub(crate) mod announcements;
pub(crate) mod calendar;
pub(crate) mod calendar_switch;
pub(crate) mod health;
pub(crate) mod jobs;
pub(crate) mod mobile_areas;
pub(crate) mod setup;
pub(crate) mod system;
pub(crate) mod trunks;

use crate::components::{toast, toast_warnings};
use crate::lang::t;

fn toast_imported(rejected: u64) {
    if rejected == 0 {
        toast(t("已导入", "Imported"));
    } else {
        toast_warnings(&[format!(
            "{}{rejected}{}",
            t("已导入，但有 ", "Imported. Rows skipped because of errors: "),
            t(" 行因错误被跳过", "")
        )]);
    }
}
