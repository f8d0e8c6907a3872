/** Finds the pipelines whose recent days are undone. It stores nothing, and changes no verdict. */
package io.dkron.core.undone;
