// @ts-check
// Warnings about an uploaded file, by message code.

import { messages } from "../../shared/locale.js";

export const warnings = messages({
  id_without_point_zero: {
    en: "Line {line}: “{value}” in “{column}” was read without its “.0”, as were all ids like it.",
    es: "Línea {line}: “{value}” en “{column}” se leyó sin su “.0”, igual que todos los ID similares.",
    pt: "Linha {line}: “{value}” em “{column}” foi lido sem o “.0”, assim como todos os IDs semelhantes.",
  },
  id_may_be_rounded: {
    en: "Line {line}: “{value}” in “{column}” looks like a number that a spreadsheet rounded, but was taken as written. Check the id.",
    es: "Línea {line}: “{value}” en “{column}” parece un número que una planilla redondeó, pero se tomó tal cual. Revise el ID.",
    pt: "Linha {line}: “{value}” em “{column}” parece um número que uma planilha arredondou, mas foi lido como está. Confira o ID.",
  },
  id_like_float: {
    en: "Line {line}: “{value}” in “{column}” looks like an id that became a decimal number, but was taken as written. Check it.",
    es: "Línea {line}: “{value}” en “{column}” parece un ID convertido en número decimal, pero se tomó tal cual. Revíselo.",
    pt: "Linha {line}: “{value}” em “{column}” parece um ID que virou número decimal, mas foi lido como está. Confira-o.",
  },
  id_like_missing: {
    en: "Line {line}: “{value}” in “{column}” looks like a missing value, but was taken as an id. Check it.",
    es: "Línea {line}: “{value}” en “{column}” parece un valor faltante, pero se tomó como ID. Revíselo.",
    pt: "Linha {line}: “{value}” em “{column}” parece um valor ausente, mas foi lido como ID. Confira-o.",
  },
  id_like_total: {
    en: "Line {line}: “{value}” in “{column}” was taken as an id. If the line is a total, remove it.",
    es: "Línea {line}: “{value}” en “{column}” se tomó como ID. Si la línea es un total, quítela.",
    pt: "Linha {line}: “{value}” em “{column}” foi lido como ID. Se a linha é um total, remova-a.",
  },
  id_like_date: {
    en: "Line {line}: “{value}” in “{column}” looks like an id that a spreadsheet turned into a date, but was taken as written. Check it.",
    es: "Línea {line}: “{value}” en “{column}” parece un ID que una planilla convirtió en fecha, pero se tomó tal cual. Revíselo.",
    pt: "Linha {line}: “{value}” em “{column}” parece um ID que uma planilha transformou em data, mas foi lido como está. Confira-o.",
  },
  id_invisible: {
    en: "Line {line}: “{value}” in “{column}” has a special space or an invisible character, which is part of the id. If that is a mistake, type the id again.",
    es: "Línea {line}: “{value}” en “{column}” tiene un espacio especial o un carácter invisible, que forma parte del ID. Si es un error, escriba el ID de nuevo.",
    pt: "Linha {line}: “{value}” em “{column}” tem um espaço especial ou um caractere invisível, que faz parte do ID. Se for um erro, digite o ID de novo.",
  },
  id_zeros_restored: {
    en: "Line {line}: “{value}” has lost its leading zeros since the export, and was read as “{id}”. All ids like it were restored too.",
    es: "Línea {line}: “{value}” perdió sus ceros iniciales tras la exportación y se leyó como “{id}”. También se restauraron los ID similares.",
    pt: "Linha {line}: “{value}” perdeu os zeros à esquerda após a exportação e foi lido como “{id}”. Os IDs semelhantes também foram restaurados.",
  },
  id_restored: {
    en: "Line {line}: a spreadsheet has changed “{id}” to “{value}”. It was read as it was exported, as were all ids like it.",
    es: "Línea {line}: una hoja de cálculo cambió “{id}” a “{value}”. Se leyó tal como se exportó, igual que los ID similares.",
    pt: "Linha {line}: uma planilha alterou “{id}” para “{value}”. Foi lido como foi exportado, assim como os IDs semelhantes.",
  },
  similar_stores: {
    en: "Line {line}: “{first}” and “{second}” differ only in punctuation, and count as two stores. Check their spelling.",
    es: "Línea {line}: “{first}” y “{second}” solo difieren en la puntuación, y cuentan como dos tiendas. Revise cómo están escritas.",
    pt: "Linha {line}: “{first}” e “{second}” só diferem na pontuação, e contam como duas lojas. Confira a grafia.",
  },
  decimal_mark: {
    en: "Numbers such as 1,200 and 1.200 were read in the format of “{value}” on line {line}. If that is wrong, change “Number format”.",
    es: "Los números como 1,200 y 1.200 se leyeron con el formato de “{value}”, de la línea {line}. Si no es correcto, cambie “Formato de números”.",
    pt: "Números como 1,200 e 1.200 foram lidos no formato de “{value}”, da linha {line}. Se não estiver certo, altere “Formato dos números”.",
  },
  read_in_unit: {
    en: "Line {line}: the quantity of “{item}” was read in “{unit}”, as each item is read in its own unit. If the file has grams or the like, tick “Weights are whole numbers, such as grams”.",
    es: "Línea {line}: la cantidad de “{item}” se leyó en “{unit}”, ya que cada artículo se lee en su unidad. Si el archivo usa gramos o algo similar, marque “Los pesos son números enteros, como gramos”.",
    pt: "Linha {line}: a quantidade de “{item}” foi lida em “{unit}”, pois cada item é lido na própria unidade. Se o arquivo usa gramas ou algo semelhante, marque “Os pesos são números inteiros, como gramas”.",
  },
  no_unit: {
    en: "Line {line}: “{item}” has no unit in the catalog, so each “{unit}” counts as one unit.",
    es: "Línea {line}: “{item}” no tiene unidad en el catálogo, así que cada “{unit}” cuenta como una unidad.",
    pt: "Linha {line}: “{item}” não tem unidade no catálogo, então cada “{unit}” conta como uma unidade.",
  },
  total_row: {
    en: "Line {line} is skipped, because it looks like a total.",
    es: "Se omite la línea {line} porque parece un total.",
    pt: "A linha {line} é ignorada porque parece um total.",
  },
  no_quantity: {
    en: "Line {line}: the quantity “{value}” was taken to mean that stock is not tracked. Write 0 if there is none.",
    es: "Línea {line}: la cantidad “{value}” se interpretó como sin control de stock. Escriba 0 si no hay stock.",
    pt: "Linha {line}: a quantidade “{value}” foi entendida como sem controle de estoque. Escreva 0 se não há estoque.",
  },
  read_as_target: {
    en: "Line {line}: “{alias}” was read as “{item}”, into which it has been merged.",
    es: "Línea {line}: “{alias}” se leyó como “{item}”, con el que se unificó.",
    pt: "Linha {line}: “{alias}” foi lido como “{item}”, com o qual foi unificado.",
  },
  item_fallback: {
    en: "Line {line} is the first with nothing in “{column}”. Such items take their id from “{other}”.",
    es: "La línea {line} es la primera sin valor en “{column}”. Esos artículos toman su ID de “{other}”.",
    pt: "A linha {line} é a primeira sem valor em “{column}”. O ID desses itens vem de “{other}”.",
  },
  no_product_code: {
    en: "Line {line}: the product is not written as “[CODE] name”, so the whole text is its id.",
    es: "Línea {line}: el producto no está escrito como “[CÓDIGO] nombre”, así que todo el texto es su ID.",
    pt: "Linha {line}: o produto não está escrito como “[CÓDIGO] nome”, então o texto inteiro é o ID.",
  },
  incoming_units: {
    en: "Line {line} is the first with incoming units. A stock file announces no deliveries, so upload any that are missing under “Transfers, deliveries and returns”.",
    es: "La línea {line} es la primera con unidades en camino. Un archivo de stock no anuncia entregas: cargue las que falten en “Transferencias, entregas y devoluciones”.",
    pt: "A linha {line} é a primeira com unidades a caminho. Um arquivo de estoque não anuncia entregas: envie as que faltam em “Transferências, entregas e devoluções”.",
  },
  level_left_out: {
    en: "Line {line}: “{value}” in “{column}” is not a quantity, and is left out, as are all values like it.",
    es: "Línea {line}: “{value}” en “{column}” no es una cantidad y se omite, igual que todos los valores similares.",
    pt: "Linha {line}: “{value}” em “{column}” não é uma quantidade e fica de fora, assim como todos os valores semelhantes.",
  },
  unread_settings: {
    en: "These columns were not read, because the file names no store: {columns}. Fill in “Store of all rows”.",
    es: "Estas columnas no se leyeron porque el archivo no nombra ninguna tienda: {columns}. Complete “Tienda de todas las filas”.",
    pt: "Estas colunas não foram lidas porque o arquivo não cita nenhuma loja: {columns}. Preencha “Loja de todas as linhas”.",
  },
  attributes_not_stores: {
    en: "These columns seem to describe the item, and were not read as stores: {columns}. If one is a store, enter all the stores in “Columns that are stores”.",
    es: "Estas columnas parecen describir el artículo y no se leyeron como tiendas: {columns}. Si alguna es una tienda, ingrese todas las tiendas en “Columnas que son tiendas”.",
    pt: "Estas colunas parecem descrever o item e não foram lidas como lojas: {columns}. Se alguma é uma loja, digite todas as lojas em “Colunas que são lojas”.",
  },
  catalog_column_unread: {
    en: "“{field}” was not read, because it could be in several columns: {columns}. Enter the wrong ones in “Columns to ignore”.",
    es: "No se leyó “{field}” porque podría estar en varias columnas: {columns}. Ingrese las que no correspondan en “Columnas que se ignoran”.",
    pt: "O dado “{field}” não foi lido porque pode estar em várias colunas: {columns}. Digite as que não servem em “Colunas a ignorar”.",
  },
  zero_restored: {
    en: "Line {line}: the barcode “{value}” lacks its leading zero, and was read as “{barcode}”. All barcodes like it were restored too.",
    es: "Línea {line}: al código de barras “{value}” le falta el cero inicial, y se leyó como “{barcode}”. También se restauraron los códigos similares.",
    pt: "Linha {line}: o código de barras “{value}” está sem o zero à esquerda e foi lido como “{barcode}”. Os códigos semelhantes também foram restaurados.",
  },
  no_currency: {
    en: "Line {line} is the first whose cost was not read, because it has no currency. Add a currency column, or fill in “Currency of the costs”.",
    es: "La línea {line} es la primera cuyo costo no se leyó por falta de moneda. Agregue una columna de moneda, o complete “Moneda de los costos”.",
    pt: "A linha {line} é a primeira cujo custo não foi lido por falta de moeda. Adicione uma coluna de moeda, ou preencha “Moeda dos custos”.",
  },
  rounded_cost: {
    en: "Line {line} is the first whose cost was rounded to {decimals} decimals.",
    es: "La línea {line} es la primera cuyo costo se redondeó a {decimals} decimales.",
    pt: "A linha {line} é a primeira cujo custo foi arredondado para {decimals} casas decimais.",
  },
  lines_told_apart: {
    en: "The column “{column}” is not read, although it has {values} for “{item}”. Such lines count as the same goods.",
    es: "La columna “{column}” no se lee, aunque tiene {values} para “{item}”. Esas líneas cuentan como la misma mercadería.",
    pt: "A coluna “{column}” não é lida, embora tenha {values} para “{item}”. Essas linhas contam como a mesma mercadoria.",
  },
  unknown_states: {
    en: "The column “{column}” has values whose meaning is unknown: {values}. Their lines all count. If only some should, enter “{column}=value” in “Only lines with”.",
    es: "La columna “{column}” tiene valores de significado desconocido: {values}. Todas sus líneas cuentan. Si solo deben contar algunas, ingrese “{column}=valor” en “Solo las líneas con”.",
    pt: "A coluna “{column}” tem valores de significado desconhecido: {values}. Todas essas linhas contam. Se só algumas devem contar, digite “{column}=valor” em “Só as linhas com”.",
  },
  modification_time: {
    en: "The quantities are taken as of when the file was saved ({time}). If it was exported earlier, enter that time in “The quantities were true at” to keep the sales in between.",
    es: "Las cantidades corresponden al momento en que se guardó el archivo ({time}). Si se exportó antes, indique cuándo en “Las cantidades corresponden a” para conservar las ventas intermedias.",
    pt: "As quantidades valem para o momento em que o arquivo foi salvo ({time}). Se ele foi exportado antes, informe quando em “As quantidades valem para” para manter as vendas do intervalo.",
  },
  sheet_time_kept: {
    en: {
      one: "{count} line was uploaded before with another time, and keeps that time.",
      other: "{count} lines were uploaded before with another time, and keep that time.",
    },
    es: {
      one: "{count} línea ya se cargó con otra hora, y la conserva.",
      other: "{count} líneas ya se cargaron con otra hora, y la conservan.",
    },
    pt: {
      one: "{count} linha já foi enviada com outro horário, e o mantém.",
      other: "{count} linhas já foram enviadas com outro horário, e o mantêm.",
    },
  },
  nothing_edited: {
    en: "No cell was edited since the export, so nothing changes. To apply every cell, enter “baseline” in “Columns to ignore”.",
    es: "No se editó ninguna celda desde la exportación, así que nada cambia. Para aplicar todas, ingrese “baseline” en “Columnas que se ignoran”.",
    pt: "Nenhuma célula foi editada desde a exportação, então nada muda. Para aplicar todas, digite “baseline” em “Colunas a ignorar”.",
  },
  safety_stock_unread: {
    en: "The column “{column}” is not read, because a safety stock takes units off sale. To read it, enter it under “Column for: Safety stock”.",
    es: "La columna “{column}” no se lee, porque el stock de seguridad retira unidades de la venta. Para leerla, ingrésela en “Columna de: Stock de seguridad”.",
    pt: "A coluna “{column}” não é lida, porque o estoque de segurança tira unidades de venda. Para lê-la, digite-a em “Coluna de: Estoque de segurança”.",
  },
  edited_rows_moved: {
    en: {
      one: "{count} edited row has moved since the export: “{item}”. Quantities are taken as of the export ({time}), and later movements are applied on top. If you counted later, export again.",
      other:
        "{count} edited rows have moved since the export, such as “{item}”. Quantities are taken as of the export ({time}), and later movements are applied on top. If you counted later, export again.",
    },
    es: {
      one: "{count} fila editada tuvo movimientos desde la exportación: “{item}”. Las cantidades corresponden a la exportación ({time}), y los movimientos posteriores se aplican encima. Si contó después, exporte de nuevo.",
      other:
        "{count} filas editadas tuvieron movimientos desde la exportación, como “{item}”. Las cantidades corresponden a la exportación ({time}), y los movimientos posteriores se aplican encima. Si contó después, exporte de nuevo.",
    },
    pt: {
      one: "{count} linha editada teve movimentos desde a exportação: “{item}”. As quantidades valem para o momento da exportação ({time}), e os movimentos posteriores são aplicados por cima. Se você contou depois, exporte de novo.",
      other:
        "{count} linhas editadas tiveram movimentos desde a exportação, como “{item}”. As quantidades valem para o momento da exportação ({time}), e os movimentos posteriores são aplicados por cima. Se você contou depois, exporte de novo.",
    },
  },
  edited_rows_counted: {
    en: {
      one: "{count} edited quantity is not applied, because its row was counted after the export: “{item}”. Export again to change it.",
      other:
        "{count} edited quantities are not applied, because their rows were counted after the export, such as “{item}”. Export again to change them.",
    },
    es: {
      one: "{count} cantidad editada no se aplica porque su fila se contó tras la exportación: “{item}”. Exporte de nuevo para cambiarla.",
      other:
        "{count} cantidades editadas no se aplican porque sus filas se contaron tras la exportación, como “{item}”. Exporte de nuevo para cambiarlas.",
    },
    pt: {
      one: "{count} quantidade editada não é aplicada porque a linha foi contada após a exportação: “{item}”. Exporte de novo para alterá-la.",
      other:
        "{count} quantidades editadas não são aplicadas porque as linhas foram contadas após a exportação, como “{item}”. Exporte de novo para alterá-las.",
    },
  },
  earlier_edit_stays: {
    en: {
      one: "An earlier upload of this export changed {count} row that is not edited in this file: “{item}”. That change stays, unless you undo that upload.",
      other:
        "An earlier upload of this export changed {count} rows that are not edited in this file, such as “{item}”. Those changes stay, unless you undo that upload.",
    },
    es: {
      one: "Una carga anterior de esta exportación cambió {count} fila sin editar en este archivo: “{item}”. Ese cambio se conserva, salvo que deshaga esa carga.",
      other:
        "Una carga anterior de esta exportación cambió {count} filas sin editar en este archivo, como “{item}”. Esos cambios se conservan, salvo que deshaga esa carga.",
    },
    pt: {
      one: "Um envio anterior desta exportação alterou {count} linha não editada neste arquivo: “{item}”. Essa alteração é mantida, a menos que você desfaça esse envio.",
      other:
        "Um envio anterior desta exportação alterou {count} linhas não editadas neste arquivo, como “{item}”. Essas alterações são mantidas, a menos que você desfaça esse envio.",
    },
  },
  baseline_overridden: {
    en: "Every quantity of this export is applied, and not only the edited ones. Clear “The quantities were true at” to keep the sales and deliveries since the export.",
    es: "Se aplican todas las cantidades de esta exportación, no solo las editadas. Vacíe “Las cantidades corresponden a” para conservar las ventas y entregas posteriores a la exportación.",
    pt: "Todas as quantidades desta exportação são aplicadas, não só as editadas. Limpe “As quantidades valem para” para manter as vendas e entregas posteriores à exportação.",
  },
  other_cluster: {
    en: "This export is from another Holdfast installation, or from before a backup was restored. Every cell is applied, and not only the edited ones.",
    es: "Esta exportación es de otra instalación de Holdfast, o de antes de restaurar una copia de seguridad. Se aplican todas las celdas, no solo las editadas.",
    pt: "Esta exportação é de outra instalação do Holdfast, ou de antes da restauração de um backup. Todas as células são aplicadas, não só as editadas.",
  },
  items_held_back: {
    en: {
      one: "{count} item has a rejected line, so its other lines for that store were left out: “{item}”. Correct the file and upload it again.",
      other:
        "{count} items have rejected lines, so their other lines for those stores were left out, such as “{item}”. Correct the file and upload it again.",
    },
    es: {
      one: "{count} artículo tiene una línea rechazada y se omitieron sus otras líneas de esa tienda: “{item}”. Corrija el archivo y cárguelo de nuevo.",
      other:
        "{count} artículos tienen líneas rechazadas y se omitieron sus otras líneas de esas tiendas; por ejemplo, “{item}”. Corrija el archivo y cárguelo de nuevo.",
    },
    pt: {
      one: "{count} item tem uma linha rejeitada, e as outras linhas dessa loja foram omitidas: “{item}”. Corrija o arquivo e envie-o de novo.",
      other:
        "{count} itens têm linhas rejeitadas, e as outras linhas dessas lojas foram omitidas; por exemplo, “{item}”. Corrija o arquivo e envie-o de novo.",
    },
  },
  units_adopted: {
    en: {
      one: "{count} item gets the file's unit: “{item}”, in “{unit}”. Connected systems must send 1 {unit} as {scale}.",
      other: "{count} items get the file's unit, such as “{item}”, in “{unit}”. Connected systems must send 1 {unit} as {scale}.",
    },
    es: {
      one: "{count} artículo recibe la unidad del archivo: “{item}”, en “{unit}”. Los sistemas conectados deben enviar 1 {unit} como {scale}.",
      other:
        "{count} artículos reciben la unidad del archivo, como “{item}”, en “{unit}”. Los sistemas conectados deben enviar 1 {unit} como {scale}.",
    },
    pt: {
      one: "{count} item recebe a unidade do arquivo: “{item}”, em “{unit}”. Os sistemas conectados devem enviar 1 {unit} como {scale}.",
      other:
        "{count} itens recebem a unidade do arquivo, como “{item}”, em “{unit}”. Os sistemas conectados devem enviar 1 {unit} como {scale}.",
    },
  },
  units_converted: {
    en: {
      one: "The stock of {count} item is converted to the file's unit: “{item}”, to “{unit}”. An undo keeps that. Past values stay as they are, and connected systems must now send fractions of the unit, such as grams.",
      other:
        "The stock of {count} items is converted to the file's unit, such as “{item}”, to “{unit}”. An undo keeps that. Past values stay as they are, and connected systems must now send fractions of the unit, such as grams.",
    },
    es: {
      one: "El stock de {count} artículo se convierte a la unidad del archivo: “{item}”, a “{unit}”. Deshacer no lo revierte. Los valores pasados no cambian, y los sistemas conectados ahora deben enviar fracciones de la unidad, como gramos.",
      other:
        "El stock de {count} artículos se convierte a la unidad del archivo, como “{item}”, a “{unit}”. Deshacer no lo revierte. Los valores pasados no cambian, y los sistemas conectados ahora deben enviar fracciones de la unidad, como gramos.",
    },
    pt: {
      one: "O estoque de {count} item é convertido para a unidade do arquivo: “{item}”, para “{unit}”. Desfazer não reverte isso. Os valores passados não mudam, e os sistemas conectados agora devem enviar frações da unidade, como gramas.",
      other:
        "O estoque de {count} itens é convertido para a unidade do arquivo, como “{item}”, para “{unit}”. Desfazer não reverte isso. Os valores passados não mudam, e os sistemas conectados agora devem enviar frações da unidade, como gramas.",
    },
  },
  similar_new_store: {
    en: "The new store “{store}” differs from the existing “{existing}” only in punctuation. If they are one store, correct the file.",
    es: "La tienda nueva “{store}” solo difiere de la existente “{existing}” en la puntuación. Si son la misma, corrija el archivo.",
    pt: "A loja nova “{store}” só difere da existente “{existing}” na pontuação. Se são a mesma, corrija o arquivo.",
  },
  renamed_by_absence: {
    en: "The file has new items, and lacks some that have stock. If an item only has a new id, merge the two afterwards, so that its stock is not counted twice.",
    es: "El archivo tiene artículos nuevos y le faltan otros con stock. Si un artículo solo cambió de ID, unifique luego los dos para no contar su stock dos veces.",
    pt: "O arquivo tem itens novos e não tem outros com estoque. Se um item só mudou de ID, unifique os dois depois, para não contar o estoque duas vezes.",
  },
  catalog_not_imported: {
    en: "The catalog cannot be changed, so the file's names, barcodes and other item details are left out.",
    es: "No se puede cambiar el catálogo, así que se omiten los nombres, códigos de barras y demás datos de los artículos.",
    pt: "Não é possível alterar o catálogo, então os nomes, códigos de barras e demais dados dos itens ficam de fora.",
  },
  new_delivery_items: {
    en: {
      one: "{count} item is in neither the catalog nor its store, and is added with no stock. Check its id: {items}.",
      other: "{count} items are in neither the catalog nor their store, and are added with no stock. Check their ids: {items}.",
    },
    es: {
      one: "{count} artículo no está en el catálogo ni en su tienda, y se agrega sin stock. Revise su ID: {items}.",
      other: "{count} artículos no están en el catálogo ni en su tienda, y se agregan sin stock. Revise sus ID: {items}.",
    },
    pt: {
      one: "{count} item não está no catálogo nem na loja, e é adicionado sem estoque. Confira o ID: {items}.",
      other: "{count} itens não estão no catálogo nem na loja, e são adicionados sem estoque. Confira os IDs: {items}.",
    },
  },
  old_sales: {
    en: "The plan takes the file's last sales ({time}) for the most recent ones. If there are later sales, use a newer file.",
    es: "El plan toma las últimas ventas del archivo ({time}) como las más recientes. Si hay ventas posteriores, use un archivo más nuevo.",
    pt: "O plano considera as últimas vendas do arquivo ({time}) como as mais recentes. Se há vendas posteriores, use um arquivo mais novo.",
  },
  too_many_lots: {
    en: "Line {line}: “{item}” has more than {limit} lots. Those that expire last are recorded without their codes, and may get an earlier date. The same applies to other such items.",
    es: "Línea {line}: “{item}” tiene más de {limit} lotes. Los que vencen al final se registran sin su código y pueden recibir una fecha anterior. Lo mismo vale para otros artículos así.",
    pt: "Linha {line}: “{item}” tem mais de {limit} lotes. Os que vencem por último são registrados sem o código e podem receber uma data anterior. O mesmo vale para outros itens assim.",
  },
  lots_not_recorded: {
    en: "Items that the store already has, so that their lots are not recorded: {count}, such as “{item}”. To record them, choose “Set the stock to the file's quantities”.",
    es: "Artículos que la tienda ya tiene, por lo que sus lotes no se registran: {count}, como “{item}”. Para registrarlos, elija “Fijar el stock en las cantidades del archivo”.",
    pt: "Itens que a loja já tem, por isso os lotes não são registrados: {count}, como “{item}”. Para registrá-los, escolha “Definir o estoque com as quantidades do arquivo”.",
  },
  lots_need_upgrade: {
    en: "The lots are not recorded, because Holdfast's upgrade is not finished. Upload the file again after it.",
    es: "Los lotes no se registran, porque la actualización de Holdfast no terminó. Vuelva a cargar el archivo después.",
    pt: "Os lotes não são registrados, porque a atualização do Holdfast não terminou. Envie o arquivo de novo depois.",
  },
  too_many_to_undo: {
    en: "This upload changes {count} settings and catalog entries, and an undo can restore at most {limit}. To be able to undo it all, split the file before applying it.",
    es: "Esta carga cambia {count} ajustes y entradas del catálogo, y al deshacer se restauran como máximo {limit}. Para poder deshacer todo, divida el archivo antes de aplicarlo.",
    pt: "Este envio altera {count} configurações e cadastros do catálogo, e desfazer restaura no máximo {limit}. Para poder desfazer tudo, divida o arquivo antes de aplicá-lo.",
  },
});
