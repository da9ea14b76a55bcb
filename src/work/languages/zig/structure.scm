(function_declaration name: (_) @name) @function
(test_declaration "test" @signature (string) @name) @function
(variable_declaration ["const" "var"] . (identifier) @name) @variable
(variable_declaration (struct_declaration)) @group
((variable_declaration (builtin_function (builtin_identifier) @_call)) @import (#eq? @_call "@import"))
