package postgres

// aboutColumns is the third migration.
const aboutColumns = `
	ALTER TABLE starling.messages ADD IF NOT EXISTS about text COLLATE "C";
	COMMENT ON COLUMN starling.messages.about IS 'Id of the message that this reaction or reply belongs to';
	ALTER TABLE starling.outbox ADD IF NOT EXISTS info json, ADD IF NOT EXISTS about text;`
