# In the manner of Gitea's manual: no user, no health check, and a database that may not be ready yet.
version: "2"

services:
  server:
    image: gitea/gitea:1.25.4-rootless
    restart: always
    depends_on:
      - db
    ports:
      - "3000:3000"
      - "2222:2222"
    environment:
      - GITEA__database__DB_TYPE=postgres
      - GITEA__database__HOST=db:5432
      - GITEA__database__NAME=forge
      - GITEA__database__USER=gitea
      - GITEA__database__PASSWD=gitea
    volumes:
      - ./data:/var/lib/gitea
      - ./config:/etc/gitea
      - /etc/timezone:/etc/timezone:ro
      - /etc/localtime:/etc/localtime:ro

  db:
    image: postgres:17
    restart: always
    environment:
      - POSTGRES_DB=forge
      - POSTGRES_USER=gitea
      - POSTGRES_PASSWORD=gitea
    volumes:
      - ./postgres:/var/lib/postgresql/data
