/**
 * Users, passwords and grants.
 *
 * <p>Reading order: {@link io.arrowraft.sql.command.account.SqlAccounts} is the entry point, {@code
 * AccountCache} holds the server's copy of the catalog's users, {@code Authenticator} verifies
 * passwords, {@code AuthenticatedUser} checks privileges, and {@code AccountValidator} and {@code
 * AccountCommands} implement the statements.
 *
 * <ol>
 *   <li>A cluster without stored users has one user, {@code root}, with all privileges and no
 *       password. The first change stores it. At least one administrator always remains.
 *   <li>A user without a password can log in only from a loopback address.
 *   <li>A failed login reveals neither by its error nor by its work whether the user exists.
 *   <li>A check reads only the cache. The cache has the server's own changes when their statement
 *       returns, and those of other servers after the refresh interval. If it cannot be refreshed
 *       for {@code accounts.max-staleness}, checks fail.
 *   <li>Passwords appear in no message, and only slow, salted hashes are stored.
 * </ol>
 *
 * <p>Threading: everything is thread-safe. One background thread refreshes the cache.
 */
package io.arrowraft.sql.command.account;
