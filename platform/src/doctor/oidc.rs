//! Checks each sign-in provider: the client secret is readable, and discovery names the configured
//! issuer.

use yunling_app::AppError;
use yunling_app::accounts::sign_in::oidc::Metadata;
use yunling_app::config::settings::{OidcProvider, Settings};

use super::report::{Report, bilingual};
use crate::adapters::oidc_client::OidcClients;

pub(super) async fn check(settings: &Settings, report: &mut Report) {
    let clients = OidcClients::default();
    for provider in &settings.oidc {
        let name = format!("oidc {}", provider.name);
        if let Err(problem) = provider.secret(&|name| std::env::var(name).ok()) {
            let advice = bilingual!(
                "修正 oidc 设置；运行 doctor 时也需要设置该环境变量",
                "correct the oidc settings; doctor needs the environment variable too"
            );
            report.fail(name, bilingual!("{problem}", "{problem}"), advice);
            continue;
        }
        match discover(&clients, provider).await {
            Ok(metadata) => check_issuer(name, provider, &metadata, report),
            Err(error) => {
                let cause = &error.detail;
                report.fail(
                    name,
                    bilingual!("无法获取服务配置：{cause}", "discovery failed: {cause}"),
                    bilingual!(
                        "检查 oidc.issuer、证书和防火墙",
                        "check oidc.issuer, the certificate and the firewall"
                    ),
                );
            }
        }
    }
}

async fn discover(clients: &OidcClients, provider: &OidcProvider) -> Result<Metadata, AppError> {
    clients.for_provider(provider)?.metadata().await
}

fn check_issuer(name: String, provider: &OidcProvider, metadata: &Metadata, report: &mut Report) {
    let (configured, actual) = (provider.issuer(), &metadata.issuer);
    if metadata.matches_issuer(provider) {
        report.ok(name, bilingual!("可连接，issuer 为 {actual}", "reachable, issuer {actual}"));
        return;
    }
    let advice = if actual.contains("{tenantid}") {
        bilingual!(
            "不支持 Entra 的多租户地址，请改用 https://login.microsoftonline.com/租户ID/v2.0",
            "Entra's multi-tenant issuers are not supported; use https://login.microsoftonline.com/TENANT_ID/v2.0"
        )
    } else {
        bilingual!("将 oidc.issuer 设为 {actual}", "set oidc.issuer to {actual}")
    };
    let finding = bilingual!(
        "服务返回的 issuer 是 {actual}，而配置的是 {configured}",
        "the provider's issuer is {actual}, but {configured} is configured"
    );
    report.fail(name, finding, advice);
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::json;

    use super::super::report::Verdict;
    use super::*;

    #[test]
    fn an_issuer_must_match_and_entras_placeholder_is_explained() {
        let provider = "{ name: corp, issuer: 'https://login.example/a/v2.0', client_id: x }";
        let provider: OidcProvider = serde_yaml::from_str(provider).unwrap();
        for (issuer, verdict, advice) in [
            ("https://login.example/a/v2.0", Verdict::Ok, ""),
            ("https://login.example/b/v2.0", Verdict::Fail, "set oidc.issuer"),
            ("https://login.example/{tenantid}/v2.0", Verdict::Fail, "TENANT_ID"),
        ] {
            let metadata = json!({
                "issuer": issuer, "authorization_endpoint": "", "token_endpoint": "", "jwks_uri": "",
            });
            let metadata: Metadata = serde_json::from_value(metadata).unwrap();
            let mut report = Report::default();
            check_issuer("oidc corp".to_owned(), &provider, &metadata, &mut report);
            let check = report.checks.remove(0);
            assert_eq!(check.verdict, verdict, "{issuer}");
            assert!(check.advice.map(|text| text.en).unwrap_or_default().contains(advice));
        }
    }
}
