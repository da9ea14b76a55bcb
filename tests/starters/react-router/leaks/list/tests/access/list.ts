export default { "/t/:team/list": "member" };
