// Options for the site's search. VitePress sends these functions to browsers as text, so they can't
// use anything around them.

export const miniSearch = {
  options: {
    /** Drops filler words, and reduces "deleting a user's messages" to "delet member messag". */
    processTerm(term) {
      const word = term.toLowerCase();
      if (/^(a|an|s|the|i|my|to|of|in|on|is|are|do|does|can|how|what|with|for|and|or)$/.test(word)) return null;
      if (/^(users?|person|people)$/.test(word)) return "member";
      return word.length > 4 ? word.replace(/(ing|ions?|e[sd]?|(?<!s)s)$/, "") : word;
    },
  },
  searchOptions: {
    prefix: true,
    fuzzy: (term) => (term.length > 5 ? 0.2 : 0),
    weights: { prefix: 0.1, fuzzy: 0.1 },
    boost: { title: 6, text: 1, titles: 2 },
    /** Puts guides before reference pages, which mention everything, and before those for contributors. */
    boostDocument(id) {
      if (/\/contributing\//.test(id)) return 0.2;
      return /\/(configuration|metrics|protocol|http-api|reference|upgrades|index)\.html|\/#/.test(id) ? 0.3 : 1;
    },
  },
};
