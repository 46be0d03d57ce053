//! Takes an order from checkout to a return. The cluster chooses the store.

use std::error::Error;

use holdfast_sdk::api::{
    ErrorCode, LineBody, NewFulfillment, NewOrder, NewReturn, NewSku, Receive, ReportPayment, SourcedLineBody,
};
use holdfast_sdk::model::{GroupId, ItemId, OrderId, Quantity, StoreId};
use holdfast_sdk::{Client, OrderQuery};

/// Run it after `. .holdfast/env`.
#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), Box<dyn Error>> {
    let client = Client::from_env()?;
    let (store, item) = (StoreId::new("EXAMPLE")?, ItemId::new("LAMP")?);
    let row = NewSku::new(store.clone(), item.clone(), 0);
    match client.create_sku(&row).await {
        Err(error) if error.code() != Some(ErrorCode::SkuExists) => return Err(error.into()),
        _ => client.receive(&store, &item, &Receive::new(Quantity::new(1)?)).await?,
    };
    let group = GroupId::new("example-stores")?;
    client.set_group(&group, &[StoreId::new("EXAMPLE-OUTLET")?, store.clone()]).await?;

    let one = Quantity::new(1)?;
    let line = SourcedLineBody::of_group(group, item.clone(), one);
    let placed = client.check_out(NewOrder::of_lines(vec![line])).await?;
    println!("{} at {}", placed.status, placed.lines[0].store_id);
    let id: OrderId = placed.order_id.parse()?;
    let payment = ReportPayment::succeeded("pay-1".parse()?);
    println!("{}", client.report_payment(id, &payment).await?.status);

    let mut query = OrderQuery::default();
    query.store_id = Some(store.clone());
    query.status = Some("AWAITING_FULFILLMENT".to_owned());
    loop {
        let page = client.find_orders(&query).await?;
        for order in page.orders {
            let parcel = NewFulfillment::new("parcel-1".parse()?);
            println!("{}", client.fulfil_order(order.order_id.parse()?, &parcel).await?.status);
        }
        let Some(next) = page.next else { break };
        query.after = Some(next);
    }

    let lines = vec![LineBody::new(store, item, one)];
    let order = client.return_order(id, &NewReturn::new("return-1".parse()?, lines)).await?;
    println!("returned: {} unit", order.returns[0].lines[0].qty);
    Ok(())
}
