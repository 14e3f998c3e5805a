package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.KeyChange.Kind;
import io.arrowraft.kv.txn.WritableTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Applies a subset of one statement's edits to a table. Other processes may apply the remaining
 * edits concurrently, so an existing row key or index key is not necessarily a duplicate: another
 * edit of the statement may delete it.
 *
 * <p>If index entries depend on the old values of rows, the rows are read in batches as of the
 * transaction's start.
 */
final class RowEdits {
  private final TableWriter writer;
  private final TableView view;
  private final RowCodec codec;
  private final WritableTransaction transaction;
  private final RowKeys keys;

  /** A pending action on one row key. */
  private record Step(Action action, Bytes key, Object[] values, boolean keyIsNew) {}

  private enum Action {
    DELETE,
    /** Replaces an existing row. */
    REPLACE,
    UPSERT,
    INSERT
  }

  RowEdits(TableWriter writer) {
    this.writer = writer;
    this.view = writer.view();
    this.codec = writer.codec();
    this.transaction = writer.transaction();
    this.keys = writer.keys();
  }

  CompletableFuture<Void> apply(List<RowEdit> edits) {
    Map<Bytes, Row> partial = new LinkedHashMap<>();
    List<RowEdit> whole = new ArrayList<>(edits.size());
    for (RowEdit edit : edits) {
      if (!(edit instanceof RowEdit.PartialUpsert upsert)) {
        whole.add(edit);
      } else if (codec.needsGeneratedId(upsert.row())) {
        whole.add(new RowEdit.Insert(upsert.row()));
      } else {
        partial.put(codec.keyOf(codec.primaryKeyOf(upsert.row())), upsert.row());
      }
    }
    return read(partial.keySet()).thenCompose(stored -> apply(whole, partial, stored));
  }

  /** Applies each partial upsert as an update of its stored row, or else as a new row. */
  private CompletableFuture<Void> apply(
      List<RowEdit> edits, Map<Bytes, Row> partial, Map<Bytes, Bytes> stored) {
    Map<Bytes, Object[]> rows = new HashMap<>();
    List<Step> steps = new ArrayList<>();
    partial.forEach(
        (key, row) -> {
          if (stored.containsKey(key)) {
            Object[] before = codec.decodeValues(key, stored.get(key));
            rows.put(key, before);
            Object[] after = codec.changed(before, row);
            if (!codec.key(after, 0).equals(key)) {
              throw new InvalidRequestException(
                  ErrorCode.INVALID_VALUE,
                  "An upsert cannot change the generated primary key of a row in table "
                      + view.schema().tableName());
            }
            steps.add(new Step(Action.REPLACE, key, after, false));
          } else {
            edits.add(new RowEdit.Upsert(row));
          }
        });
    Set<Bytes> known = new HashSet<>(partial.keySet());
    return withInheritedValues(edits, known, rows)
        .thenCompose(this::steps)
        .thenCompose(
            others -> {
              steps.addAll(others);
              return applySteps(steps, known, rows);
            });
  }

  /**
   * Applies {@link RowCodec#replacing} to the rows of the edits. Adds the keys that it reads to
   * {@code known}, and their rows to {@code rows}.
   */
  private CompletableFuture<List<RowEdit>> withInheritedValues(
      List<RowEdit> edits, Set<Bytes> known, Map<Bytes, Object[]> rows) {
    if (!view.hasInheritedValues()) {
      return CompletableFuture.completedFuture(edits);
    }
    List<Optional<Bytes>> replaced = edits.stream().map(this::replacedKey).toList();
    Set<Bytes> wanted =
        replaced.stream().flatMap(Optional::stream).filter(known::add).collect(Collectors.toSet());
    return read(wanted)
        .thenApply(
            stored -> {
              stored.forEach((key, value) -> rows.put(key, codec.decodeValues(key, value)));
              return IntStream.range(0, edits.size())
                  .mapToObj(
                      i -> replacing(edits.get(i), replaced.get(i).map(rows::get).orElse(null)))
                  .toList();
            });
  }

  private Optional<Bytes> replacedKey(RowEdit edit) {
    if (edit instanceof RowEdit.Update update) {
      return Optional.of(view.requireOwnKey(update.rowKey()));
    }
    return edit instanceof RowEdit.Upsert
        ? keyedRow(edit).filter(row -> !codec.needsGeneratedId(row)).map(codec::keyOfWhole)
        : Optional.empty();
  }

  private RowEdit replacing(RowEdit edit, Object[] before) {
    if (edit instanceof RowEdit.Update update) {
      return new RowEdit.Update(update.rowKey(), codec.replacing(update.row(), before));
    }
    if (edit instanceof RowEdit.Upsert upsert) {
      return new RowEdit.Upsert(codec.replacing(upsert.row(), before));
    }
    return edit instanceof RowEdit.Insert insert
        ? new RowEdit.Insert(codec.replacing(insert.row(), null))
        : edit;
  }

  private CompletableFuture<List<Step>> steps(List<RowEdit> edits) {
    List<Row> keyed = edits.stream().flatMap(edit -> keyedRow(edit).stream()).toList();
    return keys.ofNewOrStored(keyed, transaction.timestamp().value())
        .thenApply(withKeys -> steps(edits, withKeys));
  }

  /** Returns the row of an edit if its storage key must be derived from the row or generated. */
  private Optional<Row> keyedRow(RowEdit edit) {
    if (edit instanceof RowEdit.Upsert upsert) {
      if (view.hasHiddenRowId()) {
        throw new InvalidRequestException(
            ErrorCode.INVALID_ARGUMENT,
            "Cannot upsert into table "
                + view.schema().tableName()
                + " because it has no primary key");
      }
      return Optional.of(upsert.row());
    }
    if (edit instanceof RowEdit.Update update && !view.hasHiddenRowId()) {
      return Optional.of(update.row());
    }
    return edit instanceof RowEdit.Insert insert ? Optional.of(insert.row()) : Optional.empty();
  }

  /**
   * Converts edits to actions on row keys. A statement's rows are unordered, so inserts are placed
   * last, after the deletes that may free their keys.
   */
  private List<Step> steps(List<RowEdit> edits, List<RowKeys.Keyed> keyed) {
    List<Step> steps = new ArrayList<>();
    List<Step> inserts = new ArrayList<>();
    int next = 0;
    for (RowEdit edit : edits) {
      RowKeys.Keyed row = keyedRow(edit).isPresent() ? keyed.get(next++) : null;
      if (edit instanceof RowEdit.Delete delete) {
        steps.add(new Step(Action.DELETE, view.requireOwnKey(delete.rowKey()), null, false));
      } else if (edit instanceof RowEdit.Update update) {
        view.requireOwnKey(update.rowKey());
        if (row == null) {
          Object[] values = codec.values(update.row());
          Bytes key = codec.keyAfterUpdate(update.rowKey(), values);
          if (key.equals(update.rowKey())) {
            steps.add(new Step(Action.REPLACE, key, values, false));
          } else {
            // The row moves with its leading key columns. Its row id keeps the new key unique.
            steps.add(new Step(Action.DELETE, update.rowKey(), null, false));
            inserts.add(new Step(Action.INSERT, key, values, true));
          }
        } else if (row.key().equals(update.rowKey())) {
          steps.add(new Step(Action.REPLACE, row.key(), row.values(), false));
        } else {
          steps.add(new Step(Action.DELETE, update.rowKey(), null, false));
          inserts.add(insertion(update.row(), row));
        }
      } else if (edit instanceof RowEdit.Upsert upsert && !codec.needsGeneratedId(upsert.row())) {
        steps.add(new Step(Action.UPSERT, row.key(), row.values(), false));
      } else {
        inserts.add(insertion(keyedRow(edit).orElseThrow(), row));
      }
    }
    steps.addAll(inserts);
    return withLastUpserts(steps);
  }

  private Step insertion(Row given, RowKeys.Keyed row) {
    if (!codec.needsGeneratedId(given)) {
      keys.requireExplicitKeyAllowed(row.values());
    }
    return new Step(Action.INSERT, row.key(), row.values(), row.keyIsNew());
  }

  /** Keeps only the last upsert for each key. */
  private static List<Step> withLastUpserts(List<Step> steps) {
    Map<Bytes, Integer> places = new HashMap<>();
    List<Step> kept = new ArrayList<>(steps.size());
    for (Step step : steps) {
      Integer earlier =
          step.action() == Action.UPSERT ? places.putIfAbsent(step.key(), kept.size()) : null;
      if (earlier == null) {
        kept.add(step);
      } else {
        kept.set(earlier, step);
      }
    }
    return kept;
  }

  /** Returns whether the step depends on the row currently stored under its key. */
  private boolean needsStoredRow(Step step) {
    return writer.needsRowBefore()
        || step.action() == Action.INSERT
        || (step.action() == Action.UPSERT && view.identities().isKeyAlwaysGenerated());
  }

  /**
   * @param known the keys that have already been read
   * @param rows the rows that were found under those keys
   */
  private CompletableFuture<Void> applySteps(
      List<Step> steps, Set<Bytes> known, Map<Bytes, Object[]> rows) {
    RowChange change = writer.change();
    Set<Bytes> wanted =
        steps.stream()
            .filter(step -> !step.keyIsNew() && !known.contains(step.key()))
            .filter(this::needsStoredRow)
            .map(Step::key)
            .collect(Collectors.toSet());
    return read(wanted)
        .thenCompose(
            stored -> {
              stored.forEach((key, value) -> rows.put(key, codec.decodeValues(key, value)));
              Set<Bytes> possibleDuplicates = new HashSet<>();
              for (Step step : steps) {
                List<KeyChange> pending = change.changes();
                int before = pending.size();
                apply(step, rows, change);
                boolean isTaken = step.action() == Action.INSERT && rows.containsKey(step.key());
                for (KeyChange each : pending.subList(before, pending.size())) {
                  if (each.kind() == Kind.INSERT || isTaken) {
                    possibleDuplicates.add(each.key());
                  }
                }
                if (!isTaken && step.values() != null) {
                  rows.put(step.key(), step.values());
                }
              }
              return read(possibleDuplicates)
                  .thenCompose(
                      found -> writer.apply(change, deferExistingKeys(change.changes(), found)));
            });
  }

  private void apply(Step step, Map<Bytes, Object[]> rows, RowChange change) {
    switch (step.action()) {
      case DELETE -> change.delete(step.key(), rows.remove(step.key()));
      case REPLACE -> {
        Object[] before = rows.get(step.key());
        change.replace(step.key(), before, codec.withHiddenOf(before, step.values()));
      }
      case UPSERT -> {
        Object[] before = rows.get(step.key());
        if (before == null) {
          keys.requireExplicitKeyAllowed(step.values());
        }
        change.replace(step.key(), before, step.values());
      }
      case INSERT -> change.insert(step.key(), step.values(), step.keyIsNew());
    }
  }

  private CompletableFuture<Map<Bytes, Bytes>> read(Set<Bytes> wanted) {
    return wanted.isEmpty()
        ? CompletableFuture.completedFuture(Map.of())
        : transaction.batchGetForWrite(wanted.stream().sorted().toList());
  }

  /**
   * Converts each write to an existing key into {@code INSERT_ONCE_DELETED}, which is valid only if
   * another edit of the statement deletes that key.
   */
  private static List<KeyChange> deferExistingKeys(
      List<KeyChange> changes, Map<Bytes, Bytes> found) {
    return changes.stream()
        .map(
            change ->
                found.containsKey(change.key())
                        && (change.kind() == Kind.INSERT || change.kind() == Kind.PUT)
                    ? new KeyChange(Kind.INSERT_ONCE_DELETED, change.key(), change.value())
                    : change)
        .toList();
  }
}
