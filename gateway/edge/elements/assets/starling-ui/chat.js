export {}; // chat
