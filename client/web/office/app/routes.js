// @ts-check
// Every screen, by the pattern of its URL. A `*` stands for an id.

import { attentionScreen } from "../screens/attention/attention-screen.js";
import { letterGroupScreen } from "../screens/attention/letter-screen.js";
import { balanceScreen } from "../screens/catalog/balance-screen.js";
import { itemScreen, itemsScreen } from "../screens/catalog/item-screens.js";
import { itemOrdersScreen } from "../screens/catalog/stop-sale.js";
import { storeScreen, storesScreen } from "../screens/catalog/store-screens.js";
import { listUploadScreen } from "../screens/files/list-upload-screen.js";
import { runScreen } from "../screens/files/run-screen.js";
import { uploadScreen } from "../screens/files/upload-screen.js";
import { countListScreen } from "../screens/goods/count-list-screen.js";
import { stocktakeScreen, stocktakesScreen } from "../screens/goods/stocktake-screens.js";
import { TRANSFER_ROUTES } from "../screens/goods/transfer-routes.js";
import { healthCard } from "../screens/home/health-card.js";
import { homeScreen } from "../screens/home/home-screen.js";
import { activityScreen, actorScreen, movementsScreen, personScreen } from "../screens/insight/activity-screens.js";
import { itemReportScreen } from "../screens/insight/item-report-screen.js";
import { monthScreen } from "../screens/insight/month-screen.js";
import { planScreen } from "../screens/insight/plan-screen.js";
import { reportScreen } from "../screens/insight/report-screen.js";
import { stockValueScreen } from "../screens/insight/stock-value-screen.js";
import { lotScreen } from "../screens/lots/lot-screen.js";
import { ORDER_ROUTES } from "../screens/orders/order-routes.js";
import { searchScreen } from "../screens/search-screen.js";
import { SETTINGS_ROUTES } from "../screens/settings/settings-routes.js";

/** @type {import("./router.js").Route[]} */
export const ROUTES = [
  ["/", homeScreen, healthCard],
  ["/search", searchScreen],
  ["/attention", attentionScreen],
  ["/attention/letters/*", letterGroupScreen],
  ["/attention/*", attentionScreen],
  ["/items", itemsScreen],
  ["/items/*", itemScreen],
  ["/items/*/orders", itemOrdersScreen],
  ["/items/*/lots/*", lotScreen],
  ["/stores", storesScreen],
  ["/stores/*", storeScreen],
  ["/stores/*/items/*", balanceScreen],
  ...ORDER_ROUTES,
  ...TRANSFER_ROUTES,
  ["/stocktakes", stocktakesScreen],
  ["/stocktakes/count-list", countListScreen],
  ["/stocktakes/*", stocktakeScreen],
  ["/upload", uploadScreen],
  ["/upload/*", listUploadScreen],
  ["/runs/*", runScreen],
  ["/plan", planScreen],
  ["/plan/*", planScreen],
  ["/reports", reportScreen],
  ["/reports/month", monthScreen],
  ["/reports/stock-value", stockValueScreen],
  ["/reports/items", itemReportScreen],
  ["/movements", movementsScreen],
  ["/activity", activityScreen],
  ["/activity/devices/*", actorScreen],
  ["/activity/people/*", personScreen],
  ...SETTINGS_ROUTES,
];
