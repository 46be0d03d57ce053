// Medusa's loader looks for this folder beside the module's entry file.
export { InventoryLevelRepository } from "@medusajs/inventory/dist/repositories";
