// An SMTP server for tests, which takes mail only after STARTTLS and a login. It prints each mail as a line of JSON.
// Usage: node mail-server.mjs DIRECTORY PORT, with mail.key and mail.crt in the directory. It ends with its input.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createSecureContext, TLSSocket } from 'node:tls';

const [directory, port] = process.argv.slice(2);
const [key, cert] = ['mail.key', 'mail.crt'].map((name) => readFileSync(join(directory, name)));
const secureContext = createSecureContext({ key, cert });

function serve(socket) {
  const mail = {};
  const reply = (text) => socket.write(`${text}\r\n`);
  const addressIn = (line) => line.match(/<(.*?)>/)?.[1];
  const commands = {
    EHLO: () => reply(`250-mail\r\n250 ${socket.encrypted ? 'AUTH PLAIN' : 'STARTTLS'}`),
    STARTTLS: () => {
      socket.removeAllListeners('data');
      socket.write('220 ready\r\n', () => serve(new TLSSocket(socket, { isServer: true, secureContext })));
    },
    AUTH: (line) => {
      if (!socket.encrypted) return reply('530 use STARTTLS first');
      [, mail.user, mail.password] = Buffer.from(line.split(' ')[2] ?? '', 'base64')
        .toString()
        .split('\0');
      reply('235 accepted');
    },
    MAIL: (line) => {
      mail.from = addressIn(line);
      reply(mail.user ? '250 ok' : '530 log in first');
    },
    RCPT: (line) => {
      mail.to = addressIn(line);
      reply('250 ok');
    },
    DATA: () => {
      mail.text = '';
      reply('354 go on');
    },
    QUIT: () => socket.end('221 bye\r\n'),
  };
  const take = (line) => {
    if (mail.text === undefined) {
      (commands[line.split(' ')[0].toUpperCase()] ?? (() => reply('250 ok')))(line);
    } else if (line === '.') {
      console.log(JSON.stringify(mail));
      mail.text = undefined;
      reply('250 delivered');
    } else {
      mail.text += `${line}\n`;
    }
  };
  let rest = '';
  socket.on('data', (bytes) => {
    const lines = (rest + bytes).split('\r\n');
    rest = lines.pop();
    lines.forEach(take);
  });
  socket.on('error', (error) => console.error(`a connection failed: ${error.message}`));
}

createServer((socket) => {
  serve(socket);
  socket.write('220 mail\r\n');
}).listen(Number(port), '0.0.0.0', () => console.log('listening'));
process.stdin.on('end', () => process.exit()).resume();
