//! Sells two mugs, from the cart to their collection.

use std::error::Error;

use holdfast_sdk::Client;
use holdfast_sdk::api::{
    ErrorCode, NewFulfillment, NewOrder, NewSku, NewSourcedHold, Receive, ReportPayment, SourcedLineBody,
};
use holdfast_sdk::model::{ItemId, Quantity, StoreId};

/// Run it after `. .holdfast/env`.
#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), Box<dyn Error>> {
    let client = Client::from_env()?;
    let (store, item, two) = (StoreId::new("EXAMPLE")?, ItemId::new("MUG")?, Quantity::new(2)?);
    match client.create_sku(&NewSku::new(store.clone(), item.clone(), 0)).await {
        Err(error) if error.code() != Some(ErrorCode::SkuExists) => return Err(error.into()),
        _ => client.receive(&store, &item, &Receive::new(two)).await?,
    };

    let line = SourcedLineBody::of_store(store, item, two);
    let cart = client.hold_sourced(NewSourcedHold::new(vec![line])).await?;
    let id = client.check_out(NewOrder::of_cart(cart.hold_id.parse()?)).await?.order_id.parse()?;
    let paid = client.report_payment(id, &ReportPayment::succeeded("pay-1".parse()?)).await?;
    let collected = client.fulfil_order(id, &NewFulfillment::new("pickup-1".parse()?)).await?;
    println!("{} {}", paid.payments[0].status, collected.status);
    Ok(())
}
