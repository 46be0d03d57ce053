//! Sells two units to the first buyer whose card is accepted.

use std::error::Error;

use holdfast_sdk::Client;
use holdfast_sdk::api::{ErrorCode, NewSku, NewSourcedHold, Receive, SourcedLineBody};
use holdfast_sdk::model::{ItemId, Quantity, StoreId};

/// Run it after `. .holdfast/env`.
#[tokio::main(flavor = "current_thread")]
pub async fn main() -> Result<(), Box<dyn Error>> {
    let client = Client::from_env()?;
    let (store, item) = (StoreId::new("EXAMPLE")?, ItemId::new("MUG")?);
    let row = NewSku::new(store.clone(), item.clone(), 0);
    match client.create_sku(&row).await {
        Err(error) if error.code() != Some(ErrorCode::SkuExists) => return Err(error.into()),
        _ => client.receive(&store, &item, &Receive::new(Quantity::new(2)?)).await?,
    };

    let line = SourcedLineBody::of_store(store, item, Quantity::new(2)?);
    let mut cart = NewSourcedHold::new(vec![line]);
    cart.ttl_seconds = Some(600);
    for card in ["expired", "valid"] {
        match client.with_hold(cart.clone(), async |_hold| charge(card)).await {
            Ok(payment) => println!("sold: {payment}"),
            Err(error) => println!("not sold: {error}"),
        }
    }

    match client.hold_sourced(cart).await {
        Err(holdfast_sdk::Error::Refused(problem)) if problem.code == ErrorCode::InsufficientStock => {
            println!("refused: {} units left", problem.more["lines"][0]["available"]);
        }
        other => println!("held: {}", other?.hold_id),
    }
    Ok(())
}

fn charge(card: &str) -> Result<&'static str, Box<dyn Error>> {
    if card == "valid" { Ok("pay-1") } else { Err("the card was declined".into()) }
}
