// The editor of a job: form and JSON of one draft, checked by the server while the user types, saved without overwriting others' changes.

import { account } from './account.js';
import { editPage, jobApi, jobPage, readPath } from './address.js';
import { about } from './actions.js';
import { quarantineOf } from './alert-banner.js';
import { ApiError, get, request } from './api.js';
import { readText, runsOnAllNodes, sameJob, textOf, warningsIn } from './definition.js';
import { needsLeader } from './cluster.js';
import { bdi, el, setChildren, setText } from './dom.js';
import { Check, faultsOf } from './editor-check.js';
import { askLeave } from './editor-conflict.js';
import { Draft } from './editor-draft.js';
import { Form, unfold } from './editor-form.js';
import { covers, editGrants, grantFaults, limitsText, prefilled } from './editor-grants.js';
import { OpenedJob } from './editor-opened.js';
import { DraftStorage } from './editor-storage.js';
import { icon } from './icons.js';
import { secretKeysOf } from './installed.js';
import { jobFields, loadJobFields } from './job-fields.js';
import { versionOf } from './job-version.js';
import { announce, note } from './news.js';
import { Page } from './page.js';
import { navigate, prefixed } from './prefix.js';
import { plain } from './text.js';
import { viewerZone } from './time.js';
import { say, sayCount } from './words.js';

const KEEP_PAUSE = 400;

/** A new job uses the viewer's time zone. The server adds its safe values. */
const NEW_JOB = { name: '', schedule: '', timezone: viewerZone(), executor: 'shell' };

function newKey() {
    return crypto.randomUUID?.() ?? `${performance.now()}-${Math.random()}`;
}

class Editor extends Page {
    #zoneChosen = false;
    #saving = false;
    #leaving = false;
    #attempt = { text: null, key: null }; // a save without an answer is repeated with the same idempotency key
    #told = { faults: [], warnings: [], refusal: '' };
    #refused = []; // faults of the last save, until something is changed
    #taken = new Set(); // names of other jobs, learned from refused saves, since the check does not report them
    #insists = false; // after a refused save, all faults are shown
    #message = ''; // why the last save failed, if not because of the job
    #keeping = null;

    prepare() {
        this.fault = null;
        this.name = readPath(location.pathname).job ?? null;
        this.copied = this.name === null ? new URLSearchParams(location.search).get('copy') : null;
        document.addEventListener('keydown', (event) => {
            if ((event.ctrlKey || event.metaKey) && !event.altKey && !event.shiftKey && event.key.toLowerCase() === 's') {
                event.preventDefault();
                if (!document.querySelector('dialog[open]')) {
                    this.#save(false);
                }
            }
        });
        window.addEventListener('beforeunload', (event) => {
            if (this.#dirty() && !this.#leaving) {
                this.#keep();
                event.preventDefault();
                event.returnValue = true; // for older browsers
            }
        });
        document.addEventListener('click', (event) => this.#linkFollowed(event), true);
    }

    async read(signal) {
        const source = this.name ?? this.copied;
        const [found, executors, processors] = await Promise.all([
            source === null ? null : request(jobApi(source), { signal }),
            this.draft ? [] : get('/v1/executors', { signal }), this.draft ? [] : get('/v1/processors', { signal }),
            loadJobFields(signal),
        ]);
        return { job: found?.data ?? null, version: found && versionOf(found.response), executors, processors };
    }

    gone(failure) {
        if (failure.status !== 404 || (failure.kind && failure.kind !== 'job-not-found')) {
            return false;
        }
        if (this.draft) {
            if (this.name !== null) { // otherwise only the original of a copy is gone
                this.#goneMeanwhile();
            }
        } else {
            this.body.replaceChildren();
            this.body.before(el('div', { class: 'page-error gone-note', role: 'alert' }, el('p', { class: 'strong' }, say('job.unknown')),
                el('p', {}, bdi(this.name ?? this.copied)), el('a', { class: 'button', href: '/ui/jobs' }, say('job.toList'))));
        }
        return true;
    }

    show({ job, version, executors, processors }) {
        if (this.draft) {
            if (this.name !== null && !this.#saving && job !== null) {
                this.opened.found(job, version);
            }
            return;
        }
        const blank = prefilled(editGrants(account), { ...NEW_JOB, ...jobFields().initial });
        const start = job === null ? blank : this.copied === null ? job : prefilled(editGrants(account), copyOf(job));
        if (job?.executor === 'worker' && job.executor_config?.app) { // no node has it, so the server does not list it
            const keys = ['app', 'method'].map((name) => ({ name, required: true, secret: false, text: say(`apps.editor.${name}`) }));
            executors.push({ name: 'worker', members: [], keys });
        }
        this.isSecret = secretKeysOf([...executors, ...processors]);
        this.storage = new DraftStorage(sessionStorage, () => `dkron.draft.${location.pathname}${location.search}`, this.isSecret);
        this.draft = new Draft(start, this.name === null);
        this.start = this.draft.job;
        this.opened = new OpenedJob(this.name === null ? blank : this.start, this.name === null ? null : version, { draft: this.draft, isSecret: this.isSecret,
            hasBrokenJson: () => this.fault !== null, readable: () => this.#readable(), readAgain: () => this.reloadSoon(0) });
        this.form = new Form({ draft: this.draft, executors, processors, dependents: (this.name !== null && job.dependent_jobs) || [] }, () => this.#draw());
        this.check = new Check(() => this.draft.job, (result) => this.#checked(result), executors, () => this.draft.isNew);
        this.#build();
        this.draft.addEventListener('change', (event) => this.#changed(event.detail));
        const kept = this.storage.read(this.start);
        if (kept !== null) {
            this.opened.offer(kept);
        }
        this.#draw();
        this.check.soon();
        document.addEventListener('dk-account', () => this.#draw());
        if (this.name === null) {
            this.form.placeOf('name').control.focus({ preventScroll: true });
        } else {
            this.#fixName();
        }
    }

    events(list) {
        const mine = list.filter(({ type, data }) => this.name !== null && (type === 'job' || type === 'job-deleted') && data?.name === this.name);
        if (mine.some(({ type, data }) => type === 'job-deleted' || this.opened.deleted || `"${data.revision}"` !== this.opened.version.etag) && !this.#saving) {
            this.reload();
        }
        if (list.some(({ type }) => type === 'member')) {
            this.check.soon();
        }
    }

    #fixName() {
        const { control, node } = this.form.placeOf('name');
        control.readOnly = true;
        setText(node.querySelector('.help'), say('editor.nameFixed'));
    }

    #dirty() {
        return this.draft !== undefined && (this.opened.deleted || this.opened.edited);
    }

    // ------------------------------------------------------------------ what is on screen

    #build() {
        this.tabs = ['form', 'json'].map((name) => el('button', { type: 'button', class: 'button', 'aria-pressed': String(name === 'form'), on: { click: () => this.#view(name) } }, say(`editor.view.${name}`)));
        this.unsaved = el('span', { class: 'chip is-waiting', hidden: true }, icon('edit'), el('span', {}, say('editor.unsaved')));
        this.querySelector('.page-head').append(this.unsaved, el('div', { class: 'views', role: 'group', 'aria-label': say('editor.view') }, this.tabs));
        this.summary = el('div', { class: 'summary', tabindex: '-1', hidden: true });
        this.doubts = el('div', { class: 'doubts', role: 'status' });
        this.text = el('textarea', { id: 'job-json', class: 'mono', spellcheck: 'false', autocomplete: 'off', 'aria-describedby': 'json-fault json-help', on: { input: () => this.#typedJson() } });
        this.textFault = el('p', { class: 'fault', id: 'json-fault', role: 'status' });
        this.json = el('section', { class: 'panel editor-json', hidden: true, 'aria-labelledby': 'g-json' },
            el('div', { class: 'panel-head' }, el('h2', { id: 'g-json' }, el('label', { for: 'job-json' }, say('editor.json'))), el('span', { class: 'grow' }),
                el('button', { type: 'button', class: 'button small', on: { click: async () => this.#readable() && (await import(`./export.js`)).exportJob(this.draft.job) } }, icon('download'), say('action.export'))),
            el('p', { class: 'help', id: 'json-help' }, say('editor.json.help')), this.text, this.textFault);
        this.state = el('p', { class: 'editor-state', id: 'editor-state', role: 'status' });
        this.limits = el('p', { class: 'editor-limits muted' });
        const save = el('button', { type: 'button', class: 'button primary', title: 'Ctrl+S', 'aria-keyshortcuts': 'Control+S Meta+S', on: { click: () => this.#save(false) } }, icon('save'), el('span', {}, say('editor.save')));
        const run = el('button', { type: 'button', class: 'button', on: { click: () => this.#saveAndRun() } }, icon('run'), el('span', {}, say('editor.saveRun')));
        this.saveButtons = [save, run].map((button) => needsLeader(button, 'edit'));
        this.saveButtons.forEach((button) => button.setAttribute('aria-describedby', this.state.id));
        this.runButton = run;
        const cancel = el('a', { class: 'button', href: this.name === null ? '/ui/jobs' : jobPage(this.name) }, say('action.cancel'));
        this.body.classList.add('editor');
        this.body.append(this.opened.node, this.limits, this.summary, this.form.node, this.json, this.doubts, el('div', { class: 'editor-bar' }, this.state, cancel, run, save));
        this.#writeJson();
    }

    #view(name) {
        if (name === 'form' && !this.#readable()) {
            return;
        }
        this.tabs.forEach((tab, i) => tab.setAttribute('aria-pressed', String((i === 0) === (name === 'form'))));
        this.form.node.hidden = name !== 'form';
        this.json.hidden = name !== 'json';
        if (name === 'json') {
            this.#fit();
        } else {
            this.form.refresh();
        }
        this.#draw();
    }

    get #inJson() {
        return !this.json.hidden;
    }

    /** A new follower takes its days from its parents, unless the user has chosen a zone. */
    #adjustZone(path) {
        const { parent_job: parent, needs, timezone } = this.draft.job;
        this.#zoneChosen ||= path === 'timezone' || (path === '' && timezone !== NEW_JOB.timezone);
        const wanted = parent || needs?.length ? undefined : NEW_JOB.timezone;
        if (this.name === null && this.copied === null && !this.#zoneChosen && timezone !== wanted) {
            this.draft.set(['timezone'], wanted);
            this.#zoneChosen = false;
        }
    }

    #changed({ by, path }) {
        this.#adjustZone(path);
        if (by !== 'json') {
            this.#writeJson();
        }
        this.form.refresh();
        this.#refused = [];
        this.#told = { ...this.#told, refusal: '' };
        this.#message = '';
        this.#draw();
        this.check.soon();
        clearTimeout(this.#keeping);
        this.#keeping = setTimeout(() => this.#keep(), KEEP_PAUSE);
    }

    #writeJson() {
        this.text.value = textOf(this.draft.job);
        this.#jsonFault(null);
        this.#fit();
    }

    #fit() {
        this.text.rows = Math.max(12, this.text.value.split('\n').length + 1);
    }

    #typedJson() {
        const { job, fault } = readText(this.text.value);
        this.#fit();
        this.#jsonFault(fault ?? null);
        if (job) {
            this.draft.replace(this.name === null ? job : { ...job, name: job.name ?? this.name }, 'json');
        } else {
            this.#draw();
        }
    }

    #jsonFault(fault) {
        this.fault = fault;
        this.text.setAttribute('aria-invalid', String(fault !== null));
        setText(this.textFault, fault === null ? '' : fault.line === null ? say('editor.json.noObject') : say('editor.json.fault', fault.line, plain(fault.text)));
    }

    /** Whether the JSON is valid; if not, shows the fault and focuses the text. */
    #readable() {
        if (this.fault === null) {
            return true;
        }
        this.text.focus();
        announce(this.textFault.textContent);
        return false;
    }

    #checked(result) {
        this.#told = result;
        this.form.told(result);
        this.#draw();
    }

    #faults() {
        const own = this.form.own();
        const renamed = this.name !== null && this.draft.job.name !== this.name ? [{ field: 'name', message: say('editor.nameFixed') }] : [];
        const known = this.#refused.length > 0 ? this.#refused : this.#told.faults;
        const taken = this.#taken.has(this.draft.job.name) ? [{ field: 'name', message: say('editor.taken') }] : [];
        return [...renamed, ...taken, ...own, ...this.#grantFaults(), ...known];
    }

    #grantFaults() {
        return this.#readOnly() ? [] : grantFaults(editGrants(account), this.draft.job).map((fault) => ({ ...fault, immediate: true }));
    }

    /** Whether no change of the draft would let the caller save it. */
    #readOnly() {
        return !editGrants(account).some((grant) => !this.opened.exists || covers(grant, this.opened.job));
    }

    /** Why the caller's grants do not allow this save; empty if they do. */
    #forbidden() {
        return this.#readOnly() ? say(this.opened.exists ? 'editor.grant.readOnly' : 'editor.grant.none') : plain(this.#grantFaults().map(({ message }) => message).join(' '));
    }

    #draw() {
        const faults = this.#faults();
        const dirty = this.#dirty();
        this.form.faults(faults);
        this.unsaved.hidden = !dirty;
        const visible = faults.filter((fault) => this.#inJson || this.form.wants(fault));
        const warnings = visible.length > 0 || (this.name === null && !dirty) ? [] : this.#told.warnings;
        const forbidden = this.#forbidden();
        const obstacle = forbidden || (this.fault !== null ? say('editor.state.json') : visible.length > 0 ? sayCount('editor.state.faults', visible.length)
            : this.#told.refusal && say('editor.state.refusal', plain(this.#told.refusal)));
        const progress = dirty && warnings.length > 0 ? sayCount('editor.state.warnings', warnings.length)
            : say(dirty ? 'editor.state.unsaved' : this.name === null ? 'editor.state.new' : 'editor.state.saved');
        setText(this.state, this.#saving ? say('editor.state.saving') : obstacle || progress);
        this.state.classList.toggle('is-wrong', obstacle !== '');
        this.saveButtons.forEach((button) => button.setAttribute('aria-disabled', String(forbidden !== '')));
        this.runButton.hidden = this.draft.job.disabled === true;
        setText(this.limits, plain(limitsText(editGrants(account))));
        this.#summarize(this.#insists || this.#inJson ? visible : []);
        this.form.warnings(warnings);
        const others = warnings.filter(({ field }) => this.#inJson || this.form.placeOf(field) === null);
        setChildren(this.doubts, JSON.stringify(others), () =>
            (others.length === 0 ? [] : [el('p', { class: 'strong' }, say('editor.doubts')), el('ul', {}, others.map(({ message }) => el('li', {}, bdi(message))))]));
    }

    /** The list of faults at the top, each a link to its field. */
    #summarize(faults) {
        const message = faults.length > 0 ? '' : this.#message;
        this.summary.hidden = faults.length === 0 && message === '';
        setChildren(this.summary, JSON.stringify([faults, message]), () => [
            el('h2', {}, message || sayCount('editor.faults', faults.length)),
            faults.length === 0 ? null : el('ul', {}, faults.map((fault) => {
                const at = this.form.placeOf(fault.field);
                return el('li', {}, at === null ? null : [el('a', { href: '#content', on: { click: (event) => {
                    event.preventDefault();
                    this.#lead(at);
                } } }, bdi(at.label)), ': '], bdi(this.form.describe(fault)));
            })),
        ].filter(Boolean));
    }

    #lead(at) {
        if (this.#inJson) {
            this.#view('form');
        }
        unfold(at.node);
        at.control.scrollIntoView({ block: 'center' });
        at.control.focus();
    }

    // ------------------------------------------------------------------ saving

    /** A stored job may be running already, so that is asked first. One with parameters asks later, in #run. */
    async #saveAndRun() {
        const { confirmRun } = await import(`./run-confirmation.js`); // backticks: not preloaded
        if (!this.opened.exists || this.draft.job.params || this.#forbidden() || (await confirmRun([{ ...this.draft.job, name: this.name }]))) {
            await this.#save(true);
        }
    }

    async #save(run) {
        if (this.#saving || !this.draft || !this.#readable()) {
            return;
        }
        if (this.#readOnly()) {
            this.#complain(this.#forbidden());
            return;
        }
        const own = [...this.form.own(), ...this.#grantFaults(), ...this.#faults().filter(({ field }) => this.name !== null && field === 'name')];
        if (own.length > 0) {
            this.#refuse([]);
            return;
        }
        let refusal = null;
        this.#busy(true);
        try {
            if (this.opened.exists && !this.#dirty() && !quarantineOf(this.name)) { // only a real save lifts that
                await this.#stored(run);
            } else {
                await this.#saved(await this.#send(), run);
            }
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            refusal = failure;
        } finally {
            this.#busy(false);
        }
        if (refusal !== null) {
            await this.#failed(refusal, run);
        }
    }

    #busy(on) {
        this.#saving = on;
        this.saveButtons.forEach((button) => button.toggleAttribute('aria-busy', on));
        this.saveButtons.forEach((button) => on && button.setAttribute('aria-busy', 'true'));
        this.#draw();
    }

    async #send() {
        const body = JSON.stringify(this.draft.job);
        const { exists, condition } = this.opened;
        const url = exists ? jobApi(this.name) : `/v1/jobs${this.draft.isNew ? '?safe_values' : ''}`;
        const text = JSON.stringify([url, condition, body]);
        if (this.#attempt.text !== text) {
            this.#attempt = { text, key: newKey() };
        }
        const answer = await request(url, { method: exists ? 'PUT' : 'POST', body, headers: { ...condition, 'Content-Type': 'application/json', 'Idempotency-Key': this.#attempt.key } });
        this.#attempt = { text: null, key: null };
        return answer;
    }

    /** Handles a save of an unchanged job. Nothing was edited, or an earlier save without an answer had succeeded. */
    async #stored(run) {
        if (!run || (await this.#run())) {
            this.#leave(jobPage(this.name));
        }
    }

    async #saved({ data, response }, run) {
        const created = this.name === null;
        this.name = data.name;
        this.draft.isNew = false;
        this.#taken.delete(data.name);
        this.#insists = false;
        this.opened.adopt(data, versionOf(response));
        this.#forget();
        if (created) {
            history.replaceState(null, '', prefixed(editPage(this.name)));
        }
        const warnings = warningsIn(response.headers.get('Warning'));
        if (run && !(await this.#run())) {
            return;
        }
        if (warnings.length > 0 && !run) {
            note('done', el('p', {}, about('editor.saved', this.name)), el('p', { class: 'strong' }, say('editor.doubts')), el('ul', {}, warnings.map((text) => el('li', {}, bdi(text)))),
                el('p', {}, el('a', { href: jobPage(this.name) }, say('editor.toJob'))));
            this.#afterSave();
            return;
        }
        this.#leave(jobPage(this.name));
    }

    /** Stays on the page after a save. A new job becomes an existing one. */
    #afterSave() {
        this.querySelector('h1').replaceChildren(say('editor.edit'), ' ', bdi(this.name));
        document.title = `${say('editor.edit')} ${plain(this.name)} \u00b7 Dkron`;
        this.#fixName();
        this.querySelector('.editor-bar a').href = prefixed(jobPage(this.name));
    }

    /** Resolves to whether the run has started. Parameters are asked for after the save, since the stored job checks their values. */
    async #run() {
        const headers = { Prefer: 'respond-async', 'Dkron-Key-Retention': 'short', 'Idempotency-Key': newKey() };
        const start = (input) => request(jobApi(this.name, 'run'), { method: 'POST', headers, body: input && JSON.stringify(input) });
        const { job } = this.draft;
        if (job.params) {
            this.#afterSave();
            this.#busy(false);
            const [{ confirmRun }, { runForm }] = await Promise.all([import(`./run-confirmation.js`), import(`./run-form.js`)]);
            const started = await confirmRun([job], 0, runForm(job.params, {}, start));
            if (!started) {
                note('done', about('editor.savedOnly', this.name));
            }
            return started;
        }
        try {
            await start();
            return true;
        } catch (failure) {
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            this.#afterSave();
            this.#complain(say('editor.notRun', plain(failure.message)));
            return false;
        }
    }

    async #failed(failure, run) {
        const faults = faultsOf(failure);
        if (failure.status === 412) {
            await this.#meanwhile(run);
        } else if (faults.length > 0) {
            this.#refuse(faults);
        } else if (failure.status === 0) {
            this.#complain(say('editor.unreachable'));
        } else {
            this.#complain(say('editor.refused', plain(failure.message)));
        }
    }

    #refuse(faults) {
        this.#refused = faults;
        this.#insists = true;
        this.form.faults(this.#faults(), true);
        this.#draw();
        this.summary.focus();
    }

    #complain(text) {
        this.#message = text;
        this.#draw();
        this.summary.focus();
    }

    /** Handles a conflict: somebody else has saved the job, or our own earlier save succeeded without an answer. */
    async #meanwhile(run) {
        const name = this.draft.job.name;
        let answer;
        try {
            answer = await request(`${jobApi(name)}?consistent`);
        } catch (failure) {
            if (failure instanceof ApiError && failure.status === 404) {
                this.#goneMeanwhile();
                return;
            }
            if (!(failure instanceof ApiError)) {
                throw failure;
            }
            this.#complain(failure.status === 0 ? say('editor.unreachable') : say('editor.refused', plain(failure.message)));
            return;
        }
        if (sameJob(answer.data, this.draft.job)) {
            await this.#saved(answer, run);
        } else if (this.name === null) {
            this.#taken.add(name);
            this.#refuse([]);
        } else if (!run && this.opened.tryMerge(answer.data, versionOf(answer.response))) { // nobody runs changes that they have not seen
            await this.#save(false);
        } else {
            await this.opened.compare(answer.data, versionOf(answer.response));
        }
    }

    #goneMeanwhile() {
        this.opened.foundDeleted();
        this.#draw();
    }

    // ------------------------------------------------------------------ leaving, and coming back

    async #linkFollowed(event) {
        const link = event.target.closest?.('a[href]');
        const plainClick = event.button === 0 && !event.ctrlKey && !event.metaKey && !event.shiftKey && !event.altKey;
        if (!link || !plainClick || link.hasAttribute('download') || link.target === '_blank' || link.getAttribute('href').startsWith('#') || !this.#dirty()) {
            return;
        }
        event.preventDefault();
        event.stopPropagation();
        if (await askLeave()) {
            this.#forget();
            this.#leave(link.href);
        }
    }

    #leave(address) {
        this.#leaving = true;
        navigate(address);
    }

    #keep() {
        if (!this.#dirty() || this.#leaving) {
            this.#forget();
        } else {
            this.storage.keep(this.name === null ? this.start : this.opened.job, this.draft.job, this.opened.version?.uid ?? null);
        }
    }

    #forget() {
        clearTimeout(this.#keeping);
        this.storage.forget();
    }
}

customElements.define('dk-editor', Editor);

/** A copy of a step is not in its pipeline's file, whose next apply would prune it. */
function copyOf(job) {
    const metadata = job.metadata && Object.fromEntries(Object.entries(job.metadata).filter(([key]) => key !== 'dkron_pipeline'));
    return { ...job, name: '', metadata, ...(runsOnAllNodes(job) ? { all_nodes: true } : {}) };
}
