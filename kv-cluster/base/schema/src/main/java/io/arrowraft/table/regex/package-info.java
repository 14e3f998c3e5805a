/**
 * Parses the regular expressions of users, for stored expressions and for the SQL server.
 *
 * <p>Invariant: an accepted pattern describes a finite automaton of limited size.
 *
 * <p>Threading: a parsed pattern is immutable.
 */
package io.arrowraft.table.regex;
