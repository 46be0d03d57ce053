// CommonJS, because `require` honours NODE_PATH: scripts/lint-dashboard installs the packages under target/.
const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
  { ignores: ["*.js", "vendor/"] },
  js.configs.recommended,
  {
    files: ["store/**/*.js", "operator/*.js", "shared/*.js", "messages/*.js"],
    languageOptions: { globals: globals.browser },
    rules: { eqeqeq: "error", "no-shadow": "error", "no-var": "error", "prefer-const": "error" },
  },
  { files: ["store/app/store-worker.js"], languageOptions: { globals: globals.serviceworker } },
];
