using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>Random histories, in which <see cref="PreviewedRecord.Offer"/> compares each preview with the real merge.</summary>
public sealed class PreviewPropertyTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void No_valid_random_write_is_refused_and_each_merges_to_the_result_that_the_server_check_was_shown() =>
        ForSeeds(first: 0, count: 10, RunHonestDevices);

    [Fact, Trait("Category", "Long")]
    public void Each_forged_write_is_refused_or_merges_to_the_result_that_the_server_check_was_shown() => ForSeeds(first: 0, count: 10, RunForger);

    [Fact, Trait("Category", "Long")]
    public void Each_counter_merges_to_the_value_that_the_server_check_was_shown_also_over_unchecked_and_ignored_writes() =>
        ForSeeds(first: 0, count: 10, RunCounter);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void The_result_shown_to_the_server_check_equals_the_actual_merge_for_many_seeds()
    {
        foreach (var run in (Action<PreviewedRecord>[])[RunHonestDevices, RunForger, RunCounter]) ForSeeds(1000, Edition.Of(1000, small: 100), run);
    }

    private static void ForSeeds(int first, int count, Action<PreviewedRecord> run)
    {
        foreach (int seed in Enumerable.Range(first, count))
        {
            if (Record.Exception(() => run(new(seed))) is { } failure) Assert.Fail($"seed {seed}: {failure}");
        }
    }

    private static void RunHonestDevices(PreviewedRecord server)
    {
        LocalObject[] devices = [server.NewDevice(), server.NewDevice(), server.NewDevice()];
        var unsent = devices.ToDictionary(device => device, _ => new Queue<Entry>());
        for (int step = 0; step < 150; step++)
        {
            var device = Pick(server, devices);
            device.Write(HonestCommands(server, device), server.Writer, entry =>
            {
                unsent[device].Enqueue(entry);
                return device.Replica.Admit(entry);
            });
            if (server.Random.Next(5) == 0) device.Judge(server.Entries);
            if (server.Random.Next(3) != 0) continue;
            while (unsent[device].TryDequeue(out var entry))
            {
                if (!server.Log.Contains(entry.Hash)) Assert.Empty(server.Offer(entry).Refusals);
            }
        }
        Assert.True(server.Log.Count > 50);
    }

    private static IObjectCommand[] HonestCommands(PreviewedRecord server, LocalObject device)
    {
        var (random, record, log) = (server.Random, (ReplicatedRecord)device.Replica.Object!, device.Replica.Log);
        var now = log.FrontierVersion;
        string key = Pick(server, "a", "b", "a/n");
        int earlier = random.Next(server.Start.Tips[0], log.Count);
        var edit = new StoredItem(key, true, Literal.Map.Of((Pick(server, "title", "n", "+"), random.Next(4))));
        bool exists = MapItems.At(record, now).Get(key) is not null;
        return random.Next(16) switch
        {
            0 or 1 => Put(new(key, true, Literal.Map.Of(("title", new string('x', Pick(server, 1, 2, 2000))), ("n", random.Next(9))))),
            2 => Put(new("number", random.Next(3), Literal.Map.Empty), edit),
            3 when random.Next(8) == 0 => Put(new StoredItem("wide", true, Literal.Map.Of([.. Enumerable.Range(0, 70).Select(RandomProperty)]))),
            4 => [new MapMessages.Remove(Pick(server, key, "wide")), new ListMessages.Forget(key)],
            5 or 6 => [new AdditionMessages.Add(key, [("n", Pick(server, 1m, -2m, 0.25m))])],
            7 => [new MapMessages.Put([edit.Adding("fresh", 1, start: Pick(server, 0, 10))])],
            8 => [new PatchMessages.Undo([log.HashOf(earlier)])],
            9 => [new PatchMessages.Restore(log.PositionOf(log.VersionOf(earlier)))],
            10 when record.Conflicts(now, now) is [_, ..] conflicts => [new ObjectMessages.Resolve(Pick(server, [.. conflicts]), random.Next(2))],
            11 when exists => [new FormMessages.Save(edit, log.PositionOf(log.VersionOf(earlier)))],
            12 or 13 when record.View(now).Child(ItemLayout.Order) is null =>
                [new ObjectMessages.Operation(RecordPayloads.Add(ItemLayout.Order, Model.Types.Sequence.SequencePayloads.Create(ItemLayout.Order)))],
            12 => [new ListMessages.Insert(random.Next(3), [key, "number"])],
            13 => [new ListMessages.Move(key, random.Next(3))],
            _ => [new MapMessages.Put([edit])],
        };

        (string, Literal) RandomProperty(int number) => ($"p{number}", random.Next());

        IObjectCommand[] Put(StoredItem first, params StoredItem[] more)
        {
            var changed = (IReadOnlyList<StoredItem>)new MapMessages.New([first, .. more], AreWhole: true).Answer(record, now);
            return [.. ItemBatches.Of(changed).Select(part => new MapMessages.Put(part))];
        }
    }

    // The names are ambiguous on purpose: "a/n/+" is a counter's amount, or the property "+" of the item "a/n".
    private static void RunForger(PreviewedRecord server)
    {
        string[] fields = ["a/", "a/", "a/", "a/n", "a/n", "a/N", "a/n/+", "a/n/+", "a/n/", "a/n/+/+", "a/n/+/", "a/n/x", "a//+", "a//", "a/+", "order"];
        string[] values =
            ["1", "2", "'1'", "'1'", "['1']", "true", "null", "{}", "{'absent':true}", "{'n':1}", "{'+':1}", "{'n/x':1}", "{'':1}", "{'x':{'absent':true}}"];
        for (int step = 0; step < 300; step++)
        {
            string[] written = [.. server.Random.GetItems(fields, server.Random.Next(1, 6)).Distinct()];
            var operation = server.Random.Next(6) == 0
                ? RecordPayloads.Remove(written)
                : RecordPayloads.Set([.. written.Select(field => (field, Json(Pick(server, values))))]);
            server.Offer(server.Sign(operation, RecentVersion(server)));
        }
        Assert.True(server.Log.Count > 30);
    }

    private static void RunCounter(PreviewedRecord server)
    {
        var random = server.Random;
        for (int step = 0; step < 100; step++)
        {
            var at = RecentVersion(server);
            var author = step < 60 ? Pick(server, server.Writer, server.OtherWriter) : server.Writer;
            if (step == 60) server.ChangePermissions(at, new CapabilityMessages.Revoke(server.OtherWriter.KeyId, "write"));
            var earlier = new PresentItems(server.Record) { At = at };
            Assert.Equal(server.Record.View(at).Value("a/n"), earlier.CandidatesOf("a/n") is [.., var winner] ? winner.Value : null);
            var add = new AdditionMessages.Add("a", [("n", Pick(server, 1m, -3m, 0.75m))]);
            if (random.Next(10) == 0) server.Write($"{{'a/':true,'a/n':{random.Next(99)},'a/n/+':{Pick(server, "'2'", "['2']")}}}", at);
            else if (random.Next(8) > 0 && add.Build(server.Record, at, author, out _) is not null)
                Assert.Empty(server.Offer(server.Sign(add, at, author)).Refusals);
            else server.Offer(server.Sign(Set($"{{'a/':true,'a/n':{Pick(server, "5", "70", "null", "{'absent':true}")}}}"), at, author));
        }
    }

    private static DagVersion RecentVersion(PreviewedRecord server)
    {
        int first = Math.Max(server.Start.Tips[0], server.Log.Count - Pick(server, 3, 3, 8, 100));
        if (server.Random.Next(6) == 0) return server.Heads;
        return server.Log.MinimalVersionOf([server.Random.Next(first, server.Log.Count), server.Random.Next(first, server.Log.Count)]);
    }

    private static T Pick<T>(PreviewedRecord server, params T[] choices) => choices[server.Random.Next(choices.Length)];
}
