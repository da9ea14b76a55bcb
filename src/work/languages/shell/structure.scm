(declaration_command) @wrapper
(function_definition name: (_) @name) @function
(variable_assignment name: (_) @name "=") @variable
((command name: (_) @_call . argument: (_) @name) @label (#eq? @_call "@test"))
