using Hhs.Model.Json;
using Hhs.Protocols.Sync;

namespace Hhs.Simulation.Tests.Parts;

/// <summary>Nodes that hold a part, among whole ones: links break, nodes restart, somebody lies, and the part ends as the same range of the whole.</summary>
public sealed class PartTests(ITestOutputHelper output)
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 50)];

    [Theory]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    [MemberData(nameof(Seeds))]
    public void Partial_copies_converge_to_their_range_of_the_full_copy_despite_faults_and_lying_peers(int seed)
    {
        var world = new World(seed);
        List<NativeNode> whole = [new WholeNode(world, "w0", (seed * 100) + 1, SyncSettings.Default), new WholeNode(world, "w1", (seed * 100) + 2, SyncSettings.Default)];
        if (world.Random.Next(2) == 0) whole.Add(new NativeNode(world, "older", (seed * 100) + 3, SyncSettings.Default) { TakesEntries = world.Random.Next(2) == 0 });
        if (world.Random.Next(2) == 0) whole.Add(new LyingShower(world, "liar", (seed * 100) + 4, SyncSettings.Default));
        List<PartNode> parts = [];
        for (int i = world.Random.Next(1, 4); i > 0; i--) parts.Add(new(world, $"p{i}", (seed * 100) + 10 + i, new(whole[0].Replica.Id, "p", world.Random.Next(2) == 0 ? "w0-3" : "z"), world.Random.Next(2) == 0 ? 1_024 : 20));
        foreach (var node in whole) node.Start();
        foreach (var node in whole) node.Write(world.Random.Next(300));
        foreach (var node in parts)
        {
            node.Part.Liar = whole.OfType<LyingShower>().SingleOrDefault()?.KeyId;
            node.Start();
        }
        INode[] all = [.. whole, .. parts];
        for (int i = 0; i < all.Length; i++) for (int j = i + 1; j < all.Length; j++) world.Link(all[i], all[j]);

        for (int i = world.Random.Next(30); i > 0; i--)
        {
            var link = world.Links[world.Random.Next(world.Links.Count)];
            var node = whole[world.Random.Next(whole.Count)];
            var part = parts[world.Random.Next(parts.Count)];
            world.After(world.Between(0, 15_000), world.Random.Next(5) switch
            {
                0 => () => node.Write(world.Random.Next(1, 40)),
                1 or 2 => () => part.Write(world.Random.Next(1, 10)),
                3 => () => { link.Break(); world.After(world.Between(10, 3_000), link.Open); },
                _ => () => { if (world.Random.Next(2) == 0) node.Restart(); else part.Restart(); foreach (var l in world.Links) l.Open(); },
            });
        }
        world.RunUntil(TimeSpan.FromSeconds(20), () => false);
        foreach (var link in world.Links) link.Open();
        foreach (var node in whole) node.ForeignArrives();

        var first = (WholeNode)whole[0];
        bool agreed = world.RunUntil(world.Now + TimeSpan.FromMinutes(5), () =>
            whole.TrueForAll(node => node.Replica.Frontier.Equals(first.Replica.Frontier)) && parts.TrueForAll(node => node.Part.Shown.SequenceEqual(first.Notes.Where(node.Part.IsIn))));
        Assert.True(agreed, $"seed {seed}: whole have {string.Join(", ", whole.Select(node => node.Replica.Count))}; parts {string.Join(", ", parts.Select(node => $"{node.Part.Shown.Count()} of {first.Notes.Count(node.Part.IsIn)}"))}\n{world.History}");
        foreach (var (peer, charge) in whole.SelectMany(node => node.Charges).Concat(parts.SelectMany(node => node.Charges)))
        {
            Assert.True(peer.Text.StartsWith("liar", StringComparison.Ordinal) || charge < 10, $"seed {seed}: {peer} was charged {charge}\n{world.History}");
        }
    }

    [Fact, Trait("Category", "Long")]
    public void A_partial_copy_of_a_long_history_downloads_a_fraction_of_the_bytes_of_a_full_copy()
    {
        var world = new World(1) { IsTraced = false };
        var whole = new WholeNode(world, "whole", 1, SyncSettings.Default);
        byte[] text = new byte[24];
        for (int i = 0; i < 20_000; i++)
        {
            world.Random.NextBytes(text);
            whole.Replica.Write($"{i:D6} {Convert.ToBase64String(text)}");
        }
        var copy = new NativeNode(world, "copy", 2, SyncSettings.Default);
        var part = new PartNode(world, "part", 3, new(whole.Replica.Id, "010000", "011000"));
        long full = 0;
        copy.OnReceived = (_, message) => full += message.Length;
        whole.Start();
        copy.Start();
        part.Start();
        var link = world.Link(whole, part);
        Assert.True(world.RunUntil(TimeSpan.FromSeconds(60), () => part.Part.Base is not null));
        Assert.Equal(1_000, part.Part.Shown.Count());
        long first = part.Received;

        // Away for a while, in which much is written, and little of it in the part.
        link.Break();
        for (int i = 0; i < 5_000; i++) whole.Write(Literal.Map.Of(("action", "add"), ("element", i % 500 == 0 ? $"010100 {i}" : $"02{i:D4}")));
        link.Open();
        Assert.True(world.RunUntil(world.Now + TimeSpan.FromSeconds(60), () => part.Part.Shown.Count() == 1_010));
        long second = part.Received - first;
        world.Link(whole, copy);
        Assert.True(world.RunUntil(TimeSpan.FromSeconds(600), () => copy.Replica.Count == whole.Replica.Count));
        output.WriteLine($"5 % of 20,000 notes: {first:N0} bytes; 10 more of them after 5,000 others: {second:N0}; all of them: {full:N0}: {100.0 * first / full:F1} %");
        Assert.True(first < full / 5, $"{first} bytes of {full}");
        Assert.True(second < first / 3, $"{second} bytes after {first}");
    }
}
