/** Describes keys and key ranges by table, index and decoded key. All classes are immutable. */
package io.arrowraft.catalog.label;
