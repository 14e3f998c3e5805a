package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.command.AccountName;
import io.arrowraft.sql.parser.tree.command.AccountStatement;
import io.arrowraft.sql.parser.tree.command.AccountStatement.UserSpecification;
import io.arrowraft.sql.parser.tree.command.CommandStatement;
import io.arrowraft.sql.parser.tree.command.OpaqueStatement;
import io.arrowraft.sql.parser.tree.command.PrivilegeLevel;
import io.arrowraft.sql.parser.tree.command.PrivilegeList;
import io.arrowraft.sql.parser.tree.command.SecretString;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;

/** Parses the statements about users and grants, after their first words. */
final class AccountParser {

  private AccountParser() {}

  static AccountStatement createUser(TokenCursor in) {
    boolean ifNotExists = in.accept("IF", "NOT", "EXISTS");
    return new AccountStatement.CreateUser(in.commaSeparated(() -> newUser(in)), ifNotExists);
  }

  static AccountStatement alterUser(TokenCursor in) {
    boolean ifExists = in.accept("IF", "EXISTS");
    return new AccountStatement.AlterUser(
        in.commaSeparated(() -> identified(in, account(in))), ifExists);
  }

  static AccountStatement dropUser(TokenCursor in) {
    boolean ifExists = in.accept("IF", "EXISTS");
    return new AccountStatement.DropUser(accounts(in), ifExists);
  }

  static AccountStatement setPassword(TokenCursor in) {
    AccountName account = forAccount(in);
    in.expect("=");
    UserSpecification user =
        new UserSpecification(
            account, Optional.empty(), Optional.of(new SecretString(in.string())));
    return new AccountStatement.AlterUser(List.of(user), /* ifExists= */ false);
  }

  static AccountStatement showGrants(TokenCursor in) {
    return new AccountStatement.ShowGrants(forAccount(in));
  }

  static CommandStatement grant(TokenCursor in) {
    if (listsRoles(in, "TO")) {
      return new OpaqueStatement(OpaqueStatement.Kind.GRANT_ROLE);
    }
    PrivilegeList privileges = privileges(in);
    if (isOnRoutine(in)) {
      return new OpaqueStatement(OpaqueStatement.Kind.GRANT_ON_ROUTINE);
    }
    PrivilegeLevel level = level(in);
    in.expect("TO");
    List<AccountName> users = accounts(in);
    return new AccountStatement.GrantPrivileges(
        privileges, level, users, in.accept("WITH", "GRANT", "OPTION"));
  }

  static CommandStatement revoke(TokenCursor in) {
    if (in.accept("ALL", "PRIVILEGES", ",", "GRANT", "OPTION")
        || in.accept("ALL", ",", "GRANT", "OPTION")) {
      in.expect("FROM");
      return new AccountStatement.RevokeEverything(accounts(in));
    }
    if (listsRoles(in, "FROM")) {
      return new OpaqueStatement(OpaqueStatement.Kind.REVOKE_ROLE);
    }
    PrivilegeList privileges = privileges(in);
    if (isOnRoutine(in)) {
      return new OpaqueStatement(OpaqueStatement.Kind.REVOKE_ON_ROUTINE);
    }
    PrivilegeLevel level = level(in);
    in.expect("FROM");
    return new AccountStatement.RevokePrivileges(privileges, level, accounts(in));
  }

  /** Returns whether {@code IDENTIFIED BY} occurs anywhere in a statement. */
  static boolean hasPasswordClause(SqlText text) {
    for (TokenCursor in = new TokenCursor(text); !in.atEnd(); in.next()) {
      if (in.at("IDENTIFIED", "BY")) {
        return true;
      }
    }
    return false;
  }

  private static UserSpecification newUser(TokenCursor in) {
    AccountName account = account(in);
    return in.at("IDENTIFIED")
        ? identified(in, account)
        : new UserSpecification(account, Optional.empty(), Optional.empty());
  }

  /**
   * Parses {@code IDENTIFIED [WITH plugin] BY 'password'} or {@code IDENTIFIED WITH plugin [AS
   * 'hash']}.
   */
  private static UserSpecification identified(TokenCursor in, AccountName account) {
    in.expect("IDENTIFIED");
    Optional<String> plugin =
        in.accept("WITH") ? Optional.of(in.identifierOrString()) : Optional.empty();
    if (plugin.isPresent() && !in.at("BY")) {
      if (in.accept("AS")) {
        in.next();
      }
      return new UserSpecification(account, plugin, Optional.empty());
    }
    in.expect("BY");
    return new UserSpecification(account, plugin, Optional.of(new SecretString(in.string())));
  }

  private static AccountName forAccount(TokenCursor in) {
    return in.accept("FOR") ? account(in) : new AccountName.Current();
  }

  private static List<AccountName> accounts(TokenCursor in) {
    return in.commaSeparated(() -> account(in));
  }

  private static AccountName account(TokenCursor in) {
    if (in.accept("USER", "(", ")")
        || in.accept("CURRENT_USER", "(", ")")
        || in.accept("CURRENT_USER")) {
      return new AccountName.Current();
    }
    String user = in.identifierOrString();
    return new AccountName.Named(user, in.accept("@") ? host(in) : AccountName.Named.ANY_HOST);
  }

  /**
   * A host without quotes, such as {@code db.example.com} or {@code 10.0.0.1}, has several tokens.
   */
  private static String host(TokenCursor in) {
    StringBuilder host = new StringBuilder(in.next().text());
    while (in.at(".") || in.peek(-1).is(".") || in.peek().kind() == Token.Kind.NUMBER) {
      host.append(in.next().text());
    }
    return host.toString();
  }

  /** A list of roles has no {@code ON} clause before the users: {@code GRANT auditor TO ann}. */
  private static boolean listsRoles(TokenCursor in, String beforeUsers) {
    int start = in.position();
    in.until("ON", beforeUsers);
    boolean reachedUsers = in.at(beforeUsers);
    in.seek(start);
    return reachedUsers && !in.at("ALL");
  }

  private static boolean isOnRoutine(TokenCursor in) {
    return (in.at("ON", "FUNCTION") || in.at("ON", "PROCEDURE")) && in.peek(2).isName();
  }

  private static PrivilegeList privileges(TokenCursor in) {
    if (in.accept("ALL")) {
      in.accept("PRIVILEGES");
      return new PrivilegeList.All();
    }
    return new PrivilegeList.Listed(
        in.accept("USAGE") ? List.of() : in.commaSeparated(() -> privilege(in)));
  }

  private static PrivilegeList.Item privilege(TokenCursor in) {
    StringJoiner name = new StringJoiner(" ");
    do {
      name.add(in.identifier().toUpperCase(Locale.ROOT));
    } while (in.peek().isName() && !in.at("ON"));
    return new PrivilegeList.Item(name.toString(), Keywords.names(in));
  }

  private static PrivilegeLevel level(TokenCursor in) {
    in.expect("ON");
    in.accept("TABLE");
    if (in.accept("*", ".", "*")) {
      return new PrivilegeLevel.Global();
    }
    Optional<String> database = Optional.empty();
    if (in.peek(1).is(".")) {
      database = Optional.of(in.identifier());
      in.expect(".");
    }
    return in.accept("*")
        ? new PrivilegeLevel.Database(database)
        : new PrivilegeLevel.Table(database, in.identifier());
  }
}
