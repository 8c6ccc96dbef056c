using Hhs.Model.Json;
using Hhs.Model.Tests;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Space;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The processor time and memory of loading a space with rules, beside a private map with the same posts. It has no store or network.</summary>
internal static class RuledLogScenario
{
    public static void Run(TextWriter output, int transactions, int members, int perSeal)
    {
        TownLog map = new(RecordPayloads.Create("posts"), members), space = new(RuledPayloads.Create("town", Town.Rules), members);
        map.JoinAll();
        space.JoinAll();
        for (int i = 0; i < transactions; i++)
        {
            map.Write(i % members, RecordPayloads.Set((ItemLayout.Field(Town.KeyOf(i), ""), PostOf(map, i % members, i))));
            space.Write(i % members, Posting(space, i % members, i));
            if ((i + 1) % perSeal == 0) space.Write(0, SpacePayloads.Seal);
        }
        space.Write(0, SpacePayloads.Seal);

        output.WriteLine($"{transactions:N0} posts by {members:N0} members, and a seal for every {perSeal:N0}");
        output.WriteLine("| round | private map: ms | MiB | space with rules: ms | MiB | ratio of times | of memory |");
        output.WriteLine("|---|---:|---:|---:|---:|---:|---:|");
        for (int round = 1; round <= Rounds; round++)
        {
            var (plain, ruled) = (Load(map, CountFields, transactions), Load(space, CountPosts, transactions));
            output.WriteLine($"| {round} | {plain.Ms:0} | {plain.MiB:0.0} | {ruled.Ms:0} | {ruled.MiB:0.0} "
                + $"| {ruled.Ms / plain.Ms:0.00} | {ruled.MiB / plain.MiB:0.00} |");
        }
        MeasureLateEntries(output, space, members, transactions);
    }

    // A late entry is based on the last seal. Its hash decides where it goes among the unsealed entries, so there are several.
    private static void MeasureLateEntries(TextWriter output, TownLog space, int members, int posts)
    {
        var lastSeal = space.Heads;
        for (int i = 0; i < Unsealed; i++) space.Write(i % members, Posting(space, i % members, posts++));
        var contents = space.Open();
        CountPosts(contents);
        var times = new List<double>();
        for (int i = 0; i < LateEntries; i++)
        {
            space.Write(0, Posting(space, 0, posts++), lastSeal);
            var started = ThreadTime.Start();
            if (CountPosts(contents) != posts) throw new InvalidOperationException("a post is missing");
            times.Add(started.Elapsed.TotalMilliseconds);
        }
        output.WriteLine($"The slowest of {LateEntries} late entries behind {Unsealed:N0} unsealed ones takes {times.Max():0.0} ms.");
    }

    private static (double Ms, double MiB) Load(TownLog log, Func<DecryptedContents, int> count, int expected)
    {
        long before = GC.GetTotalMemory(forceFullCollection: true);
        var started = ThreadTime.Start();
        var contents = log.Open();
        if (count(contents) != expected) throw new InvalidOperationException("posts are missing");
        double ms = started.Elapsed.TotalMilliseconds;
        long kept = GC.GetTotalMemory(forceFullCollection: true) - before;
        GC.KeepAlive(contents);
        return (ms, kept / (double)(1 << 20));
    }

    private static int CountFields(DecryptedContents contents)
    {
        var record = (ReplicatedRecord)contents.Object!;
        var view = record.View(contents.Log.FrontierVersion);
        return record.AllFieldNames.Count(field => view.Value(field) is not null);
    }

    private static int CountPosts(DecryptedContents contents)
    {
        contents.CatchUp();
        return RuledSpace.Of(contents.Object)!.MapAt("Posts", contents.Log.FrontierVersion)!.Count;
    }

    private static Literal.Map Posting(TownLog log, int member, int number) =>
        SpacePayloads.Transact([], [("Posts", RuledPayloads.Put(Town.KeyOf(number), PostOf(log, member, number)))], isReviewed: true);

    private static Literal.Map PostOf(TownLog log, int member, int number) =>
        Literal.Map.Of(("by", log.PersonOf(member)), ("text", Town.TextOf(number)), ("day", number));

    private const int Rounds = 3;
    private const int Unsealed = 2_000;
    private const int LateEntries = 20;
}
