package io.arrowraft.sql.command.account;

import io.arrowraft.sql.command.account.AccountCommands.Credentials;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.AccountName;
import io.arrowraft.sql.parser.tree.command.AccountStatement;
import io.arrowraft.sql.parser.tree.command.AccountStatement.UserSpecification;
import io.arrowraft.sql.parser.tree.command.PrivilegeLevel;
import io.arrowraft.sql.parser.tree.command.PrivilegeList;
import io.arrowraft.sql.parser.tree.command.SecretString;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlCommand;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts account statements to commands. It rejects each clause that the server cannot enforce,
 * such as the host of {@code ann@localhost}, because ignoring it would grant more access than the
 * statement specifies.
 */
final class AccountValidator implements AccountStatement.Visitor<SqlCommand> {
  private static final int NAME_LENGTH_MAX = 32;
  private static final int PASSWORD_LENGTH_MAX = 256;
  private static final String PLUGIN = "caching_sha2_password";

  private final AccountCommands commands;

  AccountValidator(AccountCommands commands) {
    this.commands = commands;
  }

  @Override
  public SqlCommand visitCreateUser(AccountStatement.CreateUser statement) {
    return commands.create(credentials(statement.users()), statement.ifNotExists());
  }

  @Override
  public SqlCommand visitAlterUser(AccountStatement.AlterUser statement) {
    return commands.alter(credentials(statement.users()), statement.ifExists());
  }

  @Override
  public SqlCommand visitDropUser(AccountStatement.DropUser statement) {
    return commands.drop(validAccounts(statement.users()), statement.ifExists());
  }

  @Override
  public SqlCommand visitGrantPrivileges(AccountStatement.GrantPrivileges statement) {
    PrivilegeClause clause = clause(statement.privileges(), statement.level());
    List<AccountName> users = validAccounts(statement.users());
    boolean administers =
        statement.level() instanceof PrivilegeLevel.Global && clause.includes(Privilege.ADMIN);
    if (statement.withGrantOption() && !administers) {
      throw SqlError.UNSUPPORTED.exception(
          "Only administrators can grant privileges. Omit WITH GRANT OPTION, or grant ADMIN ON *.*.");
    }
    return commands.grant(clause, users);
  }

  @Override
  public SqlCommand visitRevokePrivileges(AccountStatement.RevokePrivileges statement) {
    return commands.revoke(
        clause(statement.privileges(), statement.level()), validAccounts(statement.users()));
  }

  @Override
  public SqlCommand visitRevokeEverything(AccountStatement.RevokeEverything statement) {
    return commands.revokeEverything(validAccounts(statement.users()));
  }

  @Override
  public SqlCommand visitShowGrants(AccountStatement.ShowGrants statement) {
    return commands.showGrants(validAccount(statement.user()));
  }

  @Override
  public SqlCommand visitShowUsers(AccountStatement.ShowUsers statement) {
    return commands.showUsers();
  }

  @Override
  public SqlCommand visitFlushPrivileges(AccountStatement.FlushPrivileges statement) {
    return commands.flush();
  }

  private static List<Credentials> credentials(List<UserSpecification> users) {
    return users.stream()
        .map(user -> new Credentials(validAccount(user.account()), password(user)))
        .toList();
  }

  /** Returns the password, or the empty string for none. */
  private static SecretString password(UserSpecification user) {
    if (!user.plugin().orElse(PLUGIN).equalsIgnoreCase(PLUGIN)) {
      throw SqlError.UNSUPPORTED.exception(
          "The only authentication plugin is %s. Omit the WITH clause.", PLUGIN);
    }
    if (user.plugin().isPresent() && user.password().isEmpty()) {
      throw SqlError.UNSUPPORTED.exception(
          "IDENTIFIED WITH is not supported without BY. Use IDENTIFIED BY with the password.");
    }
    String password = user.password().map(SecretString::plaintext).orElse("");
    if (password.length() > PASSWORD_LENGTH_MAX || password.indexOf(0) >= 0) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A password can have at most %d characters, and no NUL character.", PASSWORD_LENGTH_MAX);
    }
    return new SecretString(password);
  }

  private static List<AccountName> validAccounts(List<AccountName> accounts) {
    return accounts.stream().map(AccountValidator::validAccount).toList();
  }

  private static AccountName validAccount(AccountName account) {
    if (!(account instanceof AccountName.Named named)) {
      return account;
    }
    String name = named.user();
    if (name.isEmpty()
        || name.length() > NAME_LENGTH_MAX
        || name.chars().anyMatch(Character::isISOControl)) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "A user name must have 1 to %d characters and no control characters, but is '%s'.",
          NAME_LENGTH_MAX, name);
    }
    if (!named.host().equals(AccountName.Named.ANY_HOST)) {
      throw SqlError.UNSUPPORTED.exception(
          "Users cannot be restricted to a host such as '%s'. Write '%s' or '%2$s'@'%%', and"
              + " restrict access with a firewall.",
          named.host(), name);
    }
    return account;
  }

  private static PrivilegeClause clause(PrivilegeList list, PrivilegeLevel level) {
    Optional<Set<Privilege>> privileges =
        list instanceof PrivilegeList.Listed listed
            ? Optional.of(privileges(listed, level))
            : Optional.empty();
    if (level instanceof PrivilegeLevel.Table table) {
      table.database().ifPresent(AccountValidator::requireExactName);
      requireExactName(table.name());
    } else if (level instanceof PrivilegeLevel.Database database) {
      database.name().ifPresent(AccountValidator::requireExactName);
    }
    return new PrivilegeClause(privileges, level);
  }

  private static Set<Privilege> privileges(PrivilegeList.Listed listed, PrivilegeLevel level) {
    Set<Privilege> privileges = EnumSet.noneOf(Privilege.class);
    listed.items().forEach(item -> privileges.add(privilege(item)));
    for (Privilege privilege : privileges) {
      if (privilege.appliesOnlyToCluster() && !(level instanceof PrivilegeLevel.Global)) {
        throw SqlError.INVALID_ARGUMENT.exception(
            "The %s privilege applies only to the cluster. Use ON *.*.", privilege);
      }
    }
    return privileges;
  }

  private static Privilege privilege(PrivilegeList.Item item) {
    for (Privilege privilege : Privilege.values()) {
      if (item.name().equals(privilege.toString()) && item.columns().isEmpty()) {
        return privilege;
      }
    }
    throw SqlError.UNSUPPORTED.exception(
        "The privilege '%.40s' is not supported. Use ALL or some of %s, without a column list.",
        item.name(), Arrays.toString(Privilege.values()));
  }

  private static void requireExactName(String name) {
    if (name.isEmpty() || name.contains("%") || name.contains("\\")) {
      throw SqlError.UNSUPPORTED.exception(
          "A grant needs an exact name, not a pattern such as '%s'.", name);
    }
  }
}
