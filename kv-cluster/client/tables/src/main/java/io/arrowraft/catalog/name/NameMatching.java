package io.arrowraft.catalog.name;

/** Determines when a new namespace, table or view name conflicts with an existing one. */
public enum NameMatching {
  /** Only identical names conflict. */
  EXACT,
  /** Names that differ only in case also conflict. */
  IGNORE_CASE
}
