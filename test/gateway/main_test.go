package gateway_test

import (
	"flag"
	"path"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/starling-realtime/starling/gateway/gatewaytest"
	"github.com/starling-realtime/starling/internal/postgrestest"
)

// databases gives each test a database that already has the tables.
var databases = &postgrestest.Shared{Setup: gatewaytest.CreateTables}

// smokeTests are the main paths of each feature, and all that runs with -short. `make test` runs
// them, and CI repeats them with the race detector. Add one or two tests for each new feature.
var smokeTests = []func(*testing.T){
	// Connections and requests.
	TestStatus,
	TestMetrics,
	TestBadInputIsAnswered,
	TestBackToBackPublishesAreBatched,
	TestHandshakeClose,
	TestPublishReachesOthersVerbatimAndInOrder,
	TestTyping,
	TestRefusedConnectionsFreeTheirSlots,
	TestSharedRates,
	TestSlowClientIsClosedAndDelaysNoOthers,
	TestNothingIsLeftAfterAStorm,
	TestEventStream,
	TestEventStreamMovesFromADrainingGateway,
	TestPusherApp,
	TestPusherUsers,

	// Tokens and permissions.
	TestRulesAreEnforced,
	TestRenewalRevokesPermissions,
	TestTokensDoNotLeak,
	TestKeysRotateWithoutARestart,
	TestRemoveFromAChannel,
	TestARoleAppliesWithoutAReconnect,
	TestMembershipsGrantAccess,
	TestNoMessageAfterARemovalReachesTheMember,

	// Clusters.
	TestRunServesUntilCanceled,
	TestMetricsCanBeReadDuringTheStart,
	TestAPIRetriesArePublishedOnce,
	TestAPIListsChannelsOfTheCluster,
	TestRecoveryOnAnotherGateway,
	TestDrainMovesClientsAndThenClosesTheRest,
	TestCloseEndsEverything,
	TestRebalancingMovesExcessClients,
	TestOverviewShowsThisGateway,
	TestOneTraceFollowsAPublishToTheOtherGateways,
	TestGatewaysTryTheirEndpointsWithoutTraffic,

	// Stored messages.
	TestMessagesOutliveAllGateways,
	TestKeptMessagesAreChanged,
	TestAllMessagesOfARoomAreDeleted,
	TestOpenMessageIsWholeAtAnyTime,
	TestOpenMessageOutlivesAllGateways,
	TestARetryIsSafeForAWeek,
	TestOutbox,
	TestRemovalsAndRolesOutliveAFailover,
	TestAQuoteHasTheCurrentOriginal,
	TestOldMessagesDescribeTheirAuthor,

	// Chat features.
	TestInboxLists,
	TestLiveInboxEqualsAFreshOne,
	TestMembersMuteAndHideRoomsOnAllDevices,
	TestReadPositionsAreKept,
	TestSeenBy,
	TestACrowdGetsItsRooms,
	TestMentionsReachMembersAndReadingClearsThem,
	TestASearchInThousandsOfRoomsReachesOldMessages,
	TestMembersShareFilesThroughAnyGateway,
	TestSimultaneousTransfersArriveWhole,
	TestBlocks,
	TestReports,
	TestDeletedMemberIsInNoTable,
	TestAnImportedChatIsAsIfItHadAlwaysBeenHere,
	TestExportHasWhatWasJustConfirmed,

	// Backends and devices.
	TestRejectedContentReachesNobody,
	TestPendingMessagesOfAClosedConnectionCanBeStopped,
	TestRecheckAppliesOnAllGateways,
	TestWebhooksReportChanges,
	TestWaitingWebhookEventsSurviveARestart,
	TestNoticesNameWhoHasNotRead,
	TestNoticesOfALargeRoomSurviveARestart,
	TestPushesFollowTheRulesOfNotices,
	TestDevicesBelongToOneMember,
}

func TestMain(m *testing.M) {
	flag.Parse()
	setDefault("test.parallel", "16") // most tests spend their time waiting
	if testing.Short() {
		setDefault("test.run", pattern(smokeTests))
	}
	debug.SetGCPercent(400) // a quarter of the garbage collections
	gatewaytest.Main(m, databases.Close)
}

// setDefault sets a flag, unless the command line has it.
func setDefault(name, value string) {
	isSet := false
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == name })
	if isSet {
		return
	}
	if err := flag.Set(name, value); err != nil {
		panic(err)
	}
}

// pattern returns the value of -run that selects some tests.
func pattern(tests []func(*testing.T)) string {
	var names []string
	for _, test := range tests {
		qualified := runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name()
		names = append(names, strings.TrimPrefix(path.Ext(qualified), "."))
	}
	return "^(" + strings.Join(names, "|") + ")$"
}
