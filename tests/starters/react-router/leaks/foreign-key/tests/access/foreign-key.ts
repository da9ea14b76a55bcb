export default { "/t/:team/foreign-key": "member" };
