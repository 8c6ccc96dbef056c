using System.Globalization;
using Hhs.Bench;
using Hhs.Bench.BlindRelay;
using Hhs.Bench.Cluster;
using Hhs.Bench.Fuzz;
using Hhs.Bench.Load;
using Hhs.Bench.Login;
using Hhs.Bench.Maps;
using Hhs.Bench.Micro;
using Hhs.Bench.Mutations;
using Hhs.Bench.Parts;
using Hhs.Bench.Peers;
using Hhs.Bench.Privacy;
using Hhs.Bench.Soak;
using Hhs.Bench.Tab;
using Hhs.Model.Hashing;
using Hhs.Simulation.Tests.Fetching;
using Hhs.Simulation.Tests.Gossip;
using Hhs.Simulation.Tests.Peers;

// Long runs of the simulator are faster with DOTNET_GCgen0size=4000000 DOTNET_GCgen0MaxBudget=4000000 DOTNET_GCLOHThreshold=200000
// DOTNET_GCRetainVM=1 DOTNET_TC_CallCountingDelayMs=0 in the environment.
string scenario = args.FirstOrDefault() ?? "";
switch (scenario)
{
    case "akka-journal": AkkaJournalScenario.Run(Console.Out); break;
    case "attachments": await AttachmentsScenario.RunAsync(Console.Out, Number(1, 200), Number(2, 10_000)); break;
    case "attachments-node": await AttachmentsScenario.ServeAsync(args[1]); break;
    case "checks": await ChecksScenario.RunAsync(Console.Out, Number(1, 1000), Number(2, 15)); break;
    case "cluster": await ClusterScenario.RunAsync(Console.Out); break;
    case "collections": return await CollectionsScenario.RunAsync(Console.Out, Number(1, 200), Number(2, 3), args.Skip(3));
    case "coverage": return CoverageScenario.Run(Console.Out, Number(1, 300), Number(2, 10));
    case "dag": DagScenario.Run(Console.Out); break;
    case "doors":
        await BlindRelayCosts.RunAsync(Console.Out, Number(1, 5));
        await DoorsScenario.RunAsync(Console.Out, Number(1, 5));
        break;
    case "doors-relay": await BlindRelayCosts.RelayAsync(); break;
    case "fetch": FetchScenario.Run(Console.Out); break;
    case "forget": await ForgetScenario.RunAsync(Console.Out, Number(1, 100_000), Number(2, 1_000)); break;
    case "fuzz": return FuzzScenario.Run(Console.Out, args[1..]);
    case "fuzz-node": return FuzzNode.Run(Console.Out, args[1], args[2], double.Parse(args[3], CultureInfo.InvariantCulture));
    case "gossip": GossipScenario.Run(Console.Out); break;
    case "histories": return HistoriesScenario.Run(Console.Out, Number(1, 100_000), Number(2, 1_000_000));
    case "import": await ImportScenario.RunAsync(Console.Out, Number(1, 100_000)); break;
    case "import-node": await ImportScenario.MeasureAsync(Console.Out, args[1], Number(2, 0)); break;
    case "journal": JournalScenario.Run(Console.Out); break;
    case "live": await LiveScenario.RunAsync(Console.Out, Number(1, 400)); break;
    case "load": await LoadScenario.RunAsync(Console.Out, Number(1, 1000), args.Length > 2 ? double.Parse(args[2], CultureInfo.InvariantCulture) : 0); break;
    case "load-node": await LoadNode.RunAsync(int.Parse(args[1]), int.Parse(args[2]), int.Parse(args[3])); break;
    case "login": await LoginScenario.RunAsync(Console.Out, Number(1, 1000), Number(2, 100), TimeSpan.FromSeconds(Number(3, 60))); break;
    case "login-names": await NamesScenario.RunAsync(Console.Out, Number(1, 1000), Number(2, 200)); break;
    case "login-node": await LoginServer.RunAsync(args[1], Number(2, 0), Number(3, 0), TimeSpan.FromMilliseconds(Number(4, 0))); break;
    case "maps": await MapsScenario.RunAsync(Console.Out, Number(1, 100_000)); break;
    case "maps-node": await MapsScenario.MeasureAsync(Console.Out, args[1], Number(2, 0)); break;
    case "micro": return MicroBenchmarks.Run(args.Length > 1 ? args[1] : "");
    case "model": ModelScenario.Run(Console.Out); break;
    case "objects": await ObjectsScenario.RunAsync(Console.Out, args.Length > 1 ? int.Parse(args[1]) : 20_000); break;
    case "objects-node": await ObjectsScenario.MeasureAsync(Console.Out, args[1], int.Parse(args[2])); break;
    case "parts": await PartsScenario.RunAsync(Console.Out, Number(1, 1_000_000)); break;
    case "parts-node": await PartsNode.ServeAsync(args[1]); break;
    case "peers": return await PeersScenario.RunAsync(Console.Out, args[1..]);
    case "peers-fetch": await ColdNode.FetchAsync(Console.Out, args[1], args[2], args[3], Number(4, 0)); break;
    case "peers-hear": await ColdNode.HearAsync(Console.Out, args[1], Number(2, 0)); break;
    case "peers-write": await ColdNode.WriteAsync(Console.Out, args[1], args[2], args[3], Number(4, 0)); break;
    case "peers-node": await MillionRows.MeasureAsync(Console.Out, args[1], ContentHash.Parse(args[2]), ContentHash.Parse(args[3])); break;
    case "phrase": await PhraseScenario.RunAsync(Console.Out, Number(1, 100)); break;
    case "privacy": await PrivacyScenario.RunAsync(Console.Out, args.Length > 1 ? int.Parse(args[1]) : 20_000); break;
    case "private": PrivateScenario.Run(Console.Out, Number(1, 20_000)); break;
    case "seals": await SealsScenario.RunAsync(Console.Out, Number(1, 100_000)); break;
    case "sync": SyncScenario.Run(Console.Out); break;
    case "late": return LateScenario.Run(args.ElementAtOrDefault(1) ?? "Actors", Number(2, 60));
    case "mutants": return MutantsScenario.Run(args.ElementAtOrDefault(1) ?? "", Number(2, 300));
    case "mutants-world": return MutantsScenario.RunHere(Console.Out, args[1], Number(2, 300));
    case "nodes" when args.Length == 3: await NodesScenario.RunAsync(Console.Out, (int.Parse(args[1]), int.Parse(args[2]))); break;
    case "nodes":
        await NodesScenario.RunAsync(Console.Out, (2_000, 1), (10_000, 1), (50_000, 1), (100_000, 1), (10_000, 64), (50_000, 64), (100_000, 64));
        break;
    case "sim" when args is [_, "--plan", var file]: return HostileScenario.RunPlan(Console.Out, File.ReadAllText(file));
    case "sim": return args is [_, "--seed", var seed]
        ? HostileScenario.Run(Console.Out, 1, int.Parse(seed))
        : HostileScenario.Run(Console.Out, Number(1, 1_000), Number(2, 100_000));
    case "sim-all": HostileScenario.RunAll(Console.Out, Number(1, 300), TimeSpan.FromMinutes(Number(2, 10))); break;
    case "sim-short": return HostileScenario.RunShort(Console.Out, Number(1, 1_000), Number(2, 300_000_000));
    case "sim-first": return HostileScenario.RunToFirst(Console.Out, Number(1, 300));
    case "signed": await SignedScenario.RunAsync(Console.Out, Number(1, 50_000)); break;
    case "signed-node": await SignedScenario.ServeAsync(args[1], args[2]); break;
    case "soak": return await SoakScenario.RunAsync(Console.Out, Number(1, 100_000), Number(2, 10_000), Number(3, 100_000));
    case "soak-node": await SoakNode.RunAsync(args[1]); break;
    case "space": SpaceScenario.Run(Console.Out, args.Length > 1 ? [int.Parse(args[1])] : [10_000, 100_000]); break;
    case "startup-profile": await StartupProfile.WriteAsync(args[1]); break;
    case "tab": return await TabScenario.RunAsync(Console.Out, Number(1, 10_000), Number(2, 100));
    case "tables": await TablesScenario.RunAsync(Console.Out, Number(1, 100_000)); break;
    case "tab-find": return await FindScenario.RunAsync(Console.Out, Number(1, 100_000));
    case "text": TextScenario.Run(Console.Out); break;
    case "text-trace": TextScenario.WriteTrace(Console.Out); break;
    case "typing": await TypingScenario.RunAsync(Console.Out, Number(1, TextScenario.TraceEdits)); break;
    case "smoke":
        await NodesScenario.RunAsync(Console.Out, (1_000, 1), (1_000, 8));
        await MapsScenario.RunAsync(Console.Out, 1_000);
        await LoginScenario.RunAsync(Console.Out, users: 2, boards: 1, TimeSpan.FromMilliseconds(50));
        await NamesScenario.RunAsync(Console.Out, 2, 3);
        return await SoakScenario.RunAsync(Console.Out, commands: 2_000, sessions: 200, objects: 2_000);
    default:
        Console.Error.WriteLine($"unknown scenario '{scenario}': use one of akka-journal, attachments [MIB COUNT], checks [WRITES [ROUNDS]], "
            + "cluster, collections [COUNT [ROUNDS [RUNTIME...]]], coverage [SEEDS [MINUTES]], forget [CHANGES [ITEMS]], login-names [USERS NAMES], "
            + "dag, doors [SECONDS], fetch, fuzz [ROW] [MINUTES], gossip, histories [COUNT [FIRST SEED]], import [ROWS], journal, "
            + "late [PROJECT [MILLISECONDS]], live [CHANGES], load [SESSIONS [MINUTES]], login [USERS BOARDS [SECONDS]], maps [ITEMS], micro [FILTER], "
            + "model, mutants [NAME [SEEDS]], nodes [ENTRIES BRANCHES], objects [COUNT], parts [KEYS], peers [ROW...], phrase [OBJECTS], privacy [ASKS], "
            + "signed [ENTRIES], sim [COUNT [FIRST SEED]] or sim --seed SEED, sim-short [COUNT [FIRST SEED]], smoke, soak [COMMANDS SESSIONS OBJECTS], "
            + "seals [TRANSACTIONS], space [TRANSACTIONS], sync, tab [ENTRIES CHANGES], tab-find [ITEMS], tables [ITEMS], text, text-trace, typing [EDITS]");
        return 2;
}
return 0;

int Number(int at, int otherwise) => args.Length > at ? int.Parse(args[at], CultureInfo.InvariantCulture) : otherwise;
