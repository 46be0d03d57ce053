//! The one table of header words, for stock files, count sheets, basket files and tills' exports. Each reader ranks these lists.
//!
//! A list holds [keys](super::key), separated by spaces. Spanish and Portuguese words have lists of their own and rank below their
//! English counterparts, so that a file with both is not ambiguous.

/// These may stand between the words of a name, so `codigoproducto` also matches `Código del producto`.
pub const PARTICLES: &str = "a da de del do dos e em en la na y";

// Stores and places

/// A store.
pub const SHOP: &str = "store storecode storenumber storeno branch branchid shop shopid filiale";
pub const SHOP_ES_PT: &str = "sucursal idsucursal codigosucursal codsucursal tienda idtienda codigotienda codtienda \
    loja idloja codigoloja codloja filial codigofilial codfilial idfilial numerotienda numerosucursal puntoventa \
    estabelecimento";
/// A store in a stock file, but possibly a part of one on a count sheet.
pub const SITE: &str = "location locationid locationcode warehouse warehouseid warehousecode site siteid sitecode \
    branchcode outlet outletid sourcecode";
pub const SITE_ES_PT: &str = "almacen codigoalmacen codalmacen idalmacen nombrealmacen codigobodega bodega deposito \
    armazem almoxarifado";
/// A store, if nothing better identifies it.
pub const STORE_NAME: &str = "storename locationname warehousename sitename branchname shopname outletname";
pub const STORE_NAME_ES_PT: &str = "nombresucursal nombretienda nomeloja nomefilial";
/// A part of a store.
pub const PLACE: &str = "location area zone bin binlocation aisle lagerplatz";
pub const PLACE_ES_PT: &str = "ubicacion localizacion localizacao lugar local zona seccion secao seccao sector setor \
    pasillo corredor estante prateleira";

// Items

/// An item's ID.
pub const SKU: &str = "sku skuid skucode skunumber variantsku itemsku productsku itemcode itemnumber itemno \
    productcode productnumber productno articlenumber articleno articlecode partnumber partno stockcode \
    internalreference defaultcode artikelnummer";
pub const SKU_ES_PT: &str = "codigo cod clave codigosku codigointerno codinterno referenciainterna codigoproducto \
    codproducto codprod claveproducto codigoarticulo codarticulo codart clavearticulo codigoproduto codproduto \
    codigoartigo codartigo codigoitem coditem codigomaterial codmaterial codigomercadoria cveart cveproducto \
    skuproducto skuproduto numeroarticulo numeroparte iddelarticulo iddoitem";
/// Either the item's ID or the number of its record in another database.
pub const RECORD_ID: &str = "itemid productid";
/// Either the item's ID or that of a document.
pub const REFERENCE: &str = "reference ref productreference itemreference";
pub const REFERENCE_ES_PT: &str = "referencia idproducto idarticulo idproduto codigoreferencia referenciaproducto \
    referenciaproduto";
/// An item's name beside its ID, and otherwise the ID.
pub const PRODUCT: &str = "item product article";
pub const PRODUCT_ES_PT: &str = "producto articulo produto artigo";
/// An item's name, best first.
pub const NAMES: [&str; 8] = [
    "itemname productname articlename artikelname",
    "name",
    "title producttitle itemtitle bezeichnung artikelbezeichnung",
    PRODUCT,
    "description itemdescription productdescription",
    "nombre nombreproducto nombrearticulo nome nomeproduto nomeartigo nomeitem nomematerial",
    PRODUCT_ES_PT,
    "descripcion descripcionproducto descripcionarticulo descprod descproducto descproduto descricaoitem descricao \
     descricaoproduto designacao",
];

// Barcodes and kits

/// The barcode of a single unit.
pub const BARCODE: &str = "barcode variantbarcode ean upc gtin";
pub const BARCODE_ES_PT: &str = "codigodebarras codigodebarra codigobarras codigobarra codbarras codbarra coddebarras \
    codigoean codean gtinean eangtin codigodebarrasean codigodebarrasgtinean";
/// Further barcodes, which never stand in for an item's ID.
pub const OTHER_BARCODES: &str = "barcodes codes variantbarcodes itembarcode productbarcode unitbarcode barcodenumber \
    altbarcode alternatebarcode alternatebarcodes additionalbarcode additionalbarcodes otherbarcodes eans eancode upca \
    upccode upcbarcode ean13orjanbarcode isbn eanupc upcean gtinupceanorisbn gtinupceanoisbn gtinupceanouisbn \
    codigosdebarras";
pub const CODE_QTY: &str = "codeqty codequantity barcodeqty barcodequantity unitsperscan unitsperbarcode";
pub const CASE_CODES: &str = "casebarcode casecode caseean caseupc casegtin outerbarcode outerean cartonbarcode \
    packbarcode itf14 dun dun14 codigodun codigodun14";
pub const CASE_QTY: &str = "caseqty casequantity casesize casepack unitspercase qtypercase outerqty cartonqty packqty \
    packquantity packsize uxc pxc uxb";
/// The kit in a list of components.
pub const KIT: &str = "kit kitsku kitid kititemid bundle bundlesku bundleid parentsku";
pub const COMPONENTS: &str = "component components componentsku componentid componentitem componentitemid \
    kitcomponents skuofincludeditem compositesku refcomponente skucomponente skuitemincluido";
pub const COMPONENT_QTY: &str = "componentqty componentquantity quantityofincludeditem compositequantity qtyperkit \
    quantityperkit cantidadcomponente quantidadecomponente quantidadeitemincluido";

// Purchasing

pub const CATEGORY: &str =
    "category categoryname itemcategory productcategory reportingcategory kategorie warengruppe";
pub const CATEGORY_ES_PT: &str = "categoria categoriaproducto categoriaproduto nombrecategoria";
/// A category, if nothing better is.
pub const DEPARTMENT: &str = "department productgroup itemgroup departamento familia rubro";
pub const SUPPLIER: &str = "supplier suppliername vendor vendorname defaultvendorname lieferant";
pub const SUPPLIER_ES_PT: &str = "proveedor nombreproveedor fornecedor nomefornecedor";
pub const ATTRIBUTES: &str = "attributes atributos";
/// What one unit costs the shop. No name for a selling price or a total belongs here.
pub const COST: &str = "cost unitcost costprice costperitem costperunit defaultunitcost purchaseprice supplyprice \
    einkaufspreis";
pub const COST_ES_PT: &str = "costo coste costounitario costeunitario preciocosto preciocoste preciocompra custo \
    custounitario precocusto precocompra";
/// A cost, if nothing better is. Many systems export two of these.
pub const DERIVED_COST: &str = "averagecost avgcost averageunitcost lastcost latestcost standardcost lastpurchaseprice \
    costopromedio costoprom costomedio costemedio costepromedio costopromedioponderado ultimocosto ultcosto costoultimo \
    ultimocoste costoactual costoestandar costoreposicion ultimopreciocompra customedio ultimocusto custoultimo custoatual";
/// The number of units that a cost buys.
pub const COST_PER: &str = "costper costpriceunit purchasepriceunit unidadpreciocompra";
/// The same, unless it belongs to a selling price.
pub const PRICE_UNIT: &str = "priceunit unidadprecio unidadepreco preiseinheit";
/// A price that may be what the shop charges.
pub const SELLING_PRICE: &str = "price unitprice salesprice saleprice sellingprice retailprice precio preciounitario \
    precioventa pvp preco precounitario precovenda";
pub const CURRENCY: &str = "currency currencycode costcurrency moneda divisa moeda";
pub const STOP_SALE: &str = "stopsale stopsalereason ventadetenida ventasuspendida vendasuspensa";
/// The days that must be left of a lot on sale. A plain `Shelf life` is the whole life, and does not belong here.
pub const MIN_SHELF_LIFE: &str = "minshelflifedays minshelflife minimumshelflifedays minimumshelflife \
    minimumremainingshelflife minremainingshelflife vidautilminima vidautilminimadias diasvidautilminima \
    validademinima validademinimadias";

// Quantities

/// A quantity of any kind.
pub const QUANTITY: &str = "quantity qty menge";
pub const QUANTITY_ES_PT: &str = "cantidad cant ctd quantidade quant qtd qtde qtdade";
/// Single units, which may be only a part of the quantity.
pub const PIECES_ES_PT: &str = "unidades uds piezas pzas pecas";
/// These often mean something else, such as a unit of measure or a yes or no.
pub const VAGUE_QUANTITY: &str = "count units instock inventoriedquantity onhandnew";
pub const ON_HAND: &str = "onhand onhandcurrent onhandquantity onhandqty quantityonhand qtyonhand stockonhand \
    unitsonhand qoh soh";
pub const AVAILABLE: &str = "available availablenoteditable availablequantity availableqty quantityavailable \
    qtyavailable availablestock stockavailable";
pub const AVAILABLE_ES_PT: &str = "disponible disponibles cantidaddisponible stockdisponible existenciadisponible \
    disponivel quantidadedisponivel qtddisponivel qtdedisponivel cantdisponible unidadesdisponibles \
    existenciasdisponibles inventariodisponible estoquedisponivel saldodisponivel stockdisponivel";
/// What the books say.
pub const STOCK: &str = "stock stockquantity stockqty stocklevel quantityinstock qtyinstock unitsinstock currentstock \
    currentquantity inventory inventoryquantity inventoryqty variantinventoryqty likelyqty bestand lagerbestand";
pub const STOCK_ES_PT: &str = "existencia existencias exist existenciaactual existenciasactuales existenciatotal \
    inventario inventarioactual invactual inv existactual existenciastotales stocktotal stockalmacen stocktienda \
    stockactual stockfisico stockreal cantidadactual cantactual cantstock cantidadstock cantidadinventario \
    cantidadexistencia cantidadexistente cantidadmano unidadesstock unidadesexistencia saldo saldoactual saldoatual \
    saldofisico estoque estoqueatual estatual estoquefisico estoquetotal stockatual saldoestoque quantidadeatual \
    quantidadeestoque quantidadestock quantidademaos quantestoque qtestoque qtdstock unidadesestoque qtdatual \
    qtdestoque qtdeatual qtdeestoque";
/// Either a quantity or a yes or no.
pub const IN_STOCK_ES_PT: &str = "enstock eninventario enexistencia emestoque emstock entienda naloja";
/// What someone found.
pub const COUNTED: &str = "counted count countedqty countedquantity qtycounted quantitycounted countqty physicalcount \
    actual actualqty actualquantity tally gezahlt physical physicalqty physicalquantity found stocktake";
pub const COUNTED_ES_PT: &str = "conteo conteofisico recuento contado contados contada cantidadcontada cantcontada \
    cantidadfisica cantidadreal unidadescontadas fisico existenciafisica inventariofisico stockfisico contagem \
    contagemfisica quantidadecontada qtdcontada qtdecontada quantidadefisica qtdfisica estoquefisico estoquecontado";
/// What someone found on a second look.
pub const RECOUNT: &str = "recount recounted recheck reconteo recontado recontagem nachzahlung";
/// The words that tell one of several counts from another. Some are what remains of `2nd` or `2ª` without the digit.
pub const ORDINALS: &str = "first second third final check verified corrected audit st nd rd a b o do da er no two \
    primer primera primeiro terceiro primeira segundo segunda tercer terceira ii iii verification control confirmed";
pub const SOLD: &str = "quantitysold qtysold unitssold qtyordered";
pub const SOLD_ES_PT: &str = "cantidadvendida unidadesvendidas quantidadevendida qtdvendida qtdevendida";
/// Units sold, if nothing better is.
pub const OTHER_SOLD: &str =
    "sold soldqty soldquantity soldunits salesqty salesquantity unitsales itemssold vendido vendidos";
/// The unit in which a line's quantity is stated.
pub const UNIT: &str = "uom unitofmeasure unitsofmeasure unitofmeasurement stockunit stockuom baseunit baseuom \
    productuomid mengeneinheit unidadmedida udm umedida unidademedida unidmedida unmedida undmedida unidadventa \
    unidadevenda \
    uomcode uomname unitname qtyunit quantityunit packunit packagingunit measureunit umed unimed tipounidad unidadbase unidadinventario";
/// These may hold something else, such as a number.
pub const VAGUE_UNIT: &str =
    "unit units einheit unidad unidade unidades unid und un ud um claveunidad claveunidadsat unidadsat";
/// A number of cases, beside a number of single units.
pub const CASES: &str = "cases cartons packs boxes cajas bultos paquetes caixas fardos pacotes";

/// The quantity of an order or of a delivery note.
pub const ORDERED: &str = "ordered qtyordered quantityordered orderedqty orderedquantity orderqty orderquantity shipped \
    qtyshipped quantityshipped shippedqty shippedquantity delivered qtydelivered quantitydelivered deliveredqty \
    deliveredquantity cantidadpedida cantidadenviada cantidadentregada quantidadepedida quantidadeenviada";
/// The part of an order that is still to come, or that a delivery note brings.
pub const OUTSTANDING: &str = "outstanding qtyoutstanding quantityoutstanding outstandingqty outstandingquantity openqty \
    openquantity remaining remainingqty pendiente pendientes cantidadpendiente pendienterecibir servido servidas \
    cantidadservida entregado enviado pendente quantidadependente";
/// The part of an order that will not come any more.
pub const SETTLED: &str = "received qtyreceived quantityreceived receivedqty receivedquantity qtycancelled cancelledqty \
    recibido recibidas cantidadrecibida recebido quantidaderecebida";
/// The level at which another system reorders, best first.
pub const REORDER_LEVELS: [&str; 2] = [
    "reorderlevel reorderpoint reorderthreshold reorderat lowstocklevel lowstockthreshold lowstockamount rop meldebestand \
     puntoreorden puntopedido nivelreorden nivelreposicion nivelstockbajo pontopedido pontoreposicao nivelestoquebaixo",
    "minstock minimumstock minstocklevel minimumstocklevel mindestbestand stockminimo stockmin existenciaminima invminimo \
     inventariominimo estoqueminimo",
];
pub const SAFETY_STOCK_ES_PT: &str =
    "stockseguridad inventarioseguridad existenciasseguridad estoqueseguranca stockseguranca";

// Sales

/// The columns that mark Shopify's export of orders.
pub const LINE_ITEM: &str = "lineitemsku lineitemquantity";
pub const RECEIPT_ID: &str = "basket basketno basketnumber cartid orderid orderno ordernumber transactionid \
    transactionno transactionnumber receiptid receiptno receiptnumber invoiceid invoiceno invoicenumber";
pub const RECEIPT: &str = "cart order transaction receipt invoice";
pub const RECEIPT_ES_PT: &str = "ticket noticket numeroticket folio boleta factura recibo cupom numerocupom fatura \
    talao";
/// A date with a time of day.
pub const TIMESTAMP: &str = "timestamp datetime soldat fechahora datahora";
/// These may hold only a half of that.
pub const DATE_OR_TIME: &str = "date time datum zeit fecha fechaventa data datavenda hora";
/// The date of a sale, with or without its time of day. A stock file has no such column.
pub const SALE_DATE: &str = "soldat soldon datesold solddate saledate salesdate dateofsale saledatetime occurredat \
    fechaventa fechahoraventa fechaticket datavenda datahoravenda";
/// The date of a document, which may also be that of a purchase.
pub const DOCUMENT_DATE: &str = "transactiondate transactiondatetime transactiontimestamp invoicedate orderdate \
    businessdate fechafactura fechaemision dataemissao";
pub const DATE: &str = "date datum fecha data";
/// A date, if nothing better is.
pub const VAGUE_DATE: &str = "t ts at when day dia week";
/// A time of day, with or without its date.
pub const TIME: &str = "time saletime timeofsale transactiontime zeit uhrzeit hora horaventa horavenda";
/// A receipt of a till. Orders and invoices may also be those of a supplier.
pub const TILL_RECEIPT: &str = "basket basketid basketno basketnumber cartid ticket ticketid ticketno noticket \
    numeroticket boleta cupom numerocupom";
/// Single words in the name of a column that tells apart the lines of one row in a stock file.
pub const LOT_WORDS: &str = "lot lote batch serial expiry expiration expires bbd before caducidad vencimiento validade \
    bin pallet received";
