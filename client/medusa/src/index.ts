import { Module, Modules } from "@medusajs/framework/utils";
import { HoldfastInventoryService } from "./service";

export type { HoldfastOptions } from "./options";

export default Module(Modules.INVENTORY, { service: HoldfastInventoryService });
