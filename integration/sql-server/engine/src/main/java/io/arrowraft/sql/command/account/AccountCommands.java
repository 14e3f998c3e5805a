package io.arrowraft.sql.command.account;

import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccount.Grant;
import io.arrowraft.catalog.user.UserAccount.PasswordHash;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.AccountName;
import io.arrowraft.sql.parser.tree.command.SecretString;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.session.StatementContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/** Implements the statements about users and grants. Each changes all its users or none. */
final class AccountCommands {

  private static final int USERS_MAX = 10_000;

  /**
   * A user and its new password.
   *
   * @param password empty for none
   */
  record Credentials(AccountName user, SecretString password) {}

  /** Prepares a change on the statement's thread, and returns the edit that applies it. */
  @FunctionalInterface
  private interface Change {
    Consumer<SortedMap<String, UserAccount>> prepare(StatementContext context);
  }

  private final AccountCache cache;
  private final Authenticator authenticator;

  AccountCommands(AccountCache cache, Authenticator authenticator) {
    this.cache = cache;
    this.authenticator = authenticator;
  }

  SqlCommand create(List<Credentials> created, boolean ifNotExists) {
    return administer(
        context -> {
          Map<String, Optional<PasswordHash>> hashes = hashes(created, context);
          return users -> {
            hashes.forEach(
                (name, hash) -> {
                  UserAccount user =
                      new UserAccount(name, Authenticator.newUserId(), hash, Set.of());
                  if (users.putIfAbsent(name, user) != null && !ifNotExists) {
                    throw SqlError.USER_OPERATION_FAILED.exception(
                        "User '%s' already exists. Use ALTER USER to change its password.", name);
                  }
                });
            if (users.size() > USERS_MAX) {
              throw SqlError.USER_OPERATION_FAILED.exception(
                  "A cluster can have at most %d users. Drop some first.", USERS_MAX);
            }
          };
        });
  }

  /** Every user may change its own password. */
  SqlCommand alter(List<Credentials> altered, boolean ifExists) {
    return command(
        session -> altered.stream().anyMatch(each -> !isSelf(each.user(), session)),
        context -> {
          Map<String, Optional<PasswordHash>> hashes = hashes(altered, context);
          return users ->
              hashes.forEach(
                  (name, hash) -> {
                    if (!ifExists || users.containsKey(name)) {
                      users.put(name, existing(users, name).withPassword(hash));
                    }
                  });
        });
  }

  private Map<String, Optional<PasswordHash>> hashes(
      List<Credentials> all, StatementContext context) {
    Map<String, Optional<PasswordHash>> hashes = new LinkedHashMap<>();
    for (Credentials each : all) {
      context.checkCancelled();
      String name = name(each.user(), context.session().user());
      if (hashes.put(name, authenticator.hash(each.password().plaintext())) != null) {
        throw SqlError.USER_OPERATION_FAILED.exception(
            "User '%s' is listed twice. Remove one of them.", name);
      }
    }
    return hashes;
  }

  SqlCommand drop(List<AccountName> dropped, boolean ifExists) {
    return administer(
        context -> {
          List<String> names = names(dropped, context);
          return users ->
              names.forEach(name -> users.remove(ifExists ? name : existing(users, name).name()));
        });
  }

  SqlCommand grant(PrivilegeClause clause, List<AccountName> grantees) {
    return administer(
        context -> {
          Set<Grant> added =
              clause.grants(clause.resolve(context, !clause.includes(Privilege.CREATE)));
          return editGrants(names(grantees, context), (name, grants) -> grants.addAll(added));
        });
  }

  /** Fails unless each listed privilege was granted on exactly this object. */
  SqlCommand revoke(PrivilegeClause clause, List<AccountName> grantees) {
    return administer(
        context -> {
          GrantScope written = clause.written(context);
          GrantScope resolved = clause.resolve(context, false);
          return editGrants(
              names(grantees, context),
              (name, grants) -> {
                // A grant that precedes its object may be spelled differently from the catalog.
                GrantScope scope = Collections.disjoint(grants, written.all()) ? resolved : written;
                Set<Grant> removed = clause.grants(scope);
                boolean granted =
                    clause.privileges().isPresent()
                        ? grants.containsAll(removed)
                        : !Collections.disjoint(grants, removed);
                if (!granted) {
                  throw SqlError.NO_SUCH_GRANT.exception(
                      "User '%s' has no such grant on %s. Revoke privileges from the object on"
                          + " which SHOW GRANTS lists them.",
                      name, scope);
                }
                grants.removeAll(removed);
              });
        });
  }

  SqlCommand revokeEverything(List<AccountName> grantees) {
    return administer(
        context -> editGrants(names(grantees, context), (name, grants) -> grants.clear()));
  }

  private static Consumer<SortedMap<String, UserAccount>> editGrants(
      List<String> names, BiConsumer<String, Set<Grant>> edit) {
    return users -> {
      for (String name : names) {
        UserAccount user = existing(users, name);
        Set<Grant> grants = new TreeSet<>(user.grants());
        edit.accept(name, grants);
        users.put(name, user.withGrants(grants));
      }
    };
  }

  /** Reads the changes of other servers without waiting for the next refresh. */
  SqlCommand flush() {
    return context -> {
      cache.refresh();
      return UpdateResult.NONE;
    };
  }

  SqlCommand showGrants(AccountName user) {
    return context -> {
      SqlUser viewer = context.session().user();
      if (!isSelf(user, viewer)) {
        viewer.require(Privilege.ADMIN, null, null);
      }
      Map<String, UserAccount> users = cache.users();
      requireNotDropped(viewer, users);
      UserAccount account = existing(users, name(user, viewer));
      return strings("Grants for " + account.name() + "@%", grantStatements(account));
    };
  }

  private static List<String> grantStatements(UserAccount account) {
    Set<GrantScope> scopes = new LinkedHashSet<>(List.of(GrantScope.CLUSTER));
    account.grants().forEach(grant -> scopes.add(new GrantScope(grant.namespace(), grant.table())));
    List<String> statements = new ArrayList<>();
    for (GrantScope scope : scopes) {
      StringJoiner privileges = new StringJoiner(", ").setEmptyValue("USAGE");
      for (Privilege privilege : Privilege.values()) {
        if (account.grants().contains(scope.grant(privilege))) {
          privileges.add(privilege.toString());
        }
      }
      statements.add(
          "GRANT %s ON %s TO %s@`%%`"
              .formatted(
                  account.grants().containsAll(scope.all()) ? "ALL PRIVILEGES" : privileges,
                  scope,
                  SqlQuoting.identifier(account.name())));
    }
    return statements;
  }

  SqlCommand showUsers() {
    return context -> {
      context.session().user().require(Privilege.ADMIN, null, null);
      return strings("User", cache.users().keySet());
    };
  }

  private static QueryResult strings(String label, Collection<String> values) {
    return QueryResult.of(
        List.of(ResultColumn.of(label, DataTypes.StringType)),
        values.stream()
            .map(value -> new GenericInternalRow(new Object[] {UTF8String.fromString(value)}))
            .toList());
  }

  private SqlCommand administer(Change change) {
    return command(any -> true, change);
  }

  private SqlCommand command(Predicate<SqlUser> needsAdministrator, Change change) {
    return new SqlCommand() {
      @Override
      public StatementResult execute(StatementContext context) {
        SqlUser actor = context.session().user();
        boolean administers = needsAdministrator.test(actor);
        if (administers) {
          actor.require(Privilege.ADMIN, null, null);
        }
        Consumer<SortedMap<String, UserAccount>> edit = change.prepare(context);
        cache.change(
            users -> {
              // The cache may not yet have another server's change, which the actor could undo.
              requireNotDropped(actor, users);
              if (administers
                  && actor.account() instanceof AuthenticatedUser
                  && !AuthenticatedUser.isAdministrator(users.get(actor.name()))) {
                throw SqlError.PRIVILEGE_REQUIRED.exception(
                    "User '%s' no longer has the ADMIN privilege.", actor.name());
              }
              edit.accept(users);
            });
        return UpdateResult.NONE;
      }

      @Override
      public boolean commitsTransaction() {
        return true;
      }
    };
  }

  private static void requireNotDropped(SqlUser actor, Map<String, UserAccount> users) {
    if (actor.account() instanceof AuthenticatedUser user && user.accountIn(users) == null) {
      throw SqlError.ACCESS_DENIED.exception(
          "User '%s' was dropped. Connect as another user.", actor.name());
    }
  }

  private static UserAccount existing(Map<String, UserAccount> users, String name) {
    UserAccount user = users.get(name);
    if (user == null) {
      throw SqlError.USER_OPERATION_FAILED.exception(
          "User '%s' does not exist. SHOW USERS lists the users.", name);
    }
    return user;
  }

  private static boolean isSelf(AccountName user, SqlUser actor) {
    return name(user, actor).equals(actor.name());
  }

  private static String name(AccountName user, SqlUser actor) {
    return user instanceof AccountName.Named named ? named.user() : actor.name();
  }

  private static List<String> names(List<AccountName> users, StatementContext context) {
    return users.stream().map(user -> name(user, context.session().user())).toList();
  }
}
