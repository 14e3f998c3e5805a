package io.arrowraft.sql.parser.tree.command;

import java.util.List;
import java.util.Optional;

/** A statement about users or their privileges. Its text may contain a password. */
public sealed interface AccountStatement extends CommandStatement {
  /** {@code CREATE USER [IF NOT EXISTS] ann IDENTIFIED BY '...'}. */
  record CreateUser(List<UserSpecification> users, boolean ifNotExists)
      implements AccountStatement {
    public CreateUser {
      users = List.copyOf(users);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitCreateUser(this);
    }
  }

  /**
   * {@code ALTER USER [IF EXISTS] ann IDENTIFIED BY '...'}, or {@code SET PASSWORD FOR ann =
   * '...'}.
   */
  record AlterUser(List<UserSpecification> users, boolean ifExists) implements AccountStatement {
    public AlterUser {
      users = List.copyOf(users);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitAlterUser(this);
    }
  }

  /** {@code DROP USER [IF EXISTS] ann}. */
  record DropUser(List<AccountName> users, boolean ifExists) implements AccountStatement {
    public DropUser {
      users = List.copyOf(users);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitDropUser(this);
    }
  }

  /** {@code GRANT SELECT, INSERT ON shop.* TO ann}. */
  record GrantPrivileges(
      PrivilegeList privileges,
      PrivilegeLevel level,
      List<AccountName> users,
      boolean withGrantOption)
      implements AccountStatement {
    public GrantPrivileges {
      users = List.copyOf(users);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitGrantPrivileges(this);
    }
  }

  /** {@code REVOKE INSERT ON shop.* FROM ann}. */
  record RevokePrivileges(PrivilegeList privileges, PrivilegeLevel level, List<AccountName> users)
      implements AccountStatement {
    public RevokePrivileges {
      users = List.copyOf(users);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRevokePrivileges(this);
    }
  }

  /** {@code REVOKE ALL PRIVILEGES, GRANT OPTION FROM ann}. */
  record RevokeEverything(List<AccountName> users) implements AccountStatement {
    public RevokeEverything {
      users = List.copyOf(users);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitRevokeEverything(this);
    }
  }

  /** {@code SHOW GRANTS [FOR ann]}. */
  record ShowGrants(AccountName user) implements AccountStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitShowGrants(this);
    }
  }

  /** {@code SHOW USERS}. */
  record ShowUsers() implements AccountStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitShowUsers(this);
    }
  }

  /** {@code FLUSH PRIVILEGES}. */
  record FlushPrivileges() implements AccountStatement {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.visitFlushPrivileges(this);
    }
  }

  /** {@code ann IDENTIFIED WITH plugin BY 'password'}. */
  record UserSpecification(
      AccountName account, Optional<String> plugin, Optional<SecretString> password) {}

  @Override
  default <R> R accept(CommandStatement.Visitor<R> visitor) {
    return visitor.visitAccount(this);
  }

  /** Calls the method of the visitor for this kind of account statement. */
  <R> R accept(Visitor<R> visitor);

  /** An operation that handles every kind of account statement. */
  interface Visitor<R> {
    R visitCreateUser(CreateUser statement);

    R visitAlterUser(AlterUser statement);

    R visitDropUser(DropUser statement);

    R visitGrantPrivileges(GrantPrivileges statement);

    R visitRevokePrivileges(RevokePrivileges statement);

    R visitRevokeEverything(RevokeEverything statement);

    R visitShowGrants(ShowGrants statement);

    R visitShowUsers(ShowUsers statement);

    R visitFlushPrivileges(FlushPrivileges statement);
  }
}
