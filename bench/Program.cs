using Hhs.Bench;
using Hhs.Bench.Cluster;
using Hhs.Bench.Company;
using Hhs.Bench.Devices;
using Hhs.Bench.Fuzz;
using Hhs.Bench.GroupAims;
using Hhs.Bench.Login;
using Hhs.Bench.Mutations;
using Hhs.Bench.Parts;
using Hhs.Bench.Peers;
using Hhs.Bench.ReturnVisit;
using Hhs.Bench.Runner;
using Hhs.Bench.Soak;
using Hhs.Bench.Tab;
using Hhs.Model.Hashing;
using Hhs.Fuzz.Tests.Generator;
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
        new("seals TRANSACTIONS=100000", "A transaction after a short and after a long history.",
            a => SealsScenario.RunAsync(output, a.Int("TRANSACTIONS"))),
    ],
    ["Other libraries"] =
    [
        new("peers ROW...", "Beside Yjs, Loro, Automerge and Hypercore. 'peers list' names the rows.",
            a => PeersScenario.RunAsync(output, a.Rest)),
    ],
    ["Nodes and stores"] =
    [
        new("live CHANGES=400", "The latency of one change, beside bare flushes and sockets.",
            a => LiveScenario.RunAsync(output, a.Int("CHANGES"))),
        new("parts KEYS=1000000", "A partial copy, beside a full copy and Hyperbee.",
            a => PartsScenario.RunAsync(output, a.Int("KEYS"))),
        new("cluster", "A single node, beside clusters of one and three.",
            _ => ClusterScenario.RunAsync(output)),
    ],
    ["Signatures and encryption"] =
    [
        new("signed ENTRIES=50000", "Receiving signed entries.",
            a => SignedScenario.RunAsync(output, a.Int("ENTRIES"))),
        new("group-aims POSTS=20000 MEMBERS=1000 ONLINE=50 WRITES=200 ROUNDS=3 ROW-OR-OPTION...", "A group's writes, queries and visits.",
            a => GroupAimsScenario.RunAsync(output, new(a.Int("POSTS"), a.Int("MEMBERS"), a.Int("ONLINE"), a.Int("WRITES"), a.Int("ROUNDS"), a.Rest))),
        new("group-contents ITEMS=20000 CHARACTERS=100000 EDITS=1200 WRITES=100 ROUNDS=5 WORD...", "A group's texts, searches, imports, history and feed.",
            a => ContentsScenario.RunAsync(output, new(a.Int("ITEMS"), a.Int("CHARACTERS"), a.Int("EDITS"), a.Int("WRITES"), a.Int("ROUNDS"), a.Rest))),
        new("group-newcomer POSTS=20000 MEMBERS=60 SINCE=500 ROUNDS=3 ROW-OR-OPTION...", "A group's first sync, beside ten posts, Jazz and another build.",
            a => NewcomerScenario.RunAsync(output, new(a.Int("POSTS"), a.Int("MEMBERS"), a.Int("SINCE"), a.Int("ROUNDS"), a.Rest))),
        new("group-relay DEVICES=50 WRITES=20 LONE-WRITES=500 ROUNDS=3 OPTION...", "A write's cost on a group's relay, beside Hocuspocus and the floor.",
            a => RelayCostScenario.RunAsync(output, new(a.Int("DEVICES"), a.Int("WRITES"), a.Int("LONE-WRITES"), a.Int("ROUNDS"), a.Rest))),
        new("return-visit POSTS=2000 ROUNDS=5 OPTION...", "A return visit to the co-op, beside plain HTML, Jazz and another build.",
            a => ReturnVisitScenario.RunAsync(output, a.Int("POSTS"), a.Int("ROUNDS"), a.Rest)),
        new("long-forum POSTS=20000 SHOWN=300 ROUNDS=5 OPTION...", "A post below a long list, and a search, in the co-op's page.",
            a => LongForumScenario.RunAsync(output, a.Int("POSTS"), a.Int("SHOWN"), a.Int("ROUNDS"), a.Rest)),
        new("group-trace FILE=", "Replays an editing trace through a group, and checks the final text.", a => GroupTraceScenario.RunAsync(output, a["FILE"])),
        new("group-years MEMBERS=200 DEPARTURES=1000 TRANSACTIONS=100000 ITEMS=5000", "A group after ten years, beside a fresh one.",
            a => TenYearsScenario.RunAsync(output, a.Int("MEMBERS"), a.Int("DEPARTURES"), a.Int("TRANSACTIONS"), a.Int("ITEMS"))),
    ],
    ["Tools"] =
    [
        new("sim OPTION...", "The simulator: [COUNT [FIRST-SEED]], --seed SEED, or --plan FILE.",
            a => Simulate(a.Rest)),
        new("sim-short COUNT=1000 FIRST-SEED=300000000", "Shorter simulations, of private objects only.",
            a => HostileScenario.RunShort(output, a.Int("COUNT"), a.Int("FIRST-SEED"))),
        new("sim-first COUNT=300", "Simulations until the first one fails.",
            a => HostileScenario.RunToFirst(output, a.Int("COUNT"))),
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
    new("company-crowd FIRST COUNT JOBS SERVER...", "Some devices of a company.",
        a => DeviceCrowd.ServeAsync(a.Int("FIRST"), a.Int("COUNT"), a.Int("JOBS"), [.. a.Rest.Select(server => new Uri(server))])),
    new("device-app KIND FOLDER LIST IS-FIRST-PAGE", "Shows one list.",
        a => DeviceScenario.ShowAsync(output, a["KIND"], a["FOLDER"], a["LIST"], bool.Parse(a["IS-FIRST-PAGE"]))),
    new("group-aims-app FOLDER POSTS INVITATION", "Writes and queries on request.",
        a => AppRows.ServeAsync(output, a["FOLDER"], a.Int("POSTS"), a["INVITATION"])),
    new("group-contents-app RELAY", "Does each work on request.", a => ContentsApp.ServeAsync(output, a["RELAY"])),
    new("group-newcomer-app FOLDER INVITATION", "Joins a group, and shows its first screen.", a => NewcomerApp.RunAsync(output, a["FOLDER"], a["INVITATION"])),
    new("group-years-app FOLDER INVITATION=", "Reads and writes an old group.", a => TenYearsApp.RunAsync(output, a["FOLDER"], a["INVITATION"])),
    new("fuzz-node FOLDER PARSER MINUTES", "Runs instrumented parsers.", a => FuzzNode.Run(output, a["FOLDER"], a["PARSER"], a.Double("MINUTES"))),
    new("generate-node COUNT FIRST-SEED", "Generates histories.", a => SeedRunner.RunHere(output, a.Int("COUNT"), a.Int("FIRST-SEED"))),
    new("list-peer FOLDER SERVER NAME ITEMS", "Shows a list of a server's map.",
        a => ListApps.ShowFromPeerAsync(output, a["FOLDER"], new(a["SERVER"]), a["NAME"], a.Int("ITEMS"))),
    new("list-sqlite FOLDER DOWNLOAD", "Shows a list of a plain table.", a => ListApps.ShowFromSqliteAsync(output, a["FOLDER"], a["DOWNLOAD"])),
    new("mutants-world NAMES SEEDS", "Simulates with planted faults.", a => MutantsScenario.RunHere(output, a["NAMES"], a.Int("SEEDS"))),
    new("parts-node FOLDER", "Serves partial copies.", a => PartsNode.ServeAsync(a["FOLDER"])),
    new("peers-fetch FOLDER PEER ID COUNT", "Fetches a set.", a => ColdNode.FetchAsync(output, a["FOLDER"], a["PEER"], a["ID"], a.Int("COUNT"))),
    new("peers-hear FOLDER COUNT", "Receives live changes.", a => ColdNode.HearAsync(output, a["FOLDER"], a.Int("COUNT"))),
    new("peers-write FOLDER PEER ID COUNT", "Sends live changes.", a => ColdNode.WriteAsync(output, a["FOLDER"], a["PEER"], a["ID"], a.Int("COUNT"))),
    new("peers-node FOLDER LARGE SMALL", "Opens a million entries.",
        a => MillionRows.MeasureAsync(output, a["FOLDER"], ContentHash.Parse(a["LARGE"]), ContentHash.Parse(a["SMALL"]))),
    new("signed-node FOLDER ID", "Serves one set.", a => SignedScenario.ServeAsync(a["FOLDER"], a["ID"])),
    new("sim-all SEEDS=300 MINUTES=10", "Simulates for coverage.", a => HostileScenario.RunAll(output, a.Int("SEEDS"), TimeSpan.FromMinutes(a.Int("MINUTES")))),
    new("soak-node FOLDER", "A node that reports its costs.", a => SoakNode.RunAsync(a["FOLDER"])),
];

return await new ScenarioRunner(scenarios, helpers).RunAsync(args);

Task<int> Company(Arguments arguments, Func<CompanyOptions, Task> scenario, params string[] phases) =>
    CompanyOptions.RunAsync(output, arguments.Rest, scenario, phases);

async Task<int> CompanyDevices(Arguments arguments, Func<CompanyOptions, Task> scenario) =>
    new CompanyOptions(arguments.Rest).MeasuresPage && TabScenario.FilesOrComplain() is null ? 2 : await Company(arguments, scenario);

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
