package io.arrowraft.table.variant;

/**
 * The constants of a value's first byte. Its low two bits are the basic type. The other six hold a
 * primitive's type, a short string's length, or the integer widths of an object or array.
 */
final class VariantHeader {
  static final int PRIMITIVE = 0;
  static final int SHORT_STRING = 1;
  static final int OBJECT = 2;
  static final int ARRAY = 3;

  static final int NULL = 0;
  static final int TRUE = 1;
  static final int FALSE = 2;
  static final int INT8 = 3;
  static final int INT16 = 4;
  static final int INT32 = 5;
  static final int INT64 = 6;
  static final int DOUBLE = 7;
  static final int DECIMAL32 = 8;
  static final int DECIMAL64 = 9;
  static final int DECIMAL128 = 10;
  static final int DATE = 11;
  static final int TIMESTAMP = 12;
  static final int TIMESTAMP_NTZ = 13;
  static final int FLOAT = 14;
  static final int BINARY = 15;
  static final int LONG_STRING = 16;
  static final int UUID = 20;

  /** The version in the low four bits of the metadata's first byte. */
  static final int VERSION = 1;

  private VariantHeader() {}

  static int of(int basicType, int info) {
    return info << 2 | basicType;
  }
}
