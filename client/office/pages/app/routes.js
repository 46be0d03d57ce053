// @ts-check
// Every screen, by the pattern of its URL. A `*` stands for an id.

import { activityScreen, actorScreen, movementsScreen, personScreen } from "./activity-screens.js";
import { attentionScreen } from "./attention-screen.js";
import { balanceScreen } from "./balance-screen.js";
import { holdScreen } from "./hold-screen.js";
import { homeScreen } from "./home-screen.js";
import { itemScreen, itemsScreen } from "./item-screens.js";
import { letterGroupScreen } from "./letter-screen.js";
import { orderScreen, ordersScreen } from "./order-screens.js";
import { planScreen } from "./plan-screen.js";
import { reportScreen } from "./report-screen.js";
import { runScreen } from "./run-screen.js";
import { searchScreen } from "./search-screen.js";
import { stocktakeScreen, stocktakesScreen } from "./stocktake-screens.js";
import { storeScreen, storesScreen } from "./store-screens.js";
import { newTransferScreen } from "./transfer-form.js";
import { transferScreen, transfersScreen } from "./transfer-screens.js";
import { uploadScreen } from "./upload-screen.js";

/** @type {import("./router.js").Route[]} */
export const ROUTES = [
  ["/", homeScreen],
  ["/search", searchScreen],
  ["/attention", attentionScreen],
  ["/attention/letters/*", letterGroupScreen],
  ["/attention/*", attentionScreen],
  ["/items", itemsScreen],
  ["/items/*", itemScreen],
  ["/stores", storesScreen],
  ["/stores/*", storeScreen],
  ["/stores/*/items/*", balanceScreen],
  ["/orders", ordersScreen],
  ["/orders/*", orderScreen],
  ["/holds/*", holdScreen],
  ["/transfers", transfersScreen],
  ["/transfers/new", newTransferScreen],
  ["/transfers/*", transferScreen],
  ["/stocktakes", stocktakesScreen],
  ["/stocktakes/*", stocktakeScreen],
  ["/upload", uploadScreen],
  ["/runs/*", runScreen],
  ["/plan", planScreen],
  ["/plan/*", planScreen],
  ["/reports", reportScreen],
  ["/movements", movementsScreen],
  ["/activity", activityScreen],
  ["/activity/devices/*", actorScreen],
  ["/activity/people/*", personScreen],
];
