package io.arrowraft.sql.testing;

import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import java.util.function.BiPredicate;

/** A user who has the privileges on the tables of one namespace that a predicate accepts. */
public record RestrictedUser(String namespace, BiPredicate<Privilege, String> grants)
    implements SqlUser {
  /** Opens a session of such a user in the namespace of another session. */
  public static TestSession session(TestSession owner, BiPredicate<Privilege, String> grants) {
    SqlUser user = new RestrictedUser(owner.namespace(), grants);
    TestSession session =
        new TestSession(owner.engine(), owner.engine().open(user, Dialect.MYSQL, "test", () -> {}));
    session.session().use(owner.namespace());
    return session;
  }

  @Override
  public String name() {
    return "restricted";
  }

  @Override
  public boolean has(Privilege privilege, String given, String table) {
    return namespace.equals(given) && grants.test(privilege, table);
  }

  @Override
  public boolean canSee(String given, String table) {
    return table == null ? namespace.equals(given) : has(Privilege.SELECT, given, table);
  }
}
