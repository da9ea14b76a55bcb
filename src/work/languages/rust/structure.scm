(attribute_item) @decorator
((attribute_item) @plain (#match? @plain "^#.derive[(]"))
[(function_item name: (_) @name) (struct_item name: (_) @name) (enum_item name: (_) @name) (type_item name: (_) @name)] @function
(function_signature_item name: (_) @name) @function
(trait_item name: (_) @name) @group
(mod_item "mod" @signature name: (_) @name body: (_)) @group
(impl_item type: (_) @name) @group @repeats
[(use_declaration) (extern_crate_declaration) (mod_item !body)] @import
[(const_item name: (_) @name) (static_item name: (_) @name) (let_declaration pattern: (_) @name)] @variable
[(field_declaration name: (_) @name) (field_initializer field: (_) @name) (match_arm pattern: (_) @name)] @label
