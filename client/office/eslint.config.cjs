// The store view's rules, for the back office's pages.
const [, recommended, pages] = require("../../node/src/dashboard/eslint.config.cjs");

module.exports = [{ ignores: ["*.cjs"] }, recommended, { ...pages, files: ["pages/**/*.js"] }];
