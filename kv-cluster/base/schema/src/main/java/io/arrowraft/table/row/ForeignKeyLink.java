package io.arrowraft.table.row;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableConstraint.ReferentialActions;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An enforced foreign key, resolved against the schemas of both tables. A <em>reference</em> is the
 * list of a child row's values in the key's columns, none of which is NULL. References are compared
 * with {@code equals}, so they hold binary values as {@link Bytes}. Immutable.
 */
public final class ForeignKeyLink {
  private static final int SHOWN_CHARACTERS_MAX = 200;

  private final ForeignKey key;
  private final TableSchema child;
  private final TableSchema parent;
  private final List<Column> childColumns;
  private final List<Column> parentColumns = new ArrayList<>();

  /** Empty if the primary key serves instead; likewise {@link #childIndex}. */
  private final Optional<IndexSchema> parentIndex;

  private final Optional<IndexSchema> childIndex;

  /**
   * Resolves a key.
   *
   * @throws SchemaException if the tables do not have the columns and keys that it needs
   */
  public ForeignKeyLink(ForeignKey key, TableSchema child, TableSchema parent) {
    this.key = key;
    this.child = child.asWritten();
    this.parent = parent.asWritten();
    this.childColumns = columnsOf(key, this.child);
    for (String name : key.parentColumns()) {
      Column own = childColumns.get(parentColumns.size());
      Column other =
          (key.validating() ? this.parent : parent)
              .column(name)
              .orElseThrow(
                  () -> invalid(key, "needs column " + name + " of table " + key.parent()));
      if (!areComparable(own, other)) {
        throw invalid(
            key,
            "joins column %s of type %s with column %s of type %s. Use the same type and collation"
                .formatted(own.name(), own.declared().sql(), name, other.declared().sql()));
      }
      parentColumns.add(other);
    }
    List<Long> referenced = ids(parentColumns);
    this.parentIndex =
        referenced.equals(ids(parent.primaryKeyColumns()))
            ? Optional.empty()
            : Optional.of(
                usable(key, parent)
                    .filter(index -> index.unique() && index.columnIds().equals(referenced))
                    .findFirst()
                    .orElseThrow(
                        () ->
                            invalid(
                                key,
                                "needs a primary key or a unique key on the columns %s of table %s"
                                    .formatted(key.parentColumns(), key.parent()))));
    this.childIndex = childIndex(key, child);
  }

  /** Checks the conditions that do not involve the parent, which need not exist. */
  public static void requireValid(ForeignKey key, TableSchema child) {
    childIndex(key, child);
    ReferentialActions actions = key.actions().orElseThrow();
    for (Column own : columnsOf(key, child.asWritten())) {
      if (own.isComputed()
          && (actions.onDelete() == ReferentialAction.SET_NULL
              || actions.onUpdate() == ReferentialAction.SET_NULL
              || actions.onUpdate() == ReferentialAction.CASCADE)) {
        throw invalid(key, "has an action that would change the generated column " + own.name());
      }
      if (!own.nullable()
          && !key.validating()
          && List.of(actions.onDelete(), actions.onUpdate()).contains(ReferentialAction.SET_NULL)) {
        throw invalid(key, "has the action SET NULL, but column " + own.name() + " is NOT NULL");
      }
    }
  }

  private static Optional<IndexSchema> childIndex(ForeignKey key, TableSchema child) {
    if (Collections.indexOfSubList(ids(child.primaryKeyColumns()), key.columnIds()) == 0) {
      return Optional.empty();
    }
    return Optional.of(
        usable(key, child)
            .filter(index -> Collections.indexOfSubList(index.columnIds(), key.columnIds()) == 0)
            .findFirst()
            .orElseThrow(
                () ->
                    invalid(
                        key,
                        "needs an index on the columns %s of table %s"
                            .formatted(
                                columnsOf(key, child.asWritten()).stream()
                                    .map(Column::name)
                                    .toList(),
                                child.tableName()))));
  }

  /** A key is validated only after the indexes of the same change have been filled. */
  private static Stream<IndexSchema> usable(ForeignKey key, TableSchema table) {
    return table.indexes().stream()
        .filter(index -> !index.storesPrefixes())
        .filter(
            index ->
                index.state().reads()
                    || (index.state() == SchemaState.BACKFILL
                        && table.constraints().contains(key)
                        && key.validating()));
  }

  private static SchemaException invalid(ForeignKey key, String problem) {
    return new SchemaException("Foreign key %s %s.".formatted(key.name(), problem));
  }

  private static List<Column> columnsOf(ForeignKey key, TableSchema written) {
    return key.columnIds().stream().map(id -> written.columnById(id).orElseThrow()).toList();
  }

  private static List<Long> ids(List<Column> columns) {
    return columns.stream().map(Column::id).toList();
  }

  public ForeignKey key() {
    return key;
  }

  /** Returns the child's schema, with the columns that only writers see. */
  public TableSchema child() {
    return child;
  }

  /** Returns the positions of a key's columns in the written rows of its own table. */
  public static int[] positions(ForeignKey key, TableSchema written) {
    return key.columnIds().stream().mapToInt(written::indexOf).toArray();
  }

  /** Returns the reference in a child row, or empty if the row or one of the values is null. */
  public static Optional<List<Object>> reference(int[] positions, Object[] row) {
    return row == null
        ? Optional.empty()
        : wrapped(Arrays.stream(positions).mapToObj(at -> row[at]).toArray());
  }

  private static Optional<List<Object>> wrapped(Object[] values) {
    return Arrays.asList(values).contains(null)
        ? Optional.empty()
        : Optional.of(
            Stream.of(values)
                .map(value -> value instanceof byte[] bytes ? Bytes.wrap(bytes) : value)
                .toList());
  }

  /** Returns the values of the referenced columns in a parent row. */
  public Object[] referencedValues(Object[] parentRow) {
    return parentColumns.stream().map(column -> parentRow[parent.indexOf(column.id())]).toArray();
  }

  /** Returns the reference to a parent row, or empty if no child row can hold one. */
  public Optional<List<Object>> referenceTo(Object[] parentRow) {
    return exactly(Arrays.asList(referencedValues(parentRow)), parentColumns, childColumns)
        .flatMap(ForeignKeyLink::wrapped);
  }

  /** Returns the key that exists if the parent has a row for a reference; empty if none can. */
  public Optional<Bytes> parentKey(List<Object> reference) {
    return exactly(unwrapped(reference), childColumns, parentColumns)
        .map(
            values ->
                Bytes.wrap(
                    parentIndex.isPresent()
                        ? IndexEntries.distinctKey(parent, parentIndex.get(), values)
                        : TableKeys.rowKey(parent, values, 0)));
  }

  private static boolean areComparable(Column own, Column other) {
    if (own.collation().isPresent() || other.collation().isPresent()) {
      return own.collation().equals(other.collation());
    }
    return own.type().equals(other.type()) || (own.type().isInteger() && other.type().isInteger());
  }

  /**
   * Converts values to the types of the other side. Returns empty if one is null or would change.
   */
  private static Optional<Object[]> exactly(
      List<Object> values, List<Column> from, List<Column> to) {
    Object[] converted = new Object[values.size()];
    try {
      for (int i = 0; i < converted.length; i++) {
        if (values.get(i) == null) {
          return Optional.empty();
        }
        if (to.get(i).collation().isPresent()) {
          // A string that is too long for the other column may still equal one of its values.
          converted[i] = values.get(i);
          continue;
        }
        converted[i] = ColumnValue.canonical(to.get(i).name(), to.get(i).declared(), values.get(i));
        Object back =
            ColumnValue.canonical(from.get(i).name(), from.get(i).declared(), converted[i]);
        if (!Objects.deepEquals(back, values.get(i))) {
          return Optional.empty();
        }
      }
    } catch (ValueException doesNotFit) {
      return Optional.empty();
    }
    return Optional.of(converted);
  }

  /** Returns the range that has one key for each child row with a reference. */
  public KeyRange childRange(List<Object> reference) {
    List<Object> values = unwrapped(reference);
    if (childIndex.isPresent()) {
      return IndexEntries.rangeOf(child, childIndex.get(), values);
    }
    if (!child.primaryKey().isComposite()) {
      return KeyRange.prefix(TableKeys.rowKey(child, values.toArray(), 0));
    }
    KeyBuilder prefix = new KeyBuilder().raw(TableKeys.rowPrefix(child.tableId()));
    for (int i = 0; i < values.size(); i++) {
      TableKeys.appendDatum(prefix, childColumns.get(i).declared(), values.get(i));
    }
    return KeyRange.prefix(prefix.toByteArray());
  }

  /** Returns the key of the child row for a pair in a {@link #childRange}. */
  public Bytes childRowKey(Bytes found, Bytes value) {
    return childIndex
        .map(
            index ->
                Bytes.wrap(
                    IndexEntries.rowKeyOf(child, index, found.unsafeArray(), value.unsafeArray())))
        .orElse(found);
  }

  private static List<Object> unwrapped(List<Object> reference) {
    return reference.stream()
        .map(value -> value instanceof Bytes bytes ? bytes.toByteArray() : value)
        .toList();
  }

  /** Describes a reference as values of the parent's columns, as in {@code (id) = (7)}. */
  public static String describe(ForeignKey key, List<Object> reference) {
    return "(%s) = (%s)"
        .formatted(
            String.join(", ", key.parentColumns()),
            reference.stream().map(ForeignKeyLink::text).collect(Collectors.joining(", ")));
  }

  private static String text(Object value) {
    String text =
        value instanceof Bytes bytes
            ? "0x" + HexFormat.of().formatHex(bytes.unsafeArray())
            : value.toString();
    return text.length() > SHOWN_CHARACTERS_MAX
        ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..."
        : text;
  }
}
