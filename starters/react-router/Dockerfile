FROM node:26-trixie-slim AS build
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci
COPY . .
RUN npm run build
RUN npm prune --omit=dev --omit=optional

FROM node:26-trixie-slim
ENV NODE_ENV=production HOST=0.0.0.0 PORT=3000
WORKDIR /app
COPY package.json server.js ./
COPY db ./db
COPY --from=build /app/node_modules ./node_modules
COPY --from=build /app/build ./build
# starter:begin uploads
RUN mkdir /uploads && chown node /uploads
# starter:end uploads
USER node
EXPOSE 3000
CMD ["node", "server.js"]
