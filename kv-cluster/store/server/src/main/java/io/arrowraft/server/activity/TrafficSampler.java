package io.arrowraft.server.activity;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.activity.RangeTraffic;
import io.arrowraft.proto.activity.TrafficInterval;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.server.slowlog.RequestFields;
import io.arrowraft.table.row.KeyOwner;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * Measures a store's traffic by key range, in intervals of ten seconds.
 *
 * <p>The counters of a region cannot name a hot table, because small tables share a region. This
 * class therefore inspects the keys of a random sample of the requests, about 200 per second, and
 * attributes them to the intersection of their region with their table or index. The rows that
 * plans scan are counted exactly, also on learners and in column chunks.
 */
public final class TrafficSampler {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private static final int INTERVALS_KEPT = 6;
  private static final int SAMPLES_PER_INTERVAL = 2048;
  private static final int KEYS_PER_SAMPLE = 8;

  /** Beyond this many ranges in an interval, traffic is attributed to whole tables and indexes. */
  private static final int RANGES_MAX = 8192;

  private static final Set<String> READS =
      Set.of("KvGet", "KvBatchGet", "KvScan", "RawGet", "RawBatchGet", "RawScan", "RawBatchScan");

  /** A transaction's write counts once, at its prewrite. */
  private static final Set<String> WRITES =
      Set.of(
          "KvPrewrite",
          "KvFlush",
          "RawPut",
          "RawBatchPut",
          "RawDelete",
          "RawBatchDelete",
          "RawCompareAndSwap");

  private enum Kind {
    READ,
    WRITE,
    SCAN
  }

  private record Interval(long startMillis, Map<KeyRange, long[]> counts) {}

  private final LongFunction<Optional<Region>> regions;
  private final TimeSource time;
  private final RandomGenerator random;

  /** Oldest first. Only the last one is still changing. */
  private final Deque<Interval> intervals = new ArrayDeque<>();

  /** Requests until the next sample. Updated without the lock: a lost update skips one request. */
  private int countdown;

  /** The average distance between samples, and thus the number of requests that one stands for. */
  private int stride = 1;

  private int samples;
  private long requests;

  /**
   * Creates a sampler.
   *
   * @param regions returns the region with an id, if it has a replica on this store
   */
  public TrafficSampler(
      LongFunction<Optional<Region>> regions, TimeSource time, RandomGenerator random) {
    this.regions = regions;
    this.time = time;
    this.random = random;
  }

  /** Wraps the handler of a method so that its requests are sampled, if it reads or writes keys. */
  public <Q, R> RpcService.UnaryHandler<Q, R> watch(
      RpcMethod<Q, R> method, RpcService.UnaryHandler<Q, R> handler) {
    String name = method.name();
    if (!READS.contains(name) && !WRITES.contains(name)) {
      return handler;
    }
    return (request, call) -> {
      CompletionStage<R> response = handler.handle(request, call);
      if (--countdown <= 0) {
        int weight = takeSample();
        response.thenAccept(result -> record(name, (Message) request, (Message) result, weight));
      }
      return response;
    };
  }

  private synchronized int takeSample() {
    current();
    int weight = stride;
    requests += weight;
    if (++samples % (2 * SAMPLES_PER_INTERVAL) == 0) {
      stride *= 2;
    }
    // A fixed distance would always hit the same step of a repetitive transaction.
    countdown = 1 + random.nextInt(2 * stride - 1);
    return weight;
  }

  private synchronized void record(String method, Message request, Message response, int weight) {
    if (RequestFields.hasRegionError(response)) {
      return;
    }
    List<ByteString> keys = RequestFields.keys(method.endsWith("Scan") ? response : request);
    if (keys.isEmpty()) {
      return;
    }
    boolean raw = method.startsWith("Raw");
    KeyRange region = rangeOf(RequestFields.context(request).getRegionId(), raw);
    // Splits the keys into equal parts, and lets a random key stand for each.
    int parts = Math.min(keys.size(), KEYS_PER_SAMPLE);
    for (int part = 0; part < parts; part++) {
      int from = part * keys.size() / parts;
      int count = (part + 1) * keys.size() / parts - from;
      byte[] key = keys.get(from + random.nextInt(count)).toByteArray();
      KeyOwner owner = raw ? KeyOwner.NONE : KeyOwner.of(key);
      add(
          region,
          owner.equals(KeyOwner.NONE) ? aroundTables(key) : owner.range(),
          READS.contains(method) ? Kind.READ : Kind.WRITE,
          (long) count * weight);
    }
  }

  /** Counts the rows that a plan has scanned in a region. */
  synchronized void onScan(long regionId, KeyOwner owner, long rows) {
    if (rows > 0) {
      add(rangeOf(regionId, false), owner.range(), Kind.SCAN, rows);
    }
  }

  private KeyRange rangeOf(long regionId, boolean raw) {
    return regions
        .apply(regionId)
        .map(
            region ->
                new KeyRange(bound(region.getStartKey(), raw), bound(region.getEndKey(), raw)))
        .orElse(KeyRange.ALL);
  }

  private static Bytes bound(ByteString regionKey, boolean raw) {
    Bytes bound = Bytes.wrap(regionKey.toByteArray());
    return RequestFields.truncated(
        raw || bound.isEmpty() ? bound : Memcomparable.lowerBound(bound));
  }

  /** Adds to the part of a region that is in {@code whole}, the range of a table or index. */
  private void add(KeyRange region, KeyRange whole, Kind kind, long count) {
    Map<KeyRange, long[]> counts = current().counts();
    // The intersection is empty if the region has split since the request.
    KeyRange range = region.intersection(whole).orElse(whole);
    if (counts.size() >= RANGES_MAX && !counts.containsKey(range)) {
      range = whole;
    }
    if (counts.size() < 2 * RANGES_MAX || counts.containsKey(range)) {
      counts.computeIfAbsent(range, absent -> new long[Kind.values().length])[kind.ordinal()] +=
          count;
    }
  }

  /** Returns the keys below or above all tables, so that a key's range overlaps no table. */
  private static KeyRange aroundTables(byte[] key) {
    Bytes tables = Bytes.wrap(TableKeys.tablePrefix(0));
    return Bytes.wrap(key).compareTo(tables) < 0
        ? new KeyRange(Bytes.EMPTY, tables)
        : new KeyRange(Bytes.wrap(TableKeys.tablePrefix(Long.MAX_VALUE)), Bytes.EMPTY);
  }

  private Interval current() {
    long now = time.wallMillis();
    long start = now - now % INTERVAL.toMillis();
    if (intervals.isEmpty() || intervals.getLast().startMillis() != start) {
      // Later intervals exist only if the clock has been set back.
      intervals.removeIf(
          interval ->
              interval.startMillis() >= start
                  || interval.startMillis() < start - INTERVALS_KEPT * INTERVAL.toMillis());
      intervals.addLast(new Interval(start, new LinkedHashMap<>()));
      stride = (int) Math.max(1, requests / SAMPLES_PER_INTERVAL);
      countdown = random.nextInt(stride) + 1;
      requests = 0;
      samples = 0;
    }
    return intervals.getLast();
  }

  /** Returns the completed intervals that start at or after a time, oldest first. */
  public List<TrafficInterval> list(long fromMillis) {
    List<Interval> completed;
    synchronized (this) {
      long open = current().startMillis();
      completed =
          intervals.stream()
              .filter(each -> each.startMillis() >= fromMillis && each.startMillis() < open)
              .filter(each -> !each.counts().isEmpty())
              .toList();
    }
    return completed.stream().map(TrafficSampler::toProto).toList();
  }

  private static TrafficInterval toProto(Interval interval) {
    TrafficInterval.Builder traffic =
        TrafficInterval.newBuilder().setStartMs(interval.startMillis());
    interval
        .counts()
        .forEach(
            (range, counts) ->
                traffic.addRanges(
                    RangeTraffic.newBuilder()
                        .setStartKey(ByteString.copyFrom(range.start().unsafeArray()))
                        .setEndKey(ByteString.copyFrom(range.end().unsafeArray()))
                        .setKeysRead(counts[Kind.READ.ordinal()])
                        .setKeysWritten(counts[Kind.WRITE.ordinal()])
                        .setRowsScanned(counts[Kind.SCAN.ordinal()])));
    return traffic.build();
  }
}
