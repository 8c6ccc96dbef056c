using System.Globalization;
using Hhs.Model;

namespace Hhs.Groups.Tests;

/// <summary>Generated histories keep the laws. <c>HHS_HISTORIES=COUNT,FIRST</c> chooses the seeds, and a count of 1 also reports the moves.</summary>
public sealed class GeneratorTests
{
    [Fact]
    public void Histories_with_hostile_members_and_sealers_break_no_law()
    {
        string seeds = Environment.GetEnvironmentVariable("HHS_HISTORIES") ?? $"{SeedsInCi},0";
        int[] asked = [.. seeds.Split(',').Select(text => int.Parse(text, CultureInfo.InvariantCulture))];
        var (counts, failures) = (new SortedDictionary<string, int>(StringComparer.Ordinal), new List<string>());
        foreach (int seed in Enumerable.Range(asked[1], asked[0]).TakeWhile(_ => failures.Count < 1 + (asked[0] / 50)))
        {
            var world = new World(seed);
            if (Record.Exception(world.Run) is { } failure) failures.Add($"seed {seed}: {(asked[0] == 1 ? Report(world, failure) : failure.Message)}");
            foreach (var (situation, count) in world.Counts) counts[situation] = counts.GetValueOrDefault(situation) + count;
        }

        foreach (var (situation, count) in counts) TestContext.Current.TestOutputHelper!.WriteLine($"{count,8} {situation}");
        Assert.True(failures.Count == 0, string.Join('\n', failures));
        if (asked[0] >= SeedsInCi) Assert.DoesNotContain(UsesOfFormat2, use => !counts.ContainsKey($"format 2: {use}"));
    }

    [Fact]
    public void The_laws_let_an_owner_take_over_before_her_device_has_read_the_line_that_she_has_chosen()
    {
        var world = new World(seed: 1);
        var (network, ann) = (world.Network, world.Keeper);
        network.Sync(network.Relay, ann);
        var (bob, ola) = (network.Join("bob1", Right.Own), network.Join("ola1", Right.Own));
        network.Disconnect(ann);
        bob.Take("b");
        TestNetwork.RequireDone(bob.Remove(ola));
        network.Connect(ann, network.Relay);
        while (ann.Roster.RightOf(ola.Person!.Id) == Right.Own) Assert.True(network.DeliverOne());
        network.Disconnect(ann);
        ann.Replica.Parts.Reader.Choice.Make();

        TestNetwork.RequireDone(ann.Actions.TakeOver(ann.Person!.Phrase.Signing, ann.Key));

        Assert.Equal(Right.Own, ann.Roster.RightOf(ola.Person.Id));
    }

    private static string Report(World world, Exception failure) =>
        string.Join('\n', [.. world.Trace, .. world.Network.Nodes.Select(node => Describe(world, node)), failure.ToString()]);

    private static string Describe(World world, TestNode node)
    {
        var (head, parts) = (world[node].Head, node.Replica.Parts);
        var seals = head.Seals.Select(line => $"{line.Number}{(line.Chapter == line ? "*" : "")}:{line.Request.Body.Kind}/{TestPerson.NameOf(line.Request.Author)}");
        string line = node == world.Keeper || head != world[world.Keeper].Head ? string.Join(' ', seals) : "the keeper's line";
        return $"{node.Name}: {line}\n  in at {parts.Own.Reader?.In}, reads {parts.Reader.Chapter?.Start}/{parts.Reader.Final?.Place.Count}, "
            + $"has {parts.Holdings.First.Start} to {parts.Holdings.Next.Start}/{parts.Holdings.Progress.Next!.Count}, "
            + $"{parts.Logs.Requests.List.Count} requests, {parts.Logs.Entries.List.Count} entries, {parts.Outbox.Count} writes, "
            + $"{(parts.Apartness.IsApart ? "apart, " : "")}{parts.Doubts.Doubted.Count()} doubts, ignores {parts.Sync.Peers.Count(peer => peer.IsIgnored)}";
    }

    private const int SeedsInCi = 40;

    // Without these, the laws would say nothing about a feature.
    private static readonly string[] UsesOfFormat2 =
    [
        "quiet", "live put with was", "live update with was", "live text", "live increment", "live erase",
        "refused for a conflict", "refused for an inapplicable text", "refused for the right to erase", "refused for the rule with where",
        "refused for the rule with now", "refused for the type of amount", "refused for the type of place",
        "malformed was", "malformed order", "malformed text", "malformed erase", "malformed decimal", "malformed where",
    ];
}
