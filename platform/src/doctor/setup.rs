//! Checks for signs of an unfinished installation: invalid resource files, no operator, sample
//! values, missing mobile areas.

use yunling_app::App;
use yunling_app::accounts::users;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{self, PlanOptions, Problem};
use yunling_domain::Lang;
use yunling_domain::i18n::translate;

use super::report::{Report, bilingual};
use crate::placeholders;

pub(super) async fn check(app: &App, report: &mut Report) {
    let count = app.settings().resources.len();
    if count > 0 {
        match Box::pin(validate_resources(app)).await {
            Ok(()) => {
                report.ok("resources", bilingual!("{count} 个文件有效", "valid files: {count}"))
            }
            Err(error) => report.fail(
                "resources",
                bilingual!("{error:#}", "{error:#}"),
                bilingual!(
                    "修正资源文件，并在与服务相同的环境变量下运行 doctor",
                    "fix the resource files, and run doctor with the server's environment variables"
                ),
            ),
        }
    }
    // The database check reports a failure to read.
    for Problem { at, problem, .. } in apply::stored_problems(app).await.unwrap_or_default() {
        let zh = translate(&problem, Lang::Zh);
        report.warn(
            "resources",
            bilingual!("{at}：{zh}", "{at}: {problem}"),
            bilingual!(
                "该配置仍会加载，但不会按预期生效，请修正",
                "correct it: it loads, but does not work as intended"
            ),
        );
    }
    check_mobile_areas(app, report);
    if users::an_operator_can_sign_in(app) {
        report.ok("operator", bilingual!("已有可登录的平台运营账号", "an operator can sign in"));
    } else {
        report.warn(
            "operator",
            bilingual!("没有可登录控制台的平台运营账号", "no operator can sign in to the console"),
            bilingual!("运行 yunling init 创建", "run yunling init to create one"),
        );
    }
    let sample_values = placeholders::find(app).join(", ");
    if !sample_values.is_empty() {
        report.warn(
            "placeholders",
            bilingual!("仍在使用示例值：{sample_values}", "sample values in use: {sample_values}"),
            bilingual!("请改为实际地址", "replace them with your own addresses"),
        );
    }
}

/// Warns of missing areas if they change how numbers are dialled.
fn check_mobile_areas(app: &App, report: &mut Report) {
    let config = app.config();
    let mut pools = config.accounts().flat_map(|account| account.caller_id_pools.values());
    let needs_areas = config.trunks().any(|trunk| trunk.home_area.is_some())
        || pools.any(|pool| pool.local_presence);
    let missing = config.tables().prefixes_without_areas().join(", ");
    if needs_areas && !missing.is_empty() {
        report.warn(
            "mobile areas",
            bilingual!("这些号段没有归属地，将按外地号码呼叫：{missing}", "these prefixes have no areas, and count as out-of-area: {missing}"),
            bilingual!("向运营商索取号段表，在控制台的“号码归属地”页面导入", "get a prefix table from your carrier, and import it on the console's Mobile areas page"),
        );
    }
}

/// Every start applies the files, so they must be valid even after the database is filled.
async fn validate_resources(app: &App) -> anyhow::Result<()> {
    let files = documents::load(&app.settings().resources)?;
    let plan = Box::pin(apply::plan(app, &files, PlanOptions::default())).await?;
    anyhow::ensure!(plan.problems.is_empty(), "{plan}");
    Ok(())
}
