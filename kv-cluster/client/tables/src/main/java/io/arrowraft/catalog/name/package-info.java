/** Namespaces, and the names that their tables and views share. */
package io.arrowraft.catalog.name;
