((function_declaration name: (_) @name parameters: (_) @parameters) @function @by_type (#match? @name "^[A-Z]"))
((method_declaration
  receiver: (parameter_list (parameter_declaration type: [(type_identifier) @receiver (pointer_type (type_identifier) @receiver)]))
  name: (_) @name parameters: (_) @parameters) @function @by_type
  (#match? @name "^[A-Z]") (#match? @receiver "^[A-Z]"))
((source_file (package_clause (package_identifier) @_package)) @hidden (#eq? @_package "main"))
(parameter_list) @list
(variadic_parameter_declaration) @rest
