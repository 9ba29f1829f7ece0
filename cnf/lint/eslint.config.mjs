import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { rules: { eqeqeq: ['error', 'smart'], 'no-eval': 'error', 'no-implied-eval': 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  // Shipped scripts run in the browser, and all others in Node.js.
  { files: ['**/src/main/**'], languageOptions: { globals: globals.browser } },
  { ignores: ['**/src/main/**'], languageOptions: { globals: globals.node } },
];
