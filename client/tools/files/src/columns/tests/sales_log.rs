//! `import` refuses sales logs, and no stock file that resembles one.

use super::*;

#[test]
fn a_sales_log_is_refused_with_the_right_command() {
    for text in [
        "sold_at,sku,quantity\n2026-03-02T10:00:00,MUG,2\n",
        "basket_id,product_id,quantity\n7,MUG,2\n",
        "InvoiceNo,StockCode,Quantity,InvoiceDate\n7,MUG,2,12/1/2010 8:26\n",
        "Fecha,Folio,Clave,Piezas\n28/12/2026 9:05 a. m.,1,MUG,1\n",
        "date,sku,name,units sold\n2026-03-02,MUG,Mug,2\n",
        "t,item,qty\n2026-03-02 10:00,MUG,2\n2026-03-02 10:05,POT,6\n2026-03-02 11:00,MUG,3\n",
        "date,item,qty\n02/03/2026,MUG,12\n03/03/2026,MUG,9\n04/03/2026,MUG,11\n",
    ] {
        for flags in [&[][..], &["--store", "S"]] {
            let reason = try_read(text, flags).err().expect(text);
            assert!(reason.contains("holdfast plan safety-stock --sales"), "{text}: {reason}");
        }
    }
    check("sold_at,sku,qty\n2026-03-02,MUG,2\n", &["--store", "S", "--as-stock"], &["S|MUG|2"]);
}

#[test]
fn dates_lots_and_repeated_rows_do_not_make_a_sales_log() {
    for text in [
        "timestamp,sku,qty\n2026-03-02 10:00,MUG,2\n2026-03-02 10:05,POT,1\n",
        "date,sku,qty\n2026-03-02,MUG,2\n2026-03-02,MUG,1\n",
        "date,Lot No,invoice,sku,qty\n2026-03-02,A,1,MUG,2\n2026-03-03,B,2,MUG,1\n",
        "timestamp,bin,sku,qty\n2026-03-02 10:00,A,MUG,2\n2026-03-02 10:05,B,MUG,1\n",
        "date,sku,qty,units sold,last sale date\n2026-03-02,MUG,2,40,2026-03-01\n",
        "sku,qty,date sold\nMUG,1,\n",
    ] {
        assert_eq!(try_read(text, &["--store", "S"]).err(), None, "{text}");
    }
    for text in [
        "date,sku,qty\n2026-01-02,MUG,2\n2026-02-11,MUG,1\n2026-03-02,MUG,4\n",
        "date,sku,on hand\n2026-03-02,MUG,2\n2026-03-03,MUG,1\n",
    ] {
        check_refused(text, &["--store", "S"], "--only 'date=2026-03-0");
    }
}
