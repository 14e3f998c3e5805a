/** Views, which the catalog stores without interpreting them. */
package io.arrowraft.catalog.view;
