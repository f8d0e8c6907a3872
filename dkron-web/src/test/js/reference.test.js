// The API's description, as it is read.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fieldsOf, groupsOf, matches, typeOf } from '../../main/webapp/assets/js/reference-model.js';

const job = { $ref: '#/components/parameters/job' };
const description = {
    tags: [{ name: 'jobs', description: 'Jobs' }, { name: 'tasks', description: 'Tasks' }],
    paths: {
        '/v1/jobs/{job}/tasks': { get: { tags: ['tasks'], parameters: [job, { name: 'limit', in: 'query' }], responses: { default: { $ref: '#/components/responses/Problem' } } } },
        '/v1/jobs/{job}': { get: { tags: ['jobs'] }, delete: { tags: ['jobs'] } },
    },
    components: {
        parameters: { job: { name: 'job', in: 'path', required: true } },
        responses: { Problem: { description: 'problem', headers: { 'Retry-After': {} } } },
    },
};

test('operations are grouped by their tags, in the order of the tags', () => {
    assert.deepEqual(groupsOf(description).map(({ title, operations }) => [title, operations.map(({ method, path }) => `${method} ${path}`)]),
        [['Jobs', ['GET /v1/jobs/{job}', 'DELETE /v1/jobs/{job}']], ['Tasks', ['GET /v1/jobs/{job}/tasks']]]);
});

test('shared parameters and responses are shown in place', () => {
    const { parameters, answers } = groupsOf(description)[1].operations[0];
    assert.deepEqual(parameters.map(({ name, where }) => [name, where]), [['job', 'path'], ['limit', 'query']]);
    assert.deepEqual([answers[0].description, answers[0].headers], ['problem', ['Retry-After']]);
});

test('types are told in words', () => {
    assert.deepEqual(typeOf({ $ref: '#/components/schemas/Job' }), { text: 'Job', ref: 'Job' });
    assert.deepEqual(typeOf({ type: 'array', items: { $ref: '#/components/schemas/Job' } }), { text: 'Job[]', ref: 'Job' });
    assert.equal(typeOf({ type: 'object', properties: {}, additionalProperties: { type: 'string' } }).text, '{ name: string }');
    assert.equal(typeOf({ type: 'string', format: 'date-time' }).text, 'date-time');
    assert.equal(typeOf({ allOf: [{ $ref: '#/components/schemas/Situation' }] }).ref, 'Situation');
    assert.equal(typeOf(undefined).text, 'any');
});

test('fields of objects within stand behind a dot', () => {
    const fields = fieldsOf({ type: 'object', properties: {
        a: { type: 'array', items: { type: 'object', properties: { b: { type: 'string', enum: ['x', 'y'] } } } }, c: { type: 'string', readOnly: true, description: 'see' },
    } });
    assert.deepEqual(fields.map(({ name }) => name), ['a', 'a[].b', 'c']);
    assert.deepEqual(fields[1].values, ['x', 'y']);
    assert.deepEqual([fields[2].readOnly, fields[2].description], [true, 'see']);
});

test('all words have to be found', () => {
    const operation = { method: 'POST', path: '/v1/jobs/{job}/run', summary: 'Run the job now' };
    assert.equal(matches(operation, 'post run'), true);
    assert.equal(matches(operation, 'RUN NOW'), true);
    assert.equal(matches(operation, 'delete run'), false);
});
