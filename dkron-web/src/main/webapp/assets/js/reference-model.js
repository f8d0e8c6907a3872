// Prepares the API's OpenAPI document for display.

const METHODS = ['get', 'post', 'put', 'patch', 'delete'];

/** A schema's type as text, with the name of the schema that it refers to, if any: {text, ref}. */
export function typeOf(schema = {}) {
    if (schema.$ref) {
        const name = schema.$ref.split('/').at(-1);
        return { text: name, ref: name };
    }
    if (schema.allOf?.length === 1) {
        return typeOf(schema.allOf[0]);
    }
    if (schema.type === 'array') {
        const item = typeOf(schema.items);
        return { text: `${item.text}[]`, ref: item.ref };
    }
    if (schema.additionalProperties && Object.keys(schema.properties ?? {}).length === 0) {
        const value = typeOf(schema.additionalProperties);
        return { text: `{ name: ${value.text} }`, ref: value.ref };
    }
    return { text: schema.format ?? schema.type ?? 'any', ref: null };
}

/** The fields of a schema: [{name, type, values, description, readOnly}]. Nested fields have dotted names. */
export function fieldsOf(schema = {}, prefix = '') {
    const whole = schema.type === 'array' && !schema.items?.$ref ? schema.items : schema;
    return Object.entries(whole?.properties ?? {}).flatMap(([key, field]) => {
        const inner = field.$ref ? [] : fieldsOf(field, `${prefix}${key}${field.type === 'array' ? '[]' : ''}.`);
        return [{
            name: prefix + key, type: typeOf(field), values: field.enum ?? field.items?.enum ?? [],
            description: field.description ?? '', readOnly: field.readOnly === true,
        }, ...inner];
    });
}

/**
 * The operations by their tags: [{name, title, operations}]. An operation is
 * {id, method, path, summary, description, role, parameters, body, answers}.
 */
export function groupsOf(description) {
    const groups = new Map(description.tags.map(({ name, description: title }) => [name, { name, title, operations: [] }]));
    const resolved = (node) => node.$ref?.split('/').slice(1).reduce((parent, key) => parent[key], description) ?? node;
    for (const [path, item] of Object.entries(description.paths)) {
        for (const method of METHODS.filter((each) => item[each])) {
            groups.get(item[method].tags[0]).operations.push(operation(method, path, item[method], resolved));
        }
    }
    return [...groups.values()];
}

function operation(method, path, said, resolved) {
    return {
        id: said.operationId, method: method.toUpperCase(), path, summary: said.summary ?? '', description: said.description ?? '', role: said['x-role'] ?? null,
        parameters: (said.parameters ?? []).map(resolved).map((parameter) => ({
            name: parameter.name, where: parameter.in, required: parameter.required === true, type: typeOf(parameter.schema),
            values: parameter.schema?.enum ?? [], description: parameter.description ?? '',
        })),
        body: said.requestBody ? { ...content(said.requestBody), required: said.requestBody.required === true } : null,
        answers: Object.entries(said.responses ?? {}).map(([status, answer]) => ({
            status, ...content(resolved(answer)), headers: Object.keys(resolved(answer).headers ?? {}),
        })),
    };
}

function content(holder) {
    const kinds = Object.entries(holder.content ?? {});
    const schema = kinds[0]?.[1].schema;
    return {
        description: holder.description ?? '', kinds: kinds.map(([kind]) => kind),
        type: schema ? typeOf(schema) : null, fields: schema && !schema.$ref ? fieldsOf(schema) : [],
    };
}

/** Whether an operation's method, path or summary contains each of the words. */
export function matches({ method, path, summary }, query) {
    const text = `${method} ${path} ${summary}`.toLowerCase();
    return query.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}
