/** The Stores page: the state and load of each store, and the operators that move regions. */
package io.arrowraft.dashboard.stores;
