// Time-ordered ids (UUIDv7), which the cluster can usually tell are new without a look-up in its archive.
import { v7 } from "uuid";

export const newHoldId = (): string => `H-${v7()}`;
export const newOrderId = (): string => `O-${v7()}`;
export const newTransferId = (): string => `T-${v7()}`;
export const newStocktakeId = (): string => `ST-${v7()}`;
export const newRefundId = (): string => `R-${v7()}`;
export const newSubscriptionId = (): string => `W-${v7()}`;
export const newDeadLetterId = (): string => `D-${v7()}`;
