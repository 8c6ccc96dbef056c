using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Node;

/// <summary>Objects that follow the newest original, whose payloads earlier releases hash otherwise.</summary>
public sealed class NewerRulesTests
{
    private static readonly TypeRegistry Today = new(new SetType()), Nothing = new();
    private static readonly Literal[] Elements = ["one\ntwo", new Literal.Array([.. Enumerable.Range(0, 12).Select(i => (Literal)i)]), Nested(100), "plain"];

    private static Literal Nested(int levels)
    {
        Literal nested = "\t";
        for (; levels > 0; levels--) nested = new Literal.Array(nested);
        return nested;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Objects_in_the_newest_TypeScript_format_survive_a_restart_and_sync_through_a_relay_that_does_not_know_their_type()
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var settings = new HhsSettings { DataDirectory = folder.FullName, Types = Today, Original = "newest", Listen = [new Uri("ws://127.0.0.1:0")] };
            Model.Hashing.ContentHash id;
            await using (var ann = await HhsNode.StartAsync(settings))
            {
                var set = new SetHandle(await ann.Objects.CreateAsync(SetPayloads.Create(new() { Seed = "a\nb" })));
                id = set.Id;
                foreach (var element in Elements) await set.AddAsync(element);
            }
            await using var again = await HhsNode.StartAsync(settings);
            Assert.Equal((5, 0), again.Journal.VerifyAll() is var verified ? (verified.Entries, verified.NewlyQuarantined.Count) : default);
            await using var relay = await HhsNode.StartAsync(new HhsSettings { Types = Nothing, Peers = [again.Address()], Listen = [new Uri("ws://127.0.0.1:0")] });
            await relay.OpenAsync(id);
            await Eventually.Holds(async () => (await relay.Objects.ListAsync())[0].Entries == 5, "the relay has all");
            await again.DisposeAsync();

            await using var bob = await HhsNode.StartAsync(new HhsSettings { Types = Today, Original = "newest", Peers = [relay.Address()] });
            var copy = new SetHandle(await bob.OpenAsync(id));
            await Eventually.Holds(async () => (await copy.ContentsAsync()).Elements.Count == Elements.Length, "who joins has all");
            Assert.Equal(Elements.ToHashSet(), (await copy.ContentsAsync()).Elements.Select(one => one.Element).ToHashSet());
            await copy.AddAsync("on top\n");
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
