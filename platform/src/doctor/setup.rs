//! Checks for signs of an unfinished installation: invalid resource files, no operator, sample
//! values.

use yunling_app::App;
use yunling_app::accounts::users;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{self, PlanOptions};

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

/// Every start applies the files, so they must be valid even after the database is filled.
async fn validate_resources(app: &App) -> anyhow::Result<()> {
    let files = documents::load(&app.settings().resources)?;
    let plan = Box::pin(apply::plan(app, &files, PlanOptions::default())).await?;
    anyhow::ensure!(plan.problems.is_empty(), "{plan}");
    Ok(())
}
