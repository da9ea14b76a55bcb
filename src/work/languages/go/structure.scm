[(expression_statement) (type_declaration) (const_declaration) (var_declaration)] @wrapper
(function_declaration name: (_) @name) @function
((function_declaration name: (_) @name) @function @repeats (#eq? @name "init"))
(method_declaration receiver: (parameter_list (parameter_declaration type: (_) @signature)) name: (_) @name) @function
[(type_spec name: (_) @name) (type_alias name: (_) @name)] @function
(package_clause) @import @first @inert
[(import_declaration) (import_spec)] @import
[(const_spec name: (_) @name) (var_spec name: (_) @name) (assignment_statement left: (_) @name "=")] @variable
(const_spec value: (expression_list . [(int_literal) (float_literal) (interpreted_string_literal)] .)) @constant
(keyed_element . (_) @name) @label
(expression_case value: (_) @name) @label
