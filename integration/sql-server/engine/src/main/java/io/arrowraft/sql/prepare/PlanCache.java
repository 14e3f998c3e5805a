package io.arrowraft.sql.prepare;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.sql.bind.parameter.StatementTemplate;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlMode;
import io.arrowraft.table.TableName;
import io.micrometer.core.instrument.Gauge;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * The plans of all sessions, limited by their estimated size. Thread-safe.
 *
 * <p>A plan without pinned parameters is stored under its template. Otherwise, that entry holds the
 * pinned slots, and the plan is stored under the template and the values of those slots.
 */
final class PlanCache {
  private static final int ENTRY_BYTES = 256;

  private record Key(
      String template,
      Optional<String> database,
      Map<String, TableName> temporaryTables,
      Dialect dialect,
      ZoneId timeZone,
      String collation,
      Set<SqlMode> modes,
      List<Literal> constants) {}

  /** An entry. Its plan is null if it only says which slots are pinned. */
  private record Entry(BitSet pinned, CachedPlan plan) {}

  private final Cache<Key, Entry> entries;

  PlanCache(EngineContext engine) {
    entries =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(engine.settings().get(SqlSettings.PLAN_CACHE_SIZE))
            .weigher(PlanCache::weight)
            .build();
    Gauge.builder("arrowraft_sql_plan_cache_entries", entries, Cache::estimatedSize)
        .description("Entries in the plan cache.")
        .register(engine.meters());
  }

  private static int weight(Key key, Entry entry) {
    long bytes = ENTRY_BYTES + 4L * key.template().length();
    for (Literal constant : key.constants()) {
      Object value = constant.value();
      bytes += value instanceof UTF8String string ? 2L * string.numBytes() : 64;
      bytes += value instanceof byte[] binary ? 2L * binary.length : 0;
    }
    return (int)
        Math.min(Integer.MAX_VALUE, bytes + (entry.plan() == null ? 0 : entry.plan().bytes()));
  }

  private static Key key(StatementTemplate template, BitSet pinned, SessionState session) {
    List<Literal> constants = pinned == null ? List.of() : new ArrayList<>();
    for (int slot = 0; pinned != null && slot < template.parameters().size(); slot++) {
      SqlValue value = template.parameters().get(slot).value();
      constants.add(
          pinned.get(slot) ? new Literal(value.value(), value.type()) : Literal.TrueLiteral());
    }
    return new Key(
        template.key(),
        session.database(),
        session.temporaryTables().visible(),
        session.dialect(),
        session.timeZone(),
        session.collation(),
        session.modes(),
        constants);
  }

  /** Returns the plan for a template and its values, or null. */
  CachedPlan find(StatementTemplate template, SessionState session) {
    Entry entry = entries.getIfPresent(key(template, null, session));
    if (entry != null && entry.plan() == null) {
      BitSet pinned = entry.pinned();
      entry = entries.getIfPresent(key(template, pinned, session));
      entry = entry != null && entry.pinned().equals(pinned) ? entry : null;
    }
    return entry == null ? null : entry.plan();
  }

  /** Returns the slots that an earlier plan of a template had to pin. */
  BitSet pinned(StatementTemplate template, SessionState session) {
    Entry entry = entries.getIfPresent(key(template, null, session));
    return entry == null ? new BitSet() : (BitSet) entry.pinned().clone();
  }

  void put(StatementTemplate template, SessionState session, CachedPlan plan) {
    BitSet pinned = plan.pinned();
    if (!pinned.isEmpty()) {
      entries.put(key(template, null, session), new Entry(pinned, null));
    }
    if (plan.cacheable()) {
      entries.put(
          key(template, pinned.isEmpty() ? null : pinned, session), new Entry(pinned, plan));
    }
  }
}
