// Starts a page: words, event stream, top bar, keyboard, then the page's own element.

import { setWords } from './words.js';

const lang = document.documentElement.lang;
const { default: words } = await import(`../words/${lang}.js`);
setWords(words, lang);

const [{ startShell }, { startAccount }] = await Promise.all([import('./shell.js'), import('./account.js')]);
const { page } = document.body.dataset;
if (page === 'login') {
    await import(`./${page}.js`);
} else if (await startAccount()) {
    startShell();
    import(`./suspension-banner.js`).then((banner) => banner.startSuspensions()); // backticks: not preloaded, so the page comes first
    if (page !== 'alerts' && page !== 'overview') { // these list the alerts themselves
        (await import(`./alert-banner.js`)).startAlerts();
    }
    if (document.querySelector('.page')) {
        await import(`./${page}.js`);
    }
}
