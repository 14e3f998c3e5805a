package io.arrowraft.client;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.bulk.ImportOptions;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Loads any number of rows into a {@linkplain Table#loader table}, or pairs into the {@linkplain
 * RawKeys#loader raw keys}, with limited memory. Immutable: each option returns a modified copy.
 *
 * <p>By default, rows are inserted in concurrent transactions of up to 5,000 rows, and the table
 * remains fully usable. A load is not atomic: after a failure, the items loaded so far remain.
 *
 * <pre>{@code
 * long count = items.loader().onProgress(System.out::println).load(stream);
 * }</pre>
 *
 * @param <T> the type of the items
 */
public final class Loader<T> {
  /** The destination of a load. */
  interface Target<T> {
    /** Loads the items of a feed, and returns their number. */
    long load(LoadFeed<T> feed, Optional<ImportOptions> importing);
  }

  private final Waits waits;
  private final Target<T> target;
  private final Optional<ImportOptions> importing;
  private final LongConsumer progress;

  Loader(Waits waits, Target<T> target) {
    this(waits, target, Optional.empty(), count -> {});
  }

  private Loader(
      Waits waits, Target<T> target, Optional<ImportOptions> importing, LongConsumer progress) {
    this.waits = waits;
    this.target = target;
    this.importing = importing;
    this.progress = progress;
  }

  /**
   * Imports the items as sorted files, bypassing transactions and the Raft log. This is several
   * times faster, under these conditions:
   *
   * <ul>
   *   <li>A table must be empty, or the load fails with {@link ErrorCode#KEY_EXISTS}. After a
   *       failure, truncate the table and start again.
   *   <li>No other client may write to the table or key range, or change the schema, until the load
   *       returns. Readers may see any subset of the items until then.
   *   <li>Rows must supply their primary key, unless the table has none.
   * </ul>
   *
   * <p>The items are sorted first, in memory up to 256 MiB and in temporary files beyond that.
   */
  public Loader<T> asImport() {
    return new Loader<>(waits, target, Optional.of(ImportOptions.defaults()), progress);
  }

  /**
   * Same as {@link #asImport}, for items that are in ascending key order. They are not sorted again
   * unless the table has indexes. An item that is out of order then fails the load.
   */
  public Loader<T> asSortedImport() {
    return new Loader<>(
        waits, target, Optional.of(ImportOptions.defaults().ofSortedPairs()), progress);
  }

  /** Reports the number of items stored so far to {@code listener}, on the calling thread. */
  public Loader<T> onProgress(LongConsumer listener) {
    return new Loader<>(waits, target, importing, listener);
  }

  /** Loads the items of a collection, and returns their number. */
  public long load(Iterable<? extends T> items) {
    return load(items.iterator());
  }

  /** Loads the items of a stream without closing it, and returns their number. */
  public long load(Stream<? extends T> items) {
    return load(items.iterator());
  }

  /**
   * Loads the items of an iterator, and returns their number. The iterator runs on the calling
   * thread and may block. If it throws, the load stops and the exception propagates.
   */
  public long load(Iterator<? extends T> items) {
    waits.requireMayBlock();
    return target.load(new LoadFeed<>(waits, items, progress), importing);
  }
}
