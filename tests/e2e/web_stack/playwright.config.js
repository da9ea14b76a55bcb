module.exports = {
  workers: 1,
  reporter: 'dot',
  use: { baseURL: 'http://127.0.0.1:3100', launchOptions: { executablePath: process.env.CHROMIUM_PATH } },
  webServer: { command: 'node server.js', url: 'http://127.0.0.1:3100' },
};
