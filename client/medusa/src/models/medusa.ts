// Medusa's loader looks for this folder beside the module's entry file.
export { InventoryItem, InventoryLevel, ReservationItem } from "@medusajs/inventory/dist/models";
