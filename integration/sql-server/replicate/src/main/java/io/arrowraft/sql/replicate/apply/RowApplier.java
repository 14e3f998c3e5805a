package io.arrowraft.sql.replicate.apply;

import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.replicate.binlog.RowImages;
import io.arrowraft.sql.replicate.binlog.SourceEvent;
import io.arrowraft.sql.replicate.schema.SourceSchemas;
import io.arrowraft.sql.replicate.schema.SourceTable;
import io.arrowraft.sql.replicate.schema.SourceValues;
import io.arrowraft.sql.replicate.schema.TableException;
import io.arrowraft.sql.replicate.state.ReplicaTable;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.ValueException;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Applies row events to some tables. It collects them first, to read their rows together. */
public final class RowApplier {
  private static final int QUEUED_BYTES_MAX = 2 << 20;
  private static final int QUEUED_ROWS_MAX = 4096;

  private final PendingWrites writes;
  private final Map<String, Target> targets = new TreeMap<>();
  private final List<Queued> queue = new ArrayList<>();
  private final Map<String, String> problems;
  private long queuedBytes;

  private record Target(
      String name,
      RowImages.Reader events,
      SourceValues values,
      ReplicaRows rows,
      List<Cascade> children) {}

  private record Cascade(Target child, SourceTable table, ForeignKey key) {}

  /** {@code key} is that of {@code before}, and is null unless the table has a primary key. */
  private record Queued(
      Target target, Bytes key, Object[] before, Object[] after, boolean cascades) {}

  /**
   * @param problems receives the tables whose pending writes are wrong, each with the reason
   */
  public RowApplier(
      Map<String, SourceTable> tables,
      SourceSchemas schemas,
      PendingWrites writes,
      Map<String, String> problems) {
    this.writes = writes;
    this.problems = problems;
    tables.forEach(
        (name, table) ->
            targets.put(
                name,
                new Target(
                    name,
                    new RowImages.Reader(),
                    schemas.valuesOf(table),
                    new ReplicaRows(table.schema(), writes),
                    new ArrayList<>())));
    tables.forEach(
        (name, table) -> {
          for (ForeignKey key : table.cascades()) {
            Optional.ofNullable(targets.get(ReplicaTable.parentAmong(tables.keySet(), key)))
                .ifPresent(
                    parent -> parent.children().add(new Cascade(targets.get(name), table, key)));
          }
        });
  }

  /** Adds an event, unless it belongs to none of the tables. */
  public void add(String table, SourceEvent.Rows event) {
    Target target = targets.get(table);
    if (target == null || problems.containsKey(table)) {
      return;
    }
    try {
      RowImages images = target.events().read(event);
      for (RowImages.Change change : images.changes()) {
        Object[] before = target.values().ofBinlog(change.before());
        Bytes key =
            before != null && target.rows().hasPrimaryKey() ? target.rows().keyOf(before) : null;
        queue.add(
            new Queued(
                target, key, before, target.values().ofBinlog(change.after()), images.cascades()));
      }
    } catch (IOException | TableException | IllegalArgumentException | DateTimeException invalid) {
      problems.put(table, invalid.getMessage());
    }
    queuedBytes += event.body().length;
    if (queuedBytes >= QUEUED_BYTES_MAX || queue.size() >= QUEUED_ROWS_MAX) {
      drain();
    }
  }

  /** Turns the collected events into writes. */
  public void drain() {
    writes.prefetch(queue.stream().map(Queued::key).filter(Objects::nonNull).toList());
    Map<String, KeylessRows> keyless = new HashMap<>();
    for (Queued change : queue) {
      String name = change.target().name();
      try {
        if (problems.containsKey(name)) {
          continue;
        } else if (change.target().rows().hasPrimaryKey()) {
          apply(change, change.key());
        } else {
          KeylessRows rows = keyless.computeIfAbsent(name, any -> keylessRows(change.target()));
          rows.written(
              apply(change, change.before() == null ? null : rows.take(change.before())),
              change.after());
        }
      } catch (TableException | ValueException invalid) {
        problems.put(name, invalid.getMessage());
      }
    }
    queue.clear();
    queuedBytes = 0;
  }

  private KeylessRows keylessRows(Target target) {
    return new KeylessRows(
        target.rows(),
        queue.stream()
            .filter(each -> each.target().name().equals(target.name()))
            .map(Queued::before)
            .filter(Objects::nonNull)
            .toList());
  }

  private Bytes apply(Queued change, Bytes key) {
    Object[] stored = key == null ? null : change.target().rows().get(key);
    if (stored == null && change.before() != null) {
      throw new TableException("a row that the source has changed is missing");
    }
    return change(change.target(), key, stored, change.after(), change.cascades());
  }

  private Bytes change(
      Target target, Bytes key, Object[] before, Object[] after, boolean cascades) {
    Bytes newKey = target.rows().change(key, before, after);
    if (cascades && before != null) {
      target.children().forEach(each -> cascade(each, target.rows().schema(), before, after));
    }
    return newKey;
  }

  private void cascade(Cascade cascade, TableSchema parent, Object[] before, Object[] after) {
    ForeignKey key = cascade.key();
    TableConstraint.ReferentialActions actions = key.actions().orElseThrow();
    ReferentialAction action = after == null ? actions.onDelete() : actions.onUpdate();
    Object[] old = referenced(key, parent, before);
    Object[] values = after == null ? null : referenced(key, parent, after);
    if (!SourceTable.changesRows(action)
        || Arrays.asList(old).contains(null)
        || Arrays.deepEquals(old, values)) {
      return;
    }
    TableSchema child = cascade.child().rows().schema();
    requireSameForm(key, parent, child, RowApplier::numbersMembersAlike);
    cascade
        .child()
        .rows()
        .find(
            key.columnIds(),
            Arrays.asList(forChild(key, child, old)),
            (rowKey, row) -> {
              Object[] changed = null;
              if (action == ReferentialAction.SET_NULL) {
                changed = with(cascade, row, new Object[old.length], i -> true);
              } else if (values != null) {
                requireSameForm(key, parent, child, RowApplier::padsAlike);
                // An unchanged column keeps the child's spelling, which may differ from the
                // parent's.
                changed =
                    with(
                        cascade,
                        row,
                        forChild(key, child, values),
                        i -> !Objects.deepEquals(old[i], values[i]));
              }
              change(cascade.child(), rowKey, row, changed, true);
              return true;
            });
  }

  /** InnoDB compares and copies the stored bytes, without converting them to the child's type. */
  private static void requireSameForm(
      ForeignKey key,
      TableSchema parent,
      TableSchema child,
      BiPredicate<DeclaredType, DeclaredType> alike) {
    for (int i = 0; i < key.columnIds().size(); i++) {
      Column own = child.columnById(key.columnIds().get(i)).orElseThrow();
      if (!alike.test(
          DeclaredType.of(own),
          DeclaredType.of(parent.column(key.parentColumns().get(i)).orElseThrow()))) {
        throw new TableException(
            "foreign key %s has cascaded to column %s, which has another type. Use the same type",
            key.name(), own.name());
      }
    }
  }

  private static boolean numbersMembersAlike(DeclaredType one, DeclaredType other) {
    return one.hasMembers() == other.hasMembers()
        && (!one.hasMembers()
            || Collections.indexOfSubList(one.members(), other.members()) == 0
            || Collections.indexOfSubList(other.members(), one.members()) == 0);
  }

  private static boolean padsAlike(DeclaredType one, DeclaredType other) {
    return one.equals(other)
        || Collections.disjoint(List.of(one.name(), other.name()), List.of("char", "binary"));
  }

  private static Object[] referenced(ForeignKey key, TableSchema parent, Object[] row) {
    return key.parentColumns().stream()
        .map(
            name ->
                parent
                    .column(name)
                    .orElseThrow(
                        () ->
                            new TableException(
                                "foreign key %s refers to the unknown column %s",
                                key.name(), name)))
        .map(column -> row[parent.indexOf(column.id())])
        .toArray();
  }

  /** The types can differ if only one of two unsigned columns has become a decimal. */
  private static Object[] forChild(ForeignKey key, TableSchema child, Object[] values) {
    Object[] converted = new Object[values.length];
    for (int i = 0; i < values.length; i++) {
      Column column = child.columnById(key.columnIds().get(i)).orElseThrow();
      Object value =
          values[i] instanceof BigDecimal number && column.type().isInteger()
              ? number.toBigInteger()
              : values[i];
      converted[i] =
          value == null ? null : ColumnValue.canonical(column.name(), column.type(), value);
    }
    return converted;
  }

  /** Returns a child's row with new values in some columns of its foreign key. */
  private static Object[] with(
      Cascade cascade, Object[] row, Object[] values, IntPredicate changes) {
    Object[] changed = row.clone();
    for (int i : IntStream.range(0, values.length).filter(changes).toArray()) {
      long id = cascade.key().columnIds().get(i);
      if (cascade.table().isInput(id)) {
        throw new TableException(
            "foreign key %s has changed the input of a generated column", cascade.key().name());
      }
      changed[cascade.table().schema().indexOf(id)] = values[i];
    }
    return changed;
  }
}
