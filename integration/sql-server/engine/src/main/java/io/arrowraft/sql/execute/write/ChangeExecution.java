package io.arrowraft.sql.execute.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.KeyedRow;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.plan.WritePlan.Change;
import io.arrowraft.sql.plan.WritePlan.Target;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.TableReads;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * One execution of an {@code UPDATE} or {@code DELETE}. It reads the whole source before it writes,
 * so the statement never sees its own changes.
 */
final class ChangeExecution {
  private static final long KEY_ENTRY_BYTES = 100;

  private final StatementContext context;
  private final Change plan;
  private final List<TargetRows> targets = new ArrayList<>();
  private long affected;
  private long matched;

  /** The new values for each row of a target, by row key, in the order of the source. */
  private record TargetRows(
      Target target, StatementWriter writer, QueryValues values, Map<Bytes, Object[]> rows) {}

  ChangeExecution(StatementContext context, Change plan) {
    this.context = context;
    this.plan = plan;

    for (Target target : plan.targets()) {
      context.redaction().onRowsOf(target.table().tableName());
      targets.add(
          new TargetRows(
              target,
              new StatementWriter(context, target.table(), plan.ignore()),
              new QueryValues(context, target.table(), plan.ignore(), /* singleRow= */ false),
              new LinkedHashMap<>()));
    }
  }

  UpdateResult run(QueryRouter queries, Object[] parameters) {
    TableReads sources = context.reads().record(false);
    try (RowStream rows = queries.execute(plan.source(), parameters, context)) {
      for (InternalRow row = rows.next(); row != null; row = rows.next()) {
        for (TargetRows target : targets) {
          collect(target, row);
        }
      }
    }
    for (TargetRows target : targets) {
      Supplier<Optional<Set<Bytes>>> selection = () -> selection(target, queries, parameters);
      SourceConflicts conflicts = target.writer().conflicts();
      conflicts.requireSameSelection(target.rows().keySet(), selection);
      conflicts.requireSameSources(sources, target.rows().keySet(), selection);
    }
    // Children come first, so that a statement can delete rows together with their parents.
    targets.sort((a, b) -> Integer.compare(parentsAmongTargets(b), parentsAmongTargets(a)));
    targets.forEach(this::write);
    return new UpdateResult(affected, matched, 0);
  }

  /** Returns the length of the longest chain of foreign keys from a target through the others. */
  private int parentsAmongTargets(TargetRows start) {
    List<Target> level = List.of(start.target());
    int length = 0;
    for (; !level.isEmpty() && length < plan.targets().size(); length++) {
      List<Target> children = level;
      level =
          plan.targets().stream()
              .filter(parent -> children.stream().anyMatch(child -> refersTo(child, parent)))
              .toList();
    }
    return length;
  }

  private static boolean refersTo(Target child, Target parent) {
    TableName name = parent.table().tableName();
    return !child.table().tableName().equals(name)
        && child.table().enforcedKeys().stream().anyMatch(key -> key.parent().equals(name));
  }

  /** Runs the source without locks, and returns the keys of a target's rows. */
  private Optional<Set<Bytes>> selection(
      TargetRows target, QueryRouter queries, Object[] parameters) {
    return plan.source()
        .withoutLocks()
        .map(
            query -> {
              Set<Bytes> keys = new HashSet<>();
              try (RowStream rows = queries.executeOnce(query, parameters, context)) {
                for (InternalRow row = rows.next(); row != null; row = rows.next()) {
                  Bytes key = keyOf(target, row);
                  if (key != null && keys.add(key)) {
                    context.reserve(KEY_ENTRY_BYTES + key.length());
                  }
                }
              }
              return keys;
            });
  }

  /** Returns the key of a target's row, or null if an outer join found none. */
  private Bytes keyOf(TargetRows of, InternalRow row) {
    Target target = of.target();
    if (row.isNullAt(target.firstKeyOrdinal())) {
      return null;
    }
    List<Column> columns = target.table().primaryKeyColumns();
    Object[] id = new Object[Math.max(1, columns.size())];
    Arrays.setAll(
        id, i -> QueryValues.get(plan.source(), row, target.firstKeyOrdinal() + i, "key"));
    return columns.isEmpty()
        ? context.table(target.table().tableName()).rowKey(id)
        : of.writer().batch().uniqueKey(Optional.empty(), Arrays.asList(id));
  }

  /** A row that a join returns several times is changed once, with its first values. */
  private void collect(TargetRows into, InternalRow row) {
    Target target = into.target();
    Bytes key = keyOf(into, row);
    if (key != null && !into.rows().containsKey(key)) {
      Object[] values =
          into.values().of(target.inputs(), plan.source(), row, into.rows().size() + 1L);
      context.reserve(KEY_ENTRY_BYTES + key.length() + BufferedValues.sizeOf(values));
      into.rows().put(key, values);
    }
  }

  private void write(TargetRows target) {
    StatementWriter writer = target.writer();
    RowUpdater updater =
        target.target().inputs().isEmpty()
            ? null
            : new RowUpdater(writer, target.target().inputs());
    List<Bytes> keys = List.copyOf(target.rows().keySet());
    for (int from = 0; from < keys.size(); from += StatementWriter.BATCH_ROWS) {
      List<Bytes> batch =
          keys.subList(from, Math.min(keys.size(), from + StatementWriter.BATCH_ROWS));
      writer.lock(batch);
      matched += updater == null ? 0 : batch.size();
      writer.apply(
          0,
          batch.size(),
          i -> {
            Bytes key = batch.get(i);
            Optional<KeyedRow> row = writer.find(key);
            if (updater != null) {
              update(writer, updater, row.orElseThrow(() -> moved(writer)), target.rows().get(key));
            } else if (row.isPresent()) {
              // Otherwise a cascade or another alias of the table has deleted the row.
              writer.delete(row.get());
              writer.report(
                  () -> {
                    affected++;
                    matched++;
                  });
            }
          });
    }
  }

  private void update(
      StatementWriter writer, RowUpdater updater, KeyedRow before, Object[] values) {
    Optional<KeyedRow> after = updater.changed(before, values);
    if (after.isPresent() && !(plan.ignore() && warnIfDuplicate(writer, before, after.get()))) {
      writer.update(before, after.get());
      writer.report(() -> affected++);
    }
  }

  private boolean warnIfDuplicate(StatementWriter writer, KeyedRow before, KeyedRow after) {
    List<Bytes> gained = new ArrayList<>(writer.batch().uniqueKeys(after));
    gained.removeAll(writer.batch().uniqueKeys(before));
    for (Bytes key : gained) {
      if (writer.find(key).isPresent()) {
        writer.warnOfDuplicate(after, key);
        return true;
      }
    }
    return false;
  }

  private static RuntimeException moved(StatementWriter writer) {
    return SqlError.UNSUPPORTED.exception(
        "The statement updates a row of table %s whose primary key it has already changed through a cascade or another alias. Use separate statements.",
        writer.schema().tableName());
  }
}
