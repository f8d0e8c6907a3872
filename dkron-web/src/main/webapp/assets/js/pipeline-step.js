// The selected step of a chain run: its state, inputs, result and output.

import { actionButton, doing, runJob } from './actions.js';
import { jobApi, jobPage, pipelinePage, runPage } from './address.js';
import { get } from './api.js';
import { needTerms } from './chain-model.js';
import { confirmMark, mayRun, readStep, repeatStep } from './chain-resume.js';
import { bdi, el, instantNode, longText, setChildren } from './dom.js';
import { LogView } from './log-view.js';
import { isComposite } from './patch.js';
import { wasReached } from './pipeline-model.js';
import { itemWords, took } from './pipeline-runs.js';
import { prefixed } from './prefix.js';
import { settleRuns } from './settle.js';
import { chip, statusWord } from './status.js';
import { plain } from './text.js';
import { instant } from './time.js';
import { number, say } from './words.js';

/**
 * @typedef {import('./pipeline-model.js').Step} Step
 * @typedef {import('./pipeline-model.js').ChainRun} ChainRun
 * @typedef {Record<string, string>} Values
 * @typedef {{id: string, state: string, node_name: string, attempt: number, params?: Values, result?: Values}} Execution
 * @typedef {{index: number, value?: string, state: string, error?: string, execution?: string}} Item
 * @typedef {{step: Step, executions: Execution[], items?: Item[], inputs: Record<string, Values>, repeatable: boolean, startable: boolean, maySettle: boolean}} Details
 */

const LONG_VALUE = 200;

/** @param {ChainRun|null} run @param {Step} step @param {AbortSignal} signal @returns {Promise<Details>} */
export async function readDetails(run, step, signal) {
    const found = run && step.group ? await readStep(run.id, step.name, signal) : null;
    const maySettle = Boolean(found?.executions.some((/** @type {Execution} */ { state }) => state === 'lost')) && await mayRun(step.name);
    return { step, executions: [], inputs: {}, ...found, maySettle, startable: step.needs.length === 0 && await mayRun(step.name),
        repeatable: run?.state !== 'running' && !run?.task && wasReached(step) && await mayRun(step.name) };
}

export class StepPanel {
    #facts = el('div');
    #items = el('div', { class: 'step-items' });
    #output = el('div', { class: 'step-output' });
    /** @type {LogView|null} */
    #log = null;
    #chosen = ''; // the id of an execution
    node = el('section', { class: 'panel pipeline-step', 'aria-labelledby': 'h-step' }, this.#facts, this.#items, this.#output);

    /** @param {ChainRun|null} run @param {Details} details @param {string} zone of the page @param {() => void} changed */
    show(run, details, zone, changed) {
        const { step, executions, items, inputs, repeatable, startable, maySettle } = details;
        const outcome = step.tolerated ? 'failed' : step.state;
        const execution = executions.find(({ id }) => id === this.#chosen) ?? executions.findLast(({ state }) => state === outcome) ?? executions.at(-1);
        const choose = (/** @type {string} */ id) => {
            this.#chosen = id;
            changed();
        };
        setChildren(this.#facts, JSON.stringify([run?.id, { ...details, items: null }, execution?.id]), () => [
            el('div', { class: 'panel-head' }, el('h2', { id: 'h-step' }, el('a', { href: jobPage(step.name, step.group) }, bdi(step.name))), step.state && chip(step.state)),
            el('div', { class: 'step-facts' }, summary(run, step, zone, execution),
                el('div', { class: 'step-actions' },
                    run && repeatable && actionButton('run', say('chain.again'), (/** @type {HTMLElement} */ button) => repeatStep(run.id, step.name, button, changed)),
                    run && repeatable && step.state === 'failed' && actionButton('success', say('chain.mark'), () => confirmMark(run, step.name, changed)),
                    startable && actionButton('clock', say('chain.forDate'), (/** @type {HTMLElement} */ button) => runForDate(step.name, run, button).then(changed)),
                    maySettle && execution?.state === 'lost' && actionButton('stop', say('settle.go'), () => settleRuns({ job: step.name, execution: execution.id })),
                    execution && el('a', { class: 'button', href: runPage(step.name, execution.id) }, say('pipelines.execution')),
                    executions.length > 1 && executionChoice(executions, execution, choose)),
                values('params', say('run.params'), execution?.params),
                Object.entries(inputs).map(([parent, result]) => values('input', [say('pipelines.inputFrom'), ' ', bdi(parent)], result)),
                items ? null : values('result', say('run.result'), execution?.result))]);
        setChildren(this.#items, JSON.stringify([step.name, step.items, items]), () => (items ? itemTable(step, items) : []));
        setChildren(this.#output, `${step.name} ${execution?.id} ${Boolean(items)}`, () => {
            this.#log?.close();
            this.#log = execution && !items ? new LogView({ url: jobApi(step.name, 'executions', execution.id, 'output'), file: `${step.name}-${execution.id}.log`, state: execution.state }) : null;
            return this.#log?.node ?? [];
        });
    }
}

/** Opens the form of a manual run, with the instant of the chain run. @param {string} name @param {ChainRun|null} run @param {HTMLElement} button */
async function runForDate(name, run, button) {
    const job = await doing(button, 'run.failed', name, () => get(jobApi(name)));
    if (job && await runJob(job, button, { at: run?.at })) {
        history.pushState(null, '', prefixed(pipelinePage({ job: name, step: name }))); // shows the newest chain run
    }
}

/** @param {ChainRun|null} run @param {Step} step @param {string} zone @param {Execution} [execution] */
function summary(run, step, zone, execution) {
    const parents = step.needs.map((need) => (step.on_failure || needTerms(need).length === 0 ? need.job : `${need.job} (${needTerms(need).join(', ')})`));
    return [
        step.message && el('p', { class: 'step-message' }, bdi(step.message)),
        step.tolerated && el('p', {}, say('pipelines.step.tolerated')),
        step.on_failure && el('p', {}, say('pipelines.step.onFailure')),
        step.suspended && el('p', {}, say('pipelines.step.suspended')),
        run && !step.state && el('p', {}, say('pipelines.noPart.why')),
        step.started_at && el('p', {}, say('run.started'), ' ', instantNode(Number(instant(step.started_at)), zone),
            execution && !isComposite(execution) && [' ', say('on'), ' ', bdi(execution.node_name)], step.finished_at && ` \u00b7 ${took(step)}`),
        parents.length > 0 && el('p', { class: 'muted' }, say('pipelines.after'), ' ', bdi(parents.join(step.join === 'any' ? ` ${say('chain.or')} ` : ', '))),
        step.finished_at && !execution && el('p', { class: 'muted' }, say('pipelines.notKept')),
    ];
}

/** Those that did not succeed come first, since a list can have 1,000. @param {Step} step @param {Item[]} items */
function itemTable(step, items) {
    const rank = (/** @type {Item} */ { state }) => ({ running: 1, scheduled: 2, success: 3 })[state] ?? 0;
    const rows = [...items].sort((a, b) => rank(a) - rank(b)).map(({ index, value = '', state, error, execution }) => el('tr', {},
        el('th', { scope: 'row' }, el(execution ? 'a' : 'span', { href: execution && runPage(step.name, execution), 'data-focus': `item ${index}` }, say('items.item', String(index)))),
        el('td', {}, longText(value, LONG_VALUE, say('pipelines.showAll')), error && bdi(error, { class: 'muted below' })),
        el('td', {}, chip(state === 'scheduled' ? 'waiting' : state))));
    return [el('h3', { id: 'h-items' }, say('items.title'), ' ', itemWords(step)), el('table', { 'aria-labelledby': 'h-items' }, el('tbody', {}, rows))];
}

/** @param {Execution[]} executions @param {Execution|undefined} shown @param {(id: string) => void} choose */
function executionChoice(executions, shown, choose) {
    const select = el('select', { 'aria-label': say('run.siblings'), 'data-focus': 'execution', on: { change: () => choose(select.value) } },
        executions.map((each) => el('option', { value: each.id, selected: each === shown },
            `${plain(each.node_name)}, ${say('run.attempt', number(each.attempt))}: ${statusWord(each.state)}`)));
    return select;
}

/** @param {string} kind @param {unknown} title @param {Values} [entries] */
function values(kind, title, entries) {
    return entries && el('div', { class: `step-values step-${kind}` }, el('h3', {}, title), el('dl', { class: 'mono' },
        Object.entries(entries).map(([key, value]) => [el('dt', {}, bdi(key)), el('dd', {}, longText(value, LONG_VALUE, say('pipelines.showAll')))])));
}
