// Made by scripts/reference from openapi.json and the catalogue of errors. Do not edit.
export {};
