// @ts-check
// A store's record and state, stop-sales and launches.

import { messages } from "../../shared/locale.js";

export const text = messages({
  trading: { en: "Trading", es: "Actividad comercial", pt: "Funcionamento" },
  storeId: { en: "Store id", es: "ID de la tienda", pt: "ID da loja" },
  storeIdHint: {
    en: "The id that the store's tills and your web shop send. It cannot be changed.",
    es: "El ID que envían las cajas de la tienda y su tienda en línea. No se puede cambiar.",
    pt: "O ID que os caixas da loja e sua loja virtual enviam. Não pode ser alterado.",
  },
  nameOptional: { en: "Name (optional)", es: "Nombre (opcional)", pt: "Nome (opcional)" },
  addStore: { en: "Add a store", es: "Agregar una tienda", pt: "Adicionar uma loja" },
  storeExists: { en: "There is already a store {store}.", es: "Ya existe la tienda {store}.", pt: "Já existe a loja {store}." },
  storeAdded: { en: "The store was added.", es: "Se agregó la tienda.", pt: "A loja foi adicionada." },
  rename: { en: "Rename", es: "Cambiar el nombre", pt: "Renomear" },
  renameStore: { en: "Rename {store}", es: "Cambiar el nombre de {store}", pt: "Renomear {store}" },
  renameHint: {
    en: "The id stays {store}. Without a name, the pages show the id.",
    es: "El ID sigue siendo {store}. Sin nombre, las páginas muestran el ID.",
    pt: "O ID continua sendo {store}. Sem nome, as páginas mostram o ID.",
  },
  renamed: { en: "The name was saved.", es: "Se guardó el nombre.", pt: "O nome foi salvo." },
  pause: { en: "Pause the store", es: "Pausar la tienda", pt: "Pausar a loja" },
  changePause: { en: "Change the pause", es: "Cambiar la pausa", pt: "Alterar a pausa" },
  pauseStore: { en: "Pause {store}", es: "Pausar {store}", pt: "Pausar {store}" },
  pauseExplained: {
    en: "A paused store gets no new baskets or orders, and keeps those that it has. Its tills' sales are still booked.",
    es: "Una tienda en pausa no recibe carritos ni pedidos nuevos, y conserva los que tiene. Las ventas de sus cajas se siguen registrando.",
    pt: "Uma loja pausada não recebe novos carrinhos nem pedidos, e mantém os que tem. As vendas dos caixas continuam sendo registradas.",
  },
  pausedFrom: { en: "Paused from", es: "En pausa desde", pt: "Pausada a partir de" },
  pausedUntil: { en: "Paused until", es: "En pausa hasta", pt: "Pausada até" },
  fromHint: { en: "If empty, from now.", es: "Si queda vacío, desde ahora.", pt: "Se ficar vazio, a partir de agora." },
  untilHint: {
    en: "If empty, until you reopen it.",
    es: "Si queda vacío, hasta que la reabra.",
    pt: "Se ficar vazio, até você reabri-la.",
  },
  timesIn: {
    en: "Times are in the chain's time zone, {zone}.",
    es: "Las horas usan la zona horaria de la cadena, {zone}.",
    pt: "Os horários usam o fuso da rede, {zone}.",
  },
  endsBeforeStart: {
    en: "The pause must end after it begins.",
    es: "La pausa debe terminar después de comenzar.",
    pt: "A pausa deve terminar depois de começar.",
  },
  endsInPast: {
    en: "The pause must end in the future.",
    es: "La pausa debe terminar en el futuro.",
    pt: "A pausa deve terminar no futuro.",
  },
  pauseSaved: { en: "The pause was saved.", es: "Se guardó la pausa.", pt: "A pausa foi salva." },
  cancelPause: { en: "Cancel the pause", es: "Cancelar la pausa", pt: "Cancelar a pausa" },
  closeAction: { en: "Close the store", es: "Cerrar la tienda", pt: "Fechar a loja" },
  closeStore: { en: "Close {store}", es: "Cerrar {store}", pt: "Fechar {store}" },
  closeExplained: {
    en: "A closed store gets no new baskets or orders, and is left out of plans. Its open orders move to other stores where they can, and this page lists those that stay. Its stock stays until you transfer it.",
    es: "Una tienda cerrada no recibe carritos ni pedidos nuevos, y queda fuera de los planes. Sus pedidos abiertos pasan a otras tiendas si pueden, y esta página muestra los que quedan. Su stock permanece hasta que lo transfiera.",
    pt: "Uma loja fechada não recebe novos carrinhos nem pedidos, e fica fora dos planos. Os pedidos em aberto vão para outras lojas quando podem, e esta página lista os que ficam. O estoque permanece até você transferi-lo.",
  },
  closeWarning: {
    en: "Orders that have moved do not come back. For a few days' closure, pause the store instead.",
    es: "Los pedidos que se movieron no vuelven. Para un cierre de pocos días, pause la tienda.",
    pt: "Os pedidos que foram movidos não voltam. Para fechar por poucos dias, pause a loja.",
  },
  closed: { en: "The store was closed.", es: "Se cerró la tienda.", pt: "A loja foi fechada." },
  reopen: { en: "Reopen the store", es: "Reabrir la tienda", pt: "Reabrir a loja" },
  reopenExplained: {
    en: "{store} takes baskets and orders from now on.",
    es: "{store} acepta carritos y pedidos desde ahora.",
    pt: "{store} aceita carrinhos e pedidos a partir de agora.",
  },
  reopened: { en: "The store is open.", es: "La tienda está abierta.", pt: "A loja está aberta." },
  isPaused: {
    en: "{store} is paused, so nothing here can be ordered.",
    es: "{store} está en pausa, así que no se puede pedir nada de aquí.",
    pt: "{store} está pausada, então nada daqui pode ser pedido.",
  },
  isPausedUntil: {
    en: "{store} is paused until {time}, so nothing here can be ordered.",
    es: "{store} está en pausa hasta {time}, así que no se puede pedir nada de aquí.",
    pt: "{store} está pausada até {time}, então nada daqui pode ser pedido.",
  },
  isClosed: {
    en: "{store} is closed, so nothing here can be ordered.",
    es: "{store} está cerrada, así que no se puede pedir nada de aquí.",
    pt: "{store} está fechada, então nada daqui pode ser pedido.",
  },
  stayingOrders: { en: "Orders that are still here", es: "Pedidos que siguen aquí", pt: "Pedidos que continuam aqui" },
  stayingAbout: {
    en: "Open an order to move or cancel it.",
    es: "Abra un pedido para moverlo o cancelarlo.",
    pt: "Abra um pedido para movê-lo ou cancelá-lo.",
  },
  noneStay: {
    en: "No open order has goods in this store.",
    es: "Ningún pedido abierto tiene mercadería en esta tienda.",
    pt: "Nenhum pedido em aberto tem mercadoria nesta loja.",
  },
  whyItStays: { en: "Why it stays", es: "Por qué sigue aquí", pt: "Por que continua aqui" },
  stopSale: { en: "Stop the sale", es: "Detener la venta", pt: "Suspender a venda" },
  stopSaleOf: { en: "Stop the sale of {item}", es: "Detener la venta de {item}", pt: "Suspender a venda de {item}" },
  stopExplained: {
    en: "No store can sell or hand over this item or a kit that contains it, including units that arrive later. Open orders are not cancelled: the next page lists them, and those that have left.",
    es: "Ninguna tienda podrá vender ni entregar este artículo ni un kit que lo contenga, incluidas las unidades que lleguen después. Los pedidos abiertos no se cancelan: la página siguiente los muestra, junto con los ya entregados.",
    pt: "Nenhuma loja poderá vender nem entregar este item ou um kit que o contenha, incluindo as unidades que chegarem depois. Os pedidos em aberto não são cancelados: a próxima página os lista, junto com os já entregues.",
  },
  reasonHint: {
    en: "Staff see it when they scan the item, such as the number of a recall.",
    es: "El personal lo ve al escanear el artículo; por ejemplo, el número de un retiro del mercado.",
    pt: "A equipe o vê ao escanear o item; por exemplo, o número de um recall.",
  },
  reasonNeeded: { en: "Enter a reason.", es: "Ingrese un motivo.", pt: "Informe um motivo." },
  stopped: {
    en: "The sale is stopped in every store.",
    es: "La venta está detenida en todas las tiendas.",
    pt: "A venda está suspensa em todas as lojas.",
  },
  stoppedSince: {
    en: "Sale stopped in every store since {time}",
    es: "Venta detenida en todas las tiendas desde {time}",
    pt: "Venda suspensa em todas as lojas desde {time}",
  },
  stoppedThroughPart: {
    en: "This kit cannot be sold, because the sale of a component is stopped.",
    es: "Este kit no se puede vender, porque la venta de un componente está detenida.",
    pt: "Este kit não pode ser vendido, porque a venda de um componente está suspensa.",
  },
  resumeSale: { en: "Resume the sale", es: "Reanudar la venta", pt: "Retomar a venda" },
  resumeExplained: {
    en: "All units of {item} that are not blocked go on sale again in every store. Block, write off or return any that must not be sold first.",
    es: "Todas las unidades de {item} que no estén bloqueadas vuelven a la venta en todas las tiendas. Antes, bloquee, dé de baja o devuelva las que no deban venderse.",
    pt: "Todas as unidades de {item} que não estão bloqueadas voltam à venda em todas as lojas. Antes, bloqueie, dê baixa ou devolva as que não devem ser vendidas.",
  },
  resumed: { en: "The item is on sale again.", es: "El artículo vuelve a estar a la venta.", pt: "O item voltou à venda." },
  itsOrders: { en: "Open and shipped orders", es: "Pedidos abiertos y entregados", pt: "Pedidos em aberto e entregues" },
  ordersOf: { en: "Orders of {item}", es: "Pedidos de {item}", pt: "Pedidos de {item}" },
  openOrders: { en: "Open orders", es: "Pedidos abiertos", pt: "Pedidos em aberto" },
  noOpenOrders: {
    en: "No open order has this item.",
    es: "Ningún pedido abierto tiene este artículo.",
    pt: "Nenhum pedido em aberto tem este item.",
  },
  shippedOrders: { en: "Shipped orders", es: "Pedidos entregados", pt: "Pedidos entregues" },
  shippedAbout: {
    en: "Sales at a till are listed only if they name an order.",
    es: "Las ventas en caja solo figuran si indican un pedido.",
    pt: "As vendas no caixa só são listadas se indicarem um pedido.",
  },
  noShippedOrders: {
    en: "No order with this item has left.",
    es: "No se entregó ningún pedido con este artículo.",
    pt: "Nenhum pedido com este item foi entregue.",
  },
  shippedSince: { en: "Shipped since", es: "Entregados desde", pt: "Entregues desde" },
  shippedAt: { en: "Shipped", es: "Entregado", pt: "Entregue" },
  earlierArchived: {
    en: "The history before {time} has been archived, so orders that left earlier are missing.",
    es: "El historial anterior a {time} está archivado, así que faltan los pedidos entregados antes.",
    pt: "O histórico anterior a {time} foi arquivado, então faltam os pedidos entregues antes.",
  },
  goBack: { en: "Go back", es: "Volver", pt: "Voltar" },
});

export const stayReasons = messages({
  AWAITING_REROUTE: {
    en: "Another store has the goods, and the order service is about to move it.",
    es: "Otra tienda tiene la mercadería, y el servicio de pedidos está por moverlo.",
    pt: "Outra loja tem a mercadoria, e o serviço de pedidos vai movê-lo em breve.",
  },
  NOT_REROUTABLE: {
    en: "It was placed for this store only, as for a collection.",
    es: "Se hizo solo para esta tienda, por ejemplo para retirarlo aquí.",
    pt: "Foi feito só para esta loja, por exemplo para retirada.",
  },
  UNPAID: {
    en: "It is not paid yet, and can move once it is.",
    es: "Aún no está pagado, y podrá moverse cuando lo esté.",
    pt: "Ainda não foi pago, e poderá ser movido depois do pagamento.",
  },
  PICKED: { en: "The store has already picked it.", es: "La tienda ya lo preparó.", pt: "A loja já o separou." },
  SALE_STOPPED: {
    en: "The sale of one of its items is stopped.",
    es: "La venta de uno de sus artículos está detenida.",
    pt: "A venda de um dos itens está suspensa.",
  },
  NO_STOCK: {
    en: "No open store of its group has the goods.",
    es: "Ninguna tienda abierta de su grupo tiene la mercadería.",
    pt: "Nenhuma loja aberta do grupo tem a mercadoria.",
  },
});

export const launchText = messages({
  launch: { en: "Launch", es: "Lanzamiento", pt: "Lançamento" },
  launchOf: { en: "Launch of {item}", es: "Lanzamiento de {item}", pt: "Lançamento de {item}" },
  plan: { en: "Plan a launch", es: "Programar lanzamiento", pt: "Programar lançamento" },
  change: { en: "Change the launch", es: "Cambiar el lanzamiento", pt: "Alterar o lançamento" },
  explained: {
    en: "A launch applies to carts and orders in every store, including kits with this item. It does not restrict sales at a till.",
    es: "Un lanzamiento rige para los carritos y pedidos de todas las tiendas, incluidos los kits con este artículo. No restringe las ventas en caja.",
    pt: "Um lançamento vale para carrinhos e pedidos de todas as lojas, incluindo kits com este item. Não restringe as vendas no caixa.",
  },
  state: { en: "State", es: "Estado", pt: "Situação" },
  started: { en: "Started", es: "Iniciado", pt: "Iniciado" },
  notStarted: { en: "Not started", es: "Sin iniciar", pt: "Não iniciado" },
  start: { en: "Start", es: "Inicio", pt: "Início" },
  startHint: { en: "Leave it empty to sell now.", es: "Déjelo vacío para vender ya.", pt: "Deixe em branco para vender já." },
  startInPast: { en: "The start must be in the future.", es: "El inicio debe ser futuro.", pt: "O início deve ser no futuro." },
  limit: { en: "Limit per customer", es: "Límite por cliente", pt: "Limite por cliente" },
  limitHint: { en: "Leave it empty for no limit.", es: "Déjelo vacío para no limitar.", pt: "Deixe em branco para não limitar." },
  noLimit: { en: "No limit", es: "Sin límite", pt: "Sem limite" },
  owners: { en: "Customers with units", es: "Clientes con unidades", pt: "Clientes com unidades" },
  nothingEntered: { en: "Enter a start or a limit.", es: "Ingrese un inicio o un límite.", pt: "Informe um início ou um limite." },
  save: { en: "Save the launch", es: "Guardar el lanzamiento", pt: "Salvar o lançamento" },
  saved: { en: "The launch was saved.", es: "Se guardó el lanzamiento.", pt: "O lançamento foi salvo." },
  end: { en: "End the launch", es: "Finalizar el lanzamiento", pt: "Encerrar o lançamento" },
  endExplained: {
    en: "{item} goes on sale at once, without a limit. A later launch counts each customer's units from zero.",
    es: "{item} sale a la venta de inmediato, sin límite. Un lanzamiento posterior cuenta desde cero las unidades de cada cliente.",
    pt: "{item} fica à venda imediatamente, sem limite. Um lançamento posterior conta do zero as unidades de cada cliente.",
  },
  ended: { en: "The launch has ended.", es: "El lanzamiento finalizó.", pt: "O lançamento foi encerrado." },
});
