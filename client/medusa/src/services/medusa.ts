// Medusa's loader looks for this folder beside the module's entry file.
export { InventoryLevelService } from "@medusajs/inventory/dist/services";
