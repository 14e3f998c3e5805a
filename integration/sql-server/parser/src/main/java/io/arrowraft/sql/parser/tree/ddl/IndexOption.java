package io.arrowraft.sql.parser.tree.ddl;

/** A clause before or after the parts of an index. */
public sealed interface IndexOption extends DdlClause
    permits IndexOption.Structure,
        IndexOption.WithParser,
        CommentClause,
        StorageClause,
        VisibilityClause,
        UnrecognizedClause {
  /** {@code USING BTREE}. */
  enum Structure implements IndexOption {
    BTREE,
    HASH,
    RTREE
  }

  /** {@code WITH PARSER ngram}, of a full-text index. */
  record WithParser(String name) implements IndexOption {}
}
