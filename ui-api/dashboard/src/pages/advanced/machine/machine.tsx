import { useObjects } from '../../../api/live';
import { type NodeStatus, useNodeStatus } from '../../../api/machine';
import { t } from '../../../texts/texts';
import { Fact, Facts } from '../../../ui/facts';
import { Mark } from '../../../ui/mark';
import { Failure, Forbidden, Loading } from '../../../ui/states';
import { Time } from '../../../ui/time';
import { UpkeepPage } from '../upkeep-page';
import { SettingRow, type Stored } from './setting-row';
import { SETTINGS } from './settings';

const texts = t.machine;

/** Absent if the server runs without an agent. */
const agentCondition = (node?: NodeStatus) => node?.conditions.find(({ type }) => type === 'AgentReady');

export default function MachinePage() {
  const { data: node, error, refetch } = useNodeStatus();
  const isTroubled = (agentCondition(node)?.status ?? 'True') !== 'True';
  return (
    <UpkeepPage texts={{ ...texts, sentence: isTroubled ? texts.troubled : texts.sentence }}>
      {error && <Failure title={texts.loadFailed} error={error} onRetry={refetch} />}
      {node && <AgentFacts node={node} />}
      <section>
        <h2>{texts.settingsTitle}</h2>
        <Settings />
      </section>
    </UpkeepPage>
  );
}

function AgentFacts({ node }: { node: NodeStatus }) {
  const { agent, nodeInfo } = node;
  const condition = agentCondition(node);
  return (
    <Facts>
      <Fact label={texts.version}>{agent?.version ?? nodeInfo.kubeletVersion.replace(/^v/, '')}</Fact>
      <Fact label={texts.agent} note={condition?.status === 'True' ? texts.agentHint : condition?.message}>
        {!condition && texts.noAgent}
        {condition?.status === 'True' && <Mark name="ready">{texts.working}</Mark>}
        {condition?.status === 'False' && (
          <Mark name="fault">{condition.reason === 'AgentUnavailable' ? texts.silent : texts.refusing}</Mark>
        )}
        {condition?.status === 'Unknown' && <Mark name="wait">{texts.connecting}</Mark>}
      </Fact>
      {agent && (
        <>
          <Fact label={texts.lastHeard}>
            <Time at={agent.at} />
          </Fact>
          <Fact label={texts.lastUpdate} note={agent.held?.reason}>
            {agent.held ? <Mark name="flaw">{texts.wentBack(agent.held.version)}</Mark> : texts.noFailedUpdate}
          </Fact>
        </>
      )}
    </Facts>
  );
}

function Settings() {
  const kinds = [useObjects<Stored>('hostfiles'), useObjects<Stored>('hostunits'), useObjects<Stored>('hostpackages')];
  const denied = kinds.find(({ denial }) => denial);
  if (denied) return <Forbidden denial={denied.denial} />;
  if (!kinds.every(({ isComplete }) => isComplete)) return <Loading lines={SETTINGS.length} />;
  const stored = kinds.flatMap(({ items }) => items);
  return SETTINGS.map((setting) => <SettingRow key={setting.object.name} setting={setting} stored={stored} />);
}
