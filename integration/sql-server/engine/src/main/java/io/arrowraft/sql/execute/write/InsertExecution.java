package io.arrowraft.sql.execute.write;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.rows.KeyedRow;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.execute.route.QueryRouter;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.plan.BoundStatement;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.plan.WritePlan.Insert;
import io.arrowraft.sql.plan.WritePlan.Upsert;
import io.arrowraft.sql.plan.WritePlan.UpsertArgument;
import io.arrowraft.sql.plan.WritePlan.Values;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.TableReads;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;

/** One execution of an {@code INSERT} or {@code REPLACE}. */
final class InsertExecution {
  /** A streaming insert writes its rows when they occupy this much heap, if not sooner. */
  private static final long STREAMING_BUFFER_BYTES = 8L << 20;

  private static final int UNLOCKED_ROWS_MAX = 16;

  private final QueryRouter queries;
  private final StatementContext context;
  private final TableSchema table;
  private final StatementWriter writer;
  private final RowInserter inserter;

  /** For an upsert, the origin of each buffered row. */
  private final List<Proposal> proposals = new ArrayList<>();

  private QueryValues converter;
  private RowUpdater updater;
  private long bufferedBytes;

  private record Proposal(BoundStatement statement, Values source, InternalRow row) {}

  InsertExecution(QueryRouter queries, StatementContext context, Insert plan) {
    this.queries = queries;
    this.context = context;
    this.table = plan.table();
    this.writer = new StatementWriter(context, table, plan.ignore());
    this.inserter = new RowInserter(context, writer, plan.onDuplicate(), this::update);
  }

  /**
   * Returns empty if the statement must run again, because it would resolve a duplicate with a row
   * that is newer than what it has read. It has then written nothing, and keeps its locks.
   */
  Optional<UpdateResult> run(BoundStatement statement) {
    Insert plan = (Insert) statement.plan();
    boolean singleRow =
        !plan.fromQuery() && plan.sources().size() == 1 && statement.moreRows().isEmpty();
    converter = new QueryValues(context, table, plan.ignore(), singleRow);
    TableReads reads = context.reads().record(true);
    read(statement);
    statement.moreRows().forEach(this::read);
    // The subqueries of an upsert and the next attempt see what the holders of the locks commit.
    context.reads().expire();
    Optional<TransactionalReader> source = plan.streaming() ? Optional.empty() : reads.first();
    if (reads.first().isEmpty() && isWorthTryingWithoutLocks(plan)) {
      context.skipInsertLocks();
    }
    if (inserter.flushIf(keys -> source.isEmpty() || isCurrent(source.get(), keys))) {
      return Optional.of(inserter.result());
    }
    context.release(bufferedBytes);
    return Optional.empty();
  }

  /** A second attempt must be cheap, and must not use up more generated values than MySQL would. */
  private boolean isWorthTryingWithoutLocks(Insert plan) {
    return plan.onDuplicate() == WritePlan.OnDuplicate.FAIL
        && inserter.buffered() <= UNLOCKED_ROWS_MAX
        && inserter.nextNumber() == inserter.buffered() + 1L
        && table.constraints().stream().noneMatch(TableConstraint.ForeignKey.class::isInstance)
        && (inserter.identity() < 0 || inserter.conflictsOnlyOnIdentity());
  }

  private boolean isCurrent(TransactionalReader source, List<Bytes> uniqueKeys) {
    Set<Bytes> keys = new HashSet<>(uniqueKeys);
    uniqueKeys.forEach(key -> writer.batch().find(key).ifPresent(row -> keys.add(row.key())));
    return !writer.conflicts().differ(source, keys);
  }

  private void read(BoundStatement statement) {
    Insert plan = (Insert) statement.plan();
    for (Values source : plan.sources()) {
      try (RowStream rows = queries.execute(source.query(), statement.parameters(), context)) {
        while (readRow(statement, source, rows)) {
          if (plan.streaming()
              && (inserter.buffered() == StatementWriter.BATCH_ROWS
                  || bufferedBytes > STREAMING_BUFFER_BYTES)) {
            inserter.flush();
            context.release(bufferedBytes);
            bufferedBytes = 0;
          }
        }
      }
    }
  }

  private boolean readRow(BoundStatement statement, Values source, RowStream rows) {
    try {
      InternalRow row = rows.next();
      if (row == null) {
        return false;
      }
      Object[] values = tableRow(source, row);
      long bytes = BufferedValues.sizeOf(values);
      if (((Insert) statement.plan()).upsert().isPresent()) {
        proposals.add(new Proposal(statement, source, row.copy()));
        bytes *= 2;
      }
      context.reserve(bytes);
      bufferedBytes += bytes;
      inserter.add(values);
      return true;
    } catch (RuntimeException failure) {
      throw WriteErrors.atRow(inserter.nextNumber(), failure);
    }
  }

  private Object[] tableRow(Values source, InternalRow row) {
    Object[] values = new Object[table.columns().size()];
    Arrays.fill(values, ColumnValue.DEFAULT);
    List<ColumnInput> inputs = source.inputs();
    Object[] given = converter.of(inputs, source.query(), row, inserter.nextNumber());
    for (int i = 0; i < given.length; i++) {
      values[inputs.get(i).column()] = given[i];
    }
    for (int i = 0; i < values.length; i++) {
      values[i] = ColumnValue.DEFAULT.equals(values[i]) ? converter.defaultOf(i) : values[i];
    }
    int identity = inserter.identity();
    if (identity >= 0
        && values[identity] instanceof Number key
        && key.longValue() == 0
        && zeroGeneratesKey()) {
      values[identity] = null;
    }
    return values;
  }

  private boolean zeroGeneratesKey() {
    return context.session().dialect() == Dialect.MYSQL
        && !context.session().modes().contains(SqlMode.NO_AUTO_VALUE_ON_ZERO);
  }

  /** Runs the assignments of {@code ON DUPLICATE KEY UPDATE}. */
  private boolean update(KeyedRow existing, KeyedRow proposed, int index) {
    Proposal proposal = proposals.get(index);
    Upsert upsert = ((Insert) proposal.statement().plan()).upsert().orElseThrow();
    Object[] parameters =
        Arrays.copyOf(
            proposal.statement().parameters(), upsert.firstSlot() + upsert.arguments().size());
    int slot = upsert.firstSlot();
    for (UpsertArgument argument : upsert.arguments()) {
      int at = argument.position();
      parameters[slot++] =
          switch (argument.origin()) {
            case EXISTING -> catalystValue(existing, at);
            case PROPOSED -> catalystValue(proposed, at);
            case SOURCE ->
                proposal.row().isNullAt(at)
                    ? null
                    : proposal.row().get(at, proposal.source().query().columns().get(at).type());
          };
    }
    Values assignments = upsert.values();
    if (updater == null) {
      updater = new RowUpdater(writer, assignments.inputs());
    }
    Optional<KeyedRow> changed;
    try (RowStream rows = queries.execute(assignments.query(), parameters, context)) {
      changed =
          updater.changed(
              existing,
              converter.of(assignments.inputs(), assignments.query(), rows.next(), index + 1L));
    } catch (RuntimeException failure) {
      throw WriteErrors.atRow(index + 1L, failure);
    }
    changed.ifPresent(after -> writer.update(existing, after));
    return changed.isPresent();
  }

  private Object catalystValue(KeyedRow row, int position) {
    return CatalystValues.converter(SparkTypes.toSpark(table.columns().get(position).type()))
        .apply(row.values()[position]);
  }
}
