// @ts-check
// Why an uploaded file is refused, by message code.

import { messages } from "../../shared/locale.js";

export const refusals = messages({
  unreadable_file: { en: "The file cannot be read.", es: "No se puede leer el archivo.", pt: "Não é possível ler o arquivo." },
  invalid_option: {
    en: "The file cannot be read with these options. Check them under “Read the file differently”.",
    es: "No se puede leer el archivo con estas opciones. Revíselas en “Leer el archivo de otra forma”.",
    pt: "Não é possível ler o arquivo com estas opções. Confira-as em “Ler o arquivo de outra forma”.",
  },
  missing_column: {
    en: "No column was found for “{field}”. Enter its heading in “Column for: {field}”. The columns are {columns}.",
    es: "No se encontró una columna para “{field}”. Ingrese su encabezado en “Columna de: {field}”. Las columnas son {columns}.",
    pt: "Nenhuma coluna foi encontrada para “{field}”. Digite o título dela em “Coluna de: {field}”. As colunas são {columns}.",
  },
  missing_store: {
    en: "No column was found for the store. Fill in “Store of all rows”, or enter the column's heading in “Column for: Store”. The columns are {columns}.",
    es: "No se encontró la columna de la tienda. Complete “Tienda de todas las filas”, o ingrese el encabezado de la columna en “Columna de: Tienda”. Las columnas son {columns}.",
    pt: "A coluna da loja não foi encontrada. Preencha “Loja de todas as linhas”, ou digite o título da coluna em “Coluna de: Loja”. As colunas são {columns}.",
  },
  missing_list_column: {
    en: "A column is missing. Fill in “{field}” for all lines, or enter the column's heading in “Column for: {field}”.",
    es: "Falta una columna. Complete “{field}” para todas las líneas, o ingrese el encabezado de la columna en “Columna de: {field}”.",
    pt: "Falta uma coluna. Preencha “{field}” para todas as linhas, ou digite o título da coluna em “Coluna de: {field}”.",
  },
  single_column: {
    en: "The file was read as the single column “{column}”. Choose the character between its columns in “Separator”, or save it as a spreadsheet.",
    es: "El archivo se leyó como una sola columna, “{column}”. Elija en “Separador” el carácter que divide sus columnas, o guárdelo como planilla.",
    pt: "O arquivo foi lido como uma só coluna, “{column}”. Escolha em “Separador” o caractere que divide as colunas, ou salve-o como planilha.",
  },
  unknown_column: {
    en: "The file has no column “{column}”. Correct that heading under “Read the file differently”. The columns are {columns}.",
    es: "El archivo no tiene la columna “{column}”. Corrija ese encabezado en “Leer el archivo de otra forma”. Las columnas son {columns}.",
    pt: "O arquivo não tem a coluna “{column}”. Corrija esse título em “Ler o arquivo de outra forma”. As colunas são {columns}.",
  },
  repeated_column: {
    en: "The file has the column “{column}” twice. Remove or rename one.",
    es: "El archivo tiene la columna “{column}” dos veces. Quite una o cámbiele el nombre.",
    pt: "O arquivo tem a coluna “{column}” duas vezes. Remova ou renomeie uma.",
  },
  competing_twins: {
    en: "Columns {first} and {second} are both headed “{column}”. Remove or rename one.",
    es: "Las columnas {first} y {second} tienen el mismo encabezado, “{column}”. Quite una o cámbiele el nombre.",
    pt: "As colunas {first} e {second} têm o mesmo título, “{column}”. Remova ou renomeie uma.",
  },
  competing_columns: {
    en: "Several columns could be read as “{field}”: {columns}. Enter the wrong ones in “Columns to ignore”.",
    es: "Varias columnas podrían leerse como “{field}”: {columns}. Ingrese las que no correspondan en “Columnas que se ignoran”.",
    pt: "Várias colunas poderiam ser lidas como “{field}”: {columns}. Digite as que não servem em “Colunas a ignorar”.",
  },
  second_header: {
    en: "Line {line} repeats the headings in another order. Split the file there, and upload each part.",
    es: "La línea {line} repite los encabezados en otro orden. Divida el archivo allí y cargue cada parte.",
    pt: "A linha {line} repete os títulos em outra ordem. Divida o arquivo nesse ponto e envie cada parte.",
  },
  catalog_only_possible: {
    en: "To upload only names, barcodes and kits, tick “Take only the catalog, and no stock”.",
    es: "Para cargar solo nombres, códigos de barras y kits, marque “Tomar solo el catálogo, sin el stock”.",
    pt: "Para enviar só nomes, códigos de barras e kits, marque “Usar só o catálogo, sem o estoque”.",
  },
  shopify_inventory_needed: {
    en: "If the Shopify shop has several locations, upload its inventory export, which has the quantities.",
    es: "Si la tienda de Shopify tiene varias sucursales, cargue su exportación de inventario, que tiene las cantidades.",
    pt: "Se a loja da Shopify tem vários locais, envie a exportação de estoque, que tem as quantidades.",
  },
  prestashop_store_needed: {
    en: "A PrestaShop export does not say where its stock is. Fill in “Store of all rows”.",
    es: "Una exportación de PrestaShop no indica dónde está el stock. Complete “Tienda de todas las filas”.",
    pt: "Uma exportação do PrestaShop não informa onde está o estoque. Preencha “Loja de todas as linhas”.",
  },
  store_columns_possible: {
    en: "If the columns {columns} are stores, enter them in “Columns that are stores”.",
    es: "Si las columnas {columns} son tiendas, ingréselas en “Columnas que son tiendas”.",
    pt: "Se as colunas {columns} são lojas, digite-as em “Colunas que são lojas”.",
  },
  one_unit_possible: {
    en: "If each line is one unit, add a quantity column with 1 on every line.",
    es: "Si cada línea es una unidad, agregue una columna de cantidad con 1 en cada línea.",
    pt: "Se cada linha é uma unidade, adicione uma coluna de quantidade com 1 em cada linha.",
  },
  unknown_location: {
    en: "“{location}” is not one of the columns {columns}. Correct it in “Columns that are stores”.",
    es: "“{location}” no es una de las columnas {columns}. Corrija el nombre en “Columnas que son tiendas”.",
    pt: "“{location}” não é uma das colunas {columns}. Corrija o nome em “Colunas que são lojas”.",
  },
  locations_unlike_stock: {
    en: "The file has a column for each store, but the values in {columns} do not look like stock. Enter the stores in “Columns that are stores”.",
    es: "El archivo tiene una columna por tienda, pero los valores de {columns} no parecen stock. Ingrese las tiendas en “Columnas que son tiendas”.",
    pt: "O arquivo tem uma coluna por loja, mas os valores de {columns} não parecem estoque. Digite as lojas em “Colunas que são lojas”.",
  },
  store_is_no_location: {
    en: "The file has a column for each store, and “{store}” is none of them: {columns}. Enter one of them in “Store of all rows”, or enter this store's column in “Column for: Quantity”.",
    es: "El archivo tiene una columna por tienda, y “{store}” no es ninguna de ellas: {columns}. Ingrese una en “Tienda de todas las filas”, o ingrese la columna de esta tienda en “Columna de: Cantidad”.",
    pt: "O arquivo tem uma coluna por loja, e “{store}” não é nenhuma delas: {columns}. Digite uma em “Loja de todas as linhas”, ou digite a coluna desta loja em “Coluna de: Quantidade”.",
  },
  doubtful_locations: {
    en: "Columns were added to this export, and these match no store: {columns}. Enter every store to upload in “Columns that are stores”.",
    es: "Se agregaron columnas a esta exportación, y estas no coinciden con ninguna tienda: {columns}. Ingrese todas las tiendas por cargar en “Columnas que son tiendas”.",
    pt: "Foram adicionadas colunas a esta exportação, e estas não correspondem a nenhuma loja: {columns}. Digite todas as lojas a enviar em “Colunas que são lojas”.",
  },
  unread_cases: {
    en: "The column “{column}” is not read, so cases would be lost or counted as single units. If one column has the whole quantity, enter it in “Column for: Quantity”.",
    es: "La columna “{column}” no se lee, así que las cajas se perderían o contarían como unidades sueltas. Si una columna tiene la cantidad total, ingrésela en “Columna de: Cantidad”.",
    pt: "A coluna “{column}” não é lida, então as caixas seriam perdidas ou contadas como unidades avulsas. Se uma coluna tem a quantidade total, digite-a em “Coluna de: Quantidade”.",
  },
  mixed_units: {
    en: "“{item}” is in “{first}” on line {earlier}, and in “{second}” on line {line}. Use one unit for each item. If the quantities already do, enter the unit column in “Columns to ignore”.",
    es: "“{item}” está en “{first}” en la línea {earlier} y en “{second}” en la línea {line}. Use una sola unidad por artículo. Si las cantidades ya están así, ingrese la columna de la unidad en “Columnas que se ignoran”.",
    pt: "“{item}” está em “{first}” na linha {earlier} e em “{second}” na linha {line}. Use uma só unidade por item. Se as quantidades já estão assim, digite a coluna da unidade em “Colunas a ignorar”.",
  },
  counted_in_packs: {
    en: "Line {line} is counted in “{unit}”, but its item has no unit in the catalog. If each “{unit}” is one unit of the item, confirm this by filling in “Column for: Quantity”.",
    es: "La línea {line} se cuenta en “{unit}”, pero su artículo no tiene unidad en el catálogo. Si cada “{unit}” es una unidad del artículo, complete “Columna de: Cantidad” para confirmarlo.",
    pt: "A linha {line} é contada em “{unit}”, mas o item não tem unidade no catálogo. Se cada “{unit}” é uma unidade do item, preencha “Coluna de: Quantidade” para confirmar.",
  },
  sales_log: {
    en: "This looks like a list of sales, and not like stock. If its quantities are stock, tick “It is a stock file, although it looks like sales or an order”.",
    es: "Esto parece una lista de ventas, no de stock. Si sus cantidades son stock, marque “Es un archivo de stock, aunque parece de ventas o un pedido”.",
    pt: "Isto parece uma lista de vendas, não de estoque. Se as quantidades são estoque, marque “É um arquivo de estoque, embora pareça de vendas ou um pedido”.",
  },
  goods_document: {
    en: "This looks like an order or a delivery note, and not like stock. To expect these goods, upload it under “Transfers, deliveries and returns”. If its quantities are stock, tick “It is a stock file, although it looks like sales or an order”.",
    es: "Esto parece un pedido o una nota de entrega, no stock. Para anunciar esta mercadería, cargue el archivo en “Transferencias, entregas y devoluciones”. Si sus cantidades son stock, marque “Es un archivo de stock, aunque parece de ventas o un pedido”.",
    pt: "Isto parece um pedido ou uma nota de entrega, não estoque. Para anunciar esta mercadoria, envie o arquivo em “Transferências, entregas e devoluções”. Se as quantidades são estoque, marque “É um arquivo de estoque, embora pareça de vendas ou um pedido”.",
  },
  ledger_export: {
    en: "This is an export of Holdfast's movements, and not a list of sales. A plan reads those movements without a file.",
    es: "Esto es una exportación de los movimientos de Holdfast, no una lista de ventas. Un plan lee esos movimientos sin archivo.",
    pt: "Isto é uma exportação dos movimentos do Holdfast, não uma lista de vendas. Um plano lê esses movimentos sem arquivo.",
  },
  unknown_filter_column: {
    en: "The file has no column “{column}”. Correct it in “Only lines with”. The columns are {columns}.",
    es: "El archivo no tiene la columna “{column}”. Corríjala en “Solo las líneas con”. Las columnas son {columns}.",
    pt: "O arquivo não tem a coluna “{column}”. Corrija-a em “Só as linhas com”. As colunas são {columns}.",
  },
  filter_selects_nothing: {
    en: "No line matches. Check “Only lines with”: the column “{column}” has values such as {values}.",
    es: "Ninguna línea coincide. Revise “Solo las líneas con”: la columna “{column}” tiene valores como {values}.",
    pt: "Nenhuma linha corresponde. Confira “Só as linhas com”: a coluna “{column}” tem valores como {values}.",
  },
  no_variant_columns: {
    en: "No column was found for the size or the colour. Add one, or untick “Make an item of each size and colour”. The columns are {columns}.",
    es: "No se encontró una columna de talla o color. Agregue una, o desmarque “Crear un artículo por cada talla y color”. Las columnas son {columns}.",
    pt: "Nenhuma coluna de tamanho ou cor foi encontrada. Adicione uma, ou desmarque “Criar um item para cada tamanho e cor”. As colunas são {columns}.",
  },
  replaced_stores: {
    en: "The column “{column}” names several stores, such as {values}. Clear “Store of all rows” to keep them apart, or select one in “Only lines with”. If they are shelves of one store, enter “-” in “Column for: Store”.",
    es: "La columna “{column}” nombra varias tiendas, como {values}. Vacíe “Tienda de todas las filas” para mantenerlas separadas, o elija una en “Solo las líneas con”. Si son estantes de una tienda, ingrese “-” en “Columna de: Tienda”.",
    pt: "A coluna “{column}” cita várias lojas, como {values}. Limpe “Loja de todas as linhas” para mantê-las separadas, ou escolha uma em “Só as linhas com”. Se são prateleiras de uma loja, digite “-” em “Coluna de: Loja”.",
  },
  unchecked_stores: {
    en: "The column “{column}” may name several stores. Clear “Store of all rows” to keep them apart. If they are shelves of one store, enter “-” in “Column for: Store”.",
    es: "La columna “{column}” podría nombrar varias tiendas. Vacíe “Tienda de todas las filas” para mantenerlas separadas. Si son estantes de una tienda, ingrese “-” en “Columna de: Tienda”.",
    pt: "A coluna “{column}” pode citar várias lojas. Limpe “Loja de todas as linhas” para mantê-las separadas. Se são prateleiras de uma loja, digite “-” em “Coluna de: Loja”.",
  },
  unused_stores: {
    en: "The column “{column}” names several stores, such as {values}, but is not read. Enter it in “Column for: Store” and clear “Store of all rows”, or select one store in “Only lines with”. If all lines are of one store, enter the column in “Columns to ignore”.",
    es: "La columna “{column}” nombra varias tiendas, como {values}, pero no se lee. Ingrésela en “Columna de: Tienda” y vacíe “Tienda de todas las filas”, o elija una tienda en “Solo las líneas con”. Si todas las líneas son de una tienda, ingrese la columna en “Columnas que se ignoran”.",
    pt: "A coluna “{column}” cita várias lojas, como {values}, mas não é lida. Digite-a em “Coluna de: Loja” e limpe “Loja de todas as linhas”, ou escolha uma loja em “Só as linhas com”. Se todas as linhas são de uma loja, digite a coluna em “Colunas a ignorar”.",
  },
  unused_states: {
    en: "The column “{column}” marks some lines as {values}, but is not read. In “Only lines with”, enter “{column}=value” for each value that counts, one per line. If all count, enter the column in “Columns to ignore”.",
    es: "La columna “{column}” marca algunas líneas como {values}, pero no se lee. En “Solo las líneas con”, ingrese “{column}=valor” por cada valor que cuenta, uno por línea. Si todos cuentan, ingrese la columna en “Columnas que se ignoran”.",
    pt: "A coluna “{column}” marca algumas linhas como {values}, mas não é lida. Em “Só as linhas com”, digite “{column}=valor” para cada valor que conta, um por linha. Se todos contam, digite a coluna em “Colunas a ignorar”.",
  },
  unused_variants: {
    en: "The column “{column}” tells apart goods with one id, such as {values} of “{item}”. Tick “Make an item of each size and colour”, or enter another column, such as the barcode, in “Column for: Item id”. If they are one item, enter “{column}” in “Columns to ignore” and, for a stock file, tick “Add up rows of the same store and item”.",
    es: "La columna “{column}” distingue productos con un mismo ID, como {values} de “{item}”. Marque “Crear un artículo por cada talla y color”, o ingrese otra columna, como el código de barras, en “Columna de: ID del artículo”. Si son un solo artículo, ingrese “{column}” en “Columnas que se ignoran” y, si es un archivo de stock, marque “Sumar las filas de la misma tienda y artículo”.",
    pt: "A coluna “{column}” distingue produtos com o mesmo ID, como {values} de “{item}”. Marque “Criar um item para cada tamanho e cor”, ou digite outra coluna, como o código de barras, em “Coluna de: ID do item”. Se são um só item, digite “{column}” em “Colunas a ignorar” e, se for um arquivo de estoque, marque “Somar as linhas da mesma loja e item”.",
  },
  unused_dates: {
    en: "The column “{column}” has several dates for “{item}”, such as {values}. Select one by entering “{column}=date” in “Only lines with”. To add the lines up, enter the column in “Columns to ignore” and, for a stock file, tick “Add up rows of the same store and item”.",
    es: "La columna “{column}” tiene varias fechas para “{item}”, como {values}. Para elegir una, ingrese “{column}=fecha” en “Solo las líneas con”. Para sumar las líneas, ingrese la columna en “Columnas que se ignoran” y, si es un archivo de stock, marque “Sumar las filas de la misma tienda y artículo”.",
    pt: "A coluna “{column}” tem várias datas para “{item}”, como {values}. Para escolher uma, digite “{column}=data” em “Só as linhas com”. Para somar as linhas, digite a coluna em “Colunas a ignorar” e, se for um arquivo de estoque, marque “Somar as linhas da mesma loja e item”.",
  },
  earlier_date: {
    en: "The column “{column}” dates the quantities {date}. Enter their time in “The quantities were true at”, so that later sales and deliveries are kept. If the date means something else, enter the column in “Columns to ignore”.",
    es: "Según la columna “{column}”, las cantidades son del {date}. Indique ese momento en “Las cantidades corresponden a” para conservar las ventas y entregas posteriores. Si la fecha significa otra cosa, ingrese la columna en “Columnas que se ignoran”.",
    pt: "Segundo a coluna “{column}”, as quantidades são de {date}. Informe esse momento em “As quantidades valem para” para manter as vendas e entregas posteriores. Se a data significa outra coisa, digite a coluna em “Colunas a ignorar”.",
  },
  expired_lot: {
    en: "Line {line} is the first with an expired lot: “{item}”, dated {date}. Holdfast keeps such lots off sale once its upgrade is finished, so ask your operator. If “{column}” means something else, enter it in “Columns to ignore”.",
    es: "La línea {line} es la primera con un lote vencido: “{item}”, con fecha {date}. Holdfast deja esos lotes fuera de venta cuando termina su actualización; consulte a su operador. Si “{column}” significa otra cosa, ingrésela en “Columnas que se ignoran”.",
    pt: "A linha {line} é a primeira com um lote vencido: “{item}”, com data {date}. O Holdfast mantém esses lotes fora de venda quando a atualização termina; fale com o seu operador. Se “{column}” significa outra coisa, digite-a em “Colunas a ignorar”.",
  },
  unread_new_count: {
    en: "Line {line}: “{column}” has a count that differs from the quantity. Upload a count of the shelves to a stocktake, or enter that heading in “Column for: Quantity”. To use the quantity all the same, enter it in “Columns to ignore”.",
    es: "Línea {line}: “{column}” tiene un conteo distinto de la cantidad. Cargue un conteo físico en un inventario, o ingrese ese encabezado en “Columna de: Cantidad”. Para usar la cantidad de todos modos, ingréselo en “Columnas que se ignoran”.",
    pt: "Linha {line}: “{column}” tem uma contagem diferente da quantidade. Envie uma contagem física para um inventário, ou digite esse título em “Coluna de: Quantidade”. Para usar a quantidade mesmo assim, digite-o em “Colunas a ignorar”.",
  },
  units_without_store: {
    en: "“{column}” has units that are not for sale, but does not say in which store. Add the store to its heading. To put those units on sale, enter it in “Columns to ignore”.",
    es: "“{column}” tiene unidades que no están a la venta, pero no dice en qué tienda. Agregue la tienda a su encabezado. Para poner esas unidades a la venta, ingrésela en “Columnas que se ignoran”.",
    pt: "“{column}” tem unidades que não estão à venda, mas não diz em qual loja. Acrescente a loja ao título. Para pôr essas unidades à venda, digite-a em “Colunas a ignorar”.",
  },
  possible_subtotal: {
    en: "Line {line} may be the total of the lines next to it. If so, delete it and all like it from the file. If it is stock, tick “Take ids exactly as written”.",
    es: "La línea {line} puede ser el total de las líneas vecinas. Si es así, quítela del archivo, junto con las similares. Si es stock, marque “Tomar los ID tal como están escritos”.",
    pt: "A linha {line} pode ser o total das linhas vizinhas. Se for, remova-a do arquivo, junto com as semelhantes. Se for estoque, marque “Ler os IDs exatamente como estão”.",
  },
  dash_for_stock: {
    en: "Line {line} has a dash for the quantity of “{item}”, which has stock here. If the file does not count that item, delete the line. If there is none, tick “A dash means 0”.",
    es: "La línea {line} tiene un guion como cantidad de “{item}”, que aquí tiene stock. Si el archivo no cuenta ese artículo, quite la línea. Si no hay stock, marque “Un guion significa 0”.",
    pt: "A linha {line} tem um traço como quantidade de “{item}”, que aqui tem estoque. Se o arquivo não conta esse item, remova a linha. Se não há estoque, marque “Um traço significa 0”.",
  },
  export_without_baseline: {
    en: "This export has no “baseline” column, so it would undo the sales and deliveries since. Export again, or enter the export's time in “The quantities were true at”.",
    es: "Esta exportación no tiene la columna “baseline”, así que desharía las ventas y entregas posteriores. Exporte de nuevo, o indique la hora de la exportación en “Las cantidades corresponden a”.",
    pt: "Esta exportação não tem a coluna “baseline”, então desfaria as vendas e entregas posteriores. Exporte de novo, ou informe o horário da exportação em “As quantidades valem para”.",
  },
});
