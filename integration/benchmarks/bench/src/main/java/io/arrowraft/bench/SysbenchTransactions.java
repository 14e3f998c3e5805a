package io.arrowraft.bench;

import io.arrowraft.client.Database;
import io.arrowraft.client.Table;
import io.arrowraft.client.Transaction;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.options.TransactionOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The workloads of sysbench 1.0, written with the Java API. Like SQL statements, the writes use
 * pessimistic transactions and lock a row before they change it. Thread-safe.
 */
final class SysbenchTransactions {
  private static final int POINT_SELECTS = 10;
  private static final int RANGE_ROWS = 100;
  private static final int C_LENGTH = 119;
  private static final int PAD_LENGTH = 59;
  private static final int DIGITS_PER_GROUP = 11;

  private final Database database;
  private final Table<Row> table;
  private final int rows;

  SysbenchTransactions(Database database, String table, int rows) {
    this.database = database;
    this.table = database.table(table);
    this.rows = rows;
  }

  /** Returns one transaction of each workload, by the name of its sysbench script. */
  Map<String, ClosedLoop.Operation> byWorkload() {
    Map<String, ClosedLoop.Operation> workloads = new LinkedHashMap<>();
    workloads.put("oltp_point_select", random -> table.get(id(random)).orElseThrow().get("c"));
    workloads.put("oltp_update_non_index", pessimistic(this::updateNonIndex));
    workloads.put("oltp_write_only", pessimistic(this::write));
    workloads.put(
        "oltp_read_write",
        pessimistic(
            (transaction, random) -> {
              read(transaction, random);
              write(transaction, random);
            }));
    return workloads;
  }

  private ClosedLoop.Operation pessimistic(BiConsumer<Transaction, SplittableRandom> body) {
    return random ->
        database.run(
            TransactionOptions.pessimistic(), transaction -> body.accept(transaction, random));
  }

  /** Returns a value that depends on every result, so that none is optimized away. */
  private long read(Transaction transaction, SplittableRandom random) {
    long total = 0;
    for (int i = 0; i < POINT_SELECTS; i++) {
      total += table.get(transaction, id(random)).orElseThrow().getString("c").length();
    }
    return total
        + strings(transaction, random).toList().size()
        + range(transaction, "k", random).mapToLong(row -> row.getInt("k")).sum()
        + strings(transaction, random).sorted().toList().size()
        + strings(transaction, random).distinct().sorted().toList().size();
  }

  private Stream<String> strings(Transaction transaction, SplittableRandom random) {
    return range(transaction, "c", random).map(row -> row.getString("c"));
  }

  private Stream<Row> range(Transaction transaction, String column, SplittableRandom random) {
    int first = id(random);
    return table
        .scan(transaction)
        .atLeast(first)
        .lessThan(first + RANGE_ROWS)
        .select(column)
        .list()
        .stream();
  }

  private void write(Transaction transaction, SplittableRandom random) {
    Row indexed = table.getForUpdate(transaction, id(random)).orElseThrow();
    table.update(transaction, indexed.with("k", indexed.getInt("k") + 1));
    updateNonIndex(transaction, random);
    int id = id(random);
    table.delete(transaction, id);
    table.insert(
        transaction,
        Row.of(
            List.of("id", "k", "c", "pad"),
            id,
            id(random),
            digits(C_LENGTH, random),
            digits(PAD_LENGTH, random)));
  }

  private void updateNonIndex(Transaction transaction, SplittableRandom random) {
    table.update(transaction, Row.of(List.of("id", "c"), id(random), digits(C_LENGTH, random)));
  }

  private int id(SplittableRandom random) {
    return 1 + random.nextInt(rows);
  }

  private static String digits(int length, SplittableRandom random) {
    char[] text = new char[length];
    for (int i = 0; i < length; i++) {
      text[i] = (i + 1) % (DIGITS_PER_GROUP + 1) == 0 ? '-' : (char) ('0' + random.nextInt(10));
    }
    return new String(text);
  }
}
