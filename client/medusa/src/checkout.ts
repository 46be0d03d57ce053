// Handlers for the `validate` hook of `completeCartWorkflow`. Medusa creates an order before it reserves stock, and can
// leave that order behind if the reservation is refused. Holding the stock here refuses the cart before there is one.
import { createRequire } from "node:module";
import type { BigNumberInput, MedusaContainer } from "@medusajs/framework/types";
import { MathBN, Modules } from "@medusajs/framework/utils";
import type { HoldfastInventoryService } from "./service";

interface Cart {
  completed_at?: unknown;
  sales_channel_id?: string;
  items: { id: string; variant_id?: string; quantity: BigNumberInput; variant?: unknown }[];
}

interface StepContext {
  container: MedusaContainer;
  idempotencyKey: string;
}

interface SourcedItem {
  inventory_item_id: string;
  required_quantity: number;
  quantity: BigNumberInput;
  allow_backorder: boolean;
  location_ids: string[];
}

// The hold must be at the location that the workflow will choose, and Medusa does not export the function that chooses.
const { prepareConfirmInventoryInput } = createRequire(require.resolve("@medusajs/core-flows"))(
  "./cart/utils/prepare-confirm-inventory-input",
) as { prepareConfirmInventoryInput: (data: { input: unknown }) => { items: SourcedItem[] } };

const serviceOf = ({ container }: StepContext) => container.resolve<HoldfastInventoryService>(Modules.INVENTORY);

/** Holds the cart's stock until its order reserves it, or throws. */
export async function holdCart({ cart }: { cart: Cart }, step: StepContext): Promise<void> {
  // Completing a cart again returns its order, and needs no stock.
  if (cart.completed_at) return;
  const { items } = prepareConfirmInventoryInput({
    input: {
      sales_channel_id: cart.sales_channel_id,
      variants: cart.items.flatMap(({ variant }) => variant ?? []),
      items: cart.items.map(({ id, variant_id, quantity }) => ({ id, variant_id, quantity })),
    },
  });
  const demands = items.flatMap(({ inventory_item_id, allow_backorder, location_ids: [location_id], ...item }) => {
    const qty = MathBN.mult(item.required_quantity, item.quantity).toNumber();
    return location_id && qty > 0 ? [{ inventory_item_id, location_id, allow_backorder, qty }] : [];
  });
  await serviceOf(step).holdForCheckout(demands, step.idempotencyKey);
}

/** Gives the stock back if the checkout fails. */
export async function releaseCart(_: unknown, step: StepContext): Promise<void> {
  await serviceOf(step).abandonCheckout(step.idempotencyKey);
}
