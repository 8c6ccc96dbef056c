using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Bench.Peers;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Sqlite;

namespace Hhs.Bench.Parts;

/// <summary>What a part of an object costs beside the whole: to take it, to catch up after many changes elsewhere, and whoever has the whole.</summary>
/// <remarks>Over sockets of 127.0.0.1, all on disk. Beside it a range of the same keys in a Hyperbee, replicated sparsely.</remarks>
internal sealed class PartsScenario
{
    private readonly TextWriter _output;
    private readonly Peers.Bench _bench;
    private readonly PartsNode _server;
    private readonly int _keys;
    private readonly string _partFolder, _wholeFolder;   // of those who catch up later

    private PartsScenario(TextWriter output, Peers.Bench bench, PartsNode server, int keys) =>
        (_output, _bench, _server, _keys, _partFolder, _wholeFolder) = (output, bench, server, keys, bench.NewFolder(), bench.NewFolder());

    public static async Task RunAsync(TextWriter output, int keys)
    {
        string folder = Directory.CreateTempSubdirectory("hhs-bench-parts-").FullName;
        try
        {
            string? why = await Library.InstallAsync(output);
            if (why is not null) await output.WriteLineAsync($"ours alone, as Hyperbee cannot be run: {why}");
            var bench = new Peers.Bench(folder, Others: why is null);
            // Both are filled at the same time, and measured one after the other.
            using var hyperbee = bench.Start("hyperbee").Select(each => each.Library).FirstOrDefault();
            var filled = hyperbee?.AskAsync("serve", ("count", keys), ("folder", bench.NewFolder()));
            string data = bench.NewFolder();
            ContentHash record, set, rewritten, warm;
            using (var journal = SqliteJournal.Open(Path.Combine(data, NodeActor.StoreName)))
            {
                warm = PartsData.Record(journal, 1000, 1000);
                (record, set, rewritten) = (PartsData.Record(journal, keys, keys), PartsData.Set(journal, keys), PartsData.Record(journal, keys, keys / 1000));
            }
            using var server = await PartsNode.StartAsync(data);
            foreach (var id in (ContentHash[])[record, set, rewritten]) await server.OpenAsync(id);
            var run = new PartsScenario(output, bench, server, keys);
            var served = filled is null ? null : await filled;
            await run.TakeAsync(bench.NewFolder(), node => run.PartAsync(node, warm, PartsData.Fields));   // so that code is compiled before it is timed
            await run.TakeAsync(bench.NewFolder(), node => WholeAsync(node, warm, 1001));
            await output.WriteLineAsync(Text($"{keys:N0} keys, each written by an entry; a part has 1 % of them"));
            await output.WriteLineAsync("\n| | part | whole | part / whole | aim |\n|---|---:|---:|---:|---|");
            await run.RecordAsync(record);
            await run.SetAsync(set);
            await run.RewrittenAsync(rewritten);
            if (served is not null) await run.HyperbeeAsync(served);
            await run.AdmitAsync(record);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task RecordAsync(ContentHash id)
    {
        int count = Enumerable.Range(0, _keys).Count(PartsData.IsInPart);
        var first = await TakeAsync(_bench.NewFolder(), node => PartAsync(node, id, PartsData.Fields));
        var again = await TakeAsync(_partFolder, async node =>
        {
            var part = new RecordHandle(await PartAsync(node, id, PartsData.Fields));
            Expect(count, (await part.FieldsAsync()).Count);
        });
        var whole = await TakeAsync(_wholeFolder, node => WholeAsync(node, id, _keys + 1));
        Row("record, the first part: s", first.Seconds, whole.Seconds, "");
        Row("record, another part: s", again.Seconds, whole.Seconds, "2 %");
        Row("the same: kB", again.Kilobytes, whole.Kilobytes, "2 %");

        await _server.WriteAsync(id, _keys, Meanwhile, isInside: false, round: 1);
        await _server.WriteAsync(id, _keys, Changed, isInside: true, round: 1);
        int[] changed = [.. Enumerable.Range(0, _keys).Where(PartsData.IsInPart).Take(Changed)];
        var later = await TakeAsync(_partFolder, async node =>
        {
            var part = new RecordHandle(await node.OpenAsync(id));
            while (!((Literal)PartsData.Changed(changed[^1], 1)).Equals(await part.ValueAsync(PartsData.Key(changed[^1])))) await Task.Delay(5);
            foreach (int i in changed) Expect<Literal?>(PartsData.Changed(i, 1), await part.ValueAsync(PartsData.Key(i)));
        });
        var wholeLater = await TakeAsync(_wholeFolder, node => WholeAsync(node, id, _keys + 1 + Meanwhile + Changed));
        Row(Text($"{Changed} keys of it changed, {Meanwhile:N0} elsewhere: s"), later.Seconds, wholeLater.Seconds, "");
        Row("the same: kB", later.Kilobytes, wholeLater.Kilobytes, "100 kB");
    }

    // Both hear of each entry, so what differs is what the states cost. They take turns, so that what else the machine does is the same for both.
    private async Task AdmitAsync(ContentHash id)
    {
        Figures alone = new(), part = new(), whole = new();
        int entries = _keys + 1 + Meanwhile + Changed, round = 2;
        for (int turn = 0; turn < Turns; turn++)
        {
            alone.Add(await WriteAsync());
            await TakeAsync(_partFolder, async node =>
            {
                var copy = await node.OpenAsync(id);
                while ((await copy.StatusAsync()).Entries < entries) await Task.Delay(50);
                part.Add(await WriteAsync());
            });
            await TakeAsync(_wholeFolder, async node =>
            {
                await WholeAsync(node, id, entries);
                whole.Add(await WriteAsync());
            });
        }
        Row(Text($"who has all admits an entry while somebody follows, us of its processors (while nobody does: {alone.Median:F0})"),
            part.Median, whole.Median, "110 %");

        Task<double> WriteAsync()
        {
            entries += _keys / 5;
            return _server.WriteAsync(id, _keys, _keys / 5, isInside: false, round++);
        }
    }

    private async Task SetAsync(ContentHash id)
    {
        await TakeAsync(_bench.NewFolder(), node => PartAsync(node, id, PartsData.Hashes));
        var part = await TakeAsync(_bench.NewFolder(), node => PartAsync(node, id, PartsData.Hashes));
        var whole = await TakeAsync(_bench.NewFolder(), node => WholeAsync(node, id, _keys + 1));
        Row("set: s", part.Seconds, whole.Seconds, "2 %");
        Row("the same: kB", part.Kilobytes, whole.Kilobytes, "2 %");
    }

    private async Task RewrittenAsync(ContentHash id)
    {
        var state = await TakeAsync(_bench.NewFolder(), async node =>
            Expect(_keys / 1000, (await new RecordHandle(await node.Parts.OpenByStateAsync(id, [Trusted])).FieldsAsync()).Count));
        var whole = await TakeAsync(_bench.NewFolder(), async node =>
        {
            await WholeAsync(node, id, _keys + 1);
            Expect(_keys / 1000, (await new RecordHandle(await node.OpenAsync(id)).FieldsAsync()).Count);
        });
        Row(Text($"a record of {_keys / 1000:N0} keys and {_keys:N0} entries, usable by its state: s"), state.Seconds, whole.Seconds, "2 s");
    }

    private async Task HyperbeeAsync(JsonNode served)
    {
        using var client = _bench.Start("hyperbee")[0].Library;
        for (int round = 0; round < 2; round++)   // in the first, code is compiled
        {
            using var relay = new ByteRelay(served["port"]!.GetValue<int>());
            var answer = await client.AskAsync("range",
                ("port", relay.Port), ("name", served["name"]), ("upTo", PartsData.PartEnd), ("folder", _bench.NewFolder()));
            if (round == 0) continue;
            await _output.WriteLineAsync(Text($"| Hyperbee, the same range of the same record: s | {answer["ms"]!.GetValue<double>() / 1000:G3} | | | |"));
            await _output.WriteLineAsync(Text($"| the same: kB | {relay.Bytes / 1000.0:G3} | | | |"));
        }
    }

    private int Meanwhile => Math.Min(50_000, _keys / 2);

    private KeyId Trusted => KeyId.TryParse(_server.Address.KeyId.ToString(), out var key) ? key : throw new InvalidOperationException("no key");

    private Task<ObjectHandle> PartAsync(HhsNode node, ContentHash id, string part) => node.Parts.TakeAsync(id, part, [Trusted]);

    private static async Task WholeAsync(HhsNode node, ContentHash id, int entries)
    {
        var copy = await node.OpenAsync(id);
        while (true)
        {
            try
            {
                if ((await copy.StatusAsync()).Entries >= entries) return;
                await Task.Delay(5);
            }
            catch (HhsException)
            {
                // It is busy with what has come.
            }
        }
    }

    // A node of its own, on whose only connection the bytes are counted.
    private async Task<Taken> TakeAsync(string folder, Func<HhsNode, Task> take)
    {
        using var relay = new ByteRelay(_server.Address.Endpoint.Port);
        await using var node = await HhsNode.StartAsync(new()
        {
            DataDirectory = folder,
            Peers = [_server.Address with { Endpoint = new($"ws://127.0.0.1:{relay.Port}") }],
            Objects = new() { FetchTimeout = TimeSpan.FromMinutes(10) },   // on a busy machine the first state takes its time
        });
        long began = Stopwatch.GetTimestamp();
        await take(node);
        return new(Stopwatch.GetElapsedTime(began).TotalSeconds, relay.Bytes / 1000.0);
    }

    private void Row(string what, double part, double whole, string aim) =>
        _output.WriteLine(Text($"| {what} | {part:G3} | {whole:G3} | {part / whole * 100:G3} % | {aim} |"));

    private static void Expect<T>(T wanted, T found)
    {
        if (!Equals(wanted, found)) throw new InvalidOperationException(Text($"{found} in place of {wanted}"));
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private readonly record struct Taken(double Seconds, double Kilobytes);

    private const int Changed = 100;
    private const int Turns = 2;
}
