package io.arrowraft.catalog.grants;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.security.KeyAccess;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The kinds of catalog keys that users without the ADMIN privilege can access. */
enum CatalogKey {
  NAMESPACE("namespace/", "([^/]+)"),
  NAME_GUARD("name-guard/", "[^/]+"),
  /** The child is absent from the start of a scan. */
  BACK_REFERENCE("referenced/", "([^/]+/[^/]*)"),
  TABLE("table/", "([^/]+)/([^/]+)"),
  VIEW("view/", "([^/]+)/([^/]+)"),
  DROPPED_NAME("dropped/", "([^/]+)/([^/]+)"),
  JOB("job/", "([0-9a-f]{16})"),
  ENDED_JOB("ended-job/", "([0-9a-f]{16})"),
  /** The part number is absent from the start of a scan. */
  BACKFILL_PART("fill/", "([1-9][0-9]{0,17})/([0-9a-f]{16})/([0-9a-f]{8})?"),
  DELETE_RANGE_TASK("reclaim/", "([0-9a-f]{16})"),

  TABLE_IDS("counter/table-id", ""),
  REPAIRED_RECOVERY("counter/repaired-recovery", ""),
  ROW_IDS("counter/row-id/", "([1-9][0-9]{0,17})"),
  STATISTICS("statistics/", "([1-9][0-9]{0,17})"),
  STREAM_MARKER("stream-marker/", "([1-9][0-9]{0,17})/.*"),

  IMPORT_MARKER("import/", ".*"),
  /** The records of a distributed transaction, which continue with the prefix of its table. */
  WRITE_SET("write/", ".*");

  static final KeyRange ALL = KeyRange.prefix(MetaKeys.all().unsafeArray());

  private final KeyRange range;
  private final Pattern rest;

  CatalogKey(String prefix, String rest) {
    Bytes start = Bytes.ofUtf8(MetaKeys.all().toUtf8() + prefix);
    this.range = rest.isEmpty() ? KeyRange.point(start) : KeyRange.prefix(start.unsafeArray());
    this.rest = Pattern.compile(rest, Pattern.DOTALL);
  }

  /** Returns the kind that all accessed keys have, if there is one. */
  static Optional<CatalogKey> of(KeyAccess access) {
    return Arrays.stream(values()).filter(kind -> access.isWithin(kind.range)).findFirst();
  }

  byte[] suffixOf(Bytes key) {
    return Arrays.copyOfRange(key.unsafeArray(), range.start().length(), key.length());
  }

  /**
   * Returns the names or ids in a key, or empty if no client would write this key. Two different
   * keys must never decode to the same name, so invalid UTF-8 is rejected.
   */
  Optional<MatchResult> parse(Bytes key) {
    Bytes suffix = Bytes.wrap(suffixOf(key));
    Matcher parts = rest.matcher(suffix.toUtf8());
    return Bytes.ofUtf8(suffix.toUtf8()).equals(suffix) && parts.matches()
        ? Optional.of(parts.toMatchResult())
        : Optional.empty();
  }
}
