package io.arrowraft.catalog.grants;

import static io.arrowraft.catalog.grants.Privileges.ALTER;
import static io.arrowraft.catalog.grants.Privileges.CREATE;
import static io.arrowraft.catalog.grants.Privileges.DELETE;
import static io.arrowraft.catalog.grants.Privileges.DROP;
import static io.arrowraft.catalog.grants.Privileges.INSERT;
import static io.arrowraft.catalog.grants.Privileges.SELECT;
import static io.arrowraft.catalog.grants.Privileges.UPDATE;

import io.arrowraft.catalog.grants.Privileges.Scope;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.security.GrantAuthority.Denial;
import io.arrowraft.runtime.security.KeyAccess;
import io.arrowraft.runtime.security.KeyAccess.Kind;
import io.arrowraft.table.TableName;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.MatchResult;

/** Checks the accesses of one request against a restricted user's grants. Throws {@link Denial}. */
final class KeyRules {
  /** Position of the letter that distinguishes rows from index entries, after {@code t{id}_}. */
  private static final int KIND_POSITION = TableKeys.PREFIX_LENGTH - 1;

  private final Privileges user;
  private final TableOwners owners;
  private final Map<Bytes, Denial> mustBeNew = new HashMap<>();
  private final Map<Scope, Denial> overwriteDenials = new HashMap<>();
  private final List<KeyAccess> catalogWrites = new ArrayList<>();

  private final Set<TableOwners.Reservation> staged = new LinkedHashSet<>();
  private final Set<Long> retiredReads = new LinkedHashSet<>();

  KeyRules(Privileges user, TableOwners owners) {
    this.user = user;
    this.owners = owners;
  }

  /** Returns the keys that the user may create but not overwrite. */
  Map<Bytes, Denial> mustBeNew() {
    return mustBeNew;
  }

  /** Returns the ids whose keys were permitted only because they are the user's staging tables. */
  Set<TableOwners.Reservation> staged() {
    return staged;
  }

  /** Returns the ids of the dropped or replaced tables whose data the request reads. */
  Set<Long> retiredReads() {
    return retiredReads;
  }

  /** Returns the writes that {@link CatalogWrites} still has to check. */
  List<KeyAccess> catalogWrites() {
    return catalogWrites;
  }

  /** Returns whether a key is free of data that the user may not read. */
  static boolean isVisible(Privileges user, TableOwners owners, Bytes key) {
    KeyAccess read = KeyAccess.of(Kind.READ, key);
    if (read.overlaps(CatalogKey.ALL)) {
      return CatalogKey.of(read).isPresent();
    }
    OptionalLong id = TableKeys.tableIdOf(key.unsafeArray());
    Optional<TableName> table =
        id.isEmpty() || owners.retired().containsKey(id.getAsLong())
            ? Optional.empty()
            : Optional.ofNullable(owners.names().get(id.getAsLong()));
    return user.has(table.map(Scope::of).orElse(Scope.CLUSTER), SELECT);
  }

  void check(KeyAccess access) {
    if (access.kind() == Kind.NONE) {
      return;
    }
    if (access.kind() == Kind.UNCONFINED) {
      throw user.notAdministrator("for requests that are not confined to tables");
    }
    if (access.overlaps(CatalogKey.ALL)) {
      checkCatalog(access);
      return;
    }
    OptionalLong id = TableKeys.tableIdOf(access.key().unsafeArray());
    if (id.isEmpty() || !access.isWithin(KeyRange.prefix(TableKeys.tablePrefix(id.getAsLong())))) {
      checkRow(Scope.CLUSTER, access);
      return;
    }
    byte kind = access.key().length() > KIND_POSITION ? access.key().at(KIND_POSITION) : 0;
    Optional<TableOwners.Reservation> own =
        owners.staged(id.getAsLong()).filter(each -> each.user().equals(user.user()));
    if (own.isPresent()) {
      // A staging table has only the rows that its user has written.
      Scope scope = Scope.of(own.get().name());
      staged.add(own.get());
      if (isWrite(access) && (kind == 'r' || kind == 'i')) {
        user.requireAny(scope, INSERT);
      } else {
        user.requireAny(scope, INSERT, CREATE, DELETE, DROP);
      }
      return;
    }
    TableName name = owners.names().get(id.getAsLong());
    Scope scope = name == null ? Scope.CLUSTER : Scope.of(name);
    noteRead(id.getAsLong(), access);
    if (kind == 'i' && isWrite(access)) {
      // Changes of rows and index builds write index entries.
      if (access.kind() == Kind.DELETE) {
        user.requireAny(scope, DELETE, UPDATE, ALTER);
      } else {
        user.requireAny(scope, INSERT, ALTER);
      }
    } else {
      checkRow(scope, access);
    }
  }

  private void noteRead(long tableId, KeyAccess access) {
    if (access.kind() == Kind.READ
        && owners.retired().containsKey(tableId)
        && !user.has(Scope.CLUSTER, SELECT)) {
      retiredReads.add(tableId);
    }
  }

  private void checkRow(Scope scope, KeyAccess access) {
    switch (access.kind()) {
      case READ, READ_FLUSHED -> user.requireAny(scope, SELECT);
      case CHECK_STATUS, SPLIT -> user.requireAny(scope, SELECT, UPDATE, INSERT, DELETE, ALTER);
      case LIST_LOCKS -> user.requireAny(scope, SELECT, ALTER, DELETE, DROP, CREATE);
      case LOCK -> user.requireAny(scope, UPDATE, INSERT, DELETE, ALTER);
      case DELETE -> user.requireAny(scope, DELETE);
      case INSERT -> user.requireAny(scope, INSERT);
      case PUT, OVERWRITE -> {
        // The request does not show whether the row exists.
        user.requireAny(scope, INSERT);
        if (access.kind() == Kind.OVERWRITE) {
          user.requireAny(scope, UPDATE, DELETE);
        } else if (!user.has(scope, UPDATE) && !user.has(scope, DELETE)) {
          mustBeNew.put(
              access.key(),
              overwriteDenials.computeIfAbsent(scope, any -> user.lacks(scope, UPDATE, "")));
        }
      }
      case NONE, UNCONFINED -> throw new IllegalArgumentException(access.kind() + " has no keys");
    }
  }

  private void checkCatalog(KeyAccess access) {
    CatalogKey kind = CatalogKey.of(access).orElseThrow(this::protectedKey);
    if (access.kind() == Kind.CHECK_STATUS) {
      return; // Any of these keys can be the primary key of a lock that the user encounters.
    }
    boolean reads = !isWrite(access) && access.kind() != Kind.LOCK;
    if (kind == CatalogKey.WRITE_SET) {
      checkWriteSet(access);
    } else if (kind == CatalogKey.IMPORT_MARKER) {
      if (!reads) {
        user.requireWriterIn("");
      }
      if (isWrite(access)) {
        catalogWrites.add(access);
      }
    } else if (kind == CatalogKey.STATISTICS) {
      // Statistics contain values of the table's columns.
      if (!access.end().equals(access.key().next())) {
        throw protectedKey();
      }
      Scope table = tableOf(kind, access);
      user.requireAny(table, SELECT);
      noteRead(tableIdOf(kind, access), access);
      if (!reads) {
        user.requireAny(table, INSERT);
      }
    } else if (kind == CatalogKey.BACKFILL_PART && reads) {
      // A progress record contains keys of rows.
      user.requireAny(tableOfParts(access), SELECT);
      noteRead(tableIdOf(kind, access), access);
    } else if (!reads) {
      checkCatalogWrite(kind, access);
    }
  }

  private void checkWriteSet(KeyAccess access) {
    byte[] suffix = CatalogKey.WRITE_SET.suffixOf(access.key());
    OptionalLong id = TableKeys.tableIdOf(suffix);
    Scope scope = Scope.CLUSTER;
    if (id.isPresent()) {
      int prefix = access.key().length() - suffix.length + TableKeys.tablePrefix(0).length;
      if (access.isWithin(KeyRange.prefix(Arrays.copyOf(access.key().unsafeArray(), prefix)))) {
        scope = scopeOf(id.getAsLong());
      }
    }
    user.requireAny(scope, INSERT, UPDATE, DELETE);
    if (access.kind() == Kind.READ) {
      // The records of another user's transaction list the keys of its rows.
      user.requireAny(scope, SELECT);
    }
  }

  /** Returns the table to which all accessed progress records belong. */
  private Scope tableOfParts(KeyAccess access) {
    long id = tableIdOf(CatalogKey.BACKFILL_PART, access);
    if (!access.isWithin(KeyRange.prefix(MetaKeys.fillParts(id).unsafeArray()))) {
      throw protectedKey();
    }
    return scopeOf(id);
  }

  private void checkCatalogWrite(CatalogKey kind, KeyAccess access) {
    MatchResult parts = kind.parse(access.key()).orElseThrow(this::protectedKey);
    switch (kind) {
      case ROW_IDS, STREAM_MARKER -> {
        user.requireAny(tableOf(kind, access), INSERT, UPDATE, DELETE, DROP, CREATE);
        if (kind == CatalogKey.ROW_IDS && isWrite(access)) {
          catalogWrites.add(access);
        }
      }
      case BACKFILL_PART -> {
        user.requireAny(tableOf(kind, access), ALTER, DELETE, DROP);
        if (isWrite(access)) {
          catalogWrites.add(access);
        }
      }

      case TABLE_IDS, REPAIRED_RECOVERY -> throw protectedKey();
      default -> {
        if (isWrite(access)) {
          catalogWrites.add(access);
        } else if (parts.groupCount() == 2) {
          user.requireAny(new Scope(parts.group(1), parts.group(2)), ALTER, CREATE, DROP, DELETE);
        } else {
          user.requireWriterIn(kind == CatalogKey.NAMESPACE ? parts.group(1) : "");
        }
      }
    }
  }

  private Scope tableOf(CatalogKey kind, KeyAccess access) {
    return scopeOf(tableIdOf(kind, access));
  }

  private long tableIdOf(CatalogKey kind, KeyAccess access) {
    return Long.parseLong(kind.parse(access.key()).orElseThrow(this::protectedKey).group(1));
  }

  private Scope scopeOf(long tableId) {
    return owners.name(tableId).map(Scope::of).orElse(Scope.CLUSTER);
  }

  private Denial protectedKey() {
    return user.notAdministrator("to access the users or other protected keys of the catalog");
  }

  static boolean isWrite(KeyAccess access) {
    return switch (access.kind()) {
      case INSERT, PUT, OVERWRITE, DELETE -> true;
      case READ, READ_FLUSHED, LIST_LOCKS, CHECK_STATUS, SPLIT, LOCK, NONE, UNCONFINED -> false;
    };
  }
}
