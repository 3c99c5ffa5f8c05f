/** Opens the link whose secret follows `#`, and asks for its password if it has one. */
import { showDownload } from './download.js';
import { actions, element, request, show, showRefusal } from './parts.js';
import { language, t } from './texts.js';
import { showUpload } from './upload.js';

/** @type {(password?: string) => Promise<void>} */
async function open(password) {
  const body = JSON.stringify({ secret: location.hash.slice(1), password });
  try {
    const visit = await request('/hearth/v1/visits', { method: 'POST', body });
    (visit.access === 'Upload' ? showUpload : showDownload)(visit);
  } catch ({ reason }) {
    if (reason === 'PasswordRequired') askForPassword();
    else if (reason === 'WrongPassword') askForPassword(t.wrongPassword);
    else if (reason === 'TooManyRequests' && password) askForPassword(t.tooManyPasswords);
    else showRefusal(reason);
  }
}

/** @type {(problem?: string) => void} */
function askForPassword(problem) {
  const input = element('input', { type: 'password', required: true, autocomplete: 'off' });
  const submit = element('button', { className: 'button main' }, t.open);
  const onsubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    submit.disabled = true;
    void open(input.value);
  };
  const alert = problem ? element('p', { className: 'problem', role: 'alert' }, problem) : null;
  const form = element('form', { onsubmit }, element('label', {}, t.password, input), alert, actions(submit));
  show(t.needsPassword, element('p', {}, t.askSender), form);
  input.focus();
}

document.documentElement.lang = language;
// Another link in the same tab differs only after `#`, which loads nothing by itself.
addEventListener('hashchange', () => location.reload());
// The server sends this page with a reason in place of a download that it refuses.
const { refusal } = document.querySelector('main').dataset;
if (refusal) showRefusal(refusal);
else void open();
