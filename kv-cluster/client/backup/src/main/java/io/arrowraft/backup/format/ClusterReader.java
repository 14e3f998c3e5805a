package io.arrowraft.backup.format;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Reads key ranges from a cluster in key order, prefetching the next page while the current one is
 * processed. Its iterators block the calling thread.
 *
 * @param eachPage called on that thread for each page
 */
public record ClusterReader(AsyncClient client, Runnable eachPage) {
  private static final int PAGE_PAIRS = 1024;

  /**
   * An entry read from the cluster.
   *
   * @param growth 1 if the key was inserted, -1 if it was deleted, otherwise 0
   */
  public record Found(FileFormat.Entry entry, int growth) {
    static Found of(CommittedChange change) {
      return new Found(
          new FileFormat.Entry(change.key(), change.value()),
          (change.value().isPresent() ? 1 : 0) - (change.previous().isPresent() ? 1 : 0));
    }

    static Found of(KeyValue pair) {
      return new Found(new FileFormat.Entry(pair.key(), Optional.of(pair.value())), 1);
    }
  }

  /** Returns the parts of the ranges at or after {@code key}. */
  public static List<KeyRange> from(Bytes key, List<KeyRange> ranges) {
    return ranges.stream()
        .flatMap(range -> range.intersection(new KeyRange(key, Bytes.EMPTY)).stream())
        .toList();
  }

  /** Scans the transactional pairs whose keys start with a prefix. */
  public Iterator<KeyValue> scanPrefix(Bytes prefix, Timestamp at) {
    return scan(
        List.of(KeyRange.prefix(prefix.unsafeArray())),
        range -> client.snapshotAt(at).scan(range, PAGE_PAIRS),
        pair -> pair);
  }

  /**
   * Computes the digest of the transactional keys with a key-only scan.
   *
   * @param eachKey receives the length of each key
   */
  public KeyDigest digest(List<KeyRange> ranges, Timestamp at, LongConsumer eachKey) {
    Iterator<Bytes> keys =
        scan(
            ranges,
            range -> client.snapshotAt(at).scan(range.withoutValues(), PAGE_PAIRS),
            KeyValue::key);
    KeyDigest digest = KeyDigest.EMPTY;
    while (keys.hasNext()) {
      Bytes key = keys.next();
      digest = digest.plus(key, 1);
      eachKey.accept(key.length());
    }
    return digest;
  }

  /**
   * Scans all pairs of a part. Raw pairs are not versioned, so they reflect the time at which their
   * page is read.
   */
  public Iterator<Found> scanAll(PartId part, List<KeyRange> ranges, Timestamp at) {
    return part.equals(PartId.RAW)
        ? scan(
            ranges,
            range ->
                client.raw().scan(range, SavedRawPair.IN_FLIGHT_MAX).thenCompose(this::withExpiry),
            Found::of)
        : new Pages<>(
            ranges.stream()
                .map(range -> ChangeRange.state(range.start(), range.end(), at))
                .toList(),
            this::page);
  }

  /** Adds expiry times to a page of raw pairs, omitting pairs that no longer exist. */
  private CompletableFuture<ScanPage> withExpiry(ScanPage page) {
    CompletableFuture<Timestamp> time = client.timestamp();
    List<CompletableFuture<Optional<KeyValue>>> lookups =
        page.pairs().stream().map(pair -> withExpiry(pair, time)).toList();
    return CompletableFuture.allOf(lookups.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done ->
                new ScanPage(
                    lookups.stream()
                        .flatMap(saved -> saved.getNow(Optional.empty()).stream())
                        .toList(),
                    page.continuation()));
  }

  private CompletableFuture<Optional<KeyValue>> withExpiry(
      KeyValue pair, CompletableFuture<Timestamp> time) {
    return client
        .raw()
        .getKeyTtl(pair.key())
        .thenCombine(
            time, (found, now) -> found.map(ttl -> SavedRawPair.of(pair, ttl, now).encode()));
  }

  /** Returns the last change of each key between two timestamps. */
  public Iterator<Found> changes(List<KeyRange> ranges, Timestamp after, Timestamp upTo) {
    return new Pages<>(
        ranges.stream()
            .map(
                range ->
                    ChangeRange.of(range.start(), range.end(), after, upTo)
                        .newestOnes()
                        .withPreviousValues())
            .toList(),
        this::page);
  }

  private CompletableFuture<Page<ChangeRange, Found>> page(ChangeRange range) {
    return client
        .transactions()
        .changes(range)
        .thenApply(
            page ->
                new Page<>(
                    page.changes().stream()
                        .filter(
                            change -> change.value().isPresent() || change.previous().isPresent())
                        .map(Found::of)
                        .toList(),
                    page.rest()));
  }

  private <T> Iterator<T> scan(
      List<KeyRange> ranges,
      Function<ScanRange, CompletableFuture<ScanPage>> scan,
      Function<KeyValue, T> item) {
    return new Pages<ScanRange, T>(
        ranges.stream().map(range -> ScanRange.of(range.start(), range.end())).toList(),
        range ->
            scan.apply(range)
                .thenApply(
                    page ->
                        new Page<>(
                            page.pairs().stream().map(item).toList(),
                            page.continuation().map(range::continuedAt))));
  }

  private record Page<R, T>(List<T> items, Optional<R> rest) {}

  private final class Pages<R, T> implements Iterator<T> {
    private final Deque<R> left;
    private final Function<R, CompletableFuture<Page<R, T>>> read;
    private Optional<CompletableFuture<Page<R, T>>> nextPage;
    private Iterator<T> items = Collections.emptyIterator();

    Pages(List<R> ranges, Function<R, CompletableFuture<Page<R, T>>> read) {
      this.left = new ArrayDeque<>(ranges);
      this.read = read;
      this.nextPage = Optional.ofNullable(left.poll()).map(read);
    }

    @Override
    public boolean hasNext() {
      while (!items.hasNext() && nextPage.isPresent()) {
        Page<R, T> page = client.await(nextPage.get());
        nextPage = page.rest().or(() -> Optional.ofNullable(left.poll())).map(read);
        items = page.items().iterator();
        eachPage.run();
      }
      return items.hasNext();
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return items.next();
    }
  }
}
