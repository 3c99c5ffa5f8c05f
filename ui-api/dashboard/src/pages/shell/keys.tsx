import { canVisit, paths } from '../../paths';
import { t } from '../../texts/texts';
import { Tick } from '../../ui/field';
import { useSingleKeysSetting } from './use-single-keys';

const texts = t.shell.shortcuts;
const singleKeys = () => [
  ['/', texts.search],
  ['g h', texts.home],
  ['g s', texts.store],
  ...(canVisit(paths.health) ? [['g e', texts.health]] : []),
  ['?', texts.help],
];

/** The keyboard shortcuts, and their switch. */
export function Keys() {
  const [isOn, setOn] = useSingleKeysSetting();
  return (
    <>
      <Tick label={texts.single} hint={texts.singleHint} checked={isOn} onChange={setOn} />
      <dl className="keys">
        {[[t.languages.searchKeys, texts.search], ...(isOn ? singleKeys() : [])].map(([key, title]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{title}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}
