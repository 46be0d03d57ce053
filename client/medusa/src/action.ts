import { AsyncLocalStorage } from "node:async_hooks";

/** What the middleware knows about the action in progress. Medusa passes none of it to an inventory module. */
export interface Action {
  orderNumber?: string;
  /** Medusa is about to decide from `reserved_quantity` whether an item or a level may be deleted. */
  checksDeletion?: boolean;
}

export const currentAction = new AsyncLocalStorage<Action>();
