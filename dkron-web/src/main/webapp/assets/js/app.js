// Starts a page: words, event stream, top bar, keyboard, then the page's own element.

import { setWords } from './words.js';

const lang = document.documentElement.lang;
const { default: words } = await import(`../words/${lang}.js`);
setWords(words, lang);

const [{ startShell }, { readPath }, { startAccount }] = await Promise.all([import('./shell.js'), import('./address.js'), import('./account.js')]);
await startAccount();
startShell();
(await import('./alerts.js')).startAlerts();

const pages = { overview: './overview.js', jobs: './jobs.js', job: './job.js', run: './run.js', members: './members.js', access: './access.js', editor: './editor.js', reference: './reference.js',
    calendars: './calendars.js', reports: './reports.js' };
if (document.querySelector('.page')) {
    await import(pages[readPath(location.pathname).page]);
}
