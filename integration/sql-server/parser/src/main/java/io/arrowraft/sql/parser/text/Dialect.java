package io.arrowraft.sql.parser.text;

/** The meaning of the functions and casts that differ between MySQL and Spark SQL. */
public enum Dialect {
  MYSQL,
  SPARK
}
