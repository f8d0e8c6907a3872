// What executors and processors are installed, and which of their settings are secret.

/** Names of settings that probably hold a secret. The two exceptions hold only names of secrets. */
export const SECRET_BY_NAME = /^(?!env_secrets$|registry_secret$).*(?:pass|secret|token|credential|apikey|api_key|authorization)/is;

/** Tells of an executor or processor and a key whether that setting is declared secret. */
export function secretKeysOf(offers) {
    const secrets = new Map(offers.map(({ name, keys }) => [name, new Set(keys.filter(({ secret }) => secret).map((key) => key.name))]));
    return (owner, key) => secrets.get(owner)?.has(key) ?? false;
}

/** The job as it is shown: dots stand for the settings that are secret, as in the editor. */
export function masked(job, secretKeys) {
    const isObject = (value) => typeof value === 'object' && value !== null;
    const shown = (owner, config) => (isObject(config) ? Object.fromEntries(Object.entries(config).map(([key, value]) =>
        [key, value !== '' && (SECRET_BY_NAME.test(key) || secretKeys(owner, key)) ? '\u2022'.repeat(8) : value])) : config);
    return { ...job, executor_config: shown(job.executor, job.executor_config),
        processors: isObject(job.processors) ? Object.fromEntries(Object.entries(job.processors).map(([name, config]) => [name, shown(name, config)])) : job.processors };
}
