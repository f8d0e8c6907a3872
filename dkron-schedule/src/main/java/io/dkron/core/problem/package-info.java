/** Problems of inputs. A check reports all problems at once, each with its field. */
package io.dkron.core.problem;
