export default { "/kiln/:kilnLink/others": "signed" };
