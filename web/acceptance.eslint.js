// For src/work/workplace/product/acceptance, which is plain JavaScript for Node.js.
import tseslint from "typescript-eslint";

const globals = Object.fromEntries(["process", "console", "URL", "setTimeout", "clearTimeout"].map((name) => [name, "readonly"]));

export default tseslint.config(...tseslint.configs.recommended, {
  languageOptions: { globals },
  rules: { eqeqeq: "error", "no-undef": "error", "no-unreachable": "error", "prefer-const": "error" },
});
