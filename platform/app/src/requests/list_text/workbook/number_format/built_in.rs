//! The formats that a workbook names only by ID. They depend on the reader's region; these are for
//! mainland China.

pub(super) const LONG_DATE: &str = "yyyy年m月d日";
pub(super) const LONG_TIME: &str = "h:mm:ss";

/// Returns the code, without its colours and padding.
pub(in super::super) fn code(id: u16) -> &'static str {
    match id {
        1 => "0",
        2 => "0.00",
        3 | 37 | 38 | 41 => "#,##0",
        4 | 39 | 40 | 43 => "#,##0.00",
        5 | 6 | 42 => "￥#,##0;￥-#,##0",
        7 | 8 | 44 => "￥#,##0.00;￥-#,##0.00",
        9 => "0%",
        10 => "0.00%",
        11 => "0.00E+00",
        12 => "# ?/?",
        13 => "# ??/??",
        14 => "yyyy/m/d",
        15 => "d-mmm-yy",
        16 => "d-mmm",
        17 => "mmm-yy",
        18 => "H:mm AM/PM",
        19 => "H:mm:ss AM/PM",
        20 => "h:mm",
        21 => LONG_TIME,
        22 => "yyyy/m/d h:mm",
        23 | 24 => "$#,##0",
        25 | 26 => "$#,##0.00",
        27 | 36 | 50 | 52 | 57 => "yyyy年m月",
        28 | 29 | 51 | 53 | 54 | 58 => "m月d日",
        30 => "m-d-yy",
        31 => LONG_DATE,
        32 => "h时mm分",
        33 => "h时mm分ss秒",
        34 | 55 => "上午/下午h时mm分",
        35 | 56 => "上午/下午h时mm分ss秒",
        45 => "mm:ss",
        46 => "[h]:mm:ss",
        47 => "mm:ss.0",
        48 => "##0.0E+0",
        49 => "@",
        _ => "General",
    }
}
