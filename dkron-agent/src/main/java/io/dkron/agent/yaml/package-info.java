/** Writes YAML, for the command line and the API. It lives here because both use this module and its YAML library. */
package io.dkron.agent.yaml;
