import { MedusaError } from "@medusajs/framework/utils";
import { BatchAbortedError, HoldfastError, RefusedError } from "holdfast-sdk";
import { OffSaleError, offSaleErrorOf } from "./stock/off-sale";
import { ShopDataError } from "./stock/rows";

const { INVALID_DATA, NOT_ALLOWED, UNEXPECTED_STATE } = MedusaError.Types;

const NOT_FOR_SALE = ["insufficient_stock", "item_retired", "unknown_item"];

export function stoppedFulfillment(skus: string[]): MedusaError {
  const message = `The sale of ${skus.join(", ")} is stopped, so it cannot be fulfilled until the sale is resumed`;
  return new MedusaError(NOT_ALLOWED, message, "sale_stopped");
}

/** Translates an error for Medusa's HTTP API, which hides the message of any other type. */
export function toMedusaError(error: unknown): unknown {
  if (error instanceof ShopDataError) return new MedusaError(INVALID_DATA, error.message);
  if (error instanceof OffSaleError) {
    return new MedusaError(NOT_ALLOWED, error.message, MedusaError.Codes.INSUFFICIENT_INVENTORY);
  }
  if (error instanceof BatchAbortedError) {
    const shortage = error.failures.find(({ code }) => NOT_FOR_SALE.includes(code));
    if (shortage) {
      const offSale = offSaleErrorOf(shortage);
      if (offSale) return toMedusaError(offSale);
      const message = `Not enough stock available: ${shortage.detail}`;
      return new MedusaError(NOT_ALLOWED, message, MedusaError.Codes.INSUFFICIENT_INVENTORY);
    }
  }
  if (error instanceof RefusedError) {
    const cause = (error instanceof BatchAbortedError && error.failures[0]?.detail) || error.message;
    return new MedusaError(NOT_ALLOWED, `Holdfast refused the change: ${cause}`, "inventory_refused");
  }
  if (error instanceof HoldfastError) {
    // Shoppers see this message, so it leaves out the nodes' addresses.
    const message = "The inventory service (Holdfast) is unavailable. Try again shortly.";
    return new MedusaError(UNEXPECTED_STATE, message, "inventory_unavailable");
  }
  return error;
}
