package io.arrowraft.sql.parser.tree.ddl;

/**
 * A statement of which only the kind of its object is parsed, such as {@code DROP TABLESPACE s}.
 */
public record OtherObjectDdl(DdlVerb verb, Kind kind) implements DdlStatement {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.visitOtherObjectDdl(this);
  }

  /** The kind of the object. The last four are from other systems than MySQL. */
  public enum Kind {
    TABLESPACE,
    UNDO_TABLESPACE,
    LOGFILE_GROUP,
    RESOURCE_GROUP,
    SERVER,
    SPATIAL_REFERENCE_SYSTEM,
    INSTANCE,
    SEQUENCE,
    VARIABLE,
    MATERIALIZED_VIEW,
    TEMPORARY_VIEW
  }
}
