[(template_declaration) (declaration) (expression_statement)] @wrapper
[(namespace_definition) (linkage_specification) (preproc_ifdef)] @group
[(class_specifier name: (_) @name body: (_)) (struct_specifier name: (_) @name body: (_))] @group
(enum_specifier name: (_) @name body: (_)) @function
(function_definition declarator: [
  (function_declarator declarator: (_) @name parameters: (_) @signature)
  (_ (function_declarator declarator: (_) @name parameters: (_) @signature))]) @function
(function_definition declarator: (function_declarator (type_qualifier) @signature)) @function
[(preproc_def name: (_) @name) (preproc_function_def name: (_) @name)] @function
(preproc_include) @import
((preproc_call) @import @first (#match? @import "^#pragma once"))
(using_declaration) @import @ordered
[(init_declarator declarator: (_) @name) (assignment_expression left: (_) @name "=")] @variable
[(enumerator name: (_) @name) (case_statement value: (_) @name)] @label
