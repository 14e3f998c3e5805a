package io.arrowraft.rows;

import io.arrowraft.client.data.Row;
import io.arrowraft.keys.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Determines the keys of new rows, either from their primary key values or from generated ids. */
public final class RowKeys {
  private final TableView view;
  private final RowCodec codec;
  private final RowIds rowIds;
  private final IdentityColumns identities;

  public RowKeys(TableView view, RowCodec codec, RowIds rowIds) {
    this.view = view;
    this.codec = codec;
    this.rowIds = rowIds;
    this.identities = view.identities();
  }

  /**
   * A row with its key.
   *
   * @param keyIsNew whether the key is guaranteed not to exist yet
   */
  public record Keyed(Bytes key, Object[] values, boolean keyIsNew) {}

  /**
   * Assigns keys and identity values to new rows.
   *
   * @param startTs start timestamp of the inserting transaction, used to spread random ids
   */
  CompletableFuture<List<Keyed>> of(List<Row> rows, long startTs) {
    return of(rows, startTs, draft -> identities.requireAllowed(draft, false));
  }

  /** Assigns keys to rows that may already exist. The caller validates explicit identity values. */
  CompletableFuture<List<Keyed>> ofNewOrStored(List<Row> rows, long startTs) {
    return of(rows, startTs, draft -> {});
  }

  private CompletableFuture<List<Keyed>> of(
      List<Row> rows, long startTs, Consumer<Object[]> validation) {
    List<Object[]> drafts = new ArrayList<>(rows.size());
    int wanted = 0;
    long greatest = 0;
    for (Row row : rows) {
      Object[] draft = codec.draft(row);
      validation.accept(draft);
      drafts.add(draft);
      wanted += needsNumber(draft) ? 1 : 0;
      greatest = Math.max(greatest, identities.numberOf(draft));
    }
    int ids = wanted;
    return advanceCounter(greatest)
        .thenCompose(done -> ids == 0 ? CompletableFuture.completedFuture(0L) : rowIds.take(ids))
        .thenApply(first -> keyed(drafts, first, startTs));
  }

  /** Rejects an explicit key for a new row if the table always generates its keys. */
  void requireExplicitKeyAllowed(Object[] values) {
    identities.requireAllowed(values, true);
  }

  /** Returns whether a draft needs a number from the table's counter. */
  public boolean needsNumber(Object[] draft) {
    return view.hasHiddenRowId() || identities.areMissingIn(draft);
  }

  private List<Keyed> keyed(List<Object[]> drafts, long firstNumber, long startTs) {
    List<Keyed> keyed = new ArrayList<>(drafts.size());
    long next = firstNumber;
    for (Object[] draft : drafts) {
      keyed.add(keyed(draft, needsNumber(draft) ? next++ : 0, startTs));
    }
    return keyed;
  }

  /**
   * Completes a draft.
   *
   * @param number ignored unless the draft {@link #needsNumber}
   * @param seed selects the shard of an auto-random key
   */
  public Keyed keyed(Object[] draft, long number, long seed) {
    identities.fill(draft, number, seed);
    Object[] values = codec.complete(draft);
    return new Keyed(codec.key(values, number), values, view.hasHiddenRowId());
  }

  /** Advances the counter past a user-specified key, so that the key is not generated later. */
  CompletableFuture<Void> recordExplicitKey(Object[] values) {
    return advanceCounter(identities.numberOf(values));
  }

  private CompletableFuture<Void> advanceCounter(long number) {
    return number > 0 ? rowIds.skip(number) : CompletableFuture.completedFuture(null);
  }
}
