(function_declaration name: (_) @name parameters: (_) @parameters) @function @if_exported
(method_definition name: (property_identifier) @name parameters: (_) @parameters) @function @if_exported
(variable_declarator name: (identifier) @name
  value: [(function_expression parameters: (_) @parameters) (arrow_function parameters: (_) @parameters)]) @function @if_exported
((assignment_expression left: (_) @name
  right: [(function_expression parameters: (_) @parameters) (arrow_function parameters: (_) @parameters)]) @function @if_exported @exported
  (#match? @name "^(?:module[.])?exports(?:[.][A-Za-z]|$)"))
(class_declaration name: (_) @name) @scope
(statement_block) @hidden
((method_definition) @hidden (#match? @hidden "^(?:private |protected |_)"))
(export_statement) @exported
(export_statement value: (identifier) @exported_name)
(export_specifier name: (_) @exported_name)
((assignment_expression left: (_) @_left
  right: [(identifier) @exported_name (object (shorthand_property_identifier) @exported_name)])
  (#match? @_left "^(?:module[.])?exports\\b"))
; JavaScript lets a caller leave out any parameter.
((formal_parameters (_) @optional) (#not-match? @optional "^[\\w$]+ *:(?:[^=]|=>)*$"))
((formal_parameters (_) @rest) (#match? @rest "^[.]{3}"))
