//! Field specs for tariffs and an account's billing.

use super::{FieldSpec, GENERAL, IDENTIFIER, TITLE, Widget, field, section};
use crate::lang::t;

pub(super) const TARIFF: Widget = Widget::Reference("tariff-summaries");

pub(super) fn fields(schema: &str) -> &'static [FieldSpec] {
    match schema {
        "TariffDocument" => {
            const {
                &[
                    GENERAL,
                    TITLE,
                    IDENTIFIER,
                    section("价格", "Prices").hint(
                        "费率较多时，可在保存后从 Excel 导入。",
                        "For many rates, save the tariff and then import them from Excel.",
                    ),
                    field("rates", "费率", "Rates").hint(
                        "被叫号码按最长的前缀匹配。",
                        "The longest prefix of the called number applies.",
                    ),
                ]
            }
        }
        "RateDocument" => {
            const {
                &[
                    field("prefix", "号码前缀", "Prefix").hint(
                        "如 139、010 或 +852，* 表示所有号码。",
                        "Such as 139, 010 or +852, or * for all.",
                    ),
                    field("direction", "方向", "Direction"),
                    field("price", "单价（元/分钟）", "Price (yuan a minute)")
                        .hint("最多 6 位小数。", "Up to 6 decimals."),
                    field("connection_fee", "接通费（元）", "Connection fee (yuan)"),
                    field("first_block_s", "首段时长（秒）", "First block (seconds)")
                        .hint("接通后至少按此时长计费。", "The least time that is billed."),
                    field("increment_s", "计费步长（秒）", "Increment (seconds)").hint(
                        "超出首段的部分按此向上取整。",
                        "Further time is rounded up to this.",
                    ),
                    field("effective_from", "生效日期", "Effective from")
                        .hint(
                            "按平台时区，留空则立即生效。",
                            "In the platform's time zone. Default: at once.",
                        )
                        .widget(Widget::Date),
                ]
            }
        }
        "BillingDocument" => {
            const {
                &[
                    field("tariff", "资费", "Tariff").widget(TARIFF),
                    field("credit_limit", "授信额度（元）", "Credit limit (yuan)").hint(
                        "允许透支的金额，0 为预付费。",
                        "How far the balance may fall below zero.",
                    ),
                    field("low_balance", "余额预警值（元）", "Low-balance alert (yuan)").hint(
                        "余额加授信额度降至该值时，发送回调和邮件。",
                        "Sends a callback and an email when balance plus credit falls to this.",
                    ),
                    field("daily_limit", "每日消费上限（元）", "Daily limit (yuan)"),
                    field("monthly_limit", "每月消费上限（元）", "Monthly limit (yuan)"),
                ]
            }
        }
        _ => &[],
    }
}

/// The label of a rate in a plan or an audit entry, whose key is like `+86139 inbound 2027-01-01`.
pub fn rate_label(key: &str) -> String {
    match key {
        "more_changes" => t("未列出的更改数", "Changes not listed").to_owned(),
        _ => key.replace("inbound", t("呼入", "inbound")),
    }
}
