/** A photo, a film, a sound, a PDF and a text, as a browser's own encoders write them. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from '../../../ui-api/dashboard/e2e/playwright';

/** Runs in the browser. */
async function record(): Promise<Record<string, string>> {
  const canvas = Object.assign(document.createElement('canvas'), { width: 1600, height: 1200 });
  const paint = (hue: number) => {
    const context = canvas.getContext('2d') as CanvasRenderingContext2D;
    context.fillStyle = `hsl(${hue} 70% 60%)`;
    context.fillRect(0, 0, canvas.width, canvas.height);
    context.fillStyle = 'gold';
    context.fillRect(100, 100, 120, 120);
  };
  const capture = async (stream: MediaStream) => {
    const recorder = new MediaRecorder(stream);
    const recorded = new Promise<BlobEvent>((resolve) => recorder.addEventListener('dataavailable', resolve));
    recorder.start();
    for (let frame = 0; frame < 20; frame++) await new Promise((resolve) => setTimeout(resolve, 100, paint(frame * 9)));
    recorder.stop();
    const bytes = new Uint8Array(await (await recorded).data.arrayBuffer());
    return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));
  };
  paint(200);
  const photo = canvas.toDataURL('image/jpeg').split(',')[1] ?? '';
  Object.assign(canvas, { width: 320, height: 240 });
  return { 'beach.jpg': photo, 'film.webm': await capture(canvas.captureStream()) };
}

/** One second of silence: 8,000 samples of 8 bits. */
function silence(): Buffer {
  const sound = Buffer.alloc(8044, 128);
  sound.write('RIFF....WAVEfmt ........................');
  sound.write('data', 36);
  const numbers = { 4: 8036, 16: 16, 20: 0x1_0001, 24: 8000, 28: 8000, 32: 0x8_0001, 40: 8000 };
  for (const [offset, number] of Object.entries(numbers)) sound.writeUInt32LE(number, Number(offset));
  return sound;
}

/** Creates the directory. The text is in `Notes`. */
export async function writeSampleFiles(browser: Browser, directory: string): Promise<void> {
  mkdirSync(join(directory, 'Notes'), { recursive: true });
  const page = await browser.newPage();
  await page.setContent('<h1>Tickets</h1>');
  for (const [name, content] of Object.entries(await page.evaluate(record)))
    writeFileSync(join(directory, name), content, 'base64');
  await page.pdf({ path: join(directory, 'tickets.pdf') });
  await page.close();
  writeFileSync(join(directory, 'waves.wav'), silence());
  writeFileSync(join(directory, 'Notes/Grüße.txt'), 'Sun <b>all</b> week');
}
