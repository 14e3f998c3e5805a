/** MySQL's names of collations and character sets, which sessions, DDL and queries all use. */
package io.arrowraft.sql.expression.collation.name;
