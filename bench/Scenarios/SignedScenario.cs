using System.Diagnostics;
using System.Globalization;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using Hhs.Sqlite;

namespace Hhs.Bench;

/// <summary>A node receives a set in which every entry is signed, beside Ed25519 verification alone, on all cores, in the same run.</summary>
/// <remarks>Who sends is a process of its own, on the same cores: so the processor time of the one who receives is what compares.</remarks>
internal static class SignedScenario
{
    public static async Task RunAsync(TextWriter output, int count)
    {
        string root = Directory.CreateTempSubdirectory("hhs-bench-signed-").FullName;
        try
        {
            string served = Path.Combine(root, "served");
            Directory.CreateDirectory(served);
            var id = Build(Path.Combine(served, NodeActor.StoreName), count);
            using var server = Start("signed-node", served, id.ToString());
            var address = PeerAddress.Parse((await server.StandardOutput.ReadLineAsync())!);
            output.WriteLine("    bare/s  received/s  ratio   bare us  receiver us  ratio   (us of processor time a signature, an entry)");
            for (int round = 0; round <= Rounds; round++)
            {
                var (alone, received) = (VerifyOnAllCores(), await ReceiveAsync(Path.Combine(root, $"copy-{round}"), address, id, count));
                if (round == 0) continue;   // warms up
                output.WriteLine(string.Create(CultureInfo.InvariantCulture,
                    $"{alone.ASecond,10:0} {received.ASecond,11:0} {received.ASecond / alone.ASecond,6:0.00} "
                    + $"{alone.Processor,9:0.0} {received.Processor,12:0.0} {alone.Processor / received.Processor,6:0.00}"));
            }
            server.StandardInput.Close();
            await server.WaitForExitAsync();
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    /// <summary>The node that has the set, until its standard input ends.</summary>
    public static async Task ServeAsync(string folder, string id)
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder, Listen = [new("ws://127.0.0.1:0")] });
        await node.OpenAsync<SetHandle>(ContentHash.Parse(id));
        Console.WriteLine(node.Address());
        await Console.In.ReadToEndAsync();
    }

    private static async Task<Rate> ReceiveAsync(string folder, PeerAddress from, ContentHash id, int count)
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings { DataDirectory = folder, Peers = [from] });
        var clock = Rate.Begin();
        var copy = await node.OpenAsync<SetHandle>(id);
        while ((await copy.Object.StatusAsync()).Entries <= count) await Task.Delay(5);
        return clock.After(count);
    }

    private static Rate VerifyOnAllCores()
    {
        var key = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]);
        var message = new byte[400];
        var signature = key.Sign(message);
        var clock = Rate.Begin();
        Parallel.For(0, Environment.ProcessorCount, _ =>
        {
            for (int i = 0; i < BareCount; i++)
                if (!key.PublicKey.TryVerify(message, signature, out var why)) throw new InvalidOperationException(why.ToString());
        });
        return clock.After(BareCount * Environment.ProcessorCount);
    }

    /// <summary>Stores a capability object with eight creators, and a set to which they add by turns.</summary>
    private static ContentHash Build(string path, int count)
    {
        var authors = Enumerable.Range(1, 8).Select(i => SecretKey.FromSeed([.. Enumerable.Repeat((byte)i, SecretKey.SeedBytes)])).ToArray();
        using var journal = SqliteJournal.Open(path);
        var managers = new Dictionary<string, string[]> { ["write"] = ["creator"] };
        var caps = new Written(CapabilityPayloads.Create(CapabilityType.Ours, "bench", [.. authors.Select(a => a.PublicKey)], managers), null);
        var rules = new AuthorityRules(caps.Replica.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, [], RefAdvanceCreators: true);
        var set = new Written(SetPayloads.Create(new() { Seed = "bench", Authority = rules }, forOriginals: false), caps);
        for (int i = 0; i < count; i++) set.Add(SetPayloads.Add($"element number {i} of the bench"), authors[i % authors.Length]);
        foreach (var written in (Written[])[caps, set])
        {
            foreach (var chunk in written.Entries.Chunk(4096)) journal.Append([new ObjectBatch(written.Replica.Id, chunk)]);
        }
        return set.Replica.Id;
    }

    private static Process Start(params string[] arguments)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardInput = true, RedirectStandardOutput = true };
        if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet") start.ArgumentList.Add(typeof(SignedScenario).Assembly.Location);
        foreach (string argument in arguments) start.ArgumentList.Add(argument);
        return Process.Start(start)!;
    }

    /// <summary>An object written in memory, as a journal keeps it.</summary>
    private sealed class Written : IPayloadSource, IForeignObjects
    {
        private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
        private readonly Written? _observed;

        public Written(Literal.Map create, Written? observed)
        {
            _observed = observed;
            var entry = Entry.Make(create, Position.Empty);
            Replica = Replica.Empty(entry.Hash, this, TypeRegistry.BuiltIn, this);
            Admit(entry);
        }

        public Replica Replica { get; }

        public List<JournalEntry> Entries { get; } = [];

        public void Add(Literal.Map operation, SecretKey author) =>
            Admit(Entry.Make(((GuardedObject)Replica.Object!).Sign(operation, Replica.Log.FrontierVersion, author), Replica.Log.Frontier));

        public Literal.Map PayloadOf(ContentHash entry) => _payloads[entry];

        public bool TryGet(ContentHash id, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out ReplicatedObject? found)
        {
            found = _observed?.Replica.Id == id ? _observed.Replica.Object : null;
            return found is not null;
        }

        private void Admit(Entry entry)
        {
            _payloads.Add(entry.Hash, (Literal.Map)entry.Payload);
            var tags = Replica.Admit(entry) is Judgement.Admitted admitted ? admitted.Tags : throw new InvalidOperationException("not admitted");
            Entries.Add(new(entry.Header, JsonText.Write(entry.Payload), TagCode.Encode(tags)));
        }
    }

    /// <summary>How many in a second, and the microseconds of processor time for one.</summary>
    private readonly record struct Rate(double ASecond, double Processor)
    {
        public static Clock Begin() => new(Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime);

        public readonly record struct Clock(long Started, TimeSpan Used)
        {
            public Rate After(int count) =>
                new(count / Stopwatch.GetElapsedTime(Started).TotalSeconds, (Environment.CpuUsage.TotalTime - Used).TotalMicroseconds / count);
        }
    }

    private const int Rounds = 3;
    private const int BareCount = 10_000;
}
