//! Follows one item's movements from a cursor.

use std::error::Error;

use futures_util::TryStreamExt;
use holdfast_sdk::api::{Cursor, ErrorCode, NewSku, Receive, Record, Sale};
use holdfast_sdk::model::{ItemId, Quantity, StoreId};
use holdfast_sdk::{Client, FeedEvent, FeedFilter};

/// Run it after `. .holdfast/env`.
#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), Box<dyn Error>> {
    let client = Client::from_env()?;
    let (store, item) = (StoreId::new("EXAMPLE")?, ItemId::new("PEN")?);
    let row = NewSku::new(store.clone(), item.clone(), 0);
    let row = match client.create_sku(&row).await {
        Err(error) if error.code() == Some(ErrorCode::SkuExists) => client.row(&store, &item).await?,
        created => created?,
    };
    client.receive(&store, &item, &Receive::new(Quantity::new(3)?)).await?;
    let sold = client.sale(&store, &item, &Sale::new(Quantity::new(3)?)).await?;

    let filter = FeedFilter { stores: vec![store], items: vec![item], ..FeedFilter::default() };
    let mut feed = client.subscribe(Some(Cursor::bare(row.last_seq)), &filter);
    while let Some(event) = feed.try_next().await? {
        if let FeedEvent::Record { record, .. } = &event
            && let Record::Movement(movement) = record.as_ref()
        {
            println!("{} {}: {} on hand", movement.kind, movement.qty, movement.on_hand);
        }
        // A real consumer stores the cursor with its own data, and keeps reading.
        if event.cursor().seq >= sold.last_seq {
            break;
        }
    }
    Ok(())
}
