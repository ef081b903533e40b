// Turns off what React only records for the developer tools: a stack for each element, and a
// timeline. They took a third of a page's CPU time. StrictMode and the warnings stay.

import React from 'react';

// React 18 has neither.
const internals = React.__CLIENT_INTERNALS_DO_NOT_USE_OR_WARN_USERS_THEY_CANNOT_UPGRADE ?? {};
Object.defineProperty(internals, 'recentlyCreatedOwnerStacks', { get: () => Infinity, set() {}, configurable: true });
Object.assign(console, { timeStamp: undefined });
