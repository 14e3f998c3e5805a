package io.arrowraft.catalog.change;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.table.row.TableKeys;

/**
 * Progress record for one range of rows that a schema change scans. The step that ends the backfill
 * deletes all of the job's part records, so an in-flight batch then fails with a conflict on its
 * record.
 *
 * @param next the first row key that has not been read
 * @param end end key of the range, exclusive
 * @param rowsDone number of rows read so far
 */
record BackfillPart(int number, Bytes next, Bytes end, long rowsDone, boolean complete) {

  static BackfillPart of(int number, Bytes start, Bytes end) {
    return new BackfillPart(number, start, end, 0, false);
  }

  BackfillPart after(int rows, Bytes newNext) {
    return new BackfillPart(number, newNext, end, rowsDone + rows, false);
  }

  BackfillPart completedAfter(int rows) {
    return new BackfillPart(number, end, end, rowsDone + rows, true);
  }

  boolean isWithin(long tableId) {
    KeyRange table = KeyRange.prefix(TableKeys.tablePrefix(tableId));
    return table.contains(next) && table.contains(end);
  }

  Bytes encode() {
    return CatalogRecords.encode(
        CatalogProtos.BackfillPart.newBuilder()
            .setNext(Wire.of(next))
            .setEnd(Wire.of(end))
            .setRowsDone(rowsDone)
            .setComplete(complete)
            .build());
  }

  static BackfillPart decode(int number, Bytes stored) {
    return CatalogRecords.decode(
        "backfill part " + number,
        stored,
        CatalogProtos.BackfillPart.parser(),
        in ->
            new BackfillPart(
                number,
                Wire.of(in.getNext()),
                Wire.of(in.getEnd()),
                in.getRowsDone(),
                in.getComplete()));
  }
}
