package io.arrowraft.rows;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TextType;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Translates the range of a {@link RowQuery} to the keys of rows or of index entries. */
public final class QueryRange {
  private final TableView view;
  private final String subject;
  private final byte[] space;
  private final List<Column> columns;
  private final boolean integerHandle;

  private QueryRange(
      TableView view, String subject, byte[] space, List<Column> columns, boolean integerHandle) {
    this.view = view;
    this.subject = subject + " of table " + view.schema().tableName();
    this.space = space;
    this.columns = columns;
    this.integerHandle = integerHandle;
  }

  public static ScanRange ofRows(TableView view, RowQuery query) {
    return new QueryRange(
            view,
            "the primary key",
            TableKeys.rowPrefix(view.schema().tableId()),
            view.schema().keyColumns(),
            view.schema().primaryKey() instanceof PrimaryKey.IntegerHandle)
        .of(query);
  }

  static ScanRange ofEntries(TableView view, IndexSchema index, RowQuery query) {
    return new QueryRange(
            view,
            "index " + index.name(),
            TableKeys.indexPrefix(view.schema().tableId(), index.id()),
            index.columnIds().stream()
                .map(id -> view.schema().columnById(id).orElseThrow())
                .toList(),
            false)
        .of(query);
  }

  private ScanRange of(RowQuery query) {
    boolean bounded = query.low() != null || query.high() != null;
    int used = query.equal().size() + Math.max(width(query.low()), width(query.high()));
    if (used > columns.size()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The scan restricts %d columns, but %s has %d columns: %s. Use fewer values, or another index."
              .formatted(
                  used, subject, columns.size(), columns.stream().map(Column::name).toList()));
    }
    if (integerHandle && query.equal().stream().anyMatch(Objects::isNull)) {
      return ScanRange.of(Bytes.copyOf(space), Bytes.copyOf(space));
    }
    KeyRange equal = startingWith(query.equal());
    Bytes start = equal.start();
    Bytes end = equal.end();
    if (query.low() != null) {
      KeyRange at = startingWith(query.equal(), query.low().values());
      start = query.low().inclusive() ? at.start() : at.end();
    } else if (bounded && !integerHandle) {
      start = startingWith(query.equal(), Collections.singletonList(null)).end();
    }
    if (query.high() != null) {
      KeyRange at = startingWith(query.equal(), query.high().values());
      end = query.high().inclusive() ? at.end() : at.start();
    }
    ScanRange whole = new ScanRange(start, end, query.isDescending(), false);
    return query.continuation().map(key -> rest(whole, key)).orElse(whole);
  }

  private static int width(RowQuery.End bound) {
    return bound == null ? 0 : bound.values().size();
  }

  private ScanRange rest(ScanRange whole, Bytes key) {
    if (!view.requireOwnKey(key).startsWith(Bytes.wrap(space))) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "The continuation %s does not belong to a scan by %s. Start the scan from the beginning."
              .formatted(key, subject));
    }
    return whole.narrowedTo(key);
  }

  private KeyRange startingWith(List<Object> values, List<Object> next) {
    List<Object> longer = new ArrayList<>(values);
    longer.addAll(next);
    return startingWith(longer);
  }

  private KeyRange startingWith(List<Object> values) {
    KeyBuilder key = new KeyBuilder().raw(space);
    RowCodec codec = values.isEmpty() ? null : view.codec();
    for (int i = 0; i < values.size(); i++) {
      Column column = columns.get(i);
      Object value = values.get(i);
      if (value instanceof RowQuery.ExactText exact) {
        value = exact.text();
        if (column.declared() instanceof TextType text) {
          column = Column.of(column.id(), column.name(), text.withoutLength(), true);
        }
      }
      Object canonical = codec.canonical(List.of(column), Collections.singletonList(value)).get(0);
      if (integerHandle) {
        key.rawInt(((Number) canonical).longValue());
      } else {
        TableKeys.appendDatum(key, column.declared(), canonical);
      }
    }
    return KeyRange.prefix(key.toByteArray());
  }
}
