package io.arrowraft.sql.command.load;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.command.LoadDataStatement;

/** The delimiters of the {@code FIELDS} and {@code LINES} clauses, as the reader compares them. */
final class RecordFormat {
  /** Equal to no byte, and not to the end of the file. */
  static final int NONE = -2;

  final byte[] fieldEnd;
  final byte[] lineStart;
  final byte[] lineEnd;
  final int quote;
  final int escape;

  RecordFormat(LoadDataStatement.FieldFormat fields, LoadDataStatement.LineFormat lines) {
    fieldEnd = fields.terminatedBy().bytes();
    lineStart = lines.startingBy().bytes();
    lineEnd = lines.terminatedBy().bytes();
    quote = singleByte(fields.enclosedBy().bytes());
    escape = singleByte(fields.escapedBy().bytes());

    if (fieldEnd.length == 0 || lineEnd.length == 0) {
      throw SqlError.UNSUPPORTED.exception(
          "Fields and lines of a fixed width are not supported. Give both a terminator.");
    }
  }

  private static int singleByte(byte[] given) {
    if (given.length > 1) {
      throw SqlError.INVALID_FIELD_SEPARATOR.exception(
          "ENCLOSED BY and ESCAPED BY take at most one byte.");
    }
    return given.length == 0 ? NONE : Byte.toUnsignedInt(given[0]);
  }
}
