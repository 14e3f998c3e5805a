package io.arrowraft.sql.command.account;

import io.arrowraft.sql.command.account.AccountCommands.Credentials;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Parses one statement about users or grants. It rejects the clauses that it cannot enforce. */
final class AccountParser {
  private static final int NAME_LENGTH_MAX = 32;
  private static final int PASSWORD_LENGTH_MAX = 256;

  private final SqlText text;
  private final TokenCursor tokens;
  private final AccountCommands commands;

  AccountParser(SqlText text, AccountCommands commands) {
    this.text = text;
    this.tokens = text.cursor();
    this.commands = commands;
  }

  Optional<SqlCommand> parse() {
    SqlCommand command = command();
    if (command != null) {
      tokens.expectEnd();
    } else if (hasPasswordClause()) {
      // The errors of the other parsers would quote the password.
      throw tokens.error("IDENTIFIED is allowed only in CREATE USER and ALTER USER");
    }
    return Optional.ofNullable(command);
  }

  private boolean hasPasswordClause() {
    for (int i = 0; i < text.tokens().size(); i++) {
      if (text.token(i).is("IDENTIFIED") && text.token(i + 1).is("BY")) {
        return true;
      }
    }
    return false;
  }

  private SqlCommand command() {
    if (tokens.accept("CREATE", "USER")) {
      boolean ifNotExists = tokens.accept("IF", "NOT", "EXISTS");
      return commands.create(tokens.commaSeparated(() -> credentials(false)), ifNotExists);
    } else if (tokens.accept("ALTER", "USER")) {
      boolean ifExists = tokens.accept("IF", "EXISTS");
      return commands.alter(tokens.commaSeparated(() -> credentials(true)), ifExists);
    } else if (tokens.accept("DROP", "USER")) {
      boolean ifExists = tokens.accept("IF", "EXISTS");
      return commands.drop(users(), ifExists);
    } else if (tokens.accept("SET", "PASSWORD")) {
      String user = tokens.accept("FOR") ? user() : AccountCommands.CURRENT_USER;
      tokens.expect("=");
      return commands.alter(List.of(new Credentials(user, password())), false);
    } else if (tokens.accept("GRANT")) {
      return grant();
    } else if (tokens.accept("REVOKE")) {
      return revoke();
    } else if (tokens.accept("SHOW", "GRANTS")) {
      return commands.showGrants(tokens.accept("FOR") ? user() : AccountCommands.CURRENT_USER);
    } else if (tokens.accept("SHOW", "USERS")) {
      return commands.showUsers();
    }
    return tokens.accept("FLUSH", "PRIVILEGES") ? commands.flush() : null;
  }

  private Credentials credentials(boolean needsPassword) {
    String user = user();
    if (!needsPassword && !tokens.at("IDENTIFIED")) {
      return new Credentials(user, "");
    }
    tokens.expect("IDENTIFIED");
    if (tokens.accept("WITH")
        && !tokens.identifierOrString().equalsIgnoreCase("caching_sha2_password")) {
      throw SqlError.UNSUPPORTED.exception(
          "The only authentication plugin is caching_sha2_password. Omit the WITH clause.");
    }
    tokens.expect("BY");
    return new Credentials(user, password());
  }

  private String password() {
    String password = tokens.string();
    if (password.length() > PASSWORD_LENGTH_MAX || password.indexOf(0) >= 0) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A password can have at most %d characters, and no NUL character.", PASSWORD_LENGTH_MAX);
    }
    return password;
  }

  private List<String> users() {
    return tokens.commaSeparated(this::user);
  }

  private String user() {
    if (tokens.accept("USER", "(", ")")
        || tokens.accept("CURRENT_USER", "(", ")")
        || tokens.accept("CURRENT_USER")) {
      return AccountCommands.CURRENT_USER;
    }
    String name = tokens.identifierOrString();
    if (name.isEmpty()
        || name.length() > NAME_LENGTH_MAX
        || name.chars().anyMatch(Character::isISOControl)) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A user name must have 1 to %d characters and no control characters, but is '%s'.",
          NAME_LENGTH_MAX, name);
    }
    if (tokens.accept("@") && !tokens.accept("%")) {
      String host = tokens.next().text();
      if (!host.equals("%")) {
        throw SqlError.UNSUPPORTED.exception(
            "Users cannot be restricted to a host such as '%s'. Write '%s' or '%2$s'@'%%', and"
                + " restrict access with a firewall.",
            host, name);
      }
    }
    return name;
  }

  private SqlCommand grant() {
    PrivilegeClause clause = privilegesOn(privileges());
    tokens.expect("TO");
    List<String> users = users();
    boolean administers = clause.namespace().isEmpty() && clause.includes(Privilege.ADMIN);
    if (tokens.accept("WITH", "GRANT", "OPTION") && !administers) {
      throw SqlError.UNSUPPORTED.exception(
          "Only administrators can grant privileges. Omit WITH GRANT OPTION, or grant ADMIN ON *.*.");
    }
    return commands.grant(clause, users);
  }

  private SqlCommand revoke() {
    if (tokens.accept("ALL", "PRIVILEGES", ",", "GRANT", "OPTION")
        || tokens.accept("ALL", ",", "GRANT", "OPTION")) {
      tokens.expect("FROM");
      return commands.revokeEverything(users());
    }
    PrivilegeClause clause = privilegesOn(privileges());
    tokens.expect("FROM");
    return commands.revoke(clause, users());
  }

  /** Returns empty for {@code ALL}. */
  private Optional<Set<Privilege>> privileges() {
    if (tokens.accept("ALL")) {
      tokens.accept("PRIVILEGES");
      return Optional.empty();
    }
    return Optional.of(
        tokens.accept("USAGE") ? Set.of() : EnumSet.copyOf(tokens.commaSeparated(this::privilege)));
  }

  private Privilege privilege() {
    List<Token> words = tokens.until(",", "ON");
    String name = words.stream().map(Token::keyword).collect(Collectors.joining(" "));
    for (Privilege privilege : Privilege.values()) {
      if (name.equals(privilege.toString())) {
        return privilege;
      }
    }
    throw SqlError.UNSUPPORTED.exception(
        "The privilege '%s' is not supported. Use ALL or some of %s, without a column list.",
        words.stream()
            .takeWhile(Token::isName)
            .limit(3)
            .map(Token::text)
            .collect(Collectors.joining(" ")),
        Arrays.toString(Privilege.values()));
  }

  private PrivilegeClause privilegesOn(Optional<Set<Privilege>> privileges) {
    tokens.expect("ON");
    tokens.accept("TABLE");
    if (tokens.accept("*", ".", "*")) {
      return new PrivilegeClause(privileges, Optional.empty(), Optional.empty());
    }
    for (Privilege privilege : privileges.orElse(Set.of())) {
      if (privilege.appliesOnlyToCluster()) {
        throw SqlError.INVALID_ARGUMENT.exception(
            "The %s privilege applies only to the cluster. Use ON *.*.", privilege);
      }
    }
    String namespace = PrivilegeClause.CURRENT_NAMESPACE;
    if (tokens.peek(1).is(".")) {
      namespace = name();
      tokens.expect(".");
    }
    Optional<String> table = tokens.accept("*") ? Optional.empty() : Optional.of(name());
    return new PrivilegeClause(privileges, Optional.of(namespace), table);
  }

  private String name() {
    String name = tokens.identifier();
    if (name.isEmpty() || name.contains("%") || name.contains("\\")) {
      throw SqlError.UNSUPPORTED.exception(
          "A grant needs an exact name, not a pattern such as '%s'.", name);
    }
    return name;
  }
}
