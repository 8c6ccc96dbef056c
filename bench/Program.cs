using Hhs.Bench;
using Hhs.Bench.BlindRelay;
using Hhs.Bench.Cluster;
using Hhs.Bench.Company;
using Hhs.Bench.Devices;
using Hhs.Bench.Fuzz;
using Hhs.Bench.GroupAims;
using Hhs.Bench.Load;
using Hhs.Bench.Login;
using Hhs.Bench.Maps;
using Hhs.Bench.Micro;
using Hhs.Bench.Mutations;
using Hhs.Bench.Parts;
using Hhs.Bench.Peers;
using Hhs.Bench.Privacy;
using Hhs.Bench.ReturnVisit;
using Hhs.Bench.RuledSpaces;
using Hhs.Bench.Runner;
using Hhs.Bench.Soak;
using Hhs.Bench.Tab;
using Hhs.Model.Hashing;
using Hhs.Fuzz.Tests.Generator;
using Hhs.Simulation.Tests.Fetching;
using Hhs.Simulation.Tests.Gossip;
using Hhs.Simulation.Tests.Peers;

var output = Console.Out;

// Each scenario has its usage, its line in the help, and its code. Runner/Suite.cs lists those behind the manual's figures.
OrderedDictionary<string, Scenario[]> scenarios = new()
{
    ["Apps and pages"] =
    [
        new("device ITEMS=5000 EDITS=50 BULK=200000 ROUNDS=3", "An app's store, start and writes, beside plain SQLite.",
            a => DeviceScenario.RunAsync(output, a.Int("ITEMS"), a.Int("EDITS"), a.Int("BULK"), a.Int("ROUNDS"))),
        new("tab ENTRIES=10000 CHANGES=100", "A page's start, first sync and memory.",
            a => TabScenario.RunAsync(output, a.Int("ENTRIES"), a.Int("CHANGES"))),
        new("tab-writes RUNTIME...", "A page's own writes, and the size of its download.",
            a => WritesScenario.RunAsync(output, a.Rest)),
        new("blazor-forum LAB=artifacts/blazor-lab POSTS=3000", "The UI thread of a Blazor app in an encrypted forum, beside the app's start.",
            a => BlazorForumScenario.RunAsync(output, a["LAB"], a.Int("POSTS"))),
        new("blazor-tabs APP=artifacts/blazor-lab WRITES=80", "A Blazor app's writes in one tab, and in two at once.",
            a => BlazorTabsScenario.RunAsync(output, a["APP"], a.Int("WRITES"))),
        new("tab-find ITEMS=100000", "A page's queries, beside Dexie.",
            a => FindScenario.RunAsync(output, a.Int("ITEMS"))),
        new("collections COUNT=200 ROUNDS=3 RUNTIME...", "A page opens many collections of a server.",
            a => CollectionsScenario.RunAsync(output, a.Int("COUNT"), a.Int("ROUNDS"), a.Rest)),
    ],
    ["A company's server (bench/README.md has the options)"] =
    [
        new("rush DEVICES=100 COLLECTIONS=22 IDLE-SECONDS=0 OPTION...", "All devices connect at once, beside Hocuspocus.", a => Company(a,
            options => RushScenario.RunAsync(output, a.Int("DEVICES"), a.Int("COLLECTIONS"), TimeSpan.FromSeconds(a.Int("IDLE-SECONDS")), options),
            RushComparison.Phases)),
        new("writes DEVICES=50 OWN=100 SHARED=20 OPTION...", "Each device makes so many checked writes, beside Hocuspocus.",
            a => Company(a, options => SustainedWritesScenario.RunAsync(output, a.Int("DEVICES"), a.Int("OWN"), a.Int("SHARED"), options))),
        new("warm DEVICES=50 WRITERS=50 TURNS=20 OPTION...", "Live changes on a warm server with counts of their work, beside Hocuspocus.",
            a => Company(a, options => WarmScenario.RunAsync(output, a.Int("DEVICES"), a.Int("WRITERS"), a.Int("TURNS"), options), WarmScenario.Phases)),
        new("backlog WRITES=1000 OPTION...", "Offline writes, of which the check refuses some.",
            a => Company(a, options => BacklogScenario.RunAsync(output, a.Int("WRITES"), options))),
        new("many COLLECTIONS=100000 STARTS=3 OPTION...", "Creating collections, and the server's start and feed with them.",
            a => Company(a, options => ManyCollectionsScenario.RunAsync(output, a.Int("COLLECTIONS"), a.Int("STARTS"), options))),
        new("efcore SCOPES=1000 ROWS=200000 IDLE-SECONDS=60 OPTION...", "Syncing the app's own tables, beside plain EF Core.", a => Company(a,
            options => EfCoreScenario.RunAsync(output, a.Int("SCOPES"), a.Int("ROWS"), TimeSpan.FromSeconds(a.Int("IDLE-SECONDS")), options),
            EfCoreScenario.Phases)),
    ],
    ["A company's apps and pages (bench/README.md has the options)"] =
    [
        new("first-sync WRITES=10000 STARTS=3 OPTION...", "The first sync and next start with signed writes, beside SQLite and IndexedDB.",
            a => CompanyDevices(a, options => FirstSyncScenario.RunSignedAsync(output, a.Int("WRITES"), a.Int("STARTS"), options))),
        new("catalogue ITEMS=100000 STARTS=3 OPTION...", "The same with a catalogue, and a page's start with a small map beside it.",
            a => CompanyDevices(a, options => FirstSyncScenario.RunCatalogueAsync(output, a.Int("ITEMS"), a.Int("STARTS"), options))),
        new("blazor-sync LAB EMPTY WRITES=20000 ROUNDS=3 OPTION...", "The UI thread of a Blazor app in a first sync, beside an empty app's start.",
            a => Company(a, options => BlazorSyncScenario.RunAsync(output, a["LAB"], a["EMPTY"], a.Int("WRITES"), a.Int("ROUNDS"), options))),
        new("page-login AWAITED=300 UNAWAITED=5000 ROUNDS=3 OPTION...", "A page's start and adds, with and without a login.",
            a => CompanyDevices(a, options => PageLoginScenario.RunAsync(output, a.Int("AWAITED"), a.Int("UNAWAITED"), a.Int("ROUNDS"), options))),
    ],
    ["A server with a login"] =
    [
        new("login USERS=1000 BOARDS=100 SECONDS=60.0", "Opening a board, and checking rights every SECONDS (0 skips that).",
            a => LoginScenario.RunAsync(output, a.Int("USERS"), a.Int("BOARDS"), TimeSpan.FromSeconds(a.Double("SECONDS")))),
        new("login-names USERS=1000 NAMES=200", "The server's cost for users with many collections.",
            a => NamesScenario.RunAsync(output, a.Int("USERS"), a.Int("NAMES"))),
        new("checks WRITES=1000 ROUNDS=15", "Writes with and without the app's check.",
            a => ChecksScenario.RunAsync(output, a.Int("WRITES"), a.Int("ROUNDS"))),
        new("forget CHANGES=100000 ITEMS=1000", "A new device's download before and after forgetting history.",
            a => ForgetScenario.RunAsync(output, a.Int("CHANGES"), a.Int("ITEMS"))),
        new("seals TRANSACTIONS=100000", "A transaction after a short and after a long history.",
            a => SealsScenario.RunAsync(output, a.Int("TRANSACTIONS"))),
    ],
    ["Other libraries"] =
    [
        new("peers ROW...", "Beside Yjs, Loro, Automerge and Hypercore. 'peers list' names the rows.",
            a => PeersScenario.RunAsync(output, a.Rest)),
    ],
    ["Data types"] =
    [
        new("maps ITEMS=100000", "Filling, opening, querying and changing a large map.",
            a => MapsScenario.RunAsync(output, a.Int("ITEMS"))),
        new("text", "A typing trace with an entry for each keystroke.",
            _ => TextScenario.Run(output)),
        new($"typing EDITS={TextScenario.TraceEdits}", "The same trace in batches, on disk.",
            a => TypingScenario.RunAsync(output, a.Int("EDITS"))),
        new("space TRANSACTIONS...", "Checking and ordering transactions, without a network.",
            a => SpaceScenario.Run(output, a.Rest is [] ? [10_000, 100_000] : [.. a.Rest.Select(int.Parse)])),
        new("attachments MIB=200 COUNT=10000", "One large file, and many small ones.",
            a => AttachmentsScenario.RunAsync(output, a.Int("MIB"), a.Int("COUNT"))),
        new("import ROWS=100000", "Importing a table.",
            a => ImportScenario.RunAsync(output, a.Int("ROWS"))),
        new("tables ITEMS=100000", "Filling typed and untyped SQL tables.",
            a => TablesScenario.RunAsync(output, a.Int("ITEMS"))),
    ],
    ["Nodes and stores"] =
    [
        new("nodes ENTRIES=100000 BRANCHES=64", "A first sync of one branch, and of concurrent branches.",
            a => NodesScenario.RunAsync(output, (a.Int("ENTRIES"), 1), (a.Int("ENTRIES"), a.Int("BRANCHES")))),
        new("live CHANGES=400", "The latency of one change, beside bare flushes and sockets.",
            a => LiveScenario.RunAsync(output, a.Int("CHANGES"))),
        new("parts KEYS=1000000", "A partial copy, beside a full copy and Hyperbee.",
            a => PartsScenario.RunAsync(output, a.Int("KEYS"))),
        new("objects COUNT=20000", "The start and memory of a node with many objects.",
            a => ObjectsScenario.RunAsync(output, a.Int("COUNT"))),
        new("load SESSIONS=1000 MINUTES=0.0", "Many peers of one node.",
            a => LoadScenario.RunAsync(output, a.Int("SESSIONS"), a.Double("MINUTES"))),
        new("doors SECONDS=5", "Connections through a blind relay.",
            a => MeasureBlindRelayAsync(a.Int("SECONDS"))),
        new("cluster", "A single node, beside clusters of one and three.",
            _ => ClusterScenario.RunAsync(output)),
        new("journal", "The stores, beside a bare table.",
            _ => JournalScenario.Run(output)),
        new("akka-journal", "The stores, beside Akka.Persistence.",
            _ => AkkaJournalScenario.Run(output)),
    ],
    ["Signatures and encryption"] =
    [
        new("signed ENTRIES=50000", "Receiving signed entries.",
            a => SignedScenario.RunAsync(output, a.Int("ENTRIES"))),
        new("private ENTRIES=20000", "Storing and reading encrypted entries.",
            a => PrivateScenario.Run(output, a.Int("ENTRIES"))),
        new("rules TRANSACTIONS=20000 ROUNDS=3", "A space with rules beside a private map, in an app and in a page.",
            a => RuledSpaceScenario.RunAsync(output, a.Int("TRANSACTIONS"), a.Int("ROUNDS"))),
        new("rules-log TRANSACTIONS=20000 MEMBERS=5 PER-SEAL=10", "Loading a space with rules, without a store or network.",
            a => RuledLogScenario.Run(output, a.Int("TRANSACTIONS"), a.Int("MEMBERS"), a.Int("PER-SEAL"))),
        new("group POSTS=20000 VISITS=3 ROW-OR-OPTION...", "Opening a group's space, beside ten posts, the previous release and Jazz.",
            a => GroupScenario.RunAsync(output, a.Int("POSTS"), a.Int("VISITS"), a.Rest)),
        new("group-aims POSTS=20000 MEMBERS=1000 ONLINE=50 WRITES=200 ROUNDS=3 ROW-OR-OPTION...", "A group beside a space with rules.",
            a => GroupAimsScenario.RunAsync(output, new(a.Int("POSTS"), a.Int("MEMBERS"), a.Int("ONLINE"), a.Int("WRITES"), a.Int("ROUNDS"), a.Rest))),
        new("group-newcomer POSTS=20000 MEMBERS=60 SINCE=500 ROUNDS=3 ROW-OR-OPTION...", "A group's first sync, beside ten posts, Jazz and a space.",
            a => NewcomerScenario.RunAsync(output, new(a.Int("POSTS"), a.Int("MEMBERS"), a.Int("SINCE"), a.Int("ROUNDS"), a.Rest))),
        new("group-relay DEVICES=50 WRITES=20 LONE-WRITES=500 ROUNDS=3 OPTION...", "A write's cost on a group's relay, beside Hocuspocus and the floor.",
            a => RelayCostScenario.RunAsync(output, new(a.Int("DEVICES"), a.Int("WRITES"), a.Int("LONE-WRITES"), a.Int("ROUNDS"), a.Rest))),
        new("return-visit POSTS=2000 ROUNDS=5 OPTION...", "A return visit to the template, beside plain HTML, the previous release and Jazz.",
            a => ReturnVisitScenario.RunAsync(output, a.Int("POSTS"), a.Int("ROUNDS"), a.Rest)),
        new("group-years MEMBERS=200 DEPARTURES=1000 TRANSACTIONS=100000 ITEMS=5000", "A group after ten years, beside a fresh one.",
            a => TenYearsScenario.RunAsync(output, a.Int("MEMBERS"), a.Int("DEPARTURES"), a.Int("TRANSACTIONS"), a.Int("ITEMS"))),
        new("crowd MEMBERS=60 FOUNDER=away PEERS-MAX=0", "The bytes of a group whose guests join by one link. The founder is 'away' or 'online'.",
            a => CrowdScenario.RunAsync(output, a.Int("MEMBERS"), a["FOUNDER"], a.Int("PEERS-MAX"))),
        new("phrase OBJECTS=100", "Replacing a recovery phrase.",
            a => PhraseScenario.RunAsync(output, a.Int("OBJECTS"))),
        new("privacy REQUESTS=20000", "Whether timing tells a forbidden object from an unknown one.",
            a => PrivacyScenario.RunAsync(output, a.Int("REQUESTS"))),
    ],
    ["Algorithms"] =
    [
        new("micro FILTER=", "Single operations, with BenchmarkDotNet.", a => MicroBenchmarks.Run(a["FILTER"])),
        new("model", "An entry, a view and a handshake.", _ => ModelScenario.Run(output)),
        new("dag", "Queries on the graph of entries.", _ => DagScenario.Run(output)),
        new("sync", "Two sync machines in memory.", _ => SyncScenario.Run(output)),
        new("gossip", "Plumtree beside flooding, simulated.", _ => GossipScenario.Run(output)),
        new("fetch", "A download from several sources, simulated.", _ => FetchScenario.Run(output)),
    ],
    ["Tools"] =
    [
        new("sim OPTION...", "The simulator: [COUNT [FIRST-SEED]], --seed SEED, or --plan FILE.",
            a => Simulate(a.Rest)),
        new("sim-short COUNT=1000 FIRST-SEED=300000000", "Shorter simulations, of private objects only.",
            a => HostileScenario.RunShort(output, a.Int("COUNT"), a.Int("FIRST-SEED"))),
        new("sim-first COUNT=300", "Simulations until the first one fails.",
            a => HostileScenario.RunToFirst(output, a.Int("COUNT"))),
        new("histories COUNT=100000 FIRST-SEED=1000000", "Random transactions, checked by an oracle.",
            a => HistoriesScenario.Run(output, a.Int("COUNT"), a.Int("FIRST-SEED"))),
        new("generate COUNT=1000 FIRST-SEED=1000", "Signed histories of hostile members, checked by six laws.",
            a => SeedRunner.Run(output, a.Int("COUNT"), a.Int("FIRST-SEED"))),
        new("generate-one SEED=0", "One of those histories, shortened if it breaks a law.",
            a => SeedRunner.Show(output, a.Int("SEED"))),
        new("mutants NAME= SEEDS=300", "The planted faults that the simulator and the generator notice.",
            a => MutantsScenario.Run(a["NAME"], a.Int("SEEDS"))),
        new("mutants-groups NAME=", "The rules of groups that a test notices when they are switched off.",
            a => GroupMutantsScenario.Run(output, a["NAME"])),
        new("coverage SEEDS=300 MINUTES=10", "The refusals and situations that the simulator reaches.",
            a => CoverageScenario.Run(output, a.Int("SEEDS"), a.Int("MINUTES"))),
        new("late PROJECT=Actors MILLISECONDS=60", "A test suite with delayed actors, to find races.",
            a => LateScenario.Run(a["PROJECT"], a.Int("MILLISECONDS"))),
        new("fuzz OPTION...", "Fuzzes the parsers: [PARSER] [MINUTES].",
            a => FuzzScenario.Run(output, a.Rest)),
        new("soak COMMANDS=100000 SESSIONS=10000 OBJECTS=100000", "Fails if a node's costs grow with its uptime.",
            a => SoakScenario.RunAsync(output, a.Int("COMMANDS"), a.Int("SESSIONS"), a.Int("OBJECTS"))),
        new("startup-profile FILE", "Regenerates src/Replicas/Startup.mibc.",
            a => StartupProfile.WriteAsync(a["FILE"])),
    ],
};

// Scenarios start these as further processes. The help leaves them out.
Scenario[] helpers =
[
    new("attachments-node FOLDER", "Sends or receives files.", a => AttachmentsScenario.ServeAsync(a["FOLDER"])),
    new("company-crowd FIRST COUNT JOBS SERVER...", "Some devices of a company.",
        a => DeviceCrowd.ServeAsync(a.Int("FIRST"), a.Int("COUNT"), a.Int("JOBS"), [.. a.Rest.Select(server => new Uri(server))])),
    new("device-app KIND FOLDER LIST IS-FIRST-PAGE", "Shows one list.",
        a => DeviceScenario.ShowAsync(output, a["KIND"], a["FOLDER"], a["LIST"], bool.Parse(a["IS-FIRST-PAGE"]))),
    new("rules-app KIND FOLDER COUNT INVITATION", "Shows the newest posts.",
        a => RuledSpaceScenario.ShowAsync(output, a["KIND"], a["FOLDER"], a.Int("COUNT"), a["INVITATION"])),
    new("group-app FOLDER KIND=Next SECRET=", "Shows a group's first screen.",
        a => GroupApp.RunAsync(output, a["FOLDER"], Enum.Parse<VisitKind>(a["KIND"]), a["SECRET"])),
    new("group-aims-app FORMAT FOLDER POSTS INVITATION", "Writes and queries on request.",
        a => AppRows.ServeAsync(output, Enum.Parse<Format>(a["FORMAT"]), a["FOLDER"], a.Int("POSTS"), a["INVITATION"])),
    new("group-newcomer-app FOLDER INVITATION", "Joins a group, and shows its first screen.", a => NewcomerApp.RunAsync(output, a["FOLDER"], a["INVITATION"])),
    new("group-years-app FOLDER INVITATION=", "Reads and writes an old group.", a => TenYearsApp.RunAsync(output, a["FOLDER"], a["INVITATION"])),
    new("doors-relay", "A blind relay.", _ => BlindRelayCosts.RelayAsync()),
    new("fuzz-node FOLDER PARSER MINUTES", "Runs instrumented parsers.", a => FuzzNode.Run(output, a["FOLDER"], a["PARSER"], a.Double("MINUTES"))),
    new("generate-node COUNT FIRST-SEED", "Generates histories.", a => SeedRunner.RunHere(output, a.Int("COUNT"), a.Int("FIRST-SEED"))),
    new("import-node KIND ROWS", "Imports one table.", a => ImportScenario.MeasureAsync(output, a["KIND"], a.Int("ROWS"))),
    new("list-peer FOLDER SERVER NAME ITEMS", "Shows a list of a server's map.",
        a => ListApps.ShowFromPeerAsync(output, a["FOLDER"], new(a["SERVER"]), a["NAME"], a.Int("ITEMS"))),
    new("list-sqlite FOLDER DOWNLOAD", "Shows a list of a plain table.", a => ListApps.ShowFromSqliteAsync(output, a["FOLDER"], a["DOWNLOAD"])),
    new("load-node OBJECTS ENTRIES SESSIONS", "Serves many peers.", a => LoadNode.RunAsync(a.Int("OBJECTS"), a.Int("ENTRIES"), a.Int("SESSIONS"))),
    new("login-node FOLDER USERS BOARDS MILLISECONDS", "A server with a login.",
        a => LoginServer.RunAsync(a["FOLDER"], a.Int("USERS"), a.Int("BOARDS"), TimeSpan.FromMilliseconds(a.Int("MILLISECONDS")))),
    new("maps-node FOLDER ITEMS", "Opens a stored map.", a => MapsScenario.MeasureAsync(output, a["FOLDER"], a.Int("ITEMS"))),
    new("mutants-world NAMES SEEDS", "Simulates with planted faults.", a => MutantsScenario.RunHere(output, a["NAMES"], a.Int("SEEDS"))),
    new("objects-node FOLDER COUNT", "Opens a store of many objects.", a => ObjectsScenario.MeasureAsync(output, a["FOLDER"], a.Int("COUNT"))),
    new("parts-node FOLDER", "Serves partial copies.", a => PartsNode.ServeAsync(a["FOLDER"])),
    new("peers-fetch FOLDER PEER ID COUNT", "Fetches a set.", a => ColdNode.FetchAsync(output, a["FOLDER"], a["PEER"], a["ID"], a.Int("COUNT"))),
    new("peers-hear FOLDER COUNT", "Receives live changes.", a => ColdNode.HearAsync(output, a["FOLDER"], a.Int("COUNT"))),
    new("peers-write FOLDER PEER ID COUNT", "Sends live changes.", a => ColdNode.WriteAsync(output, a["FOLDER"], a["PEER"], a["ID"], a.Int("COUNT"))),
    new("peers-node FOLDER LARGE SMALL", "Opens a million entries.",
        a => MillionRows.MeasureAsync(output, a["FOLDER"], ContentHash.Parse(a["LARGE"]), ContentHash.Parse(a["SMALL"]))),
    new("signed-node FOLDER ID", "Serves one set.", a => SignedScenario.ServeAsync(a["FOLDER"], a["ID"])),
    new("sim-all SEEDS=300 MINUTES=10", "Simulates for coverage.", a => HostileScenario.RunAll(output, a.Int("SEEDS"), TimeSpan.FromMinutes(a.Int("MINUTES")))),
    new("soak-node FOLDER", "A node that reports its costs.", a => SoakNode.RunAsync(a["FOLDER"])),
    new("text-trace", "Prints the typing trace as JSON.", _ => TextScenario.WriteTrace(output)),
];

return await new ScenarioRunner(scenarios, helpers).RunAsync(args);

Task<int> Company(Arguments arguments, Func<CompanyOptions, Task> scenario, params string[] phases) =>
    CompanyOptions.RunAsync(output, arguments.Rest, scenario, phases);

async Task<int> CompanyDevices(Arguments arguments, Func<CompanyOptions, Task> scenario) =>
    new CompanyOptions(arguments.Rest).MeasuresPage && TabScenario.FilesOrComplain() is null ? 2 : await Company(arguments, scenario);

async Task MeasureBlindRelayAsync(int seconds)
{
    await BlindRelayCosts.RunAsync(output, seconds);
    await DoorsScenario.RunAsync(output, seconds);
}

// Long runs of the simulator are faster with DOTNET_GCgen0size=4000000 DOTNET_GCgen0MaxBudget=4000000 DOTNET_GCLOHThreshold=200000
// DOTNET_GCRetainVM=1 DOTNET_TC_CallCountingDelayMs=0 in the environment.
int Simulate(string[] options) => options switch
{
    ["--plan", var file] => HostileScenario.RunPlan(output, File.ReadAllText(file)),
    ["--seed", var seed] => HostileScenario.Run(output, 1, int.Parse(seed)),
    [] => HostileScenario.Run(output, 1_000, 100_000),
    [var count] => HostileScenario.Run(output, int.Parse(count), 100_000),
    [var count, var firstSeed, ..] => HostileScenario.Run(output, int.Parse(count), int.Parse(firstSeed)),
};
