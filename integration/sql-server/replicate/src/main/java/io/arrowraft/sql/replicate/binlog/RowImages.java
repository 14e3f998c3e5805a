package io.arrowraft.sql.replicate.binlog;

import com.github.shyiko.mysql.binlog.event.EventData;
import com.github.shyiko.mysql.binlog.event.TableMapEventData;
import com.github.shyiko.mysql.binlog.event.deserialization.AbstractRowsEventDataDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.TableMapEventDataDeserializer;
import com.github.shyiko.mysql.binlog.io.ByteArrayInputStream;
import io.arrowraft.sql.binlog.event.EventType;
import io.arrowraft.table.ZeroDates;
import java.io.IOException;
import java.io.Serializable;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/**
 * The rows of one event. The binlog says little about types, so integers are signed, an {@code
 * ENUM} or {@code SET} is a number, and strings and JSON are bytes.
 *
 * @param cascades false if the session had disabled foreign keys
 */
public record RowImages(List<Change> changes, boolean cascades) implements EventData {
  private static final int NO_FOREIGN_KEY_CHECKS_FLAG = 2;

  /**
   * The change of one row. {@code before} is null for an insert, and {@code after} for a delete.
   */
  public record Change(Object[] before, Object[] after) {}

  /** Decodes the events of one table, which usually repeat the same table map. */
  public static final class Reader {
    private byte[] encodedTable;
    private TableMapEventData table;

    /**
     * Decodes an event.
     *
     * @throws IOException if it does not have all values of its rows
     * @throws DateTimeException if a date does not exist
     */
    public RowImages read(SourceEvent.Rows rows) throws IOException {
      if (rows.type() == EventType.PARTIAL_UPDATE_ROWS) {
        throw new IOException("a session has set binlog_row_value_options to PARTIAL_JSON");
      }
      if (!Arrays.equals(encodedTable, rows.tableMap())) {
        table = new TableMapEventDataDeserializer().deserialize(RawEvent.input(rows.tableMap()));
        encodedTable = rows.tableMap();
      }
      return new Decoder(table, rows.type()).deserialize(RawEvent.input(rows.body()));
    }
  }

  /** Returns a date of the source, or throws a {@link DateTimeException} if it cannot be stored. */
  public static LocalDate date(int year, int month, int day) {
    if (year == 0 && month == 0 && day == 0) {
      return ZeroDates.DATE;
    }
    LocalDate date = LocalDate.of(year, month, day);
    if (date.equals(ZeroDates.DATE)) {
      throw new DateTimeException("0000-01-01 stands for the zero date");
    }
    return date;
  }

  /** The library loses microseconds, negative times, zero dates and the bytes of strings. */
  private static final class Decoder extends AbstractRowsEventDataDeserializer<RowImages> {
    private final int type;

    Decoder(TableMapEventData table, int type) {
      super(Map.of(table.getTableId(), table));
      this.type = type;
    }

    @Override
    public RowImages deserialize(ByteArrayInputStream in) throws IOException {
      long tableId = in.readLong(6);
      int flags = in.readInteger(2);
      if (type >= EventType.WRITE_ROWS) {
        in.read(in.readInteger(2) - 2);
      }
      boolean hasBefore = type != EventType.WRITE_ROWS && type != EventType.WRITE_ROWS_V1;
      boolean hasAfter = type != EventType.DELETE_ROWS && type != EventType.DELETE_ROWS_V1;
      int count = in.readPackedInteger();
      BitSet columns = in.readBitSet(count, true);
      if (hasBefore && hasAfter) {
        columns.and(in.readBitSet(count, true));
      }
      if (columns.nextClearBit(0) < count) {
        throw new IOException("a session's binlog_row_image is not FULL");
      }
      BitSet all = columns.get(0, count);
      List<Change> changes = new ArrayList<>();
      while (in.available() > 0) {
        changes.add(
            new Change(
                hasBefore ? deserializeRow(tableId, all, in) : null,
                hasAfter ? deserializeRow(tableId, all, in) : null));
      }
      return new RowImages(changes, (flags & NO_FOREIGN_KEY_CHECKS_FLAG) == 0);
    }

    @Override
    protected Serializable deserializeString(int length, ByteArrayInputStream in)
        throws IOException {
      return in.read(in.readInteger(length < 256 ? 1 : 2));
    }

    @Override
    protected Serializable deserializeVarString(int length, ByteArrayInputStream in)
        throws IOException {
      return deserializeString(length, in);
    }

    @Override
    protected Serializable deserializeYear(ByteArrayInputStream in) throws IOException {
      int year = in.read();
      return year == 0 ? 0 : 1900 + year;
    }

    @Override
    protected Serializable deserializeDate(ByteArrayInputStream in) throws IOException {
      int packed = in.readInteger(3);
      return date(packed >> 9, packed >> 5 & 15, packed & 31);
    }

    @Override
    protected Serializable deserializeDatetimeV2(int digits, ByteArrayInputStream in)
        throws IOException {
      long packed = bigEndian(in, 5) - (1L << 39);
      int months = (int) (packed >> 22);
      LocalDate date = date(months / 13, months % 13, (int) (packed >> 17 & 31));
      return date.atStartOfDay()
          .plusSeconds(seconds(packed & 0x1FFFF))
          .plusNanos(1000L * deserializeFractionalSeconds(digits, in));
    }

    @Override
    protected Serializable deserializeTimestampV2(int digits, ByteArrayInputStream in)
        throws IOException {
      Instant instant =
          Instant.ofEpochSecond(bigEndian(in, 4), 1000L * deserializeFractionalSeconds(digits, in));
      return instant.equals(Instant.EPOCH) ? ZeroDates.TIMESTAMP : instant;
    }

    /** The seconds and their fraction form one signed number, which is stored with an offset. */
    @Override
    protected Serializable deserializeTimeV2(int digits, ByteArrayInputStream in)
        throws IOException {
      int fractionBytes = (digits + 1) / 2;
      int fractionBits = Byte.SIZE * fractionBytes;
      long signed = bigEndian(in, 3 + fractionBytes) - (1L << (23 + fractionBits));
      long packed = Math.abs(signed);
      long nanos =
          (packed & ((1L << fractionBits) - 1)) * (long) Math.pow(100, 3 - fractionBytes) * 1000;
      return Duration.ofSeconds(seconds(packed >> fractionBits), nanos)
          .multipliedBy(Long.signum(signed));
    }

    private static long seconds(long packed) {
      return (packed >> 12) * 3600 + (packed >> 6 & 63) * 60 + (packed & 63);
    }

    private static long bigEndian(ByteArrayInputStream in, int length) throws IOException {
      return Long.reverseBytes(in.readLong(length)) >>> (Long.SIZE - Byte.SIZE * length);
    }
  }
}
