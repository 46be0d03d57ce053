//! Forwards the page's requests under `/api` to the cluster, with the viewer's credentials.

use axum::extract::{Request, State};
use axum::http::Method;
use holdfast_http::body::{json_object, must_be_json};
use holdfast_http::response::{HandlerResult, JSON, malformed, with_body};
use holdfast_sdk::Relay;
use holdfast_sdk::api::routes::{
    Access, AvailabilityRoute, BatchRoute, CatalogRoute, ClusterRoute, CountListRoute, DiagnosisRoute,
    EnrolmentRoute, GroupRoute, HoldRoute, KeyRoute, LotRoute, MovementRoute, OrderRoute, PeriodRoute,
    RegistryRoute, ReportRoute, RunChangeRoute, SecretRoute, SettingsRoute, StockReportRoute, StockRoute,
    StocktakeRoute, StoreListRoute, StoreRoute, TransferRoute,
};
use holdfast_sdk::api::writes;
use holdfast_sdk::api::{ErrorCode, PROBLEM_JSON, Problem, access, header};
use holdfast_service::of_cluster;
use serde_json::value::RawValue;

use crate::app::App;

/// It fits a transfer of the most lines that the page allows, with the longest ids.
const MAX_BODY_BYTES: usize = 2 << 20;

/// The routes that the pages use. More people may reach the back office than the nodes, so it does not forward the others, such as
/// membership changes and backups.
const RELAYED: &[Access] = &[
    AvailabilityRoute::Read.access(),
    BatchRoute::Commands.access(),
    CatalogRoute::Categories.access(),
    CatalogRoute::Get.access(),
    CatalogRoute::Launch.access(),
    CatalogRoute::List.access(),
    CatalogRoute::MergePreview.access(),
    CatalogRoute::OffSale.access(),
    CatalogRoute::Orders.access(),
    CatalogRoute::ScaleLabels.access(),
    ClusterRoute::Status.access(),
    CountListRoute::Get.access(),
    DiagnosisRoute::Health.access(),
    EnrolmentRoute::Create.access(),
    EnrolmentRoute::List.access(),
    GroupRoute::Get.access(),
    GroupRoute::List.access(),
    HoldRoute::Get.access(),
    HoldRoute::List.access(),
    KeyRoute::Create.access(),
    KeyRoute::List.access(),
    KeyRoute::WhoAmI.access(),
    LotRoute::DateList.access(),
    LotRoute::OfChain.access(),
    LotRoute::OfStore.access(),
    LotRoute::Trace.access(),
    MovementRoute::History.access(),
    MovementRoute::List.access(),
    MovementRoute::Order.access(),
    MovementRoute::Run.access(),
    OrderRoute::Get.access(),
    OrderRoute::List.access(),
    PeriodRoute::List.access(),
    PeriodRoute::TimeZone.access(),
    RegistryRoute::GetLetter.access(),
    RegistryRoute::GroupLetters.access(),
    RegistryRoute::ListLetters.access(),
    ReportRoute::Get.access(),
    RunChangeRoute::List.access(),
    SecretRoute::Expire.access(),
    SecretRoute::Rotate.access(),
    SettingsRoute::Configure.access(),
    SettingsRoute::Get.access(),
    StockReportRoute::Items.access(),
    StockReportRoute::Period.access(),
    StockReportRoute::Value.access(),
    StockRoute::Get.access(),
    StockRoute::ListByItem.access(),
    StockRoute::ListByStore.access(),
    StockRoute::ListOversold.access(),
    StockRoute::ListStores.access(),
    StockRoute::OrdersAtRisk.access(),
    StocktakeRoute::Get.access(),
    StocktakeRoute::List.access(),
    StoreListRoute::Directory.access(),
    StoreListRoute::List.access(),
    StoreListRoute::OpenOrders.access(),
    StoreRoute::Get.access(),
    TransferRoute::Get.access(),
    TransferRoute::List.access(),
    writes::ADD_TALLIES.access(),
    writes::ADJUST.access(),
    writes::CANCEL_ORDER.access(),
    writes::CANCEL_STOCKTAKE.access(),
    writes::CANCEL_TRANSFER.access(),
    writes::CHANGE_TRANSFER.access(),
    writes::CHANGE_WRITE_BACK.access(),
    writes::CLOSE_PERIOD.access(),
    writes::CLOSE_TRANSFER.access(),
    writes::COMMIT_ORDER.access(),
    writes::COUNT.access(),
    writes::CREATE_BLOCK.access(),
    writes::CREATE_SKU.access(),
    writes::CREATE_TRANSFER.access(),
    writes::DELETE_CATALOG_ITEM.access(),
    writes::DELETE_GROUP.access(),
    writes::DELETE_STORE.access(),
    writes::DISMISS_REFUND.access(),
    writes::END_LAUNCH.access(),
    writes::EXTEND_ORDER.access(),
    writes::FULFIL_ORDER.access(),
    writes::MERGE_ITEM.access(),
    writes::OPEN_STOCKTAKE.access(),
    writes::PATCH_CATALOG_ITEM.access(),
    writes::PAY_ORDER.access(),
    writes::PICK_ORDER.access(),
    writes::PLACE_ORDER.access(),
    writes::POST_LATE_TALLIES.access(),
    writes::POST_STOCKTAKE.access(),
    writes::PUT_CATALOG_ITEM.access(),
    writes::PUT_STORE.access(),
    writes::REACTIVATE.access(),
    writes::RECEIVE.access(),
    writes::RECEIVE_TRANSFER.access(),
    writes::REFUND_ORDER.access(),
    writes::RELEASE_BLOCK.access(),
    writes::RELEASE_REFUND.access(),
    writes::REMOVE_ROW.access(),
    writes::REOPEN_PERIOD.access(),
    writes::REPLACE_ORDER_LINES.access(),
    writes::REPORT_COUNTER.access(),
    writes::REQUEST_REFUND.access(),
    writes::RESUME_LOT_SALE.access(),
    writes::RESUME_SALE.access(),
    writes::RETIRE.access(),
    writes::RETURN_ORDER.access(),
    writes::REVERSE_CHARGEBACK.access(),
    writes::REVERSE_MOVEMENT.access(),
    writes::REVOKE_API_KEY.access(),
    writes::SET_GROUP.access(),
    writes::SET_LAUNCH.access(),
    writes::SET_POLICY.access(),
    writes::SET_SCALE_LABELS.access(),
    writes::SET_TIME_ZONE.access(),
    writes::STOP_MONITORING.access(),
    writes::STOP_LOT_SALE.access(),
    writes::STOP_SALE.access(),
    writes::WRITE_OFF.access(),
];

pub async fn relay(State(app): State<App>, request: Request) -> HandlerResult {
    let (method, uri) = (request.method().clone(), request.uri().clone());
    let target = uri.path_and_query().map_or("", |target| &target.as_str()["/api".len()..]);
    if !is_relayed(&method, &uri.path()["/api".len()..]) {
        let detail = format!("the back office does not forward {method} {}", uri.path());
        return Err(Problem::new(ErrorCode::UnknownRoute, detail).into());
    }
    let (headers, body, _permit) = app.read(request, MAX_BODY_BYTES).await?;
    let (mut client, timeout) = (app.viewer(&headers)?, app.cluster.timeout);
    let relay = if method.is_safe() {
        Relay::get(target, timeout)
    } else {
        // The SDK retries across a leader change. The header also keeps other sites' forms out when authentication is off.
        let key = headers.get(header::IDEMPOTENCY_KEY).and_then(|key| key.to_str().ok());
        client = client
            .with_key(key.ok_or_else(|| malformed("a write needs an Idempotency-Key"))?)
            .map_err(of_cluster)?;
        // A stocktake's tallies are an array.
        let change = if body.trim_ascii_start().starts_with(b"[") {
            must_be_json(&headers)?;
            serde_json::from_slice(&body).map_err(|error| malformed(error.to_string()))?
        } else {
            json_object::<Box<RawValue>>(&headers, &body)?
        };
        Relay::change(method, target, &change, timeout).map_err(of_cluster)?
    };
    let answer = client.relay(&relay).await.map_err(of_cluster)?;
    Ok(with_body(answer.status, if answer.status < 400 { JSON } else { PROBLEM_JSON }, answer.body.into()))
}

fn is_relayed(method: &Method, path: &str) -> bool {
    // The HTTP client would resolve these into another path than the one that was checked.
    let is_relative =
        |segment: &str| matches!(&*segment.to_ascii_lowercase().replace("%2e", "."), "." | "..");
    !path.contains('\\')
        && !path.split('/').any(is_relative)
        && !access::find(RELAYED, method.as_str(), path).0.path.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_pages_routes_are_relayed() {
        assert!(is_relayed(&Method::GET, "/catalog/TEE%2FRED") && is_relayed(&Method::POST, "/batch"));
        for path in [
            "/cluster/backup",
            "/feed",
            "/catalog/..",
            "/inventory/%2E%2e/items",
            "/catalog/..\\cluster\\backup",
        ] {
            assert!(!is_relayed(&Method::GET, path), "{path}");
        }
        assert!(!is_relayed(&Method::POST, "/cluster/members"));
        assert!(is_relayed(&Method::DELETE, "/catalog/MUG/stop-sale"));
        assert!(!is_relayed(&Method::POST, "/ledger/trim") && !is_relayed(&Method::DELETE, "/orders/O-1"));
    }
}
