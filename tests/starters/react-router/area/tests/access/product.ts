export default { "~/kilns/": "member", "~/kilns/:kiln/manual/": "member", "/kiln/:kilnLink/": "signed" };
