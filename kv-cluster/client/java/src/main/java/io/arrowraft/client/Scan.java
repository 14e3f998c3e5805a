package io.arrowraft.client;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A scan of rows or keys in key order. Immutable and reusable: each call of {@link #stream}, {@link
 * #list}, {@link #first} or {@link #page(int)} executes it.
 *
 * @param <T> the type of the items
 */
public sealed class Scan<T> permits RowScan {
  private static final int FIRST_BATCH = 128;
  private static final int BATCH_MAX = 1024;

  private final Supplier<Cursor<T>> cursors;
  final boolean descending;
  final long limit;

  Scan(Supplier<Cursor<T>> cursors) {
    this(cursors, false, Long.MAX_VALUE);
  }

  Scan(Supplier<Cursor<T>> cursors, boolean descending, long limit) {
    if (limit < 0) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, "The limit of a scan must be at least 0, but is " + limit);
    }
    this.cursors = cursors;
    this.descending = descending;
    this.limit = limit;
  }

  /** Returns a scan of the same range, from the highest key to the lowest. */
  public Scan<T> descending() {
    return new Scan<>(cursors, true, limit);
  }

  /** Returns a scan that stops after {@code count} items. */
  public Scan<T> limit(long count) {
    return new Scan<>(cursors, descending, count);
  }

  /**
   * Returns the items as a sequential stream, which fetches them in batches as it is consumed. It
   * holds no resources on the servers, so closing it is optional.
   *
   * <p>Within a transaction, later batches reflect the writes that the transaction makes meanwhile.
   * Use {@link #list} if it inserts into the scanned range or updates primary keys.
   */
  public final Stream<T> stream() {
    return StreamSupport.stream(new Items(cursors.get()), false);
  }

  /** Returns all items, which must fit in memory. */
  public final List<T> list() {
    return stream().toList();
  }

  /** Returns the first item, or empty if there is none. */
  public final Optional<T> first() {
    return limit(Math.min(limit, 1)).stream().findFirst();
  }

  /**
   * Returns the first page. Every page except the last has {@code size} items, or one more if a
   * pessimistic transaction sees two rows with the last key of a unique index.
   */
  public final Page<T> page(int size) {
    return page(size, null);
  }

  /**
   * Returns the page that follows an earlier page of an equal scan, in this or another process. A
   * token never extends the scan's range, so it may come from an untrusted source. Pages are
   * consistent with each other only if their scans read the same snapshot.
   *
   * @param token the {@link Page#next} of the earlier page, or null for the first page
   * @throws InvalidRequestException if the token belongs to another table, index or direction
   */
  public final Page<T> page(int size, @Nullable String token) {
    if (size < 1) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, "The size of a page must be at least 1, but is " + size);
    }
    Optional<PageToken> start =
        Optional.ofNullable(token).map(text -> PageToken.parse(text, descending));
    long left = limit - start.map(PageToken::returned).orElse(0L);
    long wanted = Math.min(size, left);
    Optional<Bytes> key = start.map(PageToken::key);
    Cursor<T> cursor = cursors.get();
    List<T> items = new ArrayList<>();
    while (items.size() < wanted) {
      Cursor.Batch<T> batch = cursor.fetch(descending, key, (int) (wanted - items.size()));
      items.addAll(batch.items());
      key = batch.continuation();
      if (key.isEmpty()) {
        break;
      }
    }
    if (items.size() >= left || key.isEmpty() || !cursor.hasMore(descending, key.get())) {
      return new Page<>(atMost(left, items), Optional.empty());
    }
    PageToken next = new PageToken(descending, limit - left + items.size(), key.get());
    return new Page<>(items, Optional.of(next.text()));
  }

  private static <T> List<T> atMost(long count, List<T> items) {
    return items.size() <= count ? items : items.subList(0, (int) Math.max(0, count));
  }

  /** Does not split, because a transaction must stay on the thread that consumes the stream. */
  private final class Items implements Spliterator<T> {
    private final Cursor<T> cursor;
    private Iterator<T> fetched = Collections.emptyIterator();
    private Optional<Bytes> continuation = Optional.empty();
    private long left = limit;
    private int batchSize;

    Items(Cursor<T> cursor) {
      this.cursor = cursor;
      this.batchSize = cursor.needsSingleBatch() ? Integer.MAX_VALUE : FIRST_BATCH;
    }

    @Override
    public boolean tryAdvance(Consumer<? super T> action) {
      while (!fetched.hasNext()) {
        if (left == 0) {
          return false;
        }
        Cursor.Batch<T> batch =
            cursor.fetch(descending, continuation, (int) Math.min(left, batchSize));
        List<T> items = atMost(left, batch.items());
        fetched = items.iterator();
        continuation = batch.continuation();
        left = continuation.isEmpty() ? 0 : left - items.size();
        batchSize = (int) Math.min(2L * batchSize, BATCH_MAX);
      }
      action.accept(fetched.next());
      return true;
    }

    @Override
    public @Nullable Spliterator<T> trySplit() {
      return null;
    }

    @Override
    public long estimateSize() {
      return Long.MAX_VALUE;
    }

    @Override
    public int characteristics() {
      return ORDERED | NONNULL;
    }
  }
}
