/** The bodies of Hearth's own endpoints, by the names of their Rust types in `ui-api/api`. */
import type { components as requests } from './generated/requests';
import type { components as responses } from './generated/responses';

export type Requests = requests['schemas'];
export type Responses = responses['schemas'];
