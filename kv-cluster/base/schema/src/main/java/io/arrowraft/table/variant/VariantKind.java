package io.arrowraft.table.variant;

/** The kinds of values in a variant. A kind can have several encodings of different widths. */
public enum VariantKind {
  OBJECT,
  ARRAY,
  NULL,
  BOOLEAN,
  LONG,
  DOUBLE,
  FLOAT,
  DECIMAL,
  STRING,
  BINARY,
  DATE,
  TIMESTAMP,
  TIMESTAMP_NTZ,
  UUID
}
