package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.vector.BytesVector;
import io.arrowraft.coprocessor.engine.vector.DoubleVector;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.nio.ByteBuffer;

/** Decodes a column that is stored in the row key or in an index entry. */
final class KeyDecoder {
  private final DataType type;
  private final ColumnSource source;
  private final boolean unsigned;

  KeyDecoder(ScanColumn column) {
    this.type = column.type();
    this.source = column.source();
    this.unsigned = column.unsigned();
  }

  void decode(EncodedRowBatch batch, int[] alive, int count, Vector target) {
    if (source instanceof ColumnSource.HandlePart part) {
      decodeParts(batch, alive, count, target, part.position());
    } else if (source instanceof ColumnSource.IndexPart part) {
      decodeEntries(batch, alive, count, target, part.position());
    } else if (source instanceof ColumnSource.IndexHandle handle) {
      decodeEntries(batch, alive, count, target, handle.position());
    } else if (target instanceof BytesVector handles) {
      int[] offsets = batch.keyOffsets();
      for (int i = 0; i < count; i++) {
        int start = offsets[alive[i]] + TableKeys.PREFIX_LENGTH;
        handles.set(i, batch.keys(), start, Math.max(0, offsets[alive[i] + 1] - start));
      }
    } else {
      decodeHandles(batch, alive, count, ((LongVector) target).values);
    }
  }

  private static void decodeHandles(EncodedRowBatch batch, int[] alive, int count, long[] values) {
    ByteBuffer keys = batch.keys();
    int[] offsets = batch.keyOffsets();
    for (int i = 0; i < count; i++) {
      int row = alive[i];
      int length = offsets[row + 1] - offsets[row];
      if (length != TableKeys.INT_HANDLE_KEY_LENGTH) {
        throw new CorruptRowException("A row key of " + length + " bytes has no integer handle");
      }
      values[i] =
          Long.reverseBytes(keys.getLong(offsets[row] + TableKeys.PREFIX_LENGTH)) ^ Long.MIN_VALUE;
    }
  }

  private void decodeParts(
      EncodedRowBatch batch, int[] alive, int count, Vector target, int position) {
    ByteBuffer keys = batch.keys();
    int[] offsets = batch.keyOffsets();
    for (int i = 0; i < count; i++) {
      int end = offsets[alive[i] + 1];
      int at = offsets[alive[i]] + TableKeys.PREFIX_LENGTH;
      for (int part = 0; part < position; part++) {
        at = Datums.skipDatum(keys, at, end);
      }
      decodePart(keys, at, end, target, i);
    }
  }

  private void decodeEntries(
      EncodedRowBatch batch, int[] alive, int count, Vector target, int position) {
    int[] offsets = batch.keyOffsets();
    for (int i = 0; i < count; i++) {
      ByteBuffer datums = batch.keys();
      int end = offsets[alive[i] + 1];
      int at = offsets[alive[i]] + TableKeys.PREFIX_LENGTH + Long.BYTES;
      int part = 0;
      for (; part < position && at < end; part++) {
        at = Datums.skipDatum(datums, at, end);
      }
      if (at >= end) {
        // A unique index entry stores the handle in its value, not in its key.
        datums = ByteBuffer.wrap(IndexEntries.handleDatums(valueOf(batch, alive[i])));
        end = datums.limit();
        for (at = 0; part < position; part++) {
          at = Datums.skipDatum(datums, at, end);
        }
      }
      if (source instanceof ColumnSource.IndexHandle) {
        ((BytesVector) target).set(i, datums, at, end - at);
      } else if (at < end && Datums.isNull(datums, at)) {
        target.markNull(i);
      } else {
        decodePart(datums, at, end, target, i);
      }
    }
  }

  private static byte[] valueOf(EncodedRowBatch batch, int row) {
    int start = batch.valueOffsets()[row];
    byte[] value = new byte[batch.valueOffsets()[row + 1] - start];
    batch.values().get(start, value);
    return value;
  }

  private void decodePart(ByteBuffer keys, int at, int end, Vector target, int row) {
    if (unsigned) {
      ((LongVector) target).set(row, Datums.unsignedDatum(keys, at, end), 0);
      return;
    }
    switch (type.kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT ->
          ((LongVector) target).set(row, Datums.intDatum(keys, at, end));
      case DATE ->
          ((LongVector) target)
              .set(row, PackedTime.toEpochDay(Datums.unsignedDatum(keys, at, end)));
      case TIMESTAMP, TIMESTAMP_NTZ ->
          ((LongVector) target).set(row, PackedTime.toMicros(Datums.unsignedDatum(keys, at, end)));
      case FLOAT, DOUBLE -> ((DoubleVector) target).values[row] = Datums.doubleDatum(keys, at, end);
      case DECIMAL -> {
        BigDecimal value = Datums.decimalDatum(keys, at, end);
        int scale = ((DataType.Decimal) type).scale();
        if (value.scale() != scale) {
          throw new CorruptRowException(
              "A decimal in a key has scale "
                  + value.scale()
                  + ", but scale "
                  + scale
                  + " was expected");
        }
        ((LongVector) target).setBig(row, value.unscaledValue());
      }
      case STRING, JSON, BINARY ->
          ((BytesVector) target).set(row, Datums.bytesDatum(keys, at, end));
      case ARRAY, MAP, STRUCT, VARIANT ->
          throw new IllegalArgumentException("Unsupported type: " + type.kind());
    }
  }
}
