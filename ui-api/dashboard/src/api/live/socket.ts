/**
 * Watch events through one WebSocket. Browsers allow only six HTTP/1.1 connections to a server, so that a seventh tab with
 * an event stream would hang; sockets are not counted.
 */
import { parseTranslated } from '../../texts/server';
import { isSessionRefused, sessionHeaders } from '../session-key';
import { type Connection, type Listener, selector } from './connection';
import { keepConnected } from './keep-connected';

export function connectSocket(listener: Listener): Connection {
  let socket: WebSocket | undefined;
  let watched = new Set<string>();

  const say = (message: object) => socket?.readyState === WebSocket.OPEN && socket.send(JSON.stringify(message));

  /** The name of a subscription is also its id. */
  function update(): void {
    if (socket?.readyState !== WebSocket.OPEN) return;
    const wanted = listener.subscriptions();
    const names = new Set(wanted.map(({ of }) => of));
    for (const id of watched) if (!names.has(id)) say({ unsubscribe: { id } });
    for (const subscription of wanted) {
      if (!watched.has(subscription.of)) say({ subscribe: { id: subscription.of, of: selector(subscription) } });
    }
    watched = names;
  }

  const connect = keepConnected(({ alive, lost }) => {
    if (isSessionRefused()) return undefined;
    const opened = new WebSocket(`${location.origin.replace(/^http/, 'ws')}/hearth/v1/live`);
    socket = opened;
    watched = new Set();
    opened.onopen = () => {
      // Browsers send cookies with a socket, but no headers.
      say({ session: sessionHeaders()['Hearth-Session'] });
      // The server may still refuse the session, so only a message resets the delay between attempts.
      listener.onAlive();
      update();
    };
    opened.onclose = lost;
    opened.onmessage = ({ data }) => {
      alive();
      listener.onAlive();
      const event = parseTranslated(data);
      if (event.type !== 'BEAT') listener.onEvent(event);
    };
    return opened;
  }, listener.onLost);
  connect();
  return { update, retry: connect };
}
