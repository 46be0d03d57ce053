// @ts-check
// Why a line of an uploaded file is rejected, by message code, or skipped, by English label.

import { messages } from "../../shared/locale.js";

export const rejections = messages({
  malformed_line: {
    en: "The line cannot be read. Check its separators and quotation marks.",
    es: "No se puede leer la línea. Revise sus separadores y comillas.",
    pt: "Não é possível ler a linha. Confira os separadores e as aspas.",
  },
  invalid_id: { en: "An id is not valid.", es: "Un ID no es válido.", pt: "Um ID não é válido." },
  invalid_value: { en: "A value is not valid.", es: "Un valor no es válido.", pt: "Um valor não é válido." },
  refused: { en: "Holdfast refused this change.", es: "Holdfast rechazó este cambio.", pt: "O Holdfast recusou esta alteração." },
  missing_cell: {
    en: "The cell in “{column}” is empty. Fill it in.",
    es: "La celda de “{column}” está vacía. Complétela.",
    pt: "A célula de “{column}” está vazia. Preencha-a.",
  },
  uncalculated_cell: {
    en: "The formula in “{column}” has no result. Open the spreadsheet, recalculate it and save it.",
    es: "La fórmula de “{column}” no tiene resultado. Abra la planilla, recalcúlela y guárdela.",
    pt: "A fórmula de “{column}” não tem resultado. Abra a planilha, recalcule e salve.",
  },
  not_an_id: {
    en: "“{value}” in “{column}” cannot be an id. Format the column as text, and enter the id again.",
    es: "“{value}” en “{column}” no puede ser un ID. Dé formato de texto a la columna e ingrese el ID de nuevo.",
    pt: "“{value}” em “{column}” não pode ser um ID. Formate a coluna como texto e digite o ID de novo.",
  },
  rounded_id: {
    en: "“{value}” in “{column}” is a code that a spreadsheet rounded. Export the column again, as text.",
    es: "“{value}” en “{column}” es un código que una planilla redondeó. Exporte la columna de nuevo, como texto.",
    pt: "“{value}” em “{column}” é um código que uma planilha arredondou. Exporte a coluna de novo, como texto.",
  },
  placeholder_id: {
    en: "“{value}” in “{column}” looks like a missing value or a total. Enter the id, or remove the line.",
    es: "“{value}” en “{column}” parece un valor faltante o un total. Ingrese el ID, o quite la línea.",
    pt: "“{value}” em “{column}” parece um valor ausente ou um total. Digite o ID, ou remova a linha.",
  },
  not_whole: {
    en: "“{value}” in “{column}” is not a whole number.",
    es: "“{value}” en “{column}” no es un número entero.",
    pt: "“{value}” em “{column}” não é um número inteiro.",
  },
  not_whole_with_mark: {
    en: "“{value}” in “{column}” is not a whole number in this format. Correct it, or change “Number format”.",
    es: "“{value}” en “{column}” no es un número entero en este formato. Corríjalo, o cambie “Formato de números”.",
    pt: "“{value}” em “{column}” não é um número inteiro neste formato. Corrija-o, ou altere “Formato dos números”.",
  },
  not_decimal: {
    en: "“{value}” in “{column}” is not a number, or has too many decimals (at most {decimals}).",
    es: "“{value}” en “{column}” no es un número, o tiene demasiados decimales (como máximo {decimals}).",
    pt: "“{value}” em “{column}” não é um número, ou tem casas decimais demais (no máximo {decimals}).",
  },
  fraction: {
    en: "“{value}” in “{column}” has a fraction, but is counted in whole units. If the item is weighed, give it its unit in the catalog.",
    es: "“{value}” en “{column}” tiene decimales, pero se cuenta en unidades enteras. Si el artículo se pesa, asígnele su unidad en el catálogo.",
    pt: "“{value}” em “{column}” tem decimais, mas a contagem é em unidades inteiras. Se o item é vendido por peso, defina a unidade dele no catálogo.",
  },
  too_large: {
    en: "“{value}” in “{column}” is too large.",
    es: "“{value}” en “{column}” es demasiado grande.",
    pt: "“{value}” em “{column}” é grande demais.",
  },
  rounded_number: {
    en: "A spreadsheet rounded “{value}” in “{column}”. Write all its digits.",
    es: "Una planilla redondeó “{value}” en “{column}”. Escriba todos sus dígitos.",
    pt: "Uma planilha arredondou “{value}” em “{column}”. Escreva todos os dígitos.",
  },
  ambiguous_number: {
    en: "“{value}” in “{column}” could have decimals or thousands. Choose the file's format in “Number format”.",
    es: "“{value}” en “{column}” podría tener decimales o miles. Elija el formato del archivo en “Formato de números”.",
    pt: "“{value}” em “{column}” pode ter decimais ou milhares. Escolha o formato do arquivo em “Formato dos números”.",
  },
  not_an_amount: {
    en: "“{value}” in “{column}” is not an amount of money, or has too many decimals.",
    es: "“{value}” en “{column}” no es un importe, o tiene demasiados decimales.",
    pt: "“{value}” em “{column}” não é um valor em dinheiro, ou tem casas decimais demais.",
  },
  negative: {
    en: "“{value}” in “{column}” must not be negative.",
    es: "“{value}” en “{column}” no puede ser negativo.",
    pt: "“{value}” em “{column}” não pode ser negativo.",
  },
  not_a_flag: {
    en: "“{value}” in “{column}” is neither yes nor no. Write “true” or “false”.",
    es: "“{value}” en “{column}” no indica sí ni no. Escriba “true” (sí) o “false” (no).",
    pt: "“{value}” em “{column}” não indica sim nem não. Escreva “true” (sim) ou “false” (não).",
  },
  not_a_time: {
    en: "“{value}” in “{column}” is not a date. Write it like 2026-11-24 or 2026-11-24 09:00.",
    es: "“{value}” en “{column}” no es una fecha. Escríbala como 2026-11-24 o 2026-11-24 09:00.",
    pt: "“{value}” em “{column}” não é uma data. Escreva-a como 2026-11-24 ou 2026-11-24 09:00.",
  },
  ambiguous_date: {
    en: "The file does not show whether “{value}” has the day or the month first. Choose the “Date format”.",
    es: "El archivo no muestra si “{value}” empieza por el día o por el mes. Elija el “Formato de fechas”.",
    pt: "O arquivo não mostra se “{value}” começa pelo dia ou pelo mês. Escolha o “Formato das datas”.",
  },
  lost_zeros: {
    en: "“{item}” is new, and looks like “{known}” without its leading zeros. Save that column as text, or add the new item to the catalog first.",
    es: "“{item}” es nuevo y parece “{known}” sin sus ceros iniciales. Guarde esa columna como texto, o agregue antes el artículo nuevo al catálogo.",
    pt: "“{item}” é novo e parece “{known}” sem os zeros à esquerda. Salve essa coluna como texto, ou adicione antes o item novo ao catálogo.",
  },
  outdated_export: {
    en: "“{item}” has been merged or has got another unit since the download. Download the file again, and repeat the edit.",
    es: "“{item}” se unificó o cambió de unidad después de la descarga. Descargue el archivo de nuevo y repita el cambio.",
    pt: "“{item}” foi unificado ou mudou de unidade depois do download. Baixe o arquivo de novo e repita a alteração.",
  },
  partly_delivered: {
    en: "“{column}” is “{value}”, so another quantity may be on its way. Enter its heading under “Column for: Quantity”.",
    es: "“{column}” es “{value}”, así que puede venir otra cantidad. Ingrese su encabezado en “Columna de: Cantidad”.",
    pt: "“{column}” é “{value}”, então outra quantidade pode estar a caminho. Digite o título dela em “Coluna de: Quantidade”.",
  },
  not_a_state: {
    en: "“{value}” in “{column}” is not OPEN, PAUSED or CLOSED. If the column means something else, enter “-” in “Column for: State”.",
    es: "“{value}” en “{column}” no es OPEN (abierta), PAUSED (en pausa) ni CLOSED (cerrada). Si la columna significa otra cosa, ingrese “-” en “Columna de: Estado”.",
    pt: "“{value}” em “{column}” não é OPEN (aberta), PAUSED (pausada) nem CLOSED (fechada). Se a coluna significa outra coisa, digite “-” em “Coluna de: Situação”.",
  },
  unit_missing: {
    en: "The line is in “{unit}”, but “{item}” is counted in whole units. To preview the conversion of its stock, tick “Give weighed items the unit of their lines”. If it is sold only in pieces, enter “-” in “Column for: Unit”.",
    es: "La línea está en “{unit}”, pero “{item}” se cuenta en unidades enteras. Para ver cómo se convertiría su stock, marque “Dar a los artículos pesados la unidad de sus líneas”. Si solo se vende por piezas, ingrese “-” en “Columna de: Unidad”.",
    pt: "A linha está em “{unit}”, mas “{item}” é contado em unidades inteiras. Para ver como o estoque seria convertido, marque “Dar aos itens pesados a unidade das suas linhas”. Se só é vendido por peça, digite “-” em “Coluna de: Unidade”.",
  },
  unit_not_adopted: {
    en: "“{item}” cannot get the unit of its line. If it is sold only in pieces, enter “-” in “Column for: Unit”.",
    es: "“{item}” no puede recibir la unidad de su línea. Si solo se vende por piezas, ingrese “-” en “Columna de: Unidad”.",
    pt: "“{item}” não pode receber a unidade da sua linha. Se só é vendido por peça, digite “-” em “Coluna de: Unidade”.",
  },
  unknown_case_size: {
    en: "The line is in “{unit}”, and nothing says how many pieces of “{item}” that is. Add a column such as “Units per case”. If the item is sold whole in such packages, enter “-” in “Column for: Unit”.",
    es: "La línea está en “{unit}” y nada indica cuántas piezas de “{item}” son. Agregue una columna como “Piezas por caja”. Si el artículo se vende así, sin abrir, ingrese “-” en “Columna de: Unidad”.",
    pt: "A linha está em “{unit}” e nada indica quantas peças de “{item}” são. Adicione uma coluna como “Unidades por caixa”. Se o item é vendido assim, fechado, digite “-” em “Coluna de: Unidade”.",
  },
  barcode_of_other_item: {
    en: "“{item}” has the barcode of “{owner}”, so the same goods would be on sale twice. Check the barcode. If the item only has a new id, open “{owner}”, merge it into “{item}”, and upload again.",
    es: "“{item}” tiene el código de barras de “{owner}”, así que la misma mercadería estaría a la venta dos veces. Revise el código. Si el artículo solo cambió de ID, abra “{owner}”, unifíquelo con “{item}” y vuelva a subir el archivo.",
    pt: "“{item}” tem o código de barras de “{owner}”, então a mesma mercadoria ficaria à venda duas vezes. Confira o código. Se o item só mudou de ID, abra “{owner}”, unifique-o com “{item}” e envie o arquivo de novo.",
  },
  variant_of_stocked_item: {
    en: "“{item}” would be on sale beside “{whole}”, which has stock without sizes or colours. If the file has all of that stock, add a line with 0 for “{whole}” and no size.",
    es: "“{item}” estaría a la venta junto a “{whole}”, que tiene stock sin tallas ni colores. Si el archivo tiene todo ese stock, agregue una línea con 0 para “{whole}”, sin talla.",
    pt: "“{item}” ficaria à venda ao lado de “{whole}”, que tem estoque sem tamanhos nem cores. Se o arquivo tem todo esse estoque, adicione uma linha com 0 para “{whole}”, sem tamanho.",
  },
  unit_mismatch: {
    en: "“{stated}” does not convert to the unit of “{item}”. State the quantity in “{unit}”.",
    es: "“{stated}” no se puede convertir a la unidad de “{item}”. Indique la cantidad en “{unit}”.",
    pt: "Não é possível converter “{stated}” para a unidade de “{item}”. Informe a quantidade em “{unit}”.",
  },
  duplicate_row: {
    en: "Line {earlier} has the same store and item. Remove one line, or tick “Add up rows of the same store and item”.",
    es: "La línea {earlier} tiene la misma tienda y artículo. Quite una línea, o marque “Sumar las filas de la misma tienda y artículo”.",
    pt: "A linha {earlier} tem a mesma loja e item. Remova uma linha, ou marque “Somar as linhas da mesma loja e item”.",
  },
  duplicate_store: {
    en: "Line {earlier} has the same store. Remove one line.",
    es: "La línea {earlier} tiene la misma tienda. Quite una línea.",
    pt: "A linha {earlier} tem a mesma loja. Remova uma linha.",
  },
  duplicate_transfer: {
    en: "Line {earlier} has the same item, document and stores. Put the whole quantity on one line.",
    es: "La línea {earlier} tiene el mismo artículo, documento y tiendas. Ponga toda la cantidad en una línea.",
    pt: "A linha {earlier} tem o mesmo item, documento e lojas. Coloque toda a quantidade em uma linha.",
  },
  alias_and_target: {
    en: "“{second}” and “{first}” (line {earlier}) have been merged, so neither line counts. Put all their stock on one line, as “{item}”.",
    es: "“{second}” y “{first}” (línea {earlier}) se unificaron, así que ninguna de las dos líneas cuenta. Ponga todo su stock en una línea, como “{item}”.",
    pt: "“{second}” e “{first}” (linha {earlier}) foram unificados, então nenhuma das duas linhas conta. Coloque todo o estoque em uma linha, como “{item}”.",
  },
  conflicting_settings: {
    en: "A setting such as “Safety stock” or “Off sale” differs from line {earlier}. Use the same on both lines.",
    es: "Un valor como “Stock de seguridad” o “Fuera de venta” difiere de la línea {earlier}. Use el mismo en ambas líneas.",
    pt: "Um valor como “Estoque de segurança” ou “Fora de venda” difere da linha {earlier}. Use o mesmo nas duas linhas.",
  },
  beyond_limit: {
    en: "A quantity must not exceed {limit}.",
    es: "Una cantidad no puede superar {limit}.",
    pt: "Uma quantidade não pode passar de {limit}.",
  },
  sum_beyond_limit: {
    en: "The sum with line {earlier} exceeds {limit}. Check both quantities.",
    es: "La suma con la línea {earlier} supera {limit}. Revise ambas cantidades.",
    pt: "A soma com a linha {earlier} passa de {limit}. Confira as duas quantidades.",
  },
  unknown_store: {
    en: "There is no store “{store}”. Check its spelling, or add the store first.",
    es: "No existe la tienda “{store}”. Revise cómo está escrita, o agréguela primero.",
    pt: "Não existe a loja “{store}”. Confira a grafia, ou adicione a loja primeiro.",
  },
  look_alike_store: {
    en: "The store “{store}” differs from “{existing}” only in capitals, accents or spaces. Write each store in one way.",
    es: "La tienda “{store}” solo difiere de “{existing}” en mayúsculas, acentos o espacios. Escriba cada tienda de una sola forma.",
    pt: "A loja “{store}” só difere de “{existing}” em maiúsculas, acentos ou espaços. Escreva cada loja de uma só forma.",
  },
  store_name_as_id: {
    en: "“{store}” is the name of the store “{existing}”. Write its id instead. If it is another store, add it to the stores first.",
    es: "“{store}” es el nombre de la tienda “{existing}”. Escriba su ID en su lugar. Si es otra tienda, agréguela primero a las tiendas.",
    pt: "“{store}” é o nome da loja “{existing}”. Escreva o ID dela no lugar. Se for outra loja, adicione-a primeiro às lojas.",
  },
  loose_or_total: {
    en: "“{column}” may be all units or only the loose ones. If it has all, enter it in “Column for: Quantity”. Otherwise rename it to “Loose units”.",
    es: "“{column}” puede ser el total de piezas o solo las sueltas. Si es el total, ingrésela en “Columna de: Cantidad”. Si no, cámbiele el nombre a “Piezas sueltas”.",
    pt: "“{column}” pode ser o total de unidades ou só as avulsas. Se for o total, digite-a em “Coluna de: Quantidade”. Se não, renomeie-a para “Unidades avulsas”.",
  },
  look_alike_item: {
    en: "“{item}” is new, and looks like another way to write “{known}”. Correct the id. If it is another item, add it to the catalog first.",
    es: "“{item}” es nuevo, y parece otra forma de escribir “{known}”. Corrija el ID. Si es otro artículo, agréguelo primero al catálogo.",
    pt: "“{item}” é novo, e parece outra forma de escrever “{known}”. Corrija o ID. Se for outro item, adicione-o primeiro ao catálogo.",
  },
  no_row: {
    en: "Neither the store nor the catalog has “{item}”. Check the id, or state a quantity.",
    es: "Ni la tienda ni el catálogo tienen “{item}”. Revise el ID, o indique una cantidad.",
    pt: "Nem a loja nem o catálogo têm “{item}”. Confira o ID, ou informe uma quantidade.",
  },
  created_concurrently: {
    en: "Somebody else added this item to the store during the upload, and this line's settings or negative stock were applied to it. Check the item in that store.",
    es: "Alguien más agregó este artículo a la tienda durante la carga, y se le aplicaron los ajustes o el stock negativo de esta línea. Revise el artículo en esa tienda.",
    pt: "Outra pessoa adicionou este item à loja durante o envio, e ele recebeu as configurações ou o estoque negativo desta linha. Confira o item nessa loja.",
  },
  corrupt_baseline: {
    en: "The cell in “{column}” is not as it was exported. Restore it, or clear it if you added the line.",
    es: "La celda de “{column}” no está como se exportó. Restáurela, o vacíela si usted agregó la línea.",
    pt: "A célula de “{column}” não está como foi exportada. Restaure-a, ou limpe-a se você adicionou a linha.",
  },
  foreign_baseline: {
    en: "The cell in “baseline” belongs to another item, as after sorting only some columns. Export again, or clear the cell if you added the line.",
    es: "La celda de “baseline” es de otro artículo, como ocurre al ordenar solo algunas columnas. Exporte de nuevo, o vacíe la celda si usted agregó la línea.",
    pt: "A célula de “baseline” é de outro item, como acontece ao ordenar só algumas colunas. Exporte de novo, ou limpe a célula se você adicionou a linha.",
  },
  derived_cell_edited: {
    en: "The column “{column}” is calculated, and cannot be edited. Restore the cell, and edit the quantity on hand instead.",
    es: "La columna “{column}” se calcula y no se puede editar. Restaure la celda y edite la cantidad en tienda.",
    pt: "A coluna “{column}” é calculada e não pode ser editada. Restaure a célula e edite a quantidade na loja.",
  },
  conflicting_edits: {
    en: "The edits in “{first}” and “{second}” contradict each other. Edit only one of these columns.",
    es: "Los cambios en “{first}” y “{second}” se contradicen. Edite solo una de estas columnas.",
    pt: "As alterações em “{first}” e “{second}” se contradizem. Edite só uma destas colunas.",
  },
  other_stocktake_store: {
    en: "“{value}” in “{column}” is not the stocktake's store. Select that store's lines in “Only lines with”, or enter the column in “Columns to ignore”.",
    es: "“{value}” en “{column}” no es la tienda del inventario. Elija las líneas de esa tienda en “Solo las líneas con”, o ingrese la columna en “Columnas que se ignoran”.",
    pt: "“{value}” em “{column}” não é a loja do inventário. Escolha as linhas dessa loja em “Só as linhas com”, ou digite a coluna em “Colunas a ignorar”.",
  },
  missing_reference: {
    en: "The line needs a reference, so that it is never recorded twice. Add one to the file, or fill in “Reference”.",
    es: "La línea necesita una referencia para no registrarse dos veces. Agréguela al archivo, o complete “Referencia”.",
    pt: "A linha precisa de uma referência para não ser registrada duas vezes. Adicione-a ao arquivo, ou preencha “Referência”.",
  },
  missing_line_store: {
    en: "The line lacks a store. Add it to the file, or choose it in “{field}”.",
    es: "A la línea le falta una tienda. Agréguela al archivo, o elíjala en “{field}”.",
    pt: "Falta uma loja na linha. Adicione-a ao arquivo, ou escolha-a em “{field}”.",
  },
  delivery_with_source: {
    en: "A delivery does not come from a store, but the line has “{value}” in “{column}”. If that is the supplier, enter the column in “Column for: Supplier”.",
    es: "Una entrega no tiene tienda de origen, pero la línea tiene “{value}” en “{column}”. Si es el proveedor, ingrese la columna en “Columna de: Proveedor”.",
    pt: "Uma entrega não tem loja de origem, mas a linha tem “{value}” em “{column}”. Se é o fornecedor, digite a coluna em “Coluna de: Fornecedor”.",
  },
  same_stores: {
    en: "“From” and “To” are the same store. Change one.",
    es: "El origen y el destino son la misma tienda. Cambie uno.",
    pt: "A origem e o destino são a mesma loja. Altere um deles.",
  },
  booked_differently: {
    en: "This line is already recorded with a quantity of {quantity}. Correct that document, or use another reference.",
    es: "Esta línea ya está registrada con una cantidad de {quantity}. Corrija ese documento, o use otra referencia.",
    pt: "Esta linha já está registrada com a quantidade {quantity}. Corrija esse documento, ou use outra referência.",
  },
  booked_and_cancelled: {
    en: "This line of the document was cancelled. To record it again, use another reference.",
    es: "Esta línea del documento se canceló. Para registrarla de nuevo, use otra referencia.",
    pt: "Esta linha do documento foi cancelada. Para registrá-la de novo, use outra referência.",
  },
  booked_as_request: {
    en: "This line is already requested, and has not left. Ship the existing transfer instead.",
    es: "Esta línea ya está solicitada y aún no salió. Envíe la transferencia existente.",
    pt: "Esta linha já foi solicitada e ainda não saiu. Envie a transferência existente.",
  },
  booked_for_other_supplier: {
    en: "Another supplier's document has this reference and item. Use another reference.",
    es: "Un documento de otro proveedor tiene esta referencia y este artículo. Use otra referencia.",
    pt: "Um documento de outro fornecedor tem esta referência e este item. Use outra referência.",
  },
  booked_for_other_date: {
    en: "This line is already recorded for another date. Change the date in the existing document.",
    es: "Esta línea ya está registrada para otra fecha. Cambie la fecha en el documento existente.",
    pt: "Esta linha já está registrada para outra data. Altere a data no documento existente.",
  },
  booked_at_other_cost: {
    en: "This line is already recorded at another cost, or without one. Change the cost in the existing document.",
    es: "Esta línea ya está registrada con otro costo, o sin costo. Cambie el costo en el documento existente.",
    pt: "Esta linha já está registrada com outro custo, ou sem custo. Altere o custo no documento existente.",
  },
  cost_without_currency: {
    en: "“{value}” in the column “{column}” has no currency. Add a currency column.",
    es: "“{value}” en la columna “{column}” no tiene moneda. Agregue una columna de moneda.",
    pt: "“{value}” na coluna “{column}” não tem moeda. Adicione uma coluna de moeda.",
  },
  cost_is_line_total: {
    en: "“{value}” in the column “{column}” seems to be the line's total, because it is the quantity times “{price}”. Choose the column with the cost of one unit.",
    es: "“{value}” en la columna “{column}” parece el total de la línea, porque es la cantidad por “{price}”. Elija la columna con el costo de una unidad.",
    pt: "“{value}” na coluna “{column}” parece ser o total da linha, porque é a quantidade vezes “{price}”. Escolha a coluna com o custo de uma unidade.",
  },
  cost_in_closed_period: {
    en: "The cost was left out, because the books are closed through {through}. Choose a later date for the costs, or reopen the period.",
    es: "El costo se omitió, porque los libros están cerrados hasta el {through}. Elija una fecha posterior para los costos, o reabra el período.",
    pt: "O custo foi omitido, porque os livros estão fechados até {through}. Escolha uma data posterior para os custos, ou reabra o período.",
  },
  value_left_out: {
    en: "The value “{value}” cannot be used, and is left out.",
    es: "El valor “{value}” no se puede usar y se omite.",
    pt: "O valor “{value}” não pode ser usado e fica de fora.",
  },
  invalid_barcode: {
    en: "The barcode “{value}” cannot be used as stated. Check it.",
    es: "El código de barras “{value}” no se puede usar como está. Revíselo.",
    pt: "O código de barras “{value}” não pode ser usado como está. Confira-o.",
  },
  barcode_in_use: {
    en: "The barcode “{barcode}” is left out, because it belongs to “{owner}”. To move it, remove it from that item first.",
    es: "Se omite el código de barras “{barcode}” porque es de “{owner}”. Para moverlo, quítelo primero de ese artículo.",
    pt: "O código de barras “{barcode}” fica de fora porque é de “{owner}”. Para movê-lo, remova-o primeiro desse item.",
  },
  too_many_barcodes: {
    en: "The barcode “{barcode}” is left out, because an item may have at most {limit}.",
    es: "Se omite el código de barras “{barcode}” porque un artículo puede tener hasta {limit}.",
    pt: "O código de barras “{barcode}” fica de fora porque um item pode ter até {limit}.",
  },
  conflicting_name: {
    en: "The name “{value}” differs from an earlier line. The first name, “{kept}”, is used.",
    es: "El nombre “{value}” difiere de una línea anterior. Se usa el primero, “{kept}”.",
    pt: "O nome “{value}” difere de uma linha anterior. Vale o primeiro, “{kept}”.",
  },
  conflicting_value: {
    en: "The value of “{field}” differs from an earlier line. The first one is used.",
    es: "El valor de “{field}” difiere de una línea anterior. Se usa el primero.",
    pt: "O valor de “{field}” difere de uma linha anterior. Vale o primeiro.",
  },
  components_left_out: {
    en: "The kit's components are left out. Check all lines of the kit.",
    es: "Se omiten los componentes del kit. Revise todas sus líneas.",
    pt: "Os componentes do kit ficam de fora. Confira todas as linhas dele.",
  },
  alias_entry: {
    en: "The file has this item as merged into “{target}”, but an upload merges nothing. Merge the two afterwards.",
    es: "El archivo da este artículo por unificado con “{target}”, pero una carga no unifica artículos. Unifique luego los dos.",
    pt: "O arquivo traz este item como unificado com “{target}”, mas um envio não unifica itens. Unifique os dois depois.",
  },
  alias_details: {
    en: "The details of “{item}” are left out, because it has been merged. State them for “{target}”.",
    es: "Se omiten los datos de “{item}” porque se unificó. Indíquelos para “{target}”.",
    pt: "Os dados de “{item}” ficam de fora porque ele foi unificado. Informe-os para “{target}”.",
  },
  stop_sale_unknown: {
    en: "The sale is not stopped, because neither the catalog nor a store has this item. Check its id.",
    es: "La venta no se detiene porque el artículo no está en el catálogo ni en ninguna tienda. Revise su ID.",
    pt: "A venda não é suspensa porque o item não está no catálogo nem em nenhuma loja. Confira o ID.",
  },
  stop_sale_refused: {
    en: "The sale of this item could not be stopped.",
    es: "No se pudo detener la venta de este artículo.",
    pt: "Não foi possível suspender a venda deste item.",
  },
  stop_sale_stays: {
    en: "The sale stays stopped, because an upload cannot resume it. Open the item, and choose “Resume the sale”.",
    es: "La venta sigue detenida porque una carga no puede reanudarla. Abra el artículo y elija “Reanudar la venta”.",
    pt: "A venda continua suspensa porque um envio não pode retomá-la. Abra o item e escolha “Retomar a venda”.",
  },
  altered_id: {
    en: "“{value}” in “{column}” looks like an id that became a decimal number or a date, or has an invisible character. Correct it, or tick “Take ids exactly as written”.",
    es: "“{value}” en “{column}” parece un ID convertido en número decimal o en fecha, o tiene un carácter invisible. Corríjalo, o marque “Tomar los ID tal como están escritos”.",
    pt: "“{value}” em “{column}” parece um ID que virou número decimal ou data, ou tem um caractere invisível. Corrija-o, ou marque “Ler os IDs exatamente como estão”.",
  },
  parent_stock: {
    en: "The variations share this product's stock. Give each its own in the shop, or enter the other types of products in “Only lines with”.",
    es: "Las variaciones comparten el stock de este producto. Asigne a cada una el suyo en la tienda en línea, o ingrese los otros tipos de producto en “Solo las líneas con”.",
    pt: "As variações compartilham o estoque deste produto. Dê a cada uma o seu na loja virtual, ou digite os outros tipos de produto em “Só as linhas com”.",
  },
  unbalanced_export: {
    en: "“onHand” is not “available” plus “reserved”. Enter the heading that you edited in “Column for: Quantity”.",
    es: "“onHand” no es la suma de “available” y “reserved”. Ingrese el encabezado que editó en “Columna de: Cantidad”.",
    pt: "“onHand” não é a soma de “available” e “reserved”. Digite o título que você editou em “Coluna de: Quantidade”.",
  },
  not_an_expiry_date: {
    en: "“{value}” in “{column}” is not an expiry date such as 31/01/2027, 2027-01-31 or 01/2027. If the column means something else, enter it in “Columns to ignore”.",
    es: "“{value}” en “{column}” no es una fecha de vencimiento como 31/01/2027, 2027-01-31 o 01/2027. Si la columna significa otra cosa, ingrésela en “Columnas que se ignoran”.",
    pt: "“{value}” em “{column}” não é uma data de validade como 31/01/2027, 2027-01-31 ou 01/2027. Se a coluna significa outra coisa, digite-a em “Colunas a ignorar”.",
  },
});

export const skipLabels = messages({
  "total row": { en: "total row", es: "fila de totales", pt: "linha de total" },
  "repeated header": { en: "repeated headings", es: "encabezados repetidos", pt: "títulos repetidos" },
  "not selected": {
    en: "left out by “Only lines with”",
    es: "fuera del filtro “Solo las líneas con”",
    pt: "fora do filtro “Só as linhas com”",
  },
  "not edited": { en: "not edited since the export", es: "sin cambios desde la exportación", pt: "sem alterações desde a exportação" },
  "parent product": { en: "parent product of variants", es: "producto principal de variantes", pt: "produto principal de variações" },
  "stock not tracked": { en: "stock not tracked", es: "sin control de stock", pt: "sem controle de estoque" },
  "not stocked": { en: "not carried by the store", es: "fuera del surtido de la tienda", pt: "fora do sortimento da loja" },
  "composite item": { en: "item made of other items", es: "artículo compuesto por otros", pt: "item composto por outros" },
  kit: {
    en: "kit, whose components hold the stock",
    es: "kit, cuyo stock está en sus componentes",
    pt: "kit, cujo estoque está nos componentes",
  },
  "virtual location": { en: "virtual location", es: "ubicación virtual", pt: "local virtual" },
  "nothing for the catalog": { en: "nothing for the catalog", es: "sin datos para el catálogo", pt: "sem dados para o catálogo" },
  "no setting": { en: "no value to set", es: "sin valores que fijar", pt: "sem valores a definir" },
  "named by both an alias and its target": {
    en: "merged item that is listed under two ids",
    es: "artículo unificado que figura con dos ID",
    pt: "item unificado que aparece com dois IDs",
  },
  "part of a sum whose other line was rejected": {
    en: "part of a sum whose other line was rejected",
    es: "parte de una suma con otra línea rechazada",
    pt: "parte de uma soma com outra linha rejeitada",
  },
  "repeats an earlier line": { en: "repeats an earlier line", es: "repite una línea anterior", pt: "repete uma linha anterior" },
  "another line of the item was rejected": {
    en: "another line of the item was rejected",
    es: "se rechazó otra línea del artículo",
    pt: "outra linha do item foi rejeitada",
  },
  "another kind of transfer": { en: "another kind of transfer", es: "otro tipo de transferencia", pt: "outro tipo de transferência" },
  "no units": { en: "no units", es: "sin unidades", pt: "sem unidades" },
});
