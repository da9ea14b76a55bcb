import js from '@eslint/js';
import globals from 'globals';

export default [
  { ignores: ['tests/access/'] },
  js.configs.recommended,
  { languageOptions: { globals: globals.node }, rules: { 'no-unused-vars': ['error', { argsIgnorePattern: '^_' }] } },
  { files: ['public/**'], languageOptions: { globals: globals.browser } },
];
