// CommonJS, because ./lint keeps the packages outside the checkout and only require() looks at NODE_PATH.
const js = require('@eslint/js');
const globals = require('globals');

module.exports = [
    js.configs.recommended,
    {
        rules: {
            curly: 'error',
            eqeqeq: ['error', 'always', { null: 'ignore' }],
            'no-eval': 'error',
            'no-implied-eval': 'error',
            'no-new-func': 'error',
            // The name of an unused exception says why it is ignored.
            'no-unused-vars': ['error', { caughtErrors: 'none', ignoreRestSiblings: true, argsIgnorePattern: '^_' }],
            'no-var': 'error',
            'prefer-const': 'error',
        },
    },
    {
        files: ['**/src/main/**'],
        languageOptions: { globals: globals.browser },
        rules: {
            'no-restricted-properties': [
                'error',
                ...['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map((property) => ({
                    property,
                    message: "Users' text must stay text: build elements with el() of dom.js.",
                })),
            ],
        },
    },
    // Tests run in Node.js, and some hand functions to a browser.
    { ignores: ['**/src/main/**'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
