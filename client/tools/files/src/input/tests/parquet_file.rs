//! Parquet files.

use super::assert_refused;

#[test]
#[cfg(feature = "parquet")]
fn parquet_rows_are_read_with_their_nulls() {
    use std::sync::Arc;

    use parquet::data_type::{ByteArray, ByteArrayType, Int64Type};
    use parquet::file::writer::SerializedFileWriter;
    use parquet::schema::parser::parse_message_type;

    use super::rows;

    let schema =
        parse_message_type("message m { OPTIONAL BYTE_ARRAY a (STRING); OPTIONAL INT64 b; }").unwrap();
    let mut writer = SerializedFileWriter::new(Vec::new(), Arc::new(schema), Arc::default()).unwrap();
    let mut group = writer.next_row_group().unwrap();
    let mut column = group.next_column().unwrap().unwrap();
    let texts = [ByteArray::from("Köln"), ByteArray::from("y")];
    column.typed::<ByteArrayType>().write_batch(&texts, Some(&[1, 1][..]), None).unwrap();
    column.close().unwrap();
    let mut column = group.next_column().unwrap().unwrap();
    column.typed::<Int64Type>().write_batch(&[-7], Some(&[1, 0][..]), None).unwrap();
    column.close().unwrap();
    group.close().unwrap();
    let bytes = writer.into_inner().unwrap();
    assert_eq!(rows(&bytes), ["1:Köln|-7", "2:y|"]);
    assert_refused(&bytes[..bytes.len() - 9], "the Parquet file is corrupt");
}

#[test]
#[cfg(not(feature = "parquet"))]
fn a_build_without_parquet_names_the_feature() {
    assert_refused(b"PAR1\x15\0\0\0PAR1", "Cargo feature `parquet`");
}
