package io.arrowraft.sql.parser.tree.ddl;

import java.util.List;
import java.util.OptionalLong;

/** The type of a column. Its character set and collation are {@link ColumnAttribute}s. */
public sealed interface ColumnType {
  /**
   * A numeric, string, temporal or JSON type, such as {@code DECIMAL(9,2) UNSIGNED}.
   *
   * @param size the length, display width or precision
   * @param unsigned also true if it is only implied by {@code ZEROFILL}
   */
  record Scalar(
      Name name, OptionalLong size, OptionalLong scale, boolean unsigned, boolean zerofill)
      implements ColumnType {
    /** Returns a type without arguments. */
    public static Scalar of(Name name) {
      return new Scalar(name, OptionalLong.empty(), OptionalLong.empty(), false, false);
    }

    public static Scalar decimal(int precision, int scale) {
      return new Scalar(
          Name.DECIMAL, OptionalLong.of(precision), OptionalLong.of(scale), false, false);
    }
  }

  /** {@code ENUM('small', 'large')}. */
  record EnumOf(List<String> members) implements ColumnType {
    public EnumOf {
      members = List.copyOf(members);
    }
  }

  /** {@code SET('read', 'write')}. */
  record SetOf(List<String> members) implements ColumnType {
    public SetOf {
      members = List.copyOf(members);
    }
  }

  /** A spatial type. */
  enum Spatial implements ColumnType {
    GEOMETRY,
    POINT,
    LINESTRING,
    POLYGON,
    MULTIPOINT,
    MULTILINESTRING,
    MULTIPOLYGON,
    GEOMETRYCOLLECTION,
    GEOMCOLLECTION
  }

  /**
   * A type that MySQL does not have, such as Spark's {@code ARRAY<INT>} or MariaDB's {@code INET6}.
   */
  record Foreign(String sql) implements ColumnType {}

  /** The standard spelling of a scalar type: {@code INTEGER} and {@code INT4} are {@link #INT}. */
  enum Name {
    BOOLEAN,
    TINYINT,
    SMALLINT,
    MEDIUMINT,
    INT,
    BIGINT,
    SERIAL,
    DECIMAL,
    FLOAT,
    DOUBLE,
    BIT,
    CHAR,
    VARCHAR,
    NCHAR,
    NVARCHAR,
    TINYTEXT,
    TEXT,
    MEDIUMTEXT,
    LONGTEXT,
    BINARY,
    VARBINARY,
    TINYBLOB,
    BLOB,
    MEDIUMBLOB,
    LONGBLOB,
    DATE,
    TIME,
    DATETIME,
    TIMESTAMP,
    YEAR,
    JSON
  }

  /** Returns whether this is the scalar type with a name. */
  default boolean is(Name name) {
    return this instanceof Scalar scalar && scalar.name() == name;
  }
}
