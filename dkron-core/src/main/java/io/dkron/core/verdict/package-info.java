/** What the stored outcomes say about each unit of work, and how to repair it. It reads the store, and changes nothing. */
package io.dkron.core.verdict;
